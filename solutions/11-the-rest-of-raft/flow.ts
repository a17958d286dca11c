import { entriesFrom, lastIndex, termAt } from "#04-the-log"
import type { AppendEntriesResponse, Change, Entry, Index, ServerId } from "../../projects/03-planning/contract.ts"
import type { FullEffect, FullNode, FullStep } from "../../projects/11-the-rest-of-raft/contract.ts"
import { send, type Part } from "../../projects/11-the-rest-of-raft/given/parts.ts"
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

/**
 * Section 10.2.1 of the dissertation: a leader need not wait for a reply before sending more entries. The given code keeps
 * one batch in flight per follower. This part sends more, as long as the follower accepts them.
 */
export const flow: Part<AppendEntriesResponse> = {
  name: "flow",
  handlers: {
    /** After a refusal, the follower's state is unknown, so send one message at a time until the follower accepts one. */
    AppendEntriesResponse: (node, { from, success }) => {
      if (node.role !== "leader" || isFlowing(node, from) === success) return undefined
      const others = node.flowing.term === node.currentTerm ? node.flowing.peers.filter((peer) => peer !== from) : []
      return { set: { flowing: { term: node.currentTerm, peers: success ? [...others, from] : others } } }
    },
  },
  rules: {
    sendMore: (node) => {
      if (node.role !== "leader") return undefined
      for (const peer of Object.keys(node.nextIndex)) {
        const change = isFlowing(node, peer) ? sendMore(node, peer) : undefined
        if (change) return change
      }
      return undefined
    },
  },
}

/**
 * Limits the size of every AppendEntries, whichever part created it. Heartbeats carry no entries; otherwise, a stopped
 * server would be sent the same entries every time. Other messages are truncated at `maxInFlight` so that they fit in
 * a frame, and `nextIndex` is moved back so that the remaining entries are sent later.
 */
export function withRoom(step: FullStep): FullStep {
  return (node, event) => {
    const stepped = step(node, event)
    if (!stepped.effects.some((effect) => effect.type === "send" && effect.message.type === "AppendEntries"))
      return stepped
    const { nextIndex } = stepped.state
    const reached: Record<ServerId, Index> = {}
    const effects = stepped.effects.flatMap((effect): readonly FullEffect[] => {
      if (effect.type !== "send" || effect.message.type !== "AppendEntries") return [effect]
      const { to, prevLogIndex, entries } = effect.message
      if (prevLogIndex >= (reached[to] ?? nextIndex[to] ?? 0)) return [] // this message follows a truncated one
      if (prevLogIndex + entries.length < (reached[to] ?? 0)) return [] // project 5 may send a message twice
      const fitting = event.type === "heartbeatTimeout" ? [] : batch(entries, maxInFlight)
      reached[to] = prevLogIndex + fitting.length + 1
      return fitting.length === entries.length ? [effect] : [send({ ...effect.message, entries: fitting })]
    })
    const short = Object.entries(reached).filter(([peer, next]) => next < (nextIndex[peer] ?? 0))
    if (short.length === 0) return { ...stepped, effects }
    return {
      ...stepped,
      state: { ...stepped.state, nextIndex: { ...nextIndex, ...Object.fromEntries(short) } },
      effects,
    }
  }
}

function isFlowing({ flowing, currentTerm }: FullNode, peer: ServerId): boolean {
  return flowing.term === currentTerm && flowing.peers.includes(peer)
}

function sendMore(node: FullNode, to: ServerId): Change<FullNode, FullEffect> | undefined {
  const { log, id, currentTerm, commitIndex, nextIndex } = node
  const next = nextIndex[to] ?? 1
  const prevLogTerm = next > log.base.index ? termAt(log, next - 1) : null
  if (prevLogTerm === null || next > lastIndex(log)) return undefined
  const entries = batch(entriesFrom(log, next, maxBatch))
  if (bytesOf(entries) < worthSending && entries.length < maxBatch) return undefined
  if (inFlight(node, to) >= maxInFlight) return undefined
  const message = {
    type: "AppendEntries",
    from: id,
    to,
    term: currentTerm,
    leaderCommit: commitIndex,
  } as const
  return {
    set: { nextIndex: { ...nextIndex, [to]: next + entries.length } },
    effects: [send({ ...message, prevLogIndex: next - 1, prevLogTerm, entries })],
  }
}

/** Takes entries from the front until they total `enough` characters, but no more than fit in a message. Always takes one. */
function batch(entries: readonly Entry[], enough = worthSending): readonly Entry[] {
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
