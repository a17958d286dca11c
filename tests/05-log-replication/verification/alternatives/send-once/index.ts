// An alternative solution to project 5, which the suite must accept (see `../../variants.diff`). Its leader does not
// repeat entries that are in flight: a trigger sends each batch once, and moves nextIndex past it.
import { compose, others } from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, termAt } from "#04-the-log"
import type {
  Change,
  Effect,
  Feature,
  Index,
  RaftNode,
  ServerId,
  Step,
} from "../../../../../projects/03-planning/contract.ts"
import type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export type { ReplicationEvent } from "../../../../../projects/05-log-replication/contract.ts"

export const maxEntries = 100

/**
 * Reinitializes nextIndex and matchIndex (Figure 2, "State") and immediately sends the first heartbeats (section 5.2).
 */
export function lead(node: RaftNode): Change<RaftNode, Effect> {
  const leading: RaftNode = {
    ...node,
    role: "leader",
    leader: node.id,
    nextIndex: forAll(others(node), lastIndex(node.log) + 1),
    matchIndex: forAll(others(node), 0),
  }
  return { set: leading, effects: heartbeats(leading) }
}

export const replication: Feature<RaftNode, ReplicationEvent, Effect> = {
  name: "replication",
  handlers: {
    propose: (node, { command }) => {
      if (node.role !== "leader") return { effects: [{ type: "refused", leader: node.leader }] }

      const log = appendNewCommand(node.log, node.currentTerm, command)
      return {
        set: { log },
        effects: [{ type: "accepted", index: lastIndex(log), term: node.currentTerm }],
      }
    },

    heartbeatTimeout: (node) => (node.role === "leader" ? { effects: heartbeats(node) } : undefined),

    AppendEntries: (node, { from, prevLogIndex, prevLogTerm, entries }) => {
      if (node.role === "leader") return undefined // each term has only one leader (section 5.2)

      const { success, log } = appendEntries(node.log, prevLogIndex, prevLogTerm, entries)
      // Do not report the log's last index, because entries after the new ones may come from another leader.
      const matchIndex = success ? prevLogIndex + entries.length : 0
      const answer = { from: node.id, to: from, term: node.currentTerm, success, matchIndex }
      return {
        set: { log, leader: from },
        effects: [{ type: "send", message: { type: "AppendEntriesResponse", ...answer } }],
      }
    },

    AppendEntriesResponse: (node, { from, success, matchIndex }) => {
      const next = node.nextIndex[from]
      // An unknown sender may be named `constructor`, which every object inherits. One `hasOwn` rules that out.
      const match = Object.hasOwn(node.matchIndex, from) ? node.matchIndex[from] : undefined
      if (node.role !== "leader" || next === undefined || match === undefined) return undefined

      if (success) {
        if (matchIndex <= match) return undefined // a stale reply with no new information
        return {
          set: {
            matchIndex: { ...node.matchIndex, [from]: matchIndex },
            nextIndex: { ...node.nextIndex, [from]: Math.max(next, matchIndex + 1) },
          },
        }
      }

      // Once an entry has matched in this term, it cannot stop matching, so this refusal must be stale.
      if (next === match + 1) return undefined

      const back = { ...node, nextIndex: { ...node.nextIndex, [from]: next - 1 } }
      // Retry immediately from the new nextIndex, `next - 1`. If that is matchIndex + 1, `sendNewEntries` does so.
      return { set: back, effects: next - 1 > match + 1 ? [sendEntries(back, from)] : [] }
    },
  },
  triggers: {
    /**
     * Sends new entries to every follower known to have all the earlier ones. `nextIndex` then moves past them, so at
     * most one such batch is in flight per follower. If the batch is lost, the follower refuses a later heartbeat.
     */
    sendNewEntries: (node) => {
      if (node.role !== "leader") return undefined

      const last = lastIndex(node.log)
      // A follower is ready if it has confirmed all before `next`, and entry `next` is not compacted, and exists.
      const ready = Object.entries(node.nextIndex).filter(
        ([peer, next]) => next === (node.matchIndex[peer] ?? 0) + 1 && next > node.log.base.index && next <= last,
      )
      if (ready.length === 0) return undefined

      const newNextIndexes = ready.map(([peer, next]) => [peer, Math.min(next + maxEntries, last + 1)] as const)
      return {
        set: { nextIndex: { ...node.nextIndex, ...Object.fromEntries(newNextIndexes) } },
        effects: ready.map(([peer]) => sendEntries(node, peer)),
      }
    },
  },
}

export const step: Step<RaftNode, ReplicationEvent, Effect> = compose(replication)

/** Returns a heartbeat for every server whose log this leader tracks. */
function heartbeats(node: RaftNode): readonly Effect[] {
  return Object.keys(node.nextIndex).map((peer) => sendEntries(node, peer))
}

/**
 * Sends the entries that `peer` probably lacks, with the preceding entry's index and term for the consistency check.
 */
function sendEntries(node: RaftNode, peer: ServerId): Effect {
  const next = node.nextIndex[peer] ?? 1
  const prevLogTerm = termAt(node.log, next - 1)
  if (prevLogTerm === null) return { type: "needSnapshot", to: peer }

  return {
    type: "send",
    message: {
      type: "AppendEntries",
      from: node.id,
      to: peer,
      term: node.currentTerm,
      prevLogIndex: next - 1,
      prevLogTerm,
      entries: entriesFrom(node.log, next, maxEntries),
      leaderCommit: node.commitIndex,
    },
  }
}

function forAll(servers: readonly ServerId[], index: Index): Readonly<Record<ServerId, Index>> {
  return Object.fromEntries(servers.map((server) => [server, index]))
}
