/**
 * SPOILERS. The faulty Raft of ticket A, one of the bug reports that students must reproduce (see `tickets.ts`). Its
 * bug is in what survives a restart, and not in `step`, so it cannot be written as a planted bug.
 */

import { initialNode } from "#03-planning"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"

export { step } from "#07-leader-election"
export { initialNode }

/**
 * Restarts a server, and wrongly forgets its vote for another server. A vote for itself is kept. Otherwise, crashing
 * leaders at random would be enough to reproduce the ticket.
 */
export function restart({ id, voters, currentTerm, votedFor, log }: RaftNode): RaftNode {
  return { ...initialNode(id, voters), currentTerm, votedFor: votedFor === id ? id : null, log }
}
