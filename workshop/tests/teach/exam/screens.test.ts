/** Pins what `exam make` says about an instructor's own questions, and `exam mark` about whose answers it has got. */
import { expect, test } from "vitest"
import type { Exam } from "../../../teach/exam/exam.ts"
import { matchAnswersToStudents } from "../../../teach/exam/match-answers.ts"
import { readOwnQuestions } from "../../../teach/exam/own-questions.ts"
import { person } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { screen } from "../../helpers/text.ts"
import { refusalOf } from "../../helpers/refusal.ts"

const change = { text: "A leader waits.", verdict: "slow", why: "a reason" }

test.each([
  ["is no JSON", ""],
  ["has an unknown list", { flaw: ["two-copies"] }],
  ["has an unknown flaw", { flaws: ["three-copies"] }],
  ["has an empty list", { flaws: [] }],
  ["has a change twice", { changes: [change, change] }],
  ["has an unknown verdict", { changes: [{ ...change, verdict: "safe" }] }],
  ["has a short rubric", { explanations: [{ text: "Why five servers?", rubric: ["a"] }] }],
])("a questions.json that %s", async (_, own) => {
  const folder = makeFolder({ "questions.json": typeof own === "string" ? own : JSON.stringify(own) })
  expect(await refusalOf(() => readOwnQuestions(folder))).toMatchSnapshot()
})

test("answers that cannot be matched, or that are for somebody else's paper", () => {
  const paper = (name: string, id: string, code: string) => ({ ...person(name, id), code, questions: [] })
  const papers: Exam["papers"] = [paper("Ada", "01", "BBBBB"), paper("Wei", "02", "CCCCC"), paper("Wei", "03", "DDDDD")]

  const rows = [
    { code: "", identifiers: ["Wei"] },
    { code: "ZZZZZ", identifiers: ["Ada"] },
    { code: "", identifiers: ["Nobody"] },
    { code: "BBBBB", identifiers: ["03"] },
    { code: "CCCCC", identifiers: ["Nobody"] },
  ]
  const entries = rows.map((row, i) => ({ ...row, location: `row ${i + 2}`, fields: ["1"], answers: { 1: "deliver" } }))
  const { notes, refused } = matchAnswersToStudents(entries, { title: "", seed: "", papers })

  expect(screen([...notes, ...refused])).toMatchSnapshot()
})
