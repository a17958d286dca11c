import { once } from "node:events"
import { createServer, type AddressInfo, type Socket } from "node:net"
import type { Command, RespValue, Server, ServerOptions } from "../../projects/01-kv-server/contract.ts"
import { Conversation } from "../../projects/01-kv-server/given/conversation.ts"
import { apply, emptyState, type KvState } from "./kv.ts"

/** Executes a command. This is all the server knows about the state machine. */
type Execute = (command: Command) => RespValue

/**
 * The approximate maximum number of bytes per write. Replies are batched so that many small ones need only one system
 * call.
 */
const batchBytes = 65_536

/**
 * Optional, rule 35.
 * How long a client that violated the protocol may keep sending before it is disconnected, in milliseconds.
 */
const lingerMs = 1000

/** Step 2, rules 6 to 9. */
export async function startServer({ port, host = "127.0.0.1" }: ServerOptions): Promise<Server> {
  let state: KvState = emptyState
  const execute: Execute = (command) => {
    const applied = apply(state, command)
    state = applied.state
    return applied.result
  }

  const sockets = new Set<Socket>()
  // Without `allowHalfOpen`, Node would end our side as soon as the client ends its own, with replies still to be
  // written (rule 34, optional).
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    sockets.add(socket)
    socket.on("close", () => sockets.delete(socket))
    // An error on one connection does not affect the others. A `close` event follows and ends the loop in `serve`.
    socket.on("error", () => undefined)
    serve(socket, execute).catch((error: unknown) => {
      socket.destroy()
      if (!isNetworkError(error)) throw error // do not hide bugs in this server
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
function isNetworkError(error: unknown): boolean {
  return error instanceof Error && "code" in error
}

/**
 * Step 2, rules 6 and 8.
 * Handles one connection in a single loop: read, execute, write. While a client is not reading its replies, `send`
 * does not return and no further requests are read, so a slow client cannot fill the server's memory.
 * That waiting is optional (rule 34), and so is collecting the replies in batches.
 */
async function serve(socket: Socket, execute: Execute): Promise<void> {
  const conversation = new Conversation(execute)

  // When the client closes its side, replies may still be in flight, so ending the loop must not destroy the socket.
  const chunks: AsyncIterable<Uint8Array> = socket.iterator({ destroyOnReturn: false })
  for await (const chunk of chunks) {
    let batch: Uint8Array[] = []
    let bytes = 0
    for (const reply of conversation.replies(chunk)) {
      batch.push(reply)
      bytes += reply.length
      if (bytes < batchBytes) continue

      await send(socket, batch)
      batch = []
      bytes = 0
    }

    await send(socket, batch)
    if (conversation.isOver) hangUp(socket)
  }

  socket.end()
}

// ---- Optional: rules 34 and 35. Without them, `hangUp` is `socket.end` and `send` is `socket.write`. ----

/**
 * Ends the connection (rule 35). Later input is read and discarded, because closing a socket with unread
 * bytes resets the connection, and the client might never see the last reply.
 */
function hangUp(socket: Socket): void {
  if (!socket.writable) return
  socket.end()
  // A slow reader gets every reply first.
  socket.once("finish", () => setTimeout(() => socket.destroy(), lingerMs).unref())
}

/** Writes the replies, and waits until the socket has room for more. */
async function send(socket: Socket, batch: readonly Uint8Array[]): Promise<void> {
  if (batch.length === 0) return

  const hasRoom = socket.write(Buffer.concat(batch))
  if (hasRoom || socket.destroyed) return

  await new Promise<void>((resolve) => {
    const done = () => {
      socket.off("drain", done).off("close", done)
      resolve()
    }
    socket.on("drain", done).on("close", done)
  })
}
