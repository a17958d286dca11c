/**
 * Tests leases (rule 38): for a while after a round of Confirms, a leader serves reads without another round. In the
 * rows, `lease 100` is the length of the lease and `read 1000` is a read at time 1000, both in milliseconds.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, forSeeds, group, assertTrue, assertEqual } from "#suite"
import { project } from "../support/project.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { TimedCluster } from "../support/clusters/timed-cluster.ts"

group("11e", "Leases", () => {
  rowsWith(["reads"])(`
    11e.35 [rule 38] during the lease, reads are served immediately; once it expires, they are not
      leads 3, lease 100 | read 1000 then settle                                  | readsServed 1
                         | read 1000 then read 1001 then read 1050 then read 1099 | readsServed 2 3 4 5
                         | read 1100 then read 1101                               | readsWaiting 6 7
    11e.36 [rule 38] a lease starts with the read, not when the reply arrives
      leads 3, lease 100 | read 1000 then read 1090       | readsWaiting 1 2
                         | ConfirmResponse then read 1150 | readsWaiting 3
    11e.37 [rule 38] a round's lease starts at the \`now\` of the first read that waited for that round
      leads 3, lease 100 | read 1000 then read 1090 then ConfirmResponse | readsServed 1, readsWaiting 2
                         | heartbeatTimeout then ConfirmResponse         | readsServed 2
                         | read 1150 then read 1189                      | readsServed 3 4
                         | read 1190                                     | readsWaiting 5
    11e.38 [rule 38] during the first round, there is no lease yet
      leads 3, lease 100 | read 1000 then read 1001 | readsWaiting 1 2
    11e.39 [rule 38] when a lease has ended, the next round starts another one
      leads 3, lease 100 | read 1000 then settle then read 1200 then settle | readsServed 1 2
                         | read 1299                                        | readsServed 3
                         | read 1300                                        | readsWaiting 4
    11e.40 [rule 38] a lease is not extended by heartbeats or by reads served under it
      leads 3, lease 100 | read 1000 then settle then read 1040 then read 1080 then read 1099 | readsServed 1 2 3 4
                         | 3x heartbeat then read 1120                                        | readsWaiting 5
    11e.41 [rule 38] a read without \`now\` neither uses nor starts a lease
      leads 3, lease 100 | read then settle then read 1    | readsServed 1, readsWaiting 2
      leads 3, lease 100 | read 1000 then settle then read | readsServed 1, readsWaiting 2
      leads 3, lease 100 | read then read then read 1000 then 3x heartbeat then read 1010 | readsServed 1 2 3, readsWaiting 4
    11e.42 [rule 38] if \`stepWith\` was given no lease, every read needs a round
      leads 3 | read 1000 then settle then read 1000 then read 1001 | readsServed 1, readsWaiting 2 3
    11e.43 [rule 38] without a majority, there is no lease
      leads 5, lease 100 | read 1000 then ConfirmResponse then read 1001 | readsWaiting 1 2
    11e.44 [rule 38] a lease ends with the term, so a re-elected leader needs a new round
      leads 3, lease 100 | read 1000 then settle                                         | readsServed 1
                         | deposed then lose then elect then 3x heartbeat then read 1010 | readsWaiting 2
                         | 3x heartbeat then read 1020                                   | readsServed 2 3
    11e.45 [rules 33, 38] even with a lease, an entry from the leader's own term must be committed first
      leads 3, lease 100 | deposed then lose then timeout then deliverExcept AppendEntries | leader
                         | read 1000 then ConfirmResponse then read 1010                   | readsWaiting 1 2
                         | lose                                                            |
                         | 4x: heartbeatTimeout then deliverExcept Confirm                 | readsServed 1 2
  `)

  rowsWith(["reads", "transfer"])(`
    11e.46 [rule 38] there is no lease in a term in which the leader sent TimeoutNow
      leads 3, lease 100 | read 1000 then settle then transferLeadership to n2 | readsServed 1, eventualTimeoutNow n2
                         | read 1010                                           | readsWaiting 2
    11e.47 [rule 38] there is no lease after a failed transfer either, because the successor may still start an election
      leads 3, lease 100 | read 1000 then settle then transferLeadership to n2 | readsServed 1, eventualTimeoutNow n2
                         | electionTimeout then read 1010                      | readsWaiting 2
                         | heartbeatTimeout then deliverExcept TimeoutNow then read 1020 | readsWaiting 3
    11e.48 [rule 38] leases resume in a later term
      leads 3, lease 100 | transferLeadership to n2                       | eventualTimeoutNow n2
                         | deposed then lose then elect then 3x heartbeat |
                         | read 1000 then settle then read 1010           | readsServed 1 2
  `)

  test(
    "11e.49",
    "a lease ends early enough before the shortest timeout to allow for clock drift",
    { rules: [38] },
    () => {
      const roundingError = 1e-9
      for (const shortest of [150, 100, 333, 1_000, 60_000]) {
        for (const drift of [0.1, 0, 0.001, 0.05, 0.2, 1.5]) {
          const lease = project.leaseFor(shortest, drift)
          const limit = shortest / (1 + drift)
          const scenario = `leaseFor(${shortest}, ${drift}): ${shortest} ms on a clock ${drift * 100} percent faster is ${limit.toFixed(2)} ms on the leader's clock`
          assertTrue(lease <= limit + roundingError, {
            scenario,
            expected: `at most ${limit.toFixed(2)}`,
            got: String(lease),
          })

          // Check that the lease is not needlessly short, but only for realistic drifts, which are below 100 percent.
          if (drift < 1) {
            assertTrue(lease >= limit / 2 - roundingError, {
              scenario,
              expected: `at least ${(limit / 2).toFixed(2)}`,
              got: String(lease),
            })
          }
        }
      }
    },
  )

  rowsWith(["reads"])(`
    11e.50 [rules 36, 38] a read within the lease overtakes one that is waiting, and both are served
      leads 3, lease 100 | read 1000 then settle then read then read 1010 | readsServed 1 3, readsWaiting 2
                         | 3x heartbeat                                   | readsServed 2
  `)

  test(
    "11e.51",
    "with drifting clocks and changing leaders, no read is stale",
    { rules: [33, 38], timeFactor: 5 },
    () => {
      forSeeds({ first: 11_540, count: 3 }, (seed) => {
        const timed = new TimedCluster(3, seed)
        timed.run(1200)
      })
    },
  )

  test("11e.52", "with drifting clocks, every read eventually gets a reply", { rules: [36, 38], timeFactor: 5 }, () => {
    forSeeds({ first: 11_560, count: 1 }, (seed) => {
      const timed = new TimedCluster(3, seed)
      timed.run(800)
      timed.endFaults()
      timed.run(1500)

      const { cluster, readReceivers } = timed
      const open = [...readReceivers.keys()].filter((read) => !cluster.machines.readResults.has(read))
      assertEqual(open, [], `${cluster.trace()}\nreads still pending long after the last fault`)
    })
  })
})
