/**
 * A safety check fails only for a result that can endanger data. Other checks demand the right result, so they also
 * fail if a server merely does too little, throws, returns the wrong shape or changes its arguments. Here, none of
 * those counts: see ADR 38.
 *
 * The checks of a project share generated runs, and each of them judges every step: see ADR 50.
 */
import type * as z from "zod"
import {
  anything,
  check,
  CheckFailure,
  fail,
  inFull,
  perProject,
  returns,
  settings,
  subject,
  type Shapes,
} from "#suite"
import { safetyChecks, type SafetyId } from "../../../workshop/course/safety.ts"
import { hasCode } from "../../../workshop/lib/files.ts"
import { exported } from "../../../workshop/suite/load-project.ts"
import { isInOneCall, runWithin } from "../../../workshop/suite/time-limit.ts"
import { intercept } from "../intercept.ts"
import { Choices, shrink, type Recording } from "./choices.ts"

/** Lines are formatted only for a failure. */
export type Story = (() => string)[]

/** What the project did in one step of a run. */
export interface Seen {
  /** Its shape is not examined in advance, which would take longer than the rest of the check. */
  readonly result: unknown
  readonly shape: z.ZodType
}

/** Runs the project, tells what happens, and yields after each step. It goes on only if that step was safe. */
export type Run<T> = (choose: Choices, story: Story) => Iterable<T>

/** Describes what is dangerous about a result. Returns `null` if nothing is. */
export type Danger<T> = (seen: T) => string | null

/**
 * What the code must do at least once. Code that does nothing endangers nothing, but must not earn more than code that
 * is not written.
 */
export type Work<T> = readonly [what: string, isDone: (seen: T) => boolean]

export const anyOf =
  <T,>(...dangers: readonly Danger<T>[]): Danger<T> =>
  (seen) =>
    dangers.reduce<string | null>((found, danger) => found ?? danger(seen), null)

type Invariant<T> = readonly [id: SafetyId, danger: Danger<T>, work: Work<T>]

/**
 * A kind of run, and its number of seeds. They are always the same, so the same work is called unsafe in every run of
 * the suite.
 */
type Runs<T> = readonly [run: Run<T>, seeds: number]

/** Defines checks that `workshop/course/safety.ts` describes. */
export function checkSafety<T extends Seen>(
  runs: readonly Runs<T>[],
  invariants: readonly Invariant<T>[],
  cost: { readonly weight?: number } = {},
): void {
  const survey = perProject(() => new Survey(runs, invariants))
  for (const [i, [id, , [work]]] of invariants.entries()) {
    const { rules, title } = safetyChecks[id]
    check(id, rules, title, { points: 0, timeFactor: 10, afterPrevious: i > 0, ...cost }, () => {
      const { working, obstacle } = survey().complete()
      const found = survey().simplest(id)
      const got = found?.dangers.get(id)
      if (found && got !== undefined) fail("broken", got, { scenario: tell(found.story), expected: title, got })
      if (working.has(id)) return
      if (obstacle) throw obstacle
      fail("not-written", `your code never ${work}, so its safety cannot be judged yet`)
    })
  }
}

function tell(story: Story): string {
  const lines = story.map((line) => line())
  const left = inFull() ? 0 : lines.length - 20
  return (left > 1 ? lines.toSpliced(8, left, `… ${left} steps …`) : lines).join("\n")
}

/** A run whose last step is dangerous. */
interface Finding<T> {
  readonly run: Run<T>
  readonly choices: Choices
  readonly story: Story
  readonly steps: readonly T[]
  readonly dangers: ReadonlyMap<SafetyId, string>
}

const isWellFormed = ({ steps }: Finding<Seen>): boolean =>
  steps.every(({ shape, result }) => shape.safeParse(result).success)

/** Each endless loop takes a long time to notice, so after this many, a check judges what it has seen so far. */
const maxLoops = 3

/** The kernel's error for a rule that never ends, and the error for a loop in another language. */
const isLoop = ({ cause }: CheckFailure): boolean =>
  hasCode(cause, ["ENDLESS_RULES"]) || (cause instanceof Error && cause.name === "TimeoutError")

/** Makes all runs on one project. */
class Survey<T extends Seen> {
  /** The checks whose work the project has done. */
  readonly working = new Set<SafetyId>()
  /** The first call that threw or did not return. */
  obstacle: CheckFailure | undefined
  readonly #invariants: readonly Invariant<T>[]
  readonly #left: (readonly [run: Run<T>, seed: number])[]
  readonly #findings: Finding<T>[] = []
  #loops = 0

  constructor(runs: readonly Runs<T>[], invariants: readonly Invariant<T>[]) {
    this.#invariants = invariants
    this.#left = runs.flatMap(([run, seeds]) =>
      Array.from({ length: seeds * settings().thoroughness }, (_, seed) => [run, seed] as const),
    )
  }

  /** A run is crossed off only once it is over, since a check that is interrupted on a busy machine begins again. */
  complete(): this {
    const runRest = (): void => {
      for (let next = this.#left[0]; next && this.#loops < maxLoops; next = this.#left[0]) {
        const found = this.#try(next[0], new Choices(next[1]))
        if (found) this.#findings.push(found)
        this.#left.splice(0, found && settings().isVerdictOnly && isWellFormed(found) ? Infinity : 1)
      }
    }
    for (let factor = 1; !endsInTime(runRest, factor);) {
      if (!isInOneCall()) {
        factor *= 2 // the code may only be slow
        continue
      }
      this.obstacle ??= new CheckFailure({ kind: "hung", summary: "your code did not return: an infinite loop?" })
      this.#left.shift()
      this.#loops++
    }
    return this
  }

  /** Shrinks the shortest run that fails a check. */
  simplest(id: SafetyId): Finding<T> | undefined {
    const failing = this.#findings.filter(({ dangers }) => dangers.has(id))
    const first = failing.toSorted((a, b) => a.story.length - b.story.length).find(isWellFormed)
    if (!first || settings().isVerdictOnly) return first
    const found = [first]
    const fails = (simpler: Recording): boolean => {
      const again = this.#loops < maxLoops ? this.#try(first.run, new Choices(simpler)) : undefined
      return again?.dangers.has(id) === true && again.story.length <= first.story.length && found.push(again) > 0
    }
    const tries = 30 + 400_000 / ((5 + first.steps.length) * (50 + first.choices.weight))
    endsInTime(() => shrink(first.choices.made, tries, fails), 2)
    return found.findLast(isWellFormed)
  }

  #try(run: Run<T>, choose: Choices): Finding<T> | undefined {
    const story: Story = []
    const steps: T[] = []
    const dangers: Map<SafetyId, string> = new Map()
    try {
      for (const seen of run(choose, story)) {
        steps.push(seen)
        for (const [id, danger, [, isDone]] of this.#invariants) {
          const what = danger(seen)
          if (what !== null) dangers.set(id, what)
          if (!this.working.has(id) && isDone(seen)) this.working.add(id)
        }
        if (dangers.size > 0) return { run, choices: choose, story, steps, dangers }
      }
    } catch (error) {
      if (!(error instanceof CheckFailure)) return undefined // a result of the wrong shape, which other checks report
      this.obstacle ??= error
      if (isLoop(error)) this.#loops++
    }
    return undefined
  }
}

function endsInTime(body: () => void, factor = 1): boolean {
  const { inspect, timeLimits } = settings()
  if (!inspect) return runWithin(body, (factor * timeLimits.computing) / 2) !== null
  body()
  return true
}

export const unexamined = returns(anything)

/**
 * The project under test. A function that changes its frozen arguments is called again, with copies that it may change.
 */
export function lenient<P extends object>(shapes: Shapes<P>): P {
  return intercept(subject<P>(shapes, "sampled"), (call, args, name) => {
    try {
      return call(...args)
    } catch (error) {
      const unwrapped: unknown = Reflect.get(exported(), name)
      const isMutation = error instanceof CheckFailure && error.failure.kind === "mutated"
      if (!isMutation || typeof unwrapped !== "function") throw error
      return unwrapped(...args.map(thawed))
    }
  })
}

/** Unlike `structuredClone`, this accepts functions, which a state machine has. */
function thawed(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(thawed)
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, thawed(part)]))
}
