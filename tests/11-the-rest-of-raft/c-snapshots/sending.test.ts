/**
 * Tests the leader's side of chapter 3: sending a snapshot, chunk by chunk, to a follower that needs compacted entries.
 * The "position" is the offset of the chunk that the leader is sending.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`. The notation of `schedules` is explained in
 * `../support/clusters/schedule.ts`.
 */
import { test, group, assertTrue, assertEqual } from "#suite"
import { maxChunk } from "../support/clusters/machines.ts"
import { checkInterleavings } from "../support/rows/interleavings.ts"
import { project } from "../support/project.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"
import { rowsWith, rowWith } from "../support/rows/rows.ts"
import { schedules } from "../support/clusters/schedule.ts"
import { clusterWithLeader } from "../support/rows/initial-states.ts"
import { measureSending } from "../support/snapshots/sending-costs.ts"

group("11c", "Sending a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.16 [15] if a follower needs compacted entries, it is sent the snapshot
      log (5/3) 4 4, elected | n2 has 0 | InstallSnapshot to n2 term 6 lastIncludedIndex 5 lastIncludedTerm 3 offset 0
  `)

  // The next test switches fast backtracking on. Without it, the student's project 5 may move `nextIndex` below the
  // log's base after a single refusal, and the snapshot would then rightly be sent.
  rowsWith(["snapshots", "backtracking"])(`
    11c.17 [15] other followers are not sent the snapshot, not even one whose log ends with the last removed entry
      log (5/3) 4 4, elected
        | lose then success false, from n3, conflict 6/null | offset n3 none
        | n3 has 5 then 3x heartbeatTimeout                 | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 3
        | n2 has 0 then heartbeatTimeout                    | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 1
  `)

  // The next test switches flow control on. Without it, the student's project 5 may leave nextIndex where it is until a
  // reply arrives, and the snapshot would then rightly be sent.
  rowsWith(["snapshots", "flow"])(`
    11c.23 [15] a follower is not sent the snapshot while the removed entries are in flight to it
      leads 3 | partition n3 then propose then 3x heartbeat then compact | snapshot 2/1, offset n3 none
  `)

  test(
    "11c.18",
    "the chunks have at most maxChunk characters and together make up the snapshot",
    { rules: [15] },
    () => {
      assertEqual(project.maxChunk, maxChunk, "maxChunk")
      for (const length of [0, 1, maxChunk - 1, maxChunk, maxChunk + 1, 2 * maxChunk, 2.5 * maxChunk]) {
        rowWith(["snapshots"])(`log (5/3) 4 4, snapshotLength ${length}, elected | n2 has 0 then n2 acksChunks | `)
      }
    },
  )

  rowsWith(["snapshots"])(`
    11c.19 [15] the next chunk is not sent until the previous one is acknowledged
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              | offset n2 0
        | propose then success 8, from n3 then heartbeatTimeout | offset n2 0
        | received 1000, from n3 then heartbeatTimeout          | offset n2 0

    11c.40 [15 18] once the snapshot is installed, the leader sends the entries after it
      log (5/3) 4 4, elected | n2 has 0                          | offset n2 0
                             | installed then heartbeatTimeout   | matchIndex n2=5 n3=0, prevLogIndex n2 >= 5
                             | 2x heartbeatTimeout               | offset n2 none
      log (5/3) 4 4, elected | n2 has 0                          |
                             | installed then answered heartbeat | entry 6 to n2

    11c.20 [15] a follower that has installed the snapshot counts towards a majority
      log (5/3), elected | n2 has 0                           | offset n2 0
                         | installed then 2x heartbeatTimeout | offset n2 none, prevLogIndex n2 >= 5
                         | propose then heartbeatTimeout      | prevLogIndex n2 >= 5, commitIndex 5
                         | success 6                          | commitIndex 6

    11c.41 [15 18] two followers receive the snapshot independently of each other
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then lose then heartbeatTimeout |
        | heartbeatTimeout                                            | offset n2 1000
        | n3 has 0                                                    | offset n3 0
        | heartbeatTimeout                                            | offset n2 1000, offset n3 0
        | received 2000 then installed then heartbeatTimeout          | offset n3 0

    11c.42 [18] every heartbeat resends the current chunk, or asks for it
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                            | offset n2 0
        | 3x heartbeatTimeout                 | offset n2 0
        | received 1000 then heartbeatTimeout | offset n2 1000
        | heartbeatTimeout                    | offset n2 1000

    11c.43 [18] if the follower has lost the chunks it received, the leader resends them
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000        |
        | received 0 then heartbeatTimeout   | offset n2 0
        | received 100 then heartbeatTimeout | offset n2 100

    11c.44 [18] if a reply reports a higher offset, the leader continues from there
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                              | offset n2 0
        | received 131072 then heartbeatTimeout | offset n2 131072
        | heartbeatTimeout                      | offset n2 131072

    11c.45 [15 18] a reply that arrives twice counts only once
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              |
        | 2x received 1000 then heartbeatTimeout                | offset n2 1000
        | installed then success 7                              |
        | installed then received 2000 then 2x heartbeatTimeout | offset n2 none, matchIndex n2=7 n3=0, nextIndex n2=8 n3=8

    11c.54 [15 18] one chunk is sent for each heartbeat and for each reply that changes the position, and none for any other event
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                 | chunks n2 1
        | 3x received 0                            | chunks n2 0
        | 3x received 1000                         | chunks n2 1, offset n2 1000
        | 3x heartbeatTimeout                      | chunks n2 3
        | received 1000 then received 1000, term 5 | chunks n2 0
        | 3x received 500                          | chunks n2 1, offset n2 500
        | 3x success false then 3x propose         | chunks n2 0
        | received 0, lastIncludedIndex 4          | chunks n2 0
        | heartbeatTimeout                         | chunks n2 1, offset n2 500
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then n3 has 0                         |
        | received 1000, from n3 then installed, from n3 | chunks n2 0, chunks n3 1

    11c.46 [18] after another compaction, the new snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 0, lastIncludedIndex 5 then heartbeatTimeout                           | offset n2 0
        | n2 acksChunks                                                                   |

    11c.47 [18] a reply about the old snapshot does not apply to the new one
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 1000, lastIncludedIndex 5 then heartbeatTimeout     | offset n2 0, matchIndex n2=0 n3=8
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | installed, lastIncludedIndex 5 then heartbeatTimeout         | offset n2 0

    11c.48 [15 18] after another election, the snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000                                        |
        | RequestVote, from n3, term 7 then heartbeatTimeout then received 0 | no InstallSnapshot
        | lose then electionTimeout then voteGranted, from n2 n3             | currentTerm 8, leader
        | n2 has 0 then heartbeatTimeout                                     | offset n2 0

    11c.51 [15 18] an \`installed\` reply never lowers \`matchIndex\`
      log (5/3) 4 4, elected | n2 has 0 then success 6, from n3 then success 7 then installed | matchIndex n2=7 n3=6

    11c.49 [15 18] replies from unknown servers or with a stale term change nothing
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                            |
        | received 0, from n9 then installed, from n9, term 6 | matchIndex n2=0 n3=0
        | installed, term 5 then received 1000, term 5        | matchIndex n2=0 n3=0
        | heartbeatTimeout                                    | offset n2 0
  `)
})

group("11c", "Catching up from a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.33 [13 15 17] a server that was cut off catches up from the snapshot
      leads 3 | partition n3 then 3x propose then 3x heartbeat then compact then n2 compact then heal | n3 lastIndex 1
              | 8x heartbeat              | all commitIndex 4, n3 snapshot 4/1
              | propose then 3x heartbeat | all commitIndex 5, all lastIndex 5

    11c.55 [13 15 18] a server that falls behind again is sent the next snapshot
      leads 3, snapshotLength 70000
        | partition n3 then 2x propose then 2x heartbeat then compact then heal then 6x heartbeat | n3 snapshot 3/1
        | partition n3 then 2x propose then 2x heartbeat then compact then heal then 6x heartbeat | n3 snapshot 5/1

    11c.34 [15 17] a server that has installed a snapshot can become leader and send it to others
      leads 3
        | partition n3 then 3x propose then 3x heartbeat then compact then n2 compact then heal then 8x heartbeat | n3 snapshot 4/1
        | partition n2 then propose then 3x heartbeat then n3 restart then compact then heal then n3 elect | n3 leader
        | n3 propose then 8x n3 heartbeat                                                                  | all commitIndex 6
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.22 [15] a leader that is no longer a voter still sends its snapshot
      leads 4 | partition n4 then changeMembership n2 n3 n4 then success all, from n2 n3 | leader, oldVoters none
              | compact then 3x success false, from n4 then heartbeatTimeout             | InstallSnapshot to n4

    11c.21 [15] a snapshot is sent with its own configuration, not with the leader's current one
      leads 4 | partition n4 then propose then 3x heartbeat then compact then changeMembership n1 n2 n4 then 6x heartbeat | voters n1 n2 n4
              | heal then 8x heartbeat | n4 voters n1 n2 n4

    11c.56 [15 18] a server that is not yet a voter is sent the snapshot, even by a single voter
      leads 2, voters n1, snapshotLength 70000
        | compact then changeMembership n1 n2 then n2 has 0 | offset n2 0
        | lose then heartbeatTimeout | offset n2 0
        | 8x heartbeat               | n2 snapshot 2/1 voters n1, n2 voters n1 n2, n2 oldVoters none

    11c.52 [15 18] a server that is no longer being added is not sent the snapshot
      leads 4, voters n1 n2 n3
        | 3x propose then 3x heartbeat then compact then changeMembership n1 n2 n3 n4 then n4 has 0 | offset n4 0
        | changeMembership n1 n2 n3                                                                 |
        | 3x heartbeatTimeout                                                                       | offset n4 none
      leads 4, voters n1 n2 n3, snapshotLength 70000
        | 3x propose then 3x heartbeat then compact then changeMembership n1 n2 n3 n4 then n4 has 0 | offset n4 0
        | changeMembership n1 n2 n3                                                                 |
        | received 1000, from n4                                                                    | offset n4 none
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

  schedules(`
    11c.58 [13 15 18] random schedules in which chunks of several leaders' snapshots are lost, duplicated or delayed
      11300-11315 | voters 3, steps 160, chapters snapshots, snapshotLength 150000

    11c.59 [11 15 16 17] random schedules with compaction and snapshots
      11330-11341 | voters 3, steps 200, chapters snapshots
      11342       | voters 1, steps 100, chapters snapshots

    11c.60 [11 13] random schedules with membership changes
      11360-11367 | voters 3, spare 1, steps 200, chapters snapshots membership
  `)
})
