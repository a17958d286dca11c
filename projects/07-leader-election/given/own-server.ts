/** Provided: the types of your own server, and the program that starts it. */
import { createSocket, type Socket } from "node:dgram"
import { once } from "node:events"
import { mkdirSync, rmSync } from "node:fs"
import { join, relative } from "node:path"
import { createInterface } from "node:readline"
import { parseArgs } from "node:util"
import type { Clock } from "../../02-traffic-light/contract.ts"
import { realClock } from "../../02-traffic-light/given/clock.ts"
import type { ServerId } from "../../03-planning/contract.ts"

export interface ServerOptions {
  readonly id: ServerId
  /** Every server's UDP port on 127.0.0.1, including this one's. */
  readonly ports: Readonly<Record<ServerId, number>>
  /** A UDP socket that is already listening on this server's port. */
  readonly socket: Socket
  /** `clock.every(milliseconds, callback)` starts a repeating timer, and returns a function that stops it. */
  readonly clock: Clock
  /** A folder that exists, and that belongs to this server alone. */
  readonly folder: string
  /** Shows a line in this server's terminal. */
  readonly print: (line: string) => void
}

export interface Server {
  /** Called with each line that is typed into this server's terminal. */
  propose(command: string): void
}

/** What `own-server.ts` exports. */
export interface Exercise {
  /** Starts a server, which runs until it is killed. */
  readonly startServer: (options: ServerOptions) => Server
}

// ---- You can stop reading here. ----

const usage = "npx workshop run 7j --id n1 [--fresh] [--port 7001]; n2 and n3 take the next two ports"

const ids = ["n1", "n2", "n3"]

/**
 * The maximum size of a command, as JSON. A message may carry 100 commands, and macOS limits a datagram to 9,216 bytes
 * by default. A larger datagram would be lost on every retry, and the follower would never catch up.
 */
const maxCommandBytes = 60

/** `npx workshop run 7j`: gives a server a real socket, clock and folder, and the lines that are typed. */
export async function runServer(startServer: Exercise["startServer"]): Promise<void> {
  if (process.argv.includes("--help") || process.argv.includes("-h")) {
    console.log(`usage: ${usage}`)
    return
  }

  const { id, firstPort, isFresh } = readOptions()
  const ports = Object.fromEntries(ids.map((server, i) => [server, firstPort + i]))

  // The port comes first, so that a second start with the same id stops before it touches a running server's files.
  const socket = await listen(id, ports[id])

  const folder = join(import.meta.dirname, "../../../.workshop/own-server", id)
  if (isFresh) rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })

  console.log(`# ${id} saves in ${relative(".", folder)}. Type a command, or kill it with Ctrl-C.`)
  const server = startOrExit(() => startServer({ id, ports, socket, clock: realClock(), folder, print: console.log }))

  createInterface({ input: process.stdin }).on("line", (line) => {
    const isTooLong = Buffer.byteLength(JSON.stringify(line)) > maxCommandBytes
    if (isTooLong) console.log(`# not proposed: a command may have ${String(maxCommandBytes)} bytes as JSON`)
    else if (line !== "") server.propose(line)
  })
}

function readOptions(): { id: ServerId; firstPort: number; isFresh: boolean } {
  try {
    const options = { id: { type: "string" }, port: { type: "string" }, fresh: { type: "boolean" } } as const
    const { id = "", port = "7001", fresh = false } = parseArgs({ options }).values

    const firstPort = Number(port)
    const isPort = Number.isInteger(firstPort) && firstPort >= 1 && firstPort <= 65_000
    if (!isPort) throw new Error(`--port ${port}: expected the port of n1, from 1 to 65000`)
    if (!ids.includes(id)) throw new Error("expected --id with n1, n2 or n3")

    return { id, firstPort, isFresh: fresh }
  } catch (error) {
    return exitWithAdvice(`${error instanceof Error ? error.message : String(error)}; usage: ${usage}`)
  }
}

function exitWithAdvice(message: string): never {
  console.error(message)
  process.exit(2)
}

async function listen(id: ServerId, port: number | undefined): Promise<Socket> {
  const socket = createSocket("udp4").bind(port, "127.0.0.1")

  try {
    await once(socket, "listening")
    return socket
  } catch {
    return exitWithAdvice(
      `cannot listen on UDP port ${String(port)}. Is ${id} running in another terminal? If not, give all three servers another --port`,
    )
  }
}

/**
 * Starts the server, or prints the error and exits. The exit is explicit because a server that fails as it starts may
 * have left a timer running.
 */
function startOrExit(start: () => Server): Server {
  try {
    return start()
  } catch (error) {
    if (error instanceof Error && error.name === "NotImplemented") {
      console.error(`${error.message}. To begin: npx workshop start 7j`)
    } else {
      console.error(error)
      console.error(
        "If an earlier version of your code wrote its files, restart all servers with --fresh, which deletes them.",
      )
    }
    process.exit(1)
  }
}
