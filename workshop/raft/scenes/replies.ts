/**
 * Why a server says yes or no. A reply carries no reason, so the reason comes from the request and the server's state.
 */
import type { Entry, Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { entryAt, lastIndex, lastTerm } from "./replay.ts"
import type { AnyMessage } from "./scene.ts"

export type RaftRequest = Extract<Message, { type: "RequestVote" | "AppendEntries" }>
type RequestVote = Extract<RaftRequest, { type: "RequestVote" }>

export function entryName({ command }: Entry): string {
  if (typeof command === "string") return command
  return command === null ? "a no-op entry" : "a list of members"
}

export const entryNames = (entries: readonly Entry[]): string => formatList(entries.map(entryName))

interface RefusalReason {
  readonly kind: "term" | "second vote" | "log" | "other entry" | "missing entry"
  /** A clause in which "it" is the server. */
  readonly why: string
}

/**
 * Why a server should refuse a request, if it should. That is a fact about the server's state, so it is true of a
 * flawed Raft too.
 */
export function refusalReasonOf(node: RaftNode, request: AnyMessage): RefusalReason | null {
  if (request.term < node.currentTerm) {
    return { kind: "term", why: `it is in term ${node.currentTerm}, and the message is from term ${request.term}` }
  }
  if (request.type === "RequestVote") return reasonToRefuseVote(node, request)
  if (request.type === "AppendEntries" && request.prevLogIndex > lastIndex(node.log)) {
    return { kind: "missing entry", why: `it has no entry ${request.prevLogIndex}, which the message expects` }
  }

  const why = describeMismatch(node, request)
  return why === null ? null : { kind: "other entry", why }
}

/** If the entry before the new ones is not the leader's, says so in a clause. */
export function describeMismatch({ log }: RaftNode, request: AnyMessage): string | null {
  if (request.type !== "AppendEntries") return null

  const { from, prevLogIndex, prevLogTerm } = request
  const isAtBase = prevLogIndex > 0 && prevLogIndex === log.base.index
  const previous = isAtBase ? log.base : entryAt(log, prevLogIndex)
  if (!previous || previous.term === prevLogTerm) return null
  return `its entry ${prevLogIndex} is from term ${previous.term}, and ${from}'s is from term ${prevLogTerm}`
}

function reasonToRefuseVote(node: RaftNode, request: RequestVote): RefusalReason | null {
  const { id, currentTerm, votedFor, log } = node
  const { from, term, lastLogIndex, lastLogTerm } = request
  if (term === currentTerm && votedFor !== null && votedFor !== from) {
    return {
      kind: "second vote",
      why: `it has already voted for ${votedFor === id ? "itself" : votedFor} in term ${term}`,
    }
  }

  const isLonger = lastIndex(log) > lastLogIndex
  const isLater = lastTerm(log) > lastLogTerm
  if (lastLogIndex === 0 && log.entries.length > 0) {
    return { kind: "log", why: `it has ${entryNames(log.entries)}, and ${from}'s log is empty` }
  }
  if (isLonger) {
    return { kind: "log", why: `its log is longer than ${from}'s${isLater ? ", and ends in a later term" : ""}` }
  }
  return isLater ? { kind: "log", why: describeLastTerms(node, request) } : null
}

const describeLastTerms = ({ log }: RaftNode, { from, lastLogTerm }: RequestVote): string =>
  `its last entry is from term ${lastTerm(log)}, and ${from}'s is from term ${lastLogTerm}`

interface ExpectedReply {
  readonly accepts: boolean
  /** A clause in which "it" is the server. */
  readonly why: string
}

const accept = (why: string): ExpectedReply => ({ accepts: true, why })
const refuse = (why: string): ExpectedReply => ({ accepts: false, why })

/** Returns the reply that Figure 2 requires for a request, and the reason. */
export function expectedReply(request: RaftRequest, node: RaftNode): ExpectedReply {
  const reason = refusalReasonOf(node, request)
  if (reason && reason.kind !== "log") return refuse(reason.why)

  const { log } = node
  if (request.type === "AppendEntries") {
    const { prevLogIndex, prevLogTerm } = request
    if (prevLogIndex < log.base.index) return accept(`it has a snapshot up to entry ${log.base.index}`)
    if (prevLogIndex === 0) return accept("the message starts at the beginning of the log")
    return accept(`its entry ${prevLogIndex} is from term ${prevLogTerm}, as the message expects`)
  }

  const compareLogs = (how: string): string => `${request.from}'s log is ${how} up to date`
  // Length counts only between logs that end in the same term.
  if (lastIndex(log) > 0 && request.lastLogTerm > lastTerm(log)) {
    return accept(`${describeLastTerms(node, request)}, so ${compareLogs("more")}`)
  }
  if (request.lastLogIndex > 0 && request.lastLogTerm < lastTerm(log)) {
    return refuse(`${describeLastTerms(node, request)}, so ${compareLogs("less")}`)
  }
  if (reason) return refuse(`${reason.why}, so ${compareLogs("less")}`)
  if (request.lastLogIndex > lastIndex(log)) return accept(`its log is shorter, so ${compareLogs("more")}`)
  return accept(compareLogs("just as"))
}
