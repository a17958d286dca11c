// The properties that the fuzzer and the model checker check. An `always` property must hold after every step. A
// `sometimes` property must come true at least once, which shows that a search has reached interesting states.

import type { Index, Log, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Always, Transition, Property, Sometimes, Violation } from "../../projects/08-testing/contract.ts"
import { entryAt, lacks, sameEntry } from "../../projects/08-testing/given/entries.ts"
import { lastDifference, lastIndex, termAt } from "./log.ts"
import { formatLog } from "./format.ts"

/**
 * An optimization that you do not need: skip `Unchanged` and every `hasSameInputs` as you read. That method reports
 * whether a step has left the fields that a property reads unchanged, so that `inspect` can pass over the property.
 */
interface Unchanged {
  hasSameInputs(was: RaftNode, is: RaftNode): boolean
}

/** Step 2, rules 3 and 8. Figure 3: at most one leader can be elected in a given term. */
const electionSafety: Always & Unchanged = {
  kind: "always",
  name: "Election Safety",
  of: "state",
  hasSameInputs: (was, is) => was.role === is.role && was.currentTerm === is.currentTerm,
  broken: ({ nodes, history }) =>
    firstOf(nodes, ({ id, role, currentTerm }) => {
      const first = history.leaders[currentTerm] ?? id
      if (role !== "leader" || first === id) return null
      return `${first} and ${id} both led in term ${String(currentTerm)}`
    }),
}

/**
 * Step 2, rules 4 and 8.
 * Figure 3: a leader never overwrites or deletes entries in its log; it only appends new entries.
 */
const leaderAppendOnly: Always = {
  kind: "always",
  name: "Leader Append-Only",
  of: "step",
  broken: ({ before, after }) => {
    if (before.role !== "leader" || after.role !== "leader" || before.currentTerm !== after.currentTerm) return null
    const lost = lastDifference(before.log, after.log, lastIndex(before.log))
    if (lost === null) return null

    return (
      `${after.id}, leader of term ${String(after.currentTerm)}, no longer has its entry at index ${String(lost)}: ` +
      `${formatLog(before.log)} became ${formatLog(after.log)}`
    )
  },
}

/**
 * Step 2, rules 5 and 8.
 * Figure 3: if two logs contain an entry with the same index and term, they are identical up to that entry.
 */
const logMatching: Always & Unchanged = {
  kind: "always",
  name: "Log Matching",
  of: "state",
  hasSameInputs: (was, is) => was.log === is.log,
  broken: ({ nodes }) =>
    firstOf(pairsOf(nodes), ([a, b]) => {
      const same = lastOfSameTerm(a.log, b.log)
      const index = lastDifference(a.log, b.log, same)
      if (index === null) return null

      const term = entryAt(a.log, same)?.term
      const both = `${a.id} and ${b.id} both have a term ${String(term)} entry at index ${String(same)}`
      if (same === index) return `${both}, with different commands`

      const logs = `${a.id} has ${formatLog(a.log)}, ${b.id} has ${formatLog(b.log)}`
      return `${both}, but their entries at index ${String(index)} differ: ${logs}`
    }),
}

/**
 * Steps 2 and 3, rules 6 and 8.
 * Figure 3: an entry committed in some term is in the logs of the leaders of all later terms.
 */
const leaderCompleteness: Always & Unchanged = {
  kind: "always",
  name: "Leader Completeness",
  of: "state",
  hasSameInputs: (was, is) =>
    was.role === is.role &&
    was.currentTerm === is.currentTerm &&
    was.log === is.log &&
    was.commitIndex === is.commitIndex,
  broken: ({ nodes, history }) =>
    firstOf(nodes, ({ id, role, currentTerm, log }) => {
      if (role !== "leader") return null
      return firstOf(history.committed, (entry, i) => {
        const index = i + 1
        if (entry.by >= currentTerm || !lacks(log, index, entry)) return null

        return (
          `entry ${String(index)} of term ${String(entry.term)} was committed in term ${String(entry.by)}, ` +
          `but ${id} leads term ${String(currentTerm)} without it: it has ${formatLog(log)}`
        )
      })
    }),
}

/**
 * Step 2, rules 7 and 8.
 * Figure 3: if a server has applied an entry at an index, no other server ever applies a different one for that index.
 */
const stateMachineSafety: Always & Unchanged = {
  kind: "always",
  name: "State Machine Safety",
  of: "state",
  hasSameInputs: (was, is) => was.log === is.log && was.lastApplied === is.lastApplied,
  broken: ({ nodes, history }) =>
    firstOf(nodes, ({ id, log, lastApplied }) =>
      firstOf(history.applied.slice(0, lastApplied), (first, i) => {
        const mine = entryAt(log, i + 1)
        if (mine === undefined || sameEntry(mine, first)) return null

        return (
          `at index ${String(i + 1)} a term ${String(first.term)} entry was applied, ` +
          `but ${id} applied a term ${String(mine.term)} entry`
        )
      }),
    ),
}

/** Step 3, rule 10. */
const somebodyLeads: Sometimes = {
  kind: "sometimes",
  name: "a leader is elected",
  of: "step",
  happens: ({ after }) => after.role === "leader",
}

/** Step 3, rule 10. */
const somethingIsCommitted: Sometimes = {
  kind: "sometimes",
  name: "an entry is committed",
  of: "step",
  happens: ({ after }) => after.commitIndex > 0,
}

/** Step 3, rule 10. */
const laterLeadersCommit: Sometimes = {
  kind: "sometimes",
  name: "entries are committed in two terms",
  of: "state",
  happens: ({ history: { committed } }) => committed.some(({ by }) => by !== committed[0]?.by),
}

export const figure3: readonly Always[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
]

/**
 * Provided: rule 11.
 * Returns the first `always` property that a transition violates, or `null`. A state property is not rechecked while
 * its inputs are unchanged: it must have held before, or the search would have stopped. Most actions change at most one
 * field, so this avoids most of the work. The skeleton leaves `hasSameInputs` out, and checks every time.
 */
export function inspect(
  properties: readonly (Property & Partial<Unchanged>)[],
  transition: Transition,
): Violation | null {
  const { before, after } = transition
  for (const property of properties) {
    if (property.kind !== "always" || property.hasSameInputs?.(before, after) === true) continue
    const what = property.broken(transition)
    if (what !== null) return { property: property.name, what }
  }
  return null
}

/**
 * The last index at which both logs have an entry from the same term; if there is none, an index before their entries.
 */
function lastOfSameTerm(a: Log, b: Log): Index {
  let index = Math.min(lastIndex(a), lastIndex(b))
  while (index > Math.max(a.base.index, b.base.index) && entryAt(a, index)?.term !== entryAt(b, index)?.term) index--
  return index
}

function pairsOf<T>(list: readonly T[]): readonly (readonly [T, T])[] {
  const pairs: (readonly [T, T])[] = []
  list.forEach((a, i) => {
    for (const b of list.slice(i + 1)) pairs.push([a, b])
  })
  return pairs
}

/** Calls `wrong` on each element of `list` and returns the first message it produces, or `null` if there is none. */
function firstOf<T>(list: readonly T[], wrong: (each: T, i: number) => string | null): string | null {
  let i = 0
  for (const each of list) {
    const what = wrong(each, i)
    if (what !== null) return what
    i++
  }
  return null
}

// ---- Not in the skeleton: two more properties, which no rule asks you for. The second is the ticket's. ----

const aLogIsRepaired: Sometimes = {
  kind: "sometimes",
  name: "a follower loses an entry that was never committed",
  of: "step",
  happens: ({ before, after }) =>
    before.log !== after.log &&
    before.log.entries.length > 0 &&
    termAt(after.log, lastIndex(before.log)) !== before.log.entries.at(-1)?.term,
}

/**
 * Not in Figure 3. Figure 2 defines matchIndex as "known to be replicated", so followers must have the entries a leader
 * counts. A counting bug breaks this property immediately, but breaks the Figure 3 properties only if something else
 * also goes wrong. A follower in a later term is exempt, because it may follow another leader and may have lost the
 * entries that were counted.
 */
const leadersCountWhatIsThere: Always & Unchanged = {
  kind: "always",
  name: "leaders count only what followers have",
  of: "state",
  hasSameInputs: (was, is) =>
    was.role === is.role &&
    was.currentTerm === is.currentTerm &&
    was.log === is.log &&
    was.matchIndex === is.matchIndex,
  broken: ({ nodes }) =>
    firstOf(nodes, (leader) => {
      if (leader.role !== "leader") return null
      return firstOf(nodes, (follower) => {
        if (follower.id === leader.id || follower.currentTerm > leader.currentTerm) return null

        const index = leader.matchIndex[follower.id] ?? 0
        if (index <= Math.max(leader.log.base.index, follower.log.base.index)) return null

        const counted = entryAt(leader.log, index)
        const there = entryAt(follower.log, index)
        if (counted !== undefined && counted.term === there?.term) return null

        return (
          `${leader.id}, leader of term ${String(leader.currentTerm)}, counts entry ${String(index)} as replicated ` +
          `on ${follower.id}, which has ${formatLog(follower.log)}; ${leader.id} itself has ${formatLog(leader.log)}`
        )
      })
    }),
}

// ---- The skeleton's list, with those two added. It comes last, since a constant must be defined before use. ----

export const properties: readonly Property[] = [
  ...figure3,
  somebodyLeads,
  somethingIsCommitted,
  laterLeadersCommit,
  aLogIsRepaired,
  leadersCountWhatIsThere,
]
