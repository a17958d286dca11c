/** Grades the answers on an exam paper. The same code grades an exam and a student's practice. */
import { verdicts } from "./bank/changes/change.ts"
import { gradeBreak } from "./break-grading.ts"
import { gradeLogs } from "./logs-grading.ts"
import { safeEntriesIn, winnersIn } from "./logs-question.ts"
import {
  changesIn,
  answerFieldsOf,
  pointsField,
  pointsFor,
  type ExamAnswers,
  type ChangesQuestion,
  type QuestionResult,
  type OwnChange,
  type ExamQuestion,
} from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { describeDoubt, hasDoubtfulRemark, withoutRemarks } from "./written-answers.ts"

/**
 * Grades one question. If the teacher has entered points by hand, they replace the automatic result.
 * @param number  the question's number, from 1
 */
export function gradeQuestion(
  question: ExamQuestion,
  number: number,
  answers: ExamAnswers,
  examRafts: ExamRafts,
): QuestionResult {
  const written = answerFieldsOf(question, number).map((field) => answers[field] ?? "")
  const graded = gradeAutomatically(question, written, examRafts)

  const byHand = (answers[pointsField(number)] ?? "").trim()
  if (byHand === "") return graded

  const points = Number(byHand.replace(",", "."))
  const maxPoints = pointsFor[question.kind]
  if (!/^\d+([.,]\d+)?$/.test(byHand) || points > maxPoints) {
    return {
      ...graded,
      points: null,
      reviewNotes: [`“${byHand}” are not points: expected a number from 0 to ${maxPoints}.`],
    }
  }

  const remarks = [...graded.remarks]
  if (question.kind !== "explain") remarks.push({ text: "A person has looked at this answer, and given the points." })
  return { points, remarks, reviewNotes: [] }
}

function gradeAutomatically(question: ExamQuestion, written: readonly string[], examRafts: ExamRafts): QuestionResult {
  const [first = "", second = ""] = written
  switch (question.kind) {
    case "break":
      return gradeBreak(question, first, examRafts)
    case "logs":
      return gradeLogs(question, first, second)
    case "changes":
      return gradeChanges(question, written)
    case "explain":
      return { points: null, remarks: [], reviewNotes: [] }
  }
}

/**
 * Grades "Unsafe, slow or harmless?". Guessing gets about one of the four parts right, so the first right answer earns
 * nothing.
 */
function gradeChanges(question: ChangesQuestion, written: readonly string[]): QuestionResult {
  const parts = changesIn(question).map((change, i) => gradeChange(change, "abcd".charAt(i), written[i] ?? ""))
  const right = parts.filter(({ isRight }) => isRight).length

  return {
    points: (pointsFor.changes * Math.max(0, right - 1)) / (parts.length - 1),
    remarks: parts.map(({ remark }) => remark),
    reviewNotes: parts.flatMap(({ reviewNotes }) => reviewNotes),
  }
}

function gradeChange({ verdict, why }: OwnChange, part: string, answer: string) {
  const text = answer.trim()
  const given = readVerdict(text)
  const isRight = given === verdict

  const reviewNotes: string[] = []
  if (given) {
    const hasOnlyWords = /^[\p{L}\s.]*$/u.test(withoutRemarks(text))
    const isDoubtful = (!isRight && !hasOnlyWords) || hasDoubtfulRemark(text, isRight)
    if (isDoubtful) reviewNotes.push(`${part}) ${describeDoubt(text, given)}`)
  } else if (text !== "") {
    reviewNotes.push(`${part}) “${text}” cannot be read: expected unsafe, slow or harmless.`)
  }

  const remark = { isRight, text: `${part}) ${describeChoice(text, given, verdict)} ${why}` }
  return { isRight, remark, reviewNotes }
}

function describeChoice(written: string, given: string | undefined, verdict: string): string {
  if (given === verdict) return `Right: it is ${verdict}.`
  if (given !== undefined) return `Wrong: it is ${verdict}, and not ${given}.`
  return `${written === "" ? "There is no answer" : `“${written}” cannot be read`}. It is ${verdict}.`
}

/**
 * Reads "unsafe", "slow" or "harmless", written in full or as its first letter. Returns `undefined` for anything else.
 */
function readVerdict(text: string) {
  const word = withoutRemarks(text)
    .toLowerCase()
    .replace(/[^\p{L}]/gu, "")
  return verdicts.find((verdict) => word === verdict || word === verdict[0])
}

/**
 * Returns the answer key's text for each of a question's fields. An explanation has a rubric instead, so its list is
 * empty.
 */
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
