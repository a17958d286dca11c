/**
 * Tests how the successor takes over in a leadership transfer (chapter 6).
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, forSeeds } from "#suite"
import { rowsWith, rowWith } from "../support/rows/rows.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11f", "Taking over", () => {
  rowsWith(["transfer"])(`
    11f.49 [rule 48] a server that receives TimeoutNow starts an election immediately, with \`leadershipTransfer\`
      log 1 4, votedFor n2
        | TimeoutNow
          | candidate, currentTerm 6, votedFor n1, resetElectionTimer, RequestVote to n2 n3 term 6 lastLog 2/4 leadershipTransfer true
  `)

  rowsWith(["transfer", "prevote"])(`
    11f.50 [rule 48] a successor skips the pre-vote, even if it has just heard from the leader
      n1 | TimeoutNow | currentTerm 6, no PreVote, RequestVote to n2 n3
  `)

  rowsWith(["transfer"])(`
    11f.51 [rule 48] after TimeoutNow from a newer term, a server starts an election in the following term; an older TimeoutNow is ignored
      n1 | TimeoutNow, term 4 | effects none, unchanged
         | TimeoutNow, term 7 | currentTerm 8
    11f.52 [rule 48] after its own timeout, a server starts an election without \`leadershipTransfer\`
      n1 | TimeoutNow      |
         | electionTimeout | RequestVote to n2 n3 leadershipTransfer none
  `)

  test(
    "11f.53",
    "the successor wins even though all servers have just heard from a leader",
    { rules: [39, 46, 48] },
    () => {
      const row = `leads 5 | propose then lose n2 then transferLeadership to n2 then 2x heartbeat then n2 heartbeat
        | all currentTerm 2, all leader n2, equal log lengths | n2 propose | accepted 3/2`
      rowWith(["transfer"])(row)
      rowWith(["transfer", "prevote"])(row)
    },
  )

  rowsWith(["transfer"])(`
    11f.54 [rule 49] an unfinished transfer ends at the next \`electionTimeout\`, with \`declined\`
      leads 3 | propose then lose n2 then transferLeadership to n2 |
              | electionTimeout                                    | declined, leader, takes proposals
              | electionTimeout                                    | not declined
      leads 3 | transferLeadership to n2                           | eventualTimeoutNow n2
              | electionTimeout                                    | declined, leader, takes proposals
              | electionTimeout                                    | not declined
  `)

  rowsWith(["transfer", "prevote"])(`
    11f.55 [rule 49] even with check-quorum, a leader keeps leading if a majority replies
      leads 3 | transferLeadership to n2 | eventualTimeoutNow n2
              | electionTimeout          | declined, leader, takes proposals
  `)

  rowsWith(["transfer"])(`
    11f.56 [rule 49] the election timer is restarted when a transfer starts, and only then
      leads 3 | propose then lose n2 then transferLeadership to n9 | resetElectionTimer false
              | transferLeadership to n2                           | resetElectionTimer
              | transferLeadership to n3                           | resetElectionTimer false
    11f.57 [rules 45, 46, 49] after a transfer has ended, another can start, and its successor receives TimeoutNow
      leads 3 | transferLeadership to n2  | eventualTimeoutNow n2
              | electionTimeout then lose |
              | transferLeadership to n2  | not declined, eventualTimeoutNow n2, refuses proposals
      leads 3 | transferLeadership to n2  | eventualTimeoutNow n2
              | electionTimeout then lose |
              | transferLeadership to n3  | not declined, eventualTimeoutNow n3, refuses proposals
    11f.58 [rules 46, 49] a successor that catches up after the transfer has ended receives no TimeoutNow
      leads 3 | propose then lose n2 then transferLeadership to n2 then lose then electionTimeout | eventualTimeoutNow none
    11f.59 [rules 47, 49] stepping down ends a transfer, so a re-elected leader accepts proposals
      leads 3 | propose then lose n2 then transferLeadership to n2      |
              | voteGranted false, from n3, term 2 then lose then elect | takes proposals, eventualTimeoutNow none
      leads 3 | transferLeadership to n2                                | eventualTimeoutNow n2
              | voteGranted false, from n3, term 2 then lose then elect | takes proposals, eventualTimeoutNow none
  `)

  rowsWith(["transfer", "reads"])(`
    11f.61 [rules 46, 49] a leader that has sent TimeoutNow sets \`toldIn\`, so it uses no lease even after the transfer has ended
      leads 3, lease 100 | read 1000 then settle then transferLeadership to n2 | readsServed 1, eventualTimeoutNow n2
                         | read 1010                                           | readsWaiting 2
                         | electionTimeout then read 1020                      | readsWaiting 3
      leads 3, lease 100 | transferLeadership to n2                            | eventualTimeoutNow n2
                         | lose then deposed then elect then 2x heartbeat      | leader
                         | read 1000 then settle then transferLeadership to n2 | readsServed 1, eventualTimeoutNow n2
                         | electionTimeout then read 1010                      | readsWaiting 2
    11f.62 [rule 47] reads are still served during a transfer
      leads 3 | propose then lose then transferLeadership to n3 then read then ConfirmResponse | readsServed 1
  `)

  rowsWith(["transfer", "snapshots"])(`
    11f.63 [rules 46, 47] during a transfer, the leader still compacts, and a successor may catch up from the snapshot
      leads 3 | partition n2 then propose then 2x heartbeat then transferLeadership to n2 then compact | snapshot 2/1
              | heal then 4x heartbeatTimeout then deliverExcept TimeoutNow | eventualTimeoutNow n2, n2 lastIndex 2
  `)

  rowsWith(["transfer", "membership"])(`
    11f.64 [rule 46] a successor also needs the entry that ends a membership change
      leads 3 | changeMembership n1 n2 n3 then until 2 configurations         | configurations 2
              | transferLeadership to n2 then success 3 then heartbeatTimeout | not declined, no TimeoutNow, eventualTimeoutNow n2
  `)

  test("11f.66", "random schedules", { rules: [45, 46, 47, 48, 49], timeFactor: 5 }, () => {
    forSeeds({ first: 11641, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["transfer"] })
    })
    forSeeds({ first: 11643, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["transfer", "prevote"] })
    })
  })
})
