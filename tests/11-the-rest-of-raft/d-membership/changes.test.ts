/**
 * Tests unusual membership changes (chapter 4): repeated and replaced requests, servers that join or leave, and changes
 * together with other chapters. `configurations.test.ts` has the basic cases.
 * `../support/membership/rules.ts` also checks every step.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual, forSeeds } from "#suite"
import type { Json } from "../../../projects/03-planning/contract.ts"
import { appendEntriesFrom, requestVoteFrom, successFrom } from "../../support/inputs.ts"
import { appendEntries, compacted, entries, leader, logOf, servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import {
  follower,
  followerDuringChange,
  followerOfSilentLeader,
  leaderOfCluster,
  newLeader,
} from "../support/driver/starts.ts"
import { changeMembershipTo, installSnapshotFrom, preVoteFrom, proposal } from "../support/inputs.ts"
import { assertConfigurationsInLog, deliverUntil } from "../support/membership/configuration-entries.ts"
import { assertPreVoteGranted } from "../support/prevote/assertions.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"

const chapters = ["membership"] as const

group("11d", "Every kind of change", () => {
  test(
    "11d.3",
    "the latest configuration is found wherever it is in a long message or log",
    { rules: [20, 21] },
    () => {
      const only = (...voters: readonly string[]): Json => ({
        type: "configuration",
        voters: [...voters],
        oldVoters: [],
      })
      const lookalikes: readonly Json[] = [null, "configuration", { type: "x" }]
      const filler = Array.from({ length: 1_500 }, (_, i) => lookalikes[i % lookalikes.length] ?? null)
      const commands = [only("n1", "n2"), only("n2", "n3"), ...filler, only("n2", "n4"), only("n2", "n5"), "last"]
      const entries = commands.map((command) => ({ term: 5, command }))
      const cluster = follower({ chapters }).build()

      /**
       * Sends n1 the log of the leader of `term`, which consists of the first `kept` entries and a no-op entry. Checks
       * that n1 then uses `voters`.
       */
      const overwrite = ({ term, kept, voters }: { term: number; kept: number; voters: readonly string[] }): void => {
        const log = { ...logOf(), entries: [...entries.slice(0, kept), { term, command: null }] }
        const prevLogIndex = term === 5 ? 0 : kept // at first, n1's log is empty
        cluster.handle("n1", appendEntries(leader("n2", { currentTerm: term, log }), "n1", prevLogIndex))
        assertEqual(cluster.node("n1").voters.toSorted(), voters, `${cluster.trace()}\nthe voters`)
      }

      overwrite({ term: 5, kept: entries.length, voters: ["n2", "n5"] })
      overwrite({ term: 6, kept: entries.length - 1, voters: ["n2", "n5"] })
      overwrite({ term: 7, kept: entries.length - 2, voters: ["n2", "n4"] })
      overwrite({ term: 8, kept: entries.length - 3, voters: ["n2", "n3"] })
      overwrite({ term: 9, kept: 1, voters: ["n1", "n2"] })
      overwrite({ term: 10, kept: 0, voters: servers(3) })

      const more = [only("n3", "n4"), ...filler].map((command) => ({ term: 10, command }))
      const log = { ...logOf(), entries: [...cluster.node("n1").log.entries, ...more] }
      cluster.handle("n1", appendEntries(leader("n2", { currentTerm: 10, log }), "n1", 1))
      assertEqual(cluster.node("n1").voters.toSorted(), ["n3", "n4"], `${cluster.trace()}\nthe voters`)
    },
  )

  test("11d.33", "requesting the list that is in effect is a change like any other", { rules: [26] }, () => {
    const sameVoters = [
      ["n1", "n2", "n3"],
      ["n3", "n1", "n2"],
    ]
    for (const voters of sameVoters) {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { allServers }) => {
        n1.handle(changeMembershipTo(voters))
        n1.assertNotDeclined()
        assertConfigurationsInLog(n1, { count: 1 })
        n1.assertState({ oldVoters: ["n1", "n2", "n3"] })

        n1.heartbeatAndSettle({ times: 4 })
        for (const server of allServers) {
          assertConfigurationsInLog(server, { count: 2 })
          server.assertState({ oldVoters: [] })
        }
      })
    }

    startingAs(leaderOfCluster({ chapters, servers: 1 }), (n1) => {
      n1.handle(changeMembershipTo(["n1"]))
      n1.assertNotDeclined()
      assertConfigurationsInLog(n1, { count: 2 })
      n1.assertState({ commitIndex: 4 })

      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9", "n10", "n11"]))
      n1.assertNotDeclined()
    })
  })

  test("11d.34", "a request that is declined does not disturb the change that is waiting", { rules: [26, 28] }, () => {
    for (const invalidVoters of [[], ["n1", "n1"]]) {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.assertNotDeclined()

        n1.handle(changeMembershipTo(invalidVoters))
        n1.assertDeclined()

        n1.heartbeatAndSettle({ times: 6 })
        n1.assertState({ voters: ["n1", "n2", "n3", "n4"], oldVoters: [] })
      })
    }
  })

  test("11d.35", "a new server need not have the entries that were appended after the request", { rules: [28] }, () => {
    // When the request arrives, n1's log ends at index 2.
    const start = leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] })

    startingAs(start, (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      n1.handle(proposal, { times: 3 })
      n1.handle(successFrom("n4", { matchIndex: 1 }))
      assertConfigurationsInLog(n1, { count: 0 })

      n1.handle(successFrom("n4", { matchIndex: 2 }))
      assertConfigurationsInLog(n1, { count: 1 })
    })

    startingAs(start, (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      n1.handle(proposal)
      n1.handle(successFrom("n2", { matchIndex: 3 }))
      n1.handle(successFrom("n4", { matchIndex: 2 }))
      assertConfigurationsInLog(n1, { count: 1 })
    })
  })

  test(
    "11d.36",
    "a change that is requested again replaces the first request, and starts anew",
    { rules: [28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.handle(proposal)
        n1.assertNotDeclined()

        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.assertDeclined() // this answers the first request

        // Two entries would have been enough for the first request, but the log has three now.
        n1.handle(successFrom("n4", { matchIndex: 2 }))
        assertConfigurationsInLog(n1, { count: 0 })
      })
    },
  )

  test("11d.37", "any list of voters can be replaced by any other", { rules: [22, 23, 24, 25, 28] }, () => {
    const lists = ["n1", "n2", "n1 n2", "n2 n3", "n1 n2 n3", "n3 n4 n5", "n5 n4 n3 n2 n1"].map((ids) => ids.split(" "))
    for (const from of lists.filter(([first]) => first === "n1")) {
      for (const voters of lists) {
        const cluster = clusterWithLeader(chapters, 5, { voters: from })
        cluster.handle("n1", { type: "changeMembership", voters })
        cluster.heartbeatRounds("n1", 8, ({ id, commitIndex }) => !voters.includes(id) || commitIndex === 4)

        const [first = ""] = voters
        cluster.elect(first)
        cluster.propose(first, "after the change")

        const end = lastIndex(cluster.node(first).log)
        const isDone = (id: string): boolean => !voters.includes(id) || cluster.node(id).commitIndex >= end
        cluster.heartbeatRounds(first, 8, ({ id }) => isDone(id))
        const late = servers(5).filter((id) => !isDone(id))
        if (late.length > 0) {
          assertEqual(late, [], `${cluster.trace()}\nnew voters that have not committed the next command`)
        }
      }
    }
  })

  test("11d.38", "a change starts and ends even if the whole log was compacted", { rules: [23, 26] }, () => {
    startingAs(leaderOfCluster({ chapters: ["membership", "snapshots"], servers: 3 }), (n1) => {
      n1.compact()
      n1.handle(changeMembershipTo(["n1", "n2"]))
      n1.assertNotDeclined()
      n1.assertState({ oldVoters: ["n1", "n2", "n3"] })
    })

    const start = newLeader({
      chapters: ["membership", "snapshots"],
      voters: ["n1", "n2"],
      oldVoters: ["n1", "n2", "n3"],
      log: compacted({ index: 4, term: 2 }),
    })
    startingAs(start, (n1) => {
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertState({ voters: ["n1", "n2"], oldVoters: [] })
    })
  })

  test(
    "11d.39",
    "a leader accepts commands during every phase of a change, even one that removes it",
    { rules: [24, 28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(changeMembershipTo(["n2", "n3", "n4"]))
        n1.assertAcceptsProposals()

        deliverUntil(n1, { configurationsInLog: 1 })
        n1.assertAcceptsProposals()

        deliverUntil(n1, { configurationsInLog: 2 })
        n1.assertAcceptsProposals()
      })
    },
  )

  test("11d.40", "a waiting change is also declined if the leader steps down in its own term", { rules: [28] }, () => {
    const start = leaderOfCluster({ chapters: ["membership", "prevote"], servers: 4, voters: ["n1", "n2", "n3"] })
    startingAs(start, (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
      // No reply arrives between the two timeouts, so check-quorum makes n1 step down.
      n1.timeOut({ times: 2 })
      n1.assertState({ role: "follower" })
      n1.assertDeclined()
    })
  })

  test(
    "11d.41",
    "a configuration that was removed from the log does not hold up the next change",
    { rules: [21, 26] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, network }) => {
        n1.handle(proposal, { times: 3 })
        n1.handle(changeMembershipTo(["n1", "n2"]))
        network.loseAll()
        assertConfigurationsInLog(n1, { count: 1 })

        n2.winElection()
        n2.heartbeatAndSettle({ times: 3 })
        n1.winElection()
        n1.heartbeatAndSettle({ times: 3 })
        assertConfigurationsInLog(n1, { count: 0 })
        n1.assertState({ role: "leader", commitIndex: 4 })

        n1.handle(changeMembershipTo(["n1", "n3"]))
        n1.assertNotDeclined()
      })
    },
  )

  test(
    "11d.49",
    "a new server starts no election while it catches up, even if it has other servers' uncommitted changes",
    { rules: [29] },
    () => {
      const start = followerDuringChange({ chapters, servers: 4, voters: ["n1", "n2"], oldVoters: ["n2", "n3"] })
      startingAs(start, (n1, { n4 }) => {
        n4.timeOut()
        n4.assertState({ role: "follower" })
        n4.assertNotSent("RequestVote")
      })
    },
  )

  test(
    "11d.50",
    "a server that is being added starts elections before its configuration is committed",
    { rules: [29] },
    () => {
      const start = followerDuringChange({ chapters, servers: 4, voters: ["n4"], oldVoters: ["n1", "n2", "n3"] })
      startingAs(start, (n1, { n4 }) => {
        n4.timeOut()
        n4.assertState({ role: "candidate" })
        n4.assertSent("RequestVote", { to: ["n1", "n2", "n3"] })
      })
    },
  )

  test(
    "11d.51",
    "a server that is not a voter still votes and accepts entries, even from a server that it does not know",
    { rules: [29] },
    () => {
      for (const voters of [[], ["n2", "n3"]]) {
        startingAs(follower({ chapters, voters, currentTerm: 5 }), (n1) => {
          n1.handle(requestVoteFrom("n4", { term: 6 }))
          n1.assertReply({ voteGranted: true })

          n1.handle(appendEntriesFrom("n4", { entries: entries({ firstIndex: 1, terms: [6] }) }))
          n1.assertReply({ success: true, matchIndex: 1 })
          n1.assertState({ leader: "n4" })
        })
      }

      startingAs(follower({ chapters, voters: ["n1"], currentTerm: 5 }), (n1) => {
        n1.handle(requestVoteFrom("n4", { term: 6 }))
        n1.assertReply({ voteGranted: true })
      })
    },
  )

  test("11d.52", "if no configuration is left in the log, the snapshot's is in effect", { rules: [21, 28, 29] }, () => {
    startingAs(follower({ chapters: ["membership", "snapshots"] }), (n1) => {
      const joint = { voters: ["n2", "n4"], oldVoters: ["n1", "n2"] }
      n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4, configuration: joint }))
      n1.assertState(joint)

      const final = { voters: ["n2", "n4"], oldVoters: [] }
      n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 9, lastIncludedTerm: 4, configuration: final }))
      n1.assertState(final)

      n1.timeOut()
      n1.assertState({ role: "follower" })
      n1.assertNotSent("RequestVote")
    })

    for (const lastIncludedIndex of [2, 9]) {
      const start = followerDuringChange({
        chapters: ["membership", "snapshots"],
        servers: 3,
        voters: ["n1", "n2", "n4"],
        oldVoters: ["n1", "n2", "n3"],
      })
      startingAs(start, (n1) => {
        const configuration = { voters: ["n1", "n5"], oldVoters: [] }
        n1.handle(installSnapshotFrom("n2", { term: 2, lastIncludedIndex, lastIncludedTerm: 2, configuration }))
        n1.assertState(configuration)
      })
    }

    startingAs(leaderOfCluster({ chapters: ["membership", "snapshots"], servers: 4 }), (n1, { n2, network }) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
      n1.heartbeatAndSettle({ times: 4 })
      n1.compact()
      n1.assertState({ voters: ["n1", "n2", "n3"] })

      n1.handle(changeMembershipTo(["n1"]))
      network.loseAll()
      n1.assertState({ voters: ["n1"] })

      n2.winElection()
      n2.heartbeatAndSettle({ times: 3 })
      n1.assertState({ voters: ["n1", "n2", "n3"], oldVoters: [] })
    })
  })

  test(
    "11d.53",
    "a server that is leaving starts elections after a crash too, when it does not know what is committed",
    { rules: [30] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1, { n4, network }) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3", "n4"]))
        n1.heartbeatAndSettle({ times: 6 })
        n4.winElection()
        n4.heartbeatAndSettle({ times: 3 })
        n4.assertState({ role: "leader" })

        n4.handle(changeMembershipTo(["n1", "n2", "n3"]))
        deliverUntil(n4, { configurationsInLog: 4 })
        network.loseAll()
        n4.assertState({ voters: ["n1", "n2", "n3"], oldVoters: [] })

        n4.restart()
        n4.timeOut()
        n4.assertState({ role: "candidate" })
      })
    },
  )

  test("11d.55", "a server that is not a voter still answers a PreVote", { rules: [29] }, () => {
    for (const voters of [[], ["n2", "n3"]]) {
      startingAs(followerOfSilentLeader({ chapters: ["membership", "prevote"], voters }), (n1) => {
        n1.handle(preVoteFrom("n4"))
        assertPreVoteGranted(n1)
      })
    }
  })

  test(
    "11d.57",
    "random schedules with membership changes and snapshots",
    { rules: [20, 21, 23, 25, 26, 28, 29, 30], timeFactor: 5 },
    () => {
      forSeeds({ first: 71, count: 12 }, (seed) => {
        runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["membership", "snapshots"] })
      })
    },
  )

  test(
    "11d.58",
    "random events on one server",
    { rules: [20, 21, 22, 23, 24, 25, 26, 28, 29, 30], timeFactor: 3 },
    () => {
      // A random walk gives one server random events, and a model compares each step with the spec. The second argument
      // is the number of walks.
      runRandomReplicationWalks(["membership", "transfer"], 30)
      runRandomReplicationWalks(["membership", "snapshots"], 30)
    },
  )

  test("11d.59", "random events on one server, while reads wait", { rules: [23, 24, 28, 29], timeFactor: 3 }, () => {
    runRandomReplicationWalks(["membership"], 12, ["reads"])
  })

  test(
    "11d.60",
    "a membership change is interleaved with the leader's other work",
    { rules: [20, 23, 24, 25, 26, 28, 29, 30], timeFactor: 3 },
    () => {
      for (const name of ["change", "removal"] as const) checkInterleavings(name, addReplicationModels)
    },
  )
})
