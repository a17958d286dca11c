import type { Raft } from "../../../projects/08-testing/contract.ts"
import { deepFreeze } from "../../suite/freeze.ts"
import { placeOf } from "./evaluate.ts"

/** Combines several Raft implementations so that each server can run a different one. */
export function mixRafts(raftOf: (id: string) => Raft): Raft {
  return {
    initialNode: (id, voters) => raftOf(id).initialNode(id, voters),
    step: (node, event) => raftOf(node.id).step(node, event),
  }
}

/** Adds the file and line to an exception's message, which is all that the tools show of it. */
export function withPlaces<Args extends readonly unknown[], Result>(
  call: (...args: Args) => Result,
): (...args: Args) => Result {
  return (...args) => {
    try {
      return call(...args)
    } catch (error) {
      if (!(error instanceof Error) || error.name === "NotImplemented") throw error
      const place = placeOf(error.cause instanceof Error ? error.cause : error)
      if (place === undefined) throw error
      throw Object.assign(new Error(`${error.message} (at ${place})`.trimStart()), { name: error.name })
    }
  }
}

/** Freezing takes time, so only the first steps are checked. A `step` that mutates its input usually does so early. */
const checkedSteps = 50_000

/** Makes `step` throw if it mutates its input, since searches compare earlier states with later ones. Exceptions say where they were thrown. */
export function withFrozenInput<R extends Raft>(raft: R): R {
  let steps = 0
  return {
    ...raft,
    step: withPlaces<Parameters<Raft["step"]>, ReturnType<Raft["step"]>>((node, event) => {
      if (steps++ >= checkedSteps) return raft.step(node, event)
      try {
        const stepped: unknown = raft.step(deepFreeze(node), deepFreeze(event))
        if (!isStepped(stepped))
          throw new Error("`step` must return { state, effects, because }: see `Stepped` in project 3's contract.ts")
        return stepped
      } catch (error) {
        if (!(error instanceof TypeError) || !/read only|not extensible|Cannot delete/.test(error.message)) throw error
        steps = -Infinity // check every step from now on, since shrinking replays the same actions many times
        throw new Error(`\`step\` must not mutate its input: ${error.message}`, { cause: error })
      }
    }),
  }
}

function isStepped(value: unknown): value is ReturnType<Raft["step"]> {
  return isObject(value) && isObject(value.state) && Array.isArray(value.effects) && Array.isArray(value.because)
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null
}
