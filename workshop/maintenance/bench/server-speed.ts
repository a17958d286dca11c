/** Benchmarks of the reference servers of projects 10 and 11, as real processes. */
import { execFile } from "node:child_process"
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { promisify } from "node:util"
import { makeTempFolder } from "#host/temp-folders"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { print } from "../../lib/text/output.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline, type Status } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleReference } from "../../raft/loader/find-code.ts"
import { stop } from "../soak/recipes.ts"

/**
 * Runs `redis-benchmark` against a local three-server cluster, first for project 10 and then for project 11. Then
 * measures, for each project, how a follower catches up after an absence.
 */
export async function measureServers(): Promise<void> {
  for (const project of [10, 11]) {
    await withCleanUp(async (after) => {
      const cluster = await startCluster(after, project)
      for (const clients of [1, 16, 64]) {
        const port = cluster.port(await cluster.leader())
        const lines = await runBenchmark(port, { clients, commands: "set,get", count: 500 * clients })
        for (const line of lines) print(`project ${project}, clients: ${clients}, ${line}`)
      }
    })
  }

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

interface Workload {
  readonly clients: number
  /** Such as `set,get`. */
  readonly commands: string
  /** How often each command is sent. */
  readonly count: number
}

/** Runs `redis-benchmark`, and returns a line with the rate of each command. */
async function runBenchmark(port: number, { clients, commands, count }: Workload): Promise<readonly string[]> {
  const options = { p: port, c: clients, t: commands, n: count, r: 1_000, d: 100 } // 1,000 keys, 100 bytes each
  const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, String(value)])

  const { stdout } = await promisify(execFile)("redis-benchmark", [...args, "-q"]).catch((cause: unknown) => {
    const isMissing = cause instanceof Error && "code" in cause && cause.code === "ENOENT"
    if (isMissing) throw new Error("redis-benchmark not found: install redis-tools", { cause })
    return { stdout: "" } // it exits at the first error reply
  })

  return stdout.match(/^\w+: .* requests per second.*$/gm) ?? ["interrupted by an election"]
}
