/**
 * A Raft that forgets its vote when it restarts. That bug is in the disk and not in `step`, so no edit can plant it.
 */
import { initialNode } from "#03-planning"
import type { RaftNode } from "../../../../projects/03-planning/contract.ts"

export { step } from "#07-leader-election"
export { initialNode }

export function restart({ id, voters, currentTerm, log }: RaftNode): RaftNode {
  return { ...initialNode(id, voters), currentTerm, log }
}
