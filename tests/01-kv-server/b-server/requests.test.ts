/**
 * Tests of the key-value server, over real TCP connections. `Wire` is the suite's own client.
 */
import { once } from "node:events"
import { createConnection } from "node:net"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import {
  awaiting,
  test,
  group,
  assertTrue,
  outsideTimeLimit,
  assertRejects,
  assertEqual,
  show,
  turn,
  until,
  type After,
} from "#suite"
import { mixedTexts } from "../../support/mixed-sizes.ts"
import { project } from "../support/project.ts"
import { openHalfClosable } from "../../support/sockets/sockets.ts"
import { startServer } from "../support/wire.ts"
import { request, Wire } from "../../support/sockets/wire.ts"

// Test 1b.22 measures memory, and needs to run the garbage collector first.
setFlagsFromString("--expose-gc")

const pong = "+PONG\r\n"
const mebibyte = 1024 * 1024

/** Starts a server, and opens one connection to it. */
async function connectToNewServer(after: After): Promise<Wire> {
  const { port } = await startServer(after)
  return await Wire.open(port, after)
}

/** Fails unless the server at `port` still responds. */
async function assertServing(port: number, after: After, scenario: string): Promise<void> {
  const wire = await Wire.open(port, after)
  assertEqual(await wire.command("PING"), pong, `${scenario}; then another client sends PING`)
}

/** Returns the replies, with each error reply replaced by "error". */
const kindsOf = (replies: readonly string[]) => replies.map((reply) => (reply.startsWith("-ERR") ? "error" : reply))

/** Imports @redis/client without source maps, which take longer to read than its hundreds of files take to load. */
async function importRedis() {
  const { sourceMapsEnabled } = process
  process.setSourceMapsEnabled(false)
  try {
    return await import("@redis/client")
  } finally {
    process.setSourceMapsEnabled(sourceMapsEnabled)
  }
}

/**
 * Connects using the npm package @redis/client, which is imported lazily because it takes longer to load than the other
 * tests take to run.
 */
async function redisClient(after: After, port: number, options: object = {}) {
  const { createClient } = await outsideTimeLimit(importRedis)
  const client = createClient({ socket: { port, host: "127.0.0.1", reconnectStrategy: false }, ...options })
  client.on("error", () => undefined)
  after(() => {
    client.destroy()
  })

  const connected = client.connect().then(() => "connected", String)
  assertEqual(
    await awaiting("the npm package @redis/client to connect", connected),
    "connected",
    "@redis/client connects",
  )
  return client
}

group("1b", "The server", () => {
  test("1b.1", "the server replies to a request", { rules: [6, 9] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    assertEqual(await wire.command("PING"), pong, "PING over TCP")
    assertEqual(await wire.command("SET", "k", "v"), "+OK\r\n", "SET k v over TCP")
    assertEqual(await wire.command("GET", "k"), "$1\r\nv\r\n", "SET k v, then GET k, over TCP")
  })

  test("1b.2", "pipelining: replies arrive in the same order as the requests", { rules: [6] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    const words = [...mixedTexts(131_072), ...Array.from({ length: 150 }, (_, i) => String(i))]
    wire.send(words.map((word) => request("ECHO", word)).join(""))

    const replies = await wire.replies(words.length)
    for (const [i, word] of words.entries()) {
      const expected = `$${word.length}\r\n${word}\r\n`
      assertEqual(replies[i], expected, `${words.length} ECHO requests, long and short, sent at once: reply ${i}`)
    }
  })

  test(
    "1b.3",
    "pipelining: replies stay in order despite errors and slow commands",
    { rules: [6] },
    async ({ after }) => {
      const wire = await connectToNewServer(after)
      const lines = [["INCR", "n"], ["NOPE"], ["INCR", "n"], ["KEYS", "*"], ["GET"], ["INCR", "n"]]
      wire.send(lines.map((words) => request(...words)).join(""))

      const replies = await wire.replies(lines.length)
      const expected = [":1\r\n", "error", ":2\r\n", "*1\r\n$1\r\nn\r\n", "error", ":3\r\n"]
      assertEqual(kindsOf(replies), expected, "INCR n, NOPE, INCR n, KEYS *, GET, INCR n, sent at once")
    },
  )

  test("1b.4", "a request may arrive in many small pieces", { rules: [6] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    for (const byte of request("ECHO", "hello")) {
      wire.send(byte)
      await turn()
    }
    assertEqual(await wire.reply(), "$5\r\nhello\r\n", "ECHO hello, one byte at a time")
  })

  test(
    "1b.5",
    "clients share state, but their partial requests are kept separate",
    { rules: [7] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const one = await Wire.open(port, after)
      const two = await Wire.open(port, after)

      one.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n")
      await turn()
      assertEqual(
        await two.command("SET", "k", "two"),
        "+OK\r\n",
        "client 1 sends half of SET k one; client 2 sends SET k two",
      )

      one.send("$3\r\none\r\n")
      assertEqual(await one.reply(), "+OK\r\n", "client 1 sends the other half")

      const three = await Wire.open(port, after)
      for (const wire of [two, three]) {
        assertEqual(
          await wire.command("GET", "k"),
          "$3\r\none\r\n",
          "SET k one from client 1; then GET k from another client",
        )
      }
    },
  )

  test("1b.6", "two servers share nothing", { rules: [7] }, async ({ after }) => {
    const a = await startServer(after)
    const b = await startServer(after)
    const one = await Wire.open(a.port, after)
    const two = await Wire.open(b.port, after)
    await one.command("SET", "k", "v")
    assertEqual(await two.command("GET", "k"), "$-1\r\n", "SET k v on one server, GET k on another")
  })

  test(
    "1b.7",
    "the server replies to garbage with an error and ends the connection",
    { rules: [39] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const wire = await Wire.open(port, after)
      wire.send(request("PING") + request("INCR", "n") + "$oops\r\n" + request("INCR", "n") + "x".repeat(200_000))
      assertEqual(
        await wire.replies(2),
        [pong, ":1\r\n"],
        "PING, INCR n, garbage, INCR n: the replies to the first two",
      )

      const error = await wire.reply()
      assertTrue(error.startsWith("-ERR Protocol error"), {
        scenario: "PING, INCR n, garbage, INCR n",
        expected: "an error reply starting with “ERR Protocol error”",
        got: show(error),
      })
      assertEqual(await wire.untilEnd(), "", "what follows the error reply")

      const other = await Wire.open(port, after)
      assertEqual(
        await other.command("GET", "n"),
        "$1\r\n1\r\n",
        "GET n, to see whether the request after the garbage was executed",
      )
    },
  )

  test("1b.8", "invalid requests get an error; an empty array gets no reply", { rules: [39] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    const invalid = [
      "+PING\r\n",
      "$4\r\nPING\r\n",
      "*1\r\n+PING\r\n",
      "$-1\r\n",
      ":5\r\n",
      "*1\r\n:5\r\n",
      "*2\r\n$4\r\nPING\r\n*0\r\n",
    ]
    const unanswered = ["*0\r\n", "\r\n"]
    wire.send([...invalid, ...unanswered, "PING\r\n"].join(""))

    const scenario =
      "PING as a simple string, as a bulk string, and as a simple string in an array; a null, an integer, an array containing an integer, a nested array, an empty array, PING"
    const expected = [...invalid.map(() => "error"), pong]
    assertEqual(kindsOf(await wire.replies(expected.length)), expected, scenario)
  })

  test("1b.9", "the server keeps working if a client disconnects mid-request", { rules: [8] }, async ({ after }) => {
    const { port } = await startServer(after)
    for (let i = 0; i < 20; i++) {
      const wire = await Wire.open(port, after)
      wire.send("*2\r\n$3\r\nGE")
      await turn()
      wire.socket.resetAndDestroy()
    }
    await assertServing(port, after, "20 clients send half a request and reset their connections")
  })

  test(
    "1b.10",
    "the server keeps working if a client disconnects with unread replies",
    { rules: [8] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const requests = Buffer.from(request("ECHO", "x".repeat(20_000)).repeat(50))
      for (let i = 0; i < 10; i++) {
        const wire = await Wire.open(port, after)
        wire.socket.write(requests)
        await turn()
        wire.socket.resetAndDestroy()
      }
      await assertServing(port, after, "10 clients send 50 requests each and reset their connections")
    },
  )

  test("1b.11", "a client that stops sending still receives its replies", { rules: [6, 8] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    wire.socket.end(Buffer.from(request("PING") + request("ECHO", "bye")))
    assertEqual(await wire.replies(2), [pong, "$3\r\nbye\r\n"], "PING and ECHO bye, then the client closes its side")
    assertEqual(await wire.untilEnd(), "", "any data between the two replies and the end of the connection")
  })

  test(
    "1b.12",
    "`close` ends all connections, even stuck ones, and frees the port",
    { rules: [9] },
    async ({ after }) => {
      // Begin with an idle client, because a mistake there fails the test at once. With a client that never reads, a
      // mistake shows only when the time limit is reached.
      const first = await startServer(after)
      const quiet = await Wire.open(first.port, after)
      await quiet.command("PING")
      await awaiting("`server.close` to resolve, with an idle client", first.close())
      await until("`server.close` to end the idle client's connection", () => !quiet.socket.readable)

      const server = await startServer(after)
      const { port } = server
      const idle = await Wire.open(port, after)
      await idle.command("PING")

      const stuck = await Wire.open(port, after)
      // The idle client keeps its half of the connection open when the server closes the other half.
      idle.socket.allowHalfOpen = true
      stuck.socket.pause()
      await idle.command("SET", "big", "x".repeat(60_000))
      stuck.send(request("GET", "big").repeat(200))
      openHalfClosable(after, port).end(request("GET", "big").repeat(200))
      await idle.roundTrips(10)

      const clients = "an idle client and two that never read, one of which has closed its half"
      await awaiting(`\`server.close\` to resolve, with ${clients}`, server.close())
      await until("`server.close` to end the idle client's connection", () => !idle.socket.readable)
      idle.socket.end()
      assertEqual(await idle.untilEnd(), "", "the idle client's connection after close")

      // Find out by writing whether the server has closed this connection: a write fails once the server's socket is
      // gone. Reading would empty the buffers, and the client would no longer be stuck.
      await until("`server.close` to end the connection of a client that never reads", () => {
        stuck.send(request("PING"))
        return stuck.socket.destroyed
      })
      const refused = once(createConnection({ port, host: "127.0.0.1" }), "connect")
      await assertRejects(refused, { name: "Error" }, "a new connection after close")

      const again = await project.startServer({ port })
      after(() => again.close())
      assertEqual(
        again.port,
        port,
        `after close, a new server with \`options.port\` ${port}: the port that it listens on`,
      )
      await assertServing(port, after, "a new server on the same port")
    },
  )

  test(
    "1b.13",
    "startServer rejects when the port is in use; closing twice is harmless",
    { rules: [9] },
    async ({ after }) => {
      const server = await startServer(after)
      await assertRejects(
        project.startServer({ port: server.port }),
        { name: "Error" },
        "a second server on the same port",
      )
      await assertServing(server.port, after, "a second server failed to start on the same port")
      await server.close()
      await awaiting("the second `server.close` to resolve", server.close())
    },
  )

  test("1b.14", "keys and values may contain any bytes", { rules: [40] }, async ({ after }) => {
    const wire = await connectToNewServer(after)
    const all = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i))
    assertEqual(await wire.command("SET", all, all), "+OK\r\n", "SET with all 256 byte values in the key and the value")
    assertEqual(
      await wire.command("GET", all),
      `$256\r\n${all}\r\n`,
      "GET with a key that contains all 256 byte values",
    )
  })

  test("1b.15", "a Redis client from npm works with the server", { rules: [40] }, async ({ after }) => {
    const { port } = await startServer(after)
    const client = await redisClient(after, port, { RESP: 2, disableClientInfo: true })
    assertEqual(await client.set("greeting", "grüß dich €"), "OK", "client.set")
    assertEqual(await client.get("greeting"), "grüß dich €", "client.get of a string with umlauts")

    const counts = await Promise.all(Array.from({ length: 100 }, () => client.incr("n")))
    const expected = counts.map((_, i) => i + 1)
    assertEqual(counts, expected, "100 concurrent calls to client.incr")

    const more = [await client.get("none"), await client.del(["n", "x"]), await client.keys("*")]
    assertEqual(more, [null, 1, ["greeting"]], "the results of client.get, client.del and client.keys")
    await assertRejects(client.sendCommand(["NOPE"]), { mentions: ["unknown command"] }, "an unknown command")
  })

  test("1b.17", "stock Redis clients work; web pages cannot run commands", { rules: [40, 41] }, async ({ after }) => {
    const { port } = await startServer(after)
    const client = await redisClient(after, port)
    assertEqual([await client.get("none"), await client.incr("n")], [null, 1], "GET on a missing key, then INCR")

    const browser = await Wire.open(port, after)
    browser.send("POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nINCR n\r\nINCR n\r\n")
    await browser.untilEnd()
    assertEqual(await client.incr("n"), 2, "client.incr, after a web page has sent INCR n in a POST request")
  })

  test(
    "1b.21",
    "backpressure: the server stops reading from a client that does not read its replies",
    { rules: [34] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const flooder = createConnection({ port, host: "127.0.0.1" })
      after(() => flooder.destroy())
      await once(flooder, "connect")
      flooder.pause()
      const other = await Wire.open(port, after)

      const chunk = Buffer.from(request("ECHO", "x".repeat(65_536)))
      const limit = 96 * mebibyte
      let sent = 0
      while (sent < limit) {
        sent += chunk.length
        const hasRoom = flooder.write(chunk)
        if (hasRoom) continue

        const isStalled = await stalls(flooder, other)
        if (isStalled) break
      }
      assertTrue(sent < limit, {
        scenario: "a client sends 64 KiB ECHO requests and reads no replies, while another client sends PING",
        expected: "the server to stop reading from it once the buffers are full",
        got: `the server read all ${limit / mebibyte} MiB and is holding the replies in memory`,
      })

      const wanted = Math.floor(sent / chunk.length)
      const wantedBytes = wanted * `$65536\r\n${"x".repeat(65_536)}\r\n`.length
      let received = 0
      const readAll = async () => {
        while (received < wantedBytes) await once(flooder, "data")
      }

      flooder.on("data", (data: Buffer) => (received += data.length)).resume()
      await awaiting("the replies after the client resumes reading", readAll())
      assertEqual(received, wantedBytes, `the client resumes reading: the total size of ${wanted} replies`)
    },
  )

  test(
    "1b.22",
    "replies to a client that reads nothing do not pile up in memory",
    { rules: [34] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)
      await other.command("SET", "k", "x".repeat(65_536))

      // Freeing old buffers later would mask the memory used by the replies. The second call of `gc` waits for the
      // collection that the first has begun.
      runInNewContext("gc(); gc()")
      const before = process.memoryUsage().arrayBuffers

      const silent = await Wire.open(port, after)
      silent.socket.pause()
      silent.send(request("GET", "k").repeat(1500)) // few enough bytes to arrive in one piece

      let held = 0
      for (let i = 0; i < 100; i++) {
        assertEqual(await other.command("PING"), pong, "PING from a second client in the meantime")
        held = Math.max(held, process.memoryUsage().arrayBuffers - before)
      }

      const mib = Math.round(held / mebibyte)
      assertTrue(mib < 64, {
        scenario: "a client requests a 64 KiB value 1500 times (30 KB of requests) and reads nothing",
        expected: "the server to produce replies only as fast as it can send them (a few MiB at a time)",
        got: `${mib} MiB of replies in memory`,
      })
    },
  )
})

/**
 * Whether the server has stopped reading from `flooder`, whose send buffer is full. To give the server time without
 * using a timer, another client exchanges 200 PINGs with it.
 */
async function stalls(flooder: ReturnType<typeof createConnection>, other: Wire): Promise<boolean> {
  let hasDrained = false
  const onDrain = () => (hasDrained = true)
  flooder.once("drain", onDrain)

  for (let i = 0; i < 200 && !hasDrained; i++) {
    assertEqual(await other.command("PING"), pong, "PING from a second client, while the first one is blocked")
  }

  flooder.off("drain", onDrain)
  return !hasDrained
}
