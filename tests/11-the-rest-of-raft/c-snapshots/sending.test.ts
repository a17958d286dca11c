/**
 * Tests the leader's side of chapter 3: sending a snapshot, chunk by chunk, to a follower that needs compacted entries.
 * The "position" is the offset of the chunk that the leader is sending.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import {
  electionTimeout,
  heartbeatTimeout,
  refusalFrom,
  requestVoteFrom,
  successFrom,
  voteFrom,
} from "../../support/inputs.ts"
import { compacted } from "../../support/raft/build.ts"
import { maxChunk } from "../support/clusters/machines.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { proposal, snapshotResponseFrom } from "../support/inputs.ts"
import { project } from "../support/project.ts"
import { assertWholeSnapshotIsSent, heartbeatAndAcknowledge } from "../support/snapshots/actions.ts"
import {
  assertChunkCount,
  assertChunkSent,
  assertEntriesSent,
  assertNoChunkSent,
  assertSnapshot,
} from "../support/snapshots/assertions.ts"

const chapters = ["snapshots"] as const

/** n1 leads in term 6. Its snapshot needs several chunks and ends at index 5, and its log has the entries 6 and 7. */
const leaderWithLongSnapshot = newLeader({
  chapters,
  log: compacted({ index: 5, term: 3 }, 4, 4),
  snapshotLength: 200_000,
})

group("11c", "Sending a snapshot", () => {
  test("11c.16", "if a follower needs compacted entries, it is sent the snapshot", { rules: [15] }, () => {
    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 3 }, 4, 4), currentTerm: 6 }), (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.assertSent("InstallSnapshot", { to: ["n2"], term: 6, lastIncludedIndex: 5, lastIncludedTerm: 3, offset: 0 })
    })
  })

  test(
    "11c.17",
    "other followers are not sent the snapshot, not even one whose log ends with the last removed entry",
    { rules: [15] },
    () => {
      // This test switches fast backtracking on. Without it, the student's project 5 may move `nextIndex` below the
      // log's base after a single refusal, and the snapshot would then rightly be sent.
      const start = newLeader({ chapters: ["snapshots", "backtracking"], log: compacted({ index: 5, term: 3 }, 4, 4) })
      startingAs(start, (n1, { network }) => {
        network.loseAll()
        n1.handle(refusalFrom("n3", { conflict: { index: 6, term: null } }))
        assertNoChunkSent(n1, { to: "n3" })

        n1.handleRepliesFrom("n3", { hasLogUpTo: 5 })
        n1.handle(heartbeatTimeout, { times: 3 })
        assertNoChunkSent(n1, { to: "n3" })
        n1.assertEveryPrevLogIndex({ to: "n3", atLeast: 5 })
        n1.assertAppendEntriesCount({ to: "n3", atLeast: 3 })

        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        n1.handle(heartbeatTimeout)
        assertNoChunkSent(n1, { to: "n3" })
        n1.assertEveryPrevLogIndex({ to: "n3", atLeast: 5 })
        n1.assertAppendEntriesCount({ to: "n3", atLeast: 1 })
      })
    },
  )

  test(
    "11c.18",
    "the chunks have at most maxChunk characters and together make up the snapshot",
    { rules: [15] },
    () => {
      assertEqual(project.maxChunk, maxChunk, "maxChunk")
      for (const snapshotLength of [0, 1, maxChunk - 1, maxChunk, maxChunk + 1, 2 * maxChunk, 2.5 * maxChunk]) {
        startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 3 }, 4, 4), snapshotLength }), (n1) => {
          n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
          assertWholeSnapshotIsSent(n1, { to: "n2" })
          n1.assertState({ role: "leader" })
        })
      }
    },
  )

  test("11c.19", "the next chunk is not sent until the previous one is acknowledged", { rules: [15] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(proposal)
      n1.handle(successFrom("n3", { matchIndex: 8 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n3", { received: 1000 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })
    })
  })

  test("11c.20", "a follower that has installed the snapshot counts towards a majority", { rules: [15] }, () => {
    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 3 }) }), (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.handle(heartbeatTimeout, { times: 2 })
      assertNoChunkSent(n1, { to: "n2" })
      n1.assertEveryPrevLogIndex({ to: "n2", atLeast: 5 })

      n1.handle(proposal)
      n1.handle(heartbeatTimeout)
      n1.assertEveryPrevLogIndex({ to: "n2", atLeast: 5 })
      n1.assertState({ commitIndex: 5 })

      n1.handle(successFrom("n2", { matchIndex: 6 }))
      n1.assertState({ commitIndex: 6 })
    })
  })

  test(
    "11c.23",
    "a follower is not sent the snapshot while the removed entries are in flight to it",
    { rules: [15] },
    () => {
      // This test switches flow control on. Without it, the student's project 5 may leave nextIndex where it is until a
      // reply arrives, and the snapshot would then rightly be sent.
      startingAs(leaderOfCluster({ chapters: ["snapshots", "flow"], servers: 3 }), (n1, { network }) => {
        network.partition("n3")
        n1.handle(proposal)
        n1.heartbeatAndSettle({ times: 3 })
        n1.compact()
        assertSnapshot(n1, { lastIncludedIndex: 2, lastIncludedTerm: 1 })
        assertNoChunkSent(n1, { to: "n3" })
      })
    },
  )

  test("11c.40", "once the snapshot is installed, the leader sends the entries after it", { rules: [15, 18] }, () => {
    const start = newLeader({ chapters, log: compacted({ index: 5, term: 3 }, 4, 4) })

    startingAs(start, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.handle(heartbeatTimeout)
      n1.assertState({ matchIndex: { n2: 5, n3: 0 } })
      n1.assertEveryPrevLogIndex({ to: "n2", atLeast: 5 })

      n1.handle(heartbeatTimeout, { times: 2 })
      assertNoChunkSent(n1, { to: "n2" })
    })

    startingAs(start, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.ignoreResults()

      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      heartbeatAndAcknowledge(n1)
      assertEntriesSent(n1, { to: "n2", firstIndex: 6 })
    })
  })

  test("11c.41", "two followers receive the snapshot independently of each other", { rules: [15, 18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1, { network }) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
      network.loseAll()
      n1.handle(heartbeatTimeout)
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 1000 })

      n1.handleRepliesFrom("n3", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n3", offset: 0 })

      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 1000 })
      assertChunkSent(n1, { to: "n3", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { received: 2000 }))
      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n3", offset: 0 })
    })
  })

  test("11c.42", "every heartbeat resends the current chunk, or asks for it", { rules: [18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(heartbeatTimeout, { times: 3 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 1000 })

      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 1000 })
    })
  })

  test("11c.43", "if the follower has lost the chunks it received, the leader resends them", { rules: [18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
      n1.ignoreResults()

      n1.handle(snapshotResponseFrom("n2", { received: 0 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { received: 100 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 100 })
    })
  })

  test("11c.44", "if a reply reports a higher offset, the leader continues from there", { rules: [18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      assertChunkSent(n1, { to: "n2", offset: 0 })

      n1.handle(snapshotResponseFrom("n2", { received: 131_072 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 131_072 })

      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 131_072 })
    })
  })

  test("11c.45", "a reply that arrives twice counts only once", { rules: [15, 18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.ignoreResults()

      n1.handle(snapshotResponseFrom("n2", { received: 1000 }), { times: 2 })
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 1000 })

      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.handle(successFrom("n2", { matchIndex: 7 }))
      n1.ignoreResults()

      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.handle(snapshotResponseFrom("n2", { received: 2000 }))
      n1.handle(heartbeatTimeout, { times: 2 })
      assertNoChunkSent(n1, { to: "n2" })
      n1.assertState({ matchIndex: { n2: 7, n3: 0 }, nextIndex: { n2: 8, n3: 8 } })
    })
  })

  test("11c.46", "after another compaction, the new snapshot is sent from the beginning", { rules: [18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
      n1.handle(proposal)
      n1.handle(successFrom("n3", { matchIndex: 8 }))
      n1.compact({ upTo: 7 })
      assertSnapshot(n1, { lastIncludedIndex: 7, lastIncludedTerm: 4 })

      // This reply is about the old snapshot.
      n1.handle(snapshotResponseFrom("n2", { received: 0, lastIncludedIndex: 5 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })

      assertWholeSnapshotIsSent(n1, { to: "n2" })
      n1.assertState({ role: "leader" })
    })
  })

  test("11c.47", "a reply about the old snapshot does not apply to the new one", { rules: [18] }, () => {
    // The old snapshot ends at index 5.
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(proposal)
      n1.handle(successFrom("n3", { matchIndex: 8 }))
      n1.compact({ upTo: 7 })
      assertSnapshot(n1, { lastIncludedIndex: 7, lastIncludedTerm: 4 })

      n1.handle(snapshotResponseFrom("n2", { received: 1000, lastIncludedIndex: 5 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })
      n1.assertState({ matchIndex: { n2: 0, n3: 8 } })
    })

    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(proposal)
      n1.handle(successFrom("n3", { matchIndex: 8 }))
      n1.compact({ upTo: 7 })
      assertSnapshot(n1, { lastIncludedIndex: 7, lastIncludedTerm: 4 })

      n1.handle(snapshotResponseFrom("n2", { installed: true, lastIncludedIndex: 5 }))
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })
    })
  })

  test("11c.48", "after another election, the snapshot is sent from the beginning", { rules: [15, 18] }, () => {
    startingAs(leaderWithLongSnapshot, (n1, { network }) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
      n1.ignoreResults()

      n1.handle(requestVoteFrom("n3", { term: 7 }))
      n1.handle(heartbeatTimeout)
      n1.handle(snapshotResponseFrom("n2", { received: 0 }))
      n1.assertNotSent("InstallSnapshot")

      network.loseAll()
      n1.handle(electionTimeout)
      n1.handleFromEach(["n2", "n3"], (id) => voteFrom(id, { voteGranted: true }))
      n1.assertState({ currentTerm: 8, role: "leader" })

      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })
    })
  })

  test("11c.49", "replies from unknown servers or with a stale term change nothing", { rules: [15, 18] }, () => {
    // n1 leads in term 6, and n9 is not in its cluster.
    startingAs(leaderWithLongSnapshot, (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n9", { received: 0 }))
      n1.handle(snapshotResponseFrom("n9", { term: 6, installed: true }))
      n1.assertState({ matchIndex: { n2: 0, n3: 0 } })

      n1.handle(snapshotResponseFrom("n2", { term: 5, installed: true }))
      n1.handle(snapshotResponseFrom("n2", { term: 5, received: 1000 }))
      n1.assertState({ matchIndex: { n2: 0, n3: 0 } })

      n1.handle(heartbeatTimeout)
      assertChunkSent(n1, { to: "n2", offset: 0 })
    })
  })

  test("11c.51", "an `installed` reply never lowers `matchIndex`", { rules: [15, 18] }, () => {
    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 3 }, 4, 4) }), (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(successFrom("n3", { matchIndex: 6 }))
      n1.handle(successFrom("n2", { matchIndex: 7 }))
      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.assertState({ matchIndex: { n2: 7, n3: 6 } })
    })
  })

  test(
    "11c.54",
    "one chunk is sent for each heartbeat and for each reply that changes the position, and none for any other event",
    { rules: [15, 18] },
    () => {
      startingAs(leaderWithLongSnapshot, (n1) => {
        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        assertChunkCount(n1, { to: "n2", atMost: 1 })

        n1.handle(snapshotResponseFrom("n2", { received: 0 }), { times: 3 })
        assertChunkCount(n1, { to: "n2", atMost: 0 })

        n1.handle(snapshotResponseFrom("n2", { received: 1000 }), { times: 3 })
        assertChunkCount(n1, { to: "n2", atMost: 1 })
        assertChunkSent(n1, { to: "n2", offset: 1000 })

        n1.handle(heartbeatTimeout, { times: 3 })
        assertChunkCount(n1, { to: "n2", atMost: 3 })

        n1.handle(snapshotResponseFrom("n2", { received: 1000 }))
        n1.handle(snapshotResponseFrom("n2", { term: 5, received: 1000 }))
        assertChunkCount(n1, { to: "n2", atMost: 0 })

        n1.handle(snapshotResponseFrom("n2", { received: 500 }), { times: 3 })
        assertChunkCount(n1, { to: "n2", atMost: 1 })
        assertChunkSent(n1, { to: "n2", offset: 500 })

        n1.handle(refusalFrom("n2"), { times: 3 })
        n1.handle(proposal, { times: 3 })
        assertChunkCount(n1, { to: "n2", atMost: 0 })

        n1.handle(snapshotResponseFrom("n2", { received: 0, lastIncludedIndex: 4 }))
        assertChunkCount(n1, { to: "n2", atMost: 0 })

        n1.handle(heartbeatTimeout)
        assertChunkCount(n1, { to: "n2", atMost: 1 })
        assertChunkSent(n1, { to: "n2", offset: 500 })
      })

      startingAs(leaderWithLongSnapshot, (n1) => {
        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        n1.handleRepliesFrom("n3", { hasLogUpTo: 0 })
        n1.ignoreResults()

        n1.handle(snapshotResponseFrom("n3", { received: 1000 }))
        n1.handle(snapshotResponseFrom("n3", { installed: true }))
        assertChunkCount(n1, { to: "n2", atMost: 0 })
        assertChunkCount(n1, { to: "n3", atMost: 1 })
      })
    },
  )
})
