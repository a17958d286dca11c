import { once } from "node:events"
import { createServer, type AddressInfo, type Socket } from "node:net"
import type { Command, RespValue, Server, ServerOptions } from "../../projects/01-kv-server/contract.ts"
import { Handshake } from "../../projects/01-kv-server/given/handshake.ts"
import { apply, emptyState, type KvState } from "./kv.ts"
import { encode, RespDecoder } from "./resp.ts"

/** Executes a command. This is all the server knows about the state machine. */
type Execute = (command: Command) => RespValue

/** The approximate maximum number of bytes per write. Replies are batched so that many small ones need only one system call. */
const batchBytes = 65_536

/** How long a client that violated the protocol may keep sending before it is disconnected, in milliseconds. */
const lingerMs = 1000

export async function startServer({ port, host = "127.0.0.1" }: ServerOptions): Promise<Server> {
  let state: KvState = emptyState
  const execute: Execute = (command) => {
    const applied = apply(state, command)
    state = applied.state
    return applied.result
  }

  const sockets = new Set<Socket>()
  // Without `allowHalfOpen`, Node would end our side as soon as the client ends its own, with replies still to be written.
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    sockets.add(socket)
    socket.on("close", () => sockets.delete(socket))
    // An error on one connection does not affect the others. A `close` event follows and ends the loop in `serve`.
    socket.on("error", () => undefined)
    serve(socket, execute).catch((error: unknown) => {
      socket.destroy()
      if (!isOfTheNetwork(error)) throw error // do not hide bugs in this server
    })
  })
  server.listen(port, host)
  await once(server, "listening")

  let closing: Promise<void> | undefined
  const shutDown = async (): Promise<void> => {
    const closed = once(server, "close")
    server.close()
    for (const socket of sockets) socket.destroy()
    await closed
  }
  return {
    port: (server.address() as AddressInfo).port,
    close: () => (closing ??= shutDown()),
  }
}

/** In Node, network errors such as a reset or a broken pipe have a code. */
function isOfTheNetwork(error: unknown): boolean {
  return error instanceof Error && "code" in error
}

/**
 * Handles one connection in a single loop: read, execute, write. While a client is not reading its replies, `send`
 * does not return and no further requests are read, so a slow client cannot fill the server's memory.
 */
async function serve(socket: Socket, execute: Execute): Promise<void> {
  const decoder = new RespDecoder()
  const handshake = new Handshake()
  // When the client closes its side, replies may still be in flight, so ending the loop must not destroy the socket.
  const chunks: AsyncIterable<Uint8Array> = socket.iterator({ destroyOnReturn: false })
  for await (const chunk of chunks) {
    const { values, error } = decoder.push(chunk)
    let batch: Uint8Array[] = []
    let bytes = 0
    for (const value of values) {
      if (value.type === "array" && value.items.length === 0) continue // Redis does not reply to an empty command either
      if (handshake.isOver) break
      const reply = answer(value, handshake, execute)
      batch.push(reply)
      bytes += reply.length
      if (bytes < batchBytes) continue
      await send(socket, batch)
      batch = []
      bytes = 0
    }
    await send(socket, batch)
    if (handshake.isOver) hangUp(socket)
    else if (error !== null) hangUp(socket, encode({ type: "error", value: `ERR ${error}` }))
  }
  socket.end()
}

/**
 * Sends a final reply and ends the connection. Later input is read and discarded, because closing a socket with unread
 * bytes resets the connection, and the client might never see the reply.
 */
function hangUp(socket: Socket, last: Uint8Array = new Uint8Array()): void {
  if (!socket.writable) return
  socket.end(last)
  socket.once("finish", () => setTimeout(() => socket.destroy(), lingerMs).unref()) // a slow reader gets every reply first
}

function answer(value: RespValue, handshake: Handshake, execute: Execute): Uint8Array {
  const words = value.type === "array" ? value.items.map((item) => (item.type === "bulk" ? item.value : null)) : []
  const [name, ...args] = words
  if (name === undefined || words.includes(null)) {
    return encode({ type: "error", value: "ERR Protocol error: a command must be an array of bulk strings" })
  }
  const command = { name: name ?? "", args: args.map((arg) => arg ?? "") }
  return handshake.answer(command) ?? handshake.encode(execute(command))
}

async function send(socket: Socket, batch: readonly Uint8Array[]): Promise<void> {
  if (batch.length === 0 || socket.write(Buffer.concat(batch)) || socket.destroyed) return
  await new Promise<void>((resolve) => {
    const done = () => {
      socket.off("drain", done).off("close", done)
      resolve()
    }
    socket.on("drain", done).on("close", done)
  })
}
