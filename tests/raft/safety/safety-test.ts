/**
 * Defines the safety tests of projects 4 to 7. A safety test fails only for a safety violation: a result that can lose
 * or corrupt data. Other tests demand the right result, so they also fail if a server merely does too little, throws,
 * returns the wrong shape or changes an argument. Here, none of those counts in itself: see ADR 14.
 *
 * The tests of a project share randomly generated runs (sequences of steps), and each test checks its invariant after
 * every step.
 */
import type * as z from "zod"
import { test, TestFailure, fail, inFull, lastCall, perProject, settings } from "#suite"
import { safetyTests, type SafetyId } from "../../../workshop/course/safety.ts"
import { hasCode } from "../../../workshop/lib/files.ts"
import type { CallTrace } from "../../../workshop/suite/protocol.ts"
import { isInOneCall, runWithin } from "../../../workshop/suite/time-limit.ts"
import { Choices, shrink, type Recording } from "./choices.ts"

/** The lines that describe a run. They are functions, so that they are formatted only for a failure. */
export type Trace = (() => string)[]

/** What the project did in one step of a run. */
export interface Observation {
  /** What the project returned. It is compared with `shape` only if the run fails, because that is slow. */
  readonly result: unknown
  readonly shape: z.ZodType
}

/** Runs the project, adds what happens to `trace`, and yields after each step. It is resumed only after a safe step. */
export type Run<T> = (choose: Choices, trace: Trace) => Iterable<T>

/** Looks for a safety violation in one step. Returns its description, or `null` if the step is safe. */
export type ViolationFinder<T> = (seen: T) => string | null

/**
 * What the code must do at least once to pass a safety test. Without this, code that does nothing would pass, since it
 * is trivially safe.
 */
export interface MinimumProgress<T> {
  /** Completes the sentence "your code never …". */
  readonly what: string
  readonly isDone: (seen: T) => boolean
}

/** Combines several finders into one, which reports the first violation that it finds. */
export function anyOf<T>(...finders: readonly ViolationFinder<T>[]): ViolationFinder<T> {
  return (seen) => {
    for (const findViolation of finders) {
      const found = findViolation(seen)
      if (found !== null) return found
    }
    return null
  }
}

interface Invariant<T> {
  readonly id: SafetyId
  readonly findViolation: ViolationFinder<T>
  readonly progress: MinimumProgress<T>
}

/** A kind of run, and its number of seeds. The seeds are fixed, so the same code always gets the same verdict. */
interface Runs<T> {
  readonly run: Run<T>
  readonly seeds: number
}

/**
 * Defines one test for each invariant. Their titles and rules are in `workshop/course/safety.ts`.
 * @param testOptions  passed on to each `test`
 */
export function defineSafetyTests<T extends Observation>(
  runs: readonly Runs<T>[],
  invariants: readonly Invariant<T>[],
  testOptions: { readonly weight?: number } = {},
): void {
  const sharedRuns = perProject(() => new SharedRuns(runs, invariants))

  for (const [i, { id, progress }] of invariants.entries()) {
    const { rules, title } = safetyTests[id]
    // The first test makes the runs. The others follow it in the same process, so that they can reuse the results.
    const options = { points: 0, timeFactor: 10, afterPrevious: i > 0, ...testOptions }

    test(id, rules, title, options, () => {
      const { exercised, firstError } = sharedRuns().complete()
      const unsafeRun = sharedRuns().simplest(id)
      const violation = unsafeRun?.violations.get(id)
      if (unsafeRun && violation !== undefined) {
        const { trace, callTrace } = unsafeRun
        return fail("wrong-result", violation, { scenario: formatTrace(trace), got: violation, rules, callTrace })
      }

      if (exercised.has(id)) return
      if (firstError) throw firstError
      fail("not-written", `your code never ${progress.what}, so its safety cannot be judged yet`)
    })
  }
}

/** A long trace is shown with a gap in the middle. */
const linesShown = { total: 20, beforeGap: 8 }

function formatTrace(trace: Trace): string {
  const lines = trace.map((line) => line())
  const omitted = inFull() ? 0 : lines.length - linesShown.total
  if (omitted > 1) lines.splice(linesShown.beforeGap, omitted, `… ${omitted} steps …`)
  return lines.join("\n")
}

/** A run whose last step violates at least one invariant. */
interface UnsafeRun<T> {
  readonly run: Run<T>
  readonly choices: Choices
  readonly trace: Trace
  readonly steps: readonly T[]
  readonly violations: ReadonlyMap<SafetyId, string>
  /** The code that ran in the last step. */
  readonly callTrace: CallTrace
}

const isWellFormed = ({ steps }: UnsafeRun<Observation>): boolean =>
  steps.every(({ shape, result }) => shape.safeParse(result).success)

const shortestFirst = (a: UnsafeRun<Observation>, b: UnsafeRun<Observation>): number =>
  a.trace.length - b.trace.length || a.choices.entryLoad - b.choices.entryLoad

/** Each endless loop takes a long time to notice, so after this many, a test judges what it has seen so far. */
const maxLoops = 3

/** Whether project 3's `compose` gave up on a feature that never settles, or a call to Python or Go timed out. */
const isLoop = ({ cause }: TestFailure): boolean =>
  hasCode(cause, ["ENDLESS_TRIGGERS"]) || (cause instanceof Error && cause.name === "TimeoutError")

const minShrinkTries = 30

/** The effort that further tries at shrinking may take, in steps times log entries. */
const shrinkBudget = 400_000

/** What any run costs, however short it is, in the same units. */
const overhead = { steps: 5, entries: 50 }

function shrinkTriesFor({ steps, choices }: UnsafeRun<Observation>): number {
  const costOfTry = (overhead.steps + steps.length) * (overhead.entries + choices.entryLoad)
  return minShrinkTries + shrinkBudget / costOfTry
}

/** Makes all runs on one project, and keeps what they find for the tests that share them. */
class SharedRuns<T extends Observation> {
  /** The tests whose `MinimumProgress` the project has made. */
  readonly exercised = new Set<SafetyId>()
  /** The first call that threw or did not return. */
  firstError: TestFailure | undefined
  readonly #invariants: readonly Invariant<T>[]
  readonly #pending: { readonly run: Run<T>; readonly seed: number }[]
  readonly #unsafeRuns: UnsafeRun<T>[] = []
  #loops = 0

  constructor(runs: readonly Runs<T>[], invariants: readonly Invariant<T>[]) {
    this.#invariants = invariants
    this.#pending = runs.flatMap(({ run, seeds }) =>
      Array.from({ length: seeds * settings().thoroughness }, (_, seed) => ({ run, seed })),
    )
  }

  /** Makes the runs that have not been made yet. A run that hangs is skipped. */
  complete(): this {
    let timeFactor = 1
    while (!endsInTime(() => this.#runPending(), timeFactor)) {
      // The time limit has stopped the runs. The suite's record of calls still shows whether one took most of the time.
      if (!isInOneCall()) {
        timeFactor *= 2 // the code may only be slow
        continue
      }

      this.firstError ??= new TestFailure({
        kind: "cpu-timeout",
        summary: "your code did not return: an infinite loop?",
      })
      this.#pending.shift()
      this.#loops++
    }
    return this
  }

  /**
   * A time limit may stop this method anywhere, and it is then called again. So a run stays in `#pending` until it is
   * over.
   */
  #runPending(): void {
    while (this.#loops < maxLoops) {
      const [next] = this.#pending
      if (!next) return

      const unsafeRun = this.#tryRun(next.run, new Choices(next.seed))
      if (unsafeRun) this.#unsafeRuns.push(unsafeRun)

      const isDecided = unsafeRun !== undefined && settings().isVerdictOnly && isWellFormed(unsafeRun)
      if (isDecided) this.#pending.length = 0
      else this.#pending.shift()
    }
  }

  /** Shrinks the shortest run that fails a test. */
  simplest(id: SafetyId): UnsafeRun<T> | undefined {
    const failing = this.#unsafeRuns.filter(({ violations }) => violations.has(id))
    const first = failing.toSorted(shortestFirst).find(isWellFormed)
    if (!first || settings().isVerdictOnly) return first

    const reductions = [first]
    const stillFails = (simpler: Recording): boolean => {
      if (this.#loops >= maxLoops) return false

      const candidate = this.#tryRun(first.run, new Choices(simpler))
      if (!candidate?.violations.has(id)) return false
      if (candidate.trace.length > first.trace.length) return false

      reductions.push(candidate)
      return true
    }

    // Whether shrinking ends in time does not matter: `stillFails` has collected what it found until then.
    const timeFactor = 2
    endsInTime(() => shrink(first.choices.made, shrinkTriesFor(first), stillFails), timeFactor)
    return reductions.findLast(isWellFormed)
  }

  #tryRun(run: Run<T>, choose: Choices): UnsafeRun<T> | undefined {
    const trace: Trace = []
    const steps: T[] = []
    const violations = new Map<SafetyId, string>()

    try {
      for (const seen of run(choose, trace)) {
        steps.push(seen)
        for (const { id, findViolation, progress } of this.#invariants) {
          const what = findViolation(seen)
          if (what !== null) violations.set(id, what)
          if (!this.exercised.has(id) && progress.isDone(seen)) this.exercised.add(id)
        }
        if (violations.size > 0) return { run, choices: choose, trace, steps, violations, callTrace: lastCall() }
      }
    } catch (error) {
      if (!(error instanceof TestFailure)) return undefined // a result of the wrong shape, which other tests report
      this.firstError ??= error
      if (isLoop(error)) this.#loops++
    }
    return undefined
  }
}

/** Runs `body` for at most half of the time limit, times `timeFactor`. In the debugger, there is no limit. */
function endsInTime(body: () => void, timeFactor = 1): boolean {
  const { inspect, timeLimits } = settings()
  if (inspect) {
    body()
    return true
  }

  const limitMs = (timeFactor * timeLimits.computing) / 2
  return runWithin(body, limitMs) !== null
}
