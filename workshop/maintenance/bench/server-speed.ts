import { execFile } from "node:child_process"
import { join } from "node:path"
import { promisify } from "node:util"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { print } from "../../lib/text/output.ts"
import { makeTree } from "../../lib/trees.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline, type Status } from "../../raft/cluster/status.ts"
import { until } from "../../raft/cluster/violation.ts"
import { bundleReference } from "../../raft/link/find-code.ts"

/** Runs `redis-benchmark` against a local three-server cluster, first for project 10 and then for project 11. */
export async function measureServers(): Promise<void> {
  for (const project of [10, 11])
    await withCleanUp(async (after) => {
      const cluster = await startCluster(after, project)
      for (const clients of [1, 16, 64]) {
        const lines = await load(cluster.port(await cluster.leader()), clients, "set,get", 500 * clients)
        for (const line of lines) print(`project ${project}, clients: ${clients}, ${line}`)
      }
    })
}

/** Measures what a large state costs project 11 under load: a follower needs a snapshot of over 20 MB, and more are written meanwhile. */
export async function measureSnapshots(): Promise<void> {
  await withCleanUp(async (after) => {
    const cluster = await startCluster(after, 11)
    const leader = await cluster.leader()
    const [port, follower = ""] = [cluster.port(leader), ...cluster.ids.filter((id) => id !== leader)] as const
    const statusOf = (id: string): Promise<Status> =>
      until(`${id}'s status`, async () => (await cluster.inspect([id]))[0]?.status)
    const { currentTerm } = await statusOf(leader)
    cluster.kill(follower)
    await fill(port, 42_000, 500)
    await load(port, 64, "set", 50_000) // a log is compacted after 20,000 entries at the latest, so the snapshot has every key

    const [start, { commitIndex }] = [performance.now(), await statusOf(leader)]
    const catchUp = async (): Promise<void> => {
      cluster.start(follower)
      await until(`${follower} to catch up`, async () => (await statusOf(follower)).lastApplied >= commitIndex || null)
      print(`snapshots: a follower has 21 MB of values after ${((performance.now() - start) / 1000).toFixed(1)} s`)
    }
    const [lines] = await Promise.all([load(port, 64, "set", 150_000), catchUp()])
    for (const line of lines) print(`snapshots: meanwhile, clients: 64, ${line}`)
    print(`snapshots: elections: ${(await statusOf(leader)).currentTerm - currentTerm}`)
  })
}

async function startCluster(after: After, project: number): Promise<LocalCluster> {
  const folder = makeTree("bench")
  const server = await bundleReference(project, undefined, join(folder, "program"))
  const cluster = await LocalCluster.open(after, server, join(folder, "data"))
  cluster.heal()
  return cluster
}

/** Writes that many different keys, each with a value of `bytes` bytes. */
async function fill(port: number, keys: number, bytes: number): Promise<void> {
  for (let first = 0; first < keys; first += 500) {
    const commands = Array.from({ length: 500 }, (_, i) => ["SET", `large:${first + i}`, "x".repeat(bytes)])
    const refusal = (await pipeline(port, commands)).find((reply) => reply !== "+OK\r\n")
    if (refusal !== undefined) throw new Error(`cannot fill the store: ${refusal}`)
  }
}

/** @param commands  such as `set,get`; each is sent `count` times. @returns a line for each, with its rate */
async function load(port: number, clients: number, commands: string, count: number): Promise<readonly string[]> {
  const options = { p: port, c: clients, t: commands, n: count, r: 1_000, d: 100 } // 1,000 keys, 100 bytes each
  const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, String(value)])
  const { stdout } = await promisify(execFile)("redis-benchmark", [...args, "-q"]).catch((cause: unknown) => {
    const isMissing = cause instanceof Error && "code" in cause && cause.code === "ENOENT"
    if (isMissing) throw new Error("redis-benchmark not found: install redis-tools", { cause })
    return { stdout: "" } // it exits at the first error reply
  })
  return stdout.match(/^\w+: .* requests per second.*$/gm) ?? ["interrupted by an election"]
}
