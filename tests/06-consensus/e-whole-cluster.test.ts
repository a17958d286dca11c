/**
 * Tests of commitment in a simulated cluster, which checks every step (see
 * `tests/support/simulated-cluster/stepped-cluster.ts`).
 */
import { test, forSeeds, group, assertEqual } from "#suite"
import { leader, logOf, server, servers } from "../support/raft/build.ts"
import { lastIndex } from "../support/reference.ts"
import { Cluster } from "../support/simulated-cluster/stepped-cluster.ts"
import { makeLeader, runLongPartition, runSchedule, runSchedules } from "../support/simulated-cluster/schedule.ts"
import { sampledProject } from "./support/project.ts"

/** A new cluster led by n1. */
function clusterLedByN1({ servers: n }: { servers: number }): Cluster {
  const voters = servers(n)
  const followers = voters.slice(1).map((id) => server(id, { voters, currentTerm: 1 }))
  return new Cluster(sampledProject, [leader("n1", { voters }), ...followers])
}

/** Five servers with entry 1 committed everywhere, as at the start of Figure 8. */
function figure8(): Cluster {
  const voters = servers(5)
  const nodes = voters.map((id) =>
    server(id, { voters, currentTerm: 1, log: logOf(1), commitIndex: 1, lastApplied: 1 }),
  )
  const termsHandledBy = "suite" // the student's code handles terms only from project 7 on
  return new Cluster(sampledProject, nodes, termsHandledBy)
}

/** Makes the leader send four heartbeats while a network partition cuts off the given servers from the rest. */
function replicateAmong(cluster: Cluster, leaderId: string, ids: readonly string[]): void {
  cluster.partition(...ids)
  cluster.heartbeatRounds(leaderId, 4)
  cluster.heal()
}

/** Checks that each server has committed and applied the entries up to `index`, and no others. */
function assertAppliedUpTo(cluster: Cluster, index: number, description: string): void {
  const got = cluster.nodes.map(({ commitIndex, lastApplied }) => [commitIndex, lastApplied])
  const expected = got.map(() => [index, index])
  assertEqual(got, expected, `${description}\n${cluster.format()}\ncommitIndex and lastApplied of all servers`)
}

/**
 * Figure 8 (b): n1's term 2 entry has reached only n2, and n5 is the leader of term 3, with an entry that no other
 * server has.
 */
function figure8b(): Cluster {
  const cluster = figure8()
  makeLeader(cluster, "n1", ["n1", "n2", "n3"])
  cluster.loseAll()
  cluster.propose("n1", "of term 2")
  replicateAmong(cluster, "n1", ["n1", "n2"])

  makeLeader(cluster, "n5", ["n3", "n4", "n5"])
  cluster.propose("n5", "of term 3")
  cluster.loseAll()
  return cluster
}

group("6e", "The whole cluster", () => {
  test("6e.1", "1 server: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 1 })
  })

  test("6e.2", "2 servers: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 2 })
  })

  test("6e.3", "3 servers: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 3 })
  })

  test("6e.4", "4 servers: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 4 })
  })

  test("6e.5", "5 servers: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 5 })
  })

  test("6e.6", "7 servers: commands are committed and applied everywhere", { rules: [1, 11] }, () => {
    assertCommandsAreApplied({ servers: 7 })
  })

  test("6e.7", "300 consecutive commands are applied everywhere", { rules: [1, 11] }, () => {
    const cluster = clusterLedByN1({ servers: 3 })
    for (let i = 1; i <= 300; i++) {
      cluster.propose("n1", `set x ${i}`)
      cluster.settleOrFail()
    }

    // A leader may send only one entry per heartbeat.
    cluster.heartbeatRounds("n1", 302, ({ lastApplied }) => lastApplied === 300)
    assertAppliedUpTo(cluster, 300, "n1 replicates 300 commands one at a time, then sends heartbeats")
  })

  test(
    "6e.8",
    "in a network partition, a leader commits only if it can reach a majority of the servers",
    { rules: [1, 11] },
    () => {
      const cluster = clusterLedByN1({ servers: 5 })
      cluster.partition("n4", "n5")
      cluster.propose("n1", "with three of five")
      cluster.settleOrFail()
      // Unlike `heartbeatRounds`, `heartbeat` delivers nothing, so all four are in flight together.
      for (let round = 0; round < 4; round++) cluster.heartbeat("n1")
      cluster.settleOrFail()
      assertEqual(
        cluster.node("n1").commitIndex,
        1,
        `a command with n4 and n5 cut off\n${cluster.format()}\nn1's commitIndex`,
      )

      cluster.partition("n1", "n2")
      cluster.propose("n1", "with two of five")
      cluster.heartbeatRounds("n1", 4)
      assertEqual(
        cluster.node("n1").commitIndex,
        1,
        `n1 receives another command while it can reach only n2\n${cluster.format()}\nn1's commitIndex`,
      )

      cluster.heal()
      cluster.heartbeatRounds("n1")
      assertAppliedUpTo(cluster, 2, "the partition heals")
    },
  )

  test(
    "6e.9",
    "Figure 8: an older entry stored on a majority is overwritten, not committed",
    { rules: [9, 11] },
    () => {
      const cluster = figure8b()
      makeLeader(cluster, "n1", ["n1", "n2", "n3"]) // (c) n1 leads in term 4 and sends n3 the term 2 entry
      cluster.loseAll()
      replicateAmong(cluster, "n1", ["n1", "n2", "n3"])
      assertEqual(
        lastIndex(cluster.node("n3").log),
        2,
        `n1 leads in term 4 and sends its term 2 entry\n${cluster.format()}\nn3's last index (n1 can reach n3)`,
      )
      const scenario = "entry 2, from term 2, is on n1, n2 and n3, and n1 leads in term 4"
      assertEqual(cluster.node("n1").commitIndex, 1, `${scenario}\n${cluster.format()}\nn1's commitIndex`)

      makeLeader(cluster, "n5", ["n2", "n3", "n4", "n5"]) // (d) n5 leads in term 5 and overwrites that entry everywhere
      cluster.propose("n5", "of term 5")
      cluster.heartbeatRounds("n5", 6)
      assertAppliedUpTo(
        cluster,
        lastIndex(cluster.node("n5").log),
        "n5, which lacks the term 2 entry, leads in term 5, accepts a command and sends heartbeats",
      )
    },
  )

  test(
    "6e.10",
    "Figure 8, with another ending: an older entry is committed along with one from the current term",
    { rules: [10, 11] },
    () => {
      const cluster = figure8b()
      makeLeader(cluster, "n1", ["n1", "n2", "n3"])
      cluster.propose("n1", "of term 4") // (e) n1 also sends an entry from its own term
      replicateAmong(cluster, "n1", ["n1", "n2", "n3"])

      const { log, commitIndex, lastApplied } = cluster.node("n1")
      const scenario = `n1 leads in term 4 and sends n2 and n3 its entries from terms 2 and 4\n${cluster.format()}\nn1's commitIndex and lastApplied`
      assertEqual([commitIndex, lastApplied], [lastIndex(log), lastIndex(log)], scenario)
    },
  )

  test("6e.11", "after a step, running the triggers again changes nothing", { rules: [1, 6], timeFactor: 5 }, () => {
    const seeds = { first: 6500, count: 6 }
    forSeeds({ first: seeds.first, count: seeds.count }, (seed) => {
      runSchedule(sampledProject, { seed, servers: 3, steps: 120, elections: "suite", checkTriggers: true })
    })
  })

  test(
    "6e.12",
    "a server cut off by a network partition for 1,100 terms receives and commits all commands",
    { rules: [5, 11], timeFactor: 5 },
    () => {
      const cluster = runLongPartition(sampledProject, "suite")
      cluster.heartbeatRounds("n1", 2)
      assertAppliedUpTo(
        cluster,
        lastIndex(cluster.node("n1").log),
        "n3 misses 1,100 commands, then n1 sends heartbeats",
      )
    },
  )

  test(
    "6e.13",
    "random events in clusters of 3, with appointed leaders: all servers agree, and everything is eventually committed",
    { rules: [5, 11], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [3], seeds: 12, steps: 200, elections: "suite" })
    },
  )

  test(
    "6e.14",
    "random events in clusters of 5, 7 and 9, with appointed leaders: all servers agree, and everything is eventually committed",
    { rules: [5, 11], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [5, 7, 9], seeds: 12, steps: 200, elections: "suite" })
    },
  )

  test(
    "6e.15",
    "random events in clusters of 4, 6 and 8, with appointed leaders: all servers agree, and everything is eventually committed",
    { rules: [5, 11], timeFactor: 5 },
    () => {
      runSchedules(sampledProject, { sizes: [4, 6, 8], seeds: 12, steps: 200, elections: "suite" })
    },
  )
})

function assertCommandsAreApplied({ servers: n }: { readonly servers: number }): void {
  const cluster = clusterLedByN1({ servers: n })
  for (const command of ["set x 1", "set y 2", "set x 3"]) cluster.propose("n1", command)
  cluster.heartbeatRounds("n1")
  assertAppliedUpTo(cluster, 3, "three commands, then heartbeats")
}
