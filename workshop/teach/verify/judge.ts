/** Turns the results of `verify`'s runs into a verdict on a suite, with a line for each problem. */
import { readSpec, type Spec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { Bug } from "../../test-runner/suite/mutants.ts"
import { conclusiveKinds, type TestInfo } from "../../test-runner/suite/protocol.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import type { PlantedBug } from "./catchers.ts"
import type { CaughtBy } from "./caught-by.ts"
import { firstStepProblems } from "./first-steps.ts"
import { jobName, type Job } from "./jobs.ts"
import type { RequiredWork } from "./required-work.ts"
import { safetyProblem } from "./safety.ts"
import { experimentProblems, lessonStepProblems } from "./lesson-steps.ts"
import { groupOf } from "../../course/required.ts"

export interface Tally {
  readonly passed: number
  readonly failed: number
}

export interface StageVerdict {
  readonly stage: number
  /** The tests on the reference solution, which must all pass. */
  readonly reference: Tally
  /** The tests on the skeleton, which must all fail. */
  readonly skeleton: Tally
  readonly bugs: { readonly total: number; readonly caught: number; readonly survivors: readonly string[] }
  readonly variants: { readonly total: number; readonly passed: number; readonly failed: readonly string[] }
  /**
   * The runs that show that the required tests pass even if optional and later work is broken: see `required-work.ts`.
   */
  readonly requiredWork: Tally
  /** The runs that show that a spec's first step has the effect that it promises: see `first-steps.ts`. */
  readonly firstSteps: Tally
  /** The runs that show that no test needs code from a later section of the spec: see `lesson-steps.ts`. */
  readonly steps: Tally
  /** One line for each problem. Empty if the suite passes verification. */
  readonly problems: readonly string[]
}

type Tests = readonly TestOutcome[]

type Problems = readonly string[]

/** What one project's jobs have shown, by the kind of job. */
class Findings {
  reference: Tests = []
  skeleton: Tests = []
  /** `survivalReason` is undefined for a bug that the suite has caught. */
  readonly bugs: (PlantedBug & { readonly survivalReason: string | undefined })[] = []
  readonly variants: { readonly id: string; readonly failures: Problems }[] = []
  readonly requiredWork: Problems[] = []
  readonly firstSteps: Problems[] = []
  readonly steps: Problems[] = []
  readonly safety: string[] = []
  /** Errors in the suite's own code. */
  readonly harness: string[] = []

  add(job: Job, tests: Tests): void {
    this.harness.push(...harnessProblems(jobName(job), tests))

    switch (job.kind) {
      case "reference":
      case "skeleton":
        this[job.kind] = tests
        break
      case "bug": {
        this.bugs.push({ ...job.bug, survivalReason: whySurvived(tests, job.bug) })
        const problem = safetyProblem(job.bug, tests)
        if (problem !== undefined) this.safety.push(`${job.bug.id} ${problem}`)
        break
      }
      case "variants":
        // A job with several variants has no failures: otherwise `runJobs` would have split it into one job for each.
        for (const { id } of job.variants) this.variants.push({ id, failures: failuresIn(jobName(job), tests) })
        break
      case "required":
        this.requiredWork.push(requiredWorkProblems(job, tests))
        break
      case "first step":
        this.firstSteps.push(firstStepProblems(job, tests))
        break
      case "step":
        this.steps.push(lessonStepProblems(job, tests))
    }
  }
}

/** Judges a project by the results of its jobs. */
export function judge(stage: Stage, results: ReadonlyMap<Job, Tests>): StageVerdict {
  const findings = new Findings()
  for (const [job, tests] of results) {
    if (job.stage === stage) findings.add(job, tests)
  }

  const { reference, skeleton, bugs, variants, requiredWork, firstSteps, steps } = findings
  const survivors = bugs.filter(({ survivalReason }) => survivalReason !== undefined)
  const failed = variants.filter(({ failures }) => failures.length > 0)

  return {
    stage: stage.n,
    reference: tally(reference, ({ failure }) => !failure),
    skeleton: tally(skeleton, ({ failure }) => !failure),
    bugs: { total: bugs.length, caught: bugs.length - survivors.length, survivors: survivors.map(({ id }) => id) },
    variants: { total: variants.length, passed: variants.length - failed.length, failed: failed.map(({ id }) => id) },
    requiredWork: tally(requiredWork, ({ length }) => length === 0),
    firstSteps: tally(firstSteps, ({ length }) => length === 0),
    steps: tally(steps, ({ length }) => length === 0),
    problems: listProblems(stage, findings),
  }
}

function listProblems(stage: Stage, findings: Findings): Problems {
  const { reference, skeleton, bugs, variants, requiredWork, firstSteps, steps, safety, harness } = findings
  const spec = readSpec(stage)
  const allTests = new Map([...reference, ...skeleton].map((test) => [test.id, test])) // either may lack some

  const problems = [
    ...harness.slice(0, 1), // an error in the suite recurs in most runs
    ...failuresIn(`${stage.n} reference`, reference),
    ...ruleProblems(spec, [...allTests.values()], bugs),
    ...experimentProblems(spec, [...allTests.values()]),
    ...skeletonProblems(skeleton),
    ...[...requiredWork, ...firstSteps, ...steps].flat(),
  ]
  if (spec.firstStep === "") problems.push(`${spec.path} has no first step`)

  for (const { id, survivalReason } of bugs) {
    if (survivalReason !== undefined) problems.push(`${id} ${survivalReason}`)
  }
  problems.push(...safety, ...variants.flatMap(({ failures }) => failures))
  if (bugs.length === 0) problems.push("no planted bugs: nothing shows that the suite can catch bugs")

  return problems
}

function tally<T>(all: readonly T[], passes: (one: T) => boolean): Tally {
  const passed = all.filter(passes).length
  return { passed, failed: all.length - passed }
}

function requiredWorkProblems({ chapter }: RequiredWork, tests: Tests): readonly string[] {
  const name = `${chapter ?? "the required tests"} with all other work broken`
  if (tests.length === 0) return [`${name}: it has no tests`]
  return [...failuresIn(name, tests), ...harnessProblems(name, tests)]
}

/** The failures that show a broken rule, unlike a syntax error or a crash, for example. */
const conclusiveFailures = (tests: Tests): Tests =>
  tests.filter(({ failure }) => failure && conclusiveKinds.has(failure.kind))

/** Which test caught each of a project's planted bugs. A bug that survived is left out. */
export function findCatchers(stage: Stage, results: ReadonlyMap<Job, Tests>): CaughtBy {
  const caughtBy = new Map<string, string>()

  for (const [job, tests] of results) {
    if (job.stage !== stage || job.kind !== "bug") continue

    const catcher = conclusiveFailures(tests).find(job.bug.isCatcher)
    if (catcher) caughtBy.set(job.bug.id, catcher.id)
  }

  return caughtBy
}

/** Explains why a bug survived. Returns `undefined` if one of the tests that must catch it did so. */
export function whySurvived(tests: Tests, { isCatcher, catcherDescription }: PlantedBug): string | undefined {
  const failed = conclusiveFailures(tests)
  if (failed.some(isCatcher)) return undefined
  if (failed.length > 0) {
    return `survives: none of the failing tests (${failed.map(({ id }) => id).join(", ")}) is a ${catcherDescription}`
  }

  const other = tests.find(({ failure }) => failure)
  if (!other?.failure) return `survives: no ${catcherDescription} fails`
  if (other.failure.kind === "load") return `cannot be run: ${other.failure.summary}`
  return `survives: no ${catcherDescription} fails except ${other.id}, which is inconclusive: ${other.failure.summary}`
}

export function harnessProblems(name: string, tests: Tests): readonly string[] {
  return tests
    .filter(({ failure }) => failure?.kind === "harness")
    .map(({ id, failure }) => `${name}: the suite itself fails in ${id}: ${failure?.summary.split("\n")[0] ?? ""}`)
}

/** Returns one line per failure reason, with the first affected test and the number of others. */
function failuresIn(name: string, tests: Tests): readonly string[] {
  const reasons = new Map<string, string[]>()
  for (const { id, failure } of tests) {
    if (failure && failure.kind !== "harness") {
      reasons.set(failure.summary, [...(reasons.get(failure.summary) ?? []), id])
    }
  }

  return [...reasons].map(([reason, ids]) => {
    const more = ids.length > 1 ? ` and ${ids.length - 1} more` : ""
    return `${name}: ${ids[0]}${more}: ${reason}`
  })
}

/** On a skeleton, every test must fail with NotImplemented, so that a beginner's first run shows no other errors. */
export function skeletonProblems(tests: Tests): readonly string[] {
  return tests
    .filter(({ failure }) => failure?.kind !== "not-written")
    .map(({ id, failure }) => (failure ? `skeleton: ${id} fails with "${failure.summary}"` : `skeleton: ${id} passes`))
}

/** Compares the rules in the spec with those in the suite, and checks the ids. */
export function ruleProblems(
  spec: Pick<Spec, "rules"> & Partial<Pick<Spec, "hints">>,
  tests: readonly TestInfo[],
  bugs: readonly Bug[],
): readonly string[] {
  const problems: string[] = []
  const numbers = spec.rules.map(({ number }) => number)

  for (const [i, { number, path }] of spec.rules.entries()) {
    if (numbers.indexOf(number) !== i) problems.push(`${path}: rule ${number} appears twice`)
  }

  const testedRules = new Set(tests.flatMap(({ rules }) => rules))
  for (const { number, path } of spec.rules) {
    if (!testedRules.has(number)) problems.push(`${path}: no test covers rule ${number}`)
  }

  for (const { id, rules, group } of tests) {
    if (rules.length === 0) problems.push(`test ${id} covers no rule`)
    for (const rule of rules) {
      if (!numbers.includes(rule)) problems.push(`test ${id} refers to rule ${rule}, which is not in the spec`)
    }
    const [groupId = ""] = group.split(" ")
    if (groupOf({ id }) !== groupId) problems.push(`test ${id} is in group "${group}"`)
  }

  for (const { title, rules } of spec.hints ?? []) {
    if (rules.length === 0 || rules.some((rule) => !numbers.includes(rule))) {
      problems.push(`the hint "${title}" must name rules of the spec, as in: Hint 2 (rules 7 to 9): …`)
    }
  }

  for (const { id, breaks } of bugs) {
    const unknown = breaks.filter((rule) => !numbers.includes(rule))
    if (unknown.length > 0) problems.push(`bug ${id} breaks rule ${unknown.join(", ")}, which is not in the spec`)
  }

  return problems
}
