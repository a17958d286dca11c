import type { Cluster, RaftNode, ServerId } from "../../03-planning/contract.ts"
import type { RespValue } from "../contract.ts"
import { error } from "./error-reply.ts"

/**
 * Provided: rules 9 and 10.
 * Returns the reply of a server that is not the leader: `MOVED` with the leader's address, or `CLUSTERDOWN` if no
 * leader is known. These are Redis Cluster's errors, so Redis clients understand them.
 */
export function redirect(cluster: Cluster, { id, currentTerm }: RaftNode, leader: ServerId | null): RespValue {
  const member = leader !== null && leader !== id ? cluster[leader] : undefined
  if (!member) return error(`CLUSTERDOWN no leader is known to ${id} in term ${String(currentTerm)}`)

  const { host, port } = member.client
  const address = host.includes(":") ? `[${host}]` : host // an IPv6 address goes in brackets
  return error(`MOVED 0 ${address}:${String(port)}`)
}
