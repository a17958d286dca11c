/** Provided: runs a cluster's servers as processes on this machine, for `npm start` and for tests. */
import { connect } from "#01-kv-server"
import { parseCluster, type Cluster, type ServerId } from "#03-planning"
import { spawn, type ChildProcess } from "node:child_process"
import { once } from "node:events"
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { createInterface } from "node:readline"
import * as z from "zod"
import { toBytes, toText } from "../../../../../projects/01-kv-server/given/format-reply.ts"
import type { Address } from "../../../../../projects/10-the-system/contract.ts"

const root = join(import.meta.dirname, "..")
const serverProgram = "projects/10-the-system/given/server.ts"

const statusSchema = z.object({ id: z.string(), role: z.string(), currentTerm: z.number(), commitIndex: z.number() })
export type Status = z.infer<typeof statusSchema>

export interface LocalClusterOptions {
  /** The JSON file that lists the servers and their addresses. */
  readonly clusterFile?: string
  /** The folder in which the servers store their data. */
  readonly data?: string
  /** Called for each line that a server prints. */
  readonly onLine?: (id: ServerId, line: string) => void
}

export class LocalCluster {
  readonly ids: readonly ServerId[]
  /** The addresses to which clients connect. */
  readonly addresses: readonly Address[]
  readonly #cluster: Cluster
  readonly #options: Required<LocalClusterOptions>
  readonly #running = new Map<ServerId, ChildProcess>()

  constructor({
    clusterFile = join(root, "projects/03-planning/given/cluster.json"),
    data = join(root, "data"),
    onLine = () => undefined,
  }: LocalClusterOptions = {}) {
    this.#options = { clusterFile, data, onLine }
    this.#cluster = parseCluster(JSON.parse(readFileSync(clusterFile, "utf8")))
    this.ids = Object.keys(this.#cluster)
    this.addresses = Object.values(this.#cluster).map(({ client }) => client)
  }

  /**
   * Starts every server that is not running, and waits until each is listening or has exited.
   * @throws Error if one has exited, as `start` does. The others keep running
   */
  async startAll(): Promise<void> {
    // Only a whole cluster is ever new. A server that has lost its data must not rejoin, since it could vote twice.
    const { data } = this.#options
    const isNew = !existsSync(data) || readdirSync(data).length === 0

    const starts = this.ids.map((id) => this.start(id, isNew ? ["--new"] : []))
    await Promise.allSettled(starts)
    await Promise.all(starts)
  }

  isRunning(id: ServerId): boolean {
    return this.#running.has(id)
  }

  /** @throws Error if the server exits before it is listening. The error's `cause` is what the server printed */
  async start(id: ServerId, flags: readonly string[] = []): Promise<void> {
    if (this.#running.has(id)) return

    const { clusterFile, data, onLine } = this.#options
    const args = ["--import", "tsx", serverProgram, "--id", id, "--cluster", clusterFile, "--data", data, ...flags]
    const server = spawn(process.execPath, args, { cwd: root })
    this.#running.set(id, server)
    server.once("exit", () => this.#running.delete(id))

    let errors = ""
    server.stderr.on("data", (chunk) => (errors += String(chunk)))
    createInterface({ input: server.stderr }).on("line", (line) => onLine(id, line))

    await new Promise<void>((resolve, reject) => {
      server.once("close", () => reject(new Error(`${id} did not start`, { cause: errors })))
      createInterface({ input: server.stdout }).on("line", (line) => {
        onLine(id, line)
        if (line.endsWith(`${id} is ready`)) resolve()
      })
    })
  }

  /** Kills a server as `kill -9` does, so that it has no chance to save anything. */
  async kill(id: ServerId): Promise<void> {
    const server = this.#running.get(id)
    if (!server) return

    server.kill("SIGKILL")
    await once(server, "exit")
  }

  async killAll(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.kill(id)))
  }

  /** Sends a command to one server's console. Returns `undefined` if that server cannot be reached. */
  async console(id: ServerId, words: readonly string[]): Promise<string | undefined> {
    const address = this.#cluster[id]?.client
    const client = address && (await connect(address).catch(() => undefined))
    if (!client) return undefined

    const reply = await client.command("RAFT", ...words.map(toBytes)).catch(() => undefined)
    await client.close()
    return reply?.type === "bulk" ? toText(reply.value) : undefined
  }

  async status(id: ServerId): Promise<Status | undefined> {
    const json = await this.console(id, ["status"])
    return json === undefined ? undefined : statusSchema.parse(JSON.parse(json))
  }

  /** The leader with the highest term, or `undefined` if no server is a leader at the moment. */
  async leader(): Promise<ServerId | undefined> {
    const all = await Promise.all(this.ids.map((id) => this.status(id)))
    const leaders = all.flatMap((status) => (status?.role === "leader" ? [status] : []))
    return leaders.toSorted((a, b) => a.currentTerm - b.currentTerm).at(-1)?.id
  }
}
