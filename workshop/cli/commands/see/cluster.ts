/**
 * The command `workshop cluster`, which runs a student's servers as real processes, and reads commands to kill, pause
 * or partition them.
 */
import { join, relative } from "node:path"
import { createInterface } from "node:readline"
import { setTimeout as wait } from "node:timers/promises"
import { makeTempFolder } from "#host/temp-folders"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { filesIn, hashFiles, readFiles } from "../../../lib/files.ts"
import { projectFiles } from "../../../course/project-files.ts"
import { isFree } from "../../../lib/ports.ts"
import { parseStage, type Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { stateFolder } from "../../../lib/roots.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, dim, green, wrap } from "../../../lib/text/style.ts"
import { DataOrigin, switchData, withoutOperatorAdvice } from "../../../raft/cluster/student-data.ts"
import {
  LocalCluster,
  openProxies,
  serverNames,
  type Ports,
  type ServerState,
} from "../../../raft/cluster/local-cluster.ts"
import type { TcpProxy } from "../../../raft/cluster/tcp-proxy.ts"
import { findCode } from "../../../raft/loader/find-code.ts"
import { bundleServer } from "../../../test-runner/bundle/bundle.ts"
import { describeUnwritten, formatReplacedWork } from "../../../test-runner/compile/fallbacks.ts"
import type { CodeSource } from "../../../test-runner/compile/code-source.ts"
import type { CodeOwner } from "../../../course/whose.ts"
import { describeClusterPorts, portsOfCluster } from "./cluster-ports.ts"

interface ClusterOptions {
  readonly servers: number
  readonly port: number
  readonly project: string
  readonly subject: string
  readonly on: CodeOwner | undefined
  readonly fresh: boolean
}

const help = "kill, pause or partition <server|leader>   start <server>   heal   help   quit"

const pollIntervalMs = 250
const proxyIntervalMs = 25

/** `workshop cluster`: runs project 10 or 11 servers as processes on this machine, until `quit`. */
export async function cluster(options: ClusterOptions): Promise<void> {
  const { project, subject, on, fresh } = options
  const stage = parseStage(project)
  const source = findCode(subject, stage, on)

  await withCleanUp(async (after) => {
    const ports = await choosePorts(options)
    const folder = join(stateFolder, `cluster-${project}-${options.port}`) // so that no two clusters share it
    const bundle = makeTempFolder("program")
    const { server, fallbacks } = await bundleServer(stage, source, bundle)

    const origin = new DataOrigin(folder)
    const code = `${ports.length} servers of ${hashCode(server, bundle, stage, source)}`
    const aside = switchData(folder, code)
    if (fresh) origin.forget()

    const onLine = (id: string, line: string): void => {
      print(dim(`${id} ${withoutOperatorAdvice(line)}`))
    }
    const connections = await openProxies(serverNames(ports.length), ports)
    const local = new LocalCluster({ ports, server, folder, fresh, onLine, connections })
    after(() => local.close())
    // If its output is closed early, as by `head`, this process exits without cleaning up.
    process.once("exit", () => local.ids.forEach((id) => local.kill(id)))

    for (const warning of formatReplacedWork(fallbacks)) print(warning)
    print(bold(`Cluster · ${ports.length} servers from project ${project} · ${subject}${describeUnwritten(fallbacks)}`))
    print(dim(`connect with: npx workshop cli -p ${options.port}\n${help}`))
    if (aside !== undefined) print(wrap(describeAside(aside), 0))

    const stop = new AbortController()
    after(() => stop.abort())
    void refreshProxies([...connections.values()], stop.signal)

    local.heal()
    after(() => process.stdin.destroy()) // an open stdin would keep the process alive
    await Promise.race([watch(local, () => origin.write(code)), runCommands(local)])
  })
}

async function refreshProxies(proxies: readonly TcpProxy[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await Promise.all(proxies.map((proxy) => proxy.listenIfReachable()))
    await wait(proxyIntervalMs)
  }
}

const describeAside = (aside: string): string =>
  "The last cluster had other code or servers, or did not start, so this one does not use its data. " +
  `That is kept in ${relative(process.cwd(), aside)}`

/** Hashes the code that a server runs: the bundle or, for a program in another language, the project's files. */
function hashCode(server: readonly string[], bundle: string, stage: Stage, { sourceRoot }: CodeSource): string {
  const isBundled = server[0] === process.execPath
  return hashFiles(
    isBundled ? readFiles(filesIn(".", bundle), bundle) : readFiles(projectFiles(stage, sourceRoot), sourceRoot),
  )
}

/** Returns each server's ports, and checks that they are free. The ports for clients start at `--port`. */
async function choosePorts({ servers, port }: ClusterOptions): Promise<readonly Ports[]> {
  const ports = portsOfCluster(port, servers)

  for (const needed of ports.flatMap(({ client, raft }) => [client, raft])) {
    if (await isFree(needed)) continue

    const all = describeClusterPorts(port, servers)
    throw new UsageError(`port ${needed} is in use: choose another one with --port (the cluster needs ${all})`)
  }

  return ports
}

/**
 * Prints a server's state whenever it changes, until the cluster is closed.
 * @param onStarted  called once, when every server has responded. Before that, the data may be incomplete
 */
async function watch(local: LocalCluster, onStarted: () => void): Promise<void> {
  const last = new Map<string, string>()
  const starting = new Set(local.ids)

  for (;;) {
    for (const server of await local.inspect()) {
      if (server.status && starting.has(server.id)) {
        starting.delete(server.id)
        if (starting.size === 0) onStarted()
      }

      const state = describeState(server)
      if (state !== (last.get(server.id) ?? notResponding)) print(`${server.id}  port ${server.port}  ${state}`)
      last.set(server.id, state)
    }
    await wait(pollIntervalMs)
  }
}

/** The initial state of each server. */
const notResponding = "not responding"

function describeState({ id, health, status }: ServerState): string {
  if (health === "stopped") return "stopped. To run changed code, quit and start again (--fresh: without data)"
  if (health !== "running") return health
  if (!status) return notResponding

  const { role, currentTerm, leader } = status
  const state = `${role} in term ${currentTerm}`
  if (role === "leader") return green(state)
  return leader === null || leader === id ? state : `${state}, led by ${leader}`
}

/** Reads commands, one per line, until `quit`. */
async function runCommands(local: LocalCluster): Promise<void> {
  const partitioned = new Set<string>()

  function partition(id: string): void {
    partitioned.add(id)
    local.isolate([...partitioned])
    print(`${id}  port ${local.port(id)}  cut off from the other servers, but not from clients`)
  }

  for await (const line of createInterface({ input: process.stdin })) {
    const [name = "", target = ""] = line.trim().split(/\s+/)
    if (name === "quit") return

    if (name === "heal") {
      partitioned.clear()
      local.isolate([])
      local.heal()
    } else if (name === "kill" || name === "pause" || name === "start" || name === "partition") {
      const id = target === "leader" ? await local.currentLeader() : target
      if (id === undefined) print("there is currently no leader")
      else if (!local.ids.includes(id)) print(`${line.trim()}: unknown server; available: ${local.ids.join(", ")}`)
      else if (name === "partition") partition(id)
      else if (name !== "start" && !["running", "paused"].includes(local.healthOf(id))) print(`${id} is not running`)
      else local[name](id)
    } else {
      print(name === "" || name === "help" ? help : `unknown command ${name}; available: ${help}`)
    }
  }
}
