import type { Effect, Json, Log, Message, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Action, Moment } from "../../projects/08-testing/contract.ts"
import { lastDifference, lastIndex } from "./log.ts"
import { isProgramNode } from "./program.ts"

/** The entries' terms, in order. Long lists show only the first and last few. */
export function termsOf({ entries }: Pick<Log, "entries">): string {
  const terms = entries.map(({ term }) => String(term))
  if (terms.length > 60) terms.splice(5, terms.length - 15, `… (${String(terms.length - 15)} more) …`)
  return terms.join(" ")
}

/** A short description of a log. */
export function formatLog(log: Log): string {
  const behind = log.base.index === 0 ? "" : ` after base (${String(log.base.index)}, ${String(log.base.term)})`
  return log.entries.length === 0 ? `an empty log${behind}` : `a log with terms ${termsOf(log)}${behind}`
}

/** Describes an action as a sentence, without the full stop. */
export function formatAction(action: Action): string {
  switch (action.type) {
    case "timeout":
      return `${action.server} times out`
    case "heartbeat":
      return `${action.server}'s heartbeat is due`
    case "propose":
      return formatProposal(action.server, action.command)
    case "crash":
      return `${action.server} crashes and restarts`
    case "deliver":
      return `${action.message.to} receives ${formatMessage(action.message)}`
    case "duplicate":
      return `${action.message.to} receives ${formatMessage(action.message)}, and a copy stays in flight`
    case "drop":
      return `${action.message.to} never receives ${formatMessage(action.message)}`
  }
}

/** A program is asked for a snapshot, or given one of its choices, by a command. */
function formatProposal(server: string, command: Json): string {
  if (command === "compact") return `${server} is asked to take a snapshot`
  if (typeof command === "string" && command.startsWith("choose ")) {
    return `On ${server}, ${command.slice("choose ".length)}`
  }
  return `A client proposes ${formatCommand(command)} to ${server}`
}

/** Commands such as x=1 need no quotes, and have none in the lab. */
function formatCommand(command: Json): string {
  return typeof command === "string" && /^[a-z][\w=]*$/i.test(command) ? command : JSON.stringify(command)
}

/** A short description of a message, without its receiver. */
export function formatMessage(message: Message): string {
  const term = `term ${String(message.term)}`
  // A program's message need not carry a term: we only know its sender's.
  const about = "text" in message ? `sent in ${term}; ${String(message.text)}` : `${term}, ${details(message)}`
  return `${nameOf(message)} from ${message.from} (${about})`
}

/** A Raft behind `--program` has its own names for its messages, and describes them itself. */
function nameOf(message: Message): string {
  return "name" in message ? String(message.name) : message.type
}

function details(message: Message): string {
  switch (message.type) {
    case "AppendEntries": {
      const { prevLogIndex, prevLogTerm, entries } = message
      const what = entries.length === 0 ? "no entries" : `entries with terms ${termsOf(message)}`
      return `${what} after ${place(prevLogIndex, prevLogTerm)}`
    }
    case "AppendEntriesResponse":
      return message.success ? `has everything up to ${String(message.matchIndex)}` : "refused"
    case "RequestVote":
      return `its log ends at ${place(message.lastLogIndex, message.lastLogTerm)}`
    case "RequestVoteResponse":
      return message.voteGranted ? "granted" : "refused"
  }
}

function place(index: number, term: number): string {
  return index === 0 ? "index 0" : `entry ${String(index)} of term ${String(term)}`
}

/** Describes what the server did, in enough detail for a reader to follow what happened. */
export function formatReaction({ before, after, effects }: Moment): string {
  const { log, commitIndex, matchIndex } = after
  const learned = Object.entries(matchIndex).filter(
    ([peer, match]) => after.role === "leader" && match > (before.matchIndex[peer] ?? 0),
  )
  const lowered = Object.entries(after.nextIndex).filter(
    ([peer, next]) => before.role === "leader" && after.role === "leader" && next < (before.nextIndex[peer] ?? 0),
  )
  const report = after !== before && isProgramNode(after) ? after.report : undefined
  const said = [
    ...roleChange(before, after),
    ...voteChange(before, after),
    ...(isSameLog(before.log, log) ? [] : [`has ${formatLog(log)}`]),
    ...learned.map(([peer, match]) => `knows that ${peer} has everything up to ${String(match)}`),
    ...lowered.map(([peer, next]) => `moves nextIndex for ${peer} back to ${String(next)}`),
    ...(commitIndex > before.commitIndex ? [`considers everything up to entry ${String(commitIndex)} committed`] : []),
    ...(commitIndex < before.commitIndex
      ? [`lets its commit index fall from ${String(before.commitIndex)} to ${String(commitIndex)}`]
      : []),
    ...(report?.did ?? applying(effects)),
    ...sending(effects),
  ]
  const sentences = [...(said.length === 0 ? [] : [`It ${said.join("; ")}.`]), ...(report?.note ? [report.note] : [])]
  // What a choice changes, the next steps show.
  return sentences.length === 0 && report?.call !== "choose" ? "Nothing changes." : sentences.join(" ")
}

function applying(effects: readonly Effect[]): readonly string[] {
  const commands = effects.flatMap((effect) =>
    effect.type === "apply" && effect.entry.command !== null ? [formatCommand(effect.entry.command)] : [],
  )
  return commands.length === 0 ? [] : [`applies ${commands.join(", ")}`]
}

/** By value: a step may return a copy, as it always does in another language. */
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
    case "follower":
      return [
        `${isNewTerm ? "enters" : "is a follower in"} ${term}${before.role === "leader" ? " and no longer leads" : ""}`,
      ]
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
function sending(effects: readonly Effect[]): readonly string[] {
  const receivers = new Map<string, string[]>()
  for (const effect of effects) {
    if (effect.type !== "send") continue
    const type = nameOf(effect.message)
    const { to } = effect.message
    receivers.set(type, [...(receivers.get(type) ?? []), to])
  }
  return [...receivers].map(([type, to]) => `sends ${type} to ${[...new Set(to)].join(", ")}`)
}
