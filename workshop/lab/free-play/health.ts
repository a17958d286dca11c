/** Whether a cluster is able to make progress, and who leads it. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { isReachable } from "../../raft/scenes/outages.ts"
import { lastIndex, lastTerm, type ClusterState } from "../../raft/scenes/replay.ts"

/** Of the leaders that are neither stopped nor cut off, the one with the latest term. */
export function reachableLeader({ nodes, outages }: ClusterState): RaftNode | undefined {
  const leaders = nodes.filter(({ id, role }) => role === "leader" && isReachable(id, outages))
  return leaders.toSorted((a, b) => b.currentTerm - a.currentTerm)[0]
}

export function hasConnectedMajority({ nodes, outages }: ClusterState): boolean {
  const voters = nodes.filter(({ id, voters }) => voters.includes(id))
  return voters.filter(({ id }) => isReachable(id, outages)).length * 2 > voters.length
}

/** Whether a leader has an entry of its own term that is not committed yet. Older entries alone can wait for ever. */
export const isCommitting = ({ log, commitIndex, currentTerm }: RaftNode): boolean =>
  commitIndex < lastIndex(log) && lastTerm(log) === currentTerm
