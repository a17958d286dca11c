/** Checks for the game's sentences about elections and terms. They are part of those in `step-checks.ts`. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { isSame } from "./games.ts"
import {
  answers,
  received,
  lastTerm,
  leads,
  parseList,
  messageOf,
  namesIn,
  nodeAfter,
  replyIn,
  nodeBefore,
  type Moment,
  type SentenceCheck,
} from "./moment.ts"

const voted = (node: RaftNode, whom: string): boolean => node.votedFor === (whom === "itself" ? node.id : whom)

const refusesVote = (moment: Moment, id: string, from: string): boolean =>
  answers(moment, id, "no") &&
  received(moment, "RequestVote")?.from === from &&
  nodeAfter(moment, id).currentTerm === messageOf(moment)?.term

const ignoresVote = (moment: Moment, id: string): boolean =>
  received(moment, "RequestVoteResponse")?.voteGranted === true &&
  messageOf(moment)?.to === id &&
  nodeAfter(moment, id).votesGranted.length <= nodeBefore(moment, id).votesGranted.length

const elections: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) is already in term (\d+), so (n\d) needs a later one$/,
    isTrue: (moment, voter, term, id) =>
      moment.move.kind === "elect" &&
      moment.move.voters.includes(voter) &&
      nodeAfter(moment, voter).currentTerm === Number(term) &&
      nodeAfter(moment, id).currentTerm === Number(term) + 1,
  },
  {
    pattern: /^(n\d) starts an election for term (\d+), and votes for itself$/,
    isTrue: (moment, id, term) =>
      moment.input?.type === "electionTimeout" &&
      nodeAfter(moment, id).currentTerm === Number(term) &&
      voted(nodeAfter(moment, id), id),
  },
  {
    pattern: /^(n\d) votes for (n\d)$/,
    isTrue: (moment, id, from) =>
      answers(moment, id, "yes") &&
      received(moment, "RequestVote")?.from === from &&
      voted(nodeAfter(moment, id), from),
  },
  {
    pattern: /^(n\d) refuses to vote: it has already voted for (itself|n\d) in term (\d+)$/,
    isTrue: (moment, id, whom, term) =>
      answers(moment, id, "no") &&
      voted(nodeBefore(moment, id), whom) &&
      nodeBefore(moment, id).currentTerm === Number(term),
  },
  {
    pattern: /^(n\d) refuses to vote: it has (.+), and (n\d)'s log is empty$/,
    isTrue: (moment, id, names, from) =>
      refusesVote(moment, id, from) &&
      isSame(namesIn(nodeAfter(moment, id)), parseList(names)) &&
      namesIn(nodeAfter(moment, from)).length === 0,
  },
  {
    pattern: /^(n\d) refuses to vote: its log is longer than (n\d)'s(, and ends in a later term|)$/,
    isTrue: (moment, id, from, laterClause) => {
      const voter = nodeAfter(moment, id)
      const candidate = nodeAfter(moment, from)
      const isLonger = voter.log.entries.length > candidate.log.entries.length
      const endsLater = lastTerm(voter) > lastTerm(candidate)

      return refusesVote(moment, id, from) && isLonger && endsLater === Boolean(laterClause)
    },
  },
  {
    pattern: /^(n\d) refuses to vote: its last entry is from term (\d+), and (n\d)'s is from term (\d+)$/,
    isTrue: (moment, id, own, from, theirs) =>
      refusesVote(moment, id, from) &&
      lastTerm(nodeAfter(moment, id)) === Number(own) &&
      lastTerm(nodeAfter(moment, from)) === Number(theirs) &&
      Number(own) > Number(theirs),
  },
  {
    pattern: /^(n\d) counts (\d) votes, and needs (\d) of (\d)(?:, including a majority of the old (\d))?$/,
    isTrue: (moment, id, votes, needed, all, old) => {
      const { votesGranted, voters, oldVoters } = nodeAfter(moment, id)
      const majority = (voters.length + 1) / 2
      const sizesMatch = voters.length === Number(all) && oldVoters.length === Number(old)
      const needsMore = votesGranted.length < majority || old !== ""

      return sizesMatch && votesGranted.length === Number(votes) && majority === Number(needed) && needsMore
    },
  },
  {
    pattern: /^(n\d) does not count this vote: it is for term (\d+), and \1 is in term (\d+)$/,
    isTrue: (moment, id, old, term) =>
      ignoresVote(moment, id) &&
      messageOf(moment)?.term === Number(old) &&
      nodeAfter(moment, id).currentTerm === Number(term) &&
      Number(old) < Number(term),
  },
  {
    pattern: /^(n\d) does not count this vote: it has counted (n\d) already$/,
    isTrue: (moment, id, from) =>
      ignoresVote(moment, id) && messageOf(moment)?.from === from && nodeBefore(moment, id).votesGranted.includes(from),
  },
  {
    pattern: /^(n\d) does not count this vote: \1 is no longer a candidate$/,
    isTrue: (moment, id) => ignoresVote(moment, id) && nodeBefore(moment, id).role !== "candidate",
  },
  {
    pattern: /^(n\d) has won the election, and leads term (\d+)$/,
    isTrue: (moment, id, term) => nodeBefore(moment, id).role === "candidate" && leads(nodeAfter(moment, id), term),
  },
  {
    pattern: /^(n\d) gives up its election$/,
    isTrue: (moment, id) => nodeBefore(moment, id).role === "candidate" && nodeAfter(moment, id).role === "follower",
  },
]

const terms: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) refuses: it is in term (\d+), and the message is from term (\d+)$/,
    isTrue: (moment, id, term, old) =>
      answers(moment, id, "no") &&
      nodeAfter(moment, id).currentTerm === Number(term) &&
      messageOf(moment)?.term === Number(old) &&
      Number(old) < Number(term),
  },
  {
    pattern: /^(n\d) does not confirm: it is in term (\d+)$/,
    isTrue: (moment, id, term) => {
      const request = messageOf(moment)
      const isStale = request !== undefined && request.term < Number(term)
      return answers(moment, id, "nothing") && nodeAfter(moment, id).currentTerm === Number(term) && isStale
    },
  },
  { pattern: /^(n\d) does not reply$/, isTrue: (moment, id) => answers(moment, id, "nothing") },
  {
    pattern: /^(n\d) tells (n\d) that it is in term (\d+)$/,
    isTrue: (moment, id, to, term) =>
      answers(moment, id, "no") && replyIn(moment)?.to === to && replyIn(moment)?.term === Number(term),
  },
  {
    pattern: /^(n\d) hears of term (\d+), and stops leading$/,
    isTrue: (moment, id, term) =>
      nodeBefore(moment, id).role === "leader" &&
      nodeAfter(moment, id).role === "follower" &&
      messageOf(moment)?.term === Number(term),
  },
  {
    pattern: /^(n\d) goes back to term (\d+)(, and stops leading|)$/,
    isTrue: (moment, id, term, stopsClause) => {
      const before = nodeBefore(moment, id)
      const after = nodeAfter(moment, id)
      const goesBack = before.currentTerm > after.currentTerm && after.currentTerm === Number(term)
      const stopsLeading = before.role === "leader" && after.role !== "leader"

      return goesBack && stopsLeading === Boolean(stopsClause)
    },
  },
  {
    pattern:
      /^(n\d) restarts as a follower in term (\d+), with its log and (?:no vote|its vote for (itself|n\d))(, but no longer knows what is saved|)$/,
    isTrue: (moment, id, term, whom, forgetsClause) => {
      const before = nodeBefore(moment, id)
      const after = nodeAfter(moment, id)
      const restarts =
        moment.input?.type === "restart" && after.role === "follower" && after.currentTerm === Number(term)
      const voteMatches = whom === "" ? after.votedFor === null : voted(after, whom)
      const forgetsCommits = before.commitIndex > 0 && after.commitIndex === 0

      return restarts && isSame(before.log, after.log) && voteMatches && forgetsCommits === Boolean(forgetsClause)
    },
  },
  {
    pattern: /^(n\d) still knows that it voted for (itself|n\d) in term (\d+)$/,
    isTrue: (moment, id, whom, term) =>
      voted(nodeBefore(moment, id), whom) &&
      voted(nodeAfter(moment, id), whom) &&
      nodeAfter(moment, id).currentTerm === Number(term),
  },
]

export const electionChecks: readonly SentenceCheck[] = [...elections, ...terms]
