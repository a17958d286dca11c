/** Tests when a server's `CLUSTER INFO` says that the cluster is available. */
import { expect, test } from "vitest"
import type * as RedisCluster from "../../../projects/10-the-system/given/redis-cluster.ts"
import type { FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import type * as Full from "../../../solutions/11-the-rest-of-raft/index.ts"
import { loadWithReference } from "../helpers/load-code.ts"

const { clusterReply, stepWith, chapters, startNode, firstSaved } = await loadWithReference<
  typeof RedisCluster & typeof Full
>(["projects/10-the-system/given/redis-cluster.ts", "solutions/11-the-rest-of-raft/index.ts"])

const step = stepWith(chapters)
const n1 = startNode("n1", firstSaved(["n1", "n2", "n3"]))

const address = { host: "127.0.0.1", port: 7000 }

function stateOf(node: FullNode, connected = ["n2", "n3"]): string | undefined {
  const peers = ["n2", "n3"].map((id) => ({ id, address, connected: connected.includes(id), queued: 0, dropped: 0 }))
  const reply = clusterReply({}, node, peers, { name: "CLUSTER", args: ["INFO"] })
  return /cluster_state:(\w+)/.exec(JSON.stringify(reply))?.[1]
}

test("a follower says ok only while it hears from its leader, although it goes on redirecting there", () => {
  const envelope = { type: "AppendEntries", from: "n2", to: "n1", term: 1 } as const
  const heartbeat = { ...envelope, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 }
  expect(stateOf(n1)).toBe("fail")

  const following = step(n1, heartbeat).state
  expect(stateOf(following)).toBe("ok")

  const alone = step(following, { type: "minimumElectionTimeout" }).state
  expect(alone.leader).toBe("n2")
  expect(stateOf(alone)).toBe("fail")
  expect(stateOf(step(alone, heartbeat).state)).toBe("ok")
})

test("a leader says ok only while it is connected to a majority", () => {
  const leader: FullNode = { ...n1, role: "leader", leader: "n1", heard: false }

  expect(stateOf(leader, ["n3"])).toBe("ok")
  expect(stateOf(leader, [])).toBe("fail")
})
