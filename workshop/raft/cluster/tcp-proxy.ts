import { once } from "node:events"
import { createConnection, createServer, type AddressInfo, type Server, type Socket } from "node:net"

/** A TCP proxy between two local servers that can simulate a broken network. */
export class TcpProxy {
  readonly #server: Server
  /** Maps each socket to the one its data is forwarded to. */
  readonly #ends = new Map<Socket, Socket>()
  #isPartitioned = false
  #silent = false
  /**
   * If set, this is called with the data that the connecting server sends, on every connection that is opened
   * afterwards.
   */
  onData: ((bytes: Buffer) => void) | undefined

  static async open(to: number): Promise<TcpProxy> {
    const server = createServer({ noDelay: true }).listen(0, "127.0.0.1")
    await once(server, "listening")
    return new TcpProxy(server, to)
  }

  private constructor(server: Server, to: number) {
    this.#server = server.on("connection", (incoming) => {
      if (this.#isPartitioned) incoming.destroy()
      else this.#join(incoming, createConnection({ port: to, host: "127.0.0.1", noDelay: true }))
    })
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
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
