/** Tests the feedback that `grade` writes for a student, on made-up test results. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { formatFeedback, formatOverview } from "../../classroom/grade/out/feedback.ts"
import { markOf, readScheme } from "../../classroom/grade/score/points.ts"
import { readSubmission } from "../../classroom/grade/collect/read-submission.ts"
import { toTestRecords, type StageResult, type StudentRecord } from "../../classroom/grade/run/test-records.ts"
import { forStudent } from "../../classroom/grade/run/secrets.ts"
import { parseStage, stages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { defaultTestOptions, type Failure } from "../../suite/protocol.ts"
import { formatLocation, type Location } from "../../lib/location.ts"

interface FailedTest {
  readonly id: string
  readonly rule: number
  readonly failure: Failure
}

function resultOf(n: number, ...failed: readonly FailedTest[]): StageResult {
  const stage = parseStage(String(n))
  const title = "a long title ".repeat(20)

  const outcomes = failed.map(({ id, rule, failure }) => ({
    ...defaultTestOptions,
    id,
    title,
    group: "",
    rules: [rule],
    failure,
  }))
  const tests = toTestRecords(stage, outcomes)

  return { stage: n, key: "", commit: null, checks: tests, ...markOf(stage, tests, null, readScheme()) }
}

const ada = { student: "ada", id: null, email: null, folderName: "ada", commit: null, submitted: null, remarks: [] }
const studentWith = (...stages: StageResult[]): StudentRecord => ({ ...ada, stages })
const wrong = (summary: string): Failure => ({ kind: "wrong-result", summary })
const threw = (summary: string, location: Location): Failure => ({
  kind: "threw",
  summary,
  at: formatLocation(location),
  location,
  thrownAt: location,
})

test.each([4, 7, 11])("feedback on %i projects begins with one screen that has a rule for each", (size) => {
  const screenRows = 24
  const results = stages.slice(0, size).map(({ n }) => resultOf(n, { id: `${n}a.1`, rule: 1, failure: wrong("no") }))

  const feedback = formatFeedback(studentWith(...results))
  const [overview = ""] = feedback.split("\n## ")
  const screen = overview.split("\n").slice(0, screenRows).join("\n")

  expect(screen.match(/: rule 1 \(/g)).toHaveLength(size)
  expect(screen).not.toMatch(/.{81}/)
})

test("the first thing to fix is the first on the spec's page, and a broken rule is reported once", () => {
  const student = studentWith(
    resultOf(
      4,
      { id: "4a.1", rule: 15, failure: wrong("Details a") },
      { id: "4e.1", rule: 11, failure: wrong("Details b") },
      { id: "4e.3", rule: 11, failure: wrong("Details c") },
    ),
  )

  expect(formatOverview(student)).toContain("Fix first: rule 11 (Only a conflict removes entries). Test 4e.1")
  expect(formatFeedback(student).match(/Details ./g)).toEqual(["Details b"])
  expect(formatFeedback(student)).toMatch(/same reason: 4e.3[^]*- 4a.1 \(rule 15\)/)
})

test("a result from an earlier release may cite a rule that has been removed", () => {
  const student = studentWith(resultOf(4, { id: "4f.3", rule: 17, failure: wrong("no") }))

  expect(formatFeedback(student)).toContain("Fix first: rule 17. Test 4f.3")
})

test("each line that throws is reported once, whatever the rule or the project", () => {
  const one = { file: "projects/04-the-log/index.ts", line: 7 }
  const other = { file: "projects/04-the-log/index.ts", line: 9 }
  const calledFromProject5 = {
    ...threw("Details d", { file: "projects/05-log-replication/index.ts", line: 3 }),
    thrownAt: one,
  }

  const student = studentWith(
    resultOf(
      4,
      { id: "4a.1", rule: 1, failure: threw("Details a", one) },
      { id: "4a.2", rule: 1, failure: threw("Details b", other) },
      { id: "4e.1", rule: 14, failure: threw("Details c", one) },
    ),
    resultOf(5, { id: "5a.1", rule: 1, failure: calledFromProject5 }),
  )

  expect(formatFeedback(student).match(/Details ./g)).toEqual(["Details a", "Details b"])
})

test("feedback has none of the instructor's paths", () => {
  const failed = { stage: 5, worth: 10, notGraded: `the grader failed: ${root}`, needsTrust: false }
  const failure = wrong(`open ${root}/.workshop/trees/subject-1a-2/projects/a.ts`)
  const student = studentWith(resultOf(4, { id: "4a.1", rule: 1, failure }), failed)

  const { remarks } = readSubmission({ folder: join(root, "nobody") }, stages)
  const feedback = formatFeedback(forStudent({ ...student, remarks }))

  expect(feedback).toMatch(/ENOENT[^]*open projects\/a.ts/)
  expect(feedback).not.toContain(root)
})
