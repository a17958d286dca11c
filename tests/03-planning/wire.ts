import { once } from "node:events"
import { type Socket, createConnection, createServer, type Server } from "node:net"
import { awaiting, fail, show, until, wrapInstance, type After } from "#suite"
import type { Cluster, Codec, NetOptions, RaftNet, ServerId } from "../../projects/03-planning/contract.ts"
import { freePort } from "../../workshop/lib/ports.ts"
import { project } from "./project.ts"

/** The messages that the suite sends: any text. */
export interface Letter {
  readonly from: ServerId
  readonly to: ServerId
  readonly text: string
}

/** The suite's own codec: `n1>n2:hello`. */
export const codec: Codec<Letter> = {
  encode: ({ from, to, text }) => Buffer.from(`${from}>${to}:${text}`),
  decode: (payload) => {
    const [, from, to, text] = /^(\w+)>(\w+):(.*)$/s.exec(Buffer.from(payload).toString()) ?? []
    if (from === undefined || to === undefined || text === undefined) throw new Error("not a letter")
    return { from, to, text }
  },
}

/** The first 4 bytes of a frame: the length of its payload, most significant byte first. */
export function headOf(length: number): Buffer {
  const head = Buffer.alloc(4)
  head.writeUInt32BE(length)
  return head
}

/** A frame as the spec describes it. */
export const frame = (payload: string | Uint8Array): Buffer => {
  const body = Buffer.from(payload)
  return Buffer.concat([headOf(body.length), body])
}

export const letter = (from: ServerId, to: ServerId, text: string): Buffer => frame(`${from}>${to}:${text}`)

// ---- Addresses. --------------------------------------------------------------------------------------------------------

/** A cluster of these servers, on free ports of this machine. */
export async function clusterOf(...ids: readonly ServerId[]): Promise<Cluster> {
  const members: [ServerId, Cluster[string]][] = []
  for (const id of ids) {
    const raft = { host: "127.0.0.1", port: await freePort() }
    members.push([id, { raft, client: { host: "127.0.0.1", port: 9 } }])
  }
  return Object.fromEntries(members)
}

export const portOf = (cluster: Cluster, id: ServerId): number => cluster[id]?.raft.port ?? 0

// ---- The net under test. ------------------------------------------------------------------------------------------------

export interface Node {
  readonly net: RaftNet<Letter>
  /** The texts that arrived, in order, as `n1:hello`. */
  readonly got: readonly string[]
  readonly log: readonly string[]
  send(to: ServerId, text: string): void
}

/** Starts a server's net, which redials quickly; it is closed when the check ends. */
export async function startNode(
  after: After,
  cluster: Cluster,
  id: ServerId,
  options: Partial<NetOptions<Letter>> = {},
): Promise<Node> {
  const got: string[] = []
  const log: string[] = []
  const started = await project.startRaftNet<Letter>({
    cluster,
    id,
    codec,
    onMessage: ({ from, text }) => got.push(`${from}:${text}`),
    log: (line) => log.push(line),
    backoff: { first: 1, max: 4 },
    silence: 3_600_000, // in most checks the other side never answers, and a busy machine may be slow
    ...options,
  })
  const net = wrapInstance("net", started)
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

/** Waits until at least `texts.length` texts have arrived, without comparing them. */
export async function arrives(node: Node, texts: readonly string[], scenario: string): Promise<void> {
  await until(`${show(texts)} to arrive: ${scenario}`, () => node.got.length >= texts.length)
}

export const status = ({ net }: Node, peer: ServerId) => net.peers().find(({ id }) => id === peer)

export async function connected(node: Node, peer: ServerId, expected = true): Promise<void> {
  const what = `peers() to say that ${peer} is ${expected ? "" : "not "}connected`
  await until(what, () => status(node, peer)?.connected === expected)
}

// ---- The suite's own sockets. They use none of the code under test. ------------------------------------------------------

/** Listens on a peer's raft address and reads frames. */
export class FrameReceiver {
  readonly #server: Server
  readonly sockets: Socket[] = []
  /** The payloads received, over all connections. */
  readonly payloads: string[] = []
  connections = 0

  static async open(after: After, port: number, onConnection?: (socket: Socket) => void): Promise<FrameReceiver> {
    const server = createServer()
    const receiver = new FrameReceiver(server, onConnection)
    server.listen(port, "127.0.0.1")
    await once(server, "listening")
    after(() => receiver.close())
    return receiver
  }

  private constructor(server: Server, onConnection: ((socket: Socket) => void) | undefined) {
    this.#server = server
    server.on("connection", (socket: Socket) => {
      this.connections++
      this.sockets.push(socket)
      socket.on("error", () => undefined)
      if (onConnection) onConnection(socket)
      else this.listen(socket)
    })
  }

  listen(socket: Socket): void {
    let buffer = Buffer.alloc(0)
    socket.on("data", (chunk: Buffer) => {
      buffer = Buffer.concat([buffer, chunk])
      for (;;) {
        const end = buffer.length < 4 ? Number.POSITIVE_INFINITY : 4 + buffer.readUInt32BE()
        if (buffer.length < end) return
        this.payloads.push(buffer.toString("utf8", 4, end))
        buffer = buffer.subarray(end)
      }
    })
  }

  async receives(count: number): Promise<void> {
    await until(`${count} frames on the wire`, () => this.payloads.length >= count)
  }

  /** Ends all connections and stops listening, as when a process dies. */
  async close(): Promise<void> {
    for (const socket of this.sockets.splice(0)) socket.destroy()
    if (!this.#server.listening) return
    const closed = once(this.#server, "close")
    this.#server.close()
    await closed
  }
}

/** The suite's own connection to the server under test. */
export class RawSender {
  readonly socket: Socket
  /** What the server wrote to this connection: nothing, if it follows the spec. */
  answer = ""
  ended = false

  static async open(after: After, port: number): Promise<RawSender> {
    const socket = createConnection({ port, host: "127.0.0.1", noDelay: true })
    after(() => socket.destroy())
    const refused = (error: unknown) => fail("broken", `the server does not accept a connection: ${String(error)}`)
    await awaiting("the server to accept a connection", once(socket, "connect").catch(refused))
    return new RawSender(socket)
  }

  private constructor(socket: Socket) {
    this.socket = socket
    socket.on("error", () => undefined)
    socket.on("data", (chunk: Buffer) => (this.answer += chunk.toString("latin1")))
    socket.on("close", () => (this.ended = true))
  }

  send(...frames: readonly Uint8Array[]): void {
    this.socket.write(Buffer.concat(frames))
  }

  async untilCutOff(why: string): Promise<void> {
    await until(`the server to end the connection: ${why}`, () => this.ended)
  }
}
