/**
 * Tests leases (rule 38): for a while after a round of Confirms, a leader serves reads without another round.
 * `lease` is its length, and `now` is the time of a read, both in milliseconds.
 * `assertReads` names reads by their order in the test, so `served: [1]` is about the first `read()`.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, forSeeds, group, assertTrue, assertEqual } from "#suite"
import { electionTimeout, heartbeatTimeout } from "../../support/inputs.ts"
import { TimedCluster } from "../support/clusters/timed-cluster.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import { confirmResponseFrom, transferLeadershipTo } from "../support/inputs.ts"
import { assertEventualTimeoutNow } from "../support/prevote/assertions.ts"
import { project } from "../support/project.ts"
import { assertReads } from "../support/reads/assertions.ts"

const chapters = ["reads"] as const

group("11e", "Leases", () => {
  test(
    "11e.35",
    "during the lease, reads are served immediately; once it expires, they are not",
    { rules: [38] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
        n1.read({ now: 1000 })
        network.settle()
        assertReads(n1, { served: [1] })

        n1.read({ now: 1000 })
        n1.read({ now: 1001 })
        n1.read({ now: 1050 })
        n1.read({ now: 1099 })
        assertReads(n1, { served: [2, 3, 4, 5] })

        n1.read({ now: 1100 })
        n1.read({ now: 1101 })
        assertReads(n1, { waiting: [6, 7] })
      })
    },
  )

  test("11e.36", "a lease starts with the read, not when the reply arrives", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1) => {
      n1.read({ now: 1000 })
      n1.read({ now: 1090 })
      assertReads(n1, { waiting: [1, 2] })

      n1.handle(confirmResponseFrom("n2"))
      n1.read({ now: 1150 })
      assertReads(n1, { waiting: [3] })
    })
  })

  test(
    "11e.37",
    "a round's lease starts at the `now` of the first read that waited for that round",
    { rules: [38] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1) => {
        n1.read({ now: 1000 })
        n1.read({ now: 1090 })
        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { served: [1], waiting: [2] })

        n1.handle(heartbeatTimeout)
        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { served: [2] })

        n1.read({ now: 1150 })
        n1.read({ now: 1189 })
        assertReads(n1, { served: [3, 4] })

        n1.read({ now: 1190 })
        assertReads(n1, { waiting: [5] })
      })
    },
  )

  test("11e.38", "during the first round, there is no lease yet", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1) => {
      n1.read({ now: 1000 })
      n1.read({ now: 1001 })
      assertReads(n1, { waiting: [1, 2] })
    })
  })

  test("11e.39", "when a lease has ended, the next round starts another one", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      n1.read({ now: 1200 })
      network.settle()
      assertReads(n1, { served: [1, 2] })

      n1.read({ now: 1299 })
      assertReads(n1, { served: [3] })

      n1.read({ now: 1300 })
      assertReads(n1, { waiting: [4] })
    })
  })

  test("11e.40", "a lease is not extended by heartbeats or by reads served under it", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      n1.read({ now: 1040 })
      n1.read({ now: 1080 })
      n1.read({ now: 1099 })
      assertReads(n1, { served: [1, 2, 3, 4] })

      n1.heartbeatAndSettle({ times: 3 })
      n1.read({ now: 1120 })
      assertReads(n1, { waiting: [5] })
    })
  })

  test("11e.41", "a read without `now` neither uses nor starts a lease", { rules: [38] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3, lease: 100 })

    startingAs(start, (n1, { network }) => {
      n1.read()
      network.settle()
      n1.read({ now: 1 })
      assertReads(n1, { served: [1], waiting: [2] })
    })

    startingAs(start, (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      n1.read()
      assertReads(n1, { served: [1], waiting: [2] })
    })

    startingAs(start, (n1) => {
      n1.read()
      n1.read()
      n1.read({ now: 1000 })
      n1.heartbeatAndSettle({ times: 3 })
      n1.read({ now: 1010 })
      assertReads(n1, { served: [1, 2, 3], waiting: [4] })
    })
  })

  test("11e.42", "if `stepWith` was given no lease, every read needs a round", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      n1.read({ now: 1000 })
      n1.read({ now: 1001 })
      assertReads(n1, { served: [1], waiting: [2, 3] })
    })
  })

  test("11e.43", "without a majority, there is no lease", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5, lease: 100 }), (n1) => {
      n1.read({ now: 1000 })
      n1.handle(confirmResponseFrom("n2"))
      n1.read({ now: 1001 })
      assertReads(n1, { waiting: [1, 2] })
    })
  })

  test("11e.44", "a lease ends with the term, so a re-elected leader needs a new round", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      assertReads(n1, { served: [1] })

      n1.learnOfNewerTerm()
      network.loseAll()
      n1.winElection()
      n1.heartbeatAndSettle({ times: 3 })
      n1.read({ now: 1010 })
      assertReads(n1, { waiting: [2] })

      n1.heartbeatAndSettle({ times: 3 })
      n1.read({ now: 1020 })
      assertReads(n1, { served: [2, 3] })
    })
  })

  test(
    "11e.45",
    "even with a lease, an entry from the leader's own term must be committed first",
    { rules: [33, 38] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
        n1.learnOfNewerTerm()
        network.loseAll()
        n1.timeOut()
        network.deliverAllExcept({ type: "AppendEntries" })
        n1.assertState({ role: "leader" })

        n1.read({ now: 1000 })
        n1.handle(confirmResponseFrom("n2"))
        n1.read({ now: 1010 })
        assertReads(n1, { waiting: [1, 2] })

        network.loseAll()
        for (let i = 0; i < 4; i++) {
          n1.handle(heartbeatTimeout)
          network.deliverAllExcept({ type: "Confirm" })
        }
        assertReads(n1, { served: [1, 2] })
      })
    },
  )

  test("11e.46", "there is no lease in a term in which the leader sent TimeoutNow", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "transfer"], servers: 3, lease: 100 }), (n1, { network }) => {
      n1.read({ now: 1000 })
      network.settle()
      n1.handle(transferLeadershipTo("n2"))
      assertReads(n1, { served: [1] })
      assertEventualTimeoutNow(n1, { to: "n2" })

      n1.read({ now: 1010 })
      assertReads(n1, { waiting: [2] })
    })
  })

  test(
    "11e.47",
    "there is no lease after a failed transfer either, because the successor may still start an election",
    { rules: [38] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["reads", "transfer"], servers: 3, lease: 100 }), (n1, { network }) => {
        n1.read({ now: 1000 })
        network.settle()
        n1.handle(transferLeadershipTo("n2"))
        assertReads(n1, { served: [1] })
        assertEventualTimeoutNow(n1, { to: "n2" })

        n1.handle(electionTimeout)
        n1.read({ now: 1010 })
        assertReads(n1, { waiting: [2] })

        n1.handle(heartbeatTimeout)
        network.deliverAllExcept({ type: "TimeoutNow" })
        n1.read({ now: 1020 })
        assertReads(n1, { waiting: [3] })
      })
    },
  )

  test("11e.48", "leases resume in a later term", { rules: [38] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "transfer"], servers: 3, lease: 100 }), (n1, { network }) => {
      n1.handle(transferLeadershipTo("n2"))
      assertEventualTimeoutNow(n1, { to: "n2" })

      n1.learnOfNewerTerm()
      network.loseAll()
      n1.winElection()
      n1.heartbeatAndSettle({ times: 3 })

      n1.read({ now: 1000 })
      network.settle()
      n1.read({ now: 1010 })
      assertReads(n1, { served: [1, 2] })
    })
  })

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

  test(
    "11e.50",
    "a read within the lease overtakes one that is waiting, and both are served",
    { rules: [36, 38] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3, lease: 100 }), (n1, { network }) => {
        n1.read({ now: 1000 })
        network.settle()
        n1.read()
        n1.read({ now: 1010 })
        assertReads(n1, { served: [1, 3], waiting: [2] })

        n1.heartbeatAndSettle({ times: 3 })
        assertReads(n1, { served: [2] })
      })
    },
  )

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
