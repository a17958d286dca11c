/**
 * Decides what a whole class is asked, and makes each student's own questions. The same seed always gives the same exam
 * papers.
 */
import { createHash } from "node:crypto"
import { Random } from "../lib/random.ts"
import { UsageError } from "../lib/usage-error.ts"
import { formatList } from "../lib/text/list.ts"
import type { RuleChange } from "./bank/changes/change.ts"
import { changes } from "./bank/changes/index.ts"
import { explanations } from "./bank/explanations.ts"
import { flaws, type Flaw } from "./bank/flaws.ts"
import { topics as allTopics, type BankItem, type Topic } from "./bank/topics.ts"
import { makeBreakQuestion, initialStateOf } from "./break-question.ts"
import { makeLogsQuestion } from "./logs-question.ts"
import type { BreakQuestion, ExplainQuestion, OwnChange, OwnExplanation, ExamQuestion } from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"

/** What the teacher chooses. */
export interface ExamChoice {
  readonly topics: readonly Topic[]
  readonly questions: number
  readonly own?: OwnQuestions
}

/** Questions that the teacher supplies from their private folder. They are used whichever topics were chosen. */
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

/** The plan for one question: what it has in common on all students' exam papers. */
type Slot =
  | { readonly kind: "break"; readonly flaw: Flaw }
  | { readonly kind: "logs" }
  /**
   * `own` and `among` are the teacher's and the course's changes to choose from. `before` is the number of questions of
   * this kind that come earlier on the exam paper.
   */
  | {
      readonly kind: "changes"
      readonly own: readonly OwnChange[]
      readonly among: readonly RuleChange[]
      readonly before: number
    }
  | ExplainQuestion

/**
 * Seeds a generator with a hash of the key, so that one exam paper tells nothing about the seed, or about another one.
 */
export const randomFor = (...key: readonly (string | number)[]): Random =>
  new Random(createHash("sha256").update(JSON.stringify(key)).digest().readInt32BE())

/** In an exam with at least this many questions, the last one is an explanation. */
const minQuestionsForExplanation = 4

const changesPerQuestion = 4

/** The order of the questions before the explanation. A shorter exam has the beginning of this list. */
const order = ["break", "logs", "changes", "break", "logs", "break", "changes", "break"] as const

/**
 * Chooses the kind and the topic of each question, for the whole class.
 * @throws UsageError if the topics do not have that many questions, or if there is no room for the teacher's own
 */
export function planExam(seed: string, { topics, questions, own = {} }: ExamChoice): readonly Slot[] {
  const random = randomFor(seed, "plan")
  const onTopic = <T extends BankItem>(items: readonly T[]): readonly T[] =>
    items.filter(({ topic }) => topics.includes(topic))

  const flawsToAsk = alternateFlaws(random.shuffled(own.flaws ?? onTopic(flaws)))
  const coversSafety = topics.includes("consensus") || topics.includes("elections") // section 5.4 of the Raft paper
  const waiting: Record<(typeof order)[number], Slot[]> = {
    break: flawsToAsk.map((flaw) => ({ kind: "break", flaw })),
    logs: coversSafety ? [{ kind: "logs" }, { kind: "logs" }] : [],
    changes: [0, 1].map((before) => ({ kind: "changes", own: own.changes ?? [], among: onTopic(changes), before })),
  }

  const slots: Slot[] = []
  for (const kind of order) {
    const slot = waiting[kind].shift()
    if (slot) slots.push(slot)
  }

  requirePossibleCount(questions, slots, own)
  if (questions < minQuestionsForExplanation) return slots.slice(0, questions)

  const explanation = own.explanations ? random.pick(own.explanations) : random.pick(onTopic(explanations)).id
  return [...slots.slice(0, questions - 1), { kind: "explain", explanation }]
}

function requirePossibleCount(questions: number, slots: readonly Slot[], own: OwnQuestions): void {
  const max = slots.length + 1 // with the explanation
  if (questions > max) {
    const source = own.flaws ? "these topics and your flaws" : "these topics"
    throw new UsageError(`--questions ${questions}: ${source} have at most ${max} questions`)
  }

  let min = 1
  if (own.explanations) min = minQuestionsForExplanation
  else if (own.changes) min = slots.findIndex(({ kind }) => kind === "changes") + 1

  if (questions < min) {
    const omitted = own.explanations ? "explanations" : "changes"
    throw new UsageError(
      `--questions ${questions}: expected at least ${min}, or your own ${omitted} would not be asked`,
    )
  }
}

/**
 * Orders flaws so that wins in three and in four moves alternate, and each flaw is from another topic than the one
 * before, if possible.
 */
function alternateFlaws(remaining: readonly Flaw[], previous?: Flaw): readonly Flaw[] {
  const wantedLength = previous?.plan.length === 3 ? 4 : 3
  const matching = remaining.filter(({ plan }) => plan.length === wantedLength)
  const flaw = matching.find(({ topic }) => topic !== previous?.topic) ?? matching[0] ?? remaining[0]
  if (!flaw) return []

  const others = remaining.toSpliced(remaining.indexOf(flaw), 1)
  return [flaw, ...alternateFlaws(others, flaw)]
}

/**
 * How many of the preceding students in the class list count as neighbours, since students often sit in that order. A
 * neighbour's solution to "Break this Raft" never works on a student's own paper.
 */
const neighbourDistance = 4

/**
 * Makes each student's exam paper. No two of them have the same cluster state or the same logs.
 * @returns a function from a text that identifies a student to that student's questions
 */
export function createPaperMaker(
  seed: string,
  slots: readonly Slot[],
  examRafts: ExamRafts,
): (student: string) => readonly ExamQuestion[] {
  const taken = new Set<string>()
  const breaks: BreakQuestion[] = []

  const makeUnique = <Made extends ExamQuestion>(make: () => Made): Made => {
    for (;;) {
      const question = make()
      const key = keyOf(question, examRafts)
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
          const before = breaks.filter(({ flaw }) => flaw === slot.flaw.id).slice(-neighbourDistance)
          const question = makeUnique(() => makeBreakQuestion(slot.flaw, examRafts, random, before))
          breaks.push(question)
          return question
        }
        case "logs":
          return makeUnique(() => makeLogsQuestion(random))
        case "changes":
          return { kind: "changes", changes: chooseChanges(slot, randomFor(seed, student, "changes"), random) }
        case "explain":
          return slot
      }
    })
}

/**
 * Returns a text by which duplicate questions are found. For "Break this Raft", it has only the roles, terms and logs,
 * since different moves can lead to the same picture.
 */
function keyOf(question: ExamQuestion, examRafts: ExamRafts): string {
  if (question.kind !== "break") return JSON.stringify(question)
  return JSON.stringify(
    initialStateOf(question, examRafts).nodes.map(({ role, currentTerm, log }) => [role, currentTerm, log]),
  )
}

/**
 * Chooses the changes for one question. The teacher's own are used first, and then the course's, alternating between
 * plain and subtle ones.
 * @param forPaper  a generator with the same seed for all questions of an exam paper, so that no change is asked twice
 */
function chooseChanges({ own, among, before }: Extract<Slot, { kind: "changes" }>, forPaper: Random, random: Random) {
  const all = forPaper.shuffled(among)
  const subtle = all.filter(({ isSubtle }) => isSubtle)
  const plain = all.filter(({ isSubtle }) => !isSubtle)
  const fromBank = plain.flatMap((change, i) => [change, ...subtle.slice(i, i + 1)])

  const forWholePaper = [...forPaper.shuffled(own), ...fromBank.map(({ id }) => id)]
  const start = before * changesPerQuestion
  return random.shuffled(forWholePaper.slice(start, start + changesPerQuestion))
}
