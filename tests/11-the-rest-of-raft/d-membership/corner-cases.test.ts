/** Tests corner cases of membership changes, each with no more than the lesson step of its rule. */
import { test, group, assertEqual } from "#suite"
import { appendEntriesFrom, heartbeatTimeout, successFrom } from "../../support/inputs.ts"
import { compacted } from "../../support/raft/build.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { changeMembershipTo, transferLeadershipTo } from "../support/inputs.ts"
import { assertConfigurationsInLog } from "../support/membership/configuration-entries.ts"
import { stepWith } from "../support/project.ts"

const chapters = ["membership"] as const

group("11d", "Corner cases of membership changes", () => {
  test("11d.62", "a server that restarts with a configuration in its log uses it", { rules: [20] }, () => {
    const joint = { voters: ["n1", "n2"], oldVoters: ["n1", "n2", "n3"] }
    startingAs(follower({ chapters }), (n1) => {
      n1.handle(appendEntriesFrom("n2", { entries: [{ term: 5, command: { type: "configuration", ...joint } }] }))
      n1.restart()
      n1.assertState(joint)
    })
  })

  test("11d.63", "a sole voter cannot commit the joint configuration by itself", { rules: [20, 22] }, () => {
    // `startingAs` would also demand that n2 catches up first, which is a later lesson step.
    const cluster = new FullCluster(["n1"], { step: stepWith(chapters) })
    cluster.elect("n1")
    cluster.handle("n1", changeMembershipTo(["n1", "n2"]))
    cluster.handle("n1", successFrom("n2", { matchIndex: 1 }))

    const { oldVoters, commitIndex } = cluster.node("n1")
    assertEqual({ oldVoters, commitIndex }, { oldVoters: ["n1"], commitIndex: 1 }, cluster.trace())
  })

  test(
    "11d.64",
    "a leader finishes a change whose joint configuration is only in its snapshot",
    { rules: [23] },
    () => {
      const joint = { voters: ["n1", "n2"], oldVoters: ["n1", "n2", "n3"] }
      startingAs(newLeader({ chapters, ...joint, log: compacted({ index: 4, term: 2 }) }), (n1) => {
        n1.handle(successFrom("n2", { matchIndex: "last" }))
        n1.assertState({ voters: ["n1", "n2"], oldVoters: [] })
      })
    },
  )

  test("11d.65", "a removed leader steps down even while a read waits", { rules: [24] }, () => {
    startingAs(leaderOfCluster({ chapters: ["membership", "reads"], servers: 3 }), (n1) => {
      n1.read()
      n1.handle(changeMembershipTo(["n2"]))
      n1.handle(successFrom("n2", { matchIndex: "last" }), { times: 2 })
      n1.handle(heartbeatTimeout)
      n1.assertState({ role: "follower" })
    })
  })

  test("11d.66", "when a server is removed, the others keep their `matchIndex`", { rules: [25] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.handle(successFrom("n2", { matchIndex: 3 }))
      n1.assertPeers(["n2"])
      n1.check(({ state }) => ({ label: "the matchIndex of n2", got: state.matchIndex.n2, expected: 3 }))
    })
  })

  test(
    "11d.67",
    "a new server must catch up even if the log is compacted, its name is part of a voter's, or a change came before",
    { rules: [28] },
    () => {
      startingAs(newLeader({ chapters, voters: ["n1", "n22"], log: compacted({ index: 4, term: 2 }) }), (n1) => {
        n1.handle(successFrom("n22", { matchIndex: 5 }))
        n1.handle(changeMembershipTo(["n1", "n2"]))
        n1.handle(successFrom("n2", { matchIndex: 4 }))
        assertConfigurationsInLog(n1, { count: 0 })

        n1.handle(successFrom("n2", { matchIndex: 5 }))
        assertConfigurationsInLog(n1, { count: 1 })

        // The next change has a later entry for its new server to reach.
        n1.handleFromEach(["n2", "n22"], (id) => successFrom(id, { matchIndex: 6 }))
        n1.handle(successFrom("n2", { matchIndex: 7 }))
        n1.handle(changeMembershipTo(["n1", "n3"]))
        n1.handle(successFrom("n3", { matchIndex: 6 }))
        assertConfigurationsInLog(n1, { count: 2 })
      })
    },
  )

  test("11d.68", "neither a read nor a leadership transfer holds up a waiting change", { rules: [28] }, () => {
    startingAs(leaderOfCluster({ chapters: ["membership", "reads", "transfer"], servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n4"]))
      n1.read()
      n1.handle(transferLeadershipTo("n2"))
      n1.handle(successFrom("n4", { matchIndex: "last" }))
      assertConfigurationsInLog(n1, { count: 1 })
    })
  })

  test(
    "11d.69",
    "a leader that is elected again finishes a change whose last entry it has lost",
    { rules: [23] },
    () => {
      const joint = { voters: ["n1", "n2", "n3"], oldVoters: ["n1", "n2", "n3", "n4"] }
      startingAs(newLeader({ chapters, ...joint, log: compacted({ index: 4, term: 2 }) }), (n1) => {
        // n1 may have appended the new configuration as soon as it was elected. If so, n2 replaces that entry.
        n1.handle(
          appendEntriesFrom("n2", { term: 7, prevLogIndex: 4, prevLogTerm: 2, entries: [{ term: 7, command: null }] }),
        )
        assertConfigurationsInLog(n1, { count: 0 })

        n1.winAllVotes()
        n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))
        assertConfigurationsInLog(n1, { count: 1 })
      })
    },
  )
})
