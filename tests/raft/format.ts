import type { Log, Message, RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import { show, showOnOneLine } from "#suite"
import { server } from "./build.ts"
import { termsOf } from "./reference.ts"

/** Formats servers, logs and events for failure messages. */

export function formatLog(log: Log): string {
  const { base, entries } = log
  const whole = entries.length === 0 ? "empty log" : `log with terms ${termsOf(log)}`
  return base.index === 0 ? whole : `${whole} after a base at index ${base.index}, term ${base.term}`
}

/** Whether a server is one of the cluster of three that most checks use. */
export const hasUsualVoters = ({ voters }: RaftNode): boolean => voters.join() === "n1,n2,n3"

/**
 * Describes a server. A field is left out only if it has its usual value, since any other may be the cause of a
 * failure.
 */
export function formatNode(node: RaftNode): string {
  const { id, role, currentTerm, votedFor, log, commitIndex, lastApplied, leader } = node
  const { voters, oldVoters, votesGranted, nextIndex, matchIndex } = node
  const hasIndexes = role === "leader" || Object.keys({ ...nextIndex, ...matchIndex }).length > 0
  const facts = [
    `${role} in term ${currentTerm}`,
    formatLog(log),
    !hasUsualVoters(node) && `voters ${formatIds(voters)}`,
    oldVoters.length > 0 && `oldVoters ${formatIds(oldVoters)}`,
    votedFor !== null && `voted for ${votedFor}`,
    leader !== (role === "leader" ? id : null) && `led by ${leader ?? "no one"}`,
    commitIndex > 0 && `commitIndex ${commitIndex}`,
    lastApplied !== commitIndex && `lastApplied ${lastApplied}`,
    hasIndexes && `nextIndex ${showOnOneLine(nextIndex)}, matchIndex ${showOnOneLine(matchIndex)}`,
    (role === "candidate" || (role === "follower" && votesGranted.length > 0)) &&
      `votes from ${formatIds(votesGranted)}`,
  ]
  return `${id}: ${facts.filter((fact) => fact !== false).join(", ")}`
}

const formatIds = (ids: readonly string[]): string => ids.join(" ") || "none"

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
      if (!message.success && message.matchIndex === 0) return "refused"
      return `${message.success ? "success" : "refused"}, matchIndex ${message.matchIndex}`
    case "RequestVote":
      return `lastLogIndex ${message.lastLogIndex}, lastLogTerm ${message.lastLogTerm}`
    case "RequestVoteResponse":
      return message.voteGranted ? "granted" : "refused"
  }
}

export function formatEvent(event: RaftEvent): string {
  switch (event.type) {
    case "propose":
      return typeof event.command === "string" && event.command.length > 60
        ? `propose a string of ${event.command.length} characters`
        : `propose ${show(event.command)}`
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
  return `${formatNode(node)}\nit receives ${formatEventAt(node, event)}`
}

/** The usual voters are left out of a server's description, so a sender that is not one of them is pointed out. */
export function formatEventAt({ voters, oldVoters }: RaftNode, event: RaftEvent): string {
  const isStranger = "from" in event && ![...voters, ...oldVoters].includes(event.from)
  return formatEvent(event) + (isStranger ? `; ${event.from} is not in its voters, ${formatIds(voters)}` : "")
}

/**
 * Lists the parts that acted in a step, to help locate a bug or a missing rule. Those of earlier projects may be ours.
 */
export function formatActed(because: unknown, event?: RaftEvent): string {
  if (!Array.isArray(because) || because.length === 0) return ""
  // A guard may have stopped it.
  const isHandled = !event || because.some((part) => String(part).endsWith(`.${event.type}`))
  const parts = `${because.slice(0, 12).join(", ")}${because.length > 12 ? ", …" : ""}`
  return `; these parts acted, in this order: ${parts}${isHandled ? "" : "; no handler did"}`
}
