/**
 * Tests how the successor takes over in a leadership transfer (chapter 6).
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, forSeeds } from "#suite"
import { electionTimeout, heartbeatTimeout, successFrom, voteFrom } from "../../support/inputs.ts"
import { logOf } from "../../support/raft/build.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster } from "../support/driver/starts.ts"
import {
  changeMembershipTo,
  confirmResponseFrom,
  proposal,
  timeoutNowFrom,
  transferLeadershipTo,
} from "../support/inputs.ts"
import { assertConfigurationsInLog, deliverUntil } from "../support/membership/configuration-entries.ts"
import {
  assertAllLogsAsLongAs,
  assertEventualTimeoutNow,
  assertNoEventualTimeoutNow,
} from "../support/prevote/assertions.ts"
import { assertReads } from "../support/reads/assertions.ts"
import { assertSnapshot } from "../support/snapshots/assertions.ts"

const chapters = ["transfer"] as const

group("11f", "Taking over", () => {
  test(
    "11f.49",
    "a server that receives TimeoutNow starts an election immediately, with `leadershipTransfer`",
    { rules: [48] },
    () => {
      startingAs(follower({ chapters, log: logOf(1, 4), votedFor: "n2", currentTerm: 5 }), (n1) => {
        n1.handle(timeoutNowFrom("n2"))
        n1.assertState({ role: "candidate", currentTerm: 6, votedFor: "n1" })
        n1.assertElectionTimerReset()
        n1.assertSent("RequestVote", {
          to: ["n2", "n3"],
          term: 6,
          lastLogIndex: 2,
          lastLogTerm: 4,
          leadershipTransfer: true,
        })
      })
    },
  )

  test("11f.50", "a successor skips the pre-vote, even if it has just heard from the leader", { rules: [48] }, () => {
    startingAs(follower({ chapters: ["transfer", "prevote"], currentTerm: 5 }), (n1) => {
      n1.handle(timeoutNowFrom("n2"))
      n1.assertState({ currentTerm: 6 })
      n1.assertNotSent("PreVote")
      n1.assertSent("RequestVote", { to: ["n2", "n3"] })
    })
  })

  test(
    "11f.51",
    "after TimeoutNow from a newer term, a server starts an election in the following term; an older TimeoutNow is ignored",
    { rules: [48] },
    () => {
      startingAs(follower({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(timeoutNowFrom("n2", { term: 4 }))
        n1.assertNoEffects()
        n1.assertUnchanged()

        n1.handle(timeoutNowFrom("n2", { term: 7 }))
        n1.assertState({ currentTerm: 8 })
      })
    },
  )

  test(
    "11f.52",
    "after its own timeout, a server starts an election without `leadershipTransfer`",
    { rules: [48] },
    () => {
      startingAs(follower({ chapters }), (n1) => {
        n1.handle(timeoutNowFrom("n2"))
        n1.ignoreResults()

        n1.handle(electionTimeout)
        n1.assertSent("RequestVote", { to: ["n2", "n3"], leadershipTransfer: undefined })
      })
    },
  )

  test(
    "11f.53",
    "the successor wins even though all servers have just heard from a leader",
    { rules: [39, 46, 48] },
    () => {
      for (const switchedOn of [["transfer"], ["transfer", "prevote"]] as const) {
        startingAs(leaderOfCluster({ chapters: switchedOn, servers: 5 }), (n1, { n2, allServers, network }) => {
          n1.handle(proposal)
          network.lose({ to: ["n2"] })
          n1.handle(transferLeadershipTo("n2"))
          n1.heartbeatAndSettle({ times: 2 })
          n2.heartbeatAndSettle()
          for (const server of allServers) server.assertState({ currentTerm: 2 })
          for (const server of allServers) server.assertState({ leader: "n2" })
          assertAllLogsAsLongAs(n1)

          n2.handle(proposal)
          n2.assertProposalAccepted({ index: 3, term: 2 })
        })
      }
    },
  )

  test("11f.54", "an unfinished transfer ends at the next `electionTimeout`, with `declined`", { rules: [49] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3 })

    startingAs(start, (n1, { network }) => {
      n1.handle(proposal)
      network.lose({ to: ["n2"] })
      n1.handle(transferLeadershipTo("n2"))
      n1.ignoreResults()

      n1.handle(electionTimeout)
      n1.assertDeclined()
      n1.assertState({ role: "leader" })
      n1.assertAcceptsProposals()

      n1.handle(electionTimeout)
      n1.assertNotDeclined()
    })

    startingAs(start, (n1) => {
      n1.handle(transferLeadershipTo("n2"))
      assertEventualTimeoutNow(n1, { to: "n2" })

      n1.handle(electionTimeout)
      n1.assertDeclined()
      n1.assertState({ role: "leader" })
      n1.assertAcceptsProposals()

      n1.handle(electionTimeout)
      n1.assertNotDeclined()
    })
  })

  test("11f.55", "even with check-quorum, a leader keeps leading if a majority replies", { rules: [49] }, () => {
    startingAs(leaderOfCluster({ chapters: ["transfer", "prevote"], servers: 3 }), (n1) => {
      n1.handle(transferLeadershipTo("n2"))
      assertEventualTimeoutNow(n1, { to: "n2" })

      n1.handle(electionTimeout)
      n1.assertDeclined()
      n1.assertState({ role: "leader" })
      n1.assertAcceptsProposals()
    })
  })

  test("11f.56", "the election timer is restarted when a transfer starts, and only then", { rules: [49] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      n1.handle(proposal)
      network.lose({ to: ["n2"] })
      n1.handle(transferLeadershipTo("n9"))
      n1.assertElectionTimerNotReset()

      n1.handle(transferLeadershipTo("n2"))
      n1.assertElectionTimerReset()

      n1.handle(transferLeadershipTo("n3"))
      n1.assertElectionTimerNotReset()
    })
  })

  test(
    "11f.57",
    "after a transfer has ended, another can start, and its successor receives TimeoutNow",
    { rules: [45, 46, 49] },
    () => {
      for (const successor of ["n2", "n3"]) {
        startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
          n1.handle(transferLeadershipTo("n2"))
          assertEventualTimeoutNow(n1, { to: "n2" })

          n1.handle(electionTimeout)
          network.loseAll()
          n1.ignoreResults()

          n1.handle(transferLeadershipTo(successor))
          n1.assertNotDeclined()
          assertEventualTimeoutNow(n1, { to: successor })
          n1.assertRefusesProposals()
        })
      }
    },
  )

  test(
    "11f.58",
    "a successor that catches up after the transfer has ended receives no TimeoutNow",
    { rules: [46, 49] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        n1.handle(proposal)
        network.lose({ to: ["n2"] })
        n1.handle(transferLeadershipTo("n2"))
        network.loseAll()
        n1.handle(electionTimeout)
        assertNoEventualTimeoutNow(n1)
      })
    },
  )

  test("11f.59", "stepping down ends a transfer, so a re-elected leader accepts proposals", { rules: [47, 49] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3 })

    startingAs(start, (n1, { network }) => {
      n1.handle(proposal)
      network.lose({ to: ["n2"] })
      n1.handle(transferLeadershipTo("n2"))

      n1.handle(voteFrom("n3", { term: 2, voteGranted: false }))
      network.loseAll()
      n1.winElection()
      n1.assertAcceptsProposals()
      assertNoEventualTimeoutNow(n1)
    })

    startingAs(start, (n1, { network }) => {
      n1.handle(transferLeadershipTo("n2"))
      assertEventualTimeoutNow(n1, { to: "n2" })

      n1.handle(voteFrom("n3", { term: 2, voteGranted: false }))
      network.loseAll()
      n1.winElection()
      n1.assertAcceptsProposals()
      assertNoEventualTimeoutNow(n1)
    })
  })

  test(
    "11f.61",
    "a leader that has sent TimeoutNow sets `toldIn`, so it uses no lease even after the transfer has ended",
    { rules: [46, 49] },
    () => {
      const start = leaderOfCluster({ chapters: ["transfer", "reads"], servers: 3, lease: 100 })

      startingAs(start, (n1, { network }) => {
        n1.read({ now: 1000 })
        network.settle()
        n1.handle(transferLeadershipTo("n2"))
        assertReads(n1, { served: [1] })
        assertEventualTimeoutNow(n1, { to: "n2" })

        n1.read({ now: 1010 })
        assertReads(n1, { waiting: [2] })

        n1.handle(electionTimeout)
        n1.read({ now: 1020 })
        assertReads(n1, { waiting: [3] })
      })

      startingAs(start, (n1, { network }) => {
        n1.handle(transferLeadershipTo("n2"))
        assertEventualTimeoutNow(n1, { to: "n2" })

        network.loseAll()
        n1.learnOfNewerTerm()
        n1.winElection()
        n1.heartbeatAndSettle({ times: 2 })
        n1.assertState({ role: "leader" })

        n1.read({ now: 1000 })
        network.settle()
        n1.handle(transferLeadershipTo("n2"))
        assertReads(n1, { served: [1] })
        assertEventualTimeoutNow(n1, { to: "n2" })

        n1.handle(electionTimeout)
        n1.read({ now: 1010 })
        assertReads(n1, { waiting: [2] })
      })
    },
  )

  test("11f.62", "reads are still served during a transfer", { rules: [47] }, () => {
    startingAs(leaderOfCluster({ chapters: ["transfer", "reads"], servers: 3 }), (n1, { network }) => {
      n1.handle(proposal)
      network.loseAll()
      n1.handle(transferLeadershipTo("n3"))
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })
    })
  })

  test(
    "11f.63",
    "during a transfer, the leader still compacts, and a successor may catch up from the snapshot",
    { rules: [46, 47] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["transfer", "snapshots"], servers: 3 }), (n1, { n2, network }) => {
        network.partition("n2")
        n1.handle(proposal)
        n1.heartbeatAndSettle({ times: 2 })
        n1.handle(transferLeadershipTo("n2"))
        n1.compact()
        assertSnapshot(n1, { lastIncludedIndex: 2, lastIncludedTerm: 1 })

        network.heal()
        n1.handle(heartbeatTimeout, { times: 4 })
        network.deliverAllExcept({ type: "TimeoutNow" })
        assertEventualTimeoutNow(n1, { to: "n2" })
        n2.assertLastIndex(2)
      })
    },
  )

  test("11f.64", "a successor also needs the entry that ends a membership change", { rules: [46] }, () => {
    startingAs(leaderOfCluster({ chapters: ["transfer", "membership"], servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
      deliverUntil(n1, { configurationsInLog: 2 })
      assertConfigurationsInLog(n1, { count: 2 })

      n1.handle(transferLeadershipTo("n2"))
      n1.handle(successFrom("n2", { matchIndex: 3 })) // the final configuration is entry 4
      n1.handle(heartbeatTimeout)
      n1.assertNotDeclined()
      n1.assertNotSent("TimeoutNow")
      assertEventualTimeoutNow(n1, { to: "n2" })
    })
  })

  test("11f.66", "random schedules", { rules: [45, 46, 47, 48, 49], timeFactor: 5 }, () => {
    forSeeds({ first: 11641, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["transfer"] })
    })
    forSeeds({ first: 11643, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["transfer", "prevote"] })
    })
  })
})
