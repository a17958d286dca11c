// Tests check-quorum (chapter 6).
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
import { group, forSeeds, test } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11f", "Check-quorum", () => {
  rowsWith(["prevote"])(`
    11f.27 [rule 44] a leader with no replies since its last \`electionTimeout\` steps down but keeps its term
      leads 3 | electionTimeout                           | still leads
              | timeout                                   | steps down, redirects elsewhere
      leads 4 | electionTimeout then success then timeout | steps down
    11f.28 [rule 44] a leader counts itself towards the majority
      leads 3 | electionTimeout               |
              | success then timeout          | still leads
              | success, from n3 then timeout | still leads
      leads 1 | 4x timeout                    | still leads
    11f.29 [rule 44] a leader with four peers needs replies from two of them; each peer counts once
      leads 5 | electionTimeout                      |
              | 3x: success, from n4 n5 then timeout | still leads
              | success, from n4 n4 n4 then timeout  | steps down
    11f.30 [rule 44] only replies since the last \`electionTimeout\` count
      leads 5 | electionTimeout then success, from n2 n3 n4 n5 then timeout | still leads
              | success then timeout                                        | steps down
      leads 5 | electionTimeout then success, from n2 n3 then timeout       | still leads
              | timeout                                                     | steps down
    11f.31 [rule 44] refusals count as replies, and so do ConfirmResponse and InstallSnapshotResponse
      leads 3 | electionTimeout                                             |
              | success false or ConfirmResponse or received 0              |
              | electionTimeout                                             | still leads
      leads 3, voters n1 n2 n3
        | electionTimeout                                                                             |
        | success 0 or success false, conflict 1/null or installed or received 9, lastIncludedIndex 1 |
        | electionTimeout                                                                             | still leads
    11f.32 [rule 44] only replies from voters count
      leads 5, voters n1 n2 n3 | electionTimeout then ConfirmResponse, from n4 n5 then electionTimeout | steps down
    11f.33 [rule 44] in a joint configuration, both majorities must reply
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | electionTimeout then success, from n4 n2 then timeout | still leads
                                                   | success, from n4 n5 then timeout                      | steps down
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | electionTimeout then success, from n2 n3 then timeout | steps down
    11f.34 [rule 44] replies with a stale term do not count, even if the same server leads again
      leads 3 | electionTimeout then success, term 0 then electionTimeout                     | steps down
      leads 3 | electionTimeout then success then success, term 2 then minimumElectionTimeout |
              | elect then lose then 2x electionTimeout                                       | follower
    11f.35 [rules 39, 41, 44] a server that was cut off by a network partition does not depose the leader when it returns
      leads 3 | partition n3                                    |
              | 10x: n3 timeout then heartbeat                  |
              | heal then n3 timeout then settle then heartbeat | all currentTerm 1, all leader n1
    11f.36 [rules 39, 40, 41, 44] when the leader is gone, another one is elected quickly
      leads 5 | partition n1 then all minimumElectionTimeout then n2 electionTimeout then settle | n2 leader n2
              | 2x timeout                                                                       | steps down
              | heal then n2 heartbeat                                                           | leader n2
              | RequestVote, from n3, term 9                                                     | effects none
  `)

  // Six heartbeats give n1 ample time to find that n3 needs its snapshot. No chunk arrives, so n1 is still sending it.
  rowsWith(["prevote", "snapshots"])(`
    11f.37 [rule 44] a leader that has stepped down sends no more chunks of its snapshot
      leads 3 | partition n3 then 3x propose then 3x heartbeat then compact then heal |
              | 6x: heartbeatTimeout then deliverExcept InstallSnapshot               |
              | lose then 2x timeout                                                  | steps down
              | received 1, from n3                                                   | effects none
  `)

  rowsWith(["prevote", "membership"])(`
    11f.38 [rules 41, 44] a server whose removal is not committed does not count itself, as a leader or in a pre-vote
      leads 3 | changeMembership n2 n3 then until 2 configurations then lose |
              | electionTimeout then ConfirmResponse then timeout            | steps down
              | timeout                                                      | PreVote to n2 n3
              | PreVoteResponse                                              | no election
              | PreVoteResponse, from n3                                     | campaigns
  `)

  rowsWith(["prevote", "reads"])(`
    11f.39 [rule 44] a reply to an earlier round counts too
      leads 3, voters n1 n2 n3 | read then settle then read then lose then electionTimeout |
                               | ConfirmResponse, round #1 then electionTimeout            | still leads
  `)

  test("11f.65", "random schedules", { rules: [39, 40, 41, 42, 43, 44], timeFactor: 5 }, () => {
    forSeeds({ first: 11601, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["prevote"] })
    })
    forSeeds({ first: 11604, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 5, steps: 250, chapters: ["prevote"] })
    })
  })
})
