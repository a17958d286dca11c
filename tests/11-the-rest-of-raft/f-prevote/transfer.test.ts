/**
 * Tests leadership transfer (chapter 6): the leader brings a successor up to date, and then sends it TimeoutNow.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, test } from "#suite"
import { appendEntriesFrom, successFrom } from "../../support/inputs.ts"
import { entries } from "../../support/raft/build.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { proposal, transferLeadershipTo } from "../support/inputs.ts"
import {
  assertAllLogsAsLongAs,
  assertEventualTimeoutNow,
  assertNoEventualTimeoutNow,
  assertNoTimeoutNowInFlight,
} from "../support/prevote/assertions.ts"

const chapters = ["transfer"] as const

group("11f", "Transfer", () => {
  test("11f.40", "only a leader can start a transfer", { rules: [45] }, () => {
    for (const successor of ["n3", "n2", "n1"]) {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2 }) => {
        n2.handle(transferLeadershipTo(successor))
        n2.assertDeclined()
        n2.assertNotSent("TimeoutNow")
      })
    }
  })

  test("11f.41", "the successor must be another voter", { rules: [45] }, () => {
    for (const successor of ["n1", "n4", "n9", ""]) {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(transferLeadershipTo(successor))
        n1.assertDeclined()
        assertNoEventualTimeoutNow(n1)
        n1.assertAcceptsProposals()
      })
    }
  })

  test("11f.42", "a second transfer is declined, and the first continues", { rules: [45] }, () => {
    for (const successor of ["n3", "n2"]) {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        n1.handle(proposal)
        network.lose({ to: ["n2"] })
        n1.handle(transferLeadershipTo("n2"))
        n1.assertNotDeclined()

        n1.handle(transferLeadershipTo(successor))
        n1.assertDeclined()
        assertEventualTimeoutNow(n1, { to: "n2" })
      })
    }
  })

  test("11f.43", "a successor that has the whole log receives TimeoutNow", { rules: [46] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(transferLeadershipTo("n2"))
      n1.assertNotDeclined()
      assertEventualTimeoutNow(n1, { to: "n2" })
    })

    startingAs(newLeader({ chapters }), (n1) => {
      n1.handle(successFrom("n2", { matchIndex: 0 }))
      n1.handle(transferLeadershipTo("n2"))
      assertEventualTimeoutNow(n1, { to: "n2" })
    })
  })

  test(
    "11f.44",
    "a successor that is missing entries receives them first, even if they are committed",
    { rules: [46] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, network }) => {
        network.partition("n2")
        n1.handle(proposal, { times: 2 })
        n1.heartbeatAndSettle({ times: 3 })
        network.loseAll()
        network.heal()
        n1.assertState({ commitIndex: 3 })

        n1.handle(transferLeadershipTo("n2"))
        n1.assertNotSent("TimeoutNow")

        // n2 gets entry 2, but still lacks entry 3. That n3 has the whole log must not count.
        network.loseAll()
        const newEntries = entries({ firstIndex: 2, terms: [1] })
        n2.handle(appendEntriesFrom("n1", { prevLogIndex: 1, prevLogTerm: 1, entries: newEntries }))
        n1.handle(successFrom("n3", { matchIndex: 3 }))

        network.deliverAllExcept({ type: "AppendEntries" })
        assertNoTimeoutNowInFlight(n1)
        assertEventualTimeoutNow(n1, { to: "n2" })
      })
    },
  )

  test("11f.45", "a successor also needs the leader's uncommitted entries", { rules: [46] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
      n1.handle(proposal)
      network.loseAll()
      n1.handle(transferLeadershipTo("n2"))
      n1.assertNotSent("TimeoutNow")
      assertEventualTimeoutNow(n1, { to: "n2" })
      assertAllLogsAsLongAs(n1)
    })
  })

  test("11f.46", "a successor receives TimeoutNow only once, regardless of its later replies", { rules: [46] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(transferLeadershipTo("n2"))

      // Each call plays two more heartbeats with their replies, and counts every TimeoutNow so far.
      for (let i = 0; i < 3; i++) assertEventualTimeoutNow(n1, { to: "n2" })
    })
  })

  test(
    "11f.47",
    "during a transfer, the leader refuses proposals, and the refusal does not include a leader",
    { rules: [47] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { network }) => {
        n1.assertAcceptsProposals()

        n1.heartbeatAndSettle({ times: 3 })
        n1.handle(proposal)
        network.lose({ to: ["n2"] })
        n1.handle(transferLeadershipTo("n2"))
        n1.assertRefusesProposals()
        assertEventualTimeoutNow(n1, { to: "n2" })
        n1.assertRefusesProposals()
      })
    },
  )

  test(
    "11f.48",
    "the other servers still include the leader's name when they refuse proposals",
    { rules: [47] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n3 }) => {
        n1.handle(transferLeadershipTo("n2"))
        n3.handle(proposal)
        n3.assertProposalRefused({ leader: "n1" })
      })
    },
  )

  test("11f.60", "during a membership change, the successor must be a voter in both lists", { rules: [45] }, () => {
    for (const successor of ["n3", "n4"]) {
      const start = leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"], oldVoters: ["n1", "n2", "n4"] })
      startingAs(start, (n1) => {
        n1.handle(transferLeadershipTo(successor))
        n1.assertDeclined()
        assertNoEventualTimeoutNow(n1)

        n1.handle(transferLeadershipTo("n2"))
        n1.assertNotDeclined()
        assertEventualTimeoutNow(n1, { to: "n2" })
      })
    }

    startingAs(leaderOfCluster({ chapters, servers: 2, oldVoters: ["n1"] }), (n1) => {
      n1.handle(transferLeadershipTo("n2"))
      n1.assertDeclined()
    })
  })
})
