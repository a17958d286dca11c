/**
 * Speeds up the safety checks of a long simulation. Project 8's properties read every log from its start, which takes
 * longer with every step. Since the properties held before a step, it is enough to show them the ends of the logs, from
 * just before the first entry that the step changed, committed or applied.
 */
import type { Index, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Transition, Property } from "../../../projects/08-testing/contract.ts"
import { figure3Descriptions } from "../invariants/safety-properties.ts"

/**
 * Wraps the properties of Figure 3 so that they read only the ends of the logs. Their verdicts and messages stay the
 * same. Other properties are returned unchanged.
 */
export function onRecentEntries(properties: readonly Property[]): readonly Property[] {
  /** All properties look at the same transition in turn, so its recent part is computed once. */
  let last: { readonly whole: Transition; readonly recent: Transition } | undefined

  return properties.map((property) => {
    if (property.kind !== "always" || !figure3Descriptions.has(property.name)) return property

    const broken = (whole: Transition): string | null => {
      if (property.of === "step" && whole.before.log === whole.after.log) return property.broken(whole)
      if (last?.whole !== whole) last = { whole, recent: recentPart(whole) }
      // A violation is described from the whole logs, so that its indexes are right.
      return property.broken(last.recent) === null ? null : property.broken(whole)
    }
    return { ...property, broken }
  })
}

function recentPart(transition: Transition): Transition {
  const { before, after, nodes, history } = transition
  // A new leader must have all committed entries, however old.
  const isNewRole = after.role !== before.role || after.currentTerm !== before.currentTerm
  if (isNewRole || [before, ...nodes].some(({ log }) => log.base.index > 0)) return transition

  // One old entry stays. If two logs agree on it, they were already found to agree on all before it (Log Matching).
  const skipCount = Math.min(countUnchanged(before, after), before.commitIndex, before.lastApplied) - 1
  if (!(skipCount > 0)) return transition // also for NaN, which a faulty Raft can cause

  const { leaders, committed, applied } = history
  return {
    before: withoutFirstEntries(skipCount, before),
    after: withoutFirstEntries(skipCount, after),
    effects: transition.effects,
    nodes: nodes.map((node) => withoutFirstEntries(skipCount, node)),
    history: { leaders, committed: committed.slice(skipCount), applied: applied.slice(skipCount) },
  }
}

/** A server as Figure 3 sees it, without its first entries. Spread syntax would be ten times slower here. */
function withoutFirstEntries(
  skipCount: Index,
  { id, role, currentTerm, log, commitIndex, lastApplied }: RaftNode,
): RaftNode {
  return {
    id,
    role,
    currentTerm,
    log: { base: log.base, entries: log.entries.slice(skipCount) },
    commitIndex: Math.max(0, commitIndex - skipCount),
    lastApplied: Math.max(0, lastApplied - skipCount),
    voters: [],
    oldVoters: [],
    votedFor: null,
    leader: null,
    votesGranted: [],
    nextIndex: {},
    matchIndex: {},
  }
}

/**
 * Counts the entries at the start of the log that a step has left unchanged. Counting is linear, but costs no more than
 * the Raft's own copying of those entries.
 */
function countUnchanged(before: RaftNode, after: RaftNode): Index {
  if (before.log === after.log) return before.log.entries.length

  const oldEntries = unfrozen(before.log.entries)
  const newEntries = unfrozen(after.log.entries)
  const shorter = Math.min(oldEntries.length, newEntries.length)

  let count = 0
  while (count < shorter && oldEntries[count] === newEntries[count]) count++
  return count
}

/** Copies an array if it is frozen. In V8, a loop that has once read a frozen array stays slow. */
const unfrozen = <T>(list: readonly T[]): readonly T[] => (Object.isExtensible(list) ? list : [...list])
