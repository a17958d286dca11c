import type { FullEffect, FullStep } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { lastIndex, termAt } from "../../raft/reference.ts"

/**
 * Projects 5 and 7 allow a new leader to append a no-op entry, but the tests name entries by their indexes. This
 * wrapper removes that entry again, with everything that follows from it. It is not for chapters 4 and 5, which require
 * the entry.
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
