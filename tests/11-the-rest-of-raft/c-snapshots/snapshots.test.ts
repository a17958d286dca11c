/**
 * Tests how a server compacts its log (chapter 3).
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import type { Index } from "../../../projects/03-planning/contract.ts"
import type { Configuration } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { appendEntriesFrom, electionTimeout, successFrom } from "../../support/inputs.ts"
import { compacted, entries, logOf } from "../../support/raft/build.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import type { TestServer } from "../support/driver/test-server.ts"
import { changeMembershipTo, proposal } from "../support/inputs.ts"
import { assertConfigurationsInLog } from "../support/membership/configuration-entries.ts"
import { heartbeatAndAcknowledge } from "../support/snapshots/actions.ts"
import {
  assertEntriesSent,
  assertNoSnapshot,
  assertNotRestored,
  assertSnapshot,
  assertSnapshotUnchanged,
} from "../support/snapshots/assertions.ts"

const chapters = ["snapshots"] as const

group("11c", "Snapshots", () => {
  test("11c.1", "compaction removes the entries up to the given index and keeps later ones", { rules: [11] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 1, 2, 3, 3), commitIndex: 4 }), (n1) => {
      n1.compact({ upTo: 3 })
      n1.assertState({ log: compacted({ index: 3, term: 2 }, 3, 3) })
      n1.assertUnchanged({ except: ["log"] })
      assertNotRestored(n1)
      n1.assertApplied([])
    })
  })

  test("11c.2", "all applied entries can be removed, in one step or several", { rules: [11] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 1, 2, 3, 4), commitIndex: 4 }), (n1) => {
      n1.compact({ upTo: 2 })
      assertSnapshot(n1, { lastIncludedIndex: 2, lastIncludedTerm: 1 })

      n1.compact({ upTo: 3 })
      assertSnapshot(n1, { lastIncludedIndex: 3, lastIncludedTerm: 2 })

      n1.compact({ upTo: 4 })
      assertSnapshot(n1, { lastIncludedIndex: 4, lastIncludedTerm: 3 })
      n1.assertState({ log: compacted({ index: 4, term: 3 }, 4) })
    })

    startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 2 }), (n1) => {
      n1.compact({ upTo: 2 })
      n1.assertState({ log: compacted({ index: 2, term: 1 }) })
    })

    startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 2, snapshotLength: 0 }), (n1) => {
      n1.compact({ upTo: 2 })
      n1.assertState({ log: compacted({ index: 2, term: 1 }) })
    })
  })

  test("11c.3", "after compaction, a leader's entry indexes continue where they left off", { rules: [11] }, () => {
    startingAs(newLeader({ chapters, log: logOf(1, 1, 2), currentTerm: 6 }), (n1) => {
      n1.handle(proposal)
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 4 }))
      n1.compact({ upTo: 4 })
      n1.assertState({ log: compacted({ index: 4, term: 6 }) })

      n1.handle(proposal)
      heartbeatAndAcknowledge(n1)
      n1.assertProposalAccepted({ index: 5, term: 6 })
      assertEntriesSent(n1, { to: "n2", firstIndex: 5 })
      n1.assertNotSent("InstallSnapshot")
    })

    startingAs(leaderOfCluster({ chapters, servers: 1 }), (n1) => {
      n1.handle(proposal)
      n1.compact()
      n1.assertState({ log: compacted({ index: 2, term: 1 }) })

      n1.handle(proposal)
      n1.compact()
      n1.assertState({ log: compacted({ index: 3, term: 1 }), commitIndex: 3 })
      n1.assertNotSent("InstallSnapshot")
    })
  })

  test("11c.4", "the snapshot has the configuration that was in effect after its last entry", { rules: [11] }, () => {
    const start = leaderOfCluster({ chapters: ["snapshots", "membership"], servers: 3 })
    const old = { voters: ["n1", "n2", "n3"], oldVoters: [] }
    const joint = { voters: ["n1", "n2"], oldVoters: ["n1", "n2", "n3"] }
    const final = { voters: ["n1", "n2"], oldVoters: [] }

    // Entry 3 becomes the joint configuration, and entry 5 the final one. Entries 4 and 6 are commands.
    const removeN3 = (n1: TestServer) => {
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.handle(proposal)
      n1.heartbeatAndSettle({ times: 6 })
      assertConfigurationsInLog(n1, { count: 2 })

      n1.handle(proposal)
      n1.heartbeatAndSettle()
      n1.assertState({ commitIndex: 6 })
    }

    startingAs(start, (n1) => {
      removeN3(n1)
      compactAndAssert(n1, { upTo: 2, configuration: old })
      compactAndAssert(n1, { upTo: 3, configuration: joint })
      compactAndAssert(n1, { upTo: 4, configuration: joint })
      compactAndAssert(n1, { upTo: 5, configuration: final })
      compactAndAssert(n1, { upTo: 6, configuration: final })
      n1.assertState({ voters: final.voters })
    })

    startingAs(start, (n1) => {
      removeN3(n1)
      compactAndAssert(n1, { upTo: 4, configuration: joint })
      n1.assertState({ voters: final.voters })
      compactAndAssert(n1, { upTo: 6, configuration: final })
    })
  })

  test("11c.5", "unapplied entries are kept", { rules: [12] }, () => {
    for (const upTo of [4, 9]) {
      startingAs(follower({ chapters, log: logOf(1, 1, 2, 3, 3), commitIndex: 3 }), (n1) => {
        n1.compact({ upTo })
        n1.assertUnchanged()
        assertNoSnapshot(n1)
        n1.assertNoEffects()
      })
    }

    startingAs(follower({ chapters, log: logOf(1, 1) }), (n1) => {
      n1.compact({ upTo: 1 })
      n1.assertUnchanged()
      assertNoSnapshot(n1)
      n1.assertNoEffects()
    })
  })

  test("11c.6", "compacting to an index at or before the start of the log changes nothing", { rules: [12] }, () => {
    for (const upTo of [3, 2, 0]) {
      startingAs(follower({ chapters, log: compacted({ index: 3, term: 2 }, 3, 3), commitIndex: 4 }), (n1) => {
        n1.compact({ upTo })
        n1.assertUnchanged()
        assertSnapshotUnchanged(n1)
        n1.assertNoEffects()
      })
    }

    startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 2 }), (n1) => {
      n1.compact({ upTo: 0 })
      n1.assertUnchanged()
      assertSnapshotUnchanged(n1)
      n1.assertNoEffects()
    })
  })

  test("11c.7", "a candidate compacts too, and compacting changes nothing else", { rules: [11] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 1, 2), commitIndex: 2 }), (n1) => {
      n1.handle(electionTimeout)
      n1.assertState({ role: "candidate" })

      n1.compact({ upTo: 2 })
      n1.assertState({ log: compacted({ index: 2, term: 1 }, 2) })
      n1.assertUnchanged({ except: ["log"] })
      n1.assertNoEffects()
    })
  })

  test("11c.8", "a follower that compacts while its replies are lost still gets later entries", { rules: [11] }, () => {
    const cluster = clusterWithLeader(chapters)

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

  test(
    "11c.9",
    "after compaction, a follower accepts a message that repeats discarded entries",
    { rules: [11] },
    () => {
      const start = follower({ chapters, log: logOf(1, 1, 2, 2), commitIndex: 3 })

      startingAs(start, (n1) => {
        n1.compact({ upTo: 3 })
        const newEntries = entries({ firstIndex: 2, terms: [1, 2, 2, 5] })
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 1, prevLogTerm: 1, entries: newEntries, leaderCommit: 5 }))
        n1.assertState({ log: compacted({ index: 3, term: 2 }, 2, 5) })
        n1.assertReply({ success: true, matchIndex: 5 })
        n1.assertState({ commitIndex: 5 })
      })

      startingAs(start, (n1) => {
        n1.compact({ upTo: 3 })
        const newEntries = entries({ firstIndex: 3, terms: [2, 5] })
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 2, prevLogTerm: 1, entries: newEntries }))
        n1.assertState({ log: compacted({ index: 3, term: 2 }, 5) })
        n1.assertReply({ success: true, matchIndex: 4 })
      })

      startingAs(start, (n1) => {
        n1.compact({ upTo: 3 })
        const newEntries = entries({ firstIndex: 2, terms: [1] })
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 1, prevLogTerm: 1, entries: newEntries }))
        n1.assertState({ log: compacted({ index: 3, term: 2 }, 2) })
        n1.assertReply({ success: true, matchIndex: 3 })
      })
    },
  )

  test("11c.10", "after a crash, a server resumes where its snapshot ends", { rules: [11, 13] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 1, 2, 3, 3), commitIndex: 4 }), (n1) => {
      n1.compact({ upTo: 3 })
      n1.restart()
      n1.assertState({ commitIndex: 3, lastApplied: 3 })
      assertSnapshot(n1, { lastIncludedIndex: 3, lastIncludedTerm: 2 })

      n1.handle(appendEntriesFrom("n2", { prevLogIndex: 4, prevLogTerm: 3, leaderCommit: 4 }))
      n1.assertApplied([{ index: 4, term: 3 }])
    })
  })
})

/** Compacts a log whose entries are all from term 1, and checks that the snapshot has this configuration. */
function compactAndAssert(
  server: TestServer,
  { upTo, configuration }: { readonly upTo: Index; readonly configuration: Configuration },
): void {
  server.compact({ upTo })
  assertSnapshot(server, { lastIncludedIndex: upTo, lastIncludedTerm: 1, configuration })
}
