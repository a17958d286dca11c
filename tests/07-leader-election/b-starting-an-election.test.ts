// Tests of how a server becomes a candidate.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("7b", "Starting an election", () => {
  rows(`
    7b.1 [rule 5] a follower that times out becomes a candidate in the next term and votes for itself
      currentTerm 0          | electionTimeout | candidate, currentTerm 1, votedFor n1, leader null, votesGranted n1
      votedFor n3, leader n3 | electionTimeout | candidate, currentTerm 6, votedFor n1, leader null, votesGranted n1

    7b.2 [rule 5] a candidate that times out starts a new election and discards its old votes
      candidate, servers 5, votesGranted n1 n2 | electionTimeout | candidate, currentTerm 6, votedFor n1, votesGranted n1

    7b.3 [rule 6] a candidate requests votes from all other servers, sending the index and term of its last entry
      id n2                         | electionTimeout | RequestVote to n1 n3, messages consistent
      id n2, servers 5, log 1 3 3   | electionTimeout | RequestVote to n1 n3 n4 n5, messages consistent
      id n2, servers 4, log (7/2)   | electionTimeout | RequestVote to n1 n3 n4, messages consistent
      id n2, servers 2, log (7/2) 4 | electionTimeout | RequestVote to n1, messages consistent

    7b.4 [rule 6] during a membership change, a candidate requests votes from the servers in both lists
      voters n1 n4, oldVoters n1 n2 n3 | electionTimeout | RequestVote to n2 n3 n4
      voters n2 n4, oldVoters n1 n2 n3 | electionTimeout | RequestVote to n2 n3 n4

    7b.5 [rule 7] an electionTimeout has no effect on a leader
      leader, log 1 5 | electionTimeout | unchanged, effects none

    7b.6 [rule 8] \`campaign\` has the same effect as an electionTimeout
      votedFor n3, leader n3 | campaign or electionTimeout | candidate, currentTerm 6, votedFor n1, leader null, votesGranted n1
      servers 5, log 1 3 3   | campaign or electionTimeout | log 1 3 3, RequestVote to n2 n3 n4 n5

    7b.7 [rule 5] starting an election does not change the log or commitIndex
      log 1 3 3, commitIndex 2 | electionTimeout | log 1 3 3, commitIndex 2, lastApplied 2

    7b.8 [rule 8] \`campaign\` starts an election on a candidate or a leader too
      candidate or leader | campaign | candidate, currentTerm 6, leader null, votesGranted n1, RequestVote to n2 n3
  `)
})
