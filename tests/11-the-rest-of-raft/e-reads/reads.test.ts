/**
 * Tests reads that bypass the log (chapter 5). Before a leader serves a read, it makes sure that it still leads, with a
 * "round": it sends Confirm to the other voters, and waits for a majority of replies.
 * `assertReads` names reads by their order in the test, so `served: [1]` is about the first `read()`.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, test } from "#suite"
import { electionTimeout, heartbeatTimeout, requestVoteFrom } from "../../support/inputs.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster } from "../support/driver/starts.ts"
import type { TestServer } from "../support/driver/test-server.ts"
import { changeMembershipTo, confirmFrom, confirmResponseFrom } from "../support/inputs.ts"
import {
  assertNoStaleTermSent,
  assertNotReadable,
  assertOneRoundSoFar,
  assertReads,
  nthRound,
} from "../support/reads/assertions.ts"

const chapters = ["reads"] as const

group("11e", "Reads", () => {
  test("11e.1", "a follower replies immediately with the leader's name", { rules: [31] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2 }) => {
      n2.read()
      assertNotReadable(n2, { read: 1, leader: "n1" })
    })
  })

  test(
    "11e.2",
    "a server with no known leader reports `null`, both after startup and as a candidate",
    { rules: [31] },
    () => {
      startingAs(follower({ chapters }), (n1) => {
        n1.read()
        assertNotReadable(n1, { read: 1, leader: null })
      })

      startingAs(follower({ chapters }), (n1) => {
        n1.handle(electionTimeout)
        n1.read()
        assertNotReadable(n1, { read: 1, leader: null })
      })

      startingAs(follower({ chapters }), (n1) => {
        n1.handle(requestVoteFrom("n2"))
        n1.read()
        assertNotReadable(n1, { read: 1, leader: null })
      })
    },
  )

  test(
    "11e.3",
    "a leader sends Confirm to all other voters and serves the read once a majority has confirmed",
    { rules: [32] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1) => {
        n1.read()
        n1.assertSent("Confirm", { to: ["n2", "n3", "n4", "n5"] })

        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { waiting: [1] })

        n1.handle(confirmResponseFrom("n4"))
        assertReads(n1, { served: [1] })
      })
    },
  )

  test("11e.4", "a server that confirms twice is counted only once", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"), { times: 3 })
      assertReads(n1, { waiting: [1] })
    })
  })

  test("11e.5", "two of four servers are not a majority, but a sole voter is", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 4 }), (n1) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { waiting: [1] })

      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { served: [1] })
    })

    startingAs(leaderOfCluster({ chapters, servers: 1 }), (n1) => {
      n1.read()
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.6", "a confirmation from a non-voter does not count", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.read()
      n1.handleFromEach(["n4", "n5", "n9"], (id) => confirmResponseFrom(id))
      assertReads(n1, { waiting: [1] })

      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { served: [1] })
    })
  })

  test("11e.7", "in a joint configuration, both majorities must confirm", { rules: [32] }, () => {
    const start = leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n4", "n5"], oldVoters: ["n1", "n2", "n3"] })

    startingAs(start, (n1) => {
      n1.read()
      n1.assertSent("Confirm", { to: ["n2", "n3", "n4", "n5"] })
    })

    const cases = [
      { ofOneList: ["n2", "n3"], ofOtherList: "n4" },
      { ofOneList: ["n4", "n5"], ofOtherList: "n3" },
    ]
    for (const { ofOneList, ofOtherList } of cases) {
      startingAs(start, (n1) => {
        n1.read()
        n1.handleFromEach(ofOneList, (id) => confirmResponseFrom(id))
        assertReads(n1, { waiting: [1] })

        n1.handle(confirmResponseFrom(ofOtherList))
        assertReads(n1, { served: [1] })
      })
    }
  })

  test(
    "11e.8",
    "if the configuration changes during a round, the new configuration's majorities are needed",
    { rules: [32] },
    () => {
      const start = leaderOfCluster({ chapters: ["reads", "membership"], servers: 5, voters: ["n1", "n2", "n3"] })
      startingAs(start, (n1, { network }) => {
        n1.handle(changeMembershipTo(["n1", "n4", "n5"]))
        n1.read()
        n1.handleFromEach(["n4", "n5"], (id) => confirmResponseFrom(id))
        assertReads(n1, { waiting: [1] })

        network.loseAll()
        network.partition("n2", "n3")
        n1.handle(heartbeatTimeout)

        // n4 and n5 catch up, so n1 appends the joint configuration while the round is still open.
        for (let i = 0; i < 4; i++) {
          n1.handle(heartbeatTimeout)
          network.lose({ type: "Confirm" })
          network.settle()
        }
        n1.assertState({ oldVoters: ["n1", "n2", "n3"] })

        n1.handleFromEach(["n4", "n5"], (id) => confirmResponseFrom(id, { round: nthRound(n1, 1) }))
        assertReads(n1, { waiting: [1] })

        n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
        assertReads(n1, { served: [1] })
      })
    },
  )

  test("11e.9", "replies to an earlier round do not count", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      assertReads(n1, { served: [1] })

      network.loseAll()
      n1.read()
      n1.handleFromEach(["n2", "n3"], (id) => confirmResponseFrom(id, { round: nthRound(n1, 1) }))
      assertReads(n1, { waiting: [2] })

      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { served: [2] })
    })

    // The second read arrives after the first round has started.
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      for (let i = 0; i < 2; i++) n1.read()
      n1.handleFromEach(["n2", "n3"], (id) => confirmResponseFrom(id, { round: nthRound(n1, 1) }))
      assertReads(n1, { waiting: [2] })
    })
  })

  test("11e.10", "replies from an earlier term do not count, regardless of their round", { rules: [32] }, () => {
    const waysToStepDown = [(n1: TestServer) => n1.restart(), (n1: TestServer) => n1.learnOfNewerTerm()]
    for (const stepDown of waysToStepDown) {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        n1.read()
        stepDown(n1)
        network.loseAll()
        n1.winElection()

        n1.heartbeatAndSettle()
        n1.read()
        n1.handleFromEach(["n2", "n3"], (id) => confirmResponseFrom(id, { term: 1 }))
        assertReads(n1, { waiting: [2] })

        n1.handle(confirmResponseFrom("n2"))
        assertReads(n1, { served: [2] })
      })
    }
  })

  test("11e.11", "replies from before a leader was deposed do not count when it leads again", { rules: [32] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5 }), (n1, { network }) => {
      n1.read()
      n1.handle(confirmResponseFrom("n2"))
      n1.learnOfNewerTerm()
      network.loseAll()
      n1.winElection()

      n1.heartbeatAndSettle()
      n1.read()
      n1.handle(confirmResponseFrom("n3"))
      assertReads(n1, { waiting: [2] })
    })
  })

  test(
    "11e.12",
    "a server that receives a Confirm follows the sender, restarts its timer and replies",
    { rules: [32] },
    () => {
      startingAs(follower({ chapters, currentTerm: 5 }), (n1) => {
        n1.read()
        assertNotReadable(n1, { read: 1, leader: null })

        n1.handle(confirmFrom("n2", { round: 8 }))
        n1.assertState({ role: "follower", leader: "n2", currentTerm: 5 })
        n1.assertElectionTimerReset()
        n1.assertSent("ConfirmResponse", { to: ["n2"], term: 5, round: 8 })
      })

      startingAs(follower({ chapters, currentTerm: 4 }), (n1) => {
        n1.handle(electionTimeout)
        n1.handle(confirmFrom("n2", { round: 8 }))
        n1.assertState({ role: "follower", leader: "n2", currentTerm: 5 })
        n1.assertElectionTimerReset()
        n1.assertSent("ConfirmResponse", { to: ["n2"], term: 5, round: 8 })
      })
    },
  )

  test("11e.13", "a Confirm with a stale term changes nothing; a newer term is adopted", { rules: [32] }, () => {
    startingAs(follower({ chapters, currentTerm: 5 }), (n1) => {
      n1.read()
      assertNotReadable(n1, { read: 1, leader: null })

      n1.handle(confirmFrom("n2", { term: 4 }))
      n1.assertState({ leader: null })
      n1.assertElectionTimerNotReset()
      assertNoStaleTermSent(n1)

      n1.handle(confirmFrom("n3", { term: 6 }))
      n1.assertState({ leader: "n3", currentTerm: 6 })
      n1.assertSent("ConfirmResponse", { to: ["n3"], term: 6 })

      // Each leader numbers its own rounds, so a lower number is not a stale one.
      n1.handle(confirmFrom("n3", { round: 8 }))
      n1.handle(confirmFrom("n2", { term: 7, round: 1 }))
      n1.assertState({ leader: "n2", currentTerm: 7 })
    })
  })

  test("11e.26", "a read that arrives during a round is not confirmed by that round", { rules: [32, 37] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      for (let i = 0; i < 2; i++) n1.read()
      n1.handle(confirmResponseFrom("n3", { round: nthRound(n1, 1) }))
      assertReads(n1, { served: [1], waiting: [2] })

      n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
      assertReads(n1, { waiting: [2] })
    })
  })

  test(
    "11e.27",
    "only one round runs at a time, and reads that arrive during it share the next round",
    { rules: [37] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        for (let i = 0; i < 4; i++) n1.read()
        n1.handle(heartbeatTimeout)
        assertOneRoundSoFar(n1)

        network.loseAll()
        n1.handle(confirmResponseFrom("n2", { round: nthRound(n1, 1) }))
        assertReads(n1, { served: [1] })

        n1.handle(heartbeatTimeout)
        n1.handle(confirmResponseFrom("n3"))
        assertReads(n1, { served: [2, 3, 4] })
      })
    },
  )
})
