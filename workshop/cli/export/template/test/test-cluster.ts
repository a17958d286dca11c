/** Provided: gives a test three real servers of its own, and removes them when the test ends. */
import { connectCluster } from "#10-the-system"
import { randomInt } from "node:crypto"
import { once } from "node:events"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { onTestFinished, vi } from "vitest"
import type { ClusterClient } from "../../../../../projects/10-the-system/contract.ts"
import { LocalCluster } from "../scripts/local-cluster.ts"

/** In milliseconds. Even on a busy machine, only a cluster that is stuck takes this long. */
export const timeout = 120_000

export async function startCluster(): Promise<LocalCluster> {
  const servers = []
  for (const id of ["n1", "n2", "n3"]) servers.push({ id, raft: await freeAddress(), client: await freeAddress() })

  const folder = mkdtempSync(join(tmpdir(), "raft-"))
  const clusterFile = join(folder, "cluster.json")
  writeFileSync(clusterFile, JSON.stringify(servers))

  const cluster = new LocalCluster({ clusterFile, data: join(folder, "data") })
  onTestFinished(async () => {
    await cluster.killAll()
    rmSync(folder, { recursive: true })
  }, timeout)

  await cluster.startAll()
  return cluster
}

export function clientOf({ addresses }: LocalCluster): ClusterClient {
  const client = connectCluster({ addresses, timeoutMs: timeout })
  onTestFinished(() => client.close(), timeout)
  return client
}

/** Waits until there is a leader, and kills it. Returns its id, with which `cluster.start` brings it back. */
export async function killLeader(cluster: LocalCluster): Promise<string> {
  const leader = await vi.waitUntil(() => cluster.leader(), { timeout })
  await cluster.kill(leader)
  return leader
}

/** The system uses higher ports for outgoing connections, so it could take one of those while a server is down. */
let nextPort = randomInt(2_000, 6_000)

async function freeAddress(): Promise<string> {
  const port = nextPort++
  const probe = createServer().listen(port, "127.0.0.1")

  try {
    await once(probe, "listening")
  } catch {
    return await freeAddress()
  }

  await once(probe.close(), "close")
  return `127.0.0.1:${port}`
}
