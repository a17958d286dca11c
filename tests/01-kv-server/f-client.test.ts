/** Tests of the key-value client, mostly against a fake server (see `support/wire.ts`). */
import type { Socket } from "node:net"
import { awaiting, test, group, assertMatches, assertRejects, assertEqual, turns, until } from "#suite"
import { mixedTexts } from "../support/mixed-sizes.ts"
import { project } from "./support/project.ts"
import { bulk, integer, nothing, simple } from "../support/store/values.ts"
import { listen, secondHost, type Listener } from "../support/sockets/sockets.ts"
import { connect, fakeServer, startServer } from "./support/wire.ts"
import { request } from "../support/sockets/wire.ts"

const ok = simple("OK")

/**
 * Lets a server that has not been reading read everything, and waits until all its connections are closed. A server
 * that does not read never notices that the client has closed a connection.
 */
async function readToEnd({ sockets }: Listener, description: string): Promise<void> {
  for (const socket of sockets) socket.resume()
  await until(description, () => sockets.every(({ closed }) => closed))
}

group("1f", "The client", () => {
  test("1f.1", "a command resolves to its reply", { rules: [27] }, async ({ after }) => {
    const server = await fakeServer(after, (socket) => socket.write("+PONG\r\n"))
    const client = await connect(server.port, after)
    assertMatches(await client.command("PING"), simple("PONG"), "a PING command sent to the suite's own server")
    assertEqual(server.received(), request("PING"), "what the server received")
  })

  test(
    "1f.2",
    "your client handles every kind of reply from your server, even errors",
    { rules: [27] },
    async ({ after }) => {
      const client = await connect((await startServer(after)).port, after)
      assertMatches(await client.command("SET", "k", "a\r\nb\u00ff"), ok, "SET k")
      assertMatches(await client.command("GET", "k"), bulk("a\r\nb\u00ff"), "GET k")
      assertMatches(await client.command("GET", "none"), nothing, "GET none")
      assertMatches(await client.command("INCR", "n"), integer(1), "INCR n")

      const error = await client.command("NOPE")
      assertEqual(error.type, "error", "the type of the reply to NOPE")
    },
  )

  test("1f.3", "commands are pipelined, and each gets its own reply", { rules: [28] }, async ({ after }) => {
    const words = [...mixedTexts(131_072), ...Array.from({ length: 20 }, (_, i) => String(i))]
    const expected = words.map((word) => request("ECHO", word)).join("")
    const server = await fakeServer(after, (socket) => {
      if (server.received().length < expected.length) return
      for (const word of words) socket.write(`$${word.length}\r\n${word}\r\n`)
    })
    const client = await connect(server.port, after)

    const all = Promise.all(words.map((word) => client.command("ECHO", word)))
    const replies = await awaiting("replies from a server that replies only after it has received all commands", all)
    const scenario = `${words.length} ECHO commands, long and short, without waiting in between`
    assertEqual(server.received(), expected, `${scenario}: what the server received`)
    assertMatches(replies, words.map(bulk), scenario)
  })

  test(
    "1f.4",
    "replies that arrive in pieces are matched to the right commands",
    { rules: [28] },
    async ({ after }) => {
      const server = await fakeServer(after, (socket) => {
        if (!server.received().endsWith(request("B"))) return
        socket.write("$3\r\nfi")
        setImmediate(() => socket.write("r\r\n$3\r\nsec\r\n"))
      })
      const client = await connect(server.port, after)

      const replies = await Promise.all([client.command("A"), client.command("B")])
      assertMatches(replies, [bulk("fir"), bulk("sec")], "A and B; the replies arrive in two pieces")
    },
  )

  test("1f.5", "all pending commands reject when the connection is lost", { rules: [29] }, async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.received().endsWith(request("C"))) socket.destroy()
    })
    const client = await connect(server.port, after)

    const scenario = "A, B and C sent; the server disconnects without replying"
    const waiting = ["A", "B", "C"].map((name) =>
      assertRejects(client.command(name), { name: "ConnectionLost" }, scenario),
    )
    await Promise.all(waiting)
  })

  test("1f.6", "a command is never sent twice", { rules: [29] }, async ({ after }) => {
    let answers = false
    const server = await fakeServer(after, (socket) => {
      if (answers) socket.write("+OK\r\n")
      else socket.destroy()
    })
    const client = await connect(server.port, after)

    const scenario = "INCR n; the server disconnects without replying"
    await assertRejects(client.command("INCR", "n"), { name: "ConnectionLost" }, scenario)

    answers = true
    assertMatches(await client.command("PING"), ok, `${scenario}; then PING`)
    assertEqual(
      server.received(),
      request("INCR", "n") + request("PING"),
      `${scenario}; then PING: what the server received`,
    )
  })

  test("1f.7", "commands sent after a lost connection share one new connection", { rules: [30] }, async ({ after }) => {
    const first = await fakeServer(after, (socket) => socket.write("+one\r\n"))
    const client = await connect(first.port, after)
    assertMatches(await client.command("A"), simple("one"), "A, to the first server")

    await first.close()
    const second = await fakeServer(
      after,
      (socket) => {
        if (second.received() === request("B") + request("C") + request("D")) socket.write(":1\r\n:2\r\n:3\r\n")
      },
      first.port,
    )

    await turns() // wait until the client detects that the connection is lost
    const replies = await Promise.all([client.command("B"), client.command("C"), client.command("D")])
    assertMatches(replies, [integer(1), integer(2), integer(3)], "B, C, D concurrently, after the server was restarted")
    assertEqual(second.connections(), 1, "B, C, D concurrently, after the server was restarted: new connections")
  })

  test(
    "1f.8",
    "a command rejects with NotConnected when no server is listening",
    { rules: [30, 31] },
    async ({ after }) => {
      const server = await fakeServer(after, (socket) => socket.write("+OK\r\n"))
      const client = await connect(server.port, after)
      await client.command("A")

      await server.close()
      await turns() // wait until the client detects that the connection is lost
      await assertRejects(client.command("B"), { name: "NotConnected" }, "A; the server stops; B")
      await assertRejects(client.command("C"), { name: "NotConnected" }, "A; the server stops; B; C")

      const back = await fakeServer(after, (socket) => socket.write("+back\r\n"), server.port)
      assertMatches(await client.command("D"), simple("back"), "A; the server stops; B; C; the server is restarted; D")

      await back.close()
      await turns()
      await assertRejects(client.command("E"), { name: "NotConnected" }, "the server stops for the second time; E")

      const closed = await client.close().then(() => "it resolves", String)
      assertEqual(closed, "it resolves", "a command has failed to reconnect; close")
    },
  )

  test(
    "1f.9",
    "`connect` rejects with NotConnected when no server is listening",
    { rules: [31] },
    async ({ after }) => {
      const server = await fakeServer(after, () => undefined)
      await server.close()
      await assertRejects(
        project.connect({ port: server.port }),
        { name: "NotConnected" },
        "connect to a port with no server",
      )
    },
  )

  test(
    "1f.10",
    "`close`: sent commands get ConnectionLost, later ones NotConnected",
    { rules: [31] },
    async ({ after }) => {
      const server = await listen(after, 0)
      const client = await connect(server.port, after)
      const waiting = assertRejects(
        client.command("A"),
        { name: "ConnectionLost" },
        "A, to a server that is stuck; close",
      )
      await until("the command A to arrive", () => server.sockets.some(({ bytesRead }) => bytesRead > 0))

      const ended = waiting.then(() => readToEnd(server, "the connection to end after close"))
      await Promise.all([client.close(), ended])
      await assertRejects(client.command("B"), { name: "NotConnected" }, "close; B")
      await awaiting("the second `client.close` to resolve", client.close())
    },
  )

  test(
    "1f.11",
    "the client closes the connection when the server sends garbage",
    { rules: [29] },
    async ({ after }) => {
      const server = await listen(after, 0, (socket) => socket.once("readable", () => socket.write("$oops\r\n")))
      const client = await connect(server.port, after)
      await assertRejects(
        client.command("A"),
        { name: "ConnectionLost" },
        "A; the server replies with garbage, and is then stuck",
      )
      await readToEnd(server, "the client to close the connection after garbage")
    },
  )

  test(
    "1f.12",
    "an empty command rejects immediately, and the client keeps working",
    { rules: [27] },
    async ({ after }) => {
      const client = await connect((await startServer(after)).port, after)
      await assertRejects(client.command(), { name: "Error" }, "command() with no arguments")
      assertMatches(await client.command("PING"), simple("PONG"), "command() with no arguments; then PING")

      await assertRejects(client.command("ECHO", "€"), { name: "Error" }, "an argument that contains “€”")
      assertMatches(await client.command("PING"), simple("PONG"), "an argument that contains “€”; then PING")
    },
  )

  test("1f.13", "a partial reply is discarded when the connection is lost", { rules: [30] }, async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.connections() > 1) socket.write("+whole\r\n")
      else socket.end("$10\r\nhalf")
    })
    const client = await connect(server.port, after)

    await assertRejects(client.command("A"), { name: "ConnectionLost" }, "A; half a reply, then the connection ends")
    await turns() // wait until the client detects that the connection is lost
    assertMatches(
      await client.command("B"),
      simple("whole"),
      "A; half a reply, then the connection ends; B on a new connection",
    )
  })

  test("1f.14", "replies that precede garbage are still delivered", { rules: [27, 29] }, async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.received().endsWith(request("B"))) socket.write("+one\r\n$oops\r\n")
    })
    const client = await connect(server.port, after)

    const replies = await Promise.allSettled([client.command("A"), client.command("B")])
    const expected = [{ status: "fulfilled", value: simple("one") }, { status: "rejected" }]
    assertMatches(replies, expected, "A, B; the server sends +one and garbage: the results")
  })

  test("1f.15", "the client survives a reset, and reconnects every time", { rules: [29, 30] }, async ({ after }) => {
    const server = await fakeServer(after, (socket, data) =>
      data.includes("A") ? socket.resetAndDestroy() : socket.write("+OK\r\n"),
    )
    const client = await connect(server.port, after)

    for (const round of [1, 2, 3]) {
      const scenario = `round ${round}: A; the server resets the connection`
      await assertRejects(client.command("A"), { name: "ConnectionLost" }, scenario)
      assertMatches(await client.command("B"), ok, `${scenario}; B`)
    }
  })

  test(
    "1f.16",
    "a command that is waiting for a connection is not sent after `close`",
    { rules: [30, 31] },
    async ({ after }) => {
      for (const isConnecting of [false, true]) {
        const server = await fakeServer(after, (socket) => socket.destroy())
        const client = await connect(server.port, after)
        await assertRejects(client.command("A"), { name: "ConnectionLost" }, "A; the server disconnects")

        const scenario = "A; the server disconnects; B, which has to reconnect; close, before the connection is made"
        const waiting = assertRejects(client.command("B"), { name: "NotConnected" }, scenario)
        if (isConnecting) {
          // Microtasks let the client begin to connect, but give the connection no time to be made.
          for (let i = 0; i < 10; i++) await Promise.resolve()
        }
        await Promise.all([client.close(), waiting])

        await turns()
        await until("every connection to end after close", server.areAllClosed)
        assertEqual(server.received(), request("A"), `${scenario}: what the server received`)
      }
    },
  )

  test("1f.17", "the client connects and reconnects to the given host", { rules: [27, 30, 31] }, async ({ after }) => {
    const host = await secondHost()
    const onConnection = (socket: Socket) => {
      socket.on("data", (data) => {
        if (data.includes("B")) socket.destroy()
        else socket.write("+OK\r\n")
      })
    }
    const { port } = await listen(after, 0, onConnection, host)
    const client = await project.connect({ port, host })
    after(() => client.close())

    assertMatches(await client.command("A"), ok, `A, to a server at ${host}`)
    await assertRejects(client.command("B"), { name: "ConnectionLost" }, "A; B; the server disconnects")
    assertMatches(
      await client.command("C").catch(String),
      ok,
      `A, to a server at ${host}; B; the server disconnects; C`,
    )
  })
})
