// Describes actions, messages and steps in English, for `explain`.

import type { Effect, Json, Log, Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Action, Transition } from "../../../projects/08-testing/contract.ts"
import type { Wording } from "../../../projects/08-testing/given/extensions.ts"
import { formatLog, termsOf } from "../format.ts"
import { lastDifference, lastIndex } from "../log.ts"

/** Describes an action as a sentence, without the full stop. */
export function formatAction(action: Action, wording: Wording = {}): string {
  switch (action.type) {
    case "timeout":
      return `${action.server} times out`
    case "heartbeat":
      return `${action.server}'s heartbeat is due`
    case "propose": {
      const { server, command } = action
      return wording.proposal?.(server, command) ?? `A client proposes ${formatCommand(command)} to ${server}`
    }
    case "crash":
      return `${action.server} crashes and restarts`
    case "deliver":
      return `${action.message.to} receives ${formatMessage(action.message, wording)}`
    case "duplicate":
      return `${action.message.to} receives ${formatMessage(action.message, wording)}, and a copy stays in flight`
    case "drop":
      return `${action.message.to} never receives ${formatMessage(action.message, wording)}`
  }
}

/** Commands such as x=1 need no quotes, and have none in the lab. */
function formatCommand(command: Json): string {
  return typeof command === "string" && /^[a-z][\w=]*$/i.test(command) ? command : JSON.stringify(command)
}

/** A short description of a message, without its receiver. */
export function formatMessage(message: Message, wording: Wording = {}): string {
  const name = wording.messageName?.(message) ?? message.type
  const about = wording.messageDetails?.(message) ?? `term ${String(message.term)}, ${details(message)}`
  return `${name} from ${message.from} (${about})`
}

function details(message: Message): string {
  switch (message.type) {
    case "AppendEntries": {
      const { prevLogIndex, prevLogTerm, entries } = message
      const what = entries.length === 0 ? "no entries" : `entries with terms ${termsOf(message)}`
      return `${what} after ${formatPosition(prevLogIndex, prevLogTerm)}`
    }
    case "AppendEntriesResponse":
      return message.success ? `has everything up to ${String(message.matchIndex)}` : "refused"
    case "RequestVote":
      return `its log ends at ${formatPosition(message.lastLogIndex, message.lastLogTerm)}`
    case "RequestVoteResponse":
      return message.voteGranted ? "granted" : "refused"
  }
}

function formatPosition(index: number, term: number): string {
  return index === 0 ? "index 0" : `entry ${String(index)} of term ${String(term)}`
}

/** Describes what the server did, in enough detail for a reader to follow what happened. */
export function formatReaction(transition: Transition, wording: Wording = {}): string {
  const { before, after, effects } = transition
  const clauses = [
    ...roleChange(before, after),
    ...voteChange(before, after),
    ...logChange(before, after),
    ...progressChange(before, after),
    ...commitChange(before, after),
    ...(wording.applied?.(transition) ?? applying(effects)),
    ...sending(effects, wording),
  ]

  const remark = wording.remark?.(transition)
  if (clauses.length === 0) return remark ?? "Nothing changes."

  const sentence = `It ${clauses.join("; ")}.`
  return remark ? `${sentence} ${remark}` : sentence
}

// The functions below return clauses that complete "It …", or none if there is nothing to say.

function logChange(before: RaftNode, after: RaftNode): readonly string[] {
  return isSameLog(before.log, after.log) ? [] : [`has ${formatLog(after.log)}`]
}

/** What a leader has learned about its followers. */
function progressChange(before: RaftNode, after: RaftNode): readonly string[] {
  if (after.role !== "leader") return []

  const clauses: string[] = []
  for (const [peer, match] of Object.entries(after.matchIndex)) {
    if (match > (before.matchIndex[peer] ?? 0)) clauses.push(`knows that ${peer} has everything up to ${String(match)}`)
  }
  for (const [peer, next] of Object.entries(after.nextIndex)) {
    const movesBack = before.role === "leader" && next < (before.nextIndex[peer] ?? 0)
    if (movesBack) clauses.push(`moves nextIndex for ${peer} back to ${String(next)}`)
  }
  return clauses
}

function commitChange(before: RaftNode, { commitIndex }: RaftNode): readonly string[] {
  if (commitIndex > before.commitIndex) return [`considers everything up to entry ${String(commitIndex)} committed`]
  if (commitIndex < before.commitIndex) {
    return [`lets its commit index fall from ${String(before.commitIndex)} to ${String(commitIndex)}`]
  }
  return []
}

function applying(effects: readonly Effect[]): readonly string[] {
  const commands: string[] = []
  for (const effect of effects) {
    if (effect.type === "apply" && effect.entry.command !== null) commands.push(formatCommand(effect.entry.command))
  }
  return commands.length === 0 ? [] : [`applies ${commands.join(", ")}`]
}

/** Compares by value, because a step may return a copy of the log. */
function isSameLog(a: Log, b: Log): boolean {
  return a.base.index === b.base.index && lastIndex(a) === lastIndex(b) && lastDifference(a, b, lastIndex(a)) === null
}

function roleChange(before: RaftNode, { role, currentTerm }: RaftNode): readonly string[] {
  const term = `term ${String(currentTerm)}`
  const isNewTerm = currentTerm !== before.currentTerm
  if (!isNewTerm && role === before.role) return []

  switch (role) {
    case "candidate":
      return [`starts an election in ${term}`]
    case "leader":
      return [`leads ${term}`]
    case "follower": {
      const clause = isNewTerm ? `enters ${term}` : `is a follower in ${term}`
      return [before.role === "leader" ? `${clause} and no longer leads` : clause]
    }
  }
}

function voteChange(before: RaftNode, after: RaftNode): readonly string[] {
  const { votedFor, votesGranted, id, role } = after
  const isNew = votedFor !== before.votedFor || after.currentTerm !== before.currentTerm
  if (votedFor !== null && votedFor !== id && isNew) return [`votes for ${votedFor}`]
  if (votedFor === null && before.votedFor !== null && after.currentTerm <= before.currentTerm) {
    return [`forgets its vote for ${before.votedFor}`]
  }

  const grown = role === "candidate" && before.role === "candidate" && votesGranted.length > before.votesGranted.length
  return grown ? [`has votes from ${votesGranted.join(", ")}`] : []
}

/** Describes the messages that the server sends, grouped by type. */
function sending(effects: readonly Effect[], wording: Wording): readonly string[] {
  const receivers = new Map<string, string[]>()
  for (const effect of effects) {
    if (effect.type !== "send") continue
    const type = wording.messageName?.(effect.message) ?? effect.message.type
    const { to } = effect.message
    receivers.set(type, [...(receivers.get(type) ?? []), to])
  }
  return [...receivers].map(([type, to]) => `sends ${type} to ${[...new Set(to)].join(", ")}`)
}
