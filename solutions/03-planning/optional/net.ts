// The network between servers: length-prefixed messages over TCP, with a bounded queue and reconnection for each peer.

import { once } from "node:events"
import { createConnection, createServer, type Server, type Socket } from "node:net"
import type { Address, NetOptions, PeerStatus, RaftNet, ServerId } from "../../../projects/03-planning/contract.ts"
import { formatAddress } from "./addresses.ts"

/** A frame consists of the payload length (4 bytes, big-endian) followed by the payload. */
const headerBytes = 4

/** The connection timeout. Without it, the operating system would wait for minutes. */
const dialMs = 3000

/**
 * A connection is closed if no more bytes of a partial frame arrive for this long. Otherwise, the frame could stay in
 * memory forever.
 */
const unfinishedMs = 10_000

/**
 * How many incoming connections are allowed for each server in the cluster. A peer uses only one; any others are stale
 * connections whose closure has not been detected yet.
 */
const connectionsPerPeer = 4

/**
 * `noDelay` sends small messages immediately. `keepAlive` detects a machine that vanished without closing its
 * connections.
 */
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 }

/**
 * Optional, rules 19 to 32.
 * Each server connects to every other server. It only writes to outgoing connections and only reads from incoming
 * ones, so there is nothing to negotiate when two servers connect to each other at the same time.
 */
export async function startRaftNet<M extends { readonly from: ServerId; readonly to: ServerId }>(
  options: NetOptions<M>,
): Promise<RaftNet<M>> {
  const { cluster, id, codec, maxFrame = 8 * 1024 * 1024, log = () => undefined } = options
  const own = Object.hasOwn(cluster, id) ? cluster[id] : undefined
  if (own === undefined) throw new Error(`id ${id} is not in the cluster (${Object.keys(cluster).join(", ")})`)

  const peers = new Map<ServerId, Peer>()
  for (const [peer, { raft }] of Object.entries(cluster).toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    if (peer !== id) peers.set(peer, new Peer(peer, raft, { ...options, log }))
  }

  const onPayload = (payload: Uint8Array): void => {
    const message = codec.decode(payload)
    if (message.to !== id) throw new Error(`it sent a message for ${message.to}, but this is ${id}`)
    if (!peers.has(message.from)) throw new Error(`it sent a message from ${message.from}, which is not a peer`)

    peers.get(message.from)?.stopSilenceTimer()
    deliver(message, options)
  }

  const incoming = new Set<Socket>()
  const server = createServer(socketOptions, (socket) => {
    incoming.add(socket)
    socket.on("close", () => incoming.delete(socket))

    // Limit the connections by closing the oldest. If its peer is alive, it reconnects.
    const [oldest] = incoming
    if (incoming.size > connectionsPerPeer * Object.keys(cluster).length) oldest?.destroy()

    read(socket, maxFrame, onPayload, log)
  })

  await listen(server, own.raft)
  server.on("error", (error) => {
    log(`cannot accept a connection: ${reason(error)}`)
  })
  for (const peer of peers.values()) peer.dial()

  let closing: Promise<void> | undefined
  const shutDown = async (): Promise<void> => {
    const closed = once(server, "close")
    server.close()
    for (const socket of incoming) socket.destroy()
    for (const peer of peers.values()) peer.close()
    await closed
  }

  return {
    send: (message) => {
      const peer = peers.get(message.to)
      if (closing) return
      if (!peer) {
        log(`a message to ${message.to} was dropped: it is not a peer in this cluster`)
        return
      }

      try {
        peer.send(frame(codec.encode(message), maxFrame))
      } catch (error) {
        peer.dropped++
        log(`a message to ${message.to} was dropped: ${reason(error)}`)
      }
    },
    peers: () => [...peers.values()].map((peer) => peer.status()),
    close: () => (closing ??= shutDown()),
  }
}

/**
 * Passes a message to `onMessage`, and logs any error. An error in this server's own handler is not the sender's fault,
 * so the connection stays open.
 */
function deliver<M extends { readonly from: ServerId }>(message: M, options: NetOptions<M>): void {
  try {
    options.onMessage(message)
  } catch (error) {
    options.log?.(`onMessage failed on a message from ${message.from}: ${reason(error)}`)
  }
}

async function listen(server: Server, address: Address): Promise<void> {
  try {
    server.listen(address.port, address.host)
    await once(server, "listening")
  } catch (error) {
    throw new Error(`cannot listen on ${formatAddress(address)}: ${reason(error)}`, { cause: error })
  }
}

function frame(payload: Uint8Array, maxFrame: number): Uint8Array {
  if (payload.length > maxFrame) throw new Error(tooLong(payload.length, maxFrame))

  const bytes = Buffer.allocUnsafe(headerBytes + payload.length)
  bytes.writeUInt32BE(payload.length)
  bytes.set(payload, headerBytes)
  return bytes
}

/** Passes each frame's payload to `onPayload`. If `onPayload` throws, the connection is closed. */
function read(
  socket: Socket,
  maxFrame: number,
  onPayload: (payload: Uint8Array) => void,
  log: (line: string) => void,
): void {
  const frames = new Frames(maxFrame)
  const who = `${socket.remoteAddress ?? "?"}:${String(socket.remotePort ?? "?")}`

  socket.on("error", () => undefined) // `close` follows and the peer reconnects
  socket.on("timeout", () => socket.destroy())
  socket.on("data", (chunk: Buffer) => {
    try {
      frames.push(chunk)
      // Handling a message may close the RaftNet, which also closes this socket.
      for (let next = frames.next(); next && !socket.destroyed; next = frames.next()) onPayload(next)
      socket.setTimeout(frames.hasPartialFrame ? unfinishedMs : 0)
    } catch (error) {
      socket.destroy()
      log(`closed the connection from ${who}: ${reason(error)}`)
    }
  })
}

/** Assembles frames from chunks. Chunks are joined when a frame is complete, not each time one arrives. */
class Frames {
  readonly #maxFrame: number
  #chunks: Buffer[] = []
  #bytes = 0

  constructor(maxFrame: number) {
    this.#maxFrame = maxFrame
  }

  get hasPartialFrame(): boolean {
    return this.#bytes > 0
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
  }

  next(): Uint8Array | undefined {
    if (this.#bytes < headerBytes) return undefined

    const length = this.#join(headerBytes).readUInt32BE()
    if (length > this.#maxFrame) throw new Error(tooLong(length, this.#maxFrame))
    if (this.#bytes < headerBytes + length) return undefined

    const all = this.#join(headerBytes + length)
    const rest = all.subarray(headerBytes + length)
    this.#chunks = [rest]
    this.#bytes = rest.length
    return all.subarray(headerBytes, headerBytes + length)
  }

  /** Returns the first chunk. If it is shorter than `needed`, all chunks are first merged into one. */
  #join(needed: number): Buffer {
    if ((this.#chunks[0]?.length ?? 0) < needed) this.#chunks = [Buffer.concat(this.#chunks)]
    return this.#chunks[0] ?? Buffer.alloc(0)
  }
}

interface PeerOptions {
  readonly maxQueue?: number
  readonly backoff?: { readonly first: number; readonly max: number }
  readonly silence?: number
  readonly log: (line: string) => void
}

/**
 * Sends messages to one other server. It has at most one connection, a queue of frames, and a timer for the next
 * connection attempt.
 */
class Peer {
  readonly #id: ServerId
  readonly #address: Address
  readonly #maxQueue: number
  readonly #backoff: { readonly first: number; readonly max: number }
  readonly #silence: number
  readonly #log: (line: string) => void

  #queue: Uint8Array[] = []
  dropped = 0
  #socket: Socket | undefined
  #connected = false
  #redialTimer: NodeJS.Timeout | undefined
  #delay: number
  /** A timer that starts when a message is sent to this peer and runs until a message arrives from the peer. */
  #silenceTimer: NodeJS.Timeout | undefined
  #closed = false

  constructor(id: ServerId, address: Address, options: PeerOptions) {
    const { maxQueue = 1000, backoff = { first: 50, max: 2000 }, silence = 2000, log } = options
    this.#id = id
    this.#address = address
    this.#maxQueue = maxQueue
    this.#backoff = backoff
    this.#silence = silence
    this.#log = log
    this.#delay = backoff.first
  }

  status(): PeerStatus {
    return {
      id: this.#id,
      address: this.#address,
      connected: this.#connected,
      queued: this.#queue.length,
      dropped: this.dropped,
    }
  }

  stopSilenceTimer(): void {
    clearTimeout(this.#silenceTimer)
    this.#silenceTimer = undefined
  }

  send(bytes: Uint8Array): void {
    this.#queue.push(bytes)
    this.#flush()

    // Drop the oldest message: Raft resends anything important, and newer messages are more up to date.
    while (this.#queue.length > this.#maxQueue) {
      this.#queue.shift()
      this.dropped++
    }
  }

  /**
   * Writes until the socket's buffer is full. The remaining frames stay in the queue, which, unlike the buffer, is
   * bounded.
   */
  #flush(): void {
    const socket = this.#socket
    while (this.#connected && socket?.writable === true && !socket.writableNeedDrain) {
      const next = this.#queue.shift()
      if (next === undefined) return
      socket.write(next)
      // After a network failure, TCP retransmits at growing intervals of up to two minutes, whereas a new connection
      // works immediately. Reconnect on a timer rather than on the next `send`, because by then a message from the peer
      // could hide the fact that this server's messages are not arriving.
      this.#silenceTimer ??= setTimeout(() => this.#socket?.destroy(), this.#silence)
    }
  }

  dial(): void {
    if (this.#closed) return

    const socket = createConnection({ ...this.#address, ...socketOptions })
    this.#socket = socket
    socket.setTimeout(dialMs, () => socket.destroy())

    socket.on("connect", () => {
      socket.setTimeout(0)
      this.#connected = true
      this.#delay = this.#backoff.first
      this.#log(`found ${this.#id} at ${formatAddress(this.#address)}`)
      this.#flush()
    })
    socket.on("drain", () => {
      this.#flush()
    })
    socket.resume() // read and discard incoming bytes; otherwise a closed connection would go undetected
    socket.on("error", () => undefined) // `close` follows
    socket.on("close", () => {
      this.#retry()
    })
  }

  #retry(): void {
    const wasConnected = this.#connected
    this.#connected = false
    this.stopSilenceTimer() // the next connection gets its own timer
    if (this.#closed) return

    if (wasConnected) this.#log(`lost ${this.#id}`)
    this.#redialTimer = setTimeout(() => {
      this.dial()
    }, this.#delay)
    this.#delay = Math.min(this.#delay * 2, this.#backoff.max)
  }

  close(): void {
    this.#closed = true
    this.#queue = []
    clearTimeout(this.#redialTimer)
    this.stopSilenceTimer()
    this.#socket?.destroy()
  }
}

function tooLong(length: number, maxFrame: number): string {
  return `a frame of ${String(length)} bytes exceeds the limit of ${String(maxFrame)}`
}

function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
