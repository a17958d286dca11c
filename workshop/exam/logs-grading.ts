/** Grades the question "Who can win, and which entries are safe?". */
import { formatList } from "../lib/text/list.ts"
import { serverIds } from "./history.ts"
import { entryNamesIn, fateOf, holdersOf, safeEntriesIn, votersFor, winnersIn, type Logs } from "./logs-question.ts"
import { pointsFor, type LogsQuestion, type QuestionResult } from "./questions.ts"
import { describeDoubt, hasDoubtfulRemark, withoutRemarks } from "./written-answers.ts"

export function gradeLogs({ logs }: LogsQuestion, winners: string, safe: string): QuestionResult {
  const parts = [
    gradeList("a", winners, {
      all: serverIds,
      right: winnersIn(logs),
      namesIn: serversInWord,
      describe: (id) => describeChances(logs, id),
    }),
    gradeList("b", safe, {
      all: entryNamesIn(logs),
      right: safeEntriesIn(logs),
      // Entries may be written with their terms, and without spaces: "K1M2".
      namesIn: (word) => word.toUpperCase().match(/\D/gu) ?? [word],
      describe: (name) => describeFate(logs, name),
    }),
  ]

  return {
    points: parts.reduce((sum, { points }) => sum + (points ?? 0), 0),
    remarks: parts.flatMap(({ remarks }) => remarks),
    reviewNotes: parts.flatMap(({ reviewNotes }) => reviewNotes),
  }
}

/** Servers may be written without spaces or without the letter: "n1n3" and "13" both name n1 and n3. */
function serversInWord(word: string): readonly string[] {
  if (!/^(n?\d)+$/.test(word)) return [word]

  const digits = word.match(/\d/g) ?? []
  return digits.map((digit) => `n${digit}`)
}

/** The answer key for one part of the question, whose answer is a list of servers or of entries. */
interface ListKey {
  readonly all: readonly string[]
  readonly right: readonly string[]
  readonly namesIn: (word: string) => readonly string[]
  /** Why a name is on the list, or is not. */
  readonly describe: (name: string) => string
}

/**
 * Matches an answer that has only names and separators. Any other sign may mean "up to", "or" or "not", as in "n1-n4".
 */
const plainList = /^[([{]?[\p{L}\p{N}\s,;&]*[)\]}]?\.?$/u

/**
 * Returns the points for one of the two parts. The right list earns half of the question's points. A list with a single
 * name too many or too few earns one point.
 */
function pointsForList(mistakes: number, named: readonly string[]): number {
  if (mistakes === 0) return pointsFor.logs / 2
  return mistakes === 1 && named.length > 0 ? 1 : 0
}

function gradeList(part: string, answer: string, { all, right, namesIn, describe }: ListKey): QuestionResult {
  const text = withoutRemarks(answer).toLowerCase().trim()
  const words = text.match(/[\p{L}\p{N}]+/gu) ?? []
  const named = words.filter((word) => !/^(and|only|none|nobody|nothing)$/.test(word)).flatMap(namesIn)
  if (named.some((name) => !all.includes(name))) {
    const reviewNote = `${part}) “${answer.trim()}” cannot be read: expected some of ${formatList(all)}.`
    return { points: 0, remarks: [{ isRight: false, text: reviewNote }], reviewNotes: [reviewNote] }
  }

  const wrong = all.filter((name) => named.includes(name) !== right.includes(name))
  const points = pointsForList(wrong.length, named)
  const verdict = wrong.length === 0 ? "Right." : `The answer is ${formatList(right)}.`

  const saysBoth = named.length > 0 && /none|nobody|nothing/.test(text)
  const isDoubtful = !plainList.test(text) || saysBoth || hasDoubtfulRemark(answer, wrong.length === 0)
  const doubts = isDoubtful ? [describeDoubt(answer, formatList(named) || "none")] : []

  return {
    points,
    remarks: [
      { isRight: wrong.length === 0, text: [`${part})`, ...doubts, verdict, ...wrong.map(describe)].join(" ") },
    ],
    reviewNotes: doubts.map((doubt) => `${part}) ${doubt} The key has ${formatList(right)}.`),
  }
}

function describeChances(logs: Logs, id: string): string {
  const others = votersFor(logs, id).filter((voter) => voter !== id)
  if (winnersIn(logs).includes(id)) {
    return `${id} can win: its log is at least as up to date as those of ${formatList(others)}.`
  }

  const refusing = serverIds.filter((voter) => voter !== id && !others.includes(voter))
  return `${id} cannot win: ${formatList(refusing)} have logs that are more up to date.`
}

function describeFate(logs: Logs, name: string): string {
  const fate = fateOf(logs, name)
  switch (fate.kind) {
    case "can be lost":
      return `${name} can be lost: ${fate.rival} does not have it, and can win.`
    case "safe": {
      const protectingEntry = fate.protectedBy === name ? "it" : `${fate.protectedBy}, which comes after it`
      return `${name} is safe: ${formatList(holdersOf(logs, fate.protectedBy))} have ${protectingEntry}, and they refuse every log without ${fate.protectedBy}.`
    }
    case "unclear":
      throw new Error(`no exam paper has an entry like ${name}`)
  }
}
