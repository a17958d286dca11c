/**
 * An alternative solution to project 5, which the suite must accept (see `../../variants.diff`). All its logic is in
 * one class with mutable fields.
 */
import { compose, others } from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt } from "#04-the-log"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Change,
  Conflict,
  Effect,
  Feature,
  Index,
  Json,
  Log,
  RaftNode,
  Role,
  ServerId,
  Step,
} from "../../../../../projects/03-planning/contract.ts"
import type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

/** The maximum number of entries in one AppendEntries. */
export const maxEntries = 100

/**
 * Implements both the leader's and the follower's side of AppendEntries. For each event, a new instance is made from
 * the server's state, and `#toChange` turns it back into plain data. There are no triggers: each handler sends its own
 * messages. At most one batch of entries is in flight to a follower. The next batch is sent after the reply, and a lost
 * batch is sent again with a heartbeat.
 */
class Replicator {
  readonly #node: RaftNode
  #role: Role
  #leader: ServerId | null
  #log: Log
  // These are Maps and not objects, because a server may be named `constructor`.
  readonly #nextIndex: Map<ServerId, Index>
  readonly #matchIndex: Map<ServerId, Index>
  readonly #effects: Effect[] = []

  constructor(node: RaftNode) {
    this.#node = node
    this.#role = node.role
    this.#leader = node.leader
    this.#log = node.log
    this.#nextIndex = new Map(Object.entries(node.nextIndex))
    this.#matchIndex = new Map(Object.entries(node.matchIndex))
  }

  lead(): Change<RaftNode, Effect> {
    this.#role = "leader"
    this.#leader = this.#node.id
    this.#nextIndex.clear()
    this.#matchIndex.clear()
    for (const server of others(this.#node)) {
      this.#nextIndex.set(server, lastIndex(this.#log) + 1)
      this.#matchIndex.set(server, 0)
      this.#send(server)
    }
    return this.#toChange()
  }

  propose(command: Json): Change<RaftNode, Effect> {
    if (this.#role !== "leader") {
      this.#effects.push({ type: "refused", leader: this.#leader })
      return this.#toChange()
    }
    const before = lastIndex(this.#log)
    this.#log = appendNewCommand(this.#log, this.#node.currentTerm, command)
    this.#effects.push({ type: "accepted", index: before + 1, term: this.#node.currentTerm })
    // A follower that lacks entries has a batch in flight, and gets this entry with a later one.
    for (const [server, match] of this.#matchIndex) if (match === before) this.#send(server)
    return this.#toChange()
  }

  heartbeat(): Change<RaftNode, Effect> {
    if (this.#role === "leader") for (const server of this.#nextIndex.keys()) this.#send(server)
    return this.#toChange()
  }

  onAppendEntries(message: AppendEntries): Change<RaftNode, Effect> {
    const { from, prevLogIndex, prevLogTerm, entries } = message
    let success = false
    if (this.#role !== "leader") {
      this.#leader = from
      const result = appendEntries(this.#log, prevLogIndex, prevLogTerm, entries)
      success = result.success
      this.#log = result.log
    }
    const reply = {
      type: "AppendEntriesResponse",
      from: this.#node.id,
      to: from,
      term: this.#node.currentTerm,
      success,
      // This is the message's last entry. Any later entries in this log may be from another leader.
      matchIndex: success ? prevLogIndex + entries.length : 0,
    } as const
    this.#effects.push({
      type: "send",
      message: success ? reply : { ...reply, conflict: this.#conflictAt(prevLogIndex) },
    })
    return this.#toChange()
  }

  onAppendEntriesResponse({ from, success, matchIndex, conflict }: AppendEntriesResponse): Change<RaftNode, Effect> {
    const next = this.#nextIndex.get(from)
    const match = this.#matchIndex.get(from)
    if (this.#role !== "leader" || next === undefined || match === undefined) return this.#toChange()
    if (success && matchIndex > match) {
      this.#matchIndex.set(from, matchIndex)
      this.#nextIndex.set(from, matchIndex + 1)
      if (matchIndex < lastIndex(this.#log)) this.#send(from)
    }
    if (!success && next > match + 1) {
      // Move nextIndex back: to the index in the follower's `conflict` hint or, without a hint, halfway to matchIndex.
      // Stop at the log's first entry before going lower, because any lower nextIndex needs a snapshot.
      const base = this.#log.base.index
      const lowest = Math.max(match, next > base + 1 ? base : 0) + 1
      const guess = conflict?.index ?? Math.floor((match + next) / 2)
      this.#nextIndex.set(from, Math.max(lowest, Math.min(guess, next - 1)))
      this.#send(from)
    }
    return this.#toChange()
  }

  #send(to: ServerId): void {
    const next = this.#nextIndex.get(to) ?? 1
    const prevLogTerm = termAt(this.#log, next - 1)
    if (prevLogTerm === null) {
      this.#effects.push({ type: "needSnapshot", to })
      return
    }
    this.#effects.push({
      type: "send",
      message: {
        type: "AppendEntries",
        from: this.#node.id,
        to,
        term: this.#node.currentTerm,
        prevLogIndex: next - 1,
        prevLogTerm,
        entries: entriesFrom(this.#log, next, maxEntries),
        leaderCommit: this.#node.commitIndex,
      },
    })
  }

  /** The hint in a refusal: the term of the conflicting entry and that term's first index, or where this log ends. */
  #conflictAt(prevLogIndex: Index): Conflict {
    const term = termAt(this.#log, prevLogIndex)
    if (term === null) return { term, index: lastIndex(this.#log) + 1 }
    let index = prevLogIndex
    while (index > this.#log.base.index + 1 && termAt(this.#log, index - 1) === term) index--
    return { term, index }
  }

  #toChange(): Change<RaftNode, Effect> {
    return {
      set: {
        role: this.#role,
        leader: this.#leader,
        log: this.#log,
        nextIndex: Object.fromEntries(this.#nextIndex),
        matchIndex: Object.fromEntries(this.#matchIndex),
      },
      effects: this.#effects,
    }
  }
}

export function lead(node: RaftNode): Change<RaftNode, Effect> {
  return new Replicator(node).lead()
}

export const replication: Feature<RaftNode, ReplicationEvent, Effect> = {
  name: "replication",
  handlers: {
    propose: (node, { command }) => new Replicator(node).propose(command),
    heartbeatTimeout: (node) => new Replicator(node).heartbeat(),
    AppendEntries: (node, message) => new Replicator(node).onAppendEntries(message),
    AppendEntriesResponse: (node, message) => new Replicator(node).onAppendEntriesResponse(message),
  },
}

/** One server's reaction to one event. */
export const step: Step<RaftNode, ReplicationEvent, Effect> = compose(replication)
