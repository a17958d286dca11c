/**
 * Tests how a follower installs a snapshot (chapter 3). `sending.test.ts` tests the leader's side.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group } from "#suite"
import { rowsWith, rowWith } from "../support/rows/rows.ts"
import { maxChunk } from "../support/clusters/machines.ts"

/** The chunks of a snapshot of several megabytes, in row notation. */
const longSnapshot = Array.from({ length: 70 }, (_, i) => `${i * maxChunk}-${(i + 1) * maxChunk}`)
  .map((range, _, all) => `InstallSnapshot 7/4 ${range} of ${all.length * maxChunk}`)
  .join(" then ")

group("11c", "Installing a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.11 [rule 13] a snapshot can arrive in one chunk, and the log then starts where the snapshot ends
      n1                         | InstallSnapshot 7/4          | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7
                                 | InstallSnapshot 9/5          | log (9/5), commitIndex 9, lastApplied 9, restore 9, installed 9
      log (3/2) 3, commitIndex 4 | InstallSnapshot 7/4          | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7
      n1                         | InstallSnapshot 7/4 0-0 of 0 | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7
    11c.12 [rule 13] a snapshot that arrives in several chunks is installed only when the last chunk arrives
      log 1 1, commitIndex 1 | InstallSnapshot 7/4 0-100   | received 100 of 7, unchanged, restore none
                             | InstallSnapshot 7/4 100-250 | received 250 of 7, unchanged, restore none
                             | InstallSnapshot 7/4 250-300 | installed 7, snapshot 7/4, restore 7
      voters n1 n2 n3        | ${longSnapshot}             | installed 7, snapshot 7/4, restore 7
    11c.13 [rule 14] a snapshot chunk with a stale term changes nothing; a newer term is adopted
      log 1 1
        | InstallSnapshot 7/3, from n3, term 4
          | unchanged, restore none, resetElectionTimer false, InstallSnapshotResponse to n3 term 5 installed false
        | InstallSnapshot 7/4, from n3, term 6
          | currentTerm 6, leader n3, InstallSnapshotResponse to n3 term 6 installed true
      log (7/3)
        | InstallSnapshot 7/3, from n3, term 4 or InstallSnapshot 7/3 100-200, from n3, term 4
          | unchanged, InstallSnapshotResponse to n3 term 5 lastIncludedIndex 7 installed false
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 0-50, from n3, term 4 | leader n2
         | InstallSnapshot 7/4 100-200                                              | received 200 of 7
    11c.14 [rule 13] the snapshot keeps both lists of a joint configuration, even if this server is in neither
      n1 | InstallSnapshot 7/4, voters n2 n4, oldVoters n1 n2 n3 | snapshot 7/4 voters n2 n4 oldVoters n1 n2 n3, installed 7
         | InstallSnapshot 9/4, voters n4 n5, oldVoters n2 n4    | snapshot 9/4 voters n4 n5 oldVoters n2 n4, installed 9
         | InstallSnapshot 10/4, voters n2                       | snapshot 10/4 voters n2, installed 10
    11c.15 [rules 14, 15] a leader that receives a snapshot chunk or a reply from a newer term steps down
      log (2/1) 2, elected | InstallSnapshot 7/4 0-3, term 7 or received 0, term 7 | follower, currentTerm 7
    11c.24 [rules 13, 16] entries after the snapshot are kept
      log 1 1 2 2 3                  | InstallSnapshot 3/2 | log (3/2) 2 3, commitIndex 3, lastApplied 3
      log 1 1 2 2 3, commitIndex 2   | InstallSnapshot 4/2 | log (4/2) 3, commitIndex 4, lastApplied 4
      log (3/2) 2 3 3, commitIndex 4 | InstallSnapshot 5/3 | log (5/3) 3, commitIndex 5, lastApplied 5
    11c.25 [rule 16] entries after the snapshot do not count as committed and are not applied
      log 1 1 2 2 3 | InstallSnapshot 3/2                        | commitIndex 3, lastApplied 3, apply none
                    | AppendEntries, prevLog 5/3, leaderCommit 5 | apply 4/2 5/3
    11c.26 [rule 16] a log with a different entry at the snapshot's last index is discarded entirely
      log 1 1 2 2 3            | InstallSnapshot 3/4 | log (3/4), commitIndex 3, lastApplied 3
      log 1 1 3 3 3            | InstallSnapshot 3/2 | log (3/2), commitIndex 3, lastApplied 3
      log 1 1 2, commitIndex 2 | InstallSnapshot 3/3 | log (3/3), commitIndex 3, lastApplied 3
    11c.27 [rule 16] a log that does not extend past the snapshot is empty afterwards
      log 1 1 2, commitIndex 3   | InstallSnapshot 7/2 | log (7/2), commitIndex 7, lastApplied 7
      log 1 1 2, commitIndex 2   | InstallSnapshot 3/2 | log (3/2), commitIndex 3, lastApplied 3
      log (4/2) 2, commitIndex 4 | InstallSnapshot 7/2 | log (7/2), commitIndex 7, lastApplied 7
    11c.28 [rule 17] a snapshot of already committed entries changes nothing and gets an \`installed\` reply
      log 1 1 2 2 3, commitIndex 4 | InstallSnapshot 3/2 | unchanged, same snapshot, restore none, installed 3
      log 1 1 2 2 3, commitIndex 4 | InstallSnapshot 4/2 | unchanged, same snapshot, restore none, installed 4
      log (3/2) 2 3, commitIndex 4 | InstallSnapshot 2/1 | unchanged, same snapshot, restore none, installed 2
      n1                           | InstallSnapshot 7/4 | snapshot 7/4
                                   | InstallSnapshot 7/4 | unchanged, same snapshot, restore none, installed 7
                                   | InstallSnapshot 6/4 | unchanged, same snapshot, restore none, installed 6
    11c.29 [rule 17] if a snapshot covers only committed entries, any of its chunks gets an \`installed\` reply
      log 1 1 2 2 3, commitIndex 4
        | InstallSnapshot 3/2 0-100 or InstallSnapshot 3/2 200-300 | unchanged, same snapshot, restore none, installed 3
      log 1 1 2 2 3, commitIndex 2
        | InstallSnapshot 3/2 0-100 then AppendEntries, prevLog 5/3, leaderCommit 4 | commitIndex 4
        | InstallSnapshot 3/2 100-200                                               | unchanged, same snapshot, installed 3
        | InstallSnapshot 3/2 200-300                                               | unchanged, same snapshot, installed 3
    11c.30 [rules 14, 17] a server that receives a snapshot chunk follows the sender and restarts its timer
      log (2/1) 2 | InstallSnapshot 7/4 or InstallSnapshot 1/1 or InstallSnapshot 1/1 0-3 | leader n2, resetElectionTimer
      log (2/1) 2 | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200              | leader n2, resetElectionTimer
    11c.31 [rules 14, 17] a candidate that receives a snapshot chunk from its own term becomes a follower
      log 1 1 | electionTimeout                                                               | candidate
              | InstallSnapshot 7/4 or InstallSnapshot 7/4 0-3 or InstallSnapshot 7/4 250-300 | follower, leader n2
      log (2/1) 2 | electionTimeout     | candidate
                  | InstallSnapshot 1/1 | follower, leader n2, installed 1
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.32 [rules 13, 16] the configuration comes from the snapshot, unless the remaining log has a later one
      n1 | InstallSnapshot 7/4, voters n1 n2 n3 n4 n5 | voters n1 n2 n3 n4 n5, oldVoters none
      configured 3, voters n1 n2 n3 n4 n5, oldVoters n1 n2 n3
        | InstallSnapshot 1/1                             | voters n1 n2 n3 n4 n5, oldVoters n1 n2 n3
        | InstallSnapshot 2/2, term 2, voters n1 n2 n3 n4 | voters n1 n2 n3 n4, oldVoters none
  `)

  test("11c.35", "thousands of entries after a snapshot are kept", { rules: [11, 16] }, () => {
    rowWith(["snapshots"])(`log ${"1 ".repeat(2_500)}2, commitIndex 1, voters n1 n2 n3
      | compact 1 | lastIndex 2501 | InstallSnapshot 3/1 | snapshot 3/1, lastIndex 2501`)
  })

  rowsWith(["snapshots"])(`
    11c.36 [rules 13, 18] the reply to a chunk at the wrong offset says how much the follower has received
      n1 | InstallSnapshot 7/4 100-200              | received 0 of 7
         | InstallSnapshot 7/4 200-300              | received 0 of 7, snapshot 0/0
         | InstallSnapshot 7/4 0-100                | received 100 of 7
         | InstallSnapshot 7/4 200-300              | received 100 of 7, snapshot 0/0
         | InstallSnapshot 7/4 100-200              | received 200 of 7
         | restart then InstallSnapshot 7/4 200-300 | received 0 of 7, snapshot 0/0
    11c.37 [rules 13, 18] a chunk that arrives twice is used only once
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 100-200 |
         | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200   | snapshot 0/0
         | remainingChunks 7/4                                        | snapshot 7/4, restore 7
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 100-150 then InstallSnapshot 7/4 150-200 |
         | InstallSnapshot 7/4 100-150 or InstallSnapshot 7/4 150-200 or InstallSnapshot 7/4 150-250   | received 200 of 7
    11c.38 [rule 18] chunks from two leaders are never mixed, even if they cover the same entries
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 100-200                   | received 200 of 7
         | InstallSnapshot 7/4 200-300, from n3, term 6                                 | received 0 of 7, restore none
         | InstallSnapshot 7/4 0-150, from n3 then InstallSnapshot 7/4 150-300, from n3 | snapshot 7/4
    11c.39 [rule 18] chunks of two snapshots from the same leader are never mixed
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 8/4 100-200 | received 0 of 8
         | InstallSnapshot 8/4 0-100 then InstallSnapshot 7/4 100-200 | snapshot 0/0
         | InstallSnapshot 8/4 100-200 then remainingChunks 8/4       | snapshot 8/4
    11c.53 [rules 13, 18] a transfer goes on if entries or heartbeats come between its chunks
      log 1 1 | InstallSnapshot 7/4 0-100                                           |
              | AppendEntries, prevLog 9/5 or AppendEntries, prevLog 2/1, entries 2 |
              | InstallSnapshot 7/4 100-200                                         | received 200 of 7
  `)
})
