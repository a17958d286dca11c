/** SPOILERS. The Raft of ticket A. Its flaw is in the disk and not in `step`, so it cannot be a planted bug. */

import { initialNode } from "#03-planning"
import type { RaftNode } from "../../projects/03-planning/contract.ts"

export { step } from "#07-leader-election"
export { initialNode }

/**
 * Forgets a vote for another server. A vote for itself is kept: otherwise, crashing leaders at random would be enough
 * to reproduce the ticket (a bug report: see `tickets.ts`).
 */
export function restart({ id, voters, currentTerm, votedFor, log }: RaftNode): RaftNode {
  return { ...initialNode(id, voters), currentTerm, votedFor: votedFor === id ? id : null, log }
}
