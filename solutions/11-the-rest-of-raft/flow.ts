import { entriesFrom, lastIndex, termAt } from "#04-the-log"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Entry,
  HeartbeatTimeout,
  Index,
  Log,
  ServerId,
} from "../../projects/03-planning/contract.ts"
import type { FullNode } from "../../projects/11-the-rest-of-raft/contract.ts"
import { send, type Part } from "../../projects/11-the-rest-of-raft/given/parts.ts"
import { batchTo } from "../../projects/11-the-rest-of-raft/given/retry.ts"
import { entryText } from "../../projects/11-the-rest-of-raft/given/text.ts"

/** The maximum amount of data in flight to one follower, in characters of JSON. */
export const maxInFlight = 1_048_576
/**
 * The minimum batch size that justifies a separate message. A smaller batch waits for the next reply and is sent
 * together with any entries added in the meantime.
 */
const worthSending = 65_536
/** The maximum number of entries in one message. */
const maxBatch = 500
/** The maximum size of a message with several entries, which must fit in a frame. */
const maxMessage = 4 * 1_048_576

/** Section 10.2.1 of the dissertation: a leader need not wait for a reply before sending more entries. */
export const flow: Part<AppendEntriesResponse | HeartbeatTimeout> = {
  name: "flow",
  handlers: {
    /** Heartbeats carry no entries. Otherwise, a stopped server would be sent the same entries every time. */
    heartbeatTimeout: (node) => {
      if (node.role !== "leader") return undefined
      const heartbeats = Object.entries(node.nextIndex).flatMap(([to, next]) => messageTo(node, to, next, []) ?? [])
      return { effects: heartbeats.map(send) }
    },

    /** After a refusal, the follower's state is unknown, so send one message at a time until the follower accepts one. */
    AppendEntriesResponse: (node, { from, success }) => {
      if (node.role !== "leader" || !Object.hasOwn(node.nextIndex, from)) return undefined
      const others = node.flowing.term === node.currentTerm ? node.flowing.peers.filter((peer) => peer !== from) : []
      const flowing = { term: node.currentTerm, peers: success ? [...others, from] : others }
      const [before, match] = [node.nextIndex[from] ?? 1, node.matchIndex[from] ?? 0]
      const next = Math.max(success ? before : before - 1, match + 1)
      // A retry that starts right after `matchIndex` is left to the rule, which also moves `nextIndex` past it.
      const isGuess = !success && next > match + 1
      const retry = isGuess ? messageTo(node, from, next, batchAt(node.log, next, maxInFlight)) : undefined
      return { set: { flowing, nextIndex: { ...node.nextIndex, [from]: next } }, effects: retry ? [send(retry)] : [] }
    },
  },
  rules: {
    sendMore: (node) => {
      if (node.role !== "leader") return undefined
      const messages = Object.keys(node.nextIndex).flatMap((peer) => nextMessage(node, peer) ?? [])
      if (messages.length === 0) return undefined
      const nextIndex = { ...node.nextIndex }
      for (const { to, prevLogIndex, entries } of messages) nextIndex[to] = prevLogIndex + entries.length + 1
      return { set: { nextIndex }, effects: messages.map(send) }
    },
  },
}

/** A follower with nothing in flight is sent whatever there is. One that is flowing is also sent full batches, up to the limit. */
function nextMessage(node: FullNode, to: ServerId): AppendEntries | undefined {
  const { log, nextIndex, matchIndex } = node
  const next = nextIndex[to] ?? 1
  if (next > lastIndex(log)) return undefined
  const isIdle = next === (matchIndex[to] ?? 0) + 1
  if (isIdle) return messageTo(node, to, next, batchAt(log, next, maxInFlight))
  if (!isFlowing(node, to)) return undefined
  const entries = batchAt(log, next, worthSending)
  if (bytesOf(entries) < worthSending && entries.length < maxBatch) return undefined
  if (inFlight(node, to) >= maxInFlight) return undefined
  return messageTo(node, to, next, entries)
}

function isFlowing({ flowing, currentTerm }: FullNode, peer: ServerId): boolean {
  return flowing.term === currentTerm && flowing.peers.includes(peer)
}

/** There is no message if the entry at `next` has been compacted. Chapter 3 then sends the snapshot. */
function messageTo(node: FullNode, to: ServerId, next: Index, entries: readonly Entry[]): AppendEntries | undefined {
  const prevLogTerm = termAt(node.log, next - 1)
  return prevLogTerm === null ? undefined : batchTo(node, to, next, prevLogTerm, entries)
}

/** Takes entries from `next` on until they total `enough` characters, but no more than fit in a message. The first always fits. */
function batchAt(log: Log, next: Index, enough: number): readonly Entry[] {
  const entries = next > log.base.index ? entriesFrom(log, next, maxBatch) : []
  let bytes = 0
  const end = entries.findIndex((entry) => (bytes += bytesOf([entry])) >= enough)
  if (end === -1) return entries
  return entries.slice(0, end > 0 && bytes > maxMessage ? end : end + 1)
}

/** The size, in characters, of the entries sent to `peer` but not yet acknowledged. */
function inFlight({ log, nextIndex, matchIndex }: FullNode, peer: ServerId): number {
  const first = Math.max((matchIndex[peer] ?? 0) + 1, log.base.index + 1)
  const next: Index = nextIndex[peer] ?? first
  return next > first ? bytesOf(entriesFrom(log, first, next - first)) : 0
}

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((bytes, entry) => bytes + entryText(entry).length, 0)
}
