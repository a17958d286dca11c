// *History variables* record facts about a run that no single server's state keeps: who led each term, and which
// entries were committed and applied. The properties compare the servers with this record.

import type { Committed, HistoryVariables } from "../../projects/08-testing/contract.ts"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { entriesBetween } from "../../projects/08-testing/given/entries.ts"

export const emptyHistory: HistoryVariables = { leaders: {}, committed: [], applied: [] }

/**
 * Step 1, rules 1 and 2.
 * Adds what is new in a server's state after a step: that it leads a term, or has committed or applied entries.
 */
export function remember(history: HistoryVariables, after: RaftNode): HistoryVariables {
  const { log, currentTerm, commitIndex, lastApplied } = after
  const isNewLeader = after.role === "leader" && history.leaders[currentTerm] === undefined
  const committed = entriesBetween(log, history.committed.length, commitIndex)
  const applied = entriesBetween(log, history.applied.length, lastApplied)

  // Most steps add nothing, so it pays not to copy the history then.
  if (!isNewLeader && committed.length === 0 && applied.length === 0) return history

  return {
    leaders: isNewLeader ? { ...history.leaders, [currentTerm]: after.id } : history.leaders,
    committed: [...history.committed, ...committed.map((entry): Committed => ({ ...entry, by: currentTerm }))],
    applied: [...history.applied, ...applied],
  }
}
