/**
 * Tests of elections in a simulated cluster, which checks every step (see
 * `tests/support/simulated-cluster/stepped-cluster.ts`).
 */
import { test, forSeeds, group, assertTrue, assertEqual } from "#suite"
import { commands, logOf, server, servers } from "../support/raft/build.ts"
import { lastIndex } from "../support/reference.ts"
import { Cluster } from "../support/simulated-cluster/stepped-cluster.ts"
import { runLongPartition, runSchedule, runSchedules } from "../support/simulated-cluster/schedule.ts"
import { elect, sampledProject } from "./support/project.ts"

function newCluster(n: number): Cluster {
  const voters = servers(n)
  const nodes = voters.map((id) => server(id, { voters }))
  return new Cluster(sampledProject, nodes)
}

/** Checks that all servers follow `leader` and have committed the `expected` commands and nothing else. */
function assertAllFollow(cluster: Cluster, leader: string, expected: readonly string[], description: string): void {
  for (const node of cluster.nodes) {
    const scenario = `${description}\n${cluster.format()}\n${node.id}'s leader, commands and commitIndex`
    assertEqual([node.leader, commands(node), node.commitIndex], [leader, expected, lastIndex(node.log)], scenario)
  }
}

/** Checks that every server has committed its whole log. */
function assertAllCommitted(cluster: Cluster): void {
  const late = cluster.nodes.filter(({ commitIndex, log }) => commitIndex !== lastIndex(log)).map(({ id }) => id)
  assertEqual(late, [], `after heartbeats\n${cluster.format()}\nservers that have not committed everything`)
}

const isVote = ({ type }: { readonly type: string }) => type === "RequestVote" || type === "RequestVoteResponse"

group("7g", "The whole cluster", () => {
  test("7g.1", "1 server: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 1 })
  })

  test("7g.2", "2 servers: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 2 })
  })

  test("7g.3", "3 servers: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 3 })
  })

  test("7g.4", "4 servers: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 4 })
  })

  test("7g.5", "5 servers: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 5 })
  })

  test("7g.6", "7 servers: a leader is elected", { rules: [10, 23] }, () => {
    assertLeaderIsElected({ servers: 7 })
  })

  test(
    "7g.7",
    "60 leaders are elected in turn, and all their commands are committed",
    { rules: [5, 10, 23], weight: 10 },
    () => {
      const cluster = newCluster(3)
      for (let term = 1; term <= 60; term++) {
        const next = `n${1 + (term % 3)}`
        elect(cluster, next)
        for (let i = 0; i < 4; i++) cluster.propose(next, `set x ${term}.${i}`)
        cluster.heartbeatRounds(next, 8, ({ commitIndex }) => commitIndex === lastIndex(cluster.node(next).log))
      }

      for (const node of cluster.nodes) {
        const got = [commands(node).length, lastIndex(node.log) - node.commitIndex]
        const description = `the number of commands and of uncommitted entries on ${node.id}`
        assertEqual(got, [240, 0], `60 leaders, 4 commands each\n${cluster.format()}\n${description}`)
      }
    },
  )

  test("7g.8", "after a split vote, no leader is elected until the next term", { rules: [5, 14, 24] }, () => {
    const cluster = newCluster(4)
    cluster.timeout("n1")
    cluster.timeout("n2")

    // n3 hears from n1 first, and n4 from n2
    cluster.deliver(cluster.inFlight.findIndex(({ from, to }) => from === "n1" && to === "n3"))
    cluster.deliver(cluster.inFlight.findIndex(({ from, to }) => from === "n2" && to === "n4"))
    cluster.settleOrFail()

    assertEqual(
      cluster.leader(),
      undefined,
      `n1 and n2 become candidates in the same term and get two votes each\n${cluster.format()}\nthe leader`,
    )

    elect(cluster, "n2")
  })

  test(
    "7g.9",
    "a leader cut off by a network partition loses its uncommitted entries when it reconnects",
    { rules: [1, 4, 23] },
    () => {
      const cluster = newCluster(3)
      elect(cluster, "n1")
      cluster.propose("n1", "kept")
      cluster.heartbeatRounds("n1", 2)

      cluster.partition("n1")
      cluster.propose("n1", "lost")
      cluster.settleOrFail()
      elect(cluster, "n2")
      cluster.propose("n2", "instead")
      cluster.heartbeatRounds("n2", 3)
      assertEqual(commands(cluster.node("n1")), ["kept", "lost"], `n1 is cut off\n${cluster.format()}\nn1's commands`)

      cluster.heal()
      cluster.heartbeatRounds("n1", 1)
      cluster.heartbeatRounds("n2", 8)
      assertAllFollow(cluster, "n2", ["kept", "instead"], "the partition heals")
    },
  )

  test(
    "7g.10",
    "the election restriction: a server that lacks a committed entry cannot win, but another can",
    { rules: [16, 17, 24] },
    () => {
      const cluster = newCluster(3)
      elect(cluster, "n1")
      cluster.partition("n3")
      cluster.propose("n1", "missed by n3")
      cluster.heartbeatRounds("n1", 3)

      for (let times = 0; times < 5; times++) cluster.timeout("n3")
      cluster.settleOrFail()
      cluster.heal()
      cluster.timeout("n3")
      cluster.settleOrFail()

      const scenario = `n3 starts an election without the committed entry\n${cluster.trace()}`
      assertTrue(cluster.node("n3").role !== "leader", {
        scenario,
        expected: "n3 not to be the leader",
        got: cluster.format(),
      })
      assertEqual(cluster.leader(), undefined, `n3 starts an election in a newer term\n${cluster.format()}\nthe leader`)

      elect(cluster, "n2")
      cluster.heartbeatRounds("n2", 4)
      assertEqual(commands(cluster.node("n3")), ["missed by n3"], `n2 leads\n${cluster.format()}\nn3's commands`)
    },
  )

  test("7g.11", "a server that crashes after voting does not vote again", { rules: [14, 23] }, () => {
    const cluster = newCluster(3)
    cluster.timeout("n1")
    cluster.loseWhere(({ to }) => to === "n3")
    cluster.deliver() // n2 votes for n1

    cluster.restart("n2")
    cluster.timeout("n3")
    cluster.settleOrFail()

    const scenario = "n2 votes for n1 and crashes, and n3 starts an election in the same term"
    assertEqual(cluster.node("n2").votedFor, "n1", `${scenario}\n${cluster.format()}\nn2's votedFor`)
    assertTrue(cluster.node("n3").role !== "leader", {
      scenario: cluster.trace(),
      expected: "n3 not to be the leader",
      got: cluster.format(),
    })
  })

  test(
    "7g.12",
    "Figure 8, with elections: an entry that can still be lost is not committed",
    { rules: [13, 23] },
    () => {
      const cluster = newCluster(5)
      elect(cluster, "n1")
      cluster.propose("n1", "entry 1")
      cluster.heartbeatRounds("n1", 3)

      cluster.partition("n1", "n2") // (a) only n2 receives n1's entry
      cluster.propose("n1", "of n1")
      cluster.heartbeatRounds("n1", 2)

      cluster.partition("n3", "n4", "n5") // (b) n3 and n4 elect n5, and no other server receives n5's entry
      cluster.restart("n1")
      cluster.timeout("n5")
      cluster.deliverWhere(isVote)
      cluster.propose("n5", "of n5")
      cluster.loseAll()
      cluster.restart("n5")

      cluster.partition("n1", "n2", "n3") // (c) n1 leads again and sends n3 the old entry
      cluster.timeout("n1")
      cluster.settleOrFail()
      elect(cluster, "n1", { tries: 3 }) // n1 may need several tries, because its term may be behind
      cluster.heartbeatRounds("n1", 4)
      const before = cluster.monitor.committed

      cluster.restart("n1")
      cluster.partition("n2", "n3", "n4", "n5") // (d) n5 is elected by every server except n1
      for (let times = 0; times < 3 && cluster.node("n5").role !== "leader"; times++) {
        cluster.timeout("n5")
        cluster.settleOrFail()
      }
      cluster.heartbeatRounds("n5", 4)

      cluster.heal()
      const winner = cluster.leader()?.id ?? "n2"
      if (cluster.leader() === undefined) elect(cluster, winner, { tries: 6 })
      cluster.propose(winner, "after all that")
      cluster.heartbeatRounds(winner, 8)

      const scenario = `the whole Figure 8 sequence\n${cluster.trace()}`
      assertTrue(cluster.monitor.committed > before, {
        scenario,
        expected: "the last command to be committed",
        got: cluster.format(),
      })
    },
  )

  test("7g.13", "a follower with a conflicting log receives the newly elected leader's log", { rules: [24] }, () => {
    const voters = servers(3)
    const cluster = new Cluster(sampledProject, [
      server("n1", { voters, currentTerm: 6, log: logOf(1, 1, 1, 5) }),
      server("n2", { voters, currentTerm: 6, log: logOf(1, 1, 2, 2, 2, 2) }),
      server("n3", { voters, currentTerm: 6, log: logOf(1) }),
    ])

    elect(cluster, "n1")
    cluster.propose("n1", "new")
    cluster.heartbeatRounds("n1", 20)

    assertTrue(cluster.hasEqualLogs(), {
      scenario: cluster.trace(),
      expected: "all logs to be the same",
      got: cluster.format(),
    })
    assertAllCommitted(cluster)
  })

  test("7g.14", "after a step, running the triggers again changes nothing", { rules: [10, 12], timeFactor: 5 }, () => {
    const seeds = { first: 7500, count: 12 }
    forSeeds({ first: seeds.first, count: seeds.count }, (seed) => {
      runSchedule(sampledProject, { seed, servers: 3, steps: 120, elections: "project", checkTriggers: true })
    })
  })

  test(
    "7g.15",
    "a server cut off by a network partition for 1,100 terms receives and commits all commands",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      const cluster = runLongPartition(sampledProject, "project")
      cluster.heartbeatRounds("n1", 2)
      assertAllCommitted(cluster)
    },
  )

  test(
    "7g.16",
    "random events in clusters of 3: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [3], seeds: 18, steps: 250, elections: "project" })
    },
  )

  test(
    "7g.17",
    "random events in clusters of 5: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [5], seeds: 10, steps: 300, elections: "project" })
    },
  )

  test(
    "7g.18",
    "random events in clusters of 4, 6 and 8: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [4, 6, 8], seeds: 12, steps: 250, elections: "project" })
    },
  )

  test(
    "7g.19",
    "random events in clusters of 2: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [2], seeds: 20, steps: 100, elections: "project" })
    },
  )

  test(
    "7g.20",
    "random events in clusters of 1: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [1], seeds: 5, steps: 40, elections: "project" })
    },
  )

  test(
    "7g.21",
    "random events in clusters of 7 and 9: every step is safe, and the cluster recovers",
    { rules: [20, 23, 24], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [7, 9], seeds: 4, steps: 300, elections: "project" })
    },
  )
})

function assertLeaderIsElected({ servers: n }: { readonly servers: number }): void {
  const cluster = newCluster(n)
  elect(cluster, "n1")
  cluster.propose("n1", "set x 1")
  cluster.heartbeatRounds("n1")
  assertAllFollow(cluster, "n1", ["set x 1"], "n1 is elected, receives a command and sends heartbeats")
}
