/**
 * Socket helpers shared with later suites. They do not use the code under test, and each socket is closed when the
 * test ends.
 */
import { once } from "node:events"
import { createConnection, createServer, type AddressInfo, type Socket } from "node:net"
import { awaiting, fail, type After } from "#suite"

export async function openSocket(after: After, port: number): Promise<Socket> {
  const socket = createConnection({ port, host: "127.0.0.1", noDelay: true })
  after(() => socket.destroy())

  const refused = (error: unknown) =>
    fail("wrong-result", `nothing accepts connections on 127.0.0.1, port ${port} (${String(error)})`)
  await awaiting("the server to accept a connection", once(socket, "connect").catch(refused))
  return socket.on("error", () => undefined)
}

/** Opens a connection whose two directions end separately. */
export function openHalfClosable(after: After, port: number, host = "127.0.0.1"): Socket {
  const socket = createConnection({ port, host, allowHalfOpen: true }).on("error", () => undefined)
  after(() => socket.destroy())
  return socket
}

/** Resolves when the server has ended its side of the connection, or has reset it. */
export function waitForEnd(socket: Socket): Promise<unknown> {
  const ended = new Promise((resolve) => socket.on("end", resolve).on("close", resolve))
  return awaiting("the server to end the connection", ended)
}

export interface Listener {
  readonly port: number
  /** All connections so far, including closed ones. */
  readonly sockets: readonly Socket[]
  /** Ends all connections and stops listening, as if the process had died. */
  readonly close: () => Promise<void>
}

/** Starts a TCP server of the suite's own. With port 0, the system picks a free port. */
export async function listen(
  after: After,
  port: number,
  onConnection?: (socket: Socket) => void,
  host = "127.0.0.1",
): Promise<Listener> {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket)
    socket.on("error", () => undefined)
    onConnection?.(socket)
  })
  server.listen(port, host)
  await once(server, "listening")

  const close = async () => {
    if (!server.listening) return
    const closed = once(server, "close")
    server.close()
    for (const socket of sockets) socket.destroy()
    await closed
  }
  after(close)

  return { port: (server.address() as AddressInfo).port, sockets, close }
}

/** A second loopback address. macOS has none, so there this returns 127.0.0.1. */
export async function secondHost(): Promise<string> {
  const server = createServer().listen(0, "127.0.0.2")
  const exists = await once(server, "listening").then(
    () => true,
    () => false,
  )
  server.close()
  return exists ? "127.0.0.2" : "127.0.0.1"
}
