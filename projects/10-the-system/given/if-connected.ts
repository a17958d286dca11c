import type { RaftNet } from "../../03-planning/contract.ts"
import type { Addressed } from "../contract.ts"

/**
 * Provided. Sends a message only if there is a connection to its receiver. Otherwise project 3's network would queue up
 * to a thousand messages for a server that is down. After its restart, that server would refuse each of them, and the
 * leader would answer each refusal. Dropping is safe, because Raft resends what still matters.
 */
export function sendIfConnected<M extends Addressed>(net: RaftNet<M>, message: M): void {
  const isDown = net.peers().some(({ id, connected }) => id === message.to && !connected)
  if (!isDown) net.send(message)
}
