/** Hides a new leader's optional no-op entry from the tests. */
import type { FullEffect, FullStep } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { lastIndex, termAt } from "../../support/reference.ts"

/**
 * Wraps `step` so that a new leader appends no no-op entry. If the student's code appends one, the wrapper removes it
 * from the log, and undoes its consequences for `nextIndex`, the commit index and the effects.
 *
 * Projects 5 and 7 leave that entry to the student's choice, but the tests name entries by their indexes. Chapters 4
 * and 5 require the entry, so their tests do not use this wrapper.
 */
export function withoutNoOpEntry(step: FullStep): FullStep {
  return (before, event) => {
    const stepped = step(before, event)
    if (before.role === "leader" || stepped.state.role !== "leader") return stepped

    const { log, commitIndex, lastApplied } = before
    const end = lastIndex(log)
    if (lastIndex(stepped.state.log) !== end + 1) return stepped

    const nextIndex = Object.fromEntries(Object.keys(stepped.state.nextIndex).map((peer) => [peer, end + 1]))
    const heartbeat = { prevLogIndex: end, prevLogTerm: termAt(log, end) ?? 0, entries: [], leaderCommit: commitIndex }

    const notApplied = stepped.effects.filter(({ type }) => type !== "apply")
    const effects = notApplied.map((effect): FullEffect => {
      const isAppend = effect.type === "send" && effect.message.type === "AppendEntries"
      return isAppend ? { ...effect, message: { ...effect.message, ...heartbeat } } : effect
    })
    return { ...stepped, state: { ...stepped.state, log, commitIndex, lastApplied, nextIndex }, effects }
  }
}
