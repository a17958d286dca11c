import type {
  ConsoleCommand,
  ConsoleCommands,
  NetCommands,
  PeerStatus,
  Ping,
  PingOptions,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import { formatAddress } from "./addresses.ts"

/** Optional, rules 33 to 37. */
export function netCommands({ id, net, timeoutMs = 1000 }: PingOptions): NetCommands {
  /** Pings waiting for a Pong, keyed by nonce. */
  const waiting = new Map<number, { readonly server: ServerId; readonly answered: () => void }>()
  // Start with a random nonce, so that a late Pong meant for an earlier process with this id does not count as a reply.
  let nonce = Math.floor(Math.random() * 2 ** 40)

  const isAlive = (server: ServerId): Promise<boolean> =>
    new Promise((resolve) => {
      const mine = nonce++
      const done = (alive: boolean) => {
        clearTimeout(timer)
        waiting.delete(mine)
        resolve(alive)
      }

      const timer = setTimeout(done, timeoutMs, false)
      waiting.set(mine, {
        server,
        answered: () => {
          done(true)
        },
      })
      net.send({ type: "Ping", from: id, to: server, nonce: mine })
    })

  const ping: ConsoleCommand = {
    usage: "ping <server>",
    help: "check whether a server responds and how long it takes",
    run: async ([server]) => {
      const peers = net.peers().map((peer) => peer.id)
      const choices = peers.length === 0 ? "there are no other servers" : `other servers: ${peers.join(", ")}`
      if (server === undefined) return `ping needs a server; ${choices}`
      if (server === id) return `${id} is this server; ${choices}`
      if (!peers.includes(server)) return `unknown server ${server}; ${choices}`

      const start = performance.now()
      if (!(await isAlive(server))) return `${server} does not answer (waited ${String(timeoutMs / 1000)} s)`
      return `${server} is alive (${(performance.now() - start).toFixed(1)} ms)`
    },
  }

  const peers: ConsoleCommand = {
    usage: "peers",
    help: "list the other servers: address, connection status, queued and dropped messages",
    run: () => columns(net.peers().map(toCells)) || "there are no other servers",
  }

  return {
    commands: { ping, peers },
    onPing: ({ type, from, nonce }: Ping) => {
      if (type === "Ping") {
        net.send({ type: "Pong", from: id, to: from, nonce })
        return
      }

      // A Pong that is late, duplicated or from the wrong server does not match any pending ping.
      const waiter = waiting.get(nonce)
      if (waiter?.server === from) waiter.answered()
    },
  }
}

/** Optional, rules 38 to 41. */
export async function runLine(commands: ConsoleCommands, line: string): Promise<string> {
  const [name = "", ...args] = line.trim().split(/\s+/)
  if (name === "") return ""

  // Use `hasOwn`, because every object inherits `constructor`, which is not a command.
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined
  if (command === undefined) {
    if (name === "help") return help(commands)
    return `unknown command ${name}; available: ${[...Object.keys(commands), "help"].join(", ")}`
  }

  try {
    return await command.run(args)
  } catch (error) {
    return error instanceof Error ? error.message || error.name : String(error)
  }
}

function help(commands: ConsoleCommands): string {
  const own = { usage: "help", help: "show this list" }
  return columns([...Object.values(commands), own].map((command) => [command.usage, command.help]))
}

function toCells({ id, address, connected, queued, dropped }: PeerStatus): readonly string[] {
  return [
    id,
    formatAddress(address),
    connected ? "connected" : "not connected",
    `queued ${String(queued)}`,
    `dropped ${String(dropped)}`,
  ]
}

/** Arranges rows of cells in columns, each as wide as its widest cell. */
function columns(lines: readonly (readonly string[])[]): string {
  const width = (column: number) => Math.max(...lines.map((cells) => cells[column]?.length ?? 0))
  const pad = (cells: readonly string[]) => cells.map((cell, column) => cell.padEnd(width(column)))
  return lines.map((cells) => pad(cells).join("  ").trimEnd()).join("\n")
}
