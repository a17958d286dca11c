import { once } from "node:events"
import { createConnection, type Socket } from "node:net"
import type { Client, ClientOptions, RespValue } from "../../../projects/01-kv-server/contract.ts"
import { encode, RespDecoder } from "./resp.ts"

/** The command was never sent. */
export class NotConnected extends Error {
  override readonly name = "NotConnected"
}

/** The command was sent, but may or may not have been executed. */
export class ConnectionLost extends Error {
  override readonly name = "ConnectionLost"
}

/** Optional, rules 27 to 31. */
export async function connect({ port, host = "127.0.0.1" }: ClientOptions): Promise<Client> {
  let connection: Promise<Connection> = Connection.open(host, port)
  let closed = false
  await connection

  /**
   * Returns the current connection, reconnecting if it was lost. Commands issued in the meantime wait for the same
   * connection and are sent in order.
   */
  const current = async (): Promise<Connection> => {
    const known = connection
    const alive = await known.then(
      ({ lost }) => !lost,
      () => false,
    )

    if (closed) throw new NotConnected("the client is closed")
    if (!alive && connection === known) connection = Connection.open(host, port)
    return await connection
  }

  return {
    command: async (...args) => {
      if (args.length === 0) throw new RangeError("a command needs a name")

      const bytes = encode({ type: "array", items: args.map((value) => ({ type: "bulk", value })) })
      const open = await current()
      return await open.send(bytes)
    },
    close: async () => {
      closed = true
      await connection.then((open) => open.close()).catch(() => undefined)
    },
  }
}

/**
 * The decoder's limits for replies. Its defaults are meant for requests, whereas `KEYS` may list any number of keys,
 * and an error may quote a long name.
 */
const replyLimits = { maxItems: Number.MAX_SAFE_INTEGER, maxLineBytes: Number.MAX_SAFE_INTEGER }

interface Pending {
  readonly resolve: (reply: RespValue) => void
  readonly reject: (error: Error) => void
}

/** One TCP connection. Replies have no id: the nth reply belongs to the nth request. */
class Connection {
  readonly #socket: Socket
  readonly #pending: Pending[] = []

  get lost(): boolean {
    return !this.#socket.writable
  }

  static async open(host: string, port: number): Promise<Connection> {
    const socket = createConnection({ host, port, noDelay: true })
    try {
      await once(socket, "connect")
    } catch (error) {
      throw new NotConnected(`cannot reach ${host}:${String(port)}`, { cause: error })
    }
    return new Connection(socket)
  }

  private constructor(socket: Socket) {
    this.#socket = socket

    const decoder = new RespDecoder(replyLimits)
    socket.on("data", (chunk) => {
      const { values, error } = decoder.push(chunk)
      for (const value of values) this.#pending.shift()?.resolve(value)
      if (error !== null) socket.destroy()
    })

    socket.on("error", () => undefined) // `close` follows and rejects the pending requests
    socket.on("end", () => socket.destroy())
    socket.on("close", () => {
      for (const { reject } of this.#pending.splice(0)) {
        reject(new ConnectionLost("the connection was lost before the reply arrived"))
      }
    })
  }

  send(bytes: Uint8Array): Promise<RespValue> {
    return new Promise((resolve, reject) => {
      if (this.lost) {
        reject(new NotConnected("the connection was lost before the command was sent"))
        return
      }
      this.#pending.push({ resolve, reject })
      this.#socket.write(bytes)
    })
  }

  async close(): Promise<void> {
    if (this.#socket.closed) return
    const closed = once(this.#socket, "close")
    this.#socket.destroy()
    await closed
  }
}
