/** Pins the remarks on a written answer, and the notes for the person who reviews it. */
import { expect, test } from "vitest"
import { gradeBreak } from "../../exam/break-grading.ts"
import { gradeLogs } from "../../exam/logs-grading.ts"
import type { BreakQuestion } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { screen } from "../helpers/text.ts"

const examRafts = await loadExamRafts()

function formatGrade({ remarks, reviewNotes }: ReturnType<typeof gradeBreak>): string {
  return screen([...remarks.map(({ text }) => text), ...reviewNotes.map((note) => `[review] ${note}`)])
}

// n1 leads with an empty log, and takes two servers for a majority.
const solution = "write to n1; n1 copies to n2; elect n3 with n4 n5"
const question: BreakQuestion = { kind: "break", flaw: "two-copies", start: "elect n1 with n2 n3", solution, limit: 5 }

test.each([
  ["asks the wrong voter", "write to n1; n1 copies to n2; elect n3 with n2 n4"],
  ["takes a follower for the leader", "write to n1; n4 copies to n2; elect n3 with n4 n5"],
  ["names an unknown server", "write to n1; n1 copies to n7"],
  ["wins after an unknown move", `n2 sleeps; ${solution}`],
  ["uses words of its own for a move", "n3 crashes"],
  ["wins too late", `n1 copies to n2 n3 n4; ${solution}`],
  ["may mean something else", "n1 copies to n2-n4"],
])("an answer that %s", (_, answer) => {
  const grade = gradeBreak(question, answer, examRafts)

  // The earlier remarks are the game's narration of each move.
  expect(formatGrade({ ...grade, remarks: grade.remarks.slice(-1) })).toMatchSnapshot()
})

const oldEntry = { command: "A", term: 1 }
const newEntry = { command: "B", term: 2 }

test.each([
  ["are wrong", "n1", "A B"],
  ["cannot be read", "n1-n2", "all"],
])("answers about logs that %s", (_, winners, safe) => {
  const logs = [[oldEntry, newEntry], [oldEntry], [oldEntry], [oldEntry], []]
  expect(formatGrade(gradeLogs({ kind: "logs", logs }, winners, safe))).toMatchSnapshot()
})
