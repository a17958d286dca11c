import { once } from "node:events"
import { createServer, type Server } from "node:net"
import type { Address, ServerOptions } from "../../contract.ts"

/**
 * Checks that a server's two addresses are free, by listening on them for a moment. A server opens its disk before it
 * listens. Without this check, a first start that fails on a busy port would still mark the disk as used, and in
 * project 11 tie it to these addresses.
 * @throws Error if it cannot listen on one of the addresses
 */
export async function requireFreeAddresses({ cluster, id }: ServerOptions): Promise<void> {
  const own = cluster[id]
  if (!own) throw new Error(`${id} is not in the cluster`)

  const trials: Server[] = []
  try {
    for (const address of [own.raft, own.client]) trials.push(await listenOn(address, id))
  } finally {
    await Promise.all(trials.map((trial) => once(trial.close(), "close")))
  }
}

async function listenOn({ host, port }: Address, id: string): Promise<Server> {
  const server = createServer((socket) => socket.destroy())
  try {
    await once(server.listen(port, host), "listening")
    return server
  } catch (cause) {
    throw new Error(
      `cannot listen on ${host}:${String(port)}: ${String(cause)}. The data of ${id} is unchanged. ` +
        `Check that ${id} is not running already. Then free the address, or change it in every server's --cluster file`,
      { cause },
    )
  }
}
