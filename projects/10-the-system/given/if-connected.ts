import type { RaftNet } from "../../03-planning/contract.ts"
import type { Addressed } from "../contract.ts"

/**
 * Given. Sends a message only if there is a connection to its receiver. The network would keep a thousand for a server
 * that is down. When it returned, it would refuse each of them, and each refusal would be answered. Raft sends again
 * what still matters.
 */
export function sendIfConnected<M extends Addressed>(net: RaftNet<M>, message: M): void {
  if (!net.peers().some(({ id, connected }) => id === message.to && !connected)) net.send(message)
}
