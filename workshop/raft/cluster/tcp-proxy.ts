import { once } from "node:events"
import { createConnection, createServer, type AddressInfo, type Server, type Socket } from "node:net"

/** A TCP proxy between two local servers that can simulate a broken network. */
export class TcpProxy {
  readonly #server: Server
  /** Maps each socket to the one its data is forwarded to. */
  readonly #ends = new Map<Socket, Socket>()
  readonly #to: number
  readonly port: number
  #isPartitioned = false
  #silent = false
  /**
   * If set, this is called with the data that the connecting server sends, on every connection that is opened
   * afterwards.
   */
  onData: ((bytes: Buffer) => void) | undefined

  /** @param port  by default, any free one */
  static async open(to: number, port = 0): Promise<TcpProxy> {
    const server = createServer({ noDelay: true }).listen(port, "127.0.0.1")
    await once(server, "listening")
    return new TcpProxy(server, to)
  }

  private constructor(server: Server, to: number) {
    this.#to = to
    this.port = (server.address() as AddressInfo).port
    this.#server = server.on("connection", (incoming) => {
      if (this.#isPartitioned) incoming.destroy()
      else this.#join(incoming, createConnection({ port: to, host: "127.0.0.1", noDelay: true }))
    })
  }

  /**
   * Listens only while a connection could get through. Otherwise a server that keeps trying would be accepted and cut
   * off again and again, and would tell its operator each time.
   */
  async listenIfReachable(): Promise<void> {
    const isTargetUp = this.#isPartitioned || this.#ends.size > 0 || (await isListening(this.#to))
    const isReachable = isTargetUp && !this.#isPartitioned
    if (isReachable === this.#server.listening) return

    if (isReachable) this.#server.listen(this.port, "127.0.0.1")
    else this.#server.close()
  }

  /** While this is true, existing connections are closed and new ones refused. */
  set isPartitioned(isPartitioned: boolean) {
    this.#isPartitioned = isPartitioned
    if (isPartitioned) {
      for (const socket of this.#ends.keys()) socket.destroy()
    }
  }

  /** While this is true, connections stay open but data is delayed, as if TCP had to retransmit it. */
  set isSilent(silent: boolean) {
    this.#silent = silent
    for (const [from, to] of this.#ends) {
      if (silent) from.unpipe(to)
      else from.pipe(to)
    }
  }

  close(): void {
    this.isPartitioned = true
    this.#server.close()
  }

  #join(incoming: Socket, outgoing: Socket): void {
    if (this.onData) incoming.on("data", this.onData)
    this.#forward(incoming, outgoing)
    this.#forward(outgoing, incoming)
  }

  #forward(socket: Socket, other: Socket): void {
    this.#ends.set(socket, other)
    socket.on("error", () => undefined)
    socket.on("close", () => {
      this.#ends.delete(socket)
      other.destroy()
    })
    if (!this.#silent) socket.pipe(other)
  }
}

async function isListening(port: number): Promise<boolean> {
  const socket = createConnection({ port, host: "127.0.0.1" })
  return await once(socket, "connect")
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy())
}
