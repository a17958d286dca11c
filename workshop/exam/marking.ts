/** Marks a paper. The same code marks an exam and a student's practice. */
import { verdicts } from "./bank/changes/change.ts"
import { markBreak } from "./break-marking.ts"
import { markLogs } from "./logs-marking.ts"
import { safeEntriesIn, winnersIn } from "./logs-question.ts"
import {
  changesIn,
  answerFieldsOf,
  pointsField,
  pointsFor,
  type ExamAnswers,
  type ChangesQuestion,
  type Marked,
  type OwnChange,
  type ExamQuestion,
} from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { describeDoubt, hasDoubtfulRemark, withoutRemarks } from "./written-answers.ts"

/** @param number  the question's number, from 1 */
export function markQuestion(question: ExamQuestion, number: number, answers: ExamAnswers, rafts: ExamRafts): Marked {
  const written = answerFieldsOf(question, number).map((field) => answers[field] ?? "")
  const marked = markByProgram(question, written, rafts)

  const byHand = (answers[pointsField(number)] ?? "").trim()
  if (byHand === "") return marked

  const points = Number(byHand.replace(",", "."))
  const maxPoints = pointsFor[question.kind]
  if (!/^\d+([.,]\d+)?$/.test(byHand) || points > maxPoints) {
    return { ...marked, points: null, slips: [`“${byHand}” are not points: expected a number from 0 to ${maxPoints}.`] }
  }

  const remarks = [...marked.remarks]
  if (question.kind !== "explain") remarks.push({ text: "A person has looked at this answer, and given the points." })
  return { points, remarks, slips: [] }
}

function markByProgram(question: ExamQuestion, written: readonly string[], rafts: ExamRafts): Marked {
  const [first = "", second = ""] = written
  switch (question.kind) {
    case "break":
      return markBreak(question, first, rafts)
    case "logs":
      return markLogs(question, first, second)
    case "changes":
      return markChanges(question, written)
    case "explain":
      return { points: null, remarks: [], slips: [] }
  }
}

/** Guessing gets about one of the four right, so the first right answer earns nothing. */
function markChanges(question: ChangesQuestion, written: readonly string[]): Marked {
  const parts = changesIn(question).map((change, i) => markChange(change, "abcd".charAt(i), written[i] ?? ""))
  const right = parts.filter(({ isRight }) => isRight).length

  return {
    points: (pointsFor.changes * Math.max(0, right - 1)) / (parts.length - 1),
    remarks: parts.map(({ remark }) => remark),
    slips: parts.flatMap(({ slips }) => slips),
  }
}

function markChange({ verdict, why }: OwnChange, part: string, answer: string) {
  const text = answer.trim()
  const given = readVerdict(text)
  const isRight = given === verdict

  const slips: string[] = []
  if (given) {
    const hasOnlyWords = /^[\p{L}\s.]*$/u.test(withoutRemarks(text))
    const isDoubtful = (!isRight && !hasOnlyWords) || hasDoubtfulRemark(text, isRight)
    if (isDoubtful) slips.push(`${part}) ${describeDoubt(text, given)}`)
  } else if (text !== "") {
    slips.push(`${part}) “${text}” cannot be read: expected unsafe, slow or harmless.`)
  }

  const remark = { text: `${part}) ${isRight ? "Right: it" : "It"} is ${verdict}. ${why}` }
  return { isRight, remark, slips }
}

/** A verdict may be written in full, or as its first letter. */
function readVerdict(text: string) {
  const word = withoutRemarks(text)
    .toLowerCase()
    .replace(/[^\p{L}]/gu, "")
  return verdicts.find((verdict) => word === verdict || word === verdict[0])
}

/** What the key gives for each of a question's fields. An explanation has a rubric instead. */
export function rightAnswers(question: ExamQuestion): readonly string[] {
  switch (question.kind) {
    case "break":
      return [question.solution]
    case "logs":
      return [winnersIn(question.logs).join(" "), safeEntriesIn(question.logs).join(" ")]
    case "changes":
      return changesIn(question).map(({ verdict }) => verdict)
    case "explain":
      return []
  }
}
