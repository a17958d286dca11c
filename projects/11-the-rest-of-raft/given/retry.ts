import { entriesFrom, termAt } from "#04-the-log"
import { maxEntries, replication } from "#05-log-replication"
import type { Change, Effect, Index, RaftNode, ServerId } from "../../03-planning/contract.ts"

/**
 * Given. Project 5's `replication`, as it runs with chapter 2. Project 5 may go back by any amount after a refusal, and
 * may wait for the next heartbeat. Chapter 2 needs to know where and when the next attempt starts. So after a refusal that
 * has a `conflict`, this feature goes back by exactly one index and retries at once. Project 5 does everything else.
 */
export const replicationWithRetry: typeof replication = {
  ...replication,
  handlers: {
    ...replication.handlers,
    AppendEntriesResponse: (node, reply) =>
      !reply.success && reply.conflict
        ? retry(node, reply.from)
        : replication.handlers.AppendEntriesResponse(node, reply),
  },
}

function retry(node: RaftNode, to: ServerId): Change<RaftNode, Effect> | undefined {
  const { role, id, currentTerm, log, commitIndex, nextIndex, matchIndex } = node
  if (role !== "leader" || !Object.hasOwn(nextIndex, to)) return undefined
  const [next, match] = [(nextIndex[to] ?? 1) - 1, matchIndex[to] ?? 0]
  if (next === match) return undefined // a late refusal
  const startingAt = (index: Index) => ({ nextIndex: { ...nextIndex, [to]: index } })
  const isGuess = next > match + 1
  const prevLogTerm = termAt(log, next - 1)
  if (prevLogTerm === null || (isGuess && isSentByRule({ ...node, ...startingAt(next) }, to)))
    return { set: startingAt(next) }
  const entries = entriesFrom(log, next, maxEntries)
  const envelope = { type: "AppendEntries", from: id, to, term: currentTerm, leaderCommit: commitIndex } as const
  return {
    set: startingAt(isGuess ? next : next + entries.length),
    effects: [{ type: "send", message: { ...envelope, prevLogIndex: next - 1, prevLogTerm, entries } }],
  }
}

/** Whether one of project 5's rules is about to send the entries, in which case a retry would be a second copy. */
function isSentByRule(node: RaftNode, to: ServerId): boolean {
  return Object.values(replication.rules ?? {}).some((rule) =>
    rule(node)?.effects?.some((effect) => effect.type === "send" && effect.message.to === to),
  )
}
