/** Starts the server and the client under test, and provides the suite's own counterparts to both. */
import type { Socket } from "node:net"
import type { After } from "#suite"
import type { Client, Server } from "../../../projects/01-kv-server/contract.ts"
import { project } from "./project.ts"
import { listen } from "../../support/sockets/sockets.ts"

/** Starts the server under test on a free port; it is closed when the test ends. */
export async function startServer(after: After): Promise<Server> {
  const server = await project.startServer({ port: 0 })
  after(() => server.close())
  return server
}

/** Connects the client under test; it is closed when the test ends. */
export async function connect(port: number, after: After): Promise<Client> {
  const client = await project.connect({ port })
  after(() => client.close())
  return client
}

/** A fake server for testing the client. It records what it receives and passes it to `onData`. */
interface FakeServer {
  readonly port: number
  /** Everything the server has received so far, on all connections. */
  readonly received: () => string
  /** The number of connections so far. */
  readonly connections: () => number
  /** Whether all connections have ended. */
  readonly areAllClosed: () => boolean
  close(): Promise<void>
}

export async function fakeServer(
  after: After,
  onData: (socket: Socket, data: string) => void,
  port = 0,
): Promise<FakeServer> {
  let received = ""
  const listener = await listen(after, port, (socket) => {
    socket.on("data", (data: Buffer) => {
      received += data.toString("latin1")
      onData(socket, data.toString("latin1"))
    })
  })

  return {
    port: listener.port,
    received: () => received,
    connections: () => listener.sockets.length,
    areAllClosed: () => listener.sockets.every(({ closed }) => closed),
    close: listener.close,
  }
}
