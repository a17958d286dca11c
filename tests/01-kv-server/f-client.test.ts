/** Tests of the key-value client, mostly against a fake server (see `wire.ts`). */
import type { Socket } from "node:net"
import { awaiting, test, group, matches, rejects, same, turns, until } from "#suite"
import { mixedTexts } from "../support/mixed-sizes.ts"
import { bulk, integer, nothing, project, simple } from "./support/project.ts"
import { listen, secondHost, type Listener } from "../support/sockets/sockets.ts"
import { connect, fakeServer, request, startServer } from "./support/wire.ts"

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
  test("1f.1", [27], "a command resolves to its reply", async ({ after }) => {
    const server = await fakeServer(after, (socket) => socket.write("+PONG\r\n"))
    const client = await connect(server.port, after)
    matches(await client.command("PING"), simple("PONG"), "a PING command sent to the suite's own server")
    same(server.received(), request("PING"), "what the server received")
  })

  test("1f.2", [27], "your client handles every kind of reply from your server, even errors", async ({ after }) => {
    const client = await connect((await startServer(after)).port, after)
    matches(await client.command("SET", "k", "a\r\nb\u00ff"), ok, "SET k")
    matches(await client.command("GET", "k"), bulk("a\r\nb\u00ff"), "GET k")
    matches(await client.command("GET", "none"), nothing, "GET none")
    matches(await client.command("INCR", "n"), integer(1), "INCR n")

    const error = await client.command("NOPE")
    same(error.type, "error", "the type of the reply to NOPE")
  })

  test("1f.3", [28], "commands are pipelined, and each gets its own reply", async ({ after }) => {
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
    same(server.received(), expected, `${scenario}: what the server received`)
    matches(replies, words.map(bulk), scenario)
  })

  test("1f.4", [28], "replies that arrive in pieces are matched to the right commands", async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (!server.received().endsWith(request("B"))) return
      socket.write("$3\r\nfi")
      setImmediate(() => socket.write("r\r\n$3\r\nsec\r\n"))
    })
    const client = await connect(server.port, after)

    const replies = await Promise.all([client.command("A"), client.command("B")])
    matches(replies, [bulk("fir"), bulk("sec")], "A and B; the replies arrive in two pieces")
  })

  test("1f.5", [29], "all pending commands reject when the connection is lost", async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.received().endsWith(request("C"))) socket.destroy()
    })
    const client = await connect(server.port, after)

    const scenario = "A, B and C sent; the server disconnects without replying"
    const waiting = ["A", "B", "C"].map((name) => rejects(client.command(name), "ConnectionLost", [], scenario))
    await Promise.all(waiting)
  })

  test("1f.6", [29], "a command is never sent twice", async ({ after }) => {
    let answers = false
    const server = await fakeServer(after, (socket) => {
      if (answers) socket.write("+OK\r\n")
      else socket.destroy()
    })
    const client = await connect(server.port, after)

    const scenario = "INCR n; the server disconnects without replying"
    await rejects(client.command("INCR", "n"), "ConnectionLost", [], scenario)

    answers = true
    matches(await client.command("PING"), ok, `${scenario}; then PING`)
    same(server.received(), request("INCR", "n") + request("PING"), `${scenario}; then PING: what the server received`)
  })

  test("1f.7", [30], "commands sent after a lost connection share one new connection", async ({ after }) => {
    const first = await fakeServer(after, (socket) => socket.write("+one\r\n"))
    const client = await connect(first.port, after)
    matches(await client.command("A"), simple("one"), "A, to the first server")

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
    matches(replies, [integer(1), integer(2), integer(3)], "B, C, D concurrently, after the server was restarted")
    same(second.connections(), 1, "B, C, D concurrently, after the server was restarted: new connections")
  })

  test("1f.8", [30, 31], "a command rejects with NotConnected when no server is listening", async ({ after }) => {
    const server = await fakeServer(after, (socket) => socket.write("+OK\r\n"))
    const client = await connect(server.port, after)
    await client.command("A")

    await server.close()
    await turns() // wait until the client detects that the connection is lost
    await rejects(client.command("B"), "NotConnected", [], "A; the server stops; B")
    await rejects(client.command("C"), "NotConnected", [], "A; the server stops; B; C")

    const back = await fakeServer(after, (socket) => socket.write("+back\r\n"), server.port)
    matches(await client.command("D"), simple("back"), "A; the server stops; B; C; the server is restarted; D")

    await back.close()
    await turns()
    await rejects(client.command("E"), "NotConnected", [], "the server stops for the second time; E")

    const closed = await client.close().then(() => "it resolves", String)
    same(closed, "it resolves", "a command has failed to reconnect; close")
  })

  test("1f.9", [31], "`connect` rejects with NotConnected when no server is listening", async ({ after }) => {
    const server = await fakeServer(after, () => undefined)
    await server.close()
    await rejects(project.connect({ port: server.port }), "NotConnected", [], "connect to a port with no server")
  })

  test("1f.10", [31], "`close`: sent commands get ConnectionLost, later ones NotConnected", async ({ after }) => {
    const server = await listen(after, 0)
    const client = await connect(server.port, after)
    const waiting = rejects(client.command("A"), "ConnectionLost", [], "A, to a server that is stuck; close")
    await until("the command A to arrive", () => server.sockets.some(({ bytesRead }) => bytesRead > 0))

    const ended = waiting.then(() => readToEnd(server, "the connection to end after close"))
    await Promise.all([client.close(), ended])
    await rejects(client.command("B"), "NotConnected", [], "close; B")
    await awaiting("the second `client.close` to resolve", client.close())
  })

  test("1f.11", [29], "the client closes the connection when the server sends garbage", async ({ after }) => {
    const server = await listen(after, 0, (socket) => socket.once("readable", () => socket.write("$oops\r\n")))
    const client = await connect(server.port, after)
    await rejects(client.command("A"), "ConnectionLost", [], "A; the server replies with garbage, and is then stuck")
    await readToEnd(server, "the client to close the connection after garbage")
  })

  test("1f.12", [27], "an empty command rejects immediately, and the client keeps working", async ({ after }) => {
    const client = await connect((await startServer(after)).port, after)
    await rejects(client.command(), undefined, [], "command() with no arguments")
    matches(await client.command("PING"), simple("PONG"), "command() with no arguments; then PING")

    await rejects(client.command("ECHO", "€"), undefined, [], "an argument that contains “€”")
    matches(await client.command("PING"), simple("PONG"), "an argument that contains “€”; then PING")
  })

  test("1f.13", [30], "a partial reply is discarded when the connection is lost", async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.connections() > 1) socket.write("+whole\r\n")
      else socket.end("$10\r\nhalf")
    })
    const client = await connect(server.port, after)

    await rejects(client.command("A"), "ConnectionLost", [], "A; half a reply, then the connection ends")
    await turns() // wait until the client detects that the connection is lost
    matches(
      await client.command("B"),
      simple("whole"),
      "A; half a reply, then the connection ends; B on a new connection",
    )
  })

  test("1f.14", [27, 29], "replies that precede garbage are still delivered", async ({ after }) => {
    const server = await fakeServer(after, (socket) => {
      if (server.received().endsWith(request("B"))) socket.write("+one\r\n$oops\r\n")
    })
    const client = await connect(server.port, after)

    const replies = await Promise.allSettled([client.command("A"), client.command("B")])
    const expected = [{ status: "fulfilled", value: simple("one") }, { status: "rejected" }]
    matches(replies, expected, "A, B; the server sends +one and garbage: the results")
  })

  test("1f.15", [29, 30], "the client survives a reset, and reconnects every time", async ({ after }) => {
    const server = await fakeServer(after, (socket, data) =>
      data.includes("A") ? socket.resetAndDestroy() : socket.write("+OK\r\n"),
    )
    const client = await connect(server.port, after)

    for (const round of [1, 2, 3]) {
      const scenario = `round ${round}: A; the server resets the connection`
      await rejects(client.command("A"), "ConnectionLost", [], scenario)
      matches(await client.command("B"), ok, `${scenario}; B`)
    }
  })

  test("1f.16", [30, 31], "a command that is waiting for a connection is not sent after `close`", async ({ after }) => {
    for (const isConnecting of [false, true]) {
      const server = await fakeServer(after, (socket) => socket.destroy())
      const client = await connect(server.port, after)
      await rejects(client.command("A"), "ConnectionLost", [], "A; the server disconnects")

      const scenario = "A; the server disconnects; B, which has to reconnect; close, before the connection is made"
      const waiting = rejects(client.command("B"), "NotConnected", [], scenario)
      if (isConnecting) {
        // Microtasks let the client begin to connect, but give the connection no time to be made.
        for (let i = 0; i < 10; i++) await Promise.resolve()
      }
      await Promise.all([client.close(), waiting])

      await turns()
      await until("every connection to end after close", server.areAllClosed)
      same(server.received(), request("A"), `${scenario}: what the server received`)
    }
  })

  test("1f.17", [27, 30, 31], "the client connects and reconnects to the given host", async ({ after }) => {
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

    matches(await client.command("A"), ok, `A, to a server at ${host}`)
    await rejects(client.command("B"), "ConnectionLost", [], "A; B; the server disconnects")
    matches(await client.command("C").catch(String), ok, `A, to a server at ${host}; B; the server disconnects; C`)
  })
})
