/**
 * Tests how a server compacts its log (chapter 3).
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertEqual } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"

group("11c", "Snapshots", () => {
  rowsWith(["snapshots"])(`
    11c.1 [rule 11] compaction removes the entries up to the given index and keeps later ones
      log 1 1 2 3 3, commitIndex 4 | compact 3 | log (3/2) 3 3, unchanged but log, restore none, apply none
    11c.2 [rule 11] all applied entries can be removed, in one step or several
      log 1 1 2 3 4, commitIndex 4             | compact 2 | snapshot 2/1
                                               | compact 3 | snapshot 3/2
                                               | compact 4 | snapshot 4/3, log (4/3) 4
      log 1 1, commitIndex 2                   | compact 2 | log (2/1)
      log 1 1, commitIndex 2, snapshotLength 0 | compact 2 | log (2/1)
    11c.3 [rule 11] after compaction, a leader's entry indexes continue where they left off
      log 1 1 2, elected
        | propose then success 4, from n2 n3 then compact 4 | log (4/6)
        | propose then answered heartbeat                   | accepted 5/6, entry 5 to n2, no InstallSnapshot
      leads 1 | propose then compact | log (2/1)
              | propose then compact | log (3/1), commitIndex 3, no InstallSnapshot
  `)

  rowsWith(["snapshots", "membership"])(`
    11c.4 [rule 11] the snapshot has the configuration that was in effect after its last entry
      leads 3
        | changeMembership n1 n2 then propose then 6x heartbeat | configurations 2
        | propose then heartbeat                                | commitIndex 6
        | compact 2                                             | snapshot 2/1 voters n1 n2 n3
        | compact 3                                             | snapshot 3/1 voters n1 n2 oldVoters n1 n2 n3
        | compact 4                                             | snapshot 4/1 voters n1 n2 oldVoters n1 n2 n3
        | compact 5                                             | snapshot 5/1 voters n1 n2
        | compact 6                                             | snapshot 6/1 voters n1 n2, voters n1 n2
      leads 3
        | changeMembership n1 n2 then propose then 6x heartbeat | configurations 2
        | propose then heartbeat | commitIndex 6
        | compact 4              | snapshot 4/1 voters n1 n2 oldVoters n1 n2 n3, voters n1 n2
        | compact 6              | snapshot 6/1 voters n1 n2
  `)

  rowsWith(["snapshots"])(`
    11c.5 [rule 12] unapplied entries are kept
      log 1 1 2 3 3, commitIndex 3 | compact 4 or compact 9 | unchanged, snapshot 0/0, effects none
      log 1 1                      | compact 1              | unchanged, snapshot 0/0, effects none
    11c.6 [rule 12] compacting to an index at or before the start of the log changes nothing
      log (3/2) 3 3, commitIndex 4 | compact 3 or compact 2 or compact 0 | unchanged, same snapshot, effects none
      log 1 1, commitIndex 2       | compact 0                           | unchanged, same snapshot, effects none
    11c.7 [rule 11] a candidate compacts too, and compacting changes nothing else
      log 1 1 2, commitIndex 2 | electionTimeout | candidate
                               | compact 2       | log (2/1) 2, unchanged but log, effects none
  `)

  test("11c.8", "a follower that compacts while its replies are lost still gets later entries", { rules: [11] }, () => {
    const cluster = clusterWithLeader(["snapshots"])

    // n2 stores and commits 101 entries, but its replies are lost. That is one more than fits in a message of project
    // 5. With fewer entries, a leader that advances nextIndex as it sends would happen to reach the base of n2's log,
    // and the test would not notice the bug.
    for (let i = 1; i <= 101; i++) cluster.propose("n1", i)
    for (let round = 0; round < 3; round++) {
      cluster.heartbeat("n1")
      cluster.deliverWhere(({ from }) => from !== "n2")
      cluster.loseAll()
    }
    cluster.compact("n2")

    // The network heals. The leader's messages still start below n2's base.
    cluster.propose("n1", "later")

    // Allow 120 heartbeats, because a correct leader may send as little as one entry with each.
    const hasCaughtUp = () => cluster.node("n2").lastApplied === cluster.node("n1").log.entries.length
    cluster.heartbeatRounds("n1", 120, hasCaughtUp)

    const scenario = `${cluster.trace()}\nn2's lastApplied`
    assertEqual(cluster.node("n2").lastApplied, cluster.node("n1").lastApplied, scenario)
  })

  rowsWith(["snapshots"])(`
    11c.9 [rule 11] after compaction, a follower accepts a message that repeats discarded entries
      log 1 1 2 2, commitIndex 3 | compact 3 then AppendEntries, prevLog 1/1, entries 1 2 2 5, leaderCommit 5 | log (3/2) 2 5, success 5, commitIndex 5
      log 1 1 2 2, commitIndex 3 | compact 3 then AppendEntries, prevLog 2/1, entries 2 5                     | log (3/2) 5, success 4
      log 1 1 2 2, commitIndex 3 | compact 3 then AppendEntries, prevLog 1/1, entries 1                       | log (3/2) 2, success 3
    11c.10 [rules 11, 13] after a crash, a server resumes where its snapshot ends
      log 1 1 2 3 3, commitIndex 4 | compact 3 then restart                     | commitIndex 3, lastApplied 3, snapshot 3/2
                                   | AppendEntries, prevLog 4/3, leaderCommit 4 | apply 4/3
  `)
})
