/** Tests of `RaftNet`, the TCP network between servers. The suite's own peers and codec are in `support/wire.ts`. */
import { once } from "node:events"
import {
  awaiting,
  test,
  countConnections,
  group,
  assertTrue,
  assertMatches,
  assertRejects,
  assertEqual,
  show,
  turn,
  turns,
  until,
  type After,
} from "#suite"
import type { Cluster, NetOptions } from "../../projects/03-planning/contract.ts"
import { listen } from "../support/sockets/sockets.ts"
import { mixedSizes } from "../support/mixed-sizes.ts"
import { project } from "./support/project.ts"
import {
  waitForMessages,
  codec,
  waitForConnected,
  textFrame,
  startNode,
  peerStatus,
  type TextMessage,
  type Node,
} from "./support/wire.ts"
import { clusterOf, FrameReceiver, frame, headerOf, RawSender, portOf } from "../support/sockets/peers.ts"

/** Fails unless `node` still accepts messages on a new connection. */
async function assertServing(after: After, cluster: Cluster, node: Node, scenario: string): Promise<void> {
  const before = node.got.length
  const sender = await RawSender.open(after, portOf(cluster, "n1"))
  sender.send(textFrame("n2", "n1", "still there?"))
  await until(`a message on a new connection to arrive: ${scenario}`, () => node.got.length > before)
  assertEqual(node.got.at(-1), "n2:still there?", `${scenario}; then a message on a new connection`)
}

/**
 * Starts n1 in a two-server cluster. The suite plays n2: `receiver` receives what n1 sends, and `sender` sends to n1.
 */
async function startWithPeer(after: After, options?: Partial<NetOptions<TextMessage>>) {
  const cluster = await clusterOf("n1", "n2")
  const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
  const one = await startNode(after, cluster, "n1", options)
  const sender = await RawSender.open(after, portOf(cluster, "n1"))
  return { cluster, one, receiver, sender }
}

/** Waits for a log line that contains `words`. */
async function waitForLog(node: Node, words: readonly string[], scenario: string): Promise<void> {
  const description = `a log line containing ${words.join(" and ")}: ${scenario}`
  await until(description, () => node.log.some((line) => words.every((word) => line.includes(word))))
}

/** Waits longer than a server's redial delay of 1 to 4 ms. */
const afterRedialDelay = () => new Promise((resolve) => setTimeout(resolve, 12))

/** A redial delay so long that no second attempt is made during a test. */
const oneMinuteBackoff = { first: 60_000, max: 60_000 }

const numbered = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => String(i))

group("3e", "The network between servers", () => {
  test(
    "3e.1",
    "two servers find each other and exchange messages in both directions",
    { rules: [19] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const one = await startNode(after, cluster, "n1")
      const two = await startNode(after, cluster, "n2")

      one.send("n2", "hello")
      two.send("n1", "hello yourself")
      await waitForMessages(two, ["n1:hello"], "n1 and n2 are running; n1 sends a message")
      await waitForMessages(one, ["n2:hello yourself"], "n1 and n2 are running; n2 sends a message")
      assertEqual([one.got, two.got], [["n2:hello yourself"], ["n1:hello"]], "what arrived at n1 and n2")

      await waitForConnected(one, "n2")
      await waitForConnected(two, "n1")
    },
  )

  test("3e.2", "either of two servers may start first", { rules: [19] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2")
    const orders = [
      { first: "n1", second: "n2" },
      { first: "n2", second: "n1" },
    ]

    for (const { first, second } of orders) {
      const early = await startNode(after, cluster, first)
      early.send(second, "are you there?")
      await turns()
      await afterRedialDelay()

      const late = await startNode(after, cluster, second)
      const scenario = `${first} starts and sends a message; a little later ${second} starts`
      await waitForMessages(late, [`${first}:are you there?`], scenario)
      late.send(first, "now I am")
      await waitForMessages(early, [`${second}:now I am`], scenario)

      await early.net.close()
      await late.net.close()
    }
  })

  test("3e.3", "messages reach their recipients in the order they were sent", { rules: [19] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2", "n3")
    const one = await startNode(after, cluster, "n1")
    const two = await startNode(after, cluster, "n2")
    const three = await startNode(after, cluster, "n3")

    const sizes = mixedSizes(131_072)
    const paddingOf = (i: number) => "x".repeat(sizes[i] ?? i % 7)
    const texts = numbered(300).map((text, i) => text + paddingOf(i))
    for (const [i, text] of texts.entries()) one.send(i % 3 === 0 ? "n3" : "n2", text)

    const toTwo = texts.filter((_, i) => i % 3 !== 0).map((text) => `n1:${text}`)
    const toThree = texts.filter((_, i) => i % 3 === 0).map((text) => `n1:${text}`)
    await waitForMessages(two, toTwo, "300 messages, long and short")
    await waitForMessages(three, toThree, "300 messages, long and short")
    assertEqual([two.got, three.got], [toTwo, toThree], "300 messages, long and short: what arrived at n2 and n3")
    assertEqual(one.got, [], "what arrived at n1 itself")
  })

  test(
    "3e.4",
    "a server connects to its peers; a 4-byte length precedes each payload",
    { rules: [20] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const raw: Buffer[] = []
      await FrameReceiver.open(after, portOf(cluster, "n2"), (socket) =>
        socket.on("data", (chunk: Buffer) => raw.push(chunk)),
      )
      const one = await startNode(after, cluster, "n1")
      await waitForConnected(one, "n2")

      one.send("n2", "héllo")
      one.send("n2", "x".repeat(300))

      const expected = Buffer.concat([textFrame("n1", "n2", "héllo"), textFrame("n1", "n2", "x".repeat(300))])
      await until("two frames on the wire", () => Buffer.concat(raw).length >= expected.length)
      const got = Buffer.concat(raw).toString("latin1")
      const wanted = expected.toString("latin1")
      assertEqual(got, wanted, "n1 sends “héllo”, and then a message of 300 x's: all bytes on the wire")
    },
  )

  test("3e.5", "a server never writes to the connections that it accepts", { rules: [20] }, async ({ after }) => {
    const { one, receiver, sender } = await startWithPeer(after)
    sender.send(textFrame("n2", "n1", "hello"))
    await waitForMessages(one, ["n2:hello"], "a message from n2 on a new connection")

    one.send("n2", "hello yourself")
    await turns()
    await receiver.receives(1)
    assertEqual(receiver.payloads, ["n1>n2:hello yourself"], "n1 replies to n2: what arrives at n2's own address")
    assertEqual(sender.received, "", "what is written to the connection on which n2's message arrived")
  })

  test("3e.6", "a frame may arrive in pieces, even byte by byte", { rules: [21] }, async ({ after }) => {
    const { one, sender } = await startWithPeer(after)
    for (const byte of Buffer.concat([textFrame("n2", "n1", "abc"), textFrame("n2", "n1", "def")])) {
      sender.send(Uint8Array.of(byte))
      await turn()
    }
    await waitForMessages(one, ["n2:abc", "n2:def"], "two frames, one byte at a time")
    assertEqual(one.got, ["n2:abc", "n2:def"], "two frames, one byte at a time")
  })

  test(
    "3e.7",
    "many frames may arrive at once, followed by half of the next one",
    { rules: [21] },
    async ({ after }) => {
      const { one, sender } = await startWithPeer(after)
      const texts = numbered(50)
      const last = textFrame("n2", "n1", "the last one")
      sender.send(...texts.map((text) => textFrame("n2", "n1", text)), last.subarray(0, 9))

      const scenario = "50 frames and half of another, sent at once"
      await waitForMessages(one, texts, scenario)
      const expected = texts.map((text) => `n2:${text}`)
      assertEqual(one.got, expected, scenario)

      sender.send(last.subarray(9))
      await until("the last message, now that its second half has been sent", () => one.got.length > 50)
      assertEqual(one.got.at(-1), "n2:the last one", `${scenario}; then the other half`)
    },
  )

  test(
    "3e.8",
    "the connection is closed as soon as a header declares an oversized frame",
    { rules: [22] },
    async ({ after }) => {
      const { cluster, one } = await startWithPeer(after, { maxFrame: 100 })
      for (const length of [101, 2 ** 31, 2 ** 32 - 1]) {
        const sender = await RawSender.open(after, portOf(cluster, "n1"))
        sender.send(textFrame("n2", "n1", "before"), headerOf(length))
        const scenario = `maxFrame 100; a header declares a frame of ${length} bytes`
        await sender.untilClosed(scenario)
        await waitForLog(one, [String(length)], scenario)
      }
      assertEqual(one.got, ["n2:before", "n2:before", "n2:before"], "what arrived before the oversized frames")

      const sender = await RawSender.open(after, portOf(cluster, "n1"))
      const atLimit = "x".repeat(100 - "n2>n1:".length)
      sender.send(textFrame("n2", "n1", atLimit))
      await until("a frame of exactly maxFrame bytes to arrive", () => one.got.at(-1) === `n2:${atLimit}`)
    },
  )

  test("3e.9", "maxFrame defaults to 8 MiB", { rules: [22] }, async ({ after }) => {
    const { cluster, sender } = await startWithPeer(after)
    sender.send(headerOf(8 * 1024 * 1024))
    await turns()
    assertEqual(sender.ended, false, "a header declares a frame of 8 MiB: whether the connection has ended")

    const other = await RawSender.open(after, portOf(cluster, "n1"))
    other.send(headerOf(8 * 1024 * 1024 + 1))
    await other.untilClosed("a header declares a frame of 8 MiB plus one byte")
  })

  test(
    "3e.10",
    "an oversized message is dropped, and the next one is still sent",
    { rules: [22] },
    async ({ after }) => {
      const { one, receiver } = await startWithPeer(after, { maxFrame: 100 })
      await waitForConnected(one, "n2")

      const atLimit = "y".repeat(100 - "n1>n2:".length)
      const before = one.log.length
      for (const text of ["x".repeat(95), atLimit, "z"]) one.send("n2", text)

      await receiver.receives(2)
      assertEqual(
        receiver.payloads,
        [`n1>n2:${atLimit}`, "n1>n2:z"],
        "maxFrame 100; messages of 101, 100 and 7 bytes are sent",
      )
      assertEqual(peerStatus(one, "n2")?.dropped, 1, "peers(): how many messages to n2 were dropped")
      await until("a log line about the message that is too long to send", () => one.log.length > before)
    },
  )

  test("3e.11", "the connection is closed if the codec rejects a payload", { rules: [23] }, async ({ after }) => {
    const { cluster, one, sender: good } = await startWithPeer(after)
    const bad = await RawSender.open(after, portOf(cluster, "n1"))

    good.send(textFrame("n2", "n1", "1"))
    await waitForMessages(one, ["n2:1"], "a valid connection")

    bad.send(textFrame("n2", "n1", "2"), frame("garbage"), textFrame("n2", "n1", "never"))
    // The bad client will send one more message after n1 has closed its half of the connection.
    bad.socket.allowHalfOpen = true
    bad.socket.on("end", () => bad.socket.end(textFrame("n2", "n1", "later")))
    await bad.untilClosed("the suite sent a message, garbage and another message")
    await waitForLog(one, ["not a text message"], "the codec threw “not a text message”")

    good.send(textFrame("n2", "n1", "3"))
    await until("the valid connection's next message", () => one.got.includes("n2:3"))
    await turns()
    assertEqual(one.got, ["n2:1", "n2:2", "n2:3"], "what arrived: nothing after the garbage")
    await assertServing(after, cluster, one, "garbage arrived on another connection")
  })

  test(
    "3e.12",
    "the connection is closed if a message has the wrong recipient or sender",
    { rules: [23] },
    async ({ after }) => {
      const { cluster, one } = await startWithPeer(after)
      // `word` is what the log must mention.
      const misaddressed = [
        { from: "n2", to: "n3", word: "n3" },
        { from: "n9", to: "n1", word: "n9" },
        { from: "n1", to: "n1", word: "n1" },
        { from: "constructor", to: "n1", word: "constructor" },
        { from: "n1", to: "n2", word: "n2" },
      ]

      for (const { from, to, word } of misaddressed) {
        const before = one.log.length
        const sender = await RawSender.open(after, portOf(cluster, "n1"))
        sender.send(textFrame(from, to, "psst"), textFrame("n2", "n1", "behind it"))

        const scenario = `in a cluster of n1 and n2, n1 receives a message from ${from} to ${to}`
        await sender.untilClosed(scenario)
        await until(`a log line that mentions ${word}: ${scenario}`, () =>
          one.log.slice(before).some((line) => line.includes(word)),
        )
      }

      assertEqual(one.got, [], "what arrived")
      await assertServing(after, cluster, one, "connections with invalid senders and recipients were closed")
    },
  )

  test(
    "3e.13",
    "`send` does not throw if the recipient is unknown or is the sender",
    { rules: [24] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const one = await startNode(after, cluster, "n1")
      const two = await startNode(after, cluster, "n2")
      for (const receiverId of ["n9", "n1", "constructor", ""]) {
        const before = one.log.length
        one.send(receiverId, "anyone?")
        const newLines = one.log.slice(before)
        const isNamed = newLines.some((line) => line.includes(receiverId))
        assertTrue(isNamed, {
          scenario: `send to ${show(receiverId)}`,
          expected: "a log line that mentions it",
          got: show(newLines),
        })
      }

      one.send("n2", "you")
      await waitForMessages(two, ["n1:you"], "n1 then sends a message to n2")
      assertEqual([one.got, two.got], [[], ["n1:you"]], "what arrived at n1 and n2")
    },
  )

  test("3e.14", "`send` does not throw when the codec cannot encode a message", { rules: [24] }, async ({ after }) => {
    const encode = (message: TextMessage): Uint8Array => {
      if (message.text === "bad") throw new Error("cannot encode this")
      return codec.encode(message)
    }
    const { one, receiver } = await startWithPeer(after, { codec: { ...codec, encode } })

    for (const text of ["a", "bad", "b"]) one.send("n2", text)
    await receiver.receives(2)
    assertEqual(receiver.payloads, ["n1>n2:a", "n1>n2:b"], "three messages; the codec throws on the second")
    await waitForLog(one, ["cannot encode this"], "the codec threw “cannot encode this”")
    assertEqual(peerStatus(one, "n2")?.dropped, 1, "peers(): how many messages to n2 were dropped")
  })

  test("3e.15", "if a peer is down, only the newest maxQueue messages are kept", { rules: [25] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2", "n3")
    const one = await startNode(after, cluster, "n1", { maxQueue: 3 })
    for (const text of numbered(5)) one.send("n2", text)
    const scenario = "maxQueue 3; five messages to n2, which is down"
    assertMatches(peerStatus(one, "n2"), { connected: false, queued: 3, dropped: 2 }, `${scenario}: peers()`)
    assertMatches(peerStatus(one, "n3"), { queued: 0, dropped: 0 }, `${scenario}: peers() for n3`)

    const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
    await receiver.receives(3)
    assertEqual(receiver.payloads, ["n1>n2:2", "n1>n2:3", "n1>n2:4"], `${scenario}; then n2 starts`)

    one.send("n2", "5")
    await receiver.receives(4)
    assertEqual(receiver.payloads.at(-1), "n1>n2:5", `${scenario}; then n2 starts, and n1 sends another message`)
    assertMatches(peerStatus(one, "n2"), { queued: 0, dropped: 2 }, `${scenario}; then n2 starts: peers()`)
  })

  test("3e.16", "by default, up to 1,000 messages are queued", { rules: [25] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2")
    const one = await startNode(after, cluster, "n1")
    for (const text of numbered(1003)) one.send("n2", text)
    assertMatches(peerStatus(one, "n2"), { queued: 1000, dropped: 3 }, "1,003 messages to a peer that is down: peers()")

    const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
    await receiver.receives(1000)
    assertEqual(
      [receiver.payloads[0], receiver.payloads.at(-1)],
      ["n1>n2:3", "n1>n2:1002"],
      "the first and last messages that n2 receives",
    )
  })

  test(
    "3e.17",
    "messages to a peer that does not read are queued as if it were down",
    { rules: [26] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"), (socket) => socket.pause())
      const big = Buffer.alloc(256 * 1024, "x")
      const encode = (message: TextMessage): Uint8Array => Buffer.concat([codec.encode(message), big])
      const one = await startNode(after, cluster, "n1", { codec: { ...codec, encode }, maxQueue: 4 })
      await waitForConnected(one, "n2")

      const scenario = "maxQueue 4; n2 does not read; 120 messages of 256 KiB"
      for (const text of numbered(120)) {
        one.send("n2", text)
        if (Number(text) % 10 === 0) await turn()
      }

      const { queued = 0, dropped = 0 } = peerStatus(one, "n2") ?? {}
      assertTrue(queued <= 4, { scenario: `${scenario}: peers()`, expected: "at most 4 queued", got: String(queued) })

      const most = "most of them dropped, since a connection buffers only a few MiB"
      assertTrue(dropped >= 60, { scenario: `${scenario}: peers()`, expected: most, got: String(dropped) })

      for (const socket of receiver.sockets) receiver.read(socket.resume())
      await until("the last message to arrive after n2 starts reading", () =>
        (receiver.payloads.at(-1) ?? "").startsWith("n1>n2:119"),
      )

      const numberIn = (payload: string) => Number(/^n1>n2:(\d+)/.exec(payload)?.[1])
      const order = receiver.payloads.map(numberIn)
      const sorted = order.toSorted((a, b) => a - b)
      assertEqual(order, sorted, `${scenario}; then n2 reads: the messages arrive in order`)
      assertEqual(order.slice(-4), [116, 117, 118, 119], `${scenario}; then n2 reads: the last messages that arrive`)
      assertEqual(
        peerStatus(one, "n2")?.dropped,
        120 - order.length,
        `${scenario}; ${order.length} arrive: \`dropped\` in peers()`,
      )
    },
  )

  test(
    "3e.18",
    "a server reconnects to a lost peer each time the peer restarts",
    { rules: [27] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const one = await startNode(after, cluster, "n1")
      for (const life of ["first", "second", "third"]) {
        const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
        await waitForConnected(one, "n2")
        one.send("n2", life)
        await receiver.receives(1)
        assertEqual(receiver.payloads, [`n1>n2:${life}`], `n2 starts for the ${life} time: what it receives`)

        await receiver.close()
        await waitForConnected(one, "n2", { isConnected: false })
        await afterRedialDelay()
      }
    },
  )

  test(
    "3e.19",
    "a server waits before redialling a peer that is down or was lost",
    { rules: [27] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"), (socket) => socket.destroy())
      const one = await startNode(after, cluster, "n1", { backoff: oneMinuteBackoff })
      await until("n1 to connect to n2", () => receiver.sockets.length > 0)
      await waitForConnected(one, "n2", { isConnected: false })
      await afterRedialDelay()
      assertEqual(receiver.sockets.length, 1, "backoff of 60 s; n2 ends the connection: connections so far")

      await one.net.close()
      await receiver.close()
      const tries = countConnections(after, portOf(cluster, "n2"))
      const again = await startNode(after, cluster, "n1", { backoff: oneMinuteBackoff })
      await until("n1 to try to reach n2, which is down", () => tries.count > 0)
      await afterRedialDelay()
      const got = [tries.count, peerStatus(again, "n2")?.connected]
      assertEqual(got, [1, false], "backoff of 60 s; n2 is down: attempts so far, and whether it is connected")
    },
  )

  test("3e.20", "the redial delay does not grow beyond backoff.max", { rules: [27] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2")
    const tries = countConnections(after, portOf(cluster, "n2"))
    await startNode(after, cluster, "n1", { backoff: { first: 1, max: 2 } })
    await until("20 attempts to reach a peer that is down; backoff 1 to 2 ms", () => tries.count >= 20)
  })

  test(
    "3e.21",
    "a peer that closes its connection is marked and logged as lost",
    { rules: [28] },
    async ({ after }) => {
      const { one, receiver } = await startWithPeer(after, { backoff: oneMinuteBackoff })
      await waitForConnected(one, "n2")
      await waitForLog(one, ["n2"], "n1 connected to n2")

      const before = one.log.length
      await until("the suite's own socket to accept the connection", () => receiver.sockets.length > 0)
      for (const socket of receiver.sockets) socket.end()
      await waitForConnected(one, "n2", { isConnected: false })
      await until("a log line that mentions n2: n2 ended the connection", () =>
        one.log.slice(before).some((line) => line.includes("n2")),
      )

      one.send("n2", "later")
      assertEqual(peerStatus(one, "n2")?.queued, 1, "n1 then sends a message to n2: the number of queued messages")
    },
  )

  test("3e.22", "a connection that ends in the middle of a frame is harmless", { rules: [28] }, async ({ after }) => {
    const { cluster, one } = await startWithPeer(after)
    for (let i = 0; i < 15; i++) {
      const sender = await RawSender.open(after, portOf(cluster, "n1"))
      sender.send(textFrame("n2", "n1", "half a message").subarray(0, i))
      await turn()
      if (i % 2 === 0) sender.socket.resetAndDestroy()
      else sender.socket.end()
    }

    await assertServing(after, cluster, one, "15 connections end in the middle of a frame")
    assertEqual(one.got, ["n2:still there?"], "everything that arrived")
  })

  test(
    "3e.23",
    "a server ignores data that arrives on its outgoing connections",
    { rules: [28] },
    async ({ after }) => {
      const { one, receiver } = await startWithPeer(after, { backoff: oneMinuteBackoff })
      await waitForConnected(one, "n2")
      await until("the suite's own socket to accept the connection", () => receiver.sockets.length > 0)

      for (const socket of receiver.sockets) socket.write(textFrame("n2", "n1", "wrong way"))
      await turns()
      one.send("n2", "hello")
      await receiver.receives(1)
      const scenario = "n2 writes a frame to the connection that n1 opened: what n1 received, and connections so far"
      assertEqual([one.got, receiver.sockets.length], [[], 1], scenario)

      for (const socket of receiver.sockets) socket.end()
      await waitForConnected(one, "n2", { isConnected: false })
    },
  )

  test("3e.24", "`peers` lists all other servers, sorted, with their addresses", { rules: [28] }, async ({ after }) => {
    const cluster = await clusterOf("n3", "n10", "n1", "n2")
    const three = await startNode(after, cluster, "n3")
    const idle = { connected: false, queued: 0, dropped: 0 }
    const expected = ["n1", "n10", "n2"].map((id) => ({ id, address: cluster[id]?.raft, ...idle }))
    assertMatches(
      three.net.peers(),
      expected,
      "peers() on n3, in a cluster of n3, n10, n1 and n2, where only n3 is running",
    )
  })

  test(
    "3e.25",
    "an error in onMessage is logged, and the connection stays open",
    { rules: [29] },
    async ({ after }) => {
      const got: string[] = []
      const { one, sender } = await startWithPeer(after, {
        onMessage: ({ text }) => {
          got.push(text)
          if (text === "2") throw new Error("cannot count to two")
        },
      })

      sender.send(textFrame("n2", "n1", "1"), textFrame("n2", "n1", "2"), textFrame("n2", "n1", "3"))
      await until("the next message after onMessage has thrown", () => got.length >= 3)
      sender.send(textFrame("n2", "n1", "4"))
      await until("the next message on the same connection", () => got.length >= 4)

      const scenario = "four messages, onMessage throws on the second: what arrived, and whether the connection ended"
      assertEqual([got, sender.ended], [["1", "2", "3", "4"], false], scenario)
      await waitForLog(one, ["cannot count to two"], "onMessage threw “cannot count to two”")
    },
  )

  test(
    "3e.26",
    "startRaftNet's error mentions the address in use or the unknown id",
    { rules: [30] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      const port = portOf(cluster, "n1")
      await listen(after, port)
      const start = (id: string) =>
        project.startRaftNet<TextMessage>({ cluster, id, codec, onMessage: () => undefined })
      await assertRejects(start("n1"), { mentions: ["127.0.0.1", String(port)] }, "n1's raft address is in use")

      for (const id of ["n9", "constructor"]) {
        await assertRejects(start(id), { mentions: [id] }, `${id} is not in the cluster of n1 and n2`)
      }
    },
  )

  test("3e.27", "`close` ends all connections and frees the address", { rules: [31] }, async ({ after }) => {
    const cluster = await clusterOf("n1", "n2", "n3")
    const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
    const one = await startNode(after, cluster, "n1")
    const sender = await RawSender.open(after, portOf(cluster, "n1"))
    await waitForConnected(one, "n2")
    await until("the suite's own socket to accept the connection", () => receiver.sockets.length > 0)

    const lost = Promise.all(receiver.sockets.map((socket) => once(socket.resume(), "close")))
    sender.socket.allowHalfOpen = true
    const peers = "an outbound connection, an inbound one whose peer never closes its half, and n3 down"
    await awaiting(`\`net.close\` to resolve, with ${peers}`, one.net.close())
    await until("the inbound connection to end after `net.close`", () => !sender.socket.readable)
    await awaiting("the connection to n2 to end after `net.close`", lost)
    await awaiting("the second `net.close` to resolve", one.net.close())

    const again = await startNode(after, cluster, "n1")
    await assertServing(after, cluster, again, "a new RaftNet on the same address")
  })

  test(
    "3e.28",
    "after `close` no connection is opened, and `send` does nothing",
    { rules: [31] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2", "n3")
      const receiver = await FrameReceiver.open(after, portOf(cluster, "n2"))
      const tries = countConnections(after, portOf(cluster, "n3"))
      const one = await startNode(after, cluster, "n1", { backoff: { first: 6, max: 6 } })
      await waitForConnected(one, "n2")
      await until("n1 to try to reach n3, which is down", () => tries.count > 0)
      await turns()

      await one.net.close()
      const before = tries.count
      one.send("n2", "too late")
      one.send("n9", "too late")
      await afterRedialDelay()
      await turns()

      assertEqual(
        [tries.count - before, receiver.sockets.length],
        [0, 1],
        "attempts to reach n3 after close, and connections to n2 in total",
      )
      assertEqual(receiver.payloads, [], "messages sent after close that reach n2")
    },
  )

  test(
    "3e.29",
    "after `close`, onMessage is not called, even for buffered messages",
    { rules: [31] },
    async ({ after }) => {
      const got: string[] = []
      const { one, sender } = await startWithPeer(after, {
        onMessage: ({ text }) => {
          got.push(text)
          if (text === "1") void one.net.close()
        },
      })

      sender.send(...numbered(5).map((text) => textFrame("n2", "n1", text)))
      await sender.untilClosed("onMessage called `net.close`")
      await turns()
      assertEqual(got, ["0", "1"], "five messages at once; onMessage calls `net.close` on the second")
    },
  )

  test("3e.30", "a server reconnects to a peer that never replies", { rules: [32] }, async ({ after }) => {
    const { one, receiver } = await startWithPeer(after, { silence: 20 })
    await until("a third connection to n2, after the first two were each silent for 20 ms", () => {
      one.send("n2", `to connection ${receiver.sockets.length}`)
      return receiver.sockets.length >= 3
    })
    await until("a message on the third connection", () => receiver.payloads.includes("n1>n2:to connection 3"))
  })

  test("3e.31", "a server stays connected to a peer that replies", { rules: [32] }, async ({ after }) => {
    const silence = 200
    const { one, receiver, sender } = await startWithPeer(after, { silence })
    await waitForConnected(one, "n2")

    // Exchange messages for one and a half times `silence`, and count the new connections. On a busy machine, the suite
    // itself may reply so late that reconnecting is right. So after a slow round trip, and again after the next one,
    // the measurement starts over.
    let start = performance.now()
    let connections = 0
    let late = true

    for (let i = 1; late || performance.now() - start < 1.5 * silence; i++) {
      const sent = performance.now()
      const wasLate = late
      one.send("n2", String(i))
      sender.send(textFrame("n2", "n1", String(i)))
      await receiver.receives(i)
      await until(`reply ${i} from n2`, () => one.got.length >= i)

      late = performance.now() - sent > silence / 4
      if (late || wasLate) {
        start = performance.now()
        connections = receiver.sockets.length
      }
    }

    const scenario = `silence ${silence}; n2 replies to each message immediately: new connections`
    assertEqual(receiver.sockets.length - connections, 0, scenario)
  })

  test(
    "3e.32",
    "a server reconnects to a silent peer even if its queue is empty",
    { rules: [32] },
    async ({ after }) => {
      const cluster = await clusterOf("n1", "n2")
      // This peer never reads, and never closes its half of a connection.
      const receiver = await listen(after, portOf(cluster, "n2"))
      const one = await startNode(after, cluster, "n1", { silence: 20 })
      await waitForConnected(one, "n2")
      one.send("n2", "the only one")
      await until(
        "another connection to n2, which has been silent for 20 ms and never closes its half",
        () => receiver.sockets.length >= 2,
      )
    },
  )
})
