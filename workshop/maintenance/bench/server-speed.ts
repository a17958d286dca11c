/** Benchmarks of the reference servers of projects 10 and 11, as real processes. */
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { makeTempFolder } from "#host/temp-folders"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { print } from "../../lib/text/output.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline, type Status } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleReference } from "../../raft/loader/find-code.ts"
import { stop } from "../soak/recipes.ts"
import { compareStores } from "./stores/compare.ts"
import { startEtcd } from "./stores/etcd.ts"
import { toStore } from "./stores/ours.ts"
import type { Store } from "./stores/store.ts"

/**
 * Measures a local three-server cluster of project 10, of project 11, and of etcd if that is installed. Then measures,
 * for each project, how a follower catches up after an absence.
 */
export async function measureServers(): Promise<void> {
  await withCleanUp(async (after) => {
    const ours: Store[] = []
    for (const project of [10, 11]) ours.push(toStore(`project ${project}`, await startCluster(after, project)))

    const etcd = await startEtcd(after)
    if (!etcd) print("etcd is not installed, so there is no comparison with it")
    await compareStores(ours, etcd)
  })

  for (const project of [10, 11]) await withCleanUp((after) => measureReturn(after, project))
}

/** Measures what it costs to bring a follower up to date that was away while 2 MB were written. */
async function measureReturn(after: After, project: number): Promise<void> {
  const cluster = await startCluster(after, project, { isWatched: true })
  const received = countBytes(cluster)
  const leader = await cluster.leader()
  const follower = cluster.ids.find((id) => id !== leader) ?? ""

  cluster.pause(follower)
  cluster.isolate([follower])
  await fill(cluster.port(leader), { keys: 500, bytes: 4_000 })
  await wait(1_000) // the entries that wait for a connection are lost too

  cluster.isolate([])
  await wait(5_000) // heartbeats pile up, and the follower will refuse each
  cluster.start(follower)
  await catchUp(cluster, follower, leader)

  // Copies may still be in flight. A later write arrives behind them.
  const current = await cluster.leader()
  await pipeline(cluster.port(current), [["SET", "last", "1"]])
  await catchUp(cluster, follower, current)

  await stop(cluster, leader)
  const peak = 1_024 * Number(/maxRSS (\d+)/.exec(cluster.linesOf(leader).join())?.[1])
  const sent = received.get(follower) ?? 0
  print(
    `project ${project}, a follower misses 2 MB and 6 s: sent to it: ${formatMB(sent)}, the leader's peak memory: ${formatMB(peak)}`,
  )
}

const formatMB = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`

/** Keeps count of the bytes that each server is sent. Call it before the servers connect. */
function countBytes(cluster: LocalCluster): ReadonlyMap<string, number> {
  const received = new Map<string, number>()
  for (const to of cluster.ids) {
    for (const from of cluster.ids.filter((id) => id !== to)) {
      cluster.connection(from, to).onData = ({ length }) => received.set(to, (received.get(to) ?? 0) + length)
    }
  }
  return received
}

function statusOf(cluster: LocalCluster, id: string): Promise<Status> {
  return pollUntil(`${id}'s status`, async () => (await cluster.inspect([id]))[0]?.status)
}

/** Waits until a follower has applied what the leader has committed now. */
async function catchUp(cluster: LocalCluster, follower: string, leader: string): Promise<void> {
  const { commitIndex } = await statusOf(cluster, leader)
  await pollUntil(
    `${follower} to catch up`,
    async () => (await statusOf(cluster, follower)).lastApplied >= commitIndex || null,
  )
}

/** Makes Node print its peak memory, in KiB, when it exits. Unlike `ps` or `/proc`, this works on every system. */
const printPeak =
  "--import=data:text/javascript,process.on('exit',()=>console.log('maxRSS '+process.resourceUsage().maxRSS))"

/**
 * Starts a cluster of a project's reference servers.
 * @param isWatched  whether bytes and memory can be measured, which is slower
 */
async function startCluster(after: After, project: number, { isWatched = false } = {}): Promise<LocalCluster> {
  const folder = makeTempFolder("bench")
  const server = await bundleReference(project, undefined, join(folder, "program"))
  const command = isWatched ? server.toSpliced(1, 0, printPeak) : server

  const cluster = await LocalCluster.open(after, command, join(folder, "data"), { canBePartitioned: isWatched })
  cluster.heal()
  return cluster
}

const keysPerPipeline = 500

/** Writes `keys` different keys, each with a value of `bytes` bytes. */
async function fill(port: number, { keys, bytes }: { readonly keys: number; readonly bytes: number }): Promise<void> {
  for (let first = 0; first < keys; first += keysPerPipeline) {
    const commands = Array.from({ length: keysPerPipeline }, (_, i) => ["SET", `large:${first + i}`, "x".repeat(bytes)])
    const replies = await pipeline(port, commands)
    const refusal = replies.find((reply) => reply !== "+OK\r\n")
    if (refusal !== undefined) throw new Error(`cannot fill the store: ${refusal}`)
  }
}
