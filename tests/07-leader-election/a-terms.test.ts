// Tests of how a server handles other terms, how it loses an election, and when it resets its election timer.
// These tests are tables. Their notation is explained in `tests/support/tables/rows.ts`.
import { group } from "#suite"
import { rows } from "./support/project.ts"

/** Joins servers or events with `or`, so that a row is checked with each of them. */
const anyOf = (...texts: readonly string[]): string => texts.join(" or ")

const followers = anyOf("log 1 2 3", "log 1 2 3, votedFor n3, leader n3")
const candidate = "candidate, log 1 2 3"
const leading = "leader, log 1 2 3"
const anyRole = anyOf(followers, candidate, leading)

// Messages by their term. The server is in term 5, so term 8 is newer, and term 4 is stale.
const newer = anyOf(
  "RequestVote, term 8, lastLog 1/1", // the candidate's log is not up to date, so the vote is refused
  "voteGranted false, term 8",
  "voteGranted, term 8",
  "success false, term 8",
  "success 3, term 8",
  "AppendEntries, term 8, prevLog 3/3",
)

const staleRequests = anyOf(
  "RequestVote, term 4, lastLog 9/3",
  "AppendEntries, term 4, prevLog 3/3",
  "AppendEntries, term 4, prevLog 3/3, entries 4, leaderCommit 3",
)

const stale = anyOf(staleRequests, "voteGranted, term 4", "success false, term 4", "success 3, term 4")
const answers = anyOf("voteGranted false", "success false", "success 3")
const current = anyOf(answers, "voteGranted, from n3", "RequestVote, lastLog 9/4")

group("7a", "Terms", () => {
  rows(`
    7a.1 [1] a message from a newer term makes any server a follower in that term
      ${anyRole} | ${newer} | follower, currentTerm 8

    7a.2 [1] a reply from a newer term also makes any server a follower
      ${anyRole} | success false, term 6, from n3     | follower, currentTerm 6, votesGranted none
      ${anyRole} | voteGranted false, term 6, from n3 | follower, currentTerm 6

    7a.3 [1] a server that adopts a newer term clears its vote and its known leader
      ${anyRole} | voteGranted false, term 7 or success false, term 7 | votedFor null, leader null

    7a.4 [2] a reply from a newer term updates the term and has no other effect
      candidate       | voteGranted, term 8 | effects none
      leader, log 5 5 | success 2, term 8   | follower, commitIndex 0

    7a.5 [3] a request with a stale term changes nothing
      ${anyRole} | ${staleRequests} | unchanged

    7a.6 [3] a request with a stale term is either ignored or refused with a reply that carries the server's own term
      ${anyRole} | ${staleRequests} | at most a refusal

    7a.7 [4] a reply with a stale term changes nothing
      candidate | voteGranted, term 4 or voteGranted, term 3 | unchanged, effects none
      leader, log 1 5 5 | success 3, term 4 or success false, term 4 or success false, term 1 | unchanged, effects none

    7a.8 [2] a message from a newer term is handled in the same step, so its entries are appended
      ${anyRole} | AppendEntries, term 6, prevLog 3/3, entries 6 | log 1 2 3 6
  `)
})

group("7e", "Recognizing the winner", () => {
  rows(`
    7e.1 [18] a candidate becomes a follower when it hears from the leader of its term
      candidate, log 1 2 | AppendEntries, prevLog 2/2 or AppendEntries, prevLog 7/2 | follower, leader n2, currentTerm 5

    7e.2 [18] a candidate accepts its leader's entries in the same step
      candidate, log 1 2 2 | AppendEntries, prevLog 2/2, entries 5 | follower, log 1 2 5, success 3

    7e.3 [18] a former candidate does not count votes that arrive late
      candidate, log 1 2 | AppendEntries, prevLog 2/2 then voteGranted, from n3 | follower, leader n2

    7e.4 [18] an AppendEntries tells a follower who the leader is, even if the term is not new
      votedFor n3 | AppendEntries | follower, leader n2

    7e.5 [18] a candidate becomes a follower even if the leader is not in its voter list
      candidate | AppendEntries, from n4 | follower, leader n4

    7e.6 [19] a leader never steps down because of a message from its own term
      leader, log 1 5 | RequestVote, lastLog 9/4 or voteGranted false or voteGranted | unchanged
      leader, log 1 5 | success false or success 2 or AppendEntries, prevLog 2/2     | leader, leader n1, currentTerm 5, log 1 5

    7e.7 [1 2] a server replies to a request from a newer term in the same step, using the new term
      ${anyRole} | RequestVote, term 6, lastLog 3/3              | follower, currentTerm 6, votedFor n2, voteGranted
      ${anyRole} | AppendEntries, term 6, prevLog 3/3, entries 6 | follower, currentTerm 6, leader n2, log 1 2 3 6, success 4

    7e.8 [20] within a term, no event withdraws a vote or gives it to another server
      log 1 2 3, votedFor n3    | ${stale} or ${current} or heartbeatTimeout or propose | votedFor n3
      ${candidate} or ${leading} | ${stale} or ${current}                                | votedFor n1
      log 1 2 3, votedFor n3    | AppendEntries, prevLog 3/3                            | votedFor n3
      ${candidate}              | AppendEntries, prevLog 3/3                            | votedFor n1

    7e.9 [20] currentTerm never decreases, whatever message arrives
      ${anyRole} | ${stale} | currentTerm 5
      ${anyRole} | ${newer} | currentTerm 8
  `)
})

group("7f", "The election timer", () => {
  rows(`
    7f.1 [21] granting a vote resets the timer
      ${anyRole} | RequestVote, term 6, lastLog 3/3 | resetElectionTimer
      votedFor n2 | RequestVote                      | resetElectionTimer

    7f.2 [21] every message from the leader of the current term resets the timer, on a follower or a candidate
      ${anyRole}                 | AppendEntries, term 6, prevLog 3/3 or AppendEntries, term 6, prevLog 9/3 | resetElectionTimer
      ${followers} or ${candidate} | AppendEntries, from n3, prevLog 3/3 or AppendEntries, from n3, prevLog 9/3 | resetElectionTimer

    7f.3 [21] starting an election resets the timer
      ${followers} or ${candidate} | electionTimeout | resetElectionTimer

    7f.4 [22] refusing a vote does not reset the timer, so that a better candidate can start an election
      ${anyRole} | RequestVote, term 6, lastLog 1/1 or RequestVote, term 6, lastLog 3/2 | resetElectionTimer false
      ${anyRole} | RequestVote, term 4, lastLog 9/3 | resetElectionTimer false
      log 1 2 3, votedFor n3 or ${candidate} or ${leading} | RequestVote, lastLog 3/3 | resetElectionTimer false

    7f.5 [22] a message with a stale term does not reset the timer
      ${anyRole} | ${stale} | resetElectionTimer false

    7f.6 [22] the timer is not reset by heartbeatTimeout, propose, or a reply from any term
      ${anyRole} | ${answers} or voteGranted false, term 8 or success false, term 8 | resetElectionTimer false
      ${anyRole} | heartbeatTimeout or propose                                      | resetElectionTimer false
  `)
})
