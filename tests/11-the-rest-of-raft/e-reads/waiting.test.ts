/**
 * Tests reads that a leader cannot serve yet (chapter 5). `reads.test.ts` explains what a round is.
 * `assertReads` names reads by their order in the test, so `served: [1]` is about the first `read()`.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, forSeeds, test } from "#suite"
import { appendEntriesFrom, electionTimeout, heartbeatTimeout, successFrom, voteFrom } from "../../support/inputs.ts"
import { logOf } from "../../support/raft/build.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { changeMembershipTo, confirmResponseFrom, proposal } from "../support/inputs.ts"
import { deliverUntil } from "../support/membership/configuration-entries.ts"
import {
  assertNamesNoLeaderBut,
  assertNotReadable,
  assertReads,
  assertServedAfterApplying,
  nthRound,
} from "../support/reads/assertions.ts"

const chapters = ["reads"] as const

group("11e", "Reads that wait", () => {
  test("11e.14", "only a leader sends Confirms", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2 }) => {
      n2.handle(heartbeatTimeout)
      n2.assertNotSent("Confirm")

      n1.read()
      n1.learnOfNewerTerm()
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      n1.assertNotSent("Confirm")
    })
  })

  test("11e.15", "a round ends when a new configuration makes the replies so far a majority", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters: ["reads", "membership"], servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n1"]))
      n1.read()
      assertReads(n1, { waiting: [1] })

      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertState({ oldVoters: [] })
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.16", "a leader does not serve reads until an entry from its own term is committed", { rules: [33] }, () => {
    // On being elected, n1 has appended a no-op entry, at index 3.
    startingAs(newLeader({ chapters, log: logOf(1, 4) }), (n1) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { waiting: [1] })

      n1.handle(successFrom("n2", { matchIndex: 2 }))
      assertReads(n1, { waiting: [1] })

      n1.handle(successFrom("n2", { matchIndex: 3 }))
      n1.handle(heartbeatTimeout)
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })
  })

  test(
    "11e.17",
    "if a step both applies entries and serves a read, the entries are applied first",
    { rules: [33] },
    () => {
      // On being elected, n1 has appended a no-op entry, at index 3.
      startingAs(newLeader({ chapters, log: logOf(1, 4) }), (n1) => {
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { waiting: [1] })

        n1.handle(successFrom("n3", { matchIndex: 3 }))
        assertReads(n1, { served: [1] })
        assertServedAfterApplying(n1)
      })
    },
  )

  test("11e.18", "a read does not wait for entries that were not committed when it arrived", { rules: [33] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.read()
      n1.handle(proposal)
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })

    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(proposal)
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })

    startingAs(newLeader({ chapters, log: logOf(1, 4) }), (n1) => {
      n1.handle(proposal)
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      n1.handle(successFrom("n2", { matchIndex: 3 })) // commits the no-op entry, but not the command
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.19", "the current round's Confirms are resent with every heartbeat", { rules: [34] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      n1.read()
      network.deliverAllExcept({ type: "Confirm" })
      network.loseAll()
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      n1.assertSent("Confirm", { to: ["n2", "n3"], round: nthRound(n1, 1) })

      network.deliverAllExcept({ type: "ConfirmResponse" })
      network.loseAll()

      n1.handle(heartbeatTimeout)
      n1.assertSent("Confirm", { to: ["n2", "n3"], round: nthRound(n1, 1) })

      network.settle()
      assertReads(n1, { served: [1] })

      // The replies to the first round say nothing about the second.
      n1.read()
      network.loseAll()
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      n1.assertSent("Confirm", { to: ["n2", "n3"], round: nthRound(n1, 2) })
    })
  })

  test("11e.20", "a leader that steps down replies to all pending reads", { rules: [35, 36] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      for (let i = 0; i < 3; i++) n1.read()
      n1.learnOfNewerTerm()
      assertReads(n1, { refused: [1, 2, 3] })
    })
  })

  test(
    "11e.21",
    "a deposed leader replies to all pending reads, even if its first entry is not committed",
    { rules: [35, 36] },
    () => {
      startingAs(newLeader({ chapters, log: logOf(1, 4), currentTerm: 6 }), (n1) => {
        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        n1.handle(appendEntriesFrom("n2", { term: 7, prevLogIndex: 2, prevLogTerm: 4 }))
        assertReads(n1, { refused: [1] })
        assertNamesNoLeaderBut(n1, "n2")
      })
    },
  )

  test("11e.22", "each read gets one reply, even if every message arrives twice or late", { rules: [36] }, () => {
    // The cluster itself fails the test if a read gets a second reply.
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      for (let i = 0; i < 2; i++) n1.read()
      for (let i = 0; i < 4; i++) {
        n1.handle(heartbeatTimeout)
        network.deliverCopies()
      }
      assertReads(n1, { served: [1, 2] })

      network.settle()
      n1.learnOfNewerTerm()
      network.loseAll()
      n1.winElection()
      n1.heartbeatAndSettle()
      assertReads(n1, { served: [1, 2] })
    })
  })

  test("11e.23", "a read is served even if the whole log was compacted", { rules: [33, 36] }, () => {
    startingAs(leaderOfCluster({ chapters: ["snapshots", "reads"], servers: 3 }), (n1) => {
      n1.compact()
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })
  })

  test(
    "11e.24",
    "a leader that steps down without a new term also replies to all pending reads",
    { rules: [35, 36] },
    () => {
      // No reply arrives between the two timeouts, so check-quorum makes n1 step down.
      startingAs(leaderOfCluster({ chapters: ["reads", "prevote"], servers: 3 }), (n1) => {
        n1.handle(electionTimeout)
        for (let i = 0; i < 2; i++) n1.read()
        n1.timeOut()
        n1.assertState({ role: "follower" })
        assertReads(n1, { refused: [1, 2] })
      })
    },
  )

  test(
    "11e.25",
    "a leader that is being removed does not count itself, and replies to all reads when it steps down",
    { rules: [32, 35, 36] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["reads", "membership"], servers: 3 }), (n1, { network }) => {
        n1.handle(changeMembershipTo(["n2", "n3"]))
        deliverUntil(n1, { configurationsInLog: 2 })
        network.loseAll()

        n1.read()
        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { waiting: [1] })

        n1.handle(confirmResponseFrom("n3"))
        assertReads(n1, { served: [1] })

        network.loseAll()
        n1.read()
        n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))

        n1.handle(heartbeatTimeout)
        n1.assertState({ role: "follower" })
        assertReads(n1, { refused: [2] })
      })
    },
  )

  test("11e.28", "random schedules", { rules: [31, 32, 33, 34, 35, 36, 37], timeFactor: 5 }, () => {
    forSeeds({ first: 11500, count: 4 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["reads"] })
    })
  })

  test("11e.29", "random schedules with membership changes", { rules: [31, 32, 33, 35, 36], timeFactor: 5 }, () => {
    forSeeds({ first: 11521, count: 3 }, (seed) => {
      runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["reads", "membership", "transfer"] })
    })
  })

  test("11e.54", "a round that some have confirmed goes on after a heartbeat", { rules: [32, 34] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1, { network }) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      network.loseAll()

      n1.handle(heartbeatTimeout)
      network.deliverAllExcept({ to: ["n2", "n4", "n5"] })
      assertReads(n1, { served: [1] })
    })
  })

  test(
    "11e.55",
    "a leader that is elected again does not wait for the round of its previous term",
    { rules: [35] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        n1.read()
        n1.learnOfNewerTerm()
        assertNotReadable(n1, { read: 1, leader: null })

        network.loseAll()
        n1.timeOut()
        n1.handleFromEach(["n2", "n3"], (id) => voteFrom(id, { voteGranted: true }))
        n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))

        n1.read()
        n1.handleFromEach(["n2", "n3"], (id) => confirmResponseFrom(id))
        assertReads(n1, { served: [2] })
      })
    },
  )
})
