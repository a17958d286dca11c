/** Provided. Functions that find an action's server or message in a cluster, for `act`. */
import { isDeepStrictEqual } from "node:util"
import type { Message, RaftNode, ServerId } from "../../03-planning/contract.ts"
import type { Action, World } from "../contract.ts"

/**
 * Rule 17. An action is impossible if its message is not in flight, or if the server that would act is not in the
 * cluster. No server acts in a `drop`.
 */
export function isPossible(world: World, action: Action): boolean {
  if ("server" in action) return hasServer(world, action.server)
  if (positionOf(world, action.message) === -1) return false
  return action.type === "drop" || hasServer(world, action.message.to)
}

/** @throws RangeError if the cluster has no such server */
export function serverIn({ nodes }: World, server: ServerId): RaftNode {
  const node = nodes.find(({ id }) => id === server)
  if (!node) throw new RangeError(`the cluster has no server ${server}`)
  return node
}

/**
 * Returns a copy of the cluster in which this message is no longer in flight. Of several equal ones, it removes one.
 * @throws RangeError if the message is not in flight
 */
export function withoutMessage(world: World, message: Message): World {
  const at = positionOf(world, message)
  if (at === -1) throw new RangeError(`this message is not in flight: ${JSON.stringify(message)}`)

  const { nodes, inFlight, history } = world
  return { nodes, inFlight: inFlight.toSpliced(at, 1), history }
}

function hasServer({ nodes }: World, server: ServerId): boolean {
  return nodes.some(({ id }) => id === server)
}

/** A schedule may have been read from a file, so a message that is not the very same object is found by its content. */
function positionOf({ inFlight }: World, message: Message): number {
  const at = inFlight.indexOf(message)
  if (at !== -1) return at

  return inFlight.findIndex((each) => each.to === message.to && isDeepStrictEqual(each, message))
}
