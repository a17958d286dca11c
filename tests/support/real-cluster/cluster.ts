/** `TestCluster`, which runs real servers in the test's own process, and helpers for tests that use real sockets. */
import { existsSync, mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { awaiting, type After } from "#suite"
import type { Address, Cluster, RaftServer, ServerOptions, Timing } from "../../../projects/10-the-system/contract.ts"
import { clusterOf } from "../sockets/peers.ts"
import { servers } from "../raft/build.ts"
import { Wire } from "../sockets/wire.ts"

/**
 * The folder in which temp folders are created. It is in memory (/dev/shm) if possible: saves are faster there than on
 * disk, and files still outlive the process that wrote them. If TMPDIR is set, that is used instead, because it may be
 * the only writable folder.
 */
const parent = process.env.TMPDIR === undefined && existsSync("/dev/shm") ? "/dev/shm" : tmpdir()

/** Creates a folder that is removed after the test. */
export function tempFolder(after: After): string {
  const path = mkdtempSync(join(parent, "system-"))
  after(() => {
    rmSync(path, { recursive: true, force: true })
  })
  return path
}

/** Addresses for `count` servers on this machine, on free ports. */
export const freeAddresses = (count: number): Promise<Cluster> => clusterOf(...servers(count))

/** Calls `probe` until it returns a value other than undefined. Fails if the test times out first. */
export async function pollFor<T>(awaited: string, probe: () => Promise<T | undefined> | T | undefined): Promise<T> {
  const waiting = async (): Promise<T> => {
    for (;;) {
      const seen = await probe()
      if (seen !== undefined) return seen
      await wait(25)
    }
  }
  return await awaiting(awaited, waiting())
}

/** Calls `condition` until it is true. Fails if the test times out first. */
export async function pollUntil(awaited: string, condition: () => Promise<boolean> | boolean): Promise<void> {
  await pollFor(awaited, async () => ((await condition()) ? true : undefined))
}

/** Starts one server in this process. */
export type StartServer = (options: ServerOptions) => Promise<Pick<RaftServer, "close">>

/** Timeouts long enough that delays on a busy machine are not mistaken for a dead leader. */
export const relaxedTiming: Partial<Timing> = { heartbeat: 40, election: [250, 500], timeoutMs: 30_000 }

export interface ClusterOptions {
  /** Default: 3. */
  readonly servers?: number
  readonly timing?: Partial<Timing>
}

/**
 * A cluster of real servers in this process. Unlike the simulated clusters, it has real sockets and timers, so it tests
 * the code that connects a replica to them. A test cannot choose the order of events in it.
 */
export class TestCluster {
  readonly cluster: Cluster
  readonly data: string
  readonly timing: Partial<Timing>
  readonly #startServer: StartServer
  readonly #running = new Map<string, Awaited<ReturnType<StartServer>>>()
  readonly #everStarted = new Set<string>()
  readonly #after: After

  static async start(
    after: After,
    { servers: count = 3, timing = relaxedTiming }: ClusterOptions,
    startServer: StartServer,
  ): Promise<TestCluster> {
    const testCluster = new TestCluster(await freeAddresses(count), tempFolder(after), timing, after, startServer)
    for (const id of Object.keys(testCluster.cluster)) await testCluster.start(id)
    return testCluster
  }

  private constructor(cluster: Cluster, data: string, timing: Partial<Timing>, after: After, startServer: StartServer) {
    this.cluster = cluster
    this.data = data
    this.timing = timing
    this.#after = after
    this.#startServer = startServer
    after(() => this.stopAll())
  }

  get runningIds(): readonly string[] {
    return [...this.#running.keys()].toSorted()
  }

  /** @param extraOptions  additional options, for servers that accept them */
  async start(id: string, extraOptions: object = {}): Promise<void> {
    const { cluster, data, timing } = this
    const isNew = !this.#everStarted.has(id)
    this.#everStarted.add(id)

    const starting = this.#startServer({ cluster, id, data, timing, isNew, ...extraOptions })
    this.#running.set(id, await awaiting(`startServer for ${id}`, starting))
  }

  async stop(id: string): Promise<void> {
    const server = this.#running.get(id)
    this.#running.delete(id)
    await awaiting(`${id} to close`, Promise.resolve(server?.close()))
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.runningIds.map((id) => this.stop(id)))
  }

  /** The servers' client addresses. */
  get addresses(): readonly Address[] {
    return Object.values(this.cluster).map(({ client }) => client)
  }

  port(id: string): number {
    return this.cluster[id]?.client.port ?? 0
  }

  async connect(id: string): Promise<Wire> {
    return await Wire.open(this.port(id), this.#after)
  }

  /** Returns a server's reply to a RAFT command. */
  async console(id: string, ...words: readonly string[]): Promise<string> {
    const wire = await this.connect(id)
    const reply = await wire.command("RAFT", ...words)
    wire.socket.destroy()

    const isBulkString = reply.startsWith("$")
    return isBulkString ? reply.slice(reply.indexOf("\r\n") + 2, -2) : reply
  }

  /** Waits until a server is serving requests, and returns its id. */
  async leader(): Promise<string> {
    return await pollFor("a server that serves requests", async () => {
      for (const id of this.runningIds) {
        const wire = await this.connect(id)
        const reply = await wire.command("GET", "no-such-key")
        wire.socket.destroy()
        if (reply === "$-1\r\n") return id
      }
      return undefined
    })
  }

  async follower(): Promise<string> {
    const leader = await this.leader()
    const other = this.runningIds.find((id) => id !== leader)
    if (other === undefined) throw new Error("a single-server cluster has no follower")
    return other
  }
}
