/**
 * Finds free TCP ports. Some time passes between finding a port and listening on it, so each process searches a range
 * of 100 ports that no other process of ours uses meanwhile.
 */
import { once } from "node:events"
import { createServer, type Server } from "node:net"

const portsPerRange = 100

/**
 * The first port of each range. The ranges end at 32,000, below the ports that the system uses for outgoing
 * connections. They fill only the odd thousands, since `workshop cluster` also needs the ports 1,000 below its own.
 */
const rangeStarts = Array.from({ length: 220 }, (_, i) => 10_000 + i * portsPerRange).filter(
  (start) => Math.floor(start / 1_000) % 2 === 1,
)

let ownRange: Promise<number> | undefined
let attempts = 0

/** Returns a port in this process's range on which nothing is listening. */
export async function freePort(): Promise<number> {
  ownRange ??= claimRange()
  const firstUsable = (await ownRange) + 1

  for (;;) {
    const port = firstUsable + (attempts % (portsPerRange - 1))
    attempts++
    if (await isFree(port)) return port
  }
}

/**
 * Claims a range by listening on its first port until the process ends, and returns that port. If all ranges are taken,
 * the process has to share one.
 */
async function claimRange(): Promise<number> {
  const startOf = (offset: number): number => rangeStarts[(process.pid + offset) % rangeStarts.length] ?? 0

  for (let offset = 0; offset < rangeStarts.length; offset++) {
    const claim = await listenOn(startOf(offset))
    if (!claim) continue

    claim.on("connection", (socket) => socket.destroy()).unref()
    return startOf(offset)
  }
  return startOf(0)
}

export async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port)
  if (server) await once(server.close(), "close")
  return server !== undefined
}

/** Returns `undefined` if the port is in use. */
async function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, "127.0.0.1")
  try {
    await once(server, "listening")
    return server
  } catch {
    return undefined
  }
}
