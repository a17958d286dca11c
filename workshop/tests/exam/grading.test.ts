/** Tests how written answers are read and graded. An unclear answer gets a review note, for a person to look at. */
import { describe, expect, test } from "vitest"
import { gradeBreak } from "../../exam/break-grading.ts"
import { gradeLogs } from "../../exam/logs-grading.ts"
import { safeEntriesIn, winnersIn } from "../../exam/logs-question.ts"
import { gradeQuestion } from "../../exam/grading.ts"
import type { BreakQuestion, ExamQuestion } from "../../exam/questions.ts"
import { loadExamRafts } from "../../exam/rafts.ts"
import { readMoves } from "../../exam/written-answers.ts"
import { parseMoves } from "../../game/moves.ts"

const examRafts = await loadExamRafts()

describe("an answer that breaks a Raft", () => {
  // n1 leads with an empty log, and takes two servers for a majority.
  const solution = "write to n1; n1 copies to n2; elect n3 with n4 n5"
  const question: BreakQuestion = {
    kind: "break",
    flaw: "two-copies",
    start: "elect n1 with n2 n3",
    solution,
    limit: 9,
  }
  const grade = (answer: string) => gradeBreak(question, answer, examRafts)

  test.each([
    "restart n5; write to n1; write to n1; n1 copies to n4; elect n2 with n5 n3",
    "write to n1; elect n3 with n4 n5; n1 copies to n2",
    `${solution}; n4 copies to n1; so A is lost`,
  ])("%j is right too", (answer) => {
    expect(grade(answer)).toMatchObject({ points: 8, reviewNotes: [] })
  })

  test.each([
    {
      answer: "write to n1; n1 copies to n2; elect n3 with n2 n4",
      points: 2,
      reason: / 3, “elect n3 with n2 n4”.* n2 .*“elect n3 with n5 n4”/,
    },
    {
      answer: "write to n1; n4 copies to n2; elect n3 with n4 n5",
      points: 1,
      reason: / 2, “n4 copies to n2”.* n4 .*“n1 copies to n2”/,
    },
    { answer: "write to n1; n1 copies to n7", points: 1, reason: / 2, “n1 copies to n7”.* n5/ },
    {
      answer: `n2 sleeps; ${solution}`,
      points: 0,
      reason: / 1, “n2 sleeps”/,
    },
  ])("$answer earns $points, and a person is told why it stops", ({ answer, points, reason }) => {
    expect(grade(answer)).toMatchObject({ points, reviewNotes: [expect.stringMatching(reason)] })
  })

  test.each([
    ["n5 votes for n1", "n1 asks n5"],
    ["n1 sends AppendEntries to n2", "n1 copies to n2"],
    ["n3 crashes", "restart n3"],
    ["make n2 the leader", "elect n2 with …"],
  ])("%j cannot be read, and %j is suggested", (answer, suggestion) => {
    expect(grade(answer).remarks.at(-1)?.text).toContain(`“${suggestion}”`)
  })

  test("an endless answer is not replayed, and a person is told", () => {
    const reviewNotes = [expect.stringContaining("2000 moves")]
    expect(grade("write to n1;".repeat(2000))).toMatchObject({ points: 0, reviewNotes })
  })

  test("a win beyond the limit earns a part", () => {
    const gradeAfter = (waste: string) =>
      gradeBreak({ ...question, limit: 5 }, `${waste}; ${solution}; restart n1`, examRafts)

    expect(gradeAfter("n1 copies to n2 n3").points).toBe(8)
    expect(gradeAfter("n1 copies to n2 n3 n4")).toMatchObject({ points: 3, reviewNotes: [] })
    expect(gradeAfter("n1 copies to n2 n3 n4").remarks.at(-1)?.text).toMatch(/\b6\b.*\b5\b/)
    expect(grade(`n1 copies to n2 n3 n4 n5; ${solution}`).points).toBe(8)
  })

  test.each([
    "n1 copies to n2-n4",
    "n1 copies to n2/n3",
    "n1 copies n2",
    "write to n1 (twice)",
    "write A B to n1",
    "write to n1 -> copy n1 to n2",
    `(${solution})`,
  ])("%j may mean something else, so a person is told", (answer) => {
    expect(grade(answer).reviewNotes).toHaveLength(1)
  })

  test.each([
    "",
    "1. Restart n2, then n1 copies to n3 and n4.",
    "restart n2",
    "write to n1; n1 copies to n2; n1 copies to n3; n1 copies to n4",
  ])("%j earns nothing", (answer) => {
    expect(grade(answer)).toMatchObject({ points: 0, reviewNotes: [] })
  })
})

describe("written moves", () => {
  test.each([
    ["1. Write B to N1\n2) copy n1 to n2 (now it is saved)", "write to n1; n1 copies to n2"],
    [
      "elect n1 with n1, n2 and n3, then n1 copies to n2 and n3",
      "elect n1 with n2 n3; n1 copies to n2; n1 copies to n3",
    ],
    ["n2 asks n4 -> n1 + n2 both lead => done", "n2 asks n4"],
    ["n1 asks n5 for a vote; n1 asks n2 and n3 for their votes", "n1 asks n5; n1 asks n2; n1 asks n3"],
    ["n1 starts an election, n1 requests a vote from n5", "n1 times out; n1 asks n5"],
    ["Elect n1 with the votes of n2 + n3", "elect n1 with n2 n3"],
    ["Send n1 a write; n1 copies its log to n2; deliver the held message", "write to n1; n1 copies to n2; deliver"],
    ["n2 restarts; n4 timesout; deliver the reply.", "restart n2; n4 times out; deliver"],
  ])("%j is read as %j", (text, meant) => {
    expect(readMoves(text)).toMatchObject({ moves: parseMoves(meant), unreadable: null })
  })

  test.each(["n1 copies from n2", "n1 copies to 2", "n1 copies to n2, 3", "elect n1", "write"])(
    "%j is not guessed at",
    (text) => {
      expect(readMoves(text).unreadable).toEqual({ text, at: 0 })
    },
  )
})

/** Reads logs such as "C1F2": the command C from term 1, then F from term 2. */
function parseLogs(...logs: readonly string[]) {
  return logs.map((log) => {
    const entries = [...log.matchAll(/(\w)(\d)/g)]
    return entries.map(([, command = "", term]) => ({ command, term: Number(term) }))
  })
}

describe("who can win, and what is safe", () => {
  const figure8c = parseLogs("C1F2H4", "C1F2", "C1F2", "C1", "C1K3")
  const figure8e = parseLogs("C1F2H4", "C1F2H4", "C1F2H4", "C1", "C1K3")

  const grade = (winners: string, safe: string) => gradeLogs({ kind: "logs", logs: figure8e }, winners, safe)
  const reviewNotesOf = (winners: string, safe: string) => grade(winners, safe).reviewNotes

  test("Figure 8: the old entry is safe in (e), but not in (c)", () => {
    expect(winnersIn(figure8c)).toEqual(["n1", "n2", "n3", "n5"])
    expect(safeEntriesIn(figure8c)).toEqual(["C"])

    expect(winnersIn(figure8e)).toEqual(["n1", "n2", "n3"])
    expect(safeEntriesIn(figure8e)).toEqual(["C", "F", "H"])

    expect(grade("N3, 2 and n1", "h4 CF (K loses)")).toMatchObject({ points: 6, reviewNotes: [] })
    expect(grade("n1 n2", "C F H K")).toMatchObject({
      points: 2,
      remarks: [{ text: expect.stringMatching(/\bn3\b/) }, { text: expect.stringMatching(/\bK\b.* n1\b/) }],
    })
    expect(grade("n1", "")).toMatchObject({ points: 0, reviewNotes: [] })
    expect(grade("n1 n2 n3", "all")).toMatchObject({
      points: 3,
      reviewNotes: [expect.stringContaining("“all”")],
    })
  })

  test.each([
    "n1-n4",
    "1–3",
    "n1..n3",
    "n1 → n3",
    "n1 to n3",
    "n1/n2",
    "≠ n5",
    "n1 (and the next two)",
    "n1 n2 n3 (n5)",
    "n1 none",
  ])("the servers %j go to a person", (answer) => {
    expect(reviewNotesOf(answer, "{C, K}")).toEqual([expect.stringContaining(`a) “${answer}”`)])
  })

  test.each(["C-H", "≤ H", "H (and all before it)", "C F H?", "1 2 3"])("the entries %j go to a person", (answer) => {
    expect(reviewNotesOf("n1, n4 & n5.", answer)).toEqual([expect.stringContaining(`b) “${answer}”`)])
  })
})

test("a verdict goes to a person if it may mean two things, and not if it is only wrong", () => {
  const question: ExamQuestion = { kind: "changes", changes: ["ten-entries", "first-entry-only"] }
  const isListed = (answer: string) => gradeQuestion(question, 1, { "1a": answer }, examRafts).reviewNotes.length > 0
  const doubtful = ["u/s", "safe", "unsafe -> slow", "harmless (but slower)", "slow (or unsafe)", "¬unsafe", "✓", "2"]
  const clear = ["", "Unsafe.", "S", "slow (it never catches up)"]

  expect(doubtful.filter(isListed)).toEqual(doubtful)
  expect(clear.filter(isListed)).toEqual([])
})
