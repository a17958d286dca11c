/** Tests corner cases of reads, each with no more than the lesson step of its rule. */
import { test, group } from "#suite"
import { appendEntriesFrom, heartbeatTimeout, successFrom } from "../../support/inputs.ts"
import { compacted } from "../../support/raft/build.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import {
  changeMembershipTo,
  confirmFrom,
  confirmResponseFrom,
  installSnapshotFrom,
  proposal,
  transferLeadershipTo,
} from "../support/inputs.ts"
import { deliverUntil } from "../support/membership/configuration-entries.ts"
import { assertReads, nthRound } from "../support/reads/assertions.ts"

const chapters = ["reads"] as const

group("11e", "Corner cases of reads", () => {
  test(
    "11e.56",
    "a server that is collecting a snapshot treats reads and Confirms as usual",
    { rules: [31, 32] },
    () => {
      startingAs(follower({ chapters: ["reads", "snapshots"] }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4, end: 100 }))
        n1.read()
        assertReads(n1, { refused: [1] })

        n1.handle(confirmFrom("n2"))
        n1.assertSent("ConfirmResponse", { to: ["n2"], round: 1 })
        n1.assertElectionTimerReset()
      })
    },
  )

  test("11e.57", "a voter that is being sent the snapshot is asked to confirm, and counts", { rules: [32] }, () => {
    startingAs(newLeader({ chapters: ["reads", "snapshots"], log: compacted({ index: 5, term: 3 }) }), (n1) => {
      n1.handle(successFrom("n3", { matchIndex: "last" }))
      n1.handleRepliesFrom("n2", { hasLogUpTo: 0 })
      n1.read()
      n1.assertSent("Confirm", { to: ["n2", "n3"] })

      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.58", "the replies so far are counted again when the list of voters shrinks", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "membership"], servers: 5 }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { waiting: [1] })

      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.59", "a leader that is no longer a voter does not count itself", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "membership"], servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n2", "n3"]))
      deliverUntil(n1, { configurationsInLog: 2 })
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { waiting: [1] })

      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.60", "a leader confirms and serves a read during a leadership transfer", { rules: [31, 32] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "transfer"], servers: 3, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(proposal)
      n1.handle(transferLeadershipTo("n3"))
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.61", "a reply counts for its sender alone, and still counts after a heartbeat", { rules: [32] }, () => {
    startingAs(newLeader({ chapters, voters: ["n1", "n2", "n3", "n4", "n22"] }), (n1) => {
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))
      n1.read()
      n1.handle(confirmResponseFrom("n22"))
      assertReads(n1, { waiting: [1] })

      n1.handle(heartbeatTimeout)
      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.62", "a reply to the first round does not count 256 rounds later", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 2, voters: ["n1", "n2"] }), (n1, { network }) => {
      for (let i = 0; i < 256; i++) {
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        network.loseAll()
      }

      n1.read()
      n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
      assertReads(n1, { served: [256], waiting: [257] })
    })
  })

  test(
    "11e.63",
    "a heartbeat also sends the Confirm to a server that became a voter during the round",
    { rules: [34] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["reads", "membership"], servers: 3 }), (n1) => {
        n1.read()
        n1.handle(changeMembershipTo(["n1", "n4"]))
        n1.handle(successFrom("n4", { matchIndex: "last" }))
        n1.assertState({ voters: ["n1", "n4"] })

        n1.handle(heartbeatTimeout)
        n1.assertSent("Confirm", { to: ["n2", "n3", "n4"] })
      })
    },
  )

  test("11e.64", "the read with the number 0 gets a result too", { rules: [36] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      // `n1.read()` would count from 1.
      n1.act((cluster) => cluster.machines.recordRead(0, cluster.nodes))
      n1.actAndObserve((cluster) => cluster.handle("n1", { type: "read", read: 0 }))
      n1.handle(heartbeatTimeout)
      n1.handle(confirmResponseFrom("n2"))
      n1.check(({ effects }) => ({
        label: "the `readable` effects",
        got: effects.filter(({ type }) => type === "readable"),
        expected: [{ read: 0 }],
      }))
    })
  })

  test(
    "11e.65",
    "a leader that is elected again waits for an entry of its new term, and for no later one",
    { rules: [33] },
    () => {
      startingAs(newLeader({ chapters }), (n1) => {
        n1.handle(successFrom("n2", { matchIndex: 1 }))
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        n1.handle(proposal, { times: 3 })
        assertReads(n1, { served: [1] })

        // Another leader makes n1's log shorter, so its next no-op entry is entry 3.
        n1.handle(
          appendEntriesFrom("n2", { term: 7, prevLogIndex: 1, prevLogTerm: 6, entries: [{ term: 7, command: null }] }),
        )
        n1.winAllVotes()
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { waiting: [2] })

        n1.handle(successFrom("n2", { matchIndex: 3 }))
        assertReads(n1, { served: [2] })
      })
    },
  )
})
