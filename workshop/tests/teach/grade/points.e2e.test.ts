/** Tests that the reference solutions earn all points in the sandbox, and how tests become points. */
import { cpSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import { stateOf } from "../../../teach/grade/out/sentences.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { pointsFor } from "../../../teach/grade/run/share.ts"
import { toTestRecord, withWhatCounts } from "../../../teach/grade/run/test-records.ts"
import { optionalRules } from "../../../course/required.ts"
import { readSpec } from "../../../course/spec.ts"
import { parseStage, stages } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { gradeTests } from "../../helpers/course.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { graderOptions, onlyTests } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess } from "../../helpers/run-here.ts"

const grader = new SubmissionGrader(graderOptions)
afterAll(() => grader.close())

// A trivial test counts only with another test of its group, so a new group with only trivial tests would lose points.
test.each(stages)("passing every test of project $n earns all its points", async (stage) => {
  const tests = await grader.testsOf(stage)
  const records = tests.map((info) => toTestRecord({ ...info, failure: undefined }))

  const { share } = pointsFor(withWhatCounts(stage, records), { bonusPercent: 0, unsafeCapPercent: 50 })

  expect(share).toBe(1)
})

test.each<[string, string[]]>([
  ["1", ["1b.23", "1b.25", "1b.26"]], // these speed up the server's timers and block its writes
  ["5", []],
])("in the sandbox, the reference solution to project %s passes a test from each group", async (n, more) => {
  const stage = parseStage(n)
  const { files } = readSubmission({ folder: join(courseRoot, "solutions") }, [stage])
  const isSelected = (id: string): boolean => id.endsWith(".1") || more.includes(id)
  const tests = await grader.grade(stage, files, (all) => all.filter(({ id }) => isSelected(id)))

  expect(tests.map(({ id }) => id)).toEqual(expect.arrayContaining(more))
  expect(tests.filter(({ failure }) => failure)).toEqual([])
})

test("in the sandbox, where built-ins are frozen, the reference client passes the tests that replace clocks and timers", async () => {
  const tests = await grader.grade(parseStage("10"), referenceSubmission(undefined), onlyTests("10f.12", "10f.14"))
  expect(tests.map(({ failure }) => failure)).toEqual([undefined, undefined])
})

test("a suite that loads Rafts works in the sandbox", async () => {
  const tests = await grader.grade(parseStage("8"), referenceSubmission(undefined), onlyTests("8h.1"))
  expect(tests).toMatchObject([{ id: "8h.1", failure: undefined }])
})

test.skipIf(process.platform === "win32")(
  "the reference solution gets all points and the skeleton gets none, and new points run nothing again",
  async () => {
    const source = makeFolder()
    for (const student of ["solutions", "projects"]) {
      // Students usually omit `not-implemented.ts`.
      cpSync(join(courseRoot, student, "04-the-log"), join(source, student, "projects/04-the-log"), { recursive: true })
    }
    const course = new CourseFolder()

    await expectSuccess(course.command(`${source} 4`), "grades.csv")
    expect(course.scores()).toEqual(["projects 0", "solutions 10"])

    course.configure("projects: { 4: { points: 20 } }")
    await expectSuccess(course.command("--no-run"), "solutions, project 4: 10 → 20")
  },
)

/** The score for a project that has only these tests, and a point for each. */
function scoreWith(project: number, rule: number, ids: readonly string[], passing: readonly string[]) {
  const tests = ids.map((id) => ({ id, title: "", rules: [rule], points: 1, passed: passing.includes(id) }))
  const records = withWhatCounts(parseStage(String(project)), tests)
  return gradeTests({ [project]: records }, `projects: { ${project}: { points: ${ids.length} } }`).row.total.outcome
    .score
}

test("tests that a do-nothing project passes earn no points on their own", () => {
  const score = (...passing: readonly string[]) => scoreWith(4, 7, ["4d.2", "4c.1", "4c.2", "4d.1"], passing)

  expect(score("4c.1", "4c.2")).toBe(0)
  expect(score("4c.1", "4d.1")).toBe(1)
  expect(score("4d.2", "4c.1")).toBe(2)
})

test("a function that rejects everything earns no points", () => {
  const score = (...passing: readonly string[]) => scoreWith(8, 12, ["8b.1", "8b.2", "8b.15", "8b.16"], passing)

  expect(score("8b.2", "8b.15", "8b.16")).toBe(0)
  expect(score("8b.1", "8b.2")).toBe(2)
})

const planning = parseStage("3")
const rules = readSpec(planning).rules.map(({ number }) => number)
const isRequired = (rule: number): boolean => !optionalRules(readSpec(planning)).has(rule)

/** A student's row, if project 3 had a test for each rule. */
function rowWith(isRight: (rule: number) => boolean) {
  const tests = rules.map((n) => ({ id: `3a.${n}`, title: "", rules: [n], points: 1, passed: isRight(n) }))
  return gradeTests({ 3: withWhatCounts(planning, tests) }).row
}

test("the required tests earn the full score, and optional ones earn a bonus", () => {
  expect(rowWith(() => true).total.outcome.score).toBe(6)
  expect(rowWith(isRequired).total.outcome.score).toBe(5)
  expect(rowWith((rule) => !isRequired(rule)).total.outcome.score).toBe(1)
  expect(rowWith(() => false).total.outcome.score).toBe(0)
})

test("a bonus does not make a project done while a required test fails", () => {
  const row = rowWith((rule) => rule !== rules.find(isRequired))

  expect(row.total.outcome.score).toBeGreaterThan(5)
  expect(row.projects.map(stateOf)).toEqual(["unfinished"])
})
