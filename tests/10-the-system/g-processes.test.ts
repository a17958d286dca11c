/** Runs the student's servers as three processes, and kills, pauses and partitions them while clients send commands. */
import { test, group, assertTrue, assertEqual, show, type After } from "#suite"
import type { LocalCluster } from "../../workshop/raft/cluster/local-cluster.ts"
import { pollFor } from "../support/real-cluster/cluster.ts"
import { TestLoad } from "../support/real-cluster/load.ts"
import {
  awaitOrFail,
  leaderOf,
  prepare,
  assertWritten,
  start,
  startProcesses,
} from "../support/real-cluster/processes.ts"
import { request, Wire } from "../support/sockets/wire.ts"
import { project } from "./support/project.ts"
import type { Connect } from "../../workshop/raft/cluster/load-generator.ts"

const connect: Connect = (options) => project.connectCluster(options)

group("10g", "Count to a thousand", { timeFactor: 4, weight: 40, expensive: true, startsPrograms: true }, () => {
  test(
    "10g.1",
    "three processes start, respond, exit on `quit`, and restart",
    { rules: [26, 31, 32] },
    async ({ after }) => {
      const cluster = await startProcesses(after)
      const write = await askLeader(after, cluster, ["SET", "k", "v"])
      assertEqual(write.reply, "+OK\r\n", "three processes; SET k v at the leader")

      for (const id of cluster.ids) cluster.stop(id)
      const codes = await awaitOrFail("all three to exit", Promise.all(cluster.ids.map((id) => cluster.exited(id))))
      assertEqual(codes, [0, 0, 0], "the exit codes after `quit` is typed into all three servers")

      await start(cluster, cluster.ids)
      const read = await askLeader(after, cluster, ["GET", "k"])
      assertEqual(read.reply, "$1\r\nv\r\n", "all three restart; GET k")
    },
  )

  test(
    "10g.2",
    "nothing is lost or run twice after kill -9 on a leader and a follower",
    { rules: [40] },
    async ({ after }) => {
      const cluster = await startProcesses(after)
      const load = new TestLoad(after, cluster.addresses, connect)
      await load.waitForReplies(50)

      const first = await leaderOf(cluster)
      cluster.kill(first)
      await load.waitForReplies(50)
      await start(cluster, [first])

      const second = await leaderOf(cluster)
      const follower = cluster.ids.find((id) => id !== first && id !== second) ?? first
      cluster.kill(follower)
      await load.waitForReplies(50)
      await start(cluster, [follower])

      await load.waitForReplies(20)
      await load.stopAndCheck(`the leader and then a follower are killed under load and restarted`)
    },
  )

  test("10g.3", "all servers are killed at once, under load, and recover", { rules: [32, 40] }, async ({ after }) => {
    const cluster = await startProcesses(after)
    const load = new TestLoad(after, cluster.addresses, connect)
    await load.waitForReplies(60)

    for (const id of cluster.ids) cluster.kill(id)
    await start(cluster, cluster.ids)
    await load.waitForReplies(30)
    await load.stopAndCheck("all three servers are killed at once under load and then restarted")
  })

  test("10g.4", "the leader is paused for a while and then resumed", { rules: [40] }, async ({ after }) => {
    const cluster = await startProcesses(after)
    const load = new TestLoad(after, cluster.addresses, connect)
    await load.waitForReplies(30)

    const first = await leaderOf(cluster)
    cluster.pause(first)
    await leaderOf(cluster, serversExcept(cluster, first))
    cluster.start(first)

    await load.waitForReplies(50)
    await load.stopAndCheck("the leader is paused until another is elected, then resumed")
  })

  test(
    "10g.5",
    "a leader that is cut off by a network partition serves no stale reads",
    { rules: [5, 40] },
    async ({ after }) => {
      const cluster = await startProcesses(after, { canBePartitioned: true })
      const load = new TestLoad(after, cluster.addresses, connect)
      await load.waitForReplies(30)

      const { leader: first, wire } = await askLeader(after, cluster, ["SET", "own", "old"])
      cluster.isolate([first])
      await askLeader(after, cluster, ["SET", "own", "new"], serversExcept(cluster, first))

      wire.send(request("GET", "own"))
      cluster.isolate([])
      const late = await wire.reply()
      assertTrue(late.startsWith("-") || late === "$3\r\nnew\r\n", {
        scenario: "GET own, sent to the leader that was cut off",
        expected: "an error, or the new value",
        got: show(late),
      })

      await load.waitForReplies(30)
      await load.stopAndCheck("the leader is cut off from the others for a while")
    },
  )

  test(
    "10g.6",
    "a server that is not in the cluster exits with code 2 and says why",
    { rules: [49] },
    async ({ after }) => {
      const cluster = await prepare(after)
      await start(cluster, ["n2"], "--new") // a program that never starts must not pass

      cluster.start("n1", ["--id", "n9"]) // the last --id takes precedence
      const code = await awaitOrFail("the server to exit", cluster.exited("n1"))
      assertWritten(cluster.linesOf("n1"))

      const output = cluster.linesOf("n1").join("\n")
      assertEqual(code, 2, "--id n9, which is not in the cluster: the exit code")
      assertTrue(output.includes("n9"), {
        scenario: "the output for --id n9, which is not in the cluster",
        expected: "a mention of n9",
        got: show(output),
      })
    },
  )
})

const serversExcept = (cluster: LocalCluster, id: string): readonly string[] =>
  cluster.ids.filter((other) => other !== id)

/**
 * Sends a command to the leader among the given servers. Retries if the leader changes, which can happen on a busy
 * machine.
 */
function askLeader(after: After, cluster: LocalCluster, words: readonly string[], among = cluster.ids) {
  return pollFor(`the leader to reply to ${words.join(" ")}`, async () => {
    const leader = await leaderOf(cluster, among)
    const wire = await Wire.open(cluster.port(leader), after)
    const reply = await wire.command(...words)
    return reply.startsWith("-") ? undefined : { leader, wire, reply }
  })
}
