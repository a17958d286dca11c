// Decides which states and events can occur in a cluster of correct servers. The tests skip all others, because a
// correct Raft may do anything in an impossible situation.

import type { AppendEntries, Index, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { lastIndex } from "../../08-testing/log.ts"
import { commitmentRules, electionRules, findBreach } from "../figure-2/index.ts"
import { canAgreeUpTo, canCoexist, hasRisingTerms, lastTerm } from "../../08-testing/optional/tests/possible-logs.ts"

/** No correct cluster has these two situations, but some rules of the specs say what a server must do in them. */
export const twoLeaders = "two servers lead in one term"
export const refusalWithIndex = "a refusal has a matchIndex"

const breaksLogMatching = "two logs break Log Matching"

const finishing = [...commitmentRules, ...electionRules]

/**
 * Whether a correct server in this state would already have become the leader, or committed or applied more entries. To
 * find out, this checks a step that changes nothing against the rules for elections and commitment.
 */
export const hasWorkLeft = (server: RaftNode): boolean =>
  findBreach(finishing, server, { type: "heartbeatTimeout" }, server, []) !== null

/** Returns the reason why a server in this state never receives this event, or `null` if it can. */
export function whyImpossible(server: RaftNode, event: RaftEvent): string | null {
  return whyUnreachable(server) ?? whyNotReceived(server, event)
}

/** Returns the reason why no correct server is ever in this state, or `null` if one can be. */
function whyUnreachable(server: RaftNode): string | null {
  const { role, currentTerm, log, commitIndex, lastApplied } = server
  if (!hasRisingTerms(log) || lastTerm(log) > currentTerm) return "a log's terms decrease, or exceed currentTerm"
  if (role === "candidate" && lastTerm(log) === currentTerm) return "a candidate has an entry from its own term"
  if (lastApplied < log.base.index) return "a server has discarded an entry that it has not applied"
  if (commitIndex < lastApplied || commitIndex > lastIndex(log)) return "commitIndex is outside the log"
  if (role !== "leader") return null

  const isInOrder = ([peer, next]: readonly [ServerId, Index]) =>
    (server.matchIndex[peer] ?? 0) < next && next <= lastIndex(log) + 1
  return Object.entries(server.nextIndex).every(isInOrder) ? null : "a nextIndex is outside the leader's log"
}

function whyNotReceived(server: RaftNode, event: RaftEvent): string | null {
  const { role, currentTerm, log } = server
  switch (event.type) {
    case "AppendEntries":
      return whyNotSent(server, event)
    case "AppendEntriesResponse":
      if (!event.success) return event.matchIndex === 0 ? null : refusalWithIndex
      return role === "leader" && event.term === currentTerm && event.matchIndex > lastIndex(log)
        ? "a follower confirms an entry that its leader does not have"
        : null
    case "RequestVote": {
      if (event.lastLogTerm >= event.term) return "a candidate has an entry from its own term"
      const endOfLog = { base: { index: event.lastLogIndex, term: event.lastLogTerm }, entries: [] }
      return canCoexist(log, endOfLog) ? null : breaksLogMatching
    }
    default:
      return null
  }
}

/** Returns the reason why no correct leader sends this message to a server in this state, or `null` if one can. */
function whyNotSent(server: RaftNode, message: AppendEntries): string | null {
  const { role, currentTerm, leader, log, commitIndex } = server
  const { term, from, prevLogIndex, prevLogTerm, entries } = message

  // A message shows a part of its sender's log, just as a compacted log does.
  const leadersLog = { base: { index: prevLogIndex, term: prevLogTerm }, entries }
  if (lastTerm(leadersLog) > term) return "a leader has an entry from a later term"
  if (prevLogIndex < log.base.index) return "a message starts below the base, although project 11 trims it to the base"
  if (term === currentTerm && role === "leader") return twoLeaders
  if (!canCoexist(log, leadersLog)) return breaksLogMatching
  if (term < currentTerm) return null

  // A leader has every committed entry. It also has the whole of a log that ends with an entry from its own term.
  const shared = lastTerm(log) === term ? lastIndex(log) : commitIndex
  if (!canAgreeUpTo(log, leadersLog, shared)) return "a leader lacks an entry that is committed, or that it has sent"

  return term === currentTerm && leader !== null && leader !== from ? twoLeaders : null
}
