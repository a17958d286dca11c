/**
 * Finds free TCP ports. Each process searches its own range of 100 ports, so that processes that run at the same time
 * rarely choose the same port. The 220 ranges end at 32,000, below the ports that the system uses for outgoing
 * connections.
 */
import { once } from "node:events"
import { createServer } from "node:net"

const lowestPort = 10_000
const portsPerRange = 100
const rangeCount = 220

let attempts = 0

/** Returns a port in this process's range on which nothing is listening. */
export async function freePort(): Promise<number> {
  const rangeStart = lowestPort + (process.pid % rangeCount) * portsPerRange
  for (;;) {
    const port = rangeStart + (attempts % portsPerRange)
    attempts++
    if (await isFree(port)) return port
  }
}

export async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, "127.0.0.1")
  try {
    await once(server, "listening")
  } catch {
    return false
  }

  await once(server.close(), "close")
  return true
}
