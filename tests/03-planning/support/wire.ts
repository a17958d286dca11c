/** Starts the network under test, and provides the suite's own peers and messages for it. */
import { show, until, type After } from "#suite"
import type { Cluster, Codec, NetOptions, RaftNet, ServerId } from "../../../projects/03-planning/contract.ts"
import { project } from "./project.ts"
import { frame } from "../../support/sockets/peers.ts"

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

/** The frame of a `TextMessage`. */
export const textFrame = (from: ServerId, to: ServerId, text: string): Buffer => frame(`${from}>${to}:${text}`)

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

export async function waitForConnected(
  node: Node,
  peer: ServerId,
  { isConnected: expected = true } = {},
): Promise<void> {
  const description = `peers() to say that ${peer} is ${expected ? "" : "not "}connected`
  await until(description, () => peerStatus(node, peer)?.connected === expected)
}
