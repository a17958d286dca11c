/** Turns an adapter's replies into the states and effects that the tools understand. */

import type { Effect, Entry, Json, Log, Message, RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { noReport, type ProgramNode } from "./program-node.ts"
import { AdapterError, type Call, type MessageType, type Reply } from "./protocol.ts"
import { isNewServer, type WholeLog } from "./whole-log.ts"

export function blankNode(id: ServerId, voters: readonly ServerId[]): ProgramNode {
  const log = { base: { index: 0, term: 0 }, entries: [] }
  const unseen = { oldVoters: [], votesGranted: [], nextIndex: {}, matchIndex: {} }
  const state = { currentTerm: 0, votedFor: null, leader: null, log, commitIndex: 0, lastApplied: 0 }
  const more = { snapshotIndex: 0, hasSnapshots: false, canSnapshot: false, choices: [], report: noReport }
  return { id, voters, role: "follower", ...state, ...unseen, ...more }
}

export interface Observed {
  readonly node: ProgramNode
  /** The entries at the end of the log that were not there before. */
  readonly added: readonly Entry[]
}

/** @param event  `null` for a start  @throws AdapterError */
export function observe(
  before: ProgramNode,
  event: RaftEvent | null,
  request: Call,
  reply: Reply,
  { log, added }: WholeLog,
): Observed {
  const { role, term, commit } = reply
  requireConsistent(before, request, reply, log)
  const snapshotIndex = reply.base?.index ?? 0
  // Some Rafts learn of a commit before they have the entry, and some count from 0 again after a restart.
  const commitIndex = Math.max(snapshotIndex, Math.min(commit, log.entries.length))
  // The tools apply what is committed. This never goes down, even where a Raft lets its commit index do so.
  const lastApplied = event === null ? 0 : Math.max(before.lastApplied, commitIndex)
  const known = term === before.currentTerm && before.leader !== before.id ? before.leader : null
  const leader = role === "leader" ? before.id : isFromLeader(event, term) ? event.from : known
  const votedFor = reply.vote === "" ? null : (reply.vote ?? null)
  const choices = reply.choices ?? before.choices
  const state = { role, leader, currentTerm: term, votedFor, log, commitIndex, lastApplied, snapshotIndex, choices }
  return { node: { ...before, ...state, hasSnapshots: Boolean(reply.base) }, added }
}

const fromLeaders: readonly string[] = ["AppendEntries", "InstallSnapshot"] satisfies MessageType[]

export const isFromLeader = (event: RaftEvent | null, term: number): event is Message =>
  event !== null && "term" in event && event.term === term && fromLeaders.includes(event.type)

/** Finds the adapter's mistakes that would otherwise look like the Raft's, or would hide them. */
function requireConsistent({ voters }: RaftNode, request: Call, reply: Reply, log: Log): void {
  const fault = (what: string, advice: string): AdapterError => new AdapterError(JSON.stringify(request), what, advice)
  const unknown = reply.send?.find(({ to }) => !voters.includes(to))?.to
  if (unknown !== undefined) throw fault(`sends to ${JSON.stringify(unknown)}`, `Use the ids ${voters.join(", ")}.`)
  if (reply.vote && !voters.includes(reply.vote))
    throw fault(`reports a vote for ${JSON.stringify(reply.vote)}`, `Use the ids ${voters.join(", ")}, or null.`)
  if (request.call !== "start") return
  if (reply.send?.length) throw fault("sends at the start", "Send these messages with the next reply.")
  if (reply.commit > log.entries.length && isNewServer(request)) {
    const what = `says that a new server has committed ${reply.commit} entries, but shows ${log.entries.length}`
    throw fault(what, "If the log starts with a snapshot, report its `base`.")
  }
}

/** What happened to the entries and to a client's command, if one was proposed. */
export function effectsOnLog(
  before: RaftNode,
  proposed: Json | undefined,
  { node, added }: Observed,
): readonly Effect[] {
  const { entries } = node.log
  const applied = entries
    .slice(before.lastApplied, node.lastApplied)
    .map((entry, i): Effect => ({ type: "apply", index: before.lastApplied + 1 + i, entry }))
  if (proposed === undefined) return applied
  const at = added.findIndex(({ command }) => command === proposed)
  if (at === -1) return [{ type: "refused", leader: null }, ...applied]
  return [{ type: "accepted", index: entries.length - added.length + at + 1, term: node.currentTerm }, ...applied]
}
