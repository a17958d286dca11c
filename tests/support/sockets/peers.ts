/** The addresses of a cluster, and peers that send and receive frames without any of the code under test. */
import type { Socket } from "node:net"
import { until, type After } from "#suite"
import type { Cluster, ServerId } from "../../../projects/03-planning/contract.ts"
import { freePort } from "../../../workshop/lib/ports.ts"
import { listen, openSocket, type Listener } from "./sockets.ts"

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

/** A cluster of the given servers, on free local ports. */
export async function clusterOf(...ids: readonly ServerId[]): Promise<Cluster> {
  const freeAddress = async () => ({ host: "127.0.0.1", port: await freePort() })
  const members: [ServerId, Cluster[string]][] = []
  for (const id of ids) members.push([id, { raft: await freeAddress(), client: await freeAddress() }])
  return Object.fromEntries(members)
}

export const portOf = (cluster: Cluster, id: ServerId): number => cluster[id]?.raft.port ?? 0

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
