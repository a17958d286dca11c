/**
 * Tests the leader's side of chapter 3: sending a snapshot, chunk by chunk, to a follower that needs compacted entries.
 * The "position" is the offset of the chunk that the leader is sending.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertEqual } from "#suite"
import { maxChunk } from "../support/clusters/machines.ts"
import { project } from "../support/project.ts"
import { rowsWith, rowWith } from "../support/rows/rows.ts"

group("11c", "Sending a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.16 [rule 15] if a follower needs compacted entries, it is sent the snapshot
      log (5/3) 4 4, elected | n2 has 0 | InstallSnapshot to n2 term 6 lastIncludedIndex 5 lastIncludedTerm 3 offset 0
  `)

  // The next test switches fast backtracking on. Without it, the student's project 5 may move `nextIndex` below the
  // log's base after a single refusal, and the snapshot would then rightly be sent.
  rowsWith(["snapshots", "backtracking"])(`
    11c.17 [rule 15] other followers are not sent the snapshot, not even one whose log ends with the last removed entry
      log (5/3) 4 4, elected
        | lose then success false, from n3, conflict 6/null | offset n3 none
        | n3 has 5 then 3x heartbeatTimeout                 | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 3
        | n2 has 0 then heartbeatTimeout                    | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 1
  `)

  test(
    "11c.18",
    "the chunks have at most maxChunk characters and together make up the snapshot",
    { rules: [15] },
    () => {
      assertEqual(project.maxChunk, maxChunk, "maxChunk")
      for (const length of [0, 1, maxChunk - 1, maxChunk, maxChunk + 1, 2 * maxChunk, 2.5 * maxChunk]) {
        rowWith(["snapshots"])(
          `log (5/3) 4 4, snapshotLength ${length}, elected | n2 has 0 then n2 acksChunks | leader`,
        )
      }
    },
  )

  rowsWith(["snapshots"])(`
    11c.19 [rule 15] the next chunk is not sent until the previous one is acknowledged
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              | offset n2 0
        | propose then success 8, from n3 then heartbeatTimeout | offset n2 0
        | received 1000, from n3 then heartbeatTimeout          | offset n2 0
    11c.20 [rule 15] a follower that has installed the snapshot counts towards a majority
      log (5/3), elected | n2 has 0                           | offset n2 0
                         | installed then 2x heartbeatTimeout | offset n2 none, prevLogIndex n2 >= 5
                         | propose then heartbeatTimeout      | prevLogIndex n2 >= 5, commitIndex 5
                         | success 6                          | commitIndex 6
  `)

  // The next test switches flow control on. Without it, the student's project 5 may leave nextIndex where it is until a
  // reply arrives, and the snapshot would then rightly be sent.
  rowsWith(["snapshots", "flow"])(`
    11c.23 [rule 15] a follower is not sent the snapshot while the removed entries are in flight to it
      leads 3 | partition n3 then propose then 3x heartbeat then compact | snapshot 2/1, offset n3 none
  `)

  rowsWith(["snapshots"])(`
    11c.40 [rules 15, 18] once the snapshot is installed, the leader sends the entries after it
      log (5/3) 4 4, elected | n2 has 0                          | offset n2 0
                             | installed then heartbeatTimeout   | matchIndex n2=5 n3=0, prevLogIndex n2 >= 5
                             | 2x heartbeatTimeout               | offset n2 none
      log (5/3) 4 4, elected | n2 has 0                          |
                             | installed then answered heartbeat | entry 6 to n2
    11c.41 [rules 15, 18] two followers receive the snapshot independently of each other
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then lose then heartbeatTimeout |
        | heartbeatTimeout                                            | offset n2 1000
        | n3 has 0                                                    | offset n3 0
        | heartbeatTimeout                                            | offset n2 1000, offset n3 0
        | received 2000 then installed then heartbeatTimeout          | offset n3 0
    11c.42 [rule 18] every heartbeat resends the current chunk, or asks for it
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                            | offset n2 0
        | 3x heartbeatTimeout                 | offset n2 0
        | received 1000 then heartbeatTimeout | offset n2 1000
        | heartbeatTimeout                    | offset n2 1000
    11c.43 [rule 18] if the follower has lost the chunks it received, the leader resends them
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000        |
        | received 0 then heartbeatTimeout   | offset n2 0
        | received 100 then heartbeatTimeout | offset n2 100
    11c.44 [rule 18] if a reply reports a higher offset, the leader continues from there
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                              | offset n2 0
        | received 131072 then heartbeatTimeout | offset n2 131072
        | heartbeatTimeout                      | offset n2 131072
    11c.45 [rules 15, 18] a reply that arrives twice counts only once
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              |
        | 2x received 1000 then heartbeatTimeout                | offset n2 1000
        | installed then success 7                              |
        | installed then received 2000 then 2x heartbeatTimeout | offset n2 none, matchIndex n2=7 n3=0, nextIndex n2=8 n3=8
    11c.46 [rule 18] after another compaction, the new snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 0, lastIncludedIndex 5 then heartbeatTimeout                           | offset n2 0
        | n2 acksChunks                                                                   | leader
    11c.47 [rule 18] a reply about the old snapshot does not apply to the new one
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 1000, lastIncludedIndex 5 then heartbeatTimeout     | offset n2 0, matchIndex n2=0 n3=8
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | installed, lastIncludedIndex 5 then heartbeatTimeout         | offset n2 0
    11c.48 [rules 15, 18] after another election, the snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000                                        |
        | RequestVote, from n3, term 7 then heartbeatTimeout then received 0 | no InstallSnapshot
        | lose then electionTimeout then voteGranted, from n2 n3             | currentTerm 8, leader
        | n2 has 0 then heartbeatTimeout                                     | offset n2 0
    11c.49 [rules 15, 18] replies from unknown servers or with a stale term change nothing
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                            |
        | received 0, from n9 then installed, from n9, term 6 | matchIndex n2=0 n3=0
        | installed, term 5 then received 1000, term 5        | matchIndex n2=0 n3=0
        | heartbeatTimeout                                    | offset n2 0
    11c.51 [rules 15, 18] an \`installed\` reply never lowers \`matchIndex\`
      log (5/3) 4 4, elected | n2 has 0 then success 6, from n3 then success 7 then installed | matchIndex n2=7 n3=6
    11c.54 [rules 15, 18] one chunk is sent for each heartbeat and for each reply that changes the position, and none for any other event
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
  `)
})
