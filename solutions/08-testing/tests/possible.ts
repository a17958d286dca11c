// Decides which states and events can occur in a cluster of correct servers. The tests skip all others, because a
// correct Raft may do anything in an impossible situation.

import type { AppendEntries, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../log.ts"
import { commitmentRules, electionRules, findBreach } from "./figure-2.ts"

/** No correct cluster has these two situations, but some rules of the specs say what a server must do in them. */
export const twoLeaders = "two servers lead in one term"
export const refusalWithIndex = "a refusal has a matchIndex"

const finishing = [...commitmentRules, ...electionRules]

/**
 * Whether a correct server in this state would already have become the leader, or committed or applied more entries. To
 * find out, this checks a step that changes nothing against the rules for elections and commitment.
 */
export const hasWorkLeft = (server: RaftNode): boolean =>
  findBreach(finishing, server, { type: "heartbeatTimeout" }, server, []) !== null

/** Returns the reason why a server in this state never receives this event, or `null` if it can. */
export function whyImpossible(server: RaftNode, event: RaftEvent): string | null {
  const { role, currentTerm, log } = server
  if (role === "candidate" && termAt(log, lastIndex(log)) === currentTerm) {
    return "a candidate has an entry from its own term"
  }

  switch (event.type) {
    case "AppendEntries":
      return whyNotSent(server, event)
    case "AppendEntriesResponse":
      if (!event.success) return event.matchIndex === 0 ? null : refusalWithIndex
      return role === "leader" && event.term === currentTerm && event.matchIndex > lastIndex(log)
        ? "a follower confirms an entry that its leader does not have"
        : null
    case "RequestVote":
      return event.lastLogTerm >= event.term ? "a candidate has an entry from its own term" : null
    default:
      return null
  }
}

/** Returns the reason why no correct leader sends this message to a server in this state, or `null` if one can. */
function whyNotSent(server: RaftNode, message: AppendEntries): string | null {
  const { role, currentTerm, leader, log, commitIndex } = server
  const { term, from, prevLogIndex, prevLogTerm, entries } = message
  if ((entries.at(-1)?.term ?? prevLogTerm) > term) return "a leader has an entry from a later term"
  if (prevLogIndex < log.base.index) return "a message starts below the base, although project 11 trims it to the base"
  if (term < currentTerm) return null
  if (term === currentTerm && role === "leader") return twoLeaders

  // A leader has every committed entry. It also has the whole of a log that ends with an entry from its own term.
  const shared = termAt(log, lastIndex(log)) === term ? lastIndex(log) : commitIndex
  const leadersTerms = [prevLogTerm, ...entries.map((entry) => entry.term)]
  const conflicts = leadersTerms.some((leadersTerm, i) => {
    const index = prevLogIndex + i
    const ownTerm = termAt(log, index)
    return index <= shared && ownTerm !== undefined && ownTerm !== leadersTerm
  })
  if (conflicts) return "a leader lacks an entry that is committed, or that it has sent itself"

  return term === currentTerm && leader !== null && leader !== from ? twoLeaders : null
}
