/**
 * Tests the admin commands (`RAFT members` and `RAFT transfer`) in a cluster of replicas.
 */
import { test, group, assertTrue, assertEqual, assertMatches, show } from "#suite"
import { servers } from "../../support/raft/build.ts"
import { giveUp, request } from "../../support/inputs.ts"
import { errorWith, movedTo } from "../../support/replica/replies.ts"
import { ReplicaCluster } from "../support/replica/replica-cluster.ts"

group("11h", "Admin commands", () => {
  test("11h.67", "an admin command that can succeed is carried out", { rules: [67] }, () => {
    const cluster = new ReplicaCluster({ size: 3 })
    cluster.up.delete("n2")
    cluster.assertAccepts("members n1 n3", "n2 is down")
    assertEqual(cluster.n1.node.voters.toSorted(), ["n1", "n3"], "n2 is down; RAFT members n1 n3: the voters")

    cluster.start("n4", { voters: [] })
    cluster.start("n5", { voters: [] })
    cluster.assertAccepts("members n1 n4 n5", "n1 and n3 are the voters, and n4 and n5 are new")
    assertEqual(
      cluster.n1.node.voters.toSorted(),
      ["n1", "n4", "n5"],
      "then RAFT members n1 n4 n5, two new servers: the voters",
    )

    cluster.assertAccepts("transfer n4", "n1, n4 and n5 are the voters")
    assertEqual(cluster.leaders, ["n4"], "then RAFT transfer n4: the leaders")
  })

  test(
    "11h.68",
    "an admin command that Raft would decline, or that names an unknown server, is refused in its reply",
    { rules: [67] },
    () => {
      const cluster = new ReplicaCluster({ size: 3 })
      for (const line of [
        "transfer ghost",
        "transfer n1",
        "transfer n4",
        "members n1 n2 n2",
        "members n1 n2 n3 ghost",
      ]) {
        cluster.assertRefuses(line, "n1 leads n1, n2 and n3")
      }
      cluster.assertRefuses("members n1 n2", "n2 is a follower", cluster.up.get("n2"))
    },
  )

  test(
    "11h.69",
    "an admin command is refused if it needs a server that has just stopped responding",
    { rules: [67] },
    () => {
      for (const line of ["members n1 n2", "members n2 n3", "members n2", "transfer n2"]) {
        const cluster = new ReplicaCluster({ size: 3 })
        cluster.up.delete("n2")
        cluster.assertRefuses(line, "n1 leads three servers, and n2 has just stopped")
      }

      const five = new ReplicaCluster({ size: 5 })
      five.up.delete("n4")
      five.up.delete("n5")
      five.assertRefuses("members n1 n2 n4 n5", "n1 leads five servers, and n4 and n5 have just stopped")
      five.assertAccepts("members n1 n2 n4", "n1 leads five servers, and n4 and n5 have stopped")
    },
  )

  test(
    "11h.70",
    "every admin command gets one reply, even if two wait or the operator gives up",
    { rules: [58, 67] },
    () => {
      const cluster = new ReplicaCluster({ size: 3 })
      cluster.up.delete("n2")
      cluster.n1.handleTogether(request("a", "RAFT transfer n2"), request("b", "RAFT transfer n2"))
      cluster.heartbeatRounds(30)
      cluster.n1.assertReplies(
        { a: errorWith("ERR"), b: errorWith("ERR") },
        "n2 is down; two operators send RAFT transfer n2",
      )

      cluster.n1.handleTogether(request("c", "RAFT transfer n2"), giveUp("c"))
      cluster.heartbeatRounds(20)
      cluster.n1.assertRepliesInOrder({ c: errorWith("UNKNOWN") }, "then a third one sends it and gives up")

      cluster.n1.handle(request("d", "RAFT transfer n3"))
      cluster.heartbeatRounds(5)
      const scenario = "an operator has given up on RAFT transfer n2; n3 responds; RAFT transfer n3: the reply"
      assertMatches(cluster.n1.replies.at(-1), { client: "d", reply: { type: "bulk" } }, scenario)
    },
  )

  test("11h.71", "a leader that is not on the list first hands over to a server that responds", { rules: [68] }, () => {
    const cases = [
      { down: "n2", next: "n3" },
      { down: "n3", next: "n2" },
    ] as const

    for (const { down, next } of cases) {
      const cluster = new ReplicaCluster({ size: 4 })
      cluster.up.delete(down)
      const reply = cluster.assertAccepts("members n2 n3 n4", `n1 leads four servers, and ${down} has just stopped`)

      const [leader = "", ...more] = cluster.leaders
      const scenario = `n1 leads four servers, and ${down} has just stopped; RAFT members n2 n3 n4`
      assertTrue([next, "n4"].includes(leader) && more.length === 0, {
        scenario,
        expected: `${next} or n4 leads`,
        got: show(cluster.leaders),
      })
      assertTrue(reply.includes(leader), { scenario, expected: `a reply that names ${leader}`, got: show(reply) })
      assertEqual(cluster.n1.node.voters.toSorted(), servers(4), `${scenario}: the voters`)

      cluster.n1.ignoreResults()
      cluster.n1.handle(request("a", "SET k v"))
      const moved = movedTo(`10.0.0.${leader.slice(1)}:800${leader.slice(1)}`)
      cluster.n1.assertReplies({ a: moved }, `${scenario}; then SET k v at n1: the reply`)
    }
  })
})
