/** Provided: tests the whole system, with real processes, sockets and files. */
import { expect, test } from "vitest"
import { clientOf, killLeader, startCluster, timeout } from "./test-cluster.ts"

test("a write survives a crash of the leader, and then of all servers", { timeout }, async () => {
  const cluster = await startCluster()
  const client = clientOf(cluster)
  expect(await client.command("SET", "greeting", "hello")).toEqual({ type: "simple", value: "OK" })

  await killLeader(cluster)
  expect(await client.command("GET", "greeting")).toEqual({ type: "bulk", value: "hello" })

  await cluster.killAll()
  await cluster.startAll()
  expect(await client.command("GET", "greeting")).toEqual({ type: "bulk", value: "hello" })
})

test("every increment counts exactly once, although the leader crashes under five clients", { timeout }, async () => {
  const cluster = await startCluster()
  const clients = Array.from({ length: 5 }, () => clientOf(cluster))

  let acknowledged = 0
  let hasCrashed = false
  const counting = clients.map(async (client) => {
    while (!hasCrashed) {
      expect(await client.command("INCR", "counter")).toMatchObject({ type: "integer" })
      acknowledged++
    }
  })

  await expect.poll(() => acknowledged, { timeout }).toBeGreaterThan(50)
  await killLeader(cluster)
  hasCrashed = true
  await Promise.all(counting)

  expect(await clientOf(cluster).command("GET", "counter")).toEqual({ type: "bulk", value: String(acknowledged) })
})
