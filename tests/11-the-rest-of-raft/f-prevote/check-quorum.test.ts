/**
 * Tests check-quorum (chapter 6): at each `electionTimeout`, a leader steps down unless a majority has replied since
 * the previous one. Most tests begin with such a timeout, so that the replies from their start no longer count.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, forSeeds, test } from "#suite"
import { electionTimeout, heartbeatTimeout, refusalFrom, requestVoteFrom, successFrom } from "../../support/inputs.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import {
  changeMembershipTo,
  confirmResponseFrom,
  minimumElectionTimeout,
  preVoteFrom,
  preVoteResponseFrom,
  proposal,
  snapshotResponseFrom,
} from "../support/inputs.ts"
import { deliverUntil } from "../support/membership/configuration-entries.ts"
import {
  assertElectionStarted,
  assertNoElectionStarted,
  assertSteppedDownInSameTerm,
  assertStillLeads,
} from "../support/prevote/assertions.ts"
import { nthRound } from "../support/reads/assertions.ts"

const chapters = ["prevote"] as const

group("11f", "Check-quorum", () => {
  test(
    "11f.27",
    "a leader with no replies since its last `electionTimeout` steps down but keeps its term",
    { rules: [44] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
        n1.handle(electionTimeout)
        assertStillLeads(n1)

        n1.timeOut()
        assertSteppedDownInSameTerm(n1)
        n1.assertRedirectsProposals()
      })

      startingAs(leaderOfCluster({ chapters, servers: 4 }), (n1) => {
        n1.handle(electionTimeout)
        n1.handle(successFrom("n2", { matchIndex: 0 }))
        n1.timeOut()
        assertSteppedDownInSameTerm(n1)
      })
    },
  )

  test("11f.28", "a leader counts itself towards the majority", { rules: [44] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(electionTimeout)
      n1.handle(successFrom("n2", { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)

      n1.handle(successFrom("n3", { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)
    })

    startingAs(leaderOfCluster({ chapters, servers: 1 }), (n1) => {
      n1.timeOut({ times: 4 })
      assertStillLeads(n1)
    })
  })

  test(
    "11f.29",
    "a leader with four peers needs replies from two of them; each peer counts once",
    { rules: [44] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1) => {
        n1.handle(electionTimeout)
        for (let i = 0; i < 3; i++) {
          n1.handleFromEach(["n4", "n5"], (id) => successFrom(id, { matchIndex: 0 }))
          n1.timeOut()
        }
        assertStillLeads(n1)

        n1.handle(successFrom("n4", { matchIndex: 0 }), { times: 3 })
        n1.timeOut()
        assertSteppedDownInSameTerm(n1)
      })
    },
  )

  test("11f.30", "only replies since the last `electionTimeout` count", { rules: [44] }, () => {
    const start = leaderOfCluster({ chapters, servers: 5 })

    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.handleFromEach(["n2", "n3", "n4", "n5"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)

      n1.handle(successFrom("n2", { matchIndex: 0 }))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })

    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)

      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })

    // A reply must not put the next check off, and a request is not a reply.
    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.ignoreResults()
      n1.handle(successFrom("n2", { matchIndex: 0 }), { times: 2 })
      n1.assertElectionTimerNotReset()

      n1.handleFromEach(["n3", "n4", "n5"], (id) => preVoteFrom(id))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })
  })

  test(
    "11f.31",
    "refusals count as replies, and so do ConfirmResponse and InstallSnapshotResponse",
    { rules: [44] },
    () => {
      const replies = [refusalFrom("n2"), confirmResponseFrom("n2"), snapshotResponseFrom("n2", { received: 0 })]
      for (const reply of replies) {
        startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
          n1.handle(electionTimeout)
          n1.handle(reply)
          n1.handle(electionTimeout)
          assertStillLeads(n1)
        })
      }

      const moreReplies = [
        successFrom("n2", { matchIndex: 0 }),
        refusalFrom("n2", { conflict: { index: 1, term: null } }),
        snapshotResponseFrom("n2", { installed: true }),
        snapshotResponseFrom("n2", { received: 9, lastIncludedIndex: 1 }),
      ]
      for (const reply of moreReplies) {
        startingAs(leaderOfCluster({ chapters, servers: 3, voters: ["n1", "n2", "n3"] }), (n1) => {
          n1.handle(electionTimeout)
          n1.handle(reply)
          n1.handle(electionTimeout)
          assertStillLeads(n1)
        })
      }
    },
  )

  test("11f.32", "only replies from voters count", { rules: [44] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(electionTimeout)
      n1.handleFromEach(["n4", "n5"], (id) => confirmResponseFrom(id))
      n1.handle(electionTimeout)
      assertSteppedDownInSameTerm(n1)
    })
  })

  test("11f.33", "in a joint configuration, both majorities must reply", { rules: [44] }, () => {
    const start = leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n4", "n5"], oldVoters: ["n1", "n2", "n3"] })

    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.handleFromEach(["n4", "n2"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)

      n1.handleFromEach(["n4", "n5"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })

    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })
  })

  test("11f.34", "replies with a stale term do not count, even if the same server leads again", { rules: [44] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3 })

    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.handle(successFrom("n2", { term: 0, matchIndex: 0 }))
      n1.handle(electionTimeout)
      assertSteppedDownInSameTerm(n1)
    })

    startingAs(start, (n1, { network }) => {
      n1.handle(electionTimeout)
      n1.handle(successFrom("n2", { matchIndex: 0 }))
      n1.handle(successFrom("n2", { term: 2, matchIndex: 0 }))
      n1.handle(minimumElectionTimeout)

      n1.winElection()
      network.loseAll()
      n1.handle(electionTimeout, { times: 2 })
      n1.assertState({ role: "follower" })
    })
  })

  test(
    "11f.35",
    "a server that was cut off by a network partition does not depose the leader when it returns",
    { rules: [39, 41, 44] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n3, allServers, network }) => {
        network.partition("n3")
        for (let i = 0; i < 10; i++) {
          n3.timeOut()
          n1.heartbeatAndSettle()
        }

        network.heal()
        n3.timeOut()
        network.settle()
        n1.heartbeatAndSettle()
        for (const server of allServers) server.assertState({ currentTerm: 1, leader: "n1" })
      })
    },
  )

  test("11f.36", "when the leader is gone, another one is elected quickly", { rules: [39, 40, 41, 44] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1, { n2, allServers, network }) => {
      network.partition("n1")
      for (const server of allServers) server.handle(minimumElectionTimeout)
      n2.handle(electionTimeout)
      network.settle()
      n2.assertState({ leader: "n2" })

      n1.timeOut({ times: 2 })
      assertSteppedDownInSameTerm(n1)

      network.heal()
      n2.heartbeatAndSettle()
      n1.assertState({ leader: "n2" })

      n1.handle(requestVoteFrom("n3", { term: 9 }))
      n1.assertNoEffects()
    })
  })

  test("11f.37", "a leader that has stepped down sends no more chunks of its snapshot", { rules: [44] }, () => {
    startingAs(leaderOfCluster({ chapters: ["prevote", "snapshots"], servers: 3 }), (n1, { network }) => {
      network.partition("n3")
      n1.handle(proposal, { times: 3 })
      n1.heartbeatAndSettle({ times: 3 })
      n1.compact()
      network.heal()

      // Six heartbeats give n1 ample time to find that n3 needs its snapshot. No chunk arrives, so n1 is still sending
      // it.
      for (let i = 0; i < 6; i++) {
        n1.handle(heartbeatTimeout)
        network.deliverAllExcept({ type: "InstallSnapshot" })
      }
      n1.ignoreResults()

      network.loseAll()
      n1.timeOut({ times: 2 })
      assertSteppedDownInSameTerm(n1)

      n1.handle(snapshotResponseFrom("n3", { received: 1 }))
      n1.assertNoEffects()
    })
  })

  test(
    "11f.38",
    "a server whose removal is not committed does not count itself, as a leader or in a pre-vote",
    { rules: [41, 44] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["prevote", "membership"], servers: 3 }), (n1, { network }) => {
        n1.handle(changeMembershipTo(["n2", "n3"]))
        deliverUntil(n1, { configurationsInLog: 2 })
        network.loseAll()
        n1.ignoreResults()

        n1.handle(electionTimeout)
        n1.handle(confirmResponseFrom("n2"))
        n1.timeOut()
        assertSteppedDownInSameTerm(n1)

        n1.timeOut()
        n1.assertSent("PreVote", { to: ["n2", "n3"] })

        n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
        assertNoElectionStarted(n1)

        n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
        assertElectionStarted(n1)
      })
    },
  )

  test("11f.39", "a reply to an earlier round counts too", { rules: [44] }, () => {
    const start = leaderOfCluster({ chapters: ["prevote", "reads"], servers: 3, voters: ["n1", "n2", "n3"] })
    startingAs(start, (n1, { network }) => {
      n1.read()
      network.settle()
      n1.read()
      network.loseAll()
      n1.handle(electionTimeout)

      n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
      n1.handle(electionTimeout)
      assertStillLeads(n1)
    })
  })

  test("11f.65", "random schedules", { rules: [39, 40, 41, 42, 43, 44], timeFactor: 5 }, () => {
    forSeeds({ first: 11601, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 3, steps: 250, chapters: ["prevote"] })
    })
    forSeeds({ first: 11604, count: 2 }, (seed) => {
      runFullSchedule({ seed, voters: 5, steps: 250, chapters: ["prevote"] })
    })
  })
})
