/**
 * Tests how new servers join a cluster (chapter 4).
 * `../support/membership/rules.ts` also checks every step.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import { refusalFrom, successFrom } from "../../support/inputs.ts"
import { servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster } from "../support/driver/starts.ts"
import { changeMembershipTo, proposal } from "../support/inputs.ts"
import { assertConfigurationsInLog } from "../support/membership/configuration-entries.ts"
import { stepWith } from "../support/project.ts"

const chapters = ["membership"] as const

group("11d", "New servers", () => {
  test(
    "11d.19",
    "a new server receives the log first; the change is appended only once that server has caught up",
    { rules: [28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1, { n4, network }) => {
        n1.handle(proposal, { times: 5 })
        n1.heartbeatAndSettle({ times: 7 })
        n1.assertState({ commitIndex: 7 })

        network.partition("n5")
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4", "n5"]))
        n1.heartbeatAndSettle({ times: 10 })
        assertConfigurationsInLog(n1, { count: 0 })
        n4.assertLastIndex(7)

        network.heal()
        n1.heartbeatAndSettle({ times: 13 })
        assertConfigurationsInLog(n1, { count: 2 })
        n1.assertState({ voters: ["n1", "n2", "n3", "n4", "n5"] })
      })
    },
  )

  test(
    "11d.20",
    "a new server that has replied but is missing entries does not count as caught up",
    { rules: [28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(proposal, { times: 5 })
        n1.heartbeatAndSettle({ times: 3 })
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.handle(successFrom("n4", { matchIndex: 2 }))
        assertConfigurationsInLog(n1, { count: 0 })
      })
    },
  )

  test("11d.21", "servers that are catching up do not count towards a majority", { rules: [28] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1, { n4, network }) => {
      // Only n4 is reachable. The change keeps waiting for n5, so n4 does not become a voter.
      network.partition("n2", "n3", "n5")
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4", "n5"]))
      n1.heartbeatAndSettle({ times: 4 })
      n4.assertLastIndex(2)

      n1.handle(proposal)
      n1.heartbeatAndSettle()
      n1.assertState({ commitIndex: 2 })
      n4.assertLastIndex(3)
    })
  })

  test(
    "11d.22",
    "if a new server never starts, the change that adds it can be replaced by another",
    { rules: [28] },
    () => {
      const cases = [
        { voters: ["n1", "n2", "n3"], added: "n4", peers: ["n2", "n3", "n4"] },
        { voters: ["n1", "n2"], added: "n3", peers: ["n2", "n3"] },
        { voters: ["n1"], added: "n2", peers: ["n2"] },
      ]
      for (const { voters, added, peers } of cases) {
        startingAs(leaderOfCluster({ chapters, servers: voters.length + 1, voters }), (n1) => {
          n1.handle(changeMembershipTo([...voters, "n9"])) // n9 never starts
          n1.heartbeatAndSettle({ times: 3 })
          n1.assertNotDeclined()

          n1.handle(changeMembershipTo([...voters, added]))
          n1.assertDeclined() // this answers the first request

          n1.heartbeatAndSettle({ times: 6 })
          n1.assertState({ voters: [...voters, added], oldVoters: [] })
          n1.assertPeers(peers)
        })
      }
    },
  )

  test(
    "11d.23",
    "if the leader steps down while new servers catch up, the change is declined and never appended",
    { rules: [25, 28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1, { network }) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.assertNotDeclined()

        n1.handle(refusalFrom("n2", { term: 7 }))
        n1.assertDeclined()

        network.loseAll()
        n1.winElection()
        n1.heartbeatAndSettle({ times: 3 })
        assertConfigurationsInLog(n1, { count: 0 })
        n1.assertPeers(["n2", "n3"])
      })
    },
  )

  test("11d.24", "a change does not wait for an old voter that does not respond", { rules: [28] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1, { n4, network }) => {
      network.partition("n3")
      n1.handle(proposal)
      network.settle()
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      n1.heartbeatAndSettle({ times: 6 })
      n4.assertState({ voters: ["n1", "n2", "n3", "n4"] })
    })
  })

  test("11d.26", "a change waits for every new server, regardless of its position in the list", { rules: [28] }, () => {
    for (const cutOff of ["n4", "n5", "n6"]) {
      startingAs(leaderOfCluster({ chapters, servers: 6, voters: ["n1", "n2", "n3"] }), (n1, { network }) => {
        network.partition(cutOff)
        n1.handle(changeMembershipTo(["n4", "n5", "n6", "n1", "n2", "n3"]))
        n1.heartbeatAndSettle({ times: 4 })
        assertConfigurationsInLog(n1, { count: 0 })
      })
    }
  })

  test("11d.27", "when a server is added, the leader keeps what it knows about the others", { rules: [25, 28] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      n1.assertState({ matchIndex: { n2: 2, n3: 2, n4: 0 } })
    })
  })

  test("11d.28", "a new server may have an id like a real server's, such as `n4@5f0c2a91`", { rules: [28] }, () => {
    const id = "n4@5f0c2a91"
    const all = [...servers(3), id]
    const cluster = new FullCluster(all, { step: stepWith(["membership"]), voters: servers(3) })
    cluster.elect("n1")
    cluster.heartbeatRounds("n1", 3)
    cluster.handle("n1", { type: "changeMembership", voters: all })
    cluster.heartbeatRounds("n1", 12)

    const { voters, oldVoters, log } = cluster.node("n1")
    assertEqual(
      { voters: voters.toSorted(), oldVoters },
      { voters: all, oldVoters: [] },
      `${cluster.trace()}\nthe voters`,
    )
    assertEqual(lastIndex(cluster.node(id).log), lastIndex(log), `${cluster.trace()}\nthe end of ${id}'s log`)
  })

  test(
    "11d.29",
    "a new server needs the uncommitted entries too before it counts as caught up",
    { rules: [28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(proposal, { times: 5 })
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.handle(successFrom("n4", { matchIndex: 2 }))
        assertConfigurationsInLog(n1, { count: 0 })
      })
    },
  )

  test(
    "11d.30",
    "if a change is replaced, the servers added by the new change must catch up with the current log",
    { rules: [28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 5, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n5"]))
        n1.handle(proposal, { times: 20 })
        assertConfigurationsInLog(n1, { count: 0 })

        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.handle(successFrom("n4", { matchIndex: 10 }))
        assertConfigurationsInLog(n1, { count: 0 })
      })
    },
  )

  test(
    "11d.31",
    "a removed server that has since lost its log receives the whole log when it is added back",
    { rules: [25, 28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2"]))
        n1.heartbeatAndSettle({ times: 6 })
        assertConfigurationsInLog(n1, { count: 2 })
        n1.assertPeers(["n2"])

        n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
        assertConfigurationsInLog(n1, { count: 2 })
        n1.assertPeers(["n2", "n3"])

        // This fails unless n1 goes back to the start of its log.
        n1.handleRepliesFrom("n3", { hasLogUpTo: 0 })
        n1.assertState({ role: "leader" })
      })
    },
  )
})
