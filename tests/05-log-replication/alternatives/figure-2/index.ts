// An alternative solution to project 5, which the suite must accept (see `variants.diff`). It follows Figure 2
// literally: on every proposal, the leader sends each follower the entries from its nextIndex on. Only replies move
// nextIndex.
import { compose, others } from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt } from "#04-the-log"
import type { Change, Effect, Feature, RaftNode, Step } from "../../../../projects/03-planning/contract.ts"
import type { ReplicationEvent } from "../../../../projects/05-log-replication/contract.ts"

export type { ReplicationEvent } from "../../../../projects/05-log-replication/contract.ts"

export const maxEntries = 100

/** An AppendEntries that starts at `next`, or needSnapshot if the log no longer reaches back that far. */
function sendFrom(node: RaftNode, to: string, next: number, max = maxEntries): Effect {
  if (next - 1 < node.log.base.index) return { type: "needSnapshot", to }
  return {
    type: "send",
    message: {
      type: "AppendEntries",
      from: node.id,
      to,
      term: node.currentTerm,
      prevLogIndex: next - 1,
      prevLogTerm: termAt(node.log, next - 1) ?? 0,
      entries: entriesFrom(node.log, next, max),
      leaderCommit: node.commitIndex,
    },
  }
}

function reply(node: RaftNode, to: string, success: boolean, matchIndex: number): Effect {
  return {
    type: "send",
    message: { type: "AppendEntriesResponse", from: node.id, to, term: node.currentTerm, success, matchIndex },
  }
}

function sameForEach<T>(ids: readonly string[], value: T): Record<string, T> {
  return Object.fromEntries(ids.map((id) => [id, value]))
}

export function lead(node: RaftNode): Change<RaftNode, Effect> {
  const peers = others(node)
  const next = lastIndex(node.log) + 1
  return {
    set: { role: "leader", leader: node.id, nextIndex: sameForEach(peers, next), matchIndex: sameForEach(peers, 0) },
    effects: peers.map((to) => sendFrom(node, to, next)),
  }
}

export const replication: Feature<RaftNode, ReplicationEvent, Effect> = {
  name: "replication",
  handlers: {
    propose: (node, { command }) => {
      if (node.role !== "leader") return { effects: [{ type: "refused", leader: node.leader }] }
      const log = appendNewCommand(node.log, node.currentTerm, command)
      const accepted: Effect = { type: "accepted", index: lastIndex(log), term: node.currentTerm }
      const sends = Object.entries(node.nextIndex).map(([to, next]) => sendFrom({ ...node, log }, to, next))
      return { set: { log }, effects: [accepted, ...sends] }
    },
    heartbeatTimeout: (node) => {
      if (node.role !== "leader") return undefined
      return { effects: Object.entries(node.nextIndex).map(([to, next]) => sendFrom(node, to, next)) }
    },
    AppendEntries: (node, { from, prevLogIndex, prevLogTerm, entries }) => {
      if (node.role === "leader") return { effects: [reply(node, from, false, 0)] }
      const result = appendEntries(node.log, prevLogIndex, prevLogTerm, entries)
      if (!result.success) return { set: { leader: from }, effects: [reply(node, from, false, 0)] }
      return {
        set: { leader: from, log: result.log },
        effects: [reply(node, from, true, prevLogIndex + entries.length)],
      }
    },
    AppendEntriesResponse: (node, { from, success, matchIndex }) => {
      if (node.role !== "leader" || !Object.hasOwn(node.nextIndex, from)) return undefined
      const next = node.nextIndex[from] ?? 1
      const match = node.matchIndex[from] ?? 0
      if (success) {
        if (matchIndex <= match) return undefined
        return {
          set: {
            matchIndex: { ...node.matchIndex, [from]: matchIndex },
            nextIndex: { ...node.nextIndex, [from]: matchIndex + 1 },
          },
          // "If last log index >= nextIndex for a follower: send AppendEntries starting at nextIndex."
          effects: lastIndex(node.log) > matchIndex ? [sendFrom(node, from, matchIndex + 1)] : [],
        }
      }
      if (next <= match + 1) return undefined
      // "Decrement nextIndex and retry."
      return { set: { nextIndex: { ...node.nextIndex, [from]: next - 1 } }, effects: [sendFrom(node, from, next - 1)] }
    },
  },
}

export const step: Step<RaftNode, ReplicationEvent, Effect> = compose(replication)
