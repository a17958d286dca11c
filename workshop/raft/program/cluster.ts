/**
 * Collects what the servers of a Raft behind `--program` have reported during one run. It is used to infer what a
 * single reply leaves out: see this folder's README.
 */

import type { Entry, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import { Commands } from "./commands.ts"
import type { ProgramNode } from "./program-node.ts"

export class ClusterHistory {
  readonly commands = new Commands()
  /** The entries that any server has committed. A snapshot stands for some of these, whichever server took it. */
  readonly committed: Entry[] = []
  readonly leaders = new Map<Term, ServerId>()
  /** The log of each term's leader, as far as any server has shown it. */
  readonly logs = new Map<Term, readonly Entry[]>()
  /** Whether a reply has been `stale`. Its server may have appended and committed entries that no reply shows. */
  hasGaps = false

  /** Records what a server shows after a call. */
  note(before: ProgramNode, after: ProgramNode): void {
    const { id, role, currentTerm, commitIndex, isStale } = after
    const { entries } = after.log

    const newlyCommitted = entries.slice(before.commitIndex, commitIndex)
    for (const [i, entry] of newlyCommitted.entries()) this.committed[before.commitIndex + i] = entry
    if (role === "leader") this.leaders.set(currentTerm, id)

    // Any other server's log is the beginning of the log of the leader that made its last entry (Log Matching).
    const term = role === "leader" ? currentTerm : (entries.at(-1)?.term ?? 0)
    const knownLength = this.logs.get(term)?.length ?? 0
    if (entries.length > knownLength) this.logs.set(term, entries)

    this.hasGaps ||= isStale
  }
}
