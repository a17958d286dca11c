/**
 * Tests how a follower installs a snapshot (chapter 3). `sending.test.ts` tests the leader's side.
 * A snapshot has 300 characters by default, and arrives whole unless `offset` and `end` select a chunk.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group } from "#suite"
import { appendEntriesFrom, electionTimeout } from "../../support/inputs.ts"
import { compacted, entries, logOf } from "../../support/raft/build.ts"
import { maxChunk } from "../support/clusters/machines.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, followerDuringChange, newLeader } from "../support/driver/starts.ts"
import type { TestServer } from "../support/driver/test-server.ts"
import { installSnapshotFrom, snapshotResponseFrom, type SnapshotEnd } from "../support/inputs.ts"
import { handleRemainingChunks } from "../support/snapshots/actions.ts"
import {
  assertChunkReply,
  assertNoSnapshot,
  assertNotRestored,
  assertRestored,
  assertSnapshot,
  assertSnapshotUnchanged,
} from "../support/snapshots/assertions.ts"

const chapters = ["snapshots"] as const

group("11c", "Installing a snapshot", () => {
  test(
    "11c.11",
    "a snapshot can arrive in one chunk, and the log then starts where the snapshot ends",
    { rules: [13] },
    () => {
      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }
      const upTo9 = { lastIncludedIndex: 9, lastIncludedTerm: 5 }

      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", upTo7))
        assertInstalledWithEmptyLog(n1, upTo7)

        n1.handle(installSnapshotFrom("n2", upTo9))
        assertInstalledWithEmptyLog(n1, upTo9)
      })

      startingAs(follower({ chapters, log: compacted({ index: 3, term: 2 }, 3), commitIndex: 4 }), (n1) => {
        n1.handle(installSnapshotFrom("n2", upTo7))
        assertInstalledWithEmptyLog(n1, upTo7)
      })

      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, snapshotLength: 0 }))
        assertInstalledWithEmptyLog(n1, upTo7)
      })

      // The log already has the snapshot's last entry, but the state machine has not seen it.
      startingAs(follower({ chapters, log: logOf(1, 1, 2, 2, 4, 4, 4) }), (n1) => {
        n1.handle(installSnapshotFrom("n2", upTo7))
        assertInstalledWithEmptyLog(n1, upTo7)
      })
    },
  )

  test(
    "11c.12",
    "a snapshot that arrives in several chunks is installed only when the last chunk arrives",
    { rules: [13] },
    () => {
      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

      startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 1 }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 100, installed: false })
        n1.assertUnchanged()
        assertNotRestored(n1)

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 250 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 250, installed: false })
        n1.assertUnchanged()
        assertNotRestored(n1)

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 250, end: 300 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, installed: true })
        assertSnapshot(n1, upTo7)
        assertRestored(n1, { lastIncludedIndex: 7 })
      })

      startingAs(follower({ chapters, voters: ["n1", "n2", "n3"] }), (n1) => {
        // A snapshot of several megabytes.
        const snapshotLength = 70 * maxChunk
        for (let offset = 0; offset < snapshotLength; offset += maxChunk) {
          n1.handle(installSnapshotFrom("n2", { ...upTo7, snapshotLength, offset, end: offset + maxChunk }))
        }
        assertChunkReply(n1, { lastIncludedIndex: 7, installed: true })
        assertSnapshot(n1, upTo7)
        assertRestored(n1, { lastIncludedIndex: 7 })
      })

      // The follower compacts its own log between two chunks.
      startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 2 }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        n1.compact()
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 300 }))
        assertSnapshot(n1, upTo7)
      })
    },
  )

  test("11c.13", "a snapshot chunk with a stale term changes nothing; a newer term is adopted", { rules: [14] }, () => {
    const ofTerm3 = { lastIncludedIndex: 7, lastIncludedTerm: 3 }
    const ofTerm4 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

    startingAs(follower({ chapters, log: logOf(1, 1), currentTerm: 5 }), (n1) => {
      n1.handle(installSnapshotFrom("n3", { term: 4, ...ofTerm3 }))
      n1.assertUnchanged()
      assertNotRestored(n1)
      n1.assertElectionTimerNotReset()
      n1.assertSent("InstallSnapshotResponse", { to: ["n3"], term: 5, installed: false })

      n1.handle(installSnapshotFrom("n3", { term: 6, ...ofTerm4 }))
      n1.assertState({ currentTerm: 6, leader: "n3" })
      n1.assertSent("InstallSnapshotResponse", { to: ["n3"], term: 6, installed: true })
    })

    const chunks = [
      installSnapshotFrom("n3", { term: 4, ...ofTerm3 }),
      installSnapshotFrom("n3", { term: 4, ...ofTerm3, offset: 100, end: 200 }),
    ]
    for (const chunk of chunks) {
      startingAs(follower({ chapters, log: compacted({ index: 7, term: 3 }), currentTerm: 5 }), (n1) => {
        n1.handle(chunk)
        n1.assertUnchanged()
        n1.assertSent("InstallSnapshotResponse", { to: ["n3"], term: 5, lastIncludedIndex: 7, installed: false })
      })
    }

    startingAs(follower({ chapters, currentTerm: 5 }), (n1) => {
      n1.handle(installSnapshotFrom("n2", { ...ofTerm4, offset: 0, end: 100 }))
      n1.handle(installSnapshotFrom("n3", { term: 4, ...ofTerm4, offset: 0, end: 50 }))
      n1.assertState({ leader: "n2" })

      n1.handle(installSnapshotFrom("n2", { ...ofTerm4, offset: 100, end: 200 }))
      assertChunkReply(n1, { lastIncludedIndex: 7, received: 200, installed: false })
    })

    startingAs(newLeader({ chapters, currentTerm: 6 }), (n1) => {
      n1.handle(installSnapshotFrom("n3", { term: 4, ...ofTerm3 }))
      n1.assertSent("InstallSnapshotResponse", { to: ["n3"], term: 6, installed: false })
    })
  })

  test(
    "11c.14",
    "the snapshot keeps both lists of a joint configuration, even if this server is in neither",
    { rules: [13] },
    () => {
      const snapshots = [
        { lastIncludedIndex: 7, configuration: { voters: ["n2", "n4"], oldVoters: ["n1", "n2", "n3"] } },
        { lastIncludedIndex: 9, configuration: { voters: ["n4", "n5"], oldVoters: ["n2", "n4"] } },
        { lastIncludedIndex: 10, configuration: { voters: ["n2"], oldVoters: [] } },
      ]
      startingAs(follower({ chapters }), (n1) => {
        for (const { lastIncludedIndex, configuration } of snapshots) {
          const snapshot = { lastIncludedIndex, lastIncludedTerm: 4, configuration }
          n1.handle(installSnapshotFrom("n2", snapshot))
          assertSnapshot(n1, snapshot)
          assertChunkReply(n1, { lastIncludedIndex, installed: true })
        }
      })
    },
  )

  test(
    "11c.15",
    "a leader that receives a snapshot chunk or a reply from a newer term steps down",
    { rules: [14, 15] },
    () => {
      const messages = [
        installSnapshotFrom("n2", { term: 7, lastIncludedIndex: 7, lastIncludedTerm: 4, offset: 0, end: 3 }),
        snapshotResponseFrom("n2", { term: 7, received: 0 }),
      ]
      for (const message of messages) {
        startingAs(newLeader({ chapters, log: compacted({ index: 2, term: 1 }, 2), currentTerm: 6 }), (n1) => {
          n1.handle(message)
          n1.assertState({ role: "follower", currentTerm: 7 })
        })
      }
    },
  )

  test("11c.24", "entries after the snapshot are kept", { rules: [13, 16] }, () => {
    // The snapshot ends with the entry `upTo`, and `kept` has the terms of the entries that must remain.
    const cases = [
      { log: logOf(1, 1, 2, 2, 3), upTo: { index: 3, term: 2 }, kept: [2, 3] },
      { log: logOf(1, 1, 2, 2, 3), commitIndex: 2, upTo: { index: 4, term: 2 }, kept: [3] },
      { log: compacted({ index: 3, term: 2 }, 2, 3, 3), commitIndex: 4, upTo: { index: 5, term: 3 }, kept: [3] },
    ]
    for (const { upTo, kept, ...followerState } of cases) {
      startingAs(follower({ chapters, ...followerState }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: upTo.index, lastIncludedTerm: upTo.term }))
        n1.assertState({ log: compacted(upTo, ...kept), commitIndex: upTo.index, lastApplied: upTo.index })
      })
    }
  })

  test("11c.25", "entries after the snapshot do not count as committed and are not applied", { rules: [16] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 1, 2, 2, 3) }), (n1) => {
      n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 2 }))
      n1.assertState({ commitIndex: 3, lastApplied: 3 })
      n1.assertApplied([])

      n1.handle(appendEntriesFrom("n2", { prevLogIndex: 5, prevLogTerm: 3, leaderCommit: 5 }))
      n1.assertApplied([
        { index: 4, term: 2 },
        { index: 5, term: 3 },
      ])
    })
  })

  test(
    "11c.26",
    "a log with a different entry at the snapshot's last index is discarded entirely",
    { rules: [16] },
    () => {
      const cases = [
        { log: logOf(1, 1, 2, 2, 3), upTo: { index: 3, term: 4 } },
        { log: logOf(1, 1, 3, 3, 3), upTo: { index: 3, term: 2 } },
        { log: logOf(1, 1, 2), commitIndex: 2, upTo: { index: 3, term: 3 } },
        { log: compacted({ index: 2, term: 1 }, 2, 2, 3), upTo: { index: 3, term: 4 } },
      ]
      for (const { upTo, ...followerState } of cases) {
        startingAs(follower({ chapters, ...followerState }), (n1) => {
          n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: upTo.index, lastIncludedTerm: upTo.term }))
          n1.assertState({ log: compacted(upTo), commitIndex: upTo.index, lastApplied: upTo.index })
        })
      }
    },
  )

  test("11c.27", "a log that does not extend past the snapshot is empty afterwards", { rules: [16] }, () => {
    const cases = [
      { log: logOf(1, 1, 2), commitIndex: 3, upTo: { index: 7, term: 2 } },
      { log: logOf(1, 1, 2), commitIndex: 2, upTo: { index: 3, term: 2 } },
      { log: compacted({ index: 4, term: 2 }, 2), commitIndex: 4, upTo: { index: 7, term: 2 } },
    ]
    for (const { upTo, ...followerState } of cases) {
      startingAs(follower({ chapters, ...followerState }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: upTo.index, lastIncludedTerm: upTo.term }))
        n1.assertState({ log: compacted(upTo), commitIndex: upTo.index, lastApplied: upTo.index })
      })
    }
  })

  test(
    "11c.28",
    "a snapshot of already committed entries changes nothing and gets an `installed` reply",
    { rules: [17] },
    () => {
      const cases = [
        { log: logOf(1, 1, 2, 2, 3), lastIncludedIndex: 3, lastIncludedTerm: 2 },
        { log: logOf(1, 1, 2, 2, 3), lastIncludedIndex: 4, lastIncludedTerm: 2 },
        { log: compacted({ index: 3, term: 2 }, 2, 3), lastIncludedIndex: 2, lastIncludedTerm: 1 },
        { log: compacted({ index: 3, term: 2 }, 2, 3), lastIncludedIndex: 4, lastIncludedTerm: 2 },
      ]
      for (const { log, lastIncludedIndex, lastIncludedTerm } of cases) {
        startingAs(follower({ chapters, log, commitIndex: 4 }), (n1) => {
          n1.handle(installSnapshotFrom("n2", { lastIncludedIndex, lastIncludedTerm }))
          assertOnlyAcknowledged(n1, { lastIncludedIndex })
        })
      }

      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }
      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", upTo7))
        assertSnapshot(n1, upTo7)

        n1.handle(installSnapshotFrom("n2", upTo7))
        assertOnlyAcknowledged(n1, { lastIncludedIndex: 7 })

        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 6, lastIncludedTerm: 4 }))
        assertOnlyAcknowledged(n1, { lastIncludedIndex: 6 })
      })
    },
  )

  test(
    "11c.29",
    "if a snapshot covers only committed entries, any of its chunks gets an `installed` reply",
    { rules: [17] },
    () => {
      const upTo3 = { lastIncludedIndex: 3, lastIncludedTerm: 2 }

      const cases = [
        { offset: 0, end: 100 },
        { offset: 200, end: 300 },
      ]
      for (const { offset, end } of cases) {
        startingAs(follower({ chapters, log: logOf(1, 1, 2, 2, 3), commitIndex: 4 }), (n1) => {
          n1.handle(installSnapshotFrom("n2", { ...upTo3, offset, end }))
          assertOnlyAcknowledged(n1, { lastIncludedIndex: 3 })
        })
      }

      startingAs(follower({ chapters, log: logOf(1, 1, 2, 2, 3), commitIndex: 2 }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo3, offset: 0, end: 100 }))
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 5, prevLogTerm: 3, leaderCommit: 4 }))
        n1.assertState({ commitIndex: 4 })

        n1.handle(installSnapshotFrom("n2", { ...upTo3, offset: 100, end: 200 }))
        n1.assertUnchanged()
        assertSnapshotUnchanged(n1)
        assertChunkReply(n1, { lastIncludedIndex: 3, installed: true })

        n1.handle(installSnapshotFrom("n2", { ...upTo3, offset: 200, end: 300 }))
        n1.assertUnchanged()
        assertSnapshotUnchanged(n1)
        assertChunkReply(n1, { lastIncludedIndex: 3, installed: true })
      })
    },
  )

  test(
    "11c.30",
    "a server that receives a snapshot chunk follows the sender and restarts its timer",
    { rules: [14, 17] },
    () => {
      const start = follower({ chapters, log: compacted({ index: 2, term: 1 }, 2) })

      const chunks = [
        { lastIncludedIndex: 7, lastIncludedTerm: 4 },
        { lastIncludedIndex: 1, lastIncludedTerm: 1 },
        { lastIncludedIndex: 1, lastIncludedTerm: 1, offset: 0, end: 3 },
        { lastIncludedIndex: 7, lastIncludedTerm: 4, offset: 0, end: 100 },
      ]
      for (const chunk of chunks) {
        startingAs(start, (n1) => {
          n1.handle(installSnapshotFrom("n2", chunk))
          n1.assertState({ leader: "n2" })
          n1.assertElectionTimerReset()
        })
      }
    },
  )

  test(
    "11c.31",
    "a candidate that receives a snapshot chunk from its own term becomes a follower",
    { rules: [14, 17] },
    () => {
      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

      const chunks = [installSnapshotFrom("n2", upTo7), installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 3 })]
      for (const chunk of chunks) {
        startingAs(follower({ chapters, log: logOf(1, 1) }), (n1) => {
          n1.handle(electionTimeout)
          n1.assertState({ role: "candidate" })

          n1.handle(chunk)
          n1.assertState({ role: "follower", leader: "n2" })
        })
      }

      startingAs(follower({ chapters, log: compacted({ index: 2, term: 1 }, 2) }), (n1) => {
        n1.handle(electionTimeout)
        n1.assertState({ role: "candidate" })

        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 1, lastIncludedTerm: 1 }))
        n1.assertState({ role: "follower", leader: "n2" })
        assertChunkReply(n1, { lastIncludedIndex: 1, installed: true })
      })
    },
  )

  test(
    "11c.32",
    "the configuration comes from the snapshot, unless the remaining log has a later one",
    { rules: [13, 16] },
    () => {
      startingAs(follower({ chapters: ["snapshots", "membership"] }), (n1) => {
        const configuration = { voters: ["n1", "n2", "n3", "n4", "n5"], oldVoters: [] }
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4, configuration }))
        n1.assertState(configuration)
      })

      const start = followerDuringChange({
        chapters: ["snapshots", "membership"],
        servers: 3,
        voters: ["n1", "n2", "n3", "n4", "n5"],
        oldVoters: ["n1", "n2", "n3"],
      })
      startingAs(start, (n1) => {
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 1, lastIncludedTerm: 1 }))
        n1.assertState({ voters: ["n1", "n2", "n3", "n4", "n5"], oldVoters: ["n1", "n2", "n3"] })

        const configuration = { voters: ["n1", "n2", "n3", "n4"], oldVoters: [] }
        n1.handle(installSnapshotFrom("n2", { term: 2, lastIncludedIndex: 2, lastIncludedTerm: 2, configuration }))
        n1.assertState(configuration)
      })
    },
  )

  test("11c.35", "thousands of entries after a snapshot are kept", { rules: [11, 16] }, () => {
    const log = logOf(...Array<number>(2_500).fill(1), 2)

    startingAs(follower({ chapters, log, commitIndex: 1, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.compact({ upTo: 1 })
      n1.assertLastIndex(2501)

      n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 1 }))
      assertSnapshot(n1, { lastIncludedIndex: 3, lastIncludedTerm: 1 })
      n1.assertLastIndex(2501)
    })
  })

  test(
    "11c.36",
    "the reply to a chunk at the wrong offset says how much the follower has received",
    { rules: [13, 18] },
    () => {
      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 0, installed: false })

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 200, end: 300 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 0, installed: false })
        assertNoSnapshot(n1)

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 100, installed: false })

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 200, end: 300 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 100, installed: false })
        assertNoSnapshot(n1)

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 200, installed: false })

        n1.restart()
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 200, end: 300 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 0, installed: false })
        assertNoSnapshot(n1)
      })
    },
  )

  test("11c.37", "a chunk that arrives twice is used only once", { rules: [13, 18] }, () => {
    const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

    const repeatedChunks = [
      { offset: 0, end: 100 },
      { offset: 100, end: 200 },
    ]
    for (const { offset, end } of repeatedChunks) {
      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset, end }))
        assertNoSnapshot(n1)

        handleRemainingChunks(n1, upTo7)
        assertSnapshot(n1, upTo7)
        assertRestored(n1, { lastIncludedIndex: 7 })
      })
    }

    const overlappingChunks = [
      { offset: 100, end: 150 },
      { offset: 150, end: 200 },
      { offset: 150, end: 250 },
    ]
    for (const { offset, end } of overlappingChunks) {
      startingAs(follower({ chapters }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 150 }))
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 150, end: 200 }))
        n1.ignoreResults()

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset, end }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 200, installed: false })
      })
    }
  })

  test(
    "11c.38",
    "chunks from two leaders are never mixed, even if they cover the same entries",
    { rules: [18] },
    () => {
      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

      startingAs(follower({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 200, installed: false })

        n1.handle(installSnapshotFrom("n3", { term: 6, ...upTo7, offset: 200, end: 300 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 0, installed: false })
        assertNotRestored(n1)

        n1.handle(installSnapshotFrom("n3", { ...upTo7, offset: 0, end: 150 }))
        n1.handle(installSnapshotFrom("n3", { ...upTo7, offset: 150, end: 300 }))
        assertSnapshot(n1, upTo7)
      })
    },
  )

  test("11c.39", "chunks of two snapshots from the same leader are never mixed", { rules: [18] }, () => {
    const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }
    const upTo8 = { lastIncludedIndex: 8, lastIncludedTerm: 4 }

    startingAs(follower({ chapters }), (n1) => {
      n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
      n1.handle(installSnapshotFrom("n2", { ...upTo8, offset: 100, end: 200 }))
      assertChunkReply(n1, { lastIncludedIndex: 8, received: 0, installed: false })

      n1.handle(installSnapshotFrom("n2", { ...upTo8, offset: 0, end: 100 }))
      n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))
      assertNoSnapshot(n1)

      n1.handle(installSnapshotFrom("n2", { ...upTo8, offset: 100, end: 200 }))
      handleRemainingChunks(n1, upTo8)
      assertSnapshot(n1, upTo8)
    })
  })

  test("11c.53", "a transfer goes on if entries or heartbeats come between its chunks", { rules: [13, 18] }, () => {
    const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }

    const messages = [
      appendEntriesFrom("n2", { prevLogIndex: 9, prevLogTerm: 5 }),
      appendEntriesFrom("n2", { prevLogIndex: 2, prevLogTerm: 1, entries: entries({ firstIndex: 3, terms: [2] }) }),
    ]
    for (const message of messages) {
      startingAs(follower({ chapters, log: logOf(1, 1) }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }))
        n1.handle(message)
        n1.ignoreResults()

        n1.handle(installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }))
        assertChunkReply(n1, { lastIncludedIndex: 7, received: 200, installed: false })
      })
    }
  })

  test("11c.65", "a chunk makes a candidate a follower, which keeps its vote", { rules: [13, 14] }, () => {
    startingAs(follower({ chapters }), (n1) => {
      n1.handle(electionTimeout)
      n1.ignoreResults()

      n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4, end: 100 }))
      n1.assertState({ role: "follower", leader: "n2", votedFor: "n1" })
      n1.assertElectionTimerReset()
    })
  })
})

function assertInstalledWithEmptyLog(server: TestServer, snapshot: SnapshotEnd): void {
  const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot
  server.assertState({ log: compacted({ index, term }), commitIndex: index, lastApplied: index })
  assertRestored(server, { lastIncludedIndex: index })
  assertChunkReply(server, { lastIncludedIndex: index, installed: true })
}

/** The server has replied that the snapshot is installed, and has changed nothing. */
function assertOnlyAcknowledged(
  server: TestServer,
  { lastIncludedIndex }: Pick<SnapshotEnd, "lastIncludedIndex">,
): void {
  server.assertUnchanged()
  assertSnapshotUnchanged(server)
  assertNotRestored(server)
  assertChunkReply(server, { lastIncludedIndex, installed: true })
}
