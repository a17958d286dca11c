// Tests pre-vote (chapter 6).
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
import { test, forAll, group } from "#suite"
import { logsOfOneCluster } from "../../support/raft/two-logs.ts"
import { rowsWith, rowWith } from "../support/rows/rows.ts"
import { formatList } from "../../support/tables/words.ts"

group("11f", "Pre-vote", () => {
  rowsWith(["prevote"])(`
    11f.11 [rule 41] at \`electionTimeout\`, a server sends PreVote to all other voters
      log 1 3 3, votedFor n3, servers 5, leaderSilent
        | electionTimeout | PreVote to n2 n3 n4 n5 term 5 proposedTerm 6 lastLog 3/3, resetElectionTimer
      log (3/2), leaderSilent | electionTimeout | PreVote to n2 n3 proposedTerm 6 lastLog 3/2
    11f.12 [rule 41] a server's term and vote do not change, no matter how often it sends PreVotes
      votedFor n3, leaderSilent | 4x electionTimeout | no RequestVote, currentTerm 5, votedFor n3
    11f.13 [rule 41] a candidate that has not been elected also sends PreVotes, for the next term
      inPreVote | PreVoteResponse, from n3 then electionTimeout | PreVote to n2 n3 term 6 proposedTerm 7, currentTerm 6
    11f.14 [rule 41] a server starts an election once a majority would vote for it
      log 1 3, votedFor n3, inPreVote
        | PreVoteResponse, from n3
          | campaigns, currentTerm 6, votedFor n1, resetElectionTimer, RequestVote to n2 n3 term 6 lastLog 2/3 leadershipTransfer none
    11f.15 [rule 41] two votes out of five are not a majority; duplicate replies and replies from non-voters do not count
      servers 5, inPreVote | PreVoteResponse, from n3 n3 n8 n9 | no election
                           | PreVoteResponse false, from n4    | no election
                           | PreVoteResponse, from n5          | campaigns
    11f.16 [rule 41] exactly half the votes is not enough; a sole voter sends no PreVotes
      servers 4, inPreVote | PreVoteResponse          | no election
                           | PreVoteResponse, from n3 | campaigns
      voters n1, inPreVote |                          | leader, currentTerm 6
    11f.17 [rule 41] in a joint configuration, both majorities are needed
      voters n1 n4 n5, oldVoters n1 n2 n3, inPreVote | PreVoteResponse, from n2 n3 | no election
                                                     | PreVoteResponse, from n5    | campaigns
      voters n1 n4 n5, oldVoters n1 n2 n3, inPreVote | PreVoteResponse, from n4 n5 | no election
                                                     | PreVoteResponse, from n2    | campaigns
    11f.18 [rule 42] replying to a PreVote does not change the server's state
      log 1 3, leaderSilent | PreVote, lastLog 2/3          | would vote
                            | PreVote, from n3, lastLog 3/3 | would vote
                            | PreVote, lastLog 1/1          | would refuse
                            | PreVote, lastLog 2/3          | would vote
                            |                               | grants votes
    11f.19 [rule 42] the reply to a PreVote does not depend on votedFor
      votedFor n3, leaderSilent | PreVote                  | would vote
      inPreVote                 | PreVoteResponse, from n3 |
                                | PreVote                  | would vote
    11f.20 [rule 42] a PreVote is granted only for a newer term, and only for an up-to-date log
      log 1 3 3, leaderSilent
        | PreVote, proposedTerm 5, lastLog 3/3 or PreVote, lastLog 2/3 or PreVote, lastLog 5/2 | would refuse
      log 1 3 3, leaderSilent | PreVote, lastLog 3/3 or PreVote, lastLog 1/4 or PreVote, lastLog 7/3 | would vote
  `)

  test("11f.21", "for any two logs, the reply to a PreVote follows section 5.4.1", { rules: [42] }, () => {
    const formatLastEntry = (terms: readonly number[]) => `${terms.length}/${terms.at(-1) ?? 0}`
    const runs = 60
    forAll(
      logsOfOneCluster,
      ([voterLog, candidateLog]) => {
        const voterTerm = voterLog.at(-1) ?? 0
        const candidateTerm = candidateLog.at(-1) ?? 0
        const isUpToDate =
          candidateTerm > voterTerm || (candidateTerm === voterTerm && candidateLog.length >= voterLog.length)

        const server = `currentTerm 99, log ${formatList(voterLog)}, voters n1 n2 n3, leaderSilent`
        rowWith(["prevote"])(
          `${server} | PreVote, lastLog ${formatLastEntry(candidateLog)} | would ${isUpToDate ? "vote" : "refuse"}`,
        )
      },
      {
        scenario: ([voterLog, candidateLog]) =>
          `a server with log terms ${String(voterLog)} receives a PreVote from one with ${String(candidateLog)}`,
        runs,
      },
    )
  })

  rowsWith(["prevote"])(`
    11f.22 [rule 42] a server that sends a PreVote with a stale term learns of the newer one and adopts it
      leaderSilent             | PreVote, term 3                               | would refuse
                               | PreVote, term 4, lastLog 2/4                  | would refuse
      currentTerm 4, inPreVote | PreVoteResponse false, term 8, proposedTerm 5 | currentTerm 8
    11f.23 [rule 43] replies to an older pre-vote do not count
      servers 5, inPreVote
        | PreVoteResponse then RequestVote, from n3, term 8 then PreVoteResponse, from n4 n5, proposedTerm 6   | no election
        | electionTimeout then PreVoteResponse, from n2 n3 n4 n5, proposedTerm 6 then PreVoteResponse, from n4 | no election
        | PreVoteResponse, from n5                                                                             | campaigns
    11f.24 [rule 43] hearing from a leader ends the pre-vote, even if the leader is silent afterwards
      inPreVote | AppendEntries or Confirm or InstallSnapshot |
                | PreVoteResponse, from n3                    | no election
                | minimumElectionTimeout then PreVoteResponse | no election
    11f.25 [rule 43] pre-vote replies change nothing if no pre-vote is in progress or the election has already started
      leaderSilent       | PreVoteResponse, from n2 n3                                                          | no election
      servers 5, inPreVote | PreVoteResponse, from n2 n3                                                          | campaigns
                           | PreVoteResponse, from n4 n5, term 5 then PreVoteResponse, from n4 n5, proposedTerm 6 | currentTerm 6
                           | PreVoteResponse, from n2 n3 n4                                                       | currentTerm 6
    11f.26 [rule 41] a server that sends PreVotes still remembers the current term's leader and redirects clients to it
      leaderSilent | AppendEntries then timeout | leader n2
                   | 2x timeout                 | leader n2
  `)
})
