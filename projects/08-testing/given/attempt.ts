/** Provided. Takes one action and looks for a violation, as `replay` and the fuzzer both have to. */
import type { Acted, Action, Project, Property, Raft, Transition, Violation, World } from "../contract.ts"
import type { ExtendedRaft } from "./extensions.ts"

export interface Attempted {
  /** The cluster after the action. If `step` has thrown, it is unchanged. */
  readonly world: World
  /** `null` if no server has taken a step. */
  readonly transition: Transition | null
  readonly violation: Violation | null
}

/**
 * Takes an action, and checks the properties. A `step` that throws is a violation too, whereas any other error gets
 * through, since a bug in the tools must not look like one in Raft (rules 19 and 24).
 * @returns `null` if the action is impossible, such as the delivery of a message that is not in flight
 */
export type Attempt = (raft: Raft, world: World, action: Action, properties: readonly Property[]) => Attempted | null

/** Puts your `act` together with `inspect`. */
export function attemptWith(act: Project["act"], inspect: Project["inspect"]): Attempt {
  return (raft, world, action, properties) => {
    let acted: Acted | null
    try {
      acted = act(withMarkedErrors(raft), world, action)
    } catch (marked) {
      if (!(marked instanceof StepError)) throw marked
      const error = marked.cause
      return { world, transition: null, violation: { property: "step throws", what: messageOf(error) } }
    }

    if (acted === null) return null
    const violation = acted.transition && inspect(properties, acted.transition)
    return { world: acted.world, transition: acted.transition, violation }
  }
}

/** Marks an error as one from `step`, which is its `cause`. */
class StepError extends Error {}

function withMarkedErrors(raft: ExtendedRaft): ExtendedRaft {
  const step: Raft["step"] = (node, event) => {
    try {
      return raft.step(node, event)
    } catch (cause) {
      throw new StepError("step throws", { cause })
    }
  }

  const initialNode: Raft["initialNode"] = (id, voters) => raft.initialNode(id, voters)
  return raft.restart ? { step, initialNode, restart: raft.restart } : { step, initialNode }
}

/** Formats anything that was thrown, such as `TypeError: x is not a function`. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}
