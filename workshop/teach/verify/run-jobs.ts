/** Runs `verify`'s jobs in parallel, each with the tests and limits that its kind needs. */
import { availableParallelism } from "node:os"
import type { After } from "../../lib/clean-up.ts"
import { isSafetyId } from "../../course/safety.ts"
import { conclusiveKinds, defaultConfig, type TestInfo, type TimeLimits } from "../../test-runner/suite/protocol.ts"
import { referenceSource, type CodeSource } from "../../test-runner/compile/code-source.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { withRetries } from "../../test-runner/run/purpose.ts"
import { SuiteRunner, type ProjectOptions } from "../../test-runner/run/suite-runner.ts"
import { testsOfRequiredWork } from "./required-work.ts"
import type { Depth } from "./depth.ts"
import { testsOnEarlier } from "./earlier.ts"
import { testsOfFirstStep } from "./first-steps.ts"
import { makeSkeletonRoot, sourceOf, type BugJob, type Job } from "./jobs.ts"
import { testsUpTo, isOfLessonStep } from "./lesson-steps.ts"
import { inParallel } from "../../lib/concurrency.ts"
import { isOptional, testsOnlyProvidedCode } from "../../course/required.ts"
import { isInExercise } from "../../test-runner/bundle/load-mutants.ts"
import { readSpec } from "../../course/spec.ts"

type OnResult = (job: Job, tests: readonly TestOutcome[]) => void

/** Runs CPU-bound jobs with one process per core, and I/O-bound jobs with twice as many. */
export async function runJobs(after: After, jobs: readonly Job[], depth: Depth, onResult: OnResult): Promise<void> {
  const skeletons = makeSkeletonRoot()
  /** How long each test takes on the reference, in milliseconds. On a planted bug, the fastest tests run first. */
  const costs = new Map<string, number>()

  const runQueue = async (queue: Job[], concurrency: number): Promise<void> => {
    const runner = new SuiteRunner({ reuse: true })
    after(() => runner.close())

    await inParallel(queue, concurrency, async (job) => {
      const source = await sourceOf(job, skeletons)
      const options = optionsFor(job, depth, costs)
      const run = (code: CodeSource, more?: ProjectOptions) => runner.test(job.stage, code, { ...options, ...more })
      const tests = job.kind === "bug" ? await runPlantedBug(run, source, options) : await run(source)

      if (job.kind === "variants" && job.variants.length > 1 && tests.some(({ failure }) => failure)) {
        queue.unshift(...job.variants.map((variant) => ({ ...job, variants: [variant] }))) // find out which one fails
      } else {
        onResult(job, tests)
      }
    })
  }

  // Esbuild builds a thousand projects, and would otherwise spend a quarter of its time collecting garbage.
  process.env.GOGC ??= "800"
  const cores = availableParallelism()
  const isIoBound = ({ stage }: Job): boolean => stage.isIoBound === true
  const isCpuBound = (job: Job): boolean => !isIoBound(job)
  const longestFirst = jobs.toSorted((a, b) => b.stage.n - a.stage.n) // so that no core is idle at the end

  // The CPU-bound and the I/O-bound jobs do not run at the same time. A long test that has to share a core would be
  // interrupted by its time limit, and its process would have to be replaced.
  await runQueue(longestFirst.filter(isCpuBound), cores)
  await runQueue(longestFirst.filter(isIoBound), 2 * cores)
}

/**
 * The time limits for correct code. They can be generous, since correct code always returns, even if a variant is slow
 * or the machine is busy.
 */
const generousLimits: TimeLimits = { computing: 10_000, waiting: 20_000 }

/**
 * Runs a planted bug with its short limits. On a busy machine, correct code also times out, so a timeout counts only if
 * the reference then passes the same test with the same limits. Otherwise the bug is run again, with generous ones.
 */
export async function runPlantedBug(
  run: (source: CodeSource, more?: ProjectOptions) => Promise<readonly TestOutcome[]>,
  bug: CodeSource,
  { config }: ProjectOptions,
): Promise<readonly TestOutcome[]> {
  const tests = await run(bug)
  const timedOutIds = tests.filter(({ failure }) => failure?.kind === "wait-timeout").map(({ id }) => id)
  if (timedOutIds.length === 0) return tests

  const control = await run(referenceSource, { select: (all) => all.filter(({ id }) => timedOutIds.includes(id)) })
  if (control.every(({ failure }) => !failure)) return tests
  return await run(bug, { config: { ...config, timeLimits: generousLimits } })
}

/**
 * The tests to try on a planted bug, in order. The safety tests come first, unless the bug is in an exercise, which
 * they do not load. Of the other tests, one failure is enough. So the test that caught the bug before is next, followed
 * by the rest, fastest first.
 */
function testsForBug(
  { stage, bug, caughtBy }: Job & BugJob,
  all: readonly TestInfo[],
  costs: ReadonlyMap<string, number>,
  depth: Depth,
): readonly TestInfo[] {
  const catchers = all.filter((test) => !isSafetyId(test.id) && bug.isCatcher(test))
  const isHarmless = bug.unsafe === undefined && bug.scoreCapReason === undefined
  const skipsSafety = isInExercise(stage, bug) || (isHarmless && depth === "quick")
  const safetyTests = skipsSafety ? [] : all.filter(({ id }) => isSafetyId(id))

  const costOf = ({ id }: TestInfo): number => costs.get(id) ?? 0
  const recorded = catchers.filter(({ id }) => id === caughtBy)
  const others = catchers.filter(({ id }) => id !== caughtBy).toSorted((a, b) => costOf(a) - costOf(b))

  return [...safetyTests, ...recorded, ...others]
}

function optionsFor(job: Job, depth: Depth, costs: Map<string, number>): ProjectOptions {
  const full = depth === "full"
  if (job.kind === "bug") {
    return {
      config: {
        thoroughness: full ? 10 : 1,
        isVerdictOnly: true,
        timeLimits: { ...defaultConfig.timeLimits, waiting: 1000 },
      },
      select: (all) => testsForBug(job, all, costs, depth),
      shouldStop: ({ id, failure }) => !isSafetyId(id) && failure !== undefined && conclusiveKinds.has(failure.kind),
    }
  }

  const longTimeoutOptions = { config: { timeLimits: generousLimits }, purpose: withRetries } as const
  if (job.kind === "skeleton") {
    return {
      ...longTimeoutOptions,
      select: (all) => all.filter((test) => !testsOnlyProvidedCode(readSpec(job.stage), test)),
    }
  }
  if (job.kind === "first step") {
    const shouldStop = ({ id, failure }: TestOutcome): boolean => failure !== undefined && !job.mustPass.includes(id)
    return { ...longTimeoutOptions, select: (all) => testsOfFirstStep(job.stage, job, all), shouldStop }
  }

  // The remaining special jobs run parts of the reference solution again. They only check which code the tests need, so
  // a few seeds are enough.
  const briefOptions = { ...longTimeoutOptions, config: { ...longTimeoutOptions.config, thoroughness: full ? 1 : 0.1 } }
  if (job.kind === "required") return { ...briefOptions, select: (all) => testsOfRequiredWork(job, all) }
  if (job.kind === "step") {
    const shouldStop = (test: TestOutcome): boolean => test.failure !== undefined && isOfLessonStep(job, test)
    return { ...briefOptions, select: (all) => testsUpTo(job, all), shouldStop }
  }
  if (job.kind === "variants" && job.isEarlier) {
    return { ...briefOptions, select: (all) => testsOnEarlier(job.variants, depth, all) }
  }

  const isVariant = job.kind === "variants"
  // Correct code passes with any seed, so variants need only a quarter of the seeds.
  const usualThoroughness = isVariant ? 0.25 : 1
  return {
    config: { thoroughness: full ? 10 : usualThoroughness, timeLimits: generousLimits },
    purpose: withRetries,
    select: (all) => all.filter((test) => runsOnCorrectCode(job, test, depth)),
    onTest: ({ id }, milliseconds) => {
      if (job.kind === "reference") costs.set(id, milliseconds)
    },
  }
}

/** Whether a test runs on the reference solution or on a variant. */
function runsOnCorrectCode({ kind, stage }: Job, test: TestInfo, depth: Depth): boolean {
  if (kind === "variants") return depth === "full" || !test.expensive
  if (depth !== "quick") return true

  // `judge` must see every test, and the skeleton's run lacks those of provided code.
  const spec = readSpec(stage)
  return isOptional(spec, test) || testsOnlyProvidedCode(spec, test)
}
