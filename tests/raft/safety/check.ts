import type * as z from "zod"
import { anything, check, CheckFailure, fail, returns, settings, subject, type Shapes } from "#suite"
import { safetyChecks, type SafetyId } from "../../../workshop/course/safety.ts"
import { exported } from "../../../workshop/suite/load-project.ts"
import { runWithin } from "../../../workshop/suite/time-limit.ts"
import { intercept } from "../intercept.ts"
import { hasCode } from "../../../workshop/lib/files.ts"

/**
 * A safety check fails only for a result that can endanger data. Other checks demand the right result, so they also fail if a server
 * merely does too little, throws, returns the wrong shape or changes its arguments. Here, none of those counts: see ADR 38.
 */

/** What the project did in one situation. */
export interface Seen {
  /** Its shape is not examined in advance, which would take longer than the rest of the check. */
  readonly result: unknown
  readonly shape: z.ZodType
  readonly describe: () => string
}

/** Runs the project in one situation. */
export type Trial<T> = () => T

/** Describes what is dangerous about a result. Returns `null` if nothing is. */
export type Danger<T> = (seen: T) => string | null

/** What the code must do at least once. Code that does nothing endangers nothing, but must not earn more than code that is not written. */
export type Work<T> = readonly [what: string, isDone: (seen: T) => boolean]

export const anyOf =
  <T>(...dangers: readonly Danger<T>[]): Danger<T> =>
  (seen) =>
    dangers.reduce<string | null>((found, danger) => found ?? danger(seen), null)

/** Defines the check that `workshop/course/safety.ts` describes. */
export function safetyCheck<T extends Seen>(
  id: SafetyId,
  trials: () => readonly Trial<T>[],
  danger: Danger<T>,
  [work, isDone]: Work<T>,
): void {
  const { rules, title } = safetyChecks[id]
  check(id, rules, title, { points: 0, timeFactor: 5 }, () => {
    const { results, obstacle } = runAll(trials())
    for (const seen of results) {
      const found = unlessMisshapen(() => danger(seen)) ?? null
      if (found !== null && seen.shape.safeParse(seen.result).success)
        fail("broken", found, { scenario: seen.describe(), expected: title, got: found })
    }
    if (results.some((seen) => unlessMisshapen(() => isDone(seen)))) return
    if (obstacle) throw obstacle
    fail("not-written", `your code never ${work}, so its safety cannot be judged yet`)
  })
}

/** Reading a result of the wrong shape may throw. Other checks report that mistake. */
function unlessMisshapen<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

/** Each endless loop takes a long time to notice, so after this many, a check judges what it has seen so far. */
const maxLoops = 3

/** The kernel's error for a rule that never ends, and the error for a loop in another language. */
const isLoop = ({ cause }: CheckFailure): boolean =>
  hasCode(cause, ["ENDLESS_RULES"]) || (cause instanceof Error && cause.name === "TimeoutError")

/** Skips the trials that throw or do not return. `obstacle` is the first such failure. */
function runAll<T>(trials: readonly Trial<T>[]): { results: readonly T[]; obstacle: CheckFailure | undefined } {
  const results: T[] = []
  const obstacles: CheckFailure[] = []
  let [next, loops] = [0, 0]
  const runRest = (): void => {
    for (let trial = trials[next]; trial && loops < maxLoops; trial = trials[++next]) {
      try {
        results.push(trial())
      } catch (error) {
        if (!(error instanceof CheckFailure)) continue // the trial could not use a result
        obstacles.push(error)
        if (isLoop(error)) loops++
      }
    }
  }
  const { inspect, timeLimits } = settings()
  if (inspect) runRest()
  else
    while (runWithin(runRest, timeLimits.computing / 2) === null) {
      // On a busy machine, `runWithin` calls `runRest` again, and the trial that was interrupted is repeated.
      obstacles.push(new CheckFailure({ kind: "hung", summary: "your code did not return: an infinite loop?" }))
      next++
      loops++
    }
  return { results, obstacle: obstacles[0] }
}

export const unexamined = returns(anything)

/** The project under test. A function that changes its frozen arguments is called again, with copies that it may change. */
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
