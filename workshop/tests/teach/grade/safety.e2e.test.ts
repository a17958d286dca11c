/** Tests for the score cap for an unsafe Raft. `workshop verify` checks which planted bugs it applies to. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import fc from "fast-check"
import { afterAll, expect, test } from "vitest"
import { formatFeedback } from "../../../teach/grade/out/feedback.ts"
import { stateOf } from "../../../teach/grade/out/sentences.ts"
import { pointsFor } from "../../../teach/grade/run/share.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { toTestRecord, withWhatCounts } from "../../../teach/grade/run/test-records.ts"
import { SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { isOptional } from "../../../course/required.ts"
import { isSafetyId, safetyConsequences } from "../../../course/safety.ts"
import { readSpec } from "../../../course/spec.ts"
import { parseStage, raftStages, type Stage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { formatList } from "../../../lib/text/style.ts"
import { raftMutants } from "../../../test-runner/bundle/load-mutants.ts"
import { safetyProblem } from "../../../teach/verify/safety.ts"
import { parseMutants } from "../../../test-runner/suite/mutants.ts"
import { defaultTestOptions, type Failure, type FailureKind } from "../../../test-runner/suite/protocol.ts"
import { gradeTests } from "../../helpers/course.ts"
import { graderOptions, onlyTests } from "../../helpers/fixtures.ts"
import { solutionWithBug } from "../../helpers/student-work.ts"
import type { TestRecord } from "../../../teach/grade/facts/test-record.ts"

const grader = new SubmissionGrader(graderOptions)
afterAll(() => grader.close())

const failing = (kind: FailureKind): Failure => ({ kind, summary: kind })

/** The records of a project's tests, in which those that `failureOf` does not fail have passed. */
async function recordsOf(stage: Stage, failureOf: (id: string) => Failure | undefined): Promise<TestRecord[]> {
  const tests = (await grader.testsOf(stage)).map((test) => toTestRecord({ ...test, failure: failureOf(test.id) }))
  return withWhatCounts(stage, tests)
}

const failOnly = (wanted: string, kind: FailureKind) => (id: string) => (id === wanted ? failing(kind) : undefined)

/** The reference solutions as a submission, with this planted bug. */
function submissionWithBug(id: string) {
  const planted = [...solutionWithBug(id)].map(([path, text]) => [path, Buffer.from(text)] as const)
  return new Map([...referenceSubmission(undefined), ...planted])
}

test("a Raft with the bug of Figure 8 gets half of the points, and is told why", async () => {
  const stage = parseStage("6")

  // To save time, all other tests count as passed.
  const [result] = await grader.grade(stage, submissionWithBug("commit-old-term"), onlyTests("6i.4"))
  const { gradebook, row } = gradeTests({
    6: await recordsOf(stage, (id) => (id === "6i.4" ? result?.failure : undefined)),
  })

  expect(row.total.outcome.score).toBe(5)
  expect(row.projects.map(stateOf)).toEqual(["unsafe"])
  expect(formatFeedback(gradebook, row)).toContain(safetyConsequences["6i.4"])
})

test.each(raftStages)("in project $n, a wrong result in any safety test halves the score", async (stage) => {
  const ids = (await grader.testsOf(stage)).map(({ id }) => id)

  for (const id of ids.filter(isSafetyId)) {
    const { row } = gradeTests({ [stage.n]: await recordsOf(stage, failOnly(id, "wrong-result")) })
    expect([row.total.outcome.score, ...row.projects.map(stateOf)], id).toEqual([5, "unsafe"])
  }
})

test("a safety violation is shrunk to a few steps, the usual three servers and small numbers", async () => {
  const stage = parseStage("7")
  const files = submissionWithBug("vote-by-remembered-end")

  const results = await grader.grade(stage, files, (all) => all.filter(({ id }) => id === "7i.8"))
  const scenario = results.find(({ id }) => id === "7i.8")?.failure?.scenario

  expect(scenario?.split("\n").length).toBeLessThan(10)
  expect(scenario).not.toMatch(/\d\d|voters|base/)
})

test.each(raftStages)("in project $n, passing one more test never lowers the score", async (stage) => {
  const all = await grader.testsOf(stage)
  const ids = all.map(({ id }) => id)

  const kinds = fc.constantFrom<FailureKind>("wrong-result", "not-written", "threw", "cpu-timeout")
  const someId = fc.oneof(fc.constantFrom(...ids), fc.constantFrom(...ids.filter(isSafetyId)))
  const failures = fc.array(fc.tuple(someId, kinds), { minLength: 1, maxLength: ids.length, size: "max" })
  const fewFailures = failures.map((list) => list.slice(0, 3))
  const percentIfUnsafe = fc.nat(100)

  function shareWith(failed: ReadonlyMap<string, FailureKind>, unsafe: number): number {
    const tests = all.map((test) => {
      const how = failed.get(test.id)
      return toTestRecord({ ...test, failure: how && failing(how) })
    })
    return pointsFor(withWhatCounts(stage, tests), { bonusPercent: 20, unsafeCapPercent: unsafe }).share
  }

  const property = fc.property(fc.oneof(failures, fewFailures), kinds, percentIfUnsafe, (before, kind, unsafe) => {
    const fixedId = before[0]?.[0]
    const stillFailing = before.filter(([id]) => id !== fixedId)

    // The other tests may now fail in another way, as when an unwritten function gets written.
    const after = stillFailing.map(([id]) => [id, kind] as const)
    return shareWith(new Map(after), unsafe) >= shareWith(new Map(before), unsafe)
  })

  fc.assert(property, { seed: 68, numRuns: 200 })
})

test("the score cap can be changed or turned off, and lateness is deducted after it", async () => {
  const tests = await recordsOf(parseStage("4"), failOnly("4i.8", "wrong-result"))

  function scoreWithCap(percent: number, time: number | null = null) {
    const settings = `unsafeCapPercent: ${percent}\nprojects: { 4: { due: 2026-12-03T18:00:00Z } }`
    return gradeTests({ 4: tests }, settings, { time }).row.total.outcome.score
  }

  expect(scoreWithCap(0)).toBe(0)
  expect(scoreWithCap(70)).toBe(7)
  expect(scoreWithCap(100)).toBe(10)
  expect(scoreWithCap(50, Date.parse("2026-12-04T12:00:00Z"))).toBe(4.5)
})

test("code that is not written, or only throws, has the same score cap but is not called unsafe", async () => {
  async function feedbackWith(failureOf: (id: string) => Failure | undefined): Promise<string> {
    const { gradebook, row } = gradeTests({ 6: await recordsOf(parseStage("6"), failureOf) })
    return formatFeedback(gradebook, row)
  }

  for (const kind of ["not-written", "threw"] as const) {
    const feedback = await feedbackWith(failOnly("6i.6", kind))
    expect(feedback).toMatch(/^# ada: 5 of 10[^]*50%[^]*6i\.6 \(rule 13\)/)
    expect(feedback).not.toContain(safetyConsequences["6i.6"])
  }

  for (const kind of ["not-written", "load"] as const) {
    expect(await feedbackWith(() => failing(kind))).not.toContain("50%")
  }
})

test("verify objects to a bug whose score is capped when it should not be, or the reverse", () => {
  const hasProblem = (line: string, kind?: FailureKind) => {
    const [bug] = parseMutants(`a [1] b\n${line}`, "bugs.diff")
    const test = { ...defaultTestOptions, id: "4i.1", title: "", group: "", rules: [1], failure: kind && failing(kind) }
    return bug && safetyProblem(bug, [test]) !== undefined
  }

  /** Whether `verify` objects to a bug with this annotation, for each result of a safety test. */
  const objections = (line: string) => ({
    passed: hasProblem(line),
    wrongResult: hasProblem(line, "wrong-result"),
    threw: hasProblem(line, "threw"),
  })

  expect(objections("")).toEqual({ passed: false, wrongResult: true, threw: true })
  expect(objections("# unsafe with 3 servers")).toEqual({ passed: true, wrongResult: false, threw: true })
  expect(objections("# endangers data")).toEqual({ passed: true, wrongResult: false, threw: true })
  expect(objections("# too broken to be judged safe")).toEqual({ passed: true, wrongResult: true, threw: false })
})

test("the suites have every safety test, required and without points, and the guides list them", async () => {
  const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")
  const found: string[] = []

  for (const stage of raftStages) {
    const tests = (await grader.testsOf(stage)).filter(({ id }) => isSafetyId(id))
    found.push(...tests.map(({ id }) => id))
    expect(tests.filter((test) => test.points !== 0 || isOptional(readSpec(stage), test))).toEqual([])

    const rules = [...new Set(tests.flatMap((test) => test.rules))].toSorted((a, b) => a - b)
    expect(read("docs/learn/in-a-course.md")).toContain(`- Project ${stage.n}: rules ${formatList(rules.map(String))}.`)
  }
  expect(found).toEqual(Object.keys(safetyConsequences))

  const allBugs = raftMutants().flatMap(({ bugs }) => bugs)
  const listed = allBugs.filter((bug) => bug.scoreCapReason === "too broken to be judged safe")
  for (const { id } of listed) expect(read("docs/teach/scores.md")).toContain(`\`${id}\``)
})
