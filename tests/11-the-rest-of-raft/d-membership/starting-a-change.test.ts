/**
 * Tests when a leader starts a membership change (chapter 4).
 * `../support/membership/rules.ts` also checks every step.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import { heartbeatTimeout, successFrom } from "../../support/inputs.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { changeMembershipTo, proposal } from "../support/inputs.ts"
import { assertConfigurationsInLog, deliverUntil } from "../support/membership/configuration-entries.ts"
import { project } from "../support/project.ts"

const chapters = ["membership"] as const

group("11d", "Starting a change", () => {
  test("11d.12", "only a leader can start a change", { rules: [26] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2 }) => {
      n2.handle(changeMembershipTo(["n1", "n2"]))
      n2.assertDeclined()
      n2.assertLastIndex(2)
    })

    startingAs(follower({ chapters }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertDeclined()
      n1.assertLastIndex(0)
    })
  })

  test("11d.13", "no change starts before an entry from the leader's own term is committed", { rules: [26] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, network }) => {
      n2.timeOut()
      network.deliverAllExcept({ type: "AppendEntries" })
      n2.assertState({ role: "leader" })

      n2.handle(changeMembershipTo(["n1", "n2"]))
      n2.assertDeclined()
      assertConfigurationsInLog(n2, { count: 0 })

      network.settle()
      n2.heartbeatAndSettle({ times: 3 })
      n2.handle(changeMembershipTo(["n1", "n2"]))
      n2.assertNotDeclined()
      assertConfigurationsInLog(n2, { count: 1 })
    })

    // An entry that the same leader has committed in an earlier term is not enough.
    startingAs(newLeader({ chapters }), (n1) => {
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.learnOfNewerTerm()
      n1.winAllVotes()
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertDeclined()
    })
  })

  test("11d.14", "only one change can be in progress at a time", { rules: [26] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 4 }), (n1, { network }) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
      n1.assertNotDeclined()
      assertConfigurationsInLog(n1, { count: 1 })

      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertDeclined()
      assertConfigurationsInLog(n1, { count: 1 })

      network.settle()
      n1.heartbeatAndSettle({ times: 4 })
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertNotDeclined()
      assertConfigurationsInLog(n1, { count: 3 })
    })
  })

  test(
    "11d.15",
    "no change starts until the previous change's final configuration is committed",
    { rules: [26] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        deliverUntil(n1, { configurationsInLog: 2 })
        assertConfigurationsInLog(n1, { count: 2 })

        n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
        n1.assertDeclined()
        assertConfigurationsInLog(n1, { count: 2 })
      })
    },
  )

  test("11d.16", "a change is declined if the list of voters is empty or contains a duplicate", { rules: [26] }, () => {
    for (const voters of [[], ["n1", "n2", "n2"], ["n2", "n1", "n2"]]) {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
        n1.handle(changeMembershipTo(voters))
        n1.assertDeclined()
        assertConfigurationsInLog(n1, { count: 0 })
      })
    }
  })

  test(
    "11d.17",
    "a leader sends messages only to voters and to servers about to become voters",
    { rules: [25, 28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1, { network }) => {
        n1.handle(heartbeatTimeout)
        n1.assertSent("AppendEntries", { to: ["n2", "n3"] })

        n1.handle(changeMembershipTo(["n1", "n2", "n4"]))
        n1.handle(heartbeatTimeout)
        n1.assertSent("AppendEntries", { to: ["n2", "n3", "n4"] })

        network.settle()
        n1.heartbeatAndSettle({ times: 6 })

        n1.handle(heartbeatTimeout)
        n1.assertSent("AppendEntries", { to: ["n2", "n4"] })
      })
    },
  )

  test("11d.18", "a leader starts its term with a no-op entry", { rules: [27] }, () => {
    const cluster = clusterWithLeader(chapters)
    cluster.elect("n2")
    cluster.timeout("n2")

    const { log, currentTerm } = cluster.node("n2")
    const entries = log.entries.map(({ term, command }) => [term, command])
    const expected = [
      [1, null],
      [1, "first"],
      [currentTerm, null],
    ]
    assertEqual(entries, expected, `n1 was leader in term 1 and received a command\n${cluster.trace()}\nn2's log`)
    assertEqual(project.chapters.includes("membership"), true, "whether `chapters` includes membership")
  })

  test("11d.32", "a change does not wait for entries that clients wrote in the meantime", { rules: [23, 26] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3 })

    startingAs(start, (n1) => {
      n1.handle(proposal)
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertNotDeclined()
      assertConfigurationsInLog(n1, { count: 1 })
    })

    startingAs(start, (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.handle(proposal)
      assertConfigurationsInLog(n1, { count: 1 })

      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 3 }))
      assertConfigurationsInLog(n1, { count: 2 })
    })
  })
})
