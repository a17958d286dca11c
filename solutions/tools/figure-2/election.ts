// Checks a step against the rules for terms and elections (sections 5.1, 5.2 and 5.4.1). The numbers passed to `breach`
// and its helpers are those of the rules in project 7's spec. `observe.ts` explains `during` and the other fields of a
// step.

import { isDeepStrictEqual as same } from "node:util"
import type { RaftNode, RequestVote, ServerId } from "../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../../08-testing/log.ts"
import { others, type Observed } from "./observe.ts"
import { breachIn, formatSent, receivers, sent, type Breach, type Rule } from "./rule.ts"

const breach = breachIn(7)

export const electionRules: readonly Rule[] = [
  changesTerm,
  changesRole,
  answersCandidate,
  recordsVote,
  requestsVotes,
  resetsTimer,
]

const isFromNewerTerm = ({ before, during }: Observed): boolean => during.currentTerm > before.currentTerm

/** Only an election or a message from a newer term changes the term. */
function changesTerm(step: Observed): Breach | null {
  const { during, after, startsElection } = step
  const term = during.currentTerm + (startsElection ? 1 : 0)
  if (after.currentTerm === term) return null

  const differs = (rule: number): Breach =>
    breach([rule], `currentTerm ${String(term)}`, `currentTerm ${String(after.currentTerm)}`)
  if (isFromNewerTerm(step)) return differs(1)
  if (startsElection) return differs(5)
  return differs(step.event?.type === "electionTimeout" ? 7 : 20)
}

/** A timeout makes a candidate, a majority makes a leader, and a leader's message makes a follower. */
function changesRole(step: Observed): Breach | null {
  const { during, event, after, startsElection, wins, fromLeader } = step
  const compare = (rules: readonly number[], role: RaftNode["role"]): Breach | null =>
    after.role === role ? null : breach(rules, `role ${role}`, `role ${after.role}`)

  const refused = event?.type === "RequestVoteResponse" && !event.voteGranted
  // A candidate may give up after a refusal.
  if (refused && during.role === "candidate" && after.role === "follower") return null

  const hasOldVotes = startsElection && after.votesGranted.length > 1
  if (hasOldVotes) return breach([5], `votes from ${after.id} only`, `votes from ${after.votesGranted.join(" ")}`)

  if (isFromNewerTerm(step)) return compare([1], "follower")
  if (during.role === "leader") return compare([19], "leader")
  if (wins) return compare([10], "leader")
  if (fromLeader) return compare([18], "follower")
  if (startsElection) return compare(after.role === "leader" ? [10] : [5], "candidate")
  return compare(after.role === "leader" ? [9, 10] : [1, 18], during.role) // the rules for winning, or for yielding
}

/** Whether the event is a request that the server must grant. */
function mustGrant({ during, event }: Observed): boolean {
  return event?.type === "RequestVote" && isFreeFor(event, during) && isUpToDate(event, during)
}

/** A server votes once per term, and only for a log at least as up to date as its own. */
function answersCandidate(step: Observed): Breach | null {
  const { during, event, messages } = step
  const request = event?.type === "RequestVote" ? event : null
  const grants = mustGrant(step)

  const isWrong = sent(messages, "RequestVoteResponse").some(({ voteGranted }) => voteGranted !== grants)
  if (isWrong) {
    const rules = request ? rulesThatDecide(request, during) : [14]
    return breach(rules, `a reply with voteGranted ${String(grants)}`, `voteGranted ${String(!grants)}`)
  }

  const answered = receivers(messages, "RequestVoteResponse")
  if (!request || same(answered, [request.from])) return null
  return breach(grants ? [14] : [15], `a reply to ${request.from}`, formatSent("reply", answered))
}

/**
 * Returns the numbers of the rules that decide a vote request. One rule is enough to refuse a vote, but granting it
 * takes both the rule of one vote per term and the election restriction.
 */
function rulesThatDecide(request: RequestVote, node: RaftNode): readonly number[] {
  if (!isFreeFor(request, node)) return [14]

  const aboutLogs = request.lastLogTerm === lastTermOf(node) ? 17 : 16
  return isUpToDate(request, node) ? [14, aboutLogs] : [aboutLogs]
}

function recordsVote(step: Observed): Breach | null {
  const { during, event, after, startsElection, fromLeader } = step
  const compare = (rule: number, vote: ServerId | null): Breach | null =>
    after.votedFor === vote ? null : breach([rule], `votedFor ${String(vote)}`, `votedFor ${String(after.votedFor)}`)

  // Voting for an already elected leader is harmless.
  if (fromLeader && during.votedFor === null && after.votedFor === fromLeader.from) return null
  if (startsElection) return compare(5, after.id)

  if (event?.type === "RequestVote") return mustGrant(step) ? compare(14, event.from) : compare(15, during.votedFor)
  return compare(isFromNewerTerm(step) ? 1 : 20, during.votedFor)
}

function requestsVotes({ after, messages, startsElection }: Observed): Breach | null {
  const mayAskAgain = !startsElection && after.role === "candidate"
  if (mayAskAgain) return null

  const asked = receivers(messages, "RequestVote")
  const expected = startsElection ? others(after).toSorted() : []
  if (same(asked, expected)) return null
  return breach([6], formatSent("RequestVote", expected), formatSent("RequestVote", asked))
}

/** The timer restarts after the leader's message, a granted vote, or the start of an election. */
export function resetsTimer({ effects, messages, startsElection, fromLeader }: Observed): Breach | null {
  const granted = sent(messages, "RequestVoteResponse").some(({ voteGranted }) => voteGranted)
  const mustRestart = startsElection || fromLeader !== null || granted
  const restarts = effects.some(({ type }) => type === "resetElectionTimer")
  if (restarts === mustRestart) return null

  if (mustRestart) return breach([21], "resetElectionTimer among the effects", "no resetElectionTimer")
  return breach([22], "no resetElectionTimer", "resetElectionTimer among the effects")
}

const isFreeFor = ({ from }: RequestVote, { votedFor }: RaftNode): boolean => votedFor === null || votedFor === from

const lastTermOf = ({ log }: RaftNode): number => termAt(log, lastIndex(log)) ?? 0

/** The election restriction (section 5.4.1). */
function isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote, node: RaftNode): boolean {
  const lastTerm = lastTermOf(node)
  return lastLogTerm === lastTerm ? lastLogIndex >= lastIndex(node.log) : lastLogTerm > lastTerm
}
