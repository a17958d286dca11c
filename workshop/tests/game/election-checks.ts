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
  type Facts,
  type SentenceCheck,
} from "./facts.ts"

const voted = (node: RaftNode, whom: string): boolean => node.votedFor === (whom === "itself" ? node.id : whom)

const refusesVote = (facts: Facts, id: string, from: string): boolean =>
  answers(facts, id, "no") &&
  received(facts, "RequestVote")?.from === from &&
  nodeAfter(facts, id).currentTerm === messageOf(facts)?.term

const ignoresVote = (facts: Facts, id: string): boolean =>
  received(facts, "RequestVoteResponse")?.voteGranted === true &&
  messageOf(facts)?.to === id &&
  nodeAfter(facts, id).votesGranted.length <= nodeBefore(facts, id).votesGranted.length

const elections: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) is already in term (\d+), so (n\d) needs a later one$/,
    isTrue: (facts, voter, term, id) =>
      facts.move.kind === "elect" &&
      facts.move.voters.includes(voter) &&
      nodeAfter(facts, voter).currentTerm === Number(term) &&
      nodeAfter(facts, id).currentTerm === Number(term) + 1,
  },
  {
    pattern: /^(n\d) starts an election for term (\d+), and votes for itself$/,
    isTrue: (facts, id, term) =>
      facts.input?.type === "electionTimeout" &&
      nodeAfter(facts, id).currentTerm === Number(term) &&
      voted(nodeAfter(facts, id), id),
  },
  {
    pattern: /^(n\d) votes for (n\d)$/,
    isTrue: (facts, id, from) =>
      answers(facts, id, "yes") && received(facts, "RequestVote")?.from === from && voted(nodeAfter(facts, id), from),
  },
  {
    pattern: /^(n\d) refuses to vote: it has already voted for (itself|n\d) in term (\d+)$/,
    isTrue: (facts, id, whom, term) =>
      answers(facts, id, "no") &&
      voted(nodeBefore(facts, id), whom) &&
      nodeBefore(facts, id).currentTerm === Number(term),
  },
  {
    pattern: /^(n\d) refuses to vote: it has (.+), and (n\d)'s log is empty$/,
    isTrue: (facts, id, names, from) =>
      refusesVote(facts, id, from) &&
      isSame(namesIn(nodeAfter(facts, id)), parseList(names)) &&
      namesIn(nodeAfter(facts, from)).length === 0,
  },
  {
    pattern: /^(n\d) refuses to vote: its log is longer than (n\d)'s(, and ends in a later term|)$/,
    isTrue: (facts, id, from, laterClause) => {
      const voter = nodeAfter(facts, id)
      const candidate = nodeAfter(facts, from)
      const isLonger = voter.log.entries.length > candidate.log.entries.length
      const endsLater = lastTerm(voter) > lastTerm(candidate)

      return refusesVote(facts, id, from) && isLonger && endsLater === Boolean(laterClause)
    },
  },
  {
    pattern: /^(n\d) refuses to vote: its last entry is from term (\d+), and (n\d)'s is from term (\d+)$/,
    isTrue: (facts, id, own, from, theirs) =>
      refusesVote(facts, id, from) &&
      lastTerm(nodeAfter(facts, id)) === Number(own) &&
      lastTerm(nodeAfter(facts, from)) === Number(theirs) &&
      Number(own) > Number(theirs),
  },
  {
    pattern: /^(n\d) counts (\d) votes, and needs (\d) of (\d)(?:, including a majority of the old (\d))?$/,
    isTrue: (facts, id, votes, needed, all, old) => {
      const { votesGranted, voters, oldVoters } = nodeAfter(facts, id)
      const majority = (voters.length + 1) / 2
      const sizesMatch = voters.length === Number(all) && oldVoters.length === Number(old)
      const needsMore = votesGranted.length < majority || old !== ""

      return sizesMatch && votesGranted.length === Number(votes) && majority === Number(needed) && needsMore
    },
  },
  {
    pattern: /^(n\d) does not count this vote: it is for term (\d+), and \1 is in term (\d+)$/,
    isTrue: (facts, id, old, term) =>
      ignoresVote(facts, id) &&
      messageOf(facts)?.term === Number(old) &&
      nodeAfter(facts, id).currentTerm === Number(term) &&
      Number(old) < Number(term),
  },
  {
    pattern: /^(n\d) does not count this vote: it has counted (n\d) already$/,
    isTrue: (facts, id, from) =>
      ignoresVote(facts, id) && messageOf(facts)?.from === from && nodeBefore(facts, id).votesGranted.includes(from),
  },
  {
    pattern: /^(n\d) does not count this vote: \1 is no longer a candidate$/,
    isTrue: (facts, id) => ignoresVote(facts, id) && nodeBefore(facts, id).role !== "candidate",
  },
  {
    pattern: /^(n\d) has won the election, and leads term (\d+)$/,
    isTrue: (facts, id, term) => nodeBefore(facts, id).role === "candidate" && leads(nodeAfter(facts, id), term),
  },
  {
    pattern: /^(n\d) gives up its election$/,
    isTrue: (facts, id) => nodeBefore(facts, id).role === "candidate" && nodeAfter(facts, id).role === "follower",
  },
]

const terms: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) refuses: it is in term (\d+), and the message is from term (\d+)$/,
    isTrue: (facts, id, term, old) =>
      answers(facts, id, "no") &&
      nodeAfter(facts, id).currentTerm === Number(term) &&
      messageOf(facts)?.term === Number(old) &&
      Number(old) < Number(term),
  },
  {
    pattern: /^(n\d) does not confirm: it is in term (\d+)$/,
    isTrue: (facts, id, term) => {
      const request = messageOf(facts)
      const isStale = request !== undefined && request.term < Number(term)
      return answers(facts, id, "nothing") && nodeAfter(facts, id).currentTerm === Number(term) && isStale
    },
  },
  { pattern: /^(n\d) does not reply$/, isTrue: (facts, id) => answers(facts, id, "nothing") },
  {
    pattern: /^(n\d) tells (n\d) that it is in term (\d+)$/,
    isTrue: (facts, id, to, term) =>
      answers(facts, id, "no") && replyIn(facts)?.to === to && replyIn(facts)?.term === Number(term),
  },
  {
    pattern: /^(n\d) hears of term (\d+), and stops leading$/,
    isTrue: (facts, id, term) =>
      nodeBefore(facts, id).role === "leader" &&
      nodeAfter(facts, id).role === "follower" &&
      messageOf(facts)?.term === Number(term),
  },
  {
    pattern: /^(n\d) goes back to term (\d+)(, and stops leading|)$/,
    isTrue: (facts, id, term, stopsClause) => {
      const before = nodeBefore(facts, id)
      const after = nodeAfter(facts, id)
      const goesBack = before.currentTerm > after.currentTerm && after.currentTerm === Number(term)
      const stopsLeading = before.role === "leader" && after.role !== "leader"

      return goesBack && stopsLeading === Boolean(stopsClause)
    },
  },
  {
    pattern:
      /^(n\d) restarts as a follower in term (\d+), with its log and (?:no vote|its vote for (itself|n\d))(, but no longer knows what is saved|)$/,
    isTrue: (facts, id, term, whom, forgetsClause) => {
      const before = nodeBefore(facts, id)
      const after = nodeAfter(facts, id)
      const restarts =
        facts.input?.type === "restart" && after.role === "follower" && after.currentTerm === Number(term)
      const voteMatches = whom === "" ? after.votedFor === null : voted(after, whom)
      const forgetsCommits = before.commitIndex > 0 && after.commitIndex === 0

      return restarts && isSame(before.log, after.log) && voteMatches && forgetsCommits === Boolean(forgetsClause)
    },
  },
  {
    pattern: /^(n\d) still knows that it voted for (itself|n\d) in term (\d+)$/,
    isTrue: (facts, id, whom, term) =>
      voted(nodeBefore(facts, id), whom) &&
      voted(nodeAfter(facts, id), whom) &&
      nodeAfter(facts, id).currentTerm === Number(term),
  },
]

export const electionChecks: readonly SentenceCheck[] = [...elections, ...terms]
