/** What the benchmark needs from a key-value store of three servers, and the load that it puts on one. */
import { processesFrom } from "../../../test-runner/timeouts/processes.ts"

export interface Store {
  readonly name: string
  readonly pids: readonly number[]
  /** Finds the leader, and opens this many connections to it. */
  connect(count: number): Promise<readonly Connection[]>
}

/** It has one request in flight at a time. A request that fails throws. */
export interface Connection {
  write(key: string, value: string): Promise<void>
  /** A linearizable read. */
  read(key: string): Promise<void>
  close(): void
}

export interface Load {
  readonly operation: "write" | "read"
  readonly clients: number
  /** The operations of all clients together. */
  readonly count: number
}

export interface Speed {
  readonly perSecond: number
  /** The CPU time of all three servers for one operation, in milliseconds. */
  readonly cpuMs: number
  /** The same for this process, which runs the clients on the servers' cores. */
  readonly clientCpuMs: number
}

const keys = 1_000
const value = "x".repeat(100)
const maxAttempts = 10

/** Measures a load. If a request fails, as it does in an election, the measurement starts again. */
export async function measure(store: Store, load: Load): Promise<Speed> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await measureOnce(store, load)
    } catch (cause) {
      if (attempt === maxAttempts) throw new Error(`${store.name} failed ${maxAttempts} times in a row`, { cause })
    }
  }
}

async function measureOnce(store: Store, { operation, clients, count }: Load): Promise<Speed> {
  const connections = await store.connect(clients)
  let sent = 0

  async function runClient(connection: Connection): Promise<void> {
    while (sent < count) {
      const key = `key:${sent % keys}`
      sent++
      await (operation === "write" ? connection.write(key, value) : connection.read(key))
    }
  }

  try {
    await Promise.all(connections.map((connection) => connection.read("key:0"))) // connecting is not measured

    const cpuBefore = await cpuMsOf(store)
    const clientBefore = process.cpuUsage()
    const start = performance.now()
    await Promise.all(connections.map(runClient))

    const seconds = (performance.now() - start) / 1000
    const { user, system } = process.cpuUsage(clientBefore)
    const cpuMs = (await cpuMsOf(store)) - cpuBefore
    return { perSecond: count / seconds, cpuMs: cpuMs / count, clientCpuMs: (user + system) / 1000 / count }
  } finally {
    for (const connection of connections) connection.close()
  }
}

async function cpuMsOf({ pids }: Store): Promise<number> {
  const servers = await Promise.all(pids.map(processesFrom))
  return servers.reduce((sum, processes) => sum + (processes?.[0]?.cpu ?? Number.NaN), 0)
}
