/**
 * Tests reads that a leader cannot serve yet (chapter 5). `reads.test.ts` explains what a round is.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { group, forSeeds, test } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11e", "Reads that wait", () => {
  rowsWith(["reads"])(`
    11e.14 [rule 32] only a leader sends Confirms
      leads 3 | n2 heartbeatTimeout | no Confirm
              | read then deposed   |
              | heartbeatTimeout    | no Confirm
  `)

  rowsWith(["reads", "membership"])(`
    11e.15 [rule 32] a round ends when a new configuration makes the replies so far a majority
      leads 3 | changeMembership n1 then read | readsWaiting 1
              | success all                   | oldVoters none, readsServed 1
  `)

  rowsWith(["reads"])(`
    11e.16 [rule 33] a leader does not serve reads until an entry from its own term is committed
      log 1 4, elected | read then ConfirmResponse                            | readsWaiting 1
                       | success 2                                            | readsWaiting 1
                       | success 3 then heartbeatTimeout then ConfirmResponse | readsServed 1
    11e.17 [rule 33] if a step both applies entries and serves a read, the entries are applied first
      log 1 4, elected | read then ConfirmResponse | readsWaiting 1
                       | success 3, from n3        | readsServed 1, readable last
    11e.18 [rule 33] a read does not wait for entries that were not committed when it arrived
      leads 3          | read then propose then ConfirmResponse                | readsServed 1
      leads 3          | propose then read then ConfirmResponse                | readsServed 1
      log 1 4, elected | propose then read then ConfirmResponse then success 3 | readsServed 1
    11e.19 [rule 34] the current round's Confirms are resent with every heartbeat
      leads 3 | read then deliverExcept Confirm then lose |
              | heartbeatTimeout                          | Confirm to n2 n3 round #1
              | deliverExcept ConfirmResponse then lose   |
              | heartbeatTimeout                          | Confirm to n2 n3 round #1
              | settle                                    | readsServed 1
    11e.20 [rules 35, 36] a leader that steps down replies to all pending reads
      leads 3 | 3x read then deposed | readsRefused 1 2 3
    11e.21 [rules 35, 36] a deposed leader replies to all pending reads, even if its first entry is not committed
      log 1 4, elected | read then ConfirmResponse then AppendEntries, term 7, prevLog 2/4 | readsRefused 1, redirects to n2
    11e.22 [rule 36] each read gets one reply, even if every message arrives twice or late
      leads 3 | 2x read                                                 |
              | 4x: heartbeatTimeout then duplicate                     | readsServed 1 2
              | settle then deposed then lose then elect then heartbeat | readsServed 1 2
  `)

  rowsWith(["snapshots", "reads"])(`
    11e.23 [rules 33, 36] a read is served even if the whole log was compacted
      leads 3 | compact then read then ConfirmResponse | readsServed 1
  `)

  rowsWith(["reads", "prevote"])(`
    11e.24 [rules 35, 36] a leader that steps down without a new term also replies to all pending reads
      leads 3 | electionTimeout then 2x read then timeout | follower, readsRefused 1 2
  `)

  rowsWith(["reads", "membership"])(`
    11e.25 [rules 32, 35, 36] a leader that is being removed does not count itself, and replies to all reads when it steps down
      leads 3 | changeMembership n2 n3 then until 2 configurations then lose |
              | read then ConfirmResponse                                    | readsWaiting 1
              | ConfirmResponse, from n3                                     | readsServed 1
              | lose then read then success all, from n2 n3                  |
              | heartbeatTimeout                                             | follower, readsRefused 2
  `)

  test("11e.28", "random schedules", { rules: [31, 32, 33, 34, 35, 36, 37], timeFactor: 5 }, () => {
    forSeeds({ first: 11500, count: 4 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["reads"] })
    })
  })

  test("11e.29", "random schedules with membership changes", { rules: [31, 32, 33, 35, 36], timeFactor: 5 }, () => {
    forSeeds({ first: 11521, count: 3 }, (seed) => {
      runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["reads", "membership", "transfer"] })
    })
  })
})
