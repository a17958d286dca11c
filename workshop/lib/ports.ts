import { once } from "node:events"
import { createServer } from "node:net"

const lowestPort = 10_000
const portsPerRange = 100
const rangeCount = 220

let attempts = 0

/** Finds a free port. Each process has its own range, below the ports that the system uses for outgoing connections. */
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
