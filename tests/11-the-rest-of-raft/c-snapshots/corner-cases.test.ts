/** Tests corner cases of snapshots, each with no more than the lesson step of its rule. */
import { test, group, assertEqual } from "#suite"
import { envelope, successFrom, voteFrom } from "../../support/inputs.ts"
import { compacted, logOf, sentOfType } from "../../support/raft/build.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { savedStateWith } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { replyOnBehalfOf } from "../support/driver/follower-replies.ts"
import { follower, newLeader } from "../support/driver/starts.ts"
import { installSnapshotFrom, minimumElectionTimeout, proposal, snapshotResponseFrom } from "../support/inputs.ts"
import { project, stepWith } from "../support/project.ts"
import { assertChunkReply, assertSnapshot } from "../support/snapshots/assertions.ts"

const chapters = ["snapshots"] as const
const upTo2 = { lastIncludedIndex: 2, lastIncludedTerm: 1 }
const log = compacted({ index: 5, term: 3 })

group("11c", "Corner cases of snapshots", () => {
  test(
    "11c.66",
    "a follower collects a snapshot even if it has the last entry, and keeps its vote",
    { rules: [13] },
    () => {
      startingAs(follower({ chapters, log: logOf(1, 1), votedFor: "n2" }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { ...upTo2, end: 100 }))
        assertChunkReply(n1, { lastIncludedIndex: 2, received: 100, installed: false })

        n1.handle(installSnapshotFrom("n2", { ...upTo2, offset: 100 }))
        assertSnapshot(n1, upTo2)
        n1.assertState({ votedFor: "n2" })
      })
    },
  )

  test("11c.67", "a follower keeps its chunks if the next one is slow to arrive", { rules: [13] }, () => {
    startingAs(follower({ chapters }), (n1) => {
      n1.handle(installSnapshotFrom("n2", { ...upTo2, end: 100 }))
      n1.handle(minimumElectionTimeout)
      n1.handle(installSnapshotFrom("n2", { ...upTo2, offset: 100 }))
      assertSnapshot(n1, upTo2)
    })
  })

  test("11c.68", "`installed` changes the `matchIndex` of its sender alone", { rules: [15] }, () => {
    startingAs(newLeader({ chapters, log }), (n1) => {
      n1.handle(successFrom("n3", { matchIndex: 5 }))
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(snapshotResponseFrom("n2", { installed: true }))
      n1.assertState({ matchIndex: { n2: 5, n3: 5 } })
    })
  })

  test(
    "11c.69",
    "a follower that has installed one snapshot is sent the next when it needs it",
    { rules: [15] },
    () => {
      startingAs(newLeader({ chapters, log }), (n1, { network }) => {
        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        n1.handle(snapshotResponseFrom("n2", { installed: true }))
        n1.handle(proposal, { times: 2 })
        n1.handle(successFrom("n3", { matchIndex: 7 }))
        network.loseAll()
        n1.ignoreResults()

        n1.compact()
        n1.handleRepliesFrom("n2", { hasLogUpTo: 5 })
        n1.assertSent("InstallSnapshot", { to: ["n2"], lastIncludedIndex: 7, offset: 0 })
      })
    },
  )

  test("11c.70", "a leader compacts its log even while it sends a snapshot", { rules: [11, 15] }, () => {
    startingAs(newLeader({ chapters, log }), (n1) => {
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.handle(proposal)
      n1.handle(successFrom("n3", { matchIndex: 6 }))
      n1.compact()
      assertSnapshot(n1, { lastIncludedIndex: 6, lastIncludedTerm: 6 })
    })
  })

  test("11c.71", "a chunk is sent unchanged, even if it ends in the middle of an emoji", { rules: [15] }, () => {
    const emojis = "😀".repeat(40_000)
    for (const data of [emojis, `x${emojis}`]) {
      const saved = savedStateWith({ log })
      const n1 = { ...saved, snapshot: { ...saved.snapshot, data } }
      const cluster = new FullCluster(["n1"], { step: stepWith(chapters), saved: { n1 } })
      cluster.timeout("n1")
      cluster.handle("n1", voteFrom("n2", { voteGranted: true }))

      const [chunk] = sentOfType(replyOnBehalfOf(cluster, "n2", 0), "InstallSnapshot")
      const isIntact = chunk !== undefined && data.startsWith(chunk.data)
      assertEqual(isIntact, true, "a snapshot is full of emojis: whether it starts with the first chunk's data")
    }
  })

  test(
    "11c.72",
    "an old snapshot changes nothing, even if `commitIndex` needs more than 32 bits",
    { rules: [17] },
    () => {
      // A simulated cluster keeps a record of every entry, so it cannot have such a long log.
      const node = project.startNode("n1", savedStateWith({ log: compacted({ index: 2 ** 32, term: 3 }) }))
      const chunk = { ...node.snapshot, ...upTo2, offset: 0, done: true }
      const { state } = stepWith(chapters)(node, { type: "InstallSnapshot", ...envelope("n2", node), ...chunk })

      const scenario = `a server with the commitIndex ${2 ** 32} receives a snapshot up to entry 2: its commitIndex`
      assertEqual(state.commitIndex, 2 ** 32, scenario)
    },
  )

  test(
    "11c.73",
    "even a chunk that is out of sequence makes a candidate follow its sender",
    { rules: [14, 18] },
    () => {
      startingAs(follower({ chapters }), (n1) => {
        n1.timeOut()
        n1.ignoreResults()

        n1.handle(installSnapshotFrom("n2", { ...upTo2, offset: 100 }))
        n1.assertState({ role: "follower", leader: "n2" })
        n1.assertElectionTimerReset()
      })
    },
  )

  test(
    "11c.74",
    "a leader sends the snapshot that it has installed, and not an earlier one of its own",
    { rules: [15] },
    () => {
      startingAs(follower({ chapters, log: logOf(1, 1), commitIndex: 2 }), (n1) => {
        n1.compact()
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4 }))
        n1.winAllVotes()
        n1.ignoreResults()

        n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
        n1.assertSent("InstallSnapshot", { to: ["n2"], lastIncludedIndex: 7, offset: 0 })
      })
    },
  )
})
