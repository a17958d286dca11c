/**
 * Tests of log replication in a simulated cluster, which checks every step (see
 * `tests/support/simulated-cluster/stepped-cluster.ts`).
 */
import fc from "fast-check"
import { test, aside, fail, forSeeds, group, assertTrue, assertEqual, show } from "#suite"
import { commands, leader, logOf, server, servers } from "../support/raft/build.ts"
import { lastIndex } from "../support/reference.ts"
import { makeLogsEqual, edgeCaseCommands, runLongPartition } from "../support/simulated-cluster/schedule.ts"
import { Cluster } from "../support/simulated-cluster/stepped-cluster.ts"
import { figure7, logPairs } from "../support/raft/two-logs.ts"
import { Random } from "../../workshop/lib/random.ts"
import { clusterLedByN1, project, sampledProject } from "./support/project.ts"

const { leader: leaderTerms, ...followers } = figure7

/** The leader and the followers in Figure 6, in term 3. */
const figure6: readonly (readonly number[])[] = [
  [1, 1, 1, 2, 3, 3, 3, 3],
  [1, 1, 1, 2, 3],
  [1, 1, 1, 2, 3, 3, 3, 3],
  [1, 1],
  [1, 1, 1, 2, 3, 3, 3],
]

/** A cluster with one server for each log, which is given as its terms. The first server leads. */
function clusterOf(logs: readonly (readonly number[])[], { currentTerm }: { currentTerm: number }): Cluster {
  const names = servers(logs.length)
  const nodes = names.map((id, i) => server(id, { voters: names, currentTerm, log: logOf(...(logs[i] ?? [])) }))
  return clusterLedByN1(nodes)
}

/** Returns two random logs, as lists of terms: a leader's, and that of a follower in the same cluster. */
function randomLogs(seed: number): readonly (readonly number[])[] {
  return fc
    .sample(logPairs, { seed, numRuns: 1 })
    .flatMap(({ leaderTerms, followerTerms }) => [leaderTerms, followerTerms])
}

/** Drops, duplicates and reorders messages while the leader keeps sending heartbeats and receiving proposals. */
function runWithFaults(cluster: Cluster, random: Random, steps: number): void {
  for (let stepIndex = 0; stepIndex < steps; stepIndex++) {
    const at = random.chance(0.5) ? 0 : random.below(Math.max(1, cluster.inFlight.length))
    const roll = random.next()

    // 15% heartbeats, 10% proposals, 15% losses, 10% deliveries that leave a duplicate, and 50% plain deliveries.
    if (roll < 0.15) cluster.heartbeat("n1")
    else if (roll < 0.25) cluster.propose("n1", `command ${stepIndex}`)
    else if (roll < 0.4 || cluster.inFlight.length > 60) cluster.lose(at)
    else cluster.deliver(at, { keep: roll < 0.5 })
  }
}

group("5g", "The whole cluster", () => {
  test("5g.1", "a command is replicated from the leader to every follower", { rules: [21] }, () => {
    for (const n of [2, 3, 5]) {
      const cluster = clusterOf(Array<[]>(n).fill([]), { currentTerm: 1 })
      cluster.propose("n1", "set x 1")
      cluster.propose("n1", "set y 2")
      makeLogsEqual(cluster)

      for (const node of cluster.nodes) {
        const scenario = `three commands in a cluster of ${n}: ${node.id}'s log`
        assertEqual(commands(node), ["set x 1", "set y 2", "one more"], scenario)
      }
    }
  })

  test(
    "5g.2",
    "commands arrive unchanged, even if they are repeated, empty or long, or look like numbers",
    { rules: [2, 21] },
    () => {
      const cluster = clusterOf([[], [], []], { currentTerm: 1 })
      const all = [...edgeCaseCommands, ...edgeCaseCommands]
      for (const command of all) cluster.propose("n1", command)
      makeLogsEqual(cluster)

      for (const node of cluster.nodes) {
        assertEqual(commands(node), [...all, "one more"], `unusual commands, each sent twice: ${node.id}'s log`)
      }
    },
  )

  test("5g.3", "followers that are behind by different amounts receive the leader's log", { rules: [21] }, () => {
    makeLogsEqual(clusterOf(figure6, { currentTerm: 3 }))
  })

  test("5g.4", "a follower with terms 1 1 1 4 4 5 5 6 6 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.a)
  })

  test("5g.5", "a follower with terms 1 1 1 4 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.b)
  })

  test("5g.6", "a follower with terms 1 1 1 4 4 5 5 6 6 6 6 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.c)
  })

  test("5g.7", "a follower with terms 1 1 1 4 4 5 5 6 6 6 7 7 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.d)
  })

  test("5g.8", "a follower with terms 1 1 1 4 4 4 4 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.e)
  })

  test("5g.9", "a follower with terms 1 1 1 2 2 2 3 3 3 3 3 receives the leader's log", { rules: [21] }, () => {
    assertReceivesLeadersLog(figure7.f)
  })

  test(
    "5g.10",
    "six different followers receive the leader's log while clients send more commands",
    { rules: [21] },
    () => {
      const cluster = clusterOf(Object.values(figure7), { currentTerm: 8 })
      for (let command = 0; command < 5; command++) {
        cluster.propose("n1", `command ${command}`)
        cluster.deliver()
      }
      makeLogsEqual(cluster)
    },
  )

  test("5g.11", "a follower that is hundreds of entries behind catches up", { rules: [3, 21] }, () => {
    const long = Array.from({ length: 350 }, (_, i) => 1 + Math.floor(i / 50))
    makeLogsEqual(clusterOf([long, []], { currentTerm: 9 }))
    makeLogsEqual(clusterOf([long, long.slice(0, 340)], { currentTerm: 9 }))
  })

  test("5g.12", "entries that do not fit in one message are sent in the next one", { rules: [10] }, () => {
    const voters = servers(2)
    const log = logOf(...Array.from({ length: 1_500 }, () => 1))
    const cluster = new Cluster(sampledProject, [
      leader("n1", { voters, log, nextIndex: { n2: 1 }, matchIndex: { n2: 0 } }),
      server("n2", { voters, currentTerm: 1 }),
    ])

    let refusals = 0
    for (let round = 0; round < 5; round++) {
      cluster.heartbeat("n1")
      for (let delivered = 0; delivered < 100 && cluster.inFlight[0]; delivered++) {
        const [message] = cluster.inFlight
        if (message.type === "AppendEntriesResponse" && !message.success) refusals++
        cluster.deliver()
      }
    }

    assertEqual(
      refusals,
      0,
      "n1 has 1,500 entries, n2 none; nextIndex is 1, and every message arrives, in order: refusals",
    )
  })

  test("5g.13", "300 consecutive commands reach every server", { rules: [8, 21], weight: 10 }, () => {
    const cluster = clusterOf([[], [], []], { currentTerm: 1 })
    for (let i = 1; i <= 300; i++) {
      cluster.propose("n1", `set x ${i}`)
      cluster.settleOrFail()
    }
    makeLogsEqual(cluster)

    const counts = cluster.nodes.map((node) => commands(node).length)
    const scenario = "n1 replicates 300 commands one at a time, then one more: commands in each log"
    assertEqual(counts, [301, 301, 301], scenario)
  })

  test(
    "5g.14",
    "a follower catches up after missing 1,100 terms of commands",
    { rules: [8, 21], timeFactor: 5 },
    () => {
      runLongPartition(sampledProject, "suite")
    },
  )

  test("5g.15", "lost entries are sent again", { rules: [6, 21] }, () => {
    const cluster = clusterOf([[], [], []], { currentTerm: 1 })
    cluster.settleOrFail()
    for (let command = 0; command < 10; command++) {
      cluster.propose("n1", `command ${command}`)
      cluster.loseAll()
    }
    makeLogsEqual(cluster)

    cluster.propose("n1", "and one more")
    cluster.settleOrFail()
    cluster.heartbeat("n1")
    cluster.loseAll() // this time, only heartbeats are lost
    makeLogsEqual(cluster)
  })

  test("5g.16", "old replies that arrive late are harmless", { rules: [12, 13, 21] }, () => {
    const cluster = clusterOf([leaderTerms, followers.a, followers.b, followers.c], { currentTerm: 8 })

    const late = []
    for (let round = 0; round < 40; round++) {
      const answers = cluster.inFlight.filter(({ type }) => type === "AppendEntriesResponse")
      late.push(...answers)
      if (cluster.inFlight.length === 0) cluster.heartbeat("n1")
      cluster.deliver()
    }

    makeLogsEqual(cluster)
    for (const message of late) if (message.to === "n1") cluster.handle("n1", message)

    const { nextIndex, matchIndex, log } = cluster.node("n1")
    const scenario = "three followers catch up with the leader, then every old reply arrives again"
    for (const id of ["n2", "n3", "n4"]) {
      const next = nextIndex[id] ?? 0
      const match = matchIndex[id] ?? 0
      const isRight = next > match && match <= lastIndex(log)
      const expected = `${id}'s nextIndex above its matchIndex`
      assertTrue(isRight, {
        scenario: `${scenario}\n${cluster.trace(4)}`,
        expected,
        got: show({ nextIndex: next, matchIndex: match }),
      })
    }

    makeLogsEqual(cluster)
  })

  test("5g.17", "50 pairs of logs converge over a faulty network", { rules: [20, 21], timeFactor: 5 }, () => {
    forSeeds({ first: 5000, count: 50 }, (seed) => {
      const random = new Random(seed)
      const cluster = clusterOf(randomLogs(seed), { currentTerm: 99 })
      runWithFaults(cluster, random, 60)
      makeLogsEqual(cluster)
    })
  })

  test("5g.18", "five logs converge over a faulty network, despite crashes", { rules: [20, 21], timeFactor: 5 }, () => {
    forSeeds({ first: 5000, count: 10 }, (seed) => {
      const random = new Random(seed)
      const [leaderLog = [], followerLog = []] = randomLogs(seed)
      const cluster = clusterOf([leaderLog, followerLog, [], [], leaderLog.slice(0, 3)], { currentTerm: 99 })

      for (let part = 0; part < 4; part++) {
        runWithFaults(cluster, random, 30)
        cluster.restart(random.pick(["n2", "n3", "n4"]))
      }
      makeLogsEqual(cluster)
    })
  })

  test("5g.19", "when all logs are the same, the servers stop sending messages", { rules: [15] }, () => {
    const cluster = clusterOf(figure6, { currentTerm: 3 })
    makeLogsEqual(cluster)
    cluster.heartbeatRounds("n1", 1)
    assertEqual(cluster.inFlight.length, 0, "messages in flight")
  })

  test("5g.20", "a server's state is plain JSON: storing and loading it changes nothing", { rules: [20] }, () => {
    const cluster = clusterOf(figure6, { currentTerm: 3 })
    for (let moves = 0; moves < 30 && cluster.inFlight.length > 0; moves++) {
      const message = cluster.inFlight[0]
      if (!message || message.type === "RequestVote" || message.type === "RequestVoteResponse") {
        fail("wrong-result", "a message unrelated to replication")
      }

      const node = cluster.node(message.to)
      const again = JSON.parse(JSON.stringify(node)) as typeof node
      const direct = aside(() => sampledProject.step(node, message))

      aside(() => {
        const copied = sampledProject.step(again, message)
        const scenario = `${cluster.trace(3)}\nafter ${message.type}, on a server restored from JSON`
        assertEqual(JSON.stringify(copied.state), JSON.stringify(direct.state), `${scenario}: the state`)
        assertEqual(copied.effects, direct.effects, `${scenario}: the effects`)
      })
      cluster.deliver()
    }

    assertEqual(project.maxEntries, 100, "maxEntries")
  })
})

/** Checks that a follower with these terms ends up with the log of Figure 7's leader. */
function assertReceivesLeadersLog(log: readonly number[]): void {
  const cluster = clusterOf([leaderTerms, log], { currentTerm: 8 })
  makeLogsEqual(cluster)

  const wanted = [...leaderTerms, 8]
  const entries = cluster.node("n2").log.entries.filter(({ command }) => command !== null)
  const got = entries.map(({ term }) => term)
  assertEqual(
    got,
    wanted,
    `the leader has terms ${leaderTerms.join(" ")} and accepts a command in term 8: the follower's terms`,
  )
}
