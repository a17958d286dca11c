// An alternative solution to project 5, which the suite must accept (see `../../variants.diff`). Its handlers only note
// which followers need a message, and a single trigger sends those messages. The leader waits for a reply or a
// heartbeat before it sends a follower more entries. Only replies move nextIndex.
import { compose, others } from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt } from "#04-the-log"
import type { Change, Effect, Feature, RaftNode, Step } from "../../../../../projects/03-planning/contract.ts"
import type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export const maxEntries = 100

/** A follower needs no message (`idle`), needs one now (`due`), or has not yet replied to a batch (`waiting`). */
type Status = "idle" | "due" | "waiting"
type Leader = RaftNode & { readonly status?: Readonly<Record<string, Status>> }

const statusOf = (node: Leader, id: string): Status =>
  node.status && Object.hasOwn(node.status, id) ? (node.status[id] ?? "idle") : "idle"

function mark(node: Leader, ids: readonly string[], status: Status): Partial<Leader> {
  return { status: { ...node.status, ...sameForEach(ids, status) } }
}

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

/**
 * Returns the new nextIndex after a refusal: `wanted`, but below the old nextIndex and above matchIndex. It stops at
 * the log's first entry before it goes lower, because any lower nextIndex needs a snapshot.
 */
function backTo(node: RaftNode, wanted: number, next: number, match: number): number {
  const first = node.log.base.index + 1
  return Math.max(Math.min(wanted, next - 1), match + 1, next > first ? first : 1)
}

export function lead(node: RaftNode): Change<RaftNode, Effect> {
  const peers = others(node)
  const next = lastIndex(node.log) + 1
  const set: Partial<Leader> = {
    role: "leader",
    leader: node.id,
    nextIndex: sameForEach(peers, next),
    matchIndex: sameForEach(peers, 0),
    status: sameForEach<Status>(peers, "idle"),
  }
  return { set, effects: peers.map((to) => sendFrom(node, to, next)) }
}

export const replication: Feature<RaftNode, ReplicationEvent, Effect> = {
  name: "replication",
  handlers: {
    propose: (node, { command }) => {
      if (node.role !== "leader") return { effects: [{ type: "refused", leader: node.leader }] }
      const log = appendNewCommand(node.log, node.currentTerm, command)
      const accepted: Effect = { type: "accepted", index: lastIndex(log), term: node.currentTerm }
      const idle = Object.keys(node.nextIndex).filter((id) => statusOf(node, id) === "idle")
      return { set: { log, ...mark(node, idle, "due") }, effects: [accepted] }
    },
    heartbeatTimeout: (node) => {
      if (node.role !== "leader") return undefined
      // This includes the followers whose reply is still awaited: their message may have been lost.
      return { set: mark(node, Object.keys(node.nextIndex), "due") }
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
      const last = lastIndex(node.log)
      if (success) {
        if (matchIndex <= match) return undefined
        return {
          set: {
            matchIndex: { ...node.matchIndex, [from]: matchIndex },
            nextIndex: { ...node.nextIndex, [from]: matchIndex + 1 },
            ...mark(node, [from], matchIndex < last ? "due" : "idle"),
          },
        }
      }
      if (next <= match + 1) return undefined
      // Doubles the distance from the end of the log: back by 1, 1, 2, 4, 8 ...
      const guess = backTo(node, next - (last + 1 - next), next, match)
      return { set: { nextIndex: { ...node.nextIndex, [from]: guess }, ...mark(node, [from], "due") } }
    },
  },
  triggers: {
    flush: (node) => {
      if (node.role !== "leader") return undefined
      const due = Object.entries(node.nextIndex).find(([id]) => statusOf(node, id) === "due")
      if (!due) return undefined
      const [to, next] = due
      return {
        set: mark(node, [to], next <= lastIndex(node.log) ? "waiting" : "idle"),
        effects: [sendFrom(node, to, next)],
      }
    },
  },
}

export const step: Step<RaftNode, ReplicationEvent, Effect> = compose(replication)
