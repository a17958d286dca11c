/**
 * Tests that a follower that needs compacted entries catches up from a snapshot (chapter 3).
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertTrue, assertEqual, forSeeds } from "#suite"
import { heartbeatTimeout, refusalFrom, successFrom } from "../../support/inputs.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { maxChunk } from "../support/clusters/machines.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import type { TestServer } from "../support/driver/test-server.ts"
import { changeMembershipTo, proposal, snapshotResponseFrom } from "../support/inputs.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"
import { assertChunkSent, assertNoChunkSent, assertSnapshot } from "../support/snapshots/assertions.ts"
import { measureSending } from "../support/snapshots/sending-costs.ts"

const chapters = ["snapshots"] as const

group("11c", "Catching up from a snapshot", () => {
  test(
    "11c.21",
    "a snapshot is sent with its own configuration, not with the leader's current one",
    { rules: [15] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["snapshots", "membership"], servers: 4 }), (n1, { n4, network }) => {
        network.partition("n4")
        n1.handle(proposal)
        n1.heartbeatAndSettle({ times: 3 })
        n1.compact()
        n1.handle(changeMembershipTo(["n1", "n2", "n4"]))
        n1.heartbeatAndSettle({ times: 6 })
        n1.assertState({ voters: ["n1", "n2", "n4"] })

        network.heal()
        n1.heartbeatAndSettle({ times: 8 })
        n4.assertState({ voters: ["n1", "n2", "n4"] })
      })
    },
  )

  test("11c.22", "a leader that is no longer a voter still sends its snapshot", { rules: [15] }, () => {
    startingAs(leaderOfCluster({ chapters: ["snapshots", "membership"], servers: 4 }), (n1, { network }) => {
      network.partition("n4")
      n1.handle(changeMembershipTo(["n2", "n3", "n4"]))
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))
      n1.assertState({ role: "leader", oldVoters: [] })

      n1.compact()
      n1.handle(refusalFrom("n4"), { times: 3 })
      n1.handle(heartbeatTimeout)
      n1.assertSent("InstallSnapshot", { to: ["n4"] })
    })
  })

  test("11c.33", "a server that was cut off catches up from the snapshot", { rules: [13, 15, 17] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, n3, allServers, network }) => {
      network.partition("n3")
      n1.handle(proposal, { times: 3 })
      n1.heartbeatAndSettle({ times: 3 })
      n1.compact()
      n2.compact()
      network.heal()
      n3.assertLastIndex(1)

      n1.heartbeatAndSettle({ times: 8 })
      for (const server of allServers) server.assertState({ commitIndex: 4 })
      assertSnapshot(n3, { lastIncludedIndex: 4, lastIncludedTerm: 1 })

      n1.handle(proposal)
      n1.heartbeatAndSettle({ times: 3 })
      for (const server of allServers) {
        server.assertState({ commitIndex: 5 })
        server.assertLastIndex(5)
      }
    })
  })

  test(
    "11c.34",
    "a server that has installed a snapshot can become leader and send it to others",
    { rules: [15, 17] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, n3, allServers, network }) => {
        network.partition("n3")
        n1.handle(proposal, { times: 3 })
        n1.heartbeatAndSettle({ times: 3 })
        n1.compact()
        n2.compact()
        network.heal()
        n1.heartbeatAndSettle({ times: 8 })
        assertSnapshot(n3, { lastIncludedIndex: 4, lastIncludedTerm: 1 })

        network.partition("n2")
        n1.handle(proposal)
        n1.heartbeatAndSettle({ times: 3 })
        n3.restart()
        n1.compact()
        network.heal()
        n3.winElection()
        n3.assertState({ role: "leader" })

        n3.handle(proposal)
        n3.heartbeatAndSettle({ times: 8 })
        for (const server of allServers) server.assertState({ commitIndex: 6 })
      })
    },
  )

  test("11c.50", "a multi-chunk snapshot arrives, even if every other message is lost", { rules: [13, 15, 18] }, () => {
    const cluster = clusterWithLeader(chapters, 3, { snapshotLength: 4 * maxChunk })
    cluster.partition("n3")
    for (const command of ["a", "b", "c"]) cluster.propose("n1", command)
    cluster.heartbeatRounds("n1", 3)
    cluster.compact("n1")
    cluster.heal()

    let count = 0
    for (let heartbeats = 0; heartbeats < 60 && cluster.node("n3").snapshot.lastIncludedIndex === 0; heartbeats++) {
      cluster.heartbeat("n1")
      while (cluster.inFlight.length > 0) {
        if (count % 2 === 0) cluster.deliver()
        else cluster.lose(0)
        count++
        if (count % 7 === 0) cluster.deliverAgain(count % 3)
      }
    }

    cluster.heartbeatRounds("n1", 4)
    const { commitIndex, snapshot } = cluster.node("n3")
    assertEqual(
      [commitIndex, snapshot.lastIncludedIndex],
      [4, 4],
      `${cluster.trace()}\nn3's commitIndex and snapshot index`,
    )
  })

  test("11c.52", "a server that is no longer being added is not sent the snapshot", { rules: [15] }, () => {
    const options = { chapters: ["snapshots", "membership"], servers: 4, voters: ["n1", "n2", "n3"] } as const
    const startAndStopAddingN4 = (n1: TestServer) => {
      n1.handle(proposal, { times: 3 })
      n1.heartbeatAndSettle({ times: 3 })
      n1.compact()
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      n1.handleRepliesFrom("n4", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n4", offset: 0 })

      n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
      n1.ignoreResults()
    }

    startingAs(leaderOfCluster(options), (n1) => {
      startAndStopAddingN4(n1)
      n1.handle(heartbeatTimeout, { times: 3 })
      assertNoChunkSent(n1, { to: "n4" })
    })

    startingAs(leaderOfCluster({ ...options, snapshotLength: 70_000 }), (n1) => {
      startAndStopAddingN4(n1)
      n1.handle(snapshotResponseFrom("n4", { received: 1000 }))
      assertNoChunkSent(n1, { to: "n4" })
    })
  })

  test("11c.55", "a server that falls behind again is sent the next snapshot", { rules: [13, 15, 18] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3, snapshotLength: 70_000 }), (n1, { n3, network }) => {
      for (const lastIncludedIndex of [3, 5]) {
        network.partition("n3")
        n1.handle(proposal, { times: 2 })
        n1.heartbeatAndSettle({ times: 2 })
        n1.compact()
        network.heal()
        n1.heartbeatAndSettle({ times: 6 })
        assertSnapshot(n3, { lastIncludedIndex, lastIncludedTerm: 1 })
      }
    })
  })

  test(
    "11c.56",
    "a server that is not yet a voter is sent the snapshot, even by a single voter",
    { rules: [15, 18] },
    () => {
      const start = leaderOfCluster({
        chapters: ["snapshots", "membership"],
        servers: 2,
        voters: ["n1"],
        snapshotLength: 70_000,
      })
      startingAs(start, (n1, { n2, network }) => {
        n1.compact()
        n1.handle(changeMembershipTo(["n1", "n2"]))
        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        assertChunkSent(n1, { to: "n2", offset: 0 })

        network.loseAll()
        n1.handle(heartbeatTimeout)
        assertChunkSent(n1, { to: "n2", offset: 0 })

        n1.heartbeatAndSettle({ times: 8 })
        assertSnapshot(n2, {
          lastIncludedIndex: 2,
          lastIncludedTerm: 1,
          configuration: { voters: ["n1"], oldVoters: [] },
        })
        n2.assertState({ voters: ["n1", "n2"], oldVoters: [] })
      })
    },
  )

  test(
    "11c.57",
    "if every message arrives twice, chunks are still repeated only by heartbeats",
    { rules: [13, 15, 18] },
    () => {
      const { scenario, offsets, heartbeats } = measureSending()
      const distinct = new Set(offsets).size
      const limit = distinct + heartbeats
      const expected = `at most ${limit} chunks: ${distinct} different ones, and one for each of ${heartbeats} heartbeats`
      assertTrue(offsets.length <= limit, { scenario, expected, got: `${offsets.length} chunks` })
    },
  )

  test(
    "11c.58",
    "random schedules in which chunks of several leaders' snapshots are lost, duplicated or delayed",
    { rules: [13, 15, 18], timeFactor: 5 },
    () => {
      forSeeds({ first: 11300, count: 16 }, (seed) => {
        runFullSchedule({ seed, voters: 3, steps: 160, chapters: ["snapshots"], snapshotLength: 150_000 })
      })
    },
  )

  test("11c.59", "random schedules with compaction and snapshots", { rules: [11, 15, 16, 17], timeFactor: 5 }, () => {
    forSeeds({ first: 11330, count: 12 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 200, chapters: ["snapshots"] })
    })
    forSeeds({ first: 11342, count: 1 }, (seed) => {
      runFullSchedule({ seed, voters: 1, steps: 100, chapters: ["snapshots"] })
    })
  })

  test("11c.60", "random schedules with membership changes", { rules: [11, 13], timeFactor: 5 }, () => {
    forSeeds({ first: 11360, count: 8 }, (seed) => {
      runFullSchedule({ seed, voters: 3, spare: 1, steps: 200, chapters: ["snapshots", "membership"] })
    })
  })

  test("11c.61", "random events on one server", { rules: [11, 12, 13, 14, 15, 16, 17, 18], timeFactor: 3 }, () => {
    // A random walk gives one server random events, and a model compares each step with the spec. The second argument
    // is the number of walks.
    runRandomReplicationWalks(["snapshots"], 50)
    runRandomReplicationWalks(["snapshots", "membership"], 10)
  })

  test(
    "11c.62",
    "sending a snapshot is interleaved with the leader's other work",
    { rules: [11, 12, 15, 18], timeFactor: 3 },
    () => {
      checkInterleavings("snapshot", addReplicationModels)
    },
  )
})
