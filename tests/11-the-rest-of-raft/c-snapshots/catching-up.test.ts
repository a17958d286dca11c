/**
 * Tests that a follower that needs compacted entries catches up from a snapshot (chapter 3).
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertTrue, assertEqual, forSeeds } from "#suite"
import { maxChunk } from "../support/clusters/machines.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { measureSending } from "../support/snapshots/sending-costs.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11c", "Catching up from a snapshot", () => {
  rowsWith(["snapshots", "membership"])(`
    11c.21 [rule 15] a snapshot is sent with its own configuration, not with the leader's current one
      leads 4 | partition n4 then propose then 3x heartbeat then compact then changeMembership n1 n2 n4 then 6x heartbeat | voters n1 n2 n4
              | heal then 8x heartbeat | n4 voters n1 n2 n4
    11c.22 [rule 15] a leader that is no longer a voter still sends its snapshot
      leads 4 | partition n4 then changeMembership n2 n3 n4 then success all, from n2 n3 | leader, oldVoters none
              | compact then 3x success false, from n4 then heartbeatTimeout             | InstallSnapshot to n4
  `)

  rowsWith(["snapshots"])(`
    11c.33 [rules 13, 15, 17] a server that was cut off catches up from the snapshot
      leads 3 | partition n3 then 3x propose then 3x heartbeat then compact then n2 compact then heal | n3 lastIndex 1
              | 8x heartbeat              | all commitIndex 4, n3 snapshot 4/1
              | propose then 3x heartbeat | all commitIndex 5, all lastIndex 5
    11c.34 [rules 15, 17] a server that has installed a snapshot can become leader and send it to others
      leads 3
        | partition n3 then 3x propose then 3x heartbeat then compact then n2 compact then heal then 8x heartbeat | n3 snapshot 4/1
        | partition n2 then propose then 3x heartbeat then n3 restart then compact then heal then n3 elect | n3 leader
        | n3 propose then 8x n3 heartbeat                                                                  | all commitIndex 6
  `)

  test("11c.50", "a multi-chunk snapshot arrives, even if every other message is lost", { rules: [13, 15, 18] }, () => {
    const cluster = clusterWithLeader(["snapshots"], 3, { snapshotLength: 4 * maxChunk })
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

  rowsWith(["snapshots", "membership"])(`
    11c.52 [rules 15, 18] a server that is no longer being added is not sent the snapshot
      leads 4, voters n1 n2 n3
        | 3x propose then 3x heartbeat then compact then changeMembership n1 n2 n3 n4 then n4 has 0 | offset n4 0
        | changeMembership n1 n2 n3                                                                 |
        | 3x heartbeatTimeout                                                                       | offset n4 none
      leads 4, voters n1 n2 n3, snapshotLength 70000
        | 3x propose then 3x heartbeat then compact then changeMembership n1 n2 n3 n4 then n4 has 0 | offset n4 0
        | changeMembership n1 n2 n3                                                                 |
        | received 1000, from n4                                                                    | offset n4 none
  `)

  rowsWith(["snapshots"])(`
    11c.55 [rules 13, 15, 18] a server that falls behind again is sent the next snapshot
      leads 3, snapshotLength 70000
        | partition n3 then 2x propose then 2x heartbeat then compact then heal then 6x heartbeat | n3 snapshot 3/1
        | partition n3 then 2x propose then 2x heartbeat then compact then heal then 6x heartbeat | n3 snapshot 5/1
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.56 [rules 15, 18] a server that is not yet a voter is sent the snapshot, even by a single voter
      leads 2, voters n1, snapshotLength 70000
        | compact then changeMembership n1 n2 then n2 has 0 | offset n2 0
        | lose then heartbeatTimeout | offset n2 0
        | 8x heartbeat               | n2 snapshot 2/1 voters n1, n2 voters n1 n2, n2 oldVoters none
  `)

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
