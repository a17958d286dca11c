// Tests leader stickiness (chapter 6).
//
// The notation of the rows is explained in `../support/rows/rows.ts`.
//
// In these rows:
// - `a, b or c` runs the row twice: with the event `a, b`, and with `c`. Both must pass.
// - n1 starts in term 5, or in term 1 with `leads`. By default, a message comes from n2 in n1's current term, and its
//   `proposedTerm` is one more than its term.
// - `timeout` is `minimumElectionTimeout`, then `electionTimeout`.
// - `success` is an AppendEntriesResponse. `received` and `installed` are InstallSnapshotResponses.
// - `lose` drops all messages in flight. `until 2 configurations` delivers messages until n1's log has two.
import { group } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"

group("11f", "Leader stickiness", () => {
  rowsWith(["prevote"])(`
    11f.1 [rule 39] a server that has recently heard from a leader ignores RequestVote and PreVote from any term
      log 1 3, leaderSilent | AppendEntries, prevLog 2/3                                                 | ignores candidates
                            | RequestVote, term 90000, lastLog 9/9 then PreVote, term 90000, lastLog 9/9 | effects none, currentTerm 5
    11f.2 [rule 39] a leader also ignores RequestVote and PreVote
      leads 3 |                        | ignores candidates
              | minimumElectionTimeout | ignores candidates
    11f.3 [rule 39] a follower does not ignore a RequestVote with \`leadershipTransfer\`
      leaderSilent
        | AppendEntries then RequestVote, from n3, term 6, leadershipTransfer
          | RequestVoteResponse to n3 term 6 voteGranted true
    11f.4 [rule 39] a leader steps down and adopts the term of a RequestVote with \`leadershipTransfer\`
      leads 3 | RequestVote, term 2, lastLog 9/1, leadershipTransfer | follower, currentTerm 2, votedFor n2
    11f.5 [rule 40] a server that has just started ignores candidates until \`minimumElectionTimeout\`
      n1 |                        | ignores candidates
         | minimumElectionTimeout | grants votes
    11f.6 [rule 40] a server that restarts after a crash also ignores candidates
      leads 3 | minimumElectionTimeout then restart       |
              | RequestVote, from n3, term 2, lastLog 9/1 | effects none, unchanged
      leads 3
        | n2 minimumElectionTimeout then n2 restart then n2 RequestVote, from n3, term 2, lastLog 9/1
          | effects none, n2 currentTerm 1
    11f.7 [rule 40] AppendEntries, InstallSnapshot and Confirm all count as hearing from a leader
      leaderSilent | AppendEntries or Confirm or InstallSnapshot | ignores candidates
      log (5/2), voters n1 n2 n3, leaderSilent
        | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200 or InstallSnapshot 3/1 or AppendEntries, from n9 | ignores candidates
    11f.8 [rule 40] messages from a newer term and refused AppendEntries also count as hearing from a leader
      leaderSilent | AppendEntries, term 7 or Confirm, term 7 or InstallSnapshot, term 7 | currentTerm 7, ignores candidates
      leaderSilent | AppendEntries, prevLog 2/5, entries 5                               | ignores candidates
      inPreVote      | PreVoteResponse, from n3 then AppendEntries                         | currentTerm 6, ignores candidates
    11f.9 [rule 40] messages with a stale term do not count as hearing from a leader
      leaderSilent | AppendEntries, term 4 or Confirm, term 4 or InstallSnapshot, term 4 | grants votes
    11f.10 [rules 40, 42] a server responds to candidates again after \`minimumElectionTimeout\`
      leaderSilent | AppendEntries or Confirm or InstallSnapshot |
                   | minimumElectionTimeout                      | grants votes
      leaderSilent | AppendEntries or Confirm or InstallSnapshot |
                   | minimumElectionTimeout                      |
                   | PreVote, from n3                            | would vote
  `)
})
