/** Pins what `grade` tells the instructor in the terminal, and a student in the feedback. */
import { describe, expect, test } from "vitest"
import { printCollected, printQuestion, printSummary } from "../../../teach/commands/grade/summary.ts"
import { describeRefusal } from "../../../teach/commands/isolation.ts"
import { toGradescope } from "../../../teach/grade/autograder/gradescope-results.ts"
import type { Entry } from "../../../teach/grade/facts/facts.ts"
import type { TestRecord } from "../../../teach/grade/facts/test-record.ts"
import { formatFeedback } from "../../../teach/grade/out/feedback.ts"
import { describeSubmission } from "../../../teach/grade/out/history.ts"
import { notices, openQuestions } from "../../../teach/grade/out/open-questions.ts"
import { describeStanding } from "../../../teach/grade/out/sentences.ts"
import type { RunProblem } from "../../../teach/grade/run/run-missing.ts"
import { missingRuns, type Gradebook } from "../../../teach/grade/score/gradebook.ts"
import { collection, commentOn, entry, gradebookOf, gradeTests, resultWith } from "../../helpers/course.ts"
import { capture } from "../../helpers/run-here.ts"
import { screen } from "../../helpers/text.ts"

const due = "projects: { 4: { due: 2027-02-05 23:59, closes: 2027-02-12 23:59 } }\n"
const twoDaysLate = Date.parse("2027-02-07T12:00Z")

async function printedBy(print: () => unknown): Promise<string> {
  const { out } = await capture(() => Promise.resolve(void print()))
  return screen(out)
}

function questionsIn(gradebook: Gradebook, problems: readonly RunProblem[] = []): Promise<string> {
  return printedBy(() => [...notices(gradebook), ...openQuestions(gradebook, problems)].forEach(printQuestion))
}

const classWith = (entries: readonly Entry[], settings = "", roster = "ada\nben"): Gradebook =>
  gradebookOf({ settings, roster, collections: [collection("2027-02-08", entries)] })

describe("the terminal", () => {
  test("after a collection with an unreadable upload, of a project whose solution is out", async () => {
    const added = collection("2027-02-08", [entry("ada", "7"), entry("ben", "x", { unreadable: "damaged" })])
    const source = { work: [], skipped: ["notes.txt"], warnings: [], fetched: [], released: [4] }
    const { settings } = gradebookOf({})

    expect(await printedBy(() => printCollected(settings, source, [{ collection: added, added: 1 }]))).toMatchSnapshot()
  })

  test("after a run that has changed a score", async () => {
    const gradebook = classWith(
      [entry("ada", "10", { isNotMarkedLate: true }), entry("ben", "7", { time: twoDaysLate })],
      due,
    )
    const changes = [{ student: "ben", column: "project 4", before: "7", after: "5.6", note: "2 days late" }]
    const summary = { changes, problems: [] }

    expect(await printedBy(() => printSummary("a-class", gradebook, summary))).toMatchSnapshot()
  })

  test.each<[string, readonly Entry[], string, string?]>([
    ["an unknown author", [entry("ada", "7"), entry("laptop", "9")], ""],
    ["a name that resembles a student's", [entry("raft-ben", "9")], "", "name,login\nAda Quill,ada\nBen Li,ben"],
    ["a name that two students share", [entry("Wei Li", "9")], "", "name,id\nWei Li,1\nWei Li,2"],
    ["work without a time", [entry("ada", "7"), entry("ben", "9")], due],
    ["an unreadable upload", [entry("ben", "x", { unreadable: "ben.7z cannot be read" })], ""],
    ["work that was never pushed", [entry("ben", "3"), entry("ben", "9", { doubt: "never pushed" })], ""],
    ["work on another branch", [entry("ben", "9", { doubt: "other branch", branch: "fix" })], ""],
    ["work that Canvas calls late", [entry("ben", "9", { doubt: "marked late" })], due],
    [
      "a student who still has time",
      [entry("ada", "7", { isNotMarkedLate: true })],
      `${due}extensions: [{ student: ben, days: 5 }]`,
    ],
    ["work that has not been run", [entry("ada", "new")], ""],
  ])("with %s", async (_, entries, settings, roster = undefined) => {
    expect(await questionsIn(classWith(entries, settings, roster))).toMatchSnapshot()
  })

  test.each(["needs trust", "failed"] as const)("with a run of the kind: %s", async (kind) => {
    const gradebook = classWith([entry("ada", "new")])
    const problems = missingRuns(gradebook).map((run) => ({ run, kind, reason: "the disk is full" }))

    expect(await questionsIn(gradebook, problems)).toMatchSnapshot()
  })

  test("where bubblewrap fails", () => {
    expect(screen(describeRefusal({ kind: "fails", error: "bwrap: no permission" }, ["grade"]) ?? "")).toMatchSnapshot()
  })

  test("with the history of a student who has improved their work, and then missed the closing date", () => {
    const handedIn = Object.entries({ 5: "2027-02-05", 9: "2027-02-07", 10: "2027-02-14" })
    const collections = handedIn.map(([id, day]) => collection(day, [entry("ada", id, { time: Date.parse(day) })]))
    const gradebook = gradebookOf({ settings: due, collections })
    const [score = expect.fail("ada has no score")] = gradebook.rows[0]?.projects ?? []

    const lines = score.submissions.flatMap((submission) => [
      describeStanding(submission, score),
      ...describeSubmission(submission, score.project, gradebook).map((sentence) => `  ${sentence}`),
    ])
    expect(screen(lines)).toMatchSnapshot()
  })
})

describe("the feedback", () => {
  // No spec has this rule, so that none is quoted in a snapshot.
  const passed = { id: "4a.1", title: "the title", rules: [99], points: 1, passed: true }
  const failed = { ...passed, id: "4a.2", passed: false, message: "expected 1, got 2" }
  const safety = { ...failed, id: "4i.1", points: 0, isSafety: true } as const

  function feedbackIn(gradebook: Gradebook): string {
    const [row = expect.fail("ada has no row")] = gradebook.rows
    return screen(formatFeedback(gradebook, row))
  }

  const blame = { rules: [], error: "boom", isFirst: true }
  const notLoading = { ...failed, message: "your files do not load: boom", blame }

  test.each<[string, readonly TestRecord[]]>([
    ["on a project that is done", [passed]],
    ["on a failure that offers a command", [passed, { ...failed, message: "see: npx workshop test 4a.2 --seed 3" }]],
    ["on files that do not load", [notLoading, { ...notLoading, id: "4a.3" }]],
    ["on a safety test whose code is not written", [passed, { ...safety, unwritten: true }]],
  ])("%s", (_, tests) => {
    expect(feedbackIn(gradeTests({ 4: tests }).gradebook)).toMatchSnapshot()
  })

  test("on late and unsafe work with a bonus", () => {
    const tests = [passed, { ...passed, id: "4c.1", isOptional: true }, { ...safety, unsafe: true }] as const
    expect(feedbackIn(gradeTests({ 4: tests }, due, { time: twoDaysLate }).gradebook)).toMatchSnapshot()
  })

  test("on a private test", () => {
    const secret = { ...failed, id: "4p.1", isPrivate: true, publicMessage: "the public message" } as const
    const results = { a: [{ tests: [passed, secret], hasSecrets: true }] }
    const collections = [collection("2027-02-08", [entry("ada", "a")])]

    expect(feedbackIn(gradebookOf({ collections, results }))).toMatchSnapshot()
  })

  test.each<[string, readonly Entry[], string]>([
    ["if nothing was handed in", [], ""],
    ["on an unreadable upload", [entry("ada", "x", { unreadable: "ada.7z cannot be read" })], ""],
    ["on void work", [entry("ada", "10")], "void: [{ submission: 10, student: ada, reason: Copied from Ben }]"],
    ["on a score by hand", [], "scores: [{ student: ada, project: 4, score: 8 of 10, reason: An appeal }]"],
  ])("%s", (_, entries, settings) => {
    expect(feedbackIn(classWith(entries, settings))).toMatchSnapshot()
  })

  test("with a comment", () => {
    const collections = [collection("2027-02-08", [entry("ada", "10")])]
    const comments = [commentOn(4, "ada", "Nice helper.\n\n    const same = 0")]

    expect(feedbackIn(gradebookOf({ collections, comments }))).toMatchSnapshot()
  })

  test.each([
    ["the reference solutions", {}],
    ["the student's own earlier projects", { isOnOwnEarlierProjects: true }],
    ["a sandbox that leaves out tests", { needingTrust: 5 }],
  ] as const)("on an unsafe project that ran on %s", (_, conditions) => {
    const tests = [passed, { ...safety, id: "5i.1", unsafe: true }] as const
    const collections = [collection("2027-02-08", [entry("ada", "a")], { project: 5 })]
    const results = { a: [{ tests, hasSecrets: false, ...conditions }] }

    expect(feedbackIn(gradebookOf({ collections, results }))).toMatchSnapshot()
  })

  test("in Gradescope, if an earlier submission is better", () => {
    const { gradebook, row } = gradeTests({ 4: resultWith(10).tests }, due, { time: twoDaysLate })
    const earlier = { project: 4, submission: "a", time: Date.parse("2027-02-05T12:00Z"), share: 0.9 }

    expect(toGradescope(gradebook, row, { countedBefore: [earlier] })).toMatchSnapshot()
  })
})
