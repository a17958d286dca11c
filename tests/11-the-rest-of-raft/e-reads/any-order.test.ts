/**
 * Tests reads (chapter 5) in large numbers, and against a model, with random and interleaved events.
 * `assertReads` names reads by their order in the test, so `served: [1]` is about the first `read()`.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { heartbeatTimeout } from "../../support/inputs.ts"
import type { FullCluster } from "../support/clusters/full-cluster.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import { confirmResponseFrom } from "../support/inputs.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { runRandomWalks, type InterferingChapter } from "../support/random-walks/walk.ts"
import { assertReads, nthRound } from "../support/reads/assertions.ts"
import { ReadsModel } from "../support/reads/model.ts"

/** A lease, in milliseconds. It is not a whole number, because a real lease is the result of a division. */
const fractionalLease = 62.5

group("11e", "Any number of reads, in any order", { timeFactor: 3 }, () => {
  test("11e.30", "more than a thousand reads can wait, and each gets its result", { rules: [36, 37] }, () => {
    const healthy = clusterWithWaitingReads(1_100)
    healthy.heartbeatRounds("n1", 3)
    assertResults(healthy, { count: 1_100, result: "readable" }, "all messages arrive, for three heartbeats")

    const deposed = clusterWithWaitingReads(300)
    deposed.handle("n1", { type: "Confirm", from: "n2", to: "n1", term: 2, round: 1 })
    assertResults(deposed, { count: 300, result: "notReadable" }, "n1 steps down")
  })

  test("11e.31", "a round may take many heartbeats, and a leader may need many rounds", { rules: [32, 34] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads"], servers: 3, voters: ["n1", "n2", "n3"] }), (n1, { network }) => {
      n1.read()
      n1.handle(heartbeatTimeout, { times: 120 })
      network.loseAll()
      assertReads(n1, { waiting: [1] })

      n1.handle(heartbeatTimeout)
      n1.assertSent("Confirm", { to: ["n2", "n3"], round: nthRound(n1, 1) })

      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })

    // Late replies to rounds 45 and 1 must not confirm round 301. In a counter of one byte, 301 would equal 45.
    startingAs(leaderOfCluster({ chapters: ["reads"], servers: 3, voters: ["n1", "n2", "n3"] }), (n1, { network }) => {
      for (let i = 0; i < 300; i++) {
        network.loseAll()
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
      }
      assertReads(n1, { served: [1, 300] })

      network.loseAll()
      n1.read()
      n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 45) }))
      n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
      assertReads(n1, { waiting: [301] })
    })
  })

  test(
    "11e.32",
    "random events: every read is answered at the right step",
    { rules: [31, 32, 33, 34, 35, 36, 37] },
    () => {
      compareWithModel(["reads"], { count: 15 })
      compareWithModel(["reads", "membership", "prevote"], { count: 30 })
    },
  )

  test(
    "11e.33",
    "random events, while snapshots are sent and received",
    { rules: [31, 32, 33, 34, 35, 36, 37] },
    () => {
      compareWithModel(["reads"], { count: 10, interfering: ["snapshots"] })
    },
  )

  test(
    "11e.34",
    "a round of Confirms is interleaved with the leader's other work",
    { rules: [31, 32, 33, 34, 35, 36, 37] },
    () => {
      // Interleaves a round of Confirms with a snapshot, a transfer and so on. The model judges every step. After each
      // phase, it also requires that a round has started if a read needs one.
      checkInterleavings("round", (walk) => {
        const model = new ReadsModel(walk, null)
        return () => model.assertRound()
      })
    },
  )

  test("11e.53", "random events, with leases", { rules: [31, 32, 33, 34, 35, 36, 37, 38] }, () => {
    compareWithModel(["reads"], { count: 25, lease: fractionalLease })
    compareWithModel(["reads", "membership", "prevote", "transfer"], { count: 30, lease: fractionalLease })
  })
})

interface ModelOptions {
  /** The number of random walks. Each is a sequence of random events on one server. */
  readonly count: number
  readonly lease?: number | null
  /** Other chapters, whose events are mixed in and must make no difference. */
  readonly interfering?: readonly InterferingChapter[]
}

function compareWithModel(chapters: readonly Chapter[], { count, lease = null, interfering = [] }: ModelOptions): void {
  runRandomWalks({
    chapters,
    interfering,
    lease,
    count,
    setUp: (walk) => {
      const model = new ReadsModel(walk, lease)
      return (random) => model.move(random)
    },
  })
}

function clusterWithWaitingReads(count: number): FullCluster {
  const cluster = clusterWithLeader(["reads"])
  for (let i = 0; i < count; i++) cluster.read("n1")
  return cluster
}

function assertResults(
  cluster: FullCluster,
  { count, result }: { count: number; result: string },
  cause: string,
): void {
  const results = [...cluster.machines.readResults.values()].filter((got) => got === result)
  assertEqual(results.length, count, `n1 leads and receives ${count} reads; then ${cause}: how many are ${result}`)
}
