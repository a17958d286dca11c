/** A cluster of project 10's or project 11's servers, as a store to measure. */
import { createConnection } from "node:net"
import { repliesIn } from "../../../lib/replies.ts"
import type { LocalCluster } from "../../../raft/cluster/local-cluster.ts"
import { encodeCommand } from "../../../raft/cluster/status.ts"
import type { Connection, Store } from "./store.ts"

export function toStore(name: string, cluster: LocalCluster): Store {
  return {
    name,
    pids: cluster.ids.flatMap((id) => cluster.pidOf(id) ?? []),
    async connect(count) {
      const port = cluster.port(await cluster.leader())
      return Array.from({ length: count }, () => connectTo(port))
    },
  }
}

function connectTo(port: number): Connection {
  const socket = createConnection(port, "127.0.0.1").setNoDelay().setEncoding("latin1")
  const received: AsyncIterator<string> = socket[Symbol.asyncIterator]()

  async function ask(...words: readonly string[]): Promise<void> {
    socket.write(encodeCommand(...words), "latin1")

    let reply = ""
    while (repliesIn(reply).length === 0) {
      const next = await received.next()
      if (next.done === true) throw new Error("the server has closed the connection")
      reply += next.value
    }
    if (reply.startsWith("-")) throw new Error(reply)
  }

  return {
    write: (key, value) => ask("SET", key, value),
    read: (key) => ask("GET", key),
    close: () => socket.destroy(),
  }
}
