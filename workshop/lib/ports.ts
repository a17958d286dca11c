import { once } from "node:events"
import { createServer } from "node:net"

let last = 0

/** Finds a free port. Each process has its own range, below the ports that the system uses for outgoing connections. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = 10_000 + (process.pid % 220) * 100 + (last++ % 100)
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
