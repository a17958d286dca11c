/** A helper for tests that start `workshop cluster`. */
import { freePort, isFree } from "../../lib/ports.ts"

/** `cluster` gives each server a port for clients, and one for Raft that is this much lower. */
const raftPortOffset = 1000

/** Finds a value for `cluster --port` with which no server needs a port that another test is using. */
export async function freeClusterPort(servers: number): Promise<number> {
  for (;;) {
    const first = await freePort()
    const clientPorts = Array.from({ length: servers }, (_, i) => first + i)
    const raftPorts = clientPorts.map((port) => port - raftPortOffset)

    const areFree = await Promise.all([...clientPorts, ...raftPorts].map(isFree))
    if (areFree.every(Boolean)) return first
  }
}
