/** Starts the network under test, and provides the suite's own peers and messages for it. */
import type { Socket } from "node:net"
import { show, until, type After } from "#suite"
import type { Cluster, Codec, NetOptions, RaftNet, ServerId } from "../../../projects/03-planning/contract.ts"
import { freePort } from "../../../workshop/lib/ports.ts"
import { listen, openSocket, type Listener } from "../../support/sockets/sockets.ts"
import { project } from "./project.ts"

/** A message that the suite sends. It carries arbitrary text. */
export interface TextMessage {
  readonly from: ServerId
  readonly to: ServerId
  readonly text: string
}

/** The suite's own codec: `n1>n2:hello`. */
export const codec: Codec<TextMessage> = {
  encode: ({ from, to, text }) => Buffer.from(`${from}>${to}:${text}`),
  decode: (payload) => {
    const [, from, to, text] = /^(\w+)>(\w+):(.*)$/s.exec(Buffer.from(payload).toString()) ?? []
    if (from === undefined || to === undefined || text === undefined) throw new Error("not a text message")
    return { from, to, text }
  },
}

const headerBytes = 4

/** The first 4 bytes of a frame: the length of its payload, most significant byte first. */
export function headerOf(length: number): Buffer {
  const header = Buffer.alloc(headerBytes)
  header.writeUInt32BE(length)
  return header
}

/** A frame as the spec describes it. */
export const frame = (payload: string | Uint8Array): Buffer => {
  const body = Buffer.from(payload)
  return Buffer.concat([headerOf(body.length), body])
}

/** The frame of a `TextMessage`. */
export const textFrame = (from: ServerId, to: ServerId, text: string): Buffer => frame(`${from}>${to}:${text}`)

// ---- Addresses. ----

/** A cluster of the given servers, on free local ports. */
export async function clusterOf(...ids: readonly ServerId[]): Promise<Cluster> {
  const freeAddress = async () => ({ host: "127.0.0.1", port: await freePort() })
  const members: [ServerId, Cluster[string]][] = []
  for (const id of ids) members.push([id, { raft: await freeAddress(), client: await freeAddress() }])
  return Object.fromEntries(members)
}

export const portOf = (cluster: Cluster, id: ServerId): number => cluster[id]?.raft.port ?? 0

// ---- The network under test. ----

/** A running `RaftNet` of the project under test, with what it has received and logged. */
export interface Node {
  readonly net: RaftNet<TextMessage>
  /** The messages received, in order, in the form `n1:hello`. */
  readonly got: readonly string[]
  readonly log: readonly string[]
  send(to: ServerId, text: string): void
}

/** Starts a server's `RaftNet` with a short redial delay and closes it when the test ends. */
export async function startNode(
  after: After,
  cluster: Cluster,
  id: ServerId,
  options: Partial<NetOptions<TextMessage>> = {},
): Promise<Node> {
  const got: string[] = []
  const log: string[] = []
  const net = await project.startRaftNet<TextMessage>({
    cluster,
    id,
    codec,
    onMessage: ({ from, text }) => got.push(`${from}:${text}`),
    log: (line) => log.push(line),
    backoff: { first: 1, max: 4 },
    // An hour, so that the server never reconnects because a peer is silent. In most tests, the peer never replies.
    silence: 3_600_000,
    ...options,
  })
  after(() => net.close())

  return {
    net,
    got,
    log,
    send: (to, text) => {
      net.send({ from: id, to, text })
    },
  }
}

/** Waits until at least `texts.length` messages have arrived. Does not check their contents. */
export async function waitForMessages(node: Node, texts: readonly string[], scenario: string): Promise<void> {
  await until(`${show(texts)} to arrive: ${scenario}`, () => node.got.length >= texts.length)
}

export const peerStatus = ({ net }: Node, peer: ServerId) => net.peers().find(({ id }) => id === peer)

export async function waitForConnected(node: Node, peer: ServerId, expected = true): Promise<void> {
  const description = `peers() to say that ${peer} is ${expected ? "" : "not "}connected`
  await until(description, () => peerStatus(node, peer)?.connected === expected)
}

// ---- The suite's own sockets. They use none of the code under test. ----

/** Listens on a peer's raft address and reads frames. */
export class FrameReceiver {
  /** The payloads received on all connections. */
  readonly payloads: string[] = []
  readonly #listener: Listener

  /** Starts listening. `onConnection`, if given, handles each connection in place of `read`. */
  static async open(after: After, port: number, onConnection?: (socket: Socket) => void): Promise<FrameReceiver> {
    const listener = await listen(after, port, onConnection ?? ((socket) => receiver.read(socket)))
    const receiver: FrameReceiver = new FrameReceiver(listener)
    return receiver
  }

  private constructor(listener: Listener) {
    this.#listener = listener
  }

  /** All connections so far, including closed ones. */
  get sockets(): readonly Socket[] {
    return this.#listener.sockets
  }

  read(socket: Socket): void {
    let buffer = Buffer.alloc(0)
    socket.on("data", (chunk: Buffer) => {
      buffer = Buffer.concat([buffer, chunk])
      while (buffer.length >= headerBytes) {
        const end = headerBytes + buffer.readUInt32BE()
        if (buffer.length < end) return

        this.payloads.push(buffer.toString("utf8", headerBytes, end))
        buffer = buffer.subarray(end)
      }
    })
  }

  async receives(count: number): Promise<void> {
    await until(`${count} frames on the wire`, () => this.payloads.length >= count)
  }

  close(): Promise<void> {
    return this.#listener.close()
  }
}

/** The suite's own connection to the server under test. */
export class RawSender {
  readonly socket: Socket
  /** What the server wrote to this connection: nothing, if it follows the spec. */
  received = ""
  ended = false

  static async open(after: After, port: number): Promise<RawSender> {
    return new RawSender(await openSocket(after, port))
  }

  private constructor(socket: Socket) {
    this.socket = socket
    socket.on("data", (chunk: Buffer) => (this.received += chunk.toString("latin1")))
    socket.on("close", () => (this.ended = true))
  }

  send(...frames: readonly Uint8Array[]): void {
    this.socket.write(Buffer.concat(frames))
  }

  async untilClosed(why: string): Promise<void> {
    await until(`the server to end the connection: ${why}`, () => this.ended)
  }
}
