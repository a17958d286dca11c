// Tests of when a server resets its election timer.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"
import { followers, candidate, leading, anyRole, stale, answers } from "./support/row-cells.ts"

group("7f", "The election timer", () => {
  rows(`
    7f.1 [rule 21] granting a vote resets the timer
      ${anyRole} | RequestVote, term 6, lastLog 3/3 | resetElectionTimer
      votedFor n2 | RequestVote                      | resetElectionTimer

    7f.2 [rule 21] every message from the leader of the current term resets the timer, on a follower or a candidate
      ${anyRole}                 | AppendEntries, term 6, prevLog 3/3 or AppendEntries, term 6, prevLog 9/3 | resetElectionTimer
      ${followers} or ${candidate} | AppendEntries, from n3, prevLog 3/3 or AppendEntries, from n3, prevLog 9/3 | resetElectionTimer

    7f.3 [rule 21] starting an election resets the timer
      ${followers} or ${candidate} | electionTimeout | resetElectionTimer

    7f.4 [rule 22] refusing a vote does not reset the timer, so that a better candidate can start an election
      ${anyRole} | RequestVote, term 6, lastLog 1/1 or RequestVote, term 6, lastLog 3/2 | resetElectionTimer false
      ${anyRole} | RequestVote, term 4, lastLog 9/3 | resetElectionTimer false
      log 1 2 3, votedFor n3 or ${candidate} or ${leading} | RequestVote, lastLog 3/3 | resetElectionTimer false

    7f.5 [rule 22] a message with a stale term does not reset the timer
      ${anyRole} | ${stale} | resetElectionTimer false

    7f.6 [rule 22] the timer is not reset by heartbeatTimeout, propose, or a reply from any term
      ${anyRole} | ${answers} or voteGranted false, term 8 or success false, term 8 | resetElectionTimer false
      ${anyRole} | heartbeatTimeout or propose                                      | resetElectionTimer false
  `)
})
