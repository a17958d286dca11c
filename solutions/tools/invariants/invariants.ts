import type { Effect, Index, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Violation } from "../../../projects/08-testing/contract.ts"
import { findInconsistency } from "./inconsistency.ts"
import { entryAt, sameEntry } from "../../../projects/08-testing/given/entries.ts"
import { lastDifference, lastIndex } from "../../08-testing/log.ts"
import { formatLog } from "../../08-testing/format.ts"
import { formatMessage } from "../../08-testing/optional/format-steps.ts"

/** One server before and after a step. In project 11, a state machine may also be restored from a snapshot. */
export interface Stepped {
  readonly before: RaftNode
  readonly after: RaftNode
  readonly effects: readonly (
    Effect | { readonly type: "restore"; readonly snapshot: { readonly lastIncludedIndex: Index } }
  )[]
}

/** A property of a single step of one server. `broken` describes the violation, or returns null if there is none. */
interface Invariant extends Always {
  broken(step: Stepped): string | null
}

/**
 * The invariants that no step may break, on any server, for any event, and with any set of project 11 chapters. The
 * fuzzer, the model checker and the simulator check them, as do the suites for projects 5 to 7 and 11. The Figure 3
 * properties cover the whole cluster, and a lot may have to go wrong before one is violated. These invariants, by
 * contrast, are broken as soon as the faulty step occurs. Those that matter most for safety come first.
 */
export const invariants: readonly Invariant[] = [
  // Section 5.1.
  invariant("Terms never go down", ({ before, after }) => {
    if (after.currentTerm >= before.currentTerm) return null
    return `${after.id} went from term ${String(before.currentTerm)} to term ${String(after.currentTerm)}`
  }),

  // Section 5.2.
  invariant("One vote per term", ({ before, after }) => {
    if (after.currentTerm !== before.currentTerm || before.votedFor === null) return null
    if (after.votedFor === before.votedFor) return null

    const then = after.votedFor === null ? "then forgot its vote" : `then for ${after.votedFor}`
    return `in term ${String(after.currentTerm)}, ${after.id} voted for ${before.votedFor} and ${then}`
  }),

  // Figure 3.
  invariant("A leader only appends", ({ before, after }) => {
    if (before.role !== "leader" || after.role !== "leader" || before.currentTerm !== after.currentTerm) return null
    if (lastDifference(before.log, after.log, lastIndex(before.log)) === null) return null
    return `leader ${after.id} had ${formatLog(before.log)} and now has ${formatLog(after.log)}`
  }),

  // Section 5.3.
  invariant("Committed entries stay in the log", ({ before, after }) => {
    const hasChanged = lastDifference(before.log, after.log, before.commitIndex) !== null
    if (hasChanged || after.commitIndex > lastIndex(after.log)) {
      const committed = ({ commitIndex, log }: RaftNode) => `up to ${String(commitIndex)} of ${formatLog(log)}`
      return `${after.id} had committed ${committed(before)}, and has now committed ${committed(after)}`
    }

    if (after.commitIndex >= before.commitIndex || hasRestarted(after)) return null
    return `${after.id}'s commitIndex went from ${String(before.commitIndex)} to ${String(after.commitIndex)}`
  }),

  // Figure 2.
  invariant("Committed entries are applied in order, each once", ({ before, after, effects }) => {
    let last = before.lastApplied
    for (const effect of effects) {
      if (effect.type === "restore") last = effect.snapshot.lastIncludedIndex
      if (effect.type !== "apply") continue

      const { index, entry } = effect
      if (index !== last + 1) return `${after.id} had applied up to ${String(last)} and then applied ${String(index)}`
      if (!sameEntry(entryAt(after.log, index), entry)) {
        return `${after.id} applied an entry at index ${String(index)} that differs from the one in its log`
      }
      last = index
    }

    if (hasRestarted(after)) return null // a restart resets lastApplied

    const isRecorded = after.lastApplied === last
    const isCommitted = last <= after.commitIndex
    if (isRecorded && isCommitted) return null
    return (
      `${after.id} applied up to ${String(last)}, ` +
      `with lastApplied ${String(after.lastApplied)} and commitIndex ${String(after.commitIndex)}`
    )
  }),

  invariant("An accepted command is a new entry (project 5)", ({ before, after, effects }) => {
    let last = lastIndex(before.log)
    for (const effect of effects) {
      if (effect.type !== "accepted") continue
      if (effect.index <= last || effect.index > lastIndex(after.log)) {
        return (
          `${after.id} accepted a command as entry ${String(effect.index)}; ` +
          `the last entry was ${String(last)} before, and is ${String(lastIndex(after.log))} now`
        )
      }
      last = effect.index
    }
    return null
  }),

  // Figure 2.
  invariant("A message agrees with its sender's state", ({ before, after, effects }) => {
    for (const effect of effects) {
      if (effect.type !== "send") continue
      const wrong = findInconsistency(before, after, effect.message)
      if (wrong !== null) return `${after.id} sends ${formatMessage(effect.message)}: ${wrong}`
    }
    return null
  }),

  invariant("A snapshot is needed only for compacted entries (project 5)", ({ after, effects }) => {
    if (after.log.base.index > 0 || !effects.some(({ type }) => type === "needSnapshot")) return null
    return `${after.id} asks for a snapshot, but still has its whole log: ${formatLog(after.log)}`
  }),
]

function invariant(name: string, broken: Invariant["broken"]): Invariant {
  return { kind: "always", of: "step", name, broken }
}

/** Returns the first invariant that a step breaks, with a description of the violation. */
export function brokenInvariant(step: Stepped, among = invariants): Violation | null {
  for (const invariant of among) {
    const what = invariant.broken(step)
    if (what !== null) return { property: invariant.name, what }
  }
  return null
}

/**
 * Whether a server looks as if it has just restarted. After a crash, it has only its persistent state (Figure 2) and
 * whatever its snapshot covers.
 */
function hasRestarted({ role, leader, commitIndex, lastApplied, log }: RaftNode): boolean {
  return role === "follower" && leader === null && commitIndex === lastApplied && commitIndex <= log.base.index
}
