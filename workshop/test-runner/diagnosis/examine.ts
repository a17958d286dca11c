/**
 * Gathers evidence about the failure that a student will be shown, by running that test again in two ways. The suite
 * has its verdicts by then, and nothing here changes them. docs/contributing/design.md#diagnosis has the reasons.
 *
 * - It runs alone, on a fresh copy of the project that has probes. That shows which of the student's functions run, and
 *   whether the test fails only after others.
 * - It runs on the reference solutions to the earlier projects, which shows whether the student's own make it fail.
 */
import { importedStages } from "../../course/imported-stages.ts"
import { inPageOrder } from "../../course/page-order.ts"
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { hasReference } from "../../course/sealed/kit-info.ts"
import { changedFiles } from "../../course/skeletons.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { failuresOf, hasTimedOut, isWrong, type SuiteOutcome, type TestOutcome } from "../run/outcome.ts"
import type { ProjectOptions, SuiteRunner } from "../run/suite-runner.ts"
import { defaultConfig, type Failure, type FailureKind, type TestConfig } from "../suite/protocol.ts"

/** How the suite has run. */
interface FinishedRun extends Pick<ProjectOptions, "signal" | "config"> {
  readonly runner: SuiteRunner
  readonly source: CodeSource
  readonly outcome: SuiteOutcome
}

/** The failures that do not depend on a clock. */
const repeatableKinds: ReadonlySet<FailureKind | undefined> = new Set([
  "wrong-result",
  "threw",
  "type-mismatch",
  "mutated",
  "deadlock",
])

const isRepeatable = ({ failure }: TestOutcome): boolean => repeatableKinds.has(failure?.kind)

/** A test that has timed out gets this share of its limits, since the student has waited for it once already. */
const timeShareAfterTimeout = 1 / 4

/** How many failed tests run alone before we give up, if none of them passes. */
const triesAlone = { inTypeScript: 5, inAnotherLanguage: 1 }

/** Returns the run's outcome, with the evidence about the test `shown` added to it. */
export async function examineFailure(shown: TestOutcome, run: FinishedRun): Promise<SuiteOutcome> {
  const { outcome } = run
  if (!isWrong(shown) || !(isRepeatable(shown) || hasTimedOut(shown))) return outcome
  if (shown.failure?.isMissedBug) return outcome // the student would wait as long again, and learn nothing

  const again = { ...run, config: configFor(shown, run.config) }
  const [alone, replacedProjects] = await Promise.all([runAlone(shown, again), tryOnReference(shown, again)])

  const tests = outcome.tests.map((test): TestOutcome => {
    const rerun = alone.find(({ id }) => id === test.id)
    const passesAlone = rerun !== undefined && !rerun.failure
    if (test.id !== shown.id) return passesAlone ? { ...test, passesAlone } : test

    // If the test passes alone anyway, it proves nothing that it passes on the reference solutions too.
    if (passesAlone) return { ...test, isExamined: true, passesAlone }
    return { ...withCoverage(test, rerun), isExamined: true, passesOnReferenceOf: replacedProjects }
  })
  return { ...outcome, tests }
}

function configFor(shown: TestOutcome, config: Partial<TestConfig> = {}): Partial<TestConfig> {
  if (!hasTimedOut(shown)) return config

  const { computing, waiting } = config.timeLimits ?? defaultConfig.timeLimits
  const timeLimits = { computing: timeShareAfterTimeout * computing, waiting: timeShareAfterTimeout * waiting }
  return { ...config, timeLimits }
}

/**
 * Runs the test and a few other failed ones, each on a freshly loaded copy of the project. The suite shares one copy
 * among all tests on purpose: state that a module keeps would otherwise go unnoticed until a later project.
 */
async function runAlone(shown: TestOutcome, run: FinishedRun): Promise<readonly TestOutcome[]> {
  const { runner, source, outcome, ...options } = run
  const { stage } = outcome
  if (shown.startsPrograms) return [] // a program shares no modules with other tests, and reports no probes

  const others = inPageOrder(readSpec(stage), failuresOf(outcome)).filter((test) => {
    const isShort = test.timeFactor === 1 && !test.afterPrevious && !test.startsPrograms
    return test.id !== shown.id && isShort && isRepeatable(test)
  })

  let triesLeft = isInAnotherLanguage(stage, source.sourceRoot) ? triesAlone.inAnotherLanguage : triesAlone.inTypeScript
  let hasAnyPassed = false
  const shouldStop = ({ failure }: TestOutcome): boolean => {
    if (!failure) hasAnyPassed = true
    triesLeft--
    return triesLeft === 0 && !hasAnyPassed
  }

  return await runner.test(stage, source, {
    ...options,
    select: () => [shown, ...others],
    shouldStop,
    sourceMaps: true,
    measuresCoverage: true,
    reloads: true,
  })
}

/** Adds what the probes have recorded, unless the test has failed in another way this time. */
export function withCoverage(test: TestOutcome, rerun: TestOutcome | undefined): TestOutcome {
  const { failure } = test
  const callTrace = rerun?.failure?.callTrace
  if (!failure || !rerun?.failure || !callTrace || !isSameFailure(failure, rerun.failure)) return test

  // Only with probes does an infinite loop get a scenario and a line: see `../suite/endless-call.ts`.
  const explained = failure.kind === "cpu-timeout" ? rerun.failure : { ...failure, callTrace }
  return { ...test, failure: explained, coverage: rerun.coverage }
}

function isSameFailure(a: Failure, b: Failure): boolean {
  if (a.kind !== b.kind) return false
  if (a.kind === "cpu-timeout") return a.functionName === b.functionName

  // Ports and durations differ from run to run.
  const withoutNumbers = ({ summary }: Failure): string => summary.replaceAll(/[\d.,]+/g, "")
  return withoutNumbers(a) === withoutNumbers(b)
}

/** @returns the student's earlier projects, if the test passes with the reference solutions in their place */
async function tryOnReference(shown: TestOutcome, run: FinishedRun): Promise<readonly Stage[] | undefined> {
  const { runner, source, outcome, ...options } = run
  const { stage } = outcome
  const { sourceRoot } = source
  if (isInAnotherLanguage(stage, sourceRoot)) return undefined // one program contains all of its projects

  const isStudents = (project: Stage): boolean =>
    !source.referenceProjects.includes(project.n) && changedFiles(project, sourceRoot).length > 0
  const replaced = importedStages(stage, sourceRoot).filter(hasReference).filter(isStudents)
  if (replaced.length === 0) return undefined

  const referenceProjects = [...source.referenceProjects, ...replaced.map(({ n }) => n)]
  const [rerun] = await runner.test(stage, { ...source, referenceProjects }, { ...options, select: () => [shown] })
  return rerun && !rerun.failure ? replaced : undefined
}
