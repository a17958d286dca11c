/**
 * Wrappers around a Raft implementation. They mix several Rafts in one cluster, detect unwritten functions and mutated
 * input, and add source locations to exceptions.
 */
import type { Raft, RaftUnderTest } from "../../../projects/08-testing/contract.ts"
import { deepFreeze, isMutation } from "../../test-runner/suite/values/freeze.ts"
import { studentFrameOf } from "../loader/evaluate.ts"
import { isUnwritten } from "../../course/unwritten.ts"
import { formatLocation } from "../../lib/location.ts"

/** Combines several Raft implementations so that each server can run a different one. */
export function mixRafts(raftOf: (id: string) => Raft): Raft {
  return {
    initialNode: (id, voters) => raftOf(id).initialNode(id, voters),
    step: (node, event) => raftOf(node.id).step(node, event),
  }
}

/**
 * Wraps a Raft, and records the error if it calls a function that is not written yet. That error cannot be caught
 * outside the tools: they may be a student's, and they turn every exception into a violation with their own wording.
 */
export function watchForUnwritten<R extends Raft & Pick<RaftUnderTest, "consensus">>(raft: R) {
  let unwritten: Error | undefined

  function watch<Args extends readonly unknown[], Result>(call: (...args: Args) => Result) {
    return (...args: Args): Result => {
      try {
        return call(...args)
      } catch (error) {
        if (isUnwritten(error)) unwritten ??= error
        throw error
      }
    }
  }

  const consensus = { ...raft.consensus, serve: watch(raft.consensus.serve) }
  return {
    raft: { ...raft, initialNode: watch(raft.initialNode), step: watch(raft.step), consensus },
    unwritten: () => unwritten,
  }
}

/**
 * Appends a location to an exception's text, from which `locationIn` reads it back. It cannot be a field: the exception
 * passes through a student's project 8, whose `Violation` keeps only the text.
 */
export const atLocation = (text: string, location: string): string => `${text} (at ${location})`.trimStart()
export const locationIn = (text: string): string | undefined => /\(at (.+)\)$/.exec(text)?.[1]

/** Adds the file and line to an exception's message, which is all that the tools show of it. */
export function withLocations<Args extends readonly unknown[], Result>(
  call: (...args: Args) => Result,
): (...args: Args) => Result {
  return (...args) => {
    try {
      return call(...args)
    } catch (error) {
      if (!(error instanceof Error) || isUnwritten(error)) throw error

      const location = studentFrameOf(error.cause instanceof Error ? error.cause : error)
      if (location === undefined) throw error
      throw Object.assign(new Error(atLocation(error.message, formatLocation(location))), { name: error.name })
    }
  }
}

/** How many steps get frozen input. Freezing takes time, and a `step` that mutates its input usually does so early. */
const checkedSteps = 50_000

/**
 * Makes `step` throw if it mutates its input, since searches compare earlier states with later ones. Exceptions say
 * where they were thrown.
 */
export function withFrozenInput<R extends Raft>(raft: R): R {
  let steps = 0

  const step: Raft["step"] = (node, event) => {
    steps++
    if (steps > checkedSteps) return raft.step(node, event)

    try {
      const stepped: unknown = raft.step(deepFreeze(node), deepFreeze(event))
      if (!isStepped(stepped)) {
        throw new Error("`step` must return { state, effects, because }: see `Stepped` in project 3's contract.ts")
      }
      return stepped
    } catch (error) {
      if (!(error instanceof TypeError) || !isMutation(error)) throw error
      steps = -Infinity // check every step from now on, since shrinking replays the same actions many times
      throw new Error(`\`step\` must not mutate its input: ${error.message}`, { cause: error })
    }
  }

  return { ...raft, step: withLocations(step) }
}

function isStepped(value: unknown): value is ReturnType<Raft["step"]> {
  return isObject(value) && isObject(value.state) && Array.isArray(value.effects) && Array.isArray(value.because)
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null
}
