// Tests of how a server learns that another one has won the election.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"
import { anyOf, candidate, leading, anyRole, newer, stale, answers } from "./support/row-cells.ts"
const current = anyOf(answers, "voteGranted, from n3", "RequestVote, lastLog 9/4")

group("7e", "Recognizing the winner", () => {
  rows(`
    7e.1 [rule 18] a candidate becomes a follower when it hears from the leader of its term
      candidate, log 1 2 | AppendEntries, prevLog 2/2 or AppendEntries, prevLog 7/2 | follower, leader n2, currentTerm 5

    7e.2 [rule 18] a candidate accepts its leader's entries in the same step
      candidate, log 1 2 2 | AppendEntries, prevLog 2/2, entries 5 | follower, log 1 2 5, success 3

    7e.3 [rule 18] a former candidate does not count votes that arrive late
      candidate, log 1 2 | AppendEntries, prevLog 2/2 then voteGranted, from n3 | follower, leader n2

    7e.4 [rule 18] an AppendEntries tells a follower who the leader is, even if the term is not new
      votedFor n3 | AppendEntries | follower, leader n2

    7e.5 [rule 18] a candidate becomes a follower even if the leader is not in its voter list
      candidate | AppendEntries, from n4 | follower, leader n4

    7e.6 [rule 19] a leader never steps down because of a message from its own term
      leader, log 1 5 | RequestVote, lastLog 9/4 or voteGranted false or voteGranted | unchanged
      leader, log 1 5 | success false or success 2 or AppendEntries, prevLog 2/2     | leader, leader n1, currentTerm 5, log 1 5

    7e.7 [rules 1, 2] a server replies to a request from a newer term in the same step, using the new term
      ${anyRole} | RequestVote, term 6, lastLog 3/3              | follower, currentTerm 6, votedFor n2, voteGranted
      ${anyRole} | AppendEntries, term 6, prevLog 3/3, entries 6 | follower, currentTerm 6, leader n2, log 1 2 3 6, success 4

    7e.8 [rule 20] within a term, no event withdraws a vote or gives it to another server
      log 1 2 3, votedFor n3    | ${stale} or ${current} or heartbeatTimeout or propose | votedFor n3
      ${candidate} or ${leading} | ${stale} or ${current}                                | votedFor n1
      log 1 2 3, votedFor n3    | AppendEntries, prevLog 3/3                            | votedFor n3
      ${candidate}              | AppendEntries, prevLog 3/3                            | votedFor n1

    7e.9 [rule 20] currentTerm never decreases, whatever message arrives
      ${anyRole} | ${stale} | currentTerm 5
      ${anyRole} | ${newer} | currentTerm 8
  `)
})
