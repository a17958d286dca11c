// Chapter 3: snapshots.

import { entriesFrom, termAt } from "#04-the-log"
import type { Change, HeartbeatTimeout, ServerId, Typed } from "../../projects/03-planning/contract.ts"
import type {
  Compact,
  FullEffect,
  FullNode,
  InstallSnapshot,
  InstallSnapshotResponse,
  Snapshot,
} from "../../projects/11-the-rest-of-raft/contract.ts"
import { configurationAt } from "../../projects/11-the-rest-of-raft/given/configuration.ts"
import { send, type Part } from "../../projects/11-the-rest-of-raft/given/parts.ts"

/** The maximum number of characters of a snapshot that one InstallSnapshot carries. */
export const maxChunk = 65_536

type SnapshotEvent = Compact | InstallSnapshot | InstallSnapshotResponse | HeartbeatTimeout

/** Section 7: replaces applied entries with a snapshot, and sends it in chunks to followers that need those entries. */
export const snapshots: Part<SnapshotEvent> = {
  name: "snapshots",
  guards: {
    /**
     * Step 2, rule 14.
     * Replies with the current term if the message has a stale one; otherwise, the sender would retry forever.
     * Project 7's guard does not handle snapshot messages.
     */
    refuseStaleTerm: (node, event) =>
      isChunk(event) && event.term < node.currentTerm
        ? { stop: true, effects: [answerTo(node, event, 0, false)] }
        : undefined,
  },
  handlers: {
    /**
     * Step 1, rules 11 and 12.
     * Replaces the entries up to `index` with a snapshot. They must have been applied, so that `data` includes them.
     */
    compact: (node, { index, data }) => {
      const lastIncludedTerm = termAt(node.log, index)
      if (lastIncludedTerm === null || index <= node.log.base.index || index > node.lastApplied) return undefined

      const { configuration } = configurationAt(node, index)
      return { set: withSnapshot(node, { lastIncludedIndex: index, lastIncludedTerm, configuration, data }) }
    },

    /**
     * Steps 2 and 4, rules 13, 14, 16 and 17.
     * Figure 13, receiver. As with AppendEntries, the sender is the leader and the election timer restarts.
     */
    InstallSnapshot: (node, message) => (node.role === "leader" ? undefined : receive(node, message)),

    /** Steps 3 and 5, rules 15 and 18. */
    InstallSnapshotResponse: (node, answer) => {
      if (!Object.hasOwn(node.nextIndex, answer.from)) return undefined // the sender has left the cluster

      const installing = node.installing[answer.from]
      if (!isInProgress(node, installing, answer.lastIncludedIndex)) return undefined
      if (answer.installed) return installed(node, answer.from, answer.lastIncludedIndex)

      // A probe is an empty chunk, sent with each heartbeat and numbered like the last real chunk (`sent`). It travels
      // behind that chunk, so if its reply says that the chunk is missing, the chunk was lost.
      // Probes are optional (rule 19). Without them, only the comparison of `received` with `offset` remains.
      const needsChunk =
        answer.probe === undefined ? answer.received !== installing.offset : answer.probe === installing.sent
      if (!needsChunk) return undefined
      return sendChunk(node, answer.from, answer.received)
    },

    /**
     * Step 3, rule 15.
     * Sends a probe to each follower that is receiving the snapshot, to ask whether the current chunk has arrived.
     * Resending the chunk itself would fill a slow link with copies. Probes are optional (rule 19): for step 3, call
     * `chunk` with `installing.offset` in place of `probe`.
     */
    heartbeatTimeout: (node) => {
      const receivers = Object.entries(node.installing).filter(([peer]) => needsSnapshot(node, peer))
      return node.role === "leader" && receivers.length > 0
        ? { effects: receivers.map(([peer, installing]) => probe(node, peer, installing)) }
        : undefined
    },
  },
  triggers: {
    /** Step 3, rule 15. A follower that needs compacted entries is sent the latest snapshot, from the beginning. */
    beginToSend: (node) => {
      if (node.role !== "leader") return undefined

      const { lastIncludedIndex } = node.snapshot
      const peer = Object.keys(node.nextIndex).find(
        (peer) => needsSnapshot(node, peer) && !isInProgress(node, node.installing[peer], lastIncludedIndex),
      )
      return peer === undefined ? undefined : sendChunk(node, peer, 0)
    },
  },
}

/** Whether the next entry for `peer` has been compacted. */
function needsSnapshot({ nextIndex, log }: FullNode, peer: ServerId): boolean {
  return (nextIndex[peer] ?? Number.POSITIVE_INFINITY) <= log.base.index
}

type Installing = FullNode["installing"][string]

/** Whether this leader is sending its latest snapshot, and that is the one up to `lastIncludedIndex`. */
function isInProgress(
  { role, currentTerm, snapshot }: FullNode,
  installing: Installing | undefined,
  lastIncludedIndex: number,
): installing is Installing {
  return (
    role === "leader" &&
    installing?.term === currentTerm &&
    installing.lastIncludedIndex === lastIncludedIndex &&
    snapshot.lastIncludedIndex === lastIncludedIndex
  )
}

function sendChunk(node: FullNode, to: ServerId, offset: number): Change<FullNode, FullEffect> {
  const { lastIncludedIndex } = node.snapshot
  // `sent` is optional (rule 19): only probes use it.
  const sent = (node.installing[to]?.sent ?? 0) + 1
  const installing = { term: node.currentTerm, lastIncludedIndex, offset, sent }
  return { set: { installing: { ...node.installing, [to]: installing } }, effects: [chunk(node, to, offset)] }
}

function chunk({ id, currentTerm, snapshot }: FullNode, to: ServerId, offset: number): FullEffect {
  const { data: all, ...which } = snapshot
  const data = all.slice(offset, offset + maxChunk)
  const done = offset + data.length === all.length
  return send({ type: "InstallSnapshot", from: id, to, term: currentTerm, ...which, offset, data, done })
}

/** The follower has the whole snapshot. From now on, it receives entries again. */
function installed(node: FullNode, from: ServerId, index: number): Change<FullNode, FullEffect> {
  const { [from]: _done, ...installing } = node.installing
  const match = Math.max(node.matchIndex[from] ?? 0, index)
  return {
    set: {
      installing,
      matchIndex: { ...node.matchIndex, [from]: match },
      nextIndex: { ...node.nextIndex, [from]: Math.max(node.nextIndex[from] ?? 1, match + 1) },
    },
  }
}

/**
 * Steps 2 and 4, rules 13, 14 and 17.
 * Handles a chunk on a follower: adds it to the chunks received so far, and installs the snapshot after the last one.
 * The reply says how many characters the follower has, so that the leader knows where to continue.
 */
function receive(node: FullNode, message: InstallSnapshot): Change<FullNode, FullEffect> {
  const { from, term, lastIncludedIndex, offset, done } = message
  const answer = (received: number, installed: boolean) => answerTo(node, message, received, installed)
  const heard = { role: "follower", leader: from } as const
  const timer: FullEffect = { type: "resetElectionTimer" }

  // This server has already committed everything in the snapshot, so installing it would only roll the state back.
  if (lastIncludedIndex <= node.commitIndex) {
    return { set: { ...heard, receiving: null }, effects: [timer, answer(0, true)] }
  }

  const isSameSnapshot = node.receiving?.term === term && node.receiving.lastIncludedIndex === lastIncludedIndex
  const before = isSameSnapshot ? node.receiving.data : ""
  if (offset !== before.length) return { set: heard, effects: [timer, answer(before.length, false)] }

  const data = before + message.data
  if (!done) {
    const receiving = { term, lastIncludedIndex, data }
    return { set: { ...heard, receiving }, effects: [timer, answer(data.length, false)] }
  }

  const { lastIncludedTerm, configuration } = message
  const snapshot: Snapshot = { lastIncludedIndex, lastIncludedTerm, configuration, data }
  return {
    set: {
      ...heard,
      ...withSnapshot(node, snapshot),
      receiving: null,
      commitIndex: lastIncludedIndex,
      lastApplied: lastIncludedIndex,
    },
    effects: [timer, { type: "restore", snapshot }, answer(data.length, true)],
  }
}

function isChunk(event: Typed): event is InstallSnapshot {
  return event.type === "InstallSnapshot"
}

function answerTo(node: FullNode, chunk: InstallSnapshot, received: number, installed: boolean): FullEffect {
  const { from: to, lastIncludedIndex } = chunk
  const { id: from, currentTerm: term } = node
  // `echo` is optional (rule 19): only probes use it.
  const echo = chunk.probe === undefined ? {} : { probe: chunk.probe }
  return send({ type: "InstallSnapshotResponse", from, to, term, lastIncludedIndex, received, installed, ...echo })
}

/**
 * Steps 1 and 4, rules 11 and 16.
 * Returns the snapshot and the log that follows it. Entries after the snapshot are kept if they are consistent with
 * it, because they may already have been acknowledged.
 */
function withSnapshot({ log }: FullNode, snapshot: Snapshot): Pick<FullNode, "log" | "snapshot"> {
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot
  const entries = termAt(log, index) === term ? entriesFrom(log, index + 1) : []
  return { log: { base: { index, term }, entries }, snapshot }
}

// ---- Optional: probes (step 6, rule 19). Without them, a heartbeat calls `chunk` instead. ----

function probe({ id, currentTerm, snapshot }: FullNode, to: ServerId, { offset, sent = 0 }: Installing): FullEffect {
  const empty = { ...snapshot, offset, data: "", done: false }
  return send({ type: "InstallSnapshot", from: id, to, term: currentTerm, ...empty, probe: sent })
}
