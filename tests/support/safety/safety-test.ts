/**
 * Defines the safety tests of projects 4 to 7. A safety test fails only for a safety violation: a result that can lose
 * or corrupt data. Other tests demand the right result, so they also fail if a server merely does too little, throws,
 * returns the wrong shape or changes an argument. Here, none of those counts in itself: see
 * docs/contributing/design.md#the-cap.
 *
 * The tests of a project share their runs (sequences of steps), and each test checks its invariant after every step.
 * Most runs are random. The others follow a script, with large logs, commands, clusters or numbers: see `scales.ts`.
 */
import * as z from "zod"
import { test, TestFailure, fail, lastCall, perProject, settings, type TestOptions } from "#suite"
import type { SafetyId } from "../../../workshop/course/safety.ts"
import { hasCode } from "../../../workshop/lib/files.ts"
import { slowOrEndless, type CallTrace } from "../../../workshop/test-runner/suite/protocol.ts"
import {
  beginExample,
  currentRun,
  exampleToRepeat,
  setCurrentRun,
  type Run,
} from "../../../workshop/test-runner/suite/runs.ts"
import { isInOneCall, runWithin } from "../../../workshop/test-runner/suite/time-limit.ts"
import { Choices, shrink, type Recording } from "./choices.ts"

/** The lines that describe a run in a failure message. Each is a function, so that it is formatted only if needed. */
export type Trace = (() => string)[]

/** What the project did in one step of a run. */
export interface Observation {
  /** What the project returned. It is compared with `shape` only if the run fails, because that is slow. */
  readonly result: unknown
  readonly shape: z.ZodType
}

/**
 * Generates one random run. It calls the project's code, describes what happens in `trace`, and yields an observation
 * after each step. If a step is unsafe, the generator is not resumed.
 */
export type RunGenerator<T> = (choose: Choices, trace: Trace) => Iterable<T>

/** Looks for a safety violation in one step. Returns its description, or `null` if the step is safe. */
export type ViolationFinder<T> = (observation: T) => string | null

/**
 * What the code must do at least once to pass a safety test. Without this, code that does nothing would pass, since it
 * is trivially safe.
 */
export interface MinimumProgress<T> {
  /** Completes the sentence "your code never …". */
  readonly description: string
  readonly isDone: (observation: T) => boolean
}

/** Combines several finders into one, which reports the first violation that it finds. */
export function anyOf<T>(...finders: readonly ViolationFinder<T>[]): ViolationFinder<T> {
  return (observation) => {
    for (const findViolation of finders) {
      const found = findViolation(observation)
      if (found !== null) return found
    }
    return null
  }
}

/** One safety test: the violation that it looks for, and what the code must do at least once to pass. */
interface Invariant<T> {
  readonly id: SafetyId
  readonly title: string
  readonly rules: readonly number[]
  readonly findViolation: ViolationFinder<T>
  readonly progress: MinimumProgress<T>
}

/**
 * A generator of runs, and how many runs to make with it. The seeds are 0, 1, 2 and so on, so the same code always gets
 * the same verdict.
 */
interface RandomRuns<T> {
  readonly run: RunGenerator<T>
  readonly seeds: number
}

/** A single run that makes no random choices. */
export interface ScriptedRun<T> {
  readonly script: (trace: Trace) => Iterable<T>
}

type Runs<T> = RandomRuns<T> | ScriptedRun<T>

interface SafetyTests<T> extends Pick<TestOptions, "weight"> {
  /** Called only if one of the tests runs, since large commands take time to build. */
  readonly runs: () => readonly Runs<T>[]
  readonly invariants: readonly Invariant<T>[]
}

/** Defines one test for each invariant. `workshop/course/safety.ts` says what a violation of each can lead to. */
export function defineSafetyTests<T extends Observation>({ runs, invariants, ...testOptions }: SafetyTests<T>): void {
  const sharedRuns = perProject(() => new SharedRuns(runs(), invariants))

  for (const [i, { id, title, rules, progress }] of invariants.entries()) {
    // The first test makes the runs. The others follow it in the same process, so that they can reuse the results.
    const options = { points: 0, timeFactor: 10, afterPrevious: i > 0, ...testOptions }

    test(id, title, { rules, ...options }, () => {
      const { exercised, firstError } = sharedRuns().runAll()
      const unsafeRun = sharedRuns().simplestFailingRun(id)
      const violation = unsafeRun?.violations.get(id)
      if (unsafeRun && violation !== undefined) {
        const { trace, callTrace, forLab } = unsafeRun
        setCurrentRun(forLab)
        return fail("wrong-result", violation, { scenario: formatTrace(trace), got: violation, rules, callTrace })
      }

      if (exercised.has(id)) return sharedRuns().repeatForLab()
      if (firstError) {
        setCurrentRun(firstError.forLab)
        throw firstError.failure
      }
      fail("not-written", `your code never ${progress.description}, so its safety cannot be judged yet`)
    })
  }
}

const formatTrace = (trace: Trace): string => trace.map((line) => line()).join("\n")

/** A run whose last step violates at least one invariant. */
interface UnsafeRun<T> {
  readonly generator: NumberedGenerator<T>
  readonly choices: Choices
  readonly trace: Trace
  readonly steps: readonly T[]
  readonly violations: ReadonlyMap<SafetyId, string>
  /** The code that ran in the last step. */
  readonly callTrace: CallTrace
  readonly forLab: Run | undefined
}

/** Whether all results in a run have the types that the contract demands. Only such a run counts as a violation. */
const isWellFormed = ({ steps }: UnsafeRun<Observation>): boolean =>
  steps.every(({ shape, result }) => shape.safeParse(result).success)

/** Whether a run made no random choices. Such a run cannot be shrunk. */
const isScripted = ({ choices }: UnsafeRun<Observation>): boolean => choices.recorded[0]?.length === 0

/** Orders failing runs by how easy they will be to read. Scripted runs keep their order, in which sizes grow. */
function simplestFirst(a: UnsafeRun<Observation>, b: UnsafeRun<Observation>): number {
  if (isScripted(a) || isScripted(b)) return Number(isScripted(a)) - Number(isScripted(b))
  return a.trace.length - b.trace.length || a.choices.entriesGenerated - b.choices.entriesGenerated
}

/**
 * After the project has run into this many endless loops, no more runs are made, and the tests judge the runs so far.
 * Each endless loop takes a long time to detect.
 */
const maxEndlessLoops = 3

/**
 * Whether a failure comes from an endless loop: project 3's `compose` gave up on triggers that kept firing, or a call
 * to a solution in Python or Go timed out.
 */
const isEndlessLoop = ({ cause }: TestFailure): boolean =>
  hasCode(cause, ["ENDLESS_TRIGGERS"]) || (cause instanceof Error && cause.name === "TimeoutError")

/** Shrinking may always replay a failing run this many times. */
const minShrinkTries = 30

/** The budget for replays beyond `minShrinkTries`. A replay costs its number of steps times its number of entries. */
const shrinkBudget = 400_000

/** These are added to a run's steps and entries when its cost is estimated, since even an empty run takes some time. */
const overhead = { steps: 5, entries: 50 }

function shrinkTriesFor({ steps, choices }: UnsafeRun<Observation>): number {
  const costOfTry = (overhead.steps + steps.length) * (overhead.entries + choices.entriesGenerated)
  return minShrinkTries + shrinkBudget / costOfTry
}

/** A generator, and its position among those that the tests share. */
interface NumberedGenerator<T> {
  readonly number: number
  readonly run: RunGenerator<T>
}

function generatorOf<T>(runs: Runs<T>, number: number): NumberedGenerator<T> {
  return { number, run: "script" in runs ? (_, trace) => runs.script(trace) : runs.run }
}

interface PendingRun<T> {
  readonly generator: NumberedGenerator<T>
  readonly seed: number
}

function pendingRunsOf<T>(runs: Runs<T>, number: number): readonly PendingRun<T>[] {
  const generator = generatorOf(runs, number)
  const length = "script" in runs ? 1 : runs.seeds * settings().thoroughness
  return Array.from({ length }, (_, seed) => ({ generator, seed }))
}

/** All that is needed to make a run again: the number of its generator, and its seed or its choices. */
const runExample = z.object({ number: z.number(), source: z.union([z.number(), z.array(z.array(z.number()))]) })

/** Makes all runs on one project, and keeps what they find for the tests that share them. */
class SharedRuns<T extends Observation> {
  /** The tests whose `MinimumProgress` the project has made. */
  readonly exercised = new Set<SafetyId>()
  /** The first call that threw or did not return. */
  firstError: { readonly failure: TestFailure; readonly forLab: Run | undefined } | undefined
  readonly #generators: readonly NumberedGenerator<T>[]
  readonly #invariants: readonly Invariant<T>[]
  /** The runs that are still to be made. */
  readonly #pending: PendingRun<T>[]
  readonly #unsafeRuns: UnsafeRun<T>[] = []
  #endlessLoops = 0

  constructor(runs: readonly Runs<T>[], invariants: readonly Invariant<T>[]) {
    this.#invariants = invariants
    this.#generators = runs.map(generatorOf)
    this.#pending = runs.flatMap(pendingRunsOf)
  }

  /** Makes the runs that have not been made yet. A run that hangs is skipped. */
  runAll(): this {
    let timeFactor = 1
    while (!endsInTime(() => this.#runPending(), timeFactor)) {
      // The time limit has interrupted the runs. If a single call of the project's code took most of the time, that
      // call hangs. Otherwise the code may only be slow, so it gets twice the time.
      if (!isInOneCall()) {
        timeFactor *= 2
        continue
      }

      const failure = new TestFailure({
        kind: "cpu-timeout",
        summary: `your code did not return within the time limit: ${slowOrEndless}`,
      })
      this.firstError ??= { failure, forLab: currentRun() }
      this.#pending.shift()
      this.#endlessLoops++
    }
    return this
  }

  /**
   * Makes the pending runs. The time limit may interrupt this method at any point, and `runAll` then calls it again. So
   * a run is removed from `#pending` only when it is over.
   */
  #runPending(): void {
    while (this.#endlessLoops < maxEndlessLoops) {
      const [next] = this.#pending
      if (!next) return

      const unsafeRun = this.#tryRun(next.generator, next.seed)
      if (unsafeRun) this.#unsafeRuns.push(unsafeRun)

      const isDecided = unsafeRun !== undefined && settings().isVerdictOnly && isWellFormed(unsafeRun)
      if (isDecided) this.#pending.length = 0
      else this.#pending.shift()
    }
  }

  /** Takes the shortest run that fails the test `id`, and returns it shrunk. Returns `undefined` if no run fails it. */
  simplestFailingRun(id: SafetyId): UnsafeRun<T> | undefined {
    const failing = this.#unsafeRuns.filter(({ violations }) => violations.has(id))
    const first = failing.toSorted(simplestFirst).find(isWellFormed)
    if (!first || settings().isVerdictOnly) return first

    const reductions = [first]
    const stillFails = (simpler: Recording): boolean => {
      if (this.#endlessLoops >= maxEndlessLoops) return false

      const simplerRun = this.#tryRun(first.generator, simpler)
      if (!simplerRun?.violations.has(id)) return false
      if (simplerRun.trace.length > first.trace.length) return false

      reductions.push(simplerRun)
      return true
    }

    // If the time limit interrupts the shrinking, `reductions` still has the simpler runs that were found until then.
    const timeFactor = 2
    endsInTime(() => shrink(first.choices.recorded, shrinkTriesFor(first), stillFails), timeFactor)
    return reductions.findLast(isWellFormed)
  }

  /** If the lab has asked for a run that failed earlier, makes it again. That has no say in the test's result. */
  repeatForLab(): void {
    const example = runExample.safeParse(exampleToRepeat()).data
    const generator = example && this.#generators[example.number]
    if (generator) endsInTime(() => this.#tryRun(generator, example.source))
  }

  /** Makes one run, and checks every invariant after each step. Returns the run if it ends with a violation. */
  #tryRun(generator: NumberedGenerator<T>, source: number | Recording): UnsafeRun<T> | undefined {
    beginExample({ number: generator.number, source })

    const choose = new Choices(source)
    const trace: Trace = []
    const steps: T[] = []
    const violations = new Map<SafetyId, string>()

    try {
      for (const observation of generator.run(choose, trace)) {
        steps.push(observation)
        for (const { id, findViolation, progress } of this.#invariants) {
          const violation = findViolation(observation)
          if (violation !== null) violations.set(id, violation)
          if (!this.exercised.has(id) && progress.isDone(observation)) this.exercised.add(id)
        }
        if (violations.size > 0) {
          return { generator, choices: choose, trace, steps, violations, callTrace: lastCall(), forLab: currentRun() }
        }
      }
    } catch (error) {
      // Any other error means that the suite has tripped over a result of the wrong type. Other tests report that.
      if (!(error instanceof TestFailure)) return undefined
      this.firstError ??= { failure: error, forLab: currentRun() }
      if (isEndlessLoop(error)) this.#endlessLoops++
    }
    return undefined
  }
}

/**
 * Runs `body` for at most half of a test's time limit, multiplied by `timeFactor`. Returns whether it finished. In the
 * debugger, there is no limit.
 */
function endsInTime(body: () => void, timeFactor = 1): boolean {
  const { inspect, timeLimits } = settings()
  if (inspect) {
    body()
    return true
  }

  const limitMs = (timeFactor * timeLimits.computing) / 2
  return runWithin(body, limitMs) !== null
}
