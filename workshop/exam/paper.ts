/**
 * Decides what a whole class is asked, and makes each student's own questions. The same seed always gives the same
 * papers.
 */
import { createHash } from "node:crypto"
import { Random } from "../lib/random.ts"
import { UsageError } from "../lib/usage-error.ts"
import { formatList } from "../lib/text/list.ts"
import type { Change } from "./bank/changes/change.ts"
import { changes } from "./bank/changes/index.ts"
import { explanations } from "./bank/explanations.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { topics as allTopics, type Item, type Topic } from "./bank/topics.ts"
import { makeBreakQuestion, positionOn } from "./break-question.ts"
import { makeLogsQuestion } from "./logs-question.ts"
import type { BreakQuestion, ExplainQuestion, OwnChange, OwnExplanation, Question } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"

/** What the teacher chooses. */
export interface Choice {
  readonly topics: readonly Topic[]
  readonly questions: number
  readonly own?: OwnQuestions
}

/** From the teacher's private folder. The topics do not limit these. */
export interface OwnQuestions {
  readonly flaws?: readonly Flaw[] | undefined
  readonly changes?: readonly OwnChange[] | undefined
  readonly explanations?: readonly OwnExplanation[] | undefined
}

/** @throws UsageError for a topic that does not exist */
export function parseTopics(text: string): readonly Topic[] {
  const names = text.split(/[\s,]+/).filter((name) => name !== "")
  if (names.length === 0 || names.some((name) => !allTopics.some((topic) => topic === name))) {
    throw new UsageError(`--topics ${text}: expected one or more of ${formatList(allTopics)}, separated by commas`)
  }
  return allTopics.filter((topic) => names.includes(topic))
}

/** What one question has in common on all papers. */
export type Slot =
  | { readonly kind: "break"; readonly flaw: Flaw }
  | { readonly kind: "logs" }
  /** `before` is the number of such questions that come earlier on the paper. */
  | {
      readonly kind: "changes"
      readonly own: readonly OwnChange[]
      readonly among: readonly Change[]
      readonly before: number
    }
  | ExplainQuestion

/** A hash, so that one paper tells nothing about the seed, or about another paper. */
export const randomFor = (...key: readonly (string | number)[]): Random =>
  new Random(createHash("sha256").update(JSON.stringify(key)).digest().readInt32BE())

/** A shorter exam has the beginning of this list. From four questions on, its last one is the explanation. */
const order = ["break", "logs", "changes", "break", "logs", "break", "changes", "break"] as const

/** @throws UsageError if the topics do not have that many questions, or there is no room for the teacher's own */
export function planExam(seed: string, { topics, questions, own = {} }: Choice): readonly Slot[] {
  const random = randomFor(seed, "plan")
  const onTopic = <T extends Item>(items: readonly T[]): readonly T[] =>
    items.filter(({ topic }) => topics.includes(topic))
  const needsSection54 = topics.includes("consensus") || topics.includes("elections")
  const waiting: Record<(typeof order)[number], Slot[]> = {
    break: inTurns(random.shuffled(own.flaws ?? onTopic(flaws))).map((flaw) => ({ kind: "break", flaw })),
    logs: needsSection54 ? [{ kind: "logs" }, { kind: "logs" }] : [],
    changes: [0, 1].map((before) => ({ kind: "changes", own: own.changes ?? [], among: onTopic(changes), before })),
  }
  const slots = order.flatMap((kind) => waiting[kind].shift() ?? [])
  if (questions > slots.length + 1) {
    throw new UsageError(
      `--questions ${questions}: these topics${own.flaws ? " and your flaws" : ""} have at most ${slots.length + 1} questions`,
    )
  }
  const needed = own.explanations ? 4 : own.changes ? slots.findIndex(({ kind }) => kind === "changes") + 1 : 1
  if (questions < needed) {
    throw new UsageError(
      `--questions ${questions}: expected at least ${needed}, or your own ${own.explanations ? "explanations" : "changes"} would not be asked`,
    )
  }
  if (questions < 4) return slots.slice(0, questions)
  const explanation = own.explanations ? random.pick(own.explanations) : random.pick(onTopic(explanations)).id
  return [...slots.slice(0, questions - 1), { kind: "explain", explanation }]
}

/**
 * Orders flaws so that wins in three and in four moves alternate, and each flaw is from another topic than the one
 * before, if possible.
 */
function inTurns(left: readonly Flaw[], before?: Flaw): readonly Flaw[] {
  const withPar = left.filter(({ plan }) => plan.length === (before?.plan.length === 3 ? 4 : 3))
  const flaw = withPar.find(({ topic }) => topic !== before?.topic) ?? withPar[0] ?? left[0]
  return flaw ? [flaw, ...inTurns(left.toSpliced(left.indexOf(flaw), 1), flaw)] : []
}

/** Students often sit in the order of the list. Within this distance, one's key never works on the other's paper. */
const neighbours = 4

/**
 * Makes the papers of one exam. No two of them have the same position or the same logs.
 * @returns a function from a text that identifies a student to that student's questions
 */
export function paperMaker(
  seed: string,
  slots: readonly Slot[],
  rafts: ExamRafts,
): (student: string) => readonly Question[] {
  const taken = new Set<string>()
  const breaks: BreakQuestion[] = []
  const unseen = <Made extends Question>(make: () => Made): Made => {
    for (;;) {
      const question = make()
      const key = keyOf(question, rafts)
      if (taken.has(key)) continue
      taken.add(key)
      return question
    }
  }
  return (student) =>
    slots.map((slot, i) => {
      const random = randomFor(seed, student, i)
      switch (slot.kind) {
        case "break": {
          const before = breaks.filter(({ flaw }) => flaw === slot.flaw.id).slice(-neighbours)
          const question = unseen(() => makeBreakQuestion(slot.flaw, rafts, random, before))
          breaks.push(question)
          return question
        }
        case "logs":
          return unseen(() => makeLogsQuestion(random))
        case "changes":
          return { kind: "changes", changes: chooseChanges(slot, randomFor(seed, student, "changes"), random) }
        case "explain":
          return slot
      }
    })
}

/** What a student sees of a position. Different moves can lead to the same one. */
function keyOf(question: Question, rafts: ExamRafts): string {
  if (question.kind !== "break") return JSON.stringify(question)
  return JSON.stringify(positionOn(question, rafts).nodes.map(({ role, currentTerm, log }) => [role, currentTerm, log]))
}

/**
 * The teacher's own changes come first, and then our plain and subtle ones in turns.
 * @param forPaper  the same for all questions of a paper, so that none comes twice
 */
function chooseChanges({ own, among, before }: Extract<Slot, { kind: "changes" }>, forPaper: Random, random: Random) {
  const all = forPaper.shuffled(among)
  const subtle = all.filter(({ isSubtle }) => isSubtle)
  const ours = all.filter(({ isSubtle }) => !isSubtle).flatMap((plain, i) => [plain, ...subtle.slice(i, i + 1)])
  return random.shuffled([...forPaper.shuffled(own), ...ours.map(({ id }) => id)].slice(4 * before, 4 * before + 4))
}
