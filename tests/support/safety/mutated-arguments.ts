/**
 * Lets the safety tests call code that mutates its arguments, and detects the mutations that can lose data.
 *
 * The ordinary tests freeze all arguments, and fail on any mutation. The safety tests must tolerate a harmless one,
 * such as sorting a list in place. But a server writes its log, term and vote to disk only if they differ from the
 * state before the step. Code that changes one of them in place also changes that earlier state, so the change is never
 * written.
 */
import { anything, TestFailure, isEqual, returns, show, subject, type Shapes } from "#suite"
import { loadedExports } from "../../../workshop/test-runner/suite/load-project.ts"
import { fieldOf } from "../../../workshop/test-runner/suite/values/field-of.ts"
import { formatLog } from "../raft/format.ts"
import { intercept } from "../intercept.ts"
import * as shapes from "../shapes.ts"
import type { ViolationFinder } from "./safety-test.ts"

/** The shape of a function whose result is not checked when it returns. */
export const returnsAnything = returns(anything)

/** Describes how the latest call mutated the log, term or vote in its arguments. It is `null` if the call did not. */
let lastChange: string | null = null

/** Reports a violation if the latest call mutated the log, term or vote in its arguments. */
export const changedInPlace: ViolationFinder<unknown> = () => lastChange

/**
 * Like `subject`, returns the project under test. If one of its functions fails because it mutates a frozen argument,
 * the function is called again with mutable copies, and the mutation is noted for `changedInPlace`.
 */
export function lenientSubject<P extends object>(exportShapes: Shapes<P>): P {
  return intercept(subject<P>(exportShapes, "sampled"), (call, args, name) => {
    lastChange = null
    try {
      return call(...args)
    } catch (error) {
      // `call` would freeze the copies too, so take the bare function from the project's exports.
      const unwrapped: unknown = Reflect.get(loadedExports(), name)
      const isMutation = error instanceof TestFailure && error.failure.kind === "mutated"
      if (!isMutation || typeof unwrapped !== "function") throw error

      const copies = args.map(mutableCopy)
      const result: unknown = unwrapped(...copies)
      lastChange = describeChange(args[0], copies[0])
      return result
    }
  })
}

/** Returns a deep copy that is not frozen. `structuredClone` would throw on the functions of a state machine. */
function mutableCopy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map(mutableCopy)
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, mutableCopy(part)]))
}

const persistentState = shapes.node.pick({ currentTerm: true, votedFor: true, log: true })

/**
 * Describes how a call mutated its first argument, if that argument is a log or a server's state.
 * @param original  the argument as it was passed
 * @param afterCall  the mutable copy, after the call
 */
function describeChange(original: unknown, afterCall: unknown): string | null {
  const server = persistentState.safeParse(original).data
  if (!server) return describeChangedLog(original, afterCall)

  for (const field of ["currentTerm", "votedFor"] as const) {
    const value = fieldOf(afterCall, field)
    if (value !== server[field]) return `it sets ${field} to ${show(value)} in the state that it was given`
  }
  return describeChangedLog(server.log, fieldOf(afterCall, "log"))
}

/**
 * Describes how a call mutated a log. Both logs are parsed first, which drops all fields that are not in the contract.
 * So it does not count as a change if the student's code adds a cache to the log.
 */
function describeChangedLog(original: unknown, afterCall: unknown): string | null {
  const before = shapes.log.safeParse(original).data
  const after = shapes.log.safeParse(afterCall).data
  if (!before || isEqual(before, after)) return null

  return `it changes the log that it was given, which is now ${after ? `the ${formatLog(after)}` : "not a log"}`
}
