/** Runs a test on random input in a way that can be repeated. */
import fc from "fast-check"
import { running } from "./calls.ts"
import { rethrow, toTestFailure, withCallAsScenario } from "./failure.ts"
import { beginExample, currentRun, exampleToRepeat, setCurrentRun, withExample } from "./runs.ts"
import { settings } from "./settings.ts"
import { currentCallTrace, resetCallTrace } from "./call-trace.ts"
import { keepAlive } from "./keep-alive.ts"
import { show } from "./values/show.ts"
import { hasOnlyFields, requireNoVerdict, requireUsage } from "./slips.ts"

/** Whether to print scenarios in full. True only if the student selected one seed or one test. */
export const inFull = (): boolean => settings().inFull

export interface Seeds {
  readonly first: number
  readonly count: number
}

/**
 * Runs `body` with `count` seeds starting at `first`, or only with the one from `--seed`. A failure includes the
 * command to rerun it.
 */
export function forSeeds({ first, count }: Seeds, body: (seed: number) => void): void {
  requireUsage(Number.isInteger(first) && count > 0, "forSeeds({ first: 1, count: 20 }, (seed) => …)")

  const { seed: chosenSeed, seedShift, thoroughness, options } = settings()
  const length = Math.ceil(count * thoroughness)
  const seeds = chosenSeed === null ? Array.from({ length }, (_, i) => first + seedShift + i) : [chosenSeed]

  for (const seed of seeds) {
    keepAlive() // tells the parent process that this is not an infinite loop
    resetCallTrace()
    beginExample(seed)
    try {
      requireNoVerdict(body(seed))
    } catch (thrown) {
      const failure = withCallAsScenario(toTestFailure(thrown, undefined))
      const command = `npx workshop test ${running.test.id}${options} --seed ${seed}`
      rethrow(failure, `a random schedule: ${command}`, { isGenerated: true })
    }
  }
}

/** The seed for random examples. It is an arbitrary constant, so that a failure is reproducible on every machine. */
const seed = (): number => 20261123 + settings().seedShift

export interface ForAllOptions<T> {
  /** Describes an example for a failure. By default, it is shown as code. */
  readonly scenario?: ((example: T) => string) | undefined
  /** The number of examples. Default: 200. */
  readonly runs?: number | undefined
}

/** Runs `body` on random examples, and reports the smallest one on which an assertion fails. */
export function forAll<T>(
  examples: fc.Arbitrary<T>,
  body: (example: T) => void,
  options: ForAllOptions<T> = {},
  ...extra: never[]
): void {
  const { scenario = show, runs = 200 } = options
  const isWellFormed = hasOnlyFields(options, ["scenario", "runs"]) && runs > 0 && extra.length === 0
  requireUsage(isWellFormed, "forAll(examples, body, { scenario, runs })")

  let lastThrown: unknown
  let callTrace = currentCallTrace()
  let failedRun = currentRun()
  const property = fc.property(examples, (example) => {
    resetCallTrace()
    beginExample(null)
    try {
      requireNoVerdict(body(example))
      return true
    } catch (thrown) {
      lastThrown = thrown // the error is kept from fast-check, which takes some errors as a request to skip the example
      callTrace = currentCallTrace()
      failedRun = currentRun()
      return false
    }
  })

  const numRuns = Math.ceil(runs * settings().thoroughness)
  const result = fc.check(property, { seed: seed(), numRuns, endOnFailure: settings().isVerdictOnly })
  if (!result.failed) return repeatExample(examples, body)

  // Only now is it known how fast-check can get to the example again.
  setCurrentRun(failedRun && withExample(failedRun, result.counterexamplePath))

  const example = result.counterexample?.[0]
  const error = toTestFailure(lastThrown, undefined)
  if (example === undefined) throw error
  rethrow(error, `${scenario(example)} (found with random examples, seed ${seed()})`, { callTrace, isGenerated: true })
}

/** If the lab has asked for an example that failed earlier, runs it again. That has no say in the test's result. */
function repeatExample<T>(examples: fc.Arbitrary<T>, body: (example: T) => void): void {
  const path = exampleToRepeat()
  if (typeof path !== "string") return

  beginExample(path)
  const property = fc.property(examples, (example) => {
    body(example)
  })
  fc.check(property, { seed: seed(), path, numRuns: 1, endOnFailure: true })
}
