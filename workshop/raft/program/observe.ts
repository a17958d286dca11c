/** Turns an adapter's replies into the states and effects that the tools understand. */

import type {
  Effect,
  Entry,
  Json,
  Log,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import type { ClusterHistory } from "./cluster.ts"
import { noReport, type ProgramNode } from "./program-node.ts"
import { AdapterError, commandsApplied, type AdapterCall, type MessageType, type Reply } from "./protocol.ts"
import { isNewServer, type WholeLog } from "./whole-log.ts"

export function emptyNode(id: ServerId, voters: readonly ServerId[]): ProgramNode {
  return {
    id,
    voters,
    role: "follower",
    currentTerm: 0,
    votedFor: null,
    leader: null,
    log: { base: { index: 0, term: 0 }, entries: [] },
    commitIndex: 0,
    lastApplied: 0,

    // An adapter does not report these.
    oldVoters: [],
    votesGranted: [],
    nextIndex: {},
    matchIndex: {},

    snapshotIndex: 0,
    snapshotTerm: null,
    hasSnapshots: false,
    canSnapshot: false,
    isStale: false,
    appliedIndex: 0,
    mayAppendLate: false,
    choices: [],
    canCrash: true,
    lastHeard: {},
    report: noReport,
  }
}

export interface ObservedServer {
  readonly node: ProgramNode
  /** The entries at the end of the log that were not there before. */
  readonly added: readonly Entry[]
}

/**
 * Works out a server's state after a call.
 * @param event  `null` for a start
 * @throws AdapterError
 */
export function observe(
  before: ProgramNode,
  event: RaftEvent | null,
  request: AdapterCall,
  reply: Reply,
  { log, added }: WholeLog,
  cluster: ClusterHistory,
): ObservedServer {
  const { role, term, base } = reply
  requireConsistent(before, request, reply, log)

  const snapshotIndex = base?.index ?? 0
  // A snapshot's entries are committed, even if the Raft reports a commit index of 0 after a restart.
  const commitIndex = Math.max(snapshotIndex, countCommitted(before, reply, log, cluster))
  // The tools apply what is committed. `lastApplied` never goes down, even where a Raft lets its commit index do so.
  const lastApplied = event === null ? 0 : Math.max(before.lastApplied, commitIndex)

  const node: ProgramNode = {
    ...before,
    role,
    leader: leaderAfter(before, event, reply),
    currentTerm: term,
    votedFor: reply.vote === "" ? null : (reply.vote ?? null),
    log,
    commitIndex,
    lastApplied,
    snapshotIndex,
    snapshotTerm: base?.term ?? null,
    hasSnapshots: Boolean(base),
    isStale: reply.stale ?? false,
    mayAppendLate: before.mayAppendLate || request.call === "choose",
    choices: reply.choices ?? before.choices,
  }
  return { node, added }
}

/**
 * Infers which server this one takes for the leader, from the messages that it receives. An adapter does not report
 * that.
 */
function leaderAfter(before: RaftNode, event: RaftEvent | null, { role, term }: Reply): ServerId | null {
  if (role === "leader") return before.id
  if (isFromLeader(event, term)) return event.from

  const hasSteppedDown = before.leader === before.id
  return term === before.currentTerm && !hasSteppedDown ? before.leader : null
}

/**
 * Returns how many entries of a server's log count as committed. That is normally the reply's `commit`, but some Rafts
 * report a commit index beyond the end of their log. Their entries may be about to be replaced, so an entry then counts
 * only if it matches what other servers have committed, or if this server applies it.
 */
function countCommitted(
  before: RaftNode,
  reply: Reply,
  { entries }: Log,
  { committed, commands }: ClusterHistory,
): number {
  if (reply.commit <= entries.length) return reply.commit

  let count = Math.min(before.commitIndex, reply.commit)
  while (count < entries.length && entries[count]?.term === committed[count]?.term) count++

  const applied = commandsApplied(reply).map(({ command }) => commands.decode(command))
  const lastApplied = entries.findLastIndex(({ command }) => applied.includes(command)) + 1
  return Math.max(count, lastApplied)
}

const leaderMessageTypes: readonly string[] = ["AppendEntries", "InstallSnapshot"] satisfies MessageType[]

export const isFromLeader = (event: RaftEvent | null, term: number): event is Message =>
  event !== null && "term" in event && event.term === term && leaderMessageTypes.includes(event.type)

/** Finds the adapter's mistakes that would otherwise look like the Raft's, or would hide them. */
function requireConsistent({ voters }: RaftNode, request: AdapterCall, reply: Reply, log: Log): void {
  const fault = (problem: string, advice: string): AdapterError =>
    new AdapterError(JSON.stringify(request), problem, advice)

  const unknown = reply.send?.find(({ to }) => !voters.includes(to))?.to
  if (unknown !== undefined) throw fault(`sends to ${JSON.stringify(unknown)}`, `Use the ids ${voters.join(", ")}.`)
  if (reply.vote && !voters.includes(reply.vote)) {
    throw fault(`reports a vote for ${JSON.stringify(reply.vote)}`, `Use the ids ${voters.join(", ")}, or null.`)
  }

  if (request.call !== "start") return
  if (reply.send?.length) throw fault("sends at the start", "Send these messages with the next reply.")
  if (reply.commit > log.entries.length && isNewServer(request)) {
    const problem = `says that a new server has committed ${reply.commit} entries, but shows ${log.entries.length}`
    throw fault(problem, "If the log starts with a snapshot, report its `base`.")
  }
}

/**
 * Returns the effects that follow from the new state: `accepted` or `refused` if a command was proposed, and `apply`
 * for each newly committed entry.
 */
export function effectsOnLog(
  before: RaftNode,
  proposed: Json | undefined,
  { node, added }: ObservedServer,
): readonly Effect[] {
  const { entries } = node.log
  const applied = entries
    .slice(before.lastApplied, node.lastApplied)
    .map((entry, i): Effect => ({ type: "apply", index: before.lastApplied + 1 + i, entry }))
  if (proposed === undefined) return applied

  const at = added.findIndex(({ command }) => command === proposed)
  const term = added[at]?.term
  if (term === undefined) return [{ type: "refused", leader: null }, ...applied]

  const firstAddedIndex = entries.length - added.length + 1
  return [{ type: "accepted", index: firstAddedIndex + at, term }, ...applied]
}
