/** More tests of the key-value server: half-closed connections, QUIT, protocol versions, and the listening address. */
import { once } from "node:events"
import { createConnection } from "node:net"
import { awaiting, test, group, assertEqual } from "#suite"
import { project } from "../support/project.ts"
import { waitForEnd, openHalfClosable, secondHost } from "../../support/sockets/sockets.ts"
import { startServer } from "../support/wire.ts"
import { request, Wire } from "../../support/sockets/wire.ts"

group("1b", "The server", () => {
  test(
    "1b.16",
    "the server listens only on 127.0.0.1, so other machines cannot connect",
    { rules: [9] },
    async ({ after }) => {
      const { port } = await startServer(after)

      // The test does not wait for these connections to be refused: macOS has no 127.0.0.2, and lets a connection to it
      // hang. Instead, 20 round trips on another connection give them time to be accepted.
      const accepted: string[] = []
      for (const host of ["127.0.0.2", "::1"]) {
        const socket = createConnection({ port, host }, () => accepted.push(host)).on("error", () => undefined)
        after(() => socket.destroy())
      }

      const wire = await Wire.open(port, after)
      await wire.roundTrips(20)
      assertEqual(
        accepted.toSorted(),
        [],
        "which of this machine's other addresses, 127.0.0.2 and ::1, accept a connection",
      )
    },
  )

  test(
    "1b.18",
    "after QUIT, POST or garbage, nothing is executed, even if it arrives later",
    { rules: [39, 41] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)

      for (const last of ["QUIT", "POST / HTTP/1.1", "$oops"]) {
        const socket = openHalfClosable(after, port)
        socket.resume().write(`${last}\r\nINCR n\r\n`)
        await waitForEnd(socket)

        socket.write("INCR n\r\n")
        await other.roundTrips(3)
        assertEqual(
          await other.command("GET", "n"),
          "$-1\r\n",
          `one client sends ${last}, INCR n, and later INCR n again; another sends GET n`,
        )
      }

      other.send("INCR n\r\nQUIT\r\n")
      assertEqual(await other.untilEnd(), ":1\r\n+OK\r\n", "INCR n and QUIT, sent at once: the replies")
    },
  )

  test("1b.19", "each connection has its own protocol version", { rules: [7, 40] }, async ({ after }) => {
    const { port } = await startServer(after)
    const newer = openHalfClosable(after, port)
    let received = ""
    newer.on("data", (data: Buffer) => (received += data.toString()))

    newer.write("HELLO 3\r\nGET none\r\nPING\r\n")
    while (!received.endsWith("+PONG\r\n")) await awaiting("the replies to HELLO 3, GET and PING", once(newer, "data"))
    assertEqual(received.slice(-10), "_\r\n+PONG\r\n", "HELLO 3, GET none, PING: the last two replies")

    const older = await Wire.open(port, after)
    assertEqual(await older.command("GET", "none"), "$-1\r\n", "one client has sent HELLO 3; another sends GET none")
  })

  test("1b.20", "the server listens on the given host", { rules: [9] }, async ({ after }) => {
    const host = await secondHost()
    const server = await project.startServer({ port: 0, host })
    after(() => server.close())

    const socket = openHalfClosable(after, server.port, host)
    const connected = once(socket, "connect").then(() => "connected", String)
    assertEqual(
      await awaiting("a connection", connected),
      "connected",
      `the server is started with the host ${host}; a client connects there`,
    )
  })

  test(
    "1b.24",
    "a client that stops sending receives all replies, even if it reads late",
    { rules: [6, 34] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)
      const value = "x".repeat(32_768)
      await other.command("SET", "big", value)

      const slow = openHalfClosable(after, port).end(request("GET", "big").repeat(200))
      await other.roundTrips(10)

      let received = 0
      slow.on("data", (data: Buffer) => (received += data.length))
      await waitForEnd(slow)

      const scenario =
        "a client requests a 32 KiB value 200 times, closes its half of the connection, and only then reads"
      const replyBytes = `$32768\r\n${value}\r\n`.length
      assertEqual(received / replyBytes, 200, `${scenario}: the number of replies`)
    },
  )
})
