/**
 * Tests joint consensus, which needs two majorities (chapter 4). `../support/membership/rules.ts` also checks
 * every step.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { group, forSeeds, test } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11d", "Two majorities", () => {
  rowsWith(["membership"])(`
    11d.4 [rule 22] in a joint configuration, winning only one of the two majorities is not enough
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3 | timeout then voteGranted, from n2 n3    | candidate
      "                                                 | timeout then voteGranted, from n2 n3 n4 | candidate
      "                                                 | timeout then voteGranted, from n4 n5 n6 | candidate
      "                                                 | timeout then voteGranted, from n2 n4 n5 | leader
    11d.5 [rules 22, 23] in a joint configuration, one majority is not enough to commit an entry
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | timeout then deliverExcept AppendEntries         | leader
        | 4x: deliverExcept n4 n5 n6 then heartbeatTimeout | commitIndex 0
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | timeout then deliverExcept AppendEntries      | leader
        | 4x: deliverExcept n2 n3 then heartbeatTimeout | commitIndex 0
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | timeout then deliverExcept AppendEntries      | leader
        | 4x: deliverExcept n3 n6 then heartbeatTimeout | voters n4 n5 n6, oldVoters none
    11d.6 [rule 23] a new leader finishes a change it finds in its log
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | n2 timeout then settle then 6x n2 heartbeat | n4 voters n4 n5 n6, n5 voters n4 n5 n6, n6 voters n4 n5 n6
        |                                             | n4 oldVoters none, n5 oldVoters none, n6 oldVoters none
    11d.7 [rule 23] a new leader does not finish a change before the joint configuration is committed
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | timeout then deliverExcept AppendEntries then heartbeatTimeout then deliverExcept n4 n5 n6 | leader, oldVoters n1 n2 n3
    11d.8 [rule 24] a leader being removed keeps leading until its removal is committed, then steps down
      leads 3 | changeMembership n2 n3 then until 2 configurations then lose | lastIndex 4
              | 5x: heartbeatTimeout then deliverExcept n3 then lose | leader, commitIndex 3
              | 4x heartbeat                                         | follower, commitIndex 4, redirects elsewhere
              | n2 elect then n2 propose then 3x n2 heartbeat        | n3 commitIndex 6
    11d.9 [rule 22] a vote from a non-voting server does not count
      n1 | timeout then voteGranted, from n4 n5 | candidate
         | voteGranted                          | leader, AppendEntries to n2 n3
    11d.25 [rules 20, 22, 28] the joint configuration itself needs both majorities, even when a single-server cluster grows
      leads 3, voters n1 | changeMembership n1 n2 n3 then until 1 configurations | oldVoters n1, commitIndex 2
                         | settle then 4x heartbeat                              | n3 voters n1 n2 n3, n3 oldVoters none
  `)

  test(
    "11d.56",
    "random schedules with membership changes",
    { rules: [20, 21, 22, 23, 24, 25, 26, 28, 29, 30], timeFactor: 5 },
    () => {
      forSeeds({ first: 1, count: 60 }, (seed) => {
        runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["membership"] })
      })
      forSeeds({ first: 61, count: 9 }, (seed) => {
        runFullSchedule({ seed, voters: 1, spare: 2, steps: 200, chapters: ["membership"] })
      })
    },
  )
})
