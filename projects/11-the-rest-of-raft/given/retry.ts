import { entriesFrom, termAt } from "#04-the-log"
import { maxEntries, replication } from "#05-log-replication"
import type { AppendEntries, Change, Effect, Index, RaftNode, ServerId, Term } from "../../03-planning/contract.ts"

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
        ? retry(node, reply.from, replication.rules)
        : replication.handlers.AppendEntriesResponse(node, reply),
  },
}

type Rules = typeof replication.rules

/** Goes back by one index and sends the entries from there, unless one of `rules` is about to do that. */
export function retry(node: RaftNode, to: ServerId, rules: Rules): Change<RaftNode, Effect> | undefined {
  const { role, log, nextIndex, matchIndex } = node
  if (role !== "leader" || !Object.hasOwn(nextIndex, to)) return undefined
  const [next, match] = [(nextIndex[to] ?? 1) - 1, matchIndex[to] ?? 0]
  if (next === match) return undefined // a late refusal
  const startingAt = (index: Index) => ({ nextIndex: { ...nextIndex, [to]: index } })
  const isGuess = next > match + 1
  const prevLogTerm = termAt(log, next - 1)
  if (prevLogTerm === null || (isGuess && isSentBy(rules, { ...node, ...startingAt(next) }, to)))
    return { set: startingAt(next) }
  const message = batchTo(node, to, next, prevLogTerm)
  return { set: startingAt(isGuess ? next : next + message.entries.length), effects: [{ type: "send", message }] }
}

/** The message that carries up to `maxEntries` entries, starting at `next`. */
export function batchTo(node: RaftNode, to: ServerId, next: Index, prevLogTerm: Term): AppendEntries {
  const { id: from, currentTerm: term, commitIndex: leaderCommit, log } = node
  const entries = entriesFrom(log, next, maxEntries)
  return { type: "AppendEntries", from, to, term, prevLogIndex: next - 1, prevLogTerm, entries, leaderCommit }
}

function isSentBy(rules: Rules, node: RaftNode, to: ServerId): boolean {
  return Object.values(rules ?? {}).some((rule) =>
    rule(node)?.effects?.some((effect) => effect.type === "send" && effect.message.to === to),
  )
}
