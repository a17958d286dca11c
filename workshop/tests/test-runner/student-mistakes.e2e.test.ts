/**
 * Runs the suites on code such as students write: with typical mistakes, or with nothing but a project's required work.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, onTestFinished, test } from "vitest"
import { optionalRules, isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { folder, logStage, parseStage, stages, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { editsIn, type CodeSource } from "../../test-runner/compile/code-source.ts"
import { codeSourceOf } from "../../test-runner/bundle/load-mutants.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { withRetries } from "../../test-runner/run/purpose.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { makeSkeletonRoot } from "../../teach/verify/jobs.ts"
import { parseMutants } from "../../test-runner/suite/mutants.ts"
import { detailsOf, type TestInfo } from "../../test-runner/suite/protocol.ts"
import { onlyTests } from "../helpers/fixtures.ts"
import { makeFolder } from "../helpers/folder.ts"
import { editedStudentWork } from "../helpers/student-work.ts"

const changesIn = (path: string) => parseMutants(readFileSync(join(courseRoot, path), "utf8"), path)

/**
 * Typical student mistakes: changes to the reference solutions, each with a test that must fail and its expected
 * message.
 */
const mistakes = changesIn("tests/verification/student-mistakes.diff")

const runner = new SuiteRunner({ reuse: true })
afterAll(() => runner.close())

const stageOf = (id: string): Stage => parseStage(String(parseInt(id, 10)))

async function runTests(
  ids: readonly string[],
  source: CodeSource,
  suiteRunner = runner,
): Promise<readonly TestOutcome[]> {
  return await suiteRunner.test(stageOf(ids[0] ?? ""), source, {
    sourceMaps: true,
    purpose: withRetries,
    select: onlyTests(...ids),
    config: { timeLimits: { computing: 400, waiting: 2000 } }, // shorter than usual, because of the infinite loops
  })
}

test.concurrent.each(mistakes)("$id: $description", async ({ id, description, edits }) => {
  const [test] = await runTests([id], codeSourceOf(stageOf(id), { edits }))
  const { failure } = test ?? {}
  const details = failure ? detailsOf(failure).map(([, text]) => text) : []
  const report = [failure?.summary, ...details].join("\n")

  for (const part of description.split("…")) expect(report).toContain(part)
  expect(failure?.isMissedBug === true).toBe(description.includes("misses the planted bug"))

  // The report for a failed call includes either the call itself or the events leading up to it.
  if (description.startsWith("`")) expect(failure?.scenario ?? failure?.event).toEqual(expect.any(String))
})

const lastIndexBody = "  return log.base.index + log.entries.length\n"

const logWith = (find: string, replace: string): CodeSource => editedStudentWork(logStage, [{ find, replace }])

test.concurrent.each([
  ["for (;;) void log", "cpu-timeout"],
  ["process.exit(0)", "threw"],
  ['process.kill(process.pid, "SIGKILL")', "crashed"],
  // Test 4a.4 calls `entries`. It was not the first test in the process that died, so it runs again.
  ['Array.prototype.entries = () => process.kill(process.pid, "SIGKILL"); return 7', "wrong-result"],
])("%s: only the tests that call the function fail", async (code, kind) => {
  const tests = await runTests(["4a.3", "4a.4"], logWith(lastIndexBody, code))
  expect(tests.map(({ failure }) => failure?.kind)).toEqual([kind, undefined])
})

/** Throws a value that cannot be examined, not even by `instanceof`. */
const throwsIndescribable = "const bad = new Proxy({}, { getPrototypeOf() { throw bad } }); throw bad\n"

test.concurrent.each([
  { find: lastIndexBody, kind: "harness" },
  { find: "export function lastIndex(", kind: "load" },
])("a test gets a result even if describing its failure throws: $kind", async ({ find, kind }) => {
  const [test] = await runTests(["4a.3"], logWith(find, throwsIndescribable + find))
  expect(test?.failure?.kind).toBe(kind)
})

test("a process in which a project left a timer is not reused for the next project", async () => {
  // This runner has only one process, so the next project would get the same one.
  const freshRunner = new SuiteRunner({ reuse: true })
  onTestFinished(() => freshRunner.close())

  const replace = "Array.prototype.map = () => []; setInterval(() => undefined, 1e9); return 7"
  const first = await runTests(["4a.3"], logWith(lastIndexBody, replace), freshRunner)
  const next = await runTests(["4a.4"], editedStudentWork(logStage, []), freshRunner)

  expect(first.map(({ failure }) => failure?.got)).toEqual(["7"])
  expect(next.map(({ failure }) => failure?.summary)).toEqual([undefined])
})

test("interrupted code is retried in a new process", async () => {
  // Only the first call sleeps, so the retry has no deadline to meet.
  const marker = JSON.stringify(join(makeFolder(), "slept"))
  const sleeps = `
    if (lastIndex.isBroken) throw new Error("it was interrupted")
    lastIndex.isBroken = true
    if (process.getBuiltinModule("fs").mkdirSync(${marker}, { recursive: true }))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600)
    lastIndex.isBroken = false\n${lastIndexBody}`

  const [test] = await runTests(["4a.1"], logWith(lastIndexBody, sleeps))

  expect(test?.failure).toBeUndefined()
})

test.each(["log-max-32-bit", "log-position-32-bit"])("%s is also found with an instructor's seeds", async (id) => {
  const { stage, bug } = findBug(id)
  const tests = await runner.test(stage, codeSourceOf(stage, bug), {
    select: onlyTests("4h.7"),
    config: { seedShift: 4711 },
  })

  expect(tests.map(({ failure }) => failure?.kind)).toEqual([expect.stringMatching(/^(wrong-result|threw)$/)])
})

/** Few random examples, and generous time limits. */
const config = { thoroughness: 0.1, timeLimits: { computing: 10_000, waiting: 20_000 } }

/** The edits that turn a project's skeleton into the shortest solution of its required work. */
function smallestSolutionOf(stage: Stage) {
  const changes = changesIn(`${folder("tests", stage)}/verification/smallest-solution.diff`)
  const edits = changes.flatMap(({ edits }) => edits)
  return editsIn(() => folder("projects", stage), edits)
}

// `verify` checks that the required tests need no optional export. But a required export can have optional rules too.
// The planted bug here breaks only such a rule, in a chapter that `student-work.e2e.test.ts` does not cover.
test("the chapter on snapshots passes its required tests without its optional rule", async () => {
  const stage = parseStage("11")
  const optional = optionalRules(readSpec(stage))
  const { edits } = findBug("snap-resends-every-heartbeat", [stage]).bug

  const tests = await runner.test(stage, codeSourceOf(stage, { edits }), {
    purpose: withRetries,
    select: (all) => all.filter(({ id, rules }) => id.startsWith("11c") && !rules.some((rule) => optional.has(rule))),
    config,
  })

  expect(tests.length).toBeGreaterThan(40)
  expect(tests.filter(({ failure }) => failure)).toEqual([])
})

test.each([
  { project: 1, wanted: /./ },
  { project: 2, wanted: /./ },
  { project: 3, wanted: /./ },
  { project: 11, wanted: /^11h\.(61|66)$/ }, // these are optional, but must not need anything optional of project 1
])("project $project passes on the smallest solutions to projects 1 to 3", async ({ project, wanted }) => {
  const stage = parseStage(String(project))
  const isReferenceSolution = project > 3

  const edits = stages.slice(0, 3).flatMap((early) => Object.entries(smallestSolutionOf(early)))
  const source = {
    sourceRoot: makeSkeletonRoot(),
    referenceProjects: stages.slice(3).map(({ n }) => n),
    fallbackScope: isReferenceSolution ? "all" : project,
    edits: Object.fromEntries(edits),
  } as const

  const freshRunner = new SuiteRunner() // the shared one would use the reference's earlier projects
  onTestFinished(() => freshRunner.close())

  const mustPass = (test: TestInfo) => isReferenceSolution || !isOptional(readSpec(stage), test)
  const tests = await freshRunner.test(stage, source, {
    purpose: withRetries,
    select: (all) => all.filter((test) => wanted.test(test.id) && mustPass(test)),
    config,
  })

  expect(tests.length).toBeGreaterThan(1)
  expect(tests.filter(({ failure }) => failure)).toEqual([])
})
