// Decides which logs can exist together in a cluster of correct servers. Raft's invariants rule out most pairs of logs,
// and correct code may rely on that. For example, a follower that has the last entry of a message has all the others.

import type { Entry, Index, Log, Term } from "../../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../../log.ts"

export const lastTerm = (log: Log): Term => termAt(log, lastIndex(log)) ?? 0

/** Whether the terms in a log never decrease, and only index 0 has term 0. */
export function hasRisingTerms({ base, entries }: Log): boolean {
  if ((base.index === 0) !== (base.term === 0)) return false
  return entries.every(({ term }, i) => term >= Math.max(1, (entries[i - 1] ?? base).term))
}

/**
 * Whether two logs can be in the same cluster. All entries of a term come from one leader, whose log only grows. So if
 * both logs have entries of a term, they are copies of that leader's log, up to where the shorter copy ends. This is a
 * stronger form of Log Matching (Figure 3).
 */
export function canCoexist(a: Log, b: Log): boolean {
  if (!hasRisingTerms(a) || !hasRisingTerms(b)) return false

  // Go back through both logs, to the last entries of the latest term that they have in common.
  let inA = lastIndex(a)
  let inB = lastIndex(b)
  while (inA >= a.base.index && inB >= b.base.index) {
    const termInA = termAt(a, inA) ?? 0
    const termInB = termAt(b, inB) ?? 0
    if (termInA === termInB) return canAgreeUpTo(a, b, Math.min(inA, inB))

    if (termInA > termInB) inA--
    else inB--
  }
  return true
}

/** Whether two logs can have the same entries up to `index`, as far as one can tell without the discarded ones. */
export function canAgreeUpTo(a: Log, b: Log, index: Index): boolean {
  const lastInBoth = Math.min(index, lastIndex(a), lastIndex(b))
  for (let at = Math.max(a.base.index, b.base.index); at <= lastInBoth; at++) {
    if (termAt(a, at) !== termAt(b, at)) return false
  }

  // If a log has discarded the entry at `index`, that entry's term was at most that of the base.
  const canHaveHad = (log: Log, other: Log) => log.base.index <= index || log.base.term >= (termAt(other, index) ?? 0)
  return canHaveHad(a, b) && canHaveHad(b, a)
}

/**
 * Whether project 4's `appendEntries` must handle these arguments. It must if a leader can send them to a follower with
 * this log. It must also refuse a wrong term at the base, which no leader sends, because rule 6 says so.
 */
export function mustBeHandled(log: Log, prevIndex: Index, prevTerm: Term, entries: readonly Entry[]): boolean {
  if (prevIndex < log.base.index) return false // the spec leaves this open
  if (prevIndex === log.base.index && prevTerm !== log.base.term) return true

  // A message shows a part of its sender's log, just as a compacted log does. The leader has every entry that the
  // follower has discarded, since those are committed.
  const leadersLog = { base: { index: prevIndex, term: prevTerm }, entries }
  return canCoexist(log, leadersLog) && canAgreeUpTo(log, leadersLog, log.base.index)
}
