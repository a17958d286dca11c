import { lastIndex, termAt } from "#04-the-log"
import { replication, step } from "#05-log-replication"
import type { AppendEntriesResponse, Change, Effect, HeartbeatTimeout, RaftNode } from "../../03-planning/contract.ts"
import { batchTo, retry } from "./retry.ts"

/**
 * Given. Project 5's `replication`, as it runs with chapter 7. Project 5 may send new entries at any time, but chapter 7 must
 * be the one that decides how much is in flight. So only project 5's heartbeats are sent. Its other messages and its rules
 * are replaced by the simplest policy: one batch for a follower that has nothing in flight, and one retry for each refusal.
 */
export const oneBatchAtATime: typeof replication = {
  ...replication,
  handlers: {
    ...replication.handlers,
    propose: (node, event) => heldBack(replication.handlers.propose(node, event), node.nextIndex),
    heartbeatTimeout: heartbeats,
    AppendEntriesResponse: (node, reply) => (reply.success ? afterSuccess(node, reply) : retry(node, reply.from, {})),
  },
  rules: { sendNewEntries },
}

type Result = Change<RaftNode, Effect> | undefined

function sendNewEntries(node: RaftNode): Result {
  const { role, log, nextIndex, matchIndex } = node
  if (role !== "leader") return undefined
  const messages = Object.entries(nextIndex).flatMap(([to, next]) => {
    const isDue = next === (matchIndex[to] ?? 0) + 1 && next <= lastIndex(log)
    const prevLogTerm = isDue ? termAt(log, next - 1) : null
    return prevLogTerm === null ? [] : [batchTo(node, to, next, prevLogTerm)]
  })
  if (messages.length === 0) return undefined
  const moved = { ...nextIndex }
  for (const { to, prevLogIndex, entries } of messages) moved[to] = prevLogIndex + entries.length + 1
  return { set: { nextIndex: moved }, effects: messages.map((message) => ({ type: "send", message })) }
}

/** A project 5 whose handler sends nothing leaves the heartbeats to its rules. */
function heartbeats(node: RaftNode, event: HeartbeatTimeout): Result {
  const change = replication.handlers.heartbeatTimeout(node, event)
  if (!change || (change.effects ?? []).length > 0) return change
  const { state, effects } = step(node, event)
  return { set: state, effects }
}

/** Project 5 updates `matchIndex`. Entries that are still in flight stay in flight. */
function afterSuccess(node: RaftNode, reply: AppendEntriesResponse): Result {
  const { from } = reply
  const change = replication.handlers.AppendEntriesResponse(node, reply)
  const [next, before] = [node.nextIndex[from], node.matchIndex[from] ?? 0]
  if (!change || next === undefined) return change
  const match = change.set?.matchIndex?.[from] ?? before
  // A project 5 whose heartbeats start at `matchIndex` never gets a refusal. It notices a loss when a reply brings no news.
  const isLost = match === before && change.effects?.some((effect) => startOf(effect) === match + 1)
  return heldBack(change, { ...node.nextIndex, [from]: isLost ? match + 1 : Math.max(next, match + 1) })
}

/** Returns `change` without its AppendEntries, and with this `nextIndex`. */
function heldBack(change: Result, nextIndex: RaftNode["nextIndex"]): Result {
  if (!change) return undefined
  const effects = change.effects?.filter((effect) => startOf(effect) === undefined) ?? []
  return { set: { ...change.set, nextIndex }, effects }
}

/** The index at which an AppendEntries starts. `undefined` for any other effect. */
function startOf(effect: Effect): number | undefined {
  return effect.type === "send" && effect.message.type === "AppendEntries" ? effect.message.prevLogIndex + 1 : undefined
}
