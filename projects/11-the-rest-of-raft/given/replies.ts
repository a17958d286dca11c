// Provided. Builds the replies that a replica sends to its clients.

import type { Cluster, RaftNode, ServerId } from "../../03-planning/contract.ts"
import type { Answer } from "../../06-consensus/contract.ts"
import type { RespValue } from "../../10-the-system/contract.ts"
import { error } from "../../10-the-system/given/error-reply.ts"

export { error }

/** Turns an answer from `serve` into the reply to its client, as in project 10. */
export function tell<C>(cluster: Cluster, node: RaftNode, answer: Answer<C, RespValue | null>): RespValue {
  switch (answer.type) {
    case "applied":
      return answer.result ?? error("ERR this command is for operators")
    case "overwritten":
      return error("TRYAGAIN leadership changed; the command was not applied")
    case "refused":
      return redirect(cluster, node, answer.leader)
  }
}

/**
 * The reply of a server that is not the leader: `MOVED` with the leader's address, or `CLUSTERDOWN` if none is known.
 */
export function redirect(cluster: Cluster, { id, currentTerm }: RaftNode, leader: ServerId | null): RespValue {
  const member = leader !== null && leader !== id ? cluster[leader] : undefined
  if (!member) return error(`CLUSTERDOWN no leader is known to ${id} in term ${String(currentTerm)}`)

  const { host, port } = member.client
  return error(`MOVED 0 ${host.includes(":") ? `[${host}]` : host}:${String(port)}`)
}
