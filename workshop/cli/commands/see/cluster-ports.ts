/** The ports that `workshop cluster` takes. They are in a file of their own, so that `--help` can name them cheaply. */
import type { Ports } from "../../../raft/cluster/local-cluster.ts"

/** How far a server's port for other servers is below its port for clients. */
export const raftPortOffset = 1_000

/** Returns each server's ports. `first` is the first server's port for clients. */
export function portsOfCluster(first: number, servers: number): readonly Ports[] {
  return Array.from({ length: servers }, (_, i) => ({ client: first + i, raft: first + i - raftPortOffset }))
}

export function describeClusterPorts(first: number, servers: number): string {
  const range = (start: number): string => (servers === 1 ? `${start}` : `${start} to ${start + servers - 1}`)
  return `${range(first)} for clients, and ${range(first - raftPortOffset)} for Raft`
}
