import type { Log, Message, RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import { show } from "#suite"
import { server } from "./build.ts"
import { termsOf } from "./reference.ts"

/** Formats servers, logs and events for failure messages. */

export function formatLog(log: Log): string {
  const { base, entries } = log
  const whole = entries.length === 0 ? "empty log" : `log with terms ${termsOf(log)}`
  return base.index === 0 ? whole : `${whole} after base (${base.index}, ${base.term})`
}

export function formatNode(node: RaftNode): string {
  const { id, role, currentTerm, votedFor, log, commitIndex, leader } = node
  const facts = [
    `${role} in term ${currentTerm}`,
    formatLog(log),
    ...(votedFor === null ? [] : [`voted for ${votedFor}`]),
    ...(leader === null || leader === id ? [] : [`led by ${leader}`]),
    ...(commitIndex === 0 ? [] : [`commitIndex ${commitIndex}`]),
    ...(role === "leader" ? [`nextIndex ${show(node.nextIndex)}`, `matchIndex ${show(node.matchIndex)}`] : []),
    ...(role === "candidate" ? [`votes from ${node.votesGranted.join(", ")}`] : []),
  ]
  return `${id}: ${facts.join(", ")}`
}

export function formatMessage(message: Message): string {
  return `${message.type} from ${message.from} to ${message.to} (term ${message.term}, ${details(message)})`
}

function details(message: Message): string {
  switch (message.type) {
    case "AppendEntries": {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message
      const what = entries.length === 0 ? "no entries" : `entries with terms ${termsOf(message)}`
      return `prevLogIndex ${prevLogIndex}, prevLogTerm ${prevLogTerm}, ${what}, leaderCommit ${leaderCommit}`
    }
    case "AppendEntriesResponse":
      return message.success ? `success, matchIndex ${message.matchIndex}` : "refused"
    case "RequestVote":
      return `lastLogIndex ${message.lastLogIndex}, lastLogTerm ${message.lastLogTerm}`
    case "RequestVoteResponse":
      return message.voteGranted ? "granted" : "refused"
  }
}

export function formatEvent(event: RaftEvent): string {
  switch (event.type) {
    case "propose":
      return `propose ${show(event.command)}`
    case "heartbeatTimeout":
      return "heartbeatTimeout"
    case "electionTimeout":
      return "electionTimeout"
    default:
      return formatMessage(event)
  }
}

/** Returns only the fields in which two states differ, to keep failure messages short. Fields in `free` are ignored. */
export function differing(
  got: RaftNode,
  expected: RaftNode,
  free: readonly string[] = [],
): { readonly got: Partial<RaftNode>; readonly expected: Partial<RaftNode> } {
  const names = (Object.keys(server("n1")) as readonly (keyof RaftNode)[]).filter(
    (name) => !free.includes(name) && JSON.stringify(got[name]) !== JSON.stringify(expected[name]),
  )
  const only = (node: RaftNode): Partial<RaftNode> => Object.fromEntries(names.map((name) => [name, node[name]]))
  return { got: only(got), expected: only(expected) }
}

/** Describes one step: the server and the event it receives. */
export function formatStep(node: RaftNode, event: RaftEvent): string {
  return `${formatNode(node)}\nit receives ${formatEvent(event)}`
}

/** Lists the parts of the student's features that acted in a step, to help locate a bug or a missing rule. */
export function formatActed(because: unknown): string {
  if (!Array.isArray(because) || because.length === 0) return ""
  return `; these parts of your code acted, in this order: ${because.slice(0, 12).join(", ")}${because.length > 12 ? ", …" : ""}`
}
