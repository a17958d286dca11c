/** Formats servers, logs and events for failure messages. */
import type { Json, Log, Message, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import { isEqual, showOnOneLine } from "#suite"
import { server } from "./build.ts"
import { abridged, formatBriefly } from "./changes.ts"
import { termsOf } from "../reference.ts"

const maxCommandLength = 60

export function formatLog(log: Log): string {
  const { base, entries } = log
  const whole = entries.length === 0 ? "empty log" : `log with terms ${termsOf(log)}`
  return base.index === 0 ? whole : `${whole} after a base at index ${base.index}, term ${base.term}`
}

/** Whether a server's voters are n1, n2 and n3, as in most tests. */
export const hasDefaultVoters = ({ voters }: RaftNode): boolean => voters.join() === "n1,n2,n3"

/**
 * Describes a server on one line. Fields that have their default value are left out. All others are shown, since any of
 * them may be the cause of a failure.
 * @param more  further facts. They come before a leader's indexes
 */
export function formatNode(node: RaftNode, more: readonly string[] = []): string {
  const { id, role, currentTerm, votedFor, log, commitIndex, lastApplied, leader } = node
  const { voters, oldVoters, votesGranted, nextIndex, matchIndex } = node
  const hasIndexes = role === "leader" || Object.keys({ ...nextIndex, ...matchIndex }).length > 0
  const hasVotes = role === "candidate" || (role === "follower" && votesGranted.length > 0)
  const defaultVote = role === "leader" ? id : null
  const defaultLeader = role === "leader" ? id : null

  const facts = [`${role} in term ${currentTerm}`, formatLog(log)]
  if (!hasDefaultVoters(node)) facts.push(`voters ${formatIds(voters)}`)
  if (oldVoters.length > 0) facts.push(`oldVoters ${formatIds(oldVoters)}`)
  if (votedFor !== defaultVote) facts.push(`voted for ${votedFor ?? "no one"}`)
  if (leader !== defaultLeader) facts.push(`led by ${leader ?? "no one"}`)
  if (commitIndex > 0) facts.push(`commitIndex ${commitIndex}`)
  if (lastApplied !== commitIndex) facts.push(`lastApplied ${lastApplied}`)
  facts.push(...more)
  if (hasIndexes) facts.push(`nextIndex ${formatBriefly(nextIndex)}, matchIndex ${formatBriefly(matchIndex)}`)
  if (hasVotes) facts.push(`votes from ${formatIds(votesGranted)}`)

  return `${id}: ${facts.join(", ")}`
}

const formatIds = (ids: readonly string[]): string => abridged(ids, String, " ") || "none"

export function formatMessage(message: Message): string {
  return `${message.type} from ${message.from} to ${message.to} (term ${message.term}, ${formatDetails(message)})`
}

function formatDetails(message: Message): string {
  switch (message.type) {
    case "AppendEntries": {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message
      const contents = entries.length === 0 ? "no entries" : `entries with terms ${termsOf(message)}`
      return `prevLogIndex ${prevLogIndex}, prevLogTerm ${prevLogTerm}, ${contents}, leaderCommit ${leaderCommit}`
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

export function formatCommand(command: Json): string {
  const isLongText = typeof command === "string" && command.length > maxCommandLength
  return isLongText ? `a string of ${command.length} characters` : showOnOneLine(command)
}

export function formatEvent(event: RaftEvent): string {
  switch (event.type) {
    case "propose":
      return `propose ${formatCommand(event.command)}`
    case "heartbeatTimeout":
      return "heartbeatTimeout"
    case "electionTimeout":
      return "electionTimeout"
    default:
      return formatMessage(event)
  }
}

/** `votesGranted` is a set, so its order must not matter in a comparison. */
export const withSortedVotes = (node: RaftNode): RaftNode => ({ ...node, votesGranted: node.votesGranted.toSorted() })

/** Returns only the fields in which two states differ, to keep failure messages short. */
export function differing(
  got: RaftNode,
  expected: RaftNode,
  ignored: readonly string[] = [],
): { readonly got: Partial<RaftNode>; readonly expected: Partial<RaftNode> } {
  const fields = Object.keys(server("n1")) as readonly (keyof RaftNode)[]
  const sortedGot = withSortedVotes(got)
  const sortedExpected = withSortedVotes(expected)
  const different = fields
    .filter((name) => !ignored.includes(name))
    .filter((name) => !isEqual(sortedGot[name], sortedExpected[name]))

  const pickDifferent = (node: RaftNode): Partial<RaftNode> =>
    Object.fromEntries(different.map((name) => [name, node[name]]))
  return { got: pickDifferent(got), expected: pickDifferent(expected) }
}

/** Describes one step: the server and the event it receives. */
export function formatStep(node: RaftNode, event: RaftEvent): string {
  return `${formatNode(node)}\nit receives ${formatEventAt(node, event)}`
}

/**
 * Describes an event as a server receives it. If the sender is not among that server's voters, the text says so. A
 * reader could miss that otherwise, because `formatNode` leaves out the default voters.
 */
export function formatEventAt({ voters, oldVoters }: RaftNode, event: RaftEvent): string {
  const isUnknownSender = "from" in event && ![...voters, ...oldVoters].includes(event.from)
  return formatEvent(event) + (isUnknownSender ? `; ${event.from} is not in its voters, ${formatIds(voters)}` : "")
}
