/** Marks a paper. The same code marks an exam and a student's practice. */
import { verdicts } from "./bank/changes/change.ts"
import { markBreak } from "./break-marking.ts"
import { markLogs } from "./logs-marking.ts"
import { safeEntriesIn, winnersIn } from "./logs-question.ts"
import {
  changesIn,
  fieldsOf,
  pointsField,
  pointsFor,
  type Answers,
  type ChangesQuestion,
  type Marked,
  type Question,
} from "./questions.ts"
import type { ExamRafts } from "./rafts.ts"
import { describeDoubt, hasDoubtfulRemark, withoutRemarks } from "./written-answers.ts"

/** @param number  the question's, from 1 */
export function markQuestion(question: Question, number: number, answers: Answers, rafts: ExamRafts): Marked {
  const written = fieldsOf(question, number).map((field) => answers[field] ?? "")
  const marked = markByProgram(question, written, rafts)
  const byHand = (answers[pointsField(number)] ?? "").trim()
  if (byHand === "") return marked
  const points = Number(byHand.replace(",", "."))
  const most = pointsFor[question.kind]
  if (!/^\d+([.,]\d+)?$/.test(byHand) || points > most) {
    return { ...marked, points: null, slips: [`“${byHand}” are not points: expected a number from 0 to ${most}.`] }
  }
  const note =
    question.kind === "explain" ? [] : [{ text: "A person has looked at this answer, and given the points." }]
  return { points, remarks: [...marked.remarks, ...note], slips: [] }
}

function markByProgram(question: Question, written: readonly string[], rafts: ExamRafts): Marked {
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
  const parts = changesIn(question).map(({ verdict, why }, i) => {
    const part = "abcd".charAt(i)
    const text = (written[i] ?? "").trim()
    const word = withoutRemarks(text)
      .toLowerCase()
      .replace(/[^\p{L}]/gu, "")
    const given = verdicts.find((each) => word === each || word === each[0])
    const isPlain = /^[\p{L}\s.]*$/u.test(withoutRemarks(text)) || given === verdict
    const isSlip = given ? !isPlain || hasDoubtfulRemark(text, given === verdict) : text !== ""
    const slip = given ? describeDoubt(text, given) : `“${text}” cannot be read: expected unsafe, slow or harmless.`
    const remark = `${part}) ${given === verdict ? "Right: it" : "It"} is ${verdict}. ${why}`
    return { isRight: given === verdict, remark: { text: remark }, slips: isSlip ? [`${part}) ${slip}`] : [] }
  })
  const right = parts.filter(({ isRight }) => isRight).length
  return {
    points: (pointsFor.changes * Math.max(0, right - 1)) / (parts.length - 1),
    remarks: parts.map(({ remark }) => remark),
    slips: parts.flatMap(({ slips }) => slips),
  }
}

/** What the key gives for each of a question's fields. An explanation has a rubric instead. */
export function rightAnswers(question: Question): readonly string[] {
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
