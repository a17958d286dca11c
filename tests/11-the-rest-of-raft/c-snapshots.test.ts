import { check, group, same } from "#suite"
import { maxPart } from "./machines.ts"
import { project } from "./project.ts"
import { rowsWith, rowWith } from "./rows.ts"
import { schedules } from "./schedule.ts"
import { led } from "./starts.ts"

group("11c", "Snapshots", () => {
  rowsWith(["snapshots"])(`
    11c.1 [10] compaction removes the entries up to the given index and keeps later ones
      log 1 1 2 3 3, commitIndex 4 | compact 3 | log (3/2) 3 3, unchanged log, restore none, apply none

    11c.2 [10] all applied entries can be removed, in one step or several
      log 1 1 2 3 4, commitIndex 4 | compact 2 | snapshot 2/1
                                   | compact 3 | snapshot 3/2
                                   | compact 4 | snapshot 4/3, log (4/3) 4
      log 1 1, commitIndex 2       | compact 2 | log (2/1)

    11c.3 [10] after compaction, a leader's entry indexes continue where they left off
      log 1 1 2, elected
        | propose then success 4, from n2 n3 then compact 4 | log (4/6)
        | propose then heartbeatTimeout                     | accepted 5/6, entry 5 to n2, no InstallSnapshot
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.4 [10] the snapshot has the configuration that was in effect after its last entry
      leads 3
        | changeMembership n1 n2 then propose then 6x beat | configurations 2
        | propose then beat                                | commitIndex 6
        | compact 2                                        | snapshot 2/1 voters n1 n2 n3
        | compact 3                                        | snapshot 3/1 voters n1 n2 oldVoters n1 n2 n3
        | compact 4                                        | snapshot 4/1 voters n1 n2 oldVoters n1 n2 n3
        | compact 5                                        | snapshot 5/1 voters n1 n2
        | compact 6                                        | snapshot 6/1 voters n1 n2, voters n1 n2
      leads 3
        | changeMembership n1 n2 then propose then 6x beat | configurations 2
        | propose then beat                                | commitIndex 6
        | compact 4                                        | snapshot 4/1 voters n1 n2 oldVoters n1 n2 n3, voters n1 n2
        | compact 6                                        | snapshot 6/1 voters n1 n2
  `)

  rowsWith(["snapshots"])(`
    11c.5 [11] unapplied entries are kept
      log 1 1 2 3 3, commitIndex 3 | compact 4 or compact 9 | unchanged, snapshot 0/0, effects none
      log 1 1                      | compact 1              | unchanged, snapshot 0/0, effects none

    11c.6 [11] compacting to an index at or before the start of the log changes nothing
      log (3/2) 3 3, commitIndex 4 | compact 3 or compact 2 or compact 0 | unchanged, same snapshot, effects none
      log 1 1, commitIndex 2       | compact 0                           | unchanged, same snapshot, effects none

    11c.7 [10 13] after a crash, a server resumes where its snapshot ends
      log 1 1 2 3 3, commitIndex 4 | compact 3 then restart                     | commitIndex 3, lastApplied 3, snapshot 3/2
                                   | AppendEntries, prevLog 4/3, leaderCommit 4 | apply 4/3
  `)
})

group("11c", "Installing a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.8 [13] a snapshot can arrive in one part, and the log then starts where the snapshot ends
      n1                         | InstallSnapshot 7/4          | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7
                                 | InstallSnapshot 9/5          | log (9/5), commitIndex 9, lastApplied 9, restore 9, installed 9
      log (3/2) 3, commitIndex 4 | InstallSnapshot 7/4          | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7
      n1                         | InstallSnapshot 7/4 0-0 of 0 | log (7/4), commitIndex 7, lastApplied 7, restore 7, installed 7

    11c.9 [13] a snapshot that arrives in several parts is installed only when the last part arrives
      log 1 1, commitIndex 1 | InstallSnapshot 7/4 0-100   | received 100 of 7, unchanged, restore none
                             | InstallSnapshot 7/4 100-250 | received 250 of 7, unchanged, restore none
                             | InstallSnapshot 7/4 250-300 | installed 7, snapshot 7/4, restore 7

    11c.10 [13 17] the reply to a part at the wrong offset says how much the follower has received
      n1 | InstallSnapshot 7/4 100-200              | received 0 of 7
         | InstallSnapshot 7/4 200-300              | received 0 of 7, snapshot 0/0
         | InstallSnapshot 7/4 0-100                | received 100 of 7
         | InstallSnapshot 7/4 200-300              | received 100 of 7, snapshot 0/0
         | InstallSnapshot 7/4 100-200              | received 200 of 7
         | restart then InstallSnapshot 7/4 200-300 | received 0 of 7, snapshot 0/0

    11c.11 [13 17] a part that arrives twice is used only once
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 100-200 |
         | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200   | snapshot 0/0
         | rest 7/4                                                   | snapshot 7/4, restore 7

    11c.12 [14] entries after the snapshot are kept
      log 1 1 2 2 3                  | InstallSnapshot 3/2 | log (3/2) 2 3, commitIndex 3, lastApplied 3
      log 1 1 2 2 3, commitIndex 2   | InstallSnapshot 4/2 | log (4/2) 3, commitIndex 4, lastApplied 4
      log (3/2) 2 3 3, commitIndex 4 | InstallSnapshot 5/3 | log (5/3) 3, commitIndex 5, lastApplied 5

    11c.13 [14] entries after the snapshot do not count as committed and are not applied
      log 1 1 2 2 3 | InstallSnapshot 3/2                        | commitIndex 3, lastApplied 3, apply none
                    | AppendEntries, prevLog 5/3, leaderCommit 5 | apply 4/2 5/3

    11c.14 [14] a log with a different entry at the snapshot's last index is discarded entirely
      log 1 1 2 2 3            | InstallSnapshot 3/4 | log (3/4), commitIndex 3, lastApplied 3
      log 1 1 3 3 3            | InstallSnapshot 3/2 | log (3/2), commitIndex 3, lastApplied 3
      log 1 1 2, commitIndex 2 | InstallSnapshot 3/3 | log (3/3), commitIndex 3, lastApplied 3

    11c.15 [14] a log that does not extend past the snapshot is empty afterwards
      log 1 1 2, commitIndex 3   | InstallSnapshot 7/2 | log (7/2), commitIndex 7, lastApplied 7
      log 1 1 2, commitIndex 2   | InstallSnapshot 3/2 | log (3/2), commitIndex 3, lastApplied 3
      log (4/2) 2, commitIndex 4 | InstallSnapshot 7/2 | log (7/2), commitIndex 7, lastApplied 7

    11c.16 [15] a snapshot of already committed entries changes nothing and gets an \`installed\` reply
      log 1 1 2 2 3, commitIndex 4 | InstallSnapshot 3/2 | unchanged, same snapshot, restore none, installed 3
      log 1 1 2 2 3, commitIndex 4 | InstallSnapshot 4/2 | unchanged, same snapshot, restore none, installed 4
      log (3/2) 2 3, commitIndex 4 | InstallSnapshot 2/1 | unchanged, same snapshot, restore none, installed 2
      n1                           | InstallSnapshot 7/4 | snapshot 7/4
                                   | InstallSnapshot 7/4 | unchanged, same snapshot, restore none, installed 7
                                   | InstallSnapshot 6/4 | unchanged, same snapshot, restore none, installed 6

    11c.17 [15] if a snapshot covers only committed entries, any of its parts gets an \`installed\` reply
      log 1 1 2 2 3, commitIndex 4
        | InstallSnapshot 3/2 0-100 or InstallSnapshot 3/2 200-300 | unchanged, same snapshot, restore none, installed 3
      log 1 1 2 2 3, commitIndex 2
        | InstallSnapshot 3/2 0-100 then AppendEntries, prevLog 5/3, leaderCommit 4 | commitIndex 4
        | InstallSnapshot 3/2 100-200                                               | unchanged, same snapshot, installed 3
        | InstallSnapshot 3/2 200-300                                               | unchanged, same snapshot, installed 3

    11c.18 [16] a server that receives a snapshot part follows the sender and restarts its timer
      log (2/1) 2 | InstallSnapshot 7/4 or InstallSnapshot 1/1 or InstallSnapshot 1/1 0-3 | leader n2, resetElectionTimer
      log (2/1) 2 | InstallSnapshot 7/4 0-100 or InstallSnapshot 7/4 100-200              | leader n2, resetElectionTimer

    11c.19 [16] a candidate that receives a snapshot part from its own term becomes a follower
      log 1 1 | electionTimeout                                                               | candidate
              | InstallSnapshot 7/4 or InstallSnapshot 7/4 0-3 or InstallSnapshot 7/4 250-300 | follower, leader n2

    11c.20 [16] a snapshot part from an older term changes nothing; a newer term is adopted
      log 1 1
        | InstallSnapshot 7/3, from n3, term 4
          | unchanged, restore none, resetElectionTimer false, InstallSnapshotResponse to n3 term 5 installed false
        | InstallSnapshot 7/4, from n3, term 6
          | currentTerm 6, leader n3, InstallSnapshotResponse to n3 term 6 installed true

    11c.21 [16] a leader that receives a snapshot part or a reply from a newer term steps down
      log (2/1) 2, elected | InstallSnapshot 7/4 0-3, term 7 or received 0, term 7 | follower, currentTerm 7

    11c.22 [17] parts from two leaders are never mixed, even if they cover the same entries
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 7/4 100-200                   | received 200 of 7
         | InstallSnapshot 7/4 200-300, from n3, term 6                                 | received 0 of 7, restore none
         | InstallSnapshot 7/4 0-150, from n3 then InstallSnapshot 7/4 150-300, from n3 | snapshot 7/4

    11c.23 [17] parts of two snapshots from the same leader are never mixed
      n1 | InstallSnapshot 7/4 0-100 then InstallSnapshot 8/4 100-200 | received 0 of 8
         | InstallSnapshot 8/4 0-100 then InstallSnapshot 7/4 100-200 | snapshot 0/0
         | InstallSnapshot 8/4 100-200 then rest 8/4                  | snapshot 8/4
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.24 [13] the configuration comes from the snapshot, unless the remaining log has a later one
      n1 | InstallSnapshot 7/4, voters n1 n2 n3 n4 n5 | voters n1 n2 n3 n4 n5, oldVoters none
      configured 3, voters n1 n2 n3 n4 n5, oldVoters n1 n2 n3
        | InstallSnapshot 1/1                             | voters n1 n2 n3 n4 n5, oldVoters n1 n2 n3
        | InstallSnapshot 2/2, term 2, voters n1 n2 n3 n4 | voters n1 n2 n3 n4, oldVoters none
  `)
})

group("11c", "Sending a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.25 [12] if a follower needs compacted entries, it is sent the snapshot
      log (5/3) 4 4, elected | n2 has 0 | InstallSnapshot to n2 term 6 lastIncludedIndex 5 lastIncludedTerm 3 offset 0

    11c.26 [12] other followers are not sent the snapshot, not even one whose log ends with the last removed entry
      log (5/3) 4 4, elected | n3 has 5 then 3x heartbeatTimeout | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 3
                             | n2 has 0 then heartbeatTimeout    | offset n3 none, prevLogIndex n3 >= 5, messages n3 >= 1
  `)

  check("11c.27", [12], "the parts have at most maxPart characters and together make up the snapshot", () => {
    same(project.maxPart, maxPart, "maxPart")
    for (const length of [0, 1, maxPart - 1, maxPart, maxPart + 1, 2 * maxPart, 2.5 * maxPart])
      rowWith(["snapshots"])(`log (5/3) 4 4, snapshotLength ${length}, elected | n2 has 0 then n2 collects | `)
  })

  rowsWith(["snapshots"])(`
    11c.28 [12] the next part is not sent until the previous one is acknowledged
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              | offset n2 0
        | propose then success 8, from n3 then heartbeatTimeout | offset n2 0
        | received 1000, from n3 then heartbeatTimeout          | offset n2 0

    11c.29 [12] once the snapshot is installed, the leader sends the entries after it
      log (5/3) 4 4, elected | n2 has 0                        | offset n2 0
                             | installed then heartbeatTimeout | matchIndex n2=5 n3=0, entry 6 to n2, prevLogIndex n2 >= 5
                             | 2x heartbeatTimeout             | offset n2 none

    11c.30 [12] a follower that has installed the snapshot counts towards a majority
      log (5/3), elected | n2 has 0                           | offset n2 0
                         | installed then 2x heartbeatTimeout | offset n2 none, prevLogIndex n2 >= 5
                         | propose then heartbeatTimeout      | prevLogIndex n2 >= 5, commitIndex 5
                         | success 6                          | commitIndex 6

    11c.31 [12] two followers receive the snapshot independently of each other
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then lose then heartbeatTimeout |
        | heartbeatTimeout                                            | offset n2 1000
        | n3 has 0                                                    | offset n3 0
        | heartbeatTimeout                                            | offset n2 1000, offset n3 0
        | received 2000 then installed then heartbeatTimeout          | offset n3 0

    11c.32 [17] the current part is resent with every heartbeat
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                            | offset n2 0
        | 3x heartbeatTimeout                 | offset n2 0
        | received 1000 then heartbeatTimeout | offset n2 1000
        | heartbeatTimeout                    | offset n2 1000

    11c.33 [17] if the follower has lost the parts it received, the leader resends them
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000        |
        | received 0 then heartbeatTimeout   | offset n2 0
        | received 100 then heartbeatTimeout | offset n2 100

    11c.34 [17] if a reply reports a higher offset, the leader continues from there
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                              | offset n2 0
        | received 131072 then heartbeatTimeout | offset n2 131072
        | heartbeatTimeout                      | offset n2 131072

    11c.35 [17] a reply that arrives twice counts only once
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                              |
        | 2x received 1000 then heartbeatTimeout                | offset n2 1000
        | installed then success 7                              |
        | installed then received 1000 then 2x heartbeatTimeout | offset n2 none, matchIndex n2=7 n3=0, nextIndex n2=8 n3=8

    11c.36 [17] after another compaction, the new snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 0, lastIncludedIndex 5 then heartbeatTimeout                           | offset n2 0
        | n2 collects                                                                     |

    11c.37 [17] a reply about the old snapshot does not apply to the new one
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | received 1000, lastIncludedIndex 5 then heartbeatTimeout     | offset n2 0, matchIndex n2=0 n3=8
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then propose then success 8, from n3 then compact 7 | snapshot 7/4
        | installed, lastIncludedIndex 5 then heartbeatTimeout         | offset n2 0

    11c.38 [12 17] after another election, the snapshot is sent from the beginning
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0 then received 1000                                        |
        | RequestVote, from n3, term 7 then heartbeatTimeout then received 0 | no InstallSnapshot
        | lose then electionTimeout then voteGranted, from n2 n3             | currentTerm 8, leader
        | n2 has 0 then heartbeatTimeout                                     | offset n2 0

    11c.46 [12 17] an \`installed\` reply never lowers \`matchIndex\`
      log (5/3) 4 4, elected | n2 has 0 then success 6, from n3 then success 7 then installed | matchIndex n2=7 n3=6

    11c.39 [12 17] replies from unknown servers or from an older term change nothing
      log (5/3) 4 4, snapshotLength 200000, elected
        | n2 has 0                                            |
        | received 0, from n9 then installed, from n9, term 6 | matchIndex n2=0 n3=0
        | installed, term 5 then received 1000, term 5        | matchIndex n2=0 n3=0
        | heartbeatTimeout                                    | offset n2 0
  `)
})

group("11c", "Catching up from a snapshot", () => {
  rowsWith(["snapshots"])(`
    11c.40 [12 13] a server that was cut off catches up from the snapshot
      leads 3 | cut n3 then 3x propose then 3x beat then compact then n2 compact then heal | n3 end 1
              | 8x beat                                                                    | all commitIndex 4, n3 snapshot 4/1
              | propose then 3x beat                                                       | all commitIndex 5, all end 5

    11c.42 [12 15] a server that has installed a snapshot can become leader and send it to others
      leads 3
        | cut n3 then 3x propose then 3x beat then compact then n2 compact then heal then 8x beat | n3 snapshot 4/1
        | cut n2 then propose then 3x beat then n3 restart then compact then heal then n3 elect   | n3 leader
        | n3 propose then 8x n3 beat                                                              | all commitIndex 6
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.47 [12] a snapshot is sent with its own configuration, not with the leader's current one
      leads 4 | cut n4 then propose then 3x beat then compact then changeMembership n1 n2 n4 then 6x beat | voters n1 n2 n4
              | heal then 8x beat                                                                         | n4 voters n1 n2 n4

    11c.48 [12] a server that is no longer being added is not sent the snapshot
      leads 4, voters n1 n2 n3
        | 3x propose then 3x beat then compact then changeMembership n1 n2 n3 n4 then n4 has 0 | offset n4 0
        | changeMembership n1 n2 n3                                                            |
        | 3x heartbeatTimeout                                                                  | offset n4 none
  `)

  check("11c.41", [12, 13, 17], "a multi-part snapshot arrives, even if every other message is lost", () => {
    const cluster = led(["snapshots"], 3, { snapshotLength: 4 * maxPart })
    cluster.cut("n3")
    for (const command of ["a", "b", "c"]) cluster.propose("n1", command)
    cluster.beat("n1", 3)
    cluster.compact("n1")
    cluster.cut()
    let count = 0
    for (let beats = 0; beats < 60 && cluster.node("n3").snapshot.lastIncludedIndex === 0; beats++) {
      cluster.heartbeat("n1")
      while (cluster.inFlight.length > 0) {
        if (count++ % 2 === 0) cluster.deliver()
        else cluster.lose(0)
        if (count % 7 === 0) cluster.deliverAgain(count % 3)
      }
    }
    cluster.beat("n1", 4)
    const { commitIndex, snapshot } = cluster.node("n3")
    same([commitIndex, snapshot.lastIncludedIndex], [4, 4], `${cluster.story()}\nn3's commitIndex and snapshot index`)
  })

  schedules(`
    11c.43 [12 13 17] random schedules in which parts of several leaders' snapshots are lost, duplicated or delayed
      11300-11315 | voters 3, steps 160, chapters snapshots, snapshotLength 150000

    11c.44 [10 12 14 15] random schedules with compaction and snapshots
      11330-11341 | voters 3, steps 200, chapters snapshots

    11c.45 [10 13] random schedules with membership changes
      11360-11367 | voters 3, spare 1, steps 200, chapters snapshots membership
  `)
})
