/** Turns an adapter's replies into the states and effects that the tools understand. */

import type { Effect, Entry, Json, Log, Message, RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { clip } from "../../lib/text/style.ts"
import type { Commands } from "./commands.ts"
import { AdapterError, type Reply } from "./protocol.ts"

/** A program's message. It has a type, a sender, a receiver and a term like ours, but none of the other fields. */
export type OpaqueMessage = Pick<Message, "type" | "from" | "to" | "term"> & {
  readonly name: string
  readonly text: string
  readonly body: unknown
  /** With `--ordered`: counts the messages from one server to another. */
  readonly serial?: number
}

export function blankNode(id: ServerId, voters: readonly ServerId[]): RaftNode {
  const log = { base: { index: 0, term: 0 }, entries: [] }
  const unseen = { oldVoters: [], votesGranted: [], nextIndex: {}, matchIndex: {} }
  const state = { currentTerm: 0, votedFor: null, leader: null, log, commitIndex: 0, lastApplied: 0 }
  return { id, voters, role: "follower", ...state, ...unseen }
}

export interface Observed {
  readonly node: RaftNode
  /** The entries at the end of the log that were not there before. */
  readonly added: readonly Entry[]
}

/** @param event  `null` for a start  @throws AdapterError */
export function observe(
  before: RaftNode,
  event: RaftEvent | null,
  call: string,
  reply: Reply,
  commands: Commands,
): Observed {
  const { role, term, commit } = reply
  const { log, added } = nextLog(before.log, call, reply, commands)
  requireConsistent(before, event === null, call, reply, log)
  const commitIndex = Math.min(commit, log.entries.length) // some Rafts learn of a commit before they have the entry
  // The tools apply what is committed. This never goes down, even where a Raft lets its commit index do so.
  const lastApplied = event === null ? 0 : Math.max(before.lastApplied, commitIndex)
  const known = term === before.currentTerm && before.leader !== before.id ? before.leader : null
  const leader = role === "leader" ? before.id : isFromLeader(event, term) ? event.from : known
  const votedFor = reply.vote ?? null
  return { node: { ...before, role, leader, currentTerm: term, votedFor, log, commitIndex, lastApplied }, added }
}

export const isFromLeader = (event: RaftEvent | null, term: number): event is Message =>
  event?.type === "AppendEntries" && event.term === term

/** Returns the same log if nothing has changed, which lets the tools skip most checks. */
function nextLog(
  log: Log,
  call: string,
  reply: Reply,
  commands: Commands,
): { readonly log: Log; readonly added: readonly Entry[] } {
  const [keep, rest, old] = [reply.keep ?? 0, reply.log ?? [], log.entries]
  if (keep > old.length) {
    const what = `keeps ${keep} entries, but has shown only ${old.length} since the server started`
    throw new AdapterError(call, what, "After `start`, show the whole log.")
  }
  const differs = rest.findIndex(
    ([term, text], i) => old[keep + i]?.term !== term || old[keep + i]?.command !== commands.decode(text),
  )
  const same = differs === -1 ? rest.length : differs
  const added = rest.slice(same).map(([term, text]) => {
    const command = commands.decode(text)
    if (command !== undefined) return { term, command }
    const what = `shows a command that nobody proposed: ${clip(JSON.stringify(text), 200)}`
    throw new AdapterError(
      call,
      what,
      "In `log`, show each command exactly as it was proposed, and anything else as null.",
    )
  })
  if (added.length === 0 && keep + same === old.length) return { log, added }
  return { log: { ...log, entries: old.slice(0, keep + same).concat(added) }, added }
}

/** Finds the adapter's mistakes that would otherwise look like the Raft's, or would hide them. */
function requireConsistent({ voters }: RaftNode, isStart: boolean, call: string, reply: Reply, log: Log): void {
  const unknown = reply.send?.find(({ to }) => !voters.includes(to))?.to
  if (unknown !== undefined)
    throw new AdapterError(call, `sends to ${JSON.stringify(unknown)}`, `Use the ids ${voters.join(", ")}.`)
  if (reply.vote && !voters.includes(reply.vote))
    throw new AdapterError(
      call,
      `reports a vote for ${JSON.stringify(reply.vote)}`,
      `Use the ids ${voters.join(", ")}.`,
    )
  if (!isStart) return
  if (reply.send?.length) throw new AdapterError(call, "sends at the start", "Send these messages with the next reply.")
  if (reply.commit > log.entries.length && call.includes('"disk":{}')) {
    const what = `says that a new server has committed ${reply.commit} entries, but shows ${log.entries.length}`
    throw new AdapterError(call, what, "If the log starts with a snapshot, list a [term, null] for each entry in it.")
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

export function messagesOf({ id: from, currentTerm: term }: RaftNode, { send }: Reply): readonly OpaqueMessage[] {
  return (send ?? []).map(({ to, type, name, text, body }) => {
    return { type, from, to, term, name: name ?? type, text: text ?? describeBody(body), body }
  })
}

const describeBody = (body: unknown): string =>
  clip(
    typeof body === "string"
      ? body
      : JSON.stringify(body)
          .replace(/^{|}$|"/g, "")
          .replace(/[,:]/g, "$& "),
    160,
  )
