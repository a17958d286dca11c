// Tests leader stickiness, pre-vote and check-quorum (chapter 6).
//
// The notation of the rows is explained in `../support/rows/rows.ts`.
// The notation of `schedules` is explained in `../support/clusters/schedule.ts`.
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
import { schedules } from "../support/clusters/schedule.ts"

group("11f", "Leader stickiness", () => {
  rowsWith(["prevote"])(`
    11f.1 [39] a server that has recently heard from a leader ignores RequestVote and PreVote from any term
      log 1 3, leaderSilent | AppendEntries, prevLog 2/3                                                 | ignores candidates
                            | RequestVote, term 90000, lastLog 9/9 then PreVote, term 90000, lastLog 9/9 | effects none, currentTerm 5

    11f.2 [39] a leader also ignores RequestVote and PreVote
      leads 3 |                        | ignores candidates
              | minimumElectionTimeout | ignores candidates

    11f.3 [39] a follower does not ignore a RequestVote with \`leadershipTransfer\`
      leaderSilent
        | AppendEntries then RequestVote, from n3, term 6, leadershipTransfer
          | RequestVoteResponse to n3 term 6 voteGranted true

    11f.4 [39] a leader steps down and adopts the term of a RequestVote with \`leadershipTransfer\`
      leads 3 | RequestVote, term 2, lastLog 9/1, leadershipTransfer | follower, currentTerm 2, votedFor n2

    11f.10 [40 42] a server responds to candidates again after \`minimumElectionTimeout\`
      leaderSilent | AppendEntries or Confirm or InstallSnapshot |
                   | minimumElectionTimeout                      | grants votes
      leaderSilent | AppendEntries or Confirm or InstallSnapshot |
                   | minimumElectionTimeout                      |
                   | PreVote, from n3                            | would vote

    11f.5 [40] a server that has just started ignores candidates until \`minimumElectionTimeout\`
      n1 |                        | ignores candidates
         | minimumElectionTimeout | grants votes

    11f.6 [40] a server that restarts after a crash also ignores candidates
      leads 3 | minimumElectionTimeout then restart       |
              | RequestVote, from n3, term 2, lastLog 9/1 | effects none, unchanged
      leads 3
        | n2 minimumElectionTimeout then n2 restart then n2 RequestVote, from n3, term 2, lastLog 9/1
          | effects none, n2 currentTerm 1

    11f.7 [40] AppendEntries, InstallSnapshot and Confirm all count as hearing from a leader
      leaderSilent | AppendEntries or Confirm or InstallSnapshot | ignores candidates
      log (5/2), voters n1 n2 n3, leaderSilent
        | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200 or InstallSnapshot 3/1 or AppendEntries, from n9 | ignores candidates

    11f.8 [40] messages from a newer term and refused AppendEntries also count as hearing from a leader
      leaderSilent | AppendEntries, term 7 or Confirm, term 7 or InstallSnapshot, term 7 | currentTerm 7, ignores candidates
      leaderSilent | AppendEntries, prevLog 2/5, entries 5                               | ignores candidates
      inPreVote      | PreVoteResponse, from n3 then AppendEntries                         | currentTerm 6, ignores candidates

    11f.9 [40] messages with a stale term do not count as hearing from a leader
      leaderSilent | AppendEntries, term 4 or Confirm, term 4 or InstallSnapshot, term 4 | grants votes
  `)
})

group("11f", "Pre-vote", () => {
  rowsWith(["prevote"])(`
    11f.11 [41] at \`electionTimeout\`, a server sends PreVote to all other voters
      log 1 3 3, votedFor n3, servers 5, leaderSilent
        | electionTimeout | PreVote to n2 n3 n4 n5 term 5 proposedTerm 6 lastLog 3/3, resetElectionTimer
      log (3/2), leaderSilent | electionTimeout | PreVote to n2 n3 proposedTerm 6 lastLog 3/2

    11f.12 [41] a server's term and vote do not change, no matter how often it sends PreVotes
      votedFor n3, leaderSilent | 4x electionTimeout | no RequestVote, currentTerm 5, votedFor n3

    11f.26 [41] a server that sends PreVotes still remembers the current term's leader and redirects clients to it
      leaderSilent | AppendEntries then timeout | leader n2
                   | 2x timeout                 | leader n2

    11f.13 [41] a candidate that has not been elected also sends PreVotes, for the next term
      inPreVote | PreVoteResponse, from n3 then electionTimeout | PreVote to n2 n3 term 6 proposedTerm 7, currentTerm 6

    11f.14 [41] a server starts an election once a majority would vote for it
      log 1 3, votedFor n3, inPreVote
        | PreVoteResponse, from n3
          | campaigns, currentTerm 6, votedFor n1, resetElectionTimer, RequestVote to n2 n3 term 6 lastLog 2/3 leadershipTransfer none

    11f.15 [41] two votes out of five are not a majority; duplicate replies and replies from non-voters do not count
      servers 5, inPreVote | PreVoteResponse, from n3 n3 n8 n9 | no election
                           | PreVoteResponse false, from n4    | no election
                           | PreVoteResponse, from n5          | campaigns

    11f.16 [41] exactly half the votes is not enough; a sole voter sends no PreVotes
      servers 4, inPreVote | PreVoteResponse          | no election
                           | PreVoteResponse, from n3 | campaigns
      voters n1, inPreVote |                          | leader, currentTerm 6

    11f.17 [41] in a joint configuration, both majorities are needed
      voters n1 n4 n5, oldVoters n1 n2 n3, inPreVote | PreVoteResponse, from n2 n3 | no election
                                                     | PreVoteResponse, from n5    | campaigns
      voters n1 n4 n5, oldVoters n1 n2 n3, inPreVote | PreVoteResponse, from n4 n5 | no election
                                                     | PreVoteResponse, from n2    | campaigns

    11f.18 [42] replying to a PreVote does not change the server's state
      log 1 3, leaderSilent | PreVote, lastLog 2/3          | would vote
                            | PreVote, from n3, lastLog 3/3 | would vote
                            | PreVote, lastLog 1/1          | would refuse
                            | PreVote, lastLog 2/3          | would vote
                            |                               | grants votes

    11f.19 [42] the reply to a PreVote does not depend on votedFor
      votedFor n3, leaderSilent | PreVote                  | would vote
      inPreVote                 | PreVoteResponse, from n3 |
                                | PreVote                  | would vote

    11f.20 [42] a PreVote is granted only for a newer term, and only for an up-to-date log
      log 1 3 3, leaderSilent
        | PreVote, proposedTerm 5, lastLog 3/3 or PreVote, lastLog 2/3 or PreVote, lastLog 5/2 | would refuse
      log 1 3 3, leaderSilent | PreVote, lastLog 3/3 or PreVote, lastLog 1/4 or PreVote, lastLog 7/3 | would vote

    11f.22 [42] a server that sends a PreVote with a stale term learns of the newer one and adopts it
      leaderSilent             | PreVote, term 3                               | would refuse
                               | PreVote, term 4, lastLog 2/4                  | would refuse
      currentTerm 4, inPreVote | PreVoteResponse false, term 8, proposedTerm 5 | currentTerm 8

    11f.23 [43] replies to an older pre-vote do not count
      servers 5, inPreVote
        | PreVoteResponse then RequestVote, from n3, term 8 then PreVoteResponse, from n4 n5, proposedTerm 6   | no election
        | electionTimeout then PreVoteResponse, from n2 n3 n4 n5, proposedTerm 6 then PreVoteResponse, from n4 | no election
        | PreVoteResponse, from n5                                                                             | campaigns

    11f.24 [43] hearing from a leader ends the pre-vote, even if the leader is silent afterwards
      inPreVote | AppendEntries or Confirm or InstallSnapshot |
                | PreVoteResponse, from n3                    | no election
                | minimumElectionTimeout then PreVoteResponse | no election

    11f.25 [43] pre-vote replies change nothing if no pre-vote is in progress or the election has already started
      leaderSilent       | PreVoteResponse, from n2 n3                                                          | no election
      servers 5, inPreVote | PreVoteResponse, from n2 n3                                                          | campaigns
                           | PreVoteResponse, from n4 n5, term 5 then PreVoteResponse, from n4 n5, proposedTerm 6 | currentTerm 6
                           | PreVoteResponse, from n2 n3 n4                                                       | currentTerm 6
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

        const server = `currentTerm 99, log ${voterLog.join(" ")}, voters n1 n2 n3, leaderSilent`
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
})

group("11f", "Check-quorum", () => {
  rowsWith(["prevote"])(`
    11f.27 [44] a leader with no replies since its last \`electionTimeout\` steps down but keeps its term
      leads 3 | electionTimeout                           | still leads
              | timeout                                   | steps down, redirects elsewhere
      leads 4 | electionTimeout then success then timeout | steps down

    11f.28 [44] a leader counts itself towards the majority
      leads 3 | electionTimeout               |
              | success then timeout          | still leads
              | success, from n3 then timeout | still leads
      leads 1 | 4x timeout                    | still leads

    11f.29 [44] a leader with four peers needs replies from two of them; each peer counts once
      leads 5 | electionTimeout                      |
              | 3x: success, from n4 n5 then timeout | still leads
              | success, from n4 n4 n4 then timeout  | steps down

    11f.30 [44] only replies since the last \`electionTimeout\` count
      leads 5 | electionTimeout then success, from n2 n3 n4 n5 then timeout | still leads
              | success then timeout                                        | steps down
      leads 5 | electionTimeout then success, from n2 n3 then timeout       | still leads
              | timeout                                                     | steps down

    11f.31 [44] refusals count as replies, and so do ConfirmResponse and InstallSnapshotResponse
      leads 3 | electionTimeout                                             |
              | success false or ConfirmResponse or received 0              |
              | electionTimeout                                             | still leads
      leads 3, voters n1 n2 n3
        | electionTimeout                                                                             |
        | success 0 or success false, conflict 1/null or installed or received 9, lastIncludedIndex 1 |
        | electionTimeout                                                                             | still leads

    11f.32 [44] only replies from voters count
      leads 5, voters n1 n2 n3 | electionTimeout then ConfirmResponse, from n4 n5 then electionTimeout | steps down

    11f.33 [44] in a joint configuration, both majorities must reply
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | electionTimeout then success, from n4 n2 then timeout | still leads
                                                   | success, from n4 n5 then timeout                      | steps down
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | electionTimeout then success, from n2 n3 then timeout | steps down

    11f.34 [44] replies with a stale term do not count, even if the same server leads again
      leads 3 | electionTimeout then success, term 0 then electionTimeout                     | steps down
      leads 3 | electionTimeout then success then success, term 2 then minimumElectionTimeout |
              | elect then lose then 2x electionTimeout                                       | follower

    11f.35 [39 41 44] a server that was cut off by a network partition does not depose the leader when it returns
      leads 3 | partition n3                                    |
              | 10x: n3 timeout then heartbeat                  |
              | heal then n3 timeout then settle then heartbeat | all currentTerm 1, all leader n1

    11f.36 [39 40 41 44] when the leader is gone, another one is elected quickly
      leads 5 | partition n1 then all minimumElectionTimeout then n2 electionTimeout then settle | n2 leader n2
              | 2x timeout                                                                       | steps down
              | heal then n2 heartbeat                                                           | leader n2
              | RequestVote, from n3, term 9                                                     | effects none
  `)

  // Six heartbeats give n1 ample time to find that n3 needs its snapshot. No chunk arrives, so n1 is still sending it.
  rowsWith(["prevote", "snapshots"])(`
    11f.37 [44] a leader that has stepped down sends no more chunks of its snapshot
      leads 3 | partition n3 then 3x propose then 3x heartbeat then compact then heal |
              | 6x: heartbeatTimeout then deliverExcept InstallSnapshot               |
              | lose then 2x timeout                                                  | steps down
              | received 1, from n3                                                   | effects none
  `)

  rowsWith(["prevote", "reads"])(`
    11f.39 [44] a reply to an earlier round counts too
      leads 3, voters n1 n2 n3 | read then settle then read then lose then electionTimeout |
                               | ConfirmResponse, round #1 then electionTimeout            | still leads
  `)

  rowsWith(["prevote", "membership"])(`
    11f.38 [41 44] a server whose removal is not committed does not count itself, as a leader or in a pre-vote
      leads 3 | changeMembership n2 n3 then until 2 configurations then lose |
              | electionTimeout then ConfirmResponse then timeout            | steps down
              | timeout                                                      | PreVote to n2 n3
              | PreVoteResponse                                              | no election
              | PreVoteResponse, from n3                                     | campaigns
  `)

  schedules(`
    11f.65 [39 40 41 42 43 44] random schedules
      11601-11602 | voters 3, steps 250, chapters prevote
      11604-11605 | voters 5, steps 250, chapters prevote
  `)
})
