/**
 * The safety tests fail code that mutates its arguments only if that can lose data. Sorting a list in place cannot. But
 * a log, a term and a vote are saved only if they differ from those before the step, so to change one of them in place
 * hides the change from the disk.
 */
import { anything, TestFailure, isEqual, returns, show, subject, type Shapes } from "#suite"
import { exported } from "../../../workshop/suite/load-project.ts"
import { fieldOf } from "../../../workshop/suite/field-of.ts"
import { formatLog } from "../format.ts"
import { intercept } from "../intercept.ts"
import * as shapes from "../shapes.ts"
import type { ViolationFinder } from "./safety-test.ts"

/** The shape of a function whose result is not checked when it returns. */
export const returnsAnything = returns(anything)

/** What the latest call has done to the persistent state that it was given. */
let lastChange: string | null = null

export const changedInPlace: ViolationFinder<unknown> = () => lastChange

/**
 * The project under test. A function that changes its frozen arguments is called again, with copies that it may change.
 */
export function lenientSubject<P extends object>(exportShapes: Shapes<P>): P {
  return intercept(subject<P>(exportShapes, "sampled"), (call, args, name) => {
    lastChange = null
    try {
      return call(...args)
    } catch (error) {
      // `call` would freeze the copies too, so take the bare function from the project's exports.
      const unwrapped: unknown = Reflect.get(exported(), name)
      const isMutation = error instanceof TestFailure && error.failure.kind === "mutated"
      if (!isMutation || typeof unwrapped !== "function") throw error

      const copies = args.map(mutableCopy)
      const result: unknown = unwrapped(...copies)
      lastChange = describeChange(args[0], copies[0])
      return result
    }
  })
}

/** Unlike `structuredClone`, this accepts functions, which a state machine has. */
function mutableCopy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(mutableCopy)
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, mutableCopy(part)]))
}

const persistentState = shapes.node.pick({ currentTerm: true, votedFor: true, log: true })

/** Compares a call's first argument, if that is a log or a server, with what the call has left of it. */
function describeChange(original: unknown, afterCall: unknown): string | null {
  const server = persistentState.safeParse(original).data
  if (!server) return describeChangedLog(original, afterCall)

  for (const field of ["currentTerm", "votedFor"] as const) {
    const value = fieldOf(afterCall, field)
    if (value !== server[field]) return `it sets ${field} to ${show(value)} in the state that it was given`
  }
  return describeChangedLog(server.log, fieldOf(afterCall, "log"))
}

/** Parsing keeps only the contract's fields, so a cache that the code adds to a log is no change. */
function describeChangedLog(original: unknown, afterCall: unknown): string | null {
  const before = shapes.log.safeParse(original).data
  const after = shapes.log.safeParse(afterCall).data
  if (!before || isEqual(before, after)) return null

  return `it changes the log that it was given, which is now ${after ? `the ${formatLog(after)}` : "not a log"}`
}
