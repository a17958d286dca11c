// An alternative solution to project 5, which the suite must accept (see `../../variants.diff`). Its leader sends
// entries only with its heartbeats.
import { compose, others } from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt } from "#04-the-log"
import type { Change, Effect, Feature, RaftNode, Step } from "../../../../../projects/03-planning/contract.ts"
import type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export const maxEntries = 100

function sendTo(node: RaftNode, to: string): Effect {
  const next = node.nextIndex[to] ?? 1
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
      entries: entriesFrom(node.log, next, maxEntries),
      leaderCommit: node.commitIndex,
    },
  }
}

export function lead(node: RaftNode): Change<RaftNode, Effect> {
  const nextIndex: Record<string, number> = {}
  const matchIndex: Record<string, number> = {}
  for (const p of others(node)) {
    nextIndex[p] = lastIndex(node.log) + 1
    matchIndex[p] = 0
  }
  return {
    set: { role: "leader", leader: node.id, nextIndex, matchIndex },
    effects: others(node).map((p) => sendTo({ ...node, nextIndex }, p)),
  }
}

export const replication: Feature<RaftNode, ReplicationEvent, Effect> = {
  name: "replication",
  handlers: {
    propose: (node, { command }) => {
      if (node.role !== "leader") return { effects: [{ type: "refused", leader: node.leader }] }
      const log = appendNewCommand(node.log, node.currentTerm, command)
      return { set: { log }, effects: [{ type: "accepted", index: lastIndex(log), term: node.currentTerm }] }
    },
    heartbeatTimeout: (node) =>
      node.role === "leader" ? { effects: Object.keys(node.nextIndex).map((p) => sendTo(node, p)) } : undefined,
    AppendEntries: (node, message) => {
      if (node.role === "leader") return undefined
      const { success, log } = appendEntries(node.log, message.prevLogIndex, message.prevLogTerm, message.entries)
      const matchIndex = success ? message.prevLogIndex + message.entries.length : 0
      return {
        set: { log, leader: message.from },
        effects: [
          {
            type: "send",
            message: {
              type: "AppendEntriesResponse",
              from: node.id,
              to: message.from,
              term: node.currentTerm,
              success,
              matchIndex,
            },
          },
        ],
      }
    },
    AppendEntriesResponse: (node, message) => {
      if (node.role !== "leader") return undefined
      const p = message.from
      const next = node.nextIndex[p]
      const match = node.matchIndex[p]
      if (next === undefined || match === undefined) return undefined
      if (message.success && message.matchIndex < match) return undefined
      if (message.success) {
        return {
          set: {
            matchIndex: { ...node.matchIndex, [p]: message.matchIndex },
            nextIndex: { ...node.nextIndex, [p]: message.matchIndex + 1 },
          },
        }
      }
      if (next <= match + 1) return undefined
      return { set: { nextIndex: { ...node.nextIndex, [p]: next - 1 } } }
    },
  },
}

export const step: Step<RaftNode, ReplicationEvent, Effect> = compose(replication)
