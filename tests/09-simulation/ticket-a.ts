/** SPOILERS. The Raft of ticket A. Its flaw is in the disk and not in `step`, so it cannot be a planted bug. */

import { initialNode } from "#03-planning"
import type { RaftNode } from "../../projects/03-planning/contract.ts"

export { step } from "#07-leader-election"
export { initialNode }

/** If a leader also forgot its own vote, crashing leaders at random would be enough to win. */
export function restart({ id, voters, currentTerm, votedFor, log }: RaftNode): RaftNode {
  return { ...initialNode(id, voters), currentTerm, votedFor: votedFor === id ? id : null, log }
}
