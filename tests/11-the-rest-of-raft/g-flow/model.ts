import type { AppendEntries, Entry, Index, ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { endOf, sentOf } from "../../raft/build.ts"
import type { Taken, Walk } from "../walks/walk.ts"

/** Chapter 7, as seen from outside a leader. */

const [worthSending, maxInFlight, maxMessage] = [65_536, 1_048_576, 4 * 1_048_576]

interface Follower {
  /** Its last reply in this term. The rules leave it open after a reply to a snapshot, and for a server that is added. */
  reply: "none" | "success" | "refusal" | "open"
  /** Whether all its replies were successes, so that nothing had to be sent again. */
  isSteady: boolean
  /** The last entry that it has been sent, with no gap before. */
  sent: Index
  /** The messages with entries since its last reply, apart from heartbeats. */
  loaded: number
}

/** Rules 47 to 49, 64, and 72 to 74. */
export class FlowModel {
  readonly #walk: Walk
  readonly #followers = new Map<ServerId, Follower>()

  constructor(walk: Walk) {
    this.#walk = walk
  }

  observe(taken: Taken): void {
    const { before, after, effects } = taken
    const peers = after.role === "leader" ? Object.keys(after.nextIndex) : []
    for (const peer of this.#followers.keys())
      if (after.currentTerm !== before.currentTerm || !peers.includes(peer)) this.#followers.delete(peer)
    for (const peer of peers) {
      const messages = sentOf(effects, "AppendEntries", peer)
      // A new leader's first messages come from project 5's `lead`.
      for (const { entries } of before.role === "leader" ? messages : [])
        this.#walk.require(
          entries.length <= 1 || sizeOf(entries) <= maxMessage,
          `at most 4 Mi characters in a message to ${peer} (rule 64)`,
        )
      const follower = this.#followers.get(peer)
      if (follower) this.#follow(taken, peer, follower, messages)
      else {
        const sent = Math.max((after.nextIndex[peer] ?? 1) - 1, ...messages.map(lastIn))
        this.#followers.set(peer, {
          reply: before.role === "leader" ? "open" : "none",
          isSteady: true,
          sent,
          loaded: 0,
        })
      }
      if (follower) this.#requireDue(taken, peer, messages)
    }
  }

  /** The messages that do not depend on sizes. */
  #requireDue({ before, event, after }: Taken, peer: ServerId, [first]: readonly AppendEntries[]): void {
    const walk = this.#walk
    const [was, next, match] = [before.nextIndex[peer] ?? 0, after.nextIndex[peer] ?? 0, after.matchIndex[peer] ?? 0]
    const base = after.log.base.index
    if (event.type === "heartbeatTimeout" && was > base)
      walk.require(first?.prevLogIndex === was - 1, `a heartbeat to ${peer} with prevLogIndex ${was - 1} (rule 72)`)
    walk.require(
      next !== match + 1 || next <= base || next > endOf(after.log),
      `the entries after ${match} are sent to ${peer}, which has nothing in flight (rule 73)`,
    )
    if (event.type !== "AppendEntriesResponse" || event.from !== peer || event.term !== after.currentTerm) return
    if (!event.success && !event.conflict && was - 1 > Math.max(match, base))
      walk.require(first?.prevLogIndex === was - 2, `a retry for ${peer} with prevLogIndex ${was - 2} (rule 74)`)
  }

  #follow(taken: Taken, peer: ServerId, follower: Follower, messages: readonly AppendEntries[]): void {
    const { event, after } = taken
    const walk = this.#walk
    const isReply = event.type === "AppendEntriesResponse" || event.type === "InstallSnapshotResponse"
    if (isReply && event.from === peer && event.term === after.currentTerm) {
      follower.reply = "success" in event ? (event.success ? "success" : "refusal") : "open"
      follower.isSteady &&= follower.reply === "success"
      follower.loaded = 0
    }
    const match = after.matchIndex[peer] ?? 0
    const loaded = messages.filter(({ entries }) => entries.length > 0)
    const [first] = loaded
    const wasSent = Math.max(follower.sent, match)
    follower.sent = messages.reduce(
      (sent, message) => (message.prevLogIndex <= sent || !follower.isSteady ? Math.max(sent, lastIn(message)) : sent),
      wasSent,
    )
    if (event.type !== "heartbeatTimeout") follower.loaded += new Set(loaded.map(lastIn)).size
    if (follower.reply === "none" || follower.reply === "refusal")
      walk.require(follower.loaded <= 1, `one message at a time for ${peer}, until one succeeds (rules 47 and 48)`)
    if (follower.reply !== "success") return
    if (first)
      walk.require(
        sizeOf(between(after, match, first.prevLogIndex)) <= 1.1 * maxInFlight,
        `no entries for ${peer}, which has maxInFlight characters in flight (rule 49)`,
      )
    const end = endOf(after.log)
    if (first && event.type === "proposeAll" && follower.isSteady && wasSent > match)
      walk.require(
        isMuch(between(after, wasSent, end), 0.9),
        `no entries for ${peer}: a small amount waits for its reply (rule 47)`,
      )
    const hasRoom = sizeOf(between(after, match, end)) <= 0.9 * maxInFlight
    if (hasRoom && (after.nextIndex[peer] ?? 0) > after.log.base.index)
      walk.require(
        !isMuch(between(after, follower.sent, end), 1),
        `the entries after ${follower.sent} are sent to ${peer}: there are many, and its last reply was a success (rule 47)`,
      )
  }
}

const lastIn = ({ prevLogIndex, entries }: AppendEntries): Index => prevLogIndex + entries.length

/** The entries after `from`, up to `to`, that are still in the log. */
const between = ({ log: { base, entries } }: FullNode, from: Index, to: Index): readonly Entry[] =>
  entries.slice(Math.max(0, from - base.index), Math.max(0, to - base.index))

const isMuch = (entries: readonly Entry[], share: number): boolean =>
  entries.length >= 500 || sizeOf(entries) >= share * worthSending

/** A walk's long commands are strings that need no escapes, so they are measured without writing them as JSON. */
const sizeOf = (entries: readonly Entry[]): number =>
  entries.reduce((size, { term, command }) => {
    const isText = typeof command === "string"
    return size + JSON.stringify({ term, command: isText ? "" : command }).length + (isText ? command.length : 0)
  }, 0)
