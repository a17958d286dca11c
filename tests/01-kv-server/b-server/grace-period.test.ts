/** Tests of the grace period, about one second, between the server's last reply and the end of the connection. */
import { subscribe, unsubscribe } from "node:diagnostics_channel"
import { Socket } from "node:net"
import {
  awaiting,
  test,
  group,
  assertTrue,
  speedUpTimers,
  isNothingPending,
  assertEqual,
  show,
  type After,
} from "#suite"
import { waitForEnd, openHalfClosable } from "../../support/sockets/sockets.ts"
import { startServer } from "../support/wire.ts"
import { Wire } from "../../support/sockets/wire.ts"

/** Lines after which the server ends the connection. */
const lastLines = ["$oops", "QUIT"]

/** Sends `last` and waits for the server to end its side. The client's side stays open. */
async function provokeHangUp(after: After, port: number, last: string): Promise<Socket> {
  const socket = openHalfClosable(after, port)
  socket.resume().write(`${last}\r\n`)
  await waitForEnd(socket)
  return socket
}

/**
 * Whether the server has destroyed its socket. A client can tell only by writing: the first write causes a reset, and a
 * later one fails.
 */
async function isReset(socket: Socket, other: Wire): Promise<boolean> {
  for (let i = 0; i < 3 && !socket.destroyed; i++) {
    socket.write("more")
    await other.command("PING")
  }
  return socket.destroyed
}

/**
 * Holds back all writes on the connections that this process accepts from now on. To the server, it looks as if the
 * client had stopped reading and every buffer on the way were full.
 * @returns a function that lets the writes finish
 */
function holdWrites(after: After): () => void {
  let release = (): void => undefined
  const released = new Promise<void>((resolve) => (release = resolve))

  const hold = (message: unknown): void => {
    if (typeof message !== "object" || message === null || !("socket" in message)) return
    const { socket } = message
    if (!(socket instanceof Socket)) return

    for (const name of ["_write", "_writev"]) {
      const write: unknown = Reflect.get(socket, name)
      if (typeof write !== "function") continue

      const writeLater = (...args: unknown[]): void => {
        void released.then(() => Reflect.apply(write, socket, args))
      }
      Object.defineProperty(socket, name, { value: writeLater })
    }
  }

  subscribe("net.server.socket", hold)
  after(() => unsubscribe("net.server.socket", hold))
  return release
}

group("1b", "The server", () => {
  test(
    "1b.23",
    "after its last reply, the server keeps reading for a short time",
    { rules: [35] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)
      // From now on, every timer shorter than 250 ms fires after 1 ms. `wait` still waits in real time.
      const wait = speedUpTimers(after, 250)

      const assertStillReading = async (last: string): Promise<void> => {
        // On a busy machine, the grace period may end before the suite has sent everything, so it tries three times.
        for (let attempt = 1; ; attempt++) {
          const socket = await provokeHangUp(after, port, last)
          await wait(2)
          const wasReset = await isReset(socket, other)
          if (!wasReset) return

          const scenario = `a client sends ${last}, and more bytes a quarter of a second after the reply (the test speeds up your timers)`
          assertTrue(attempt < 3, { scenario, expected: "the server to discard them", got: "a connection reset" })
        }
      }

      for (const last of lastLines) await assertStillReading(last)
    },
  )

  test(
    "1b.25",
    "about a second after its last reply, the server destroys the socket",
    { rules: [35] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)
      const wait = speedUpTimers(after, 3_000)
      const open = new Map<string, Socket>()
      for (const last of lastLines) open.set(last, await provokeHangUp(after, port, last))

      // Wait longer and longer. The short pauses are enough if the server's timers were sped up. Otherwise, a single
      // pause must outlast the grace period, because each write by `isReset` may restart that period.
      for (const pauseMs of [2, 20, 1_200, 2_500]) {
        // The grace period is optional. A server that has none must not make every run of the suite wait this long.
        if (pauseMs > 20 && isNothingPending()) break
        if (open.size > 0) await awaiting("the server to destroy its socket", wait(pauseMs))

        for (const [last, socket] of open) {
          if (await isReset(socket, other)) open.delete(last)
        }
      }

      for (const last of open.keys()) {
        const scenario = `a client sends ${last}, reads the reply, and never closes its half of the connection`
        assertTrue(false, {
          scenario,
          expected: "the server to destroy its socket after about a second",
          got: "it stays open",
        })
      }
    },
  )

  test(
    "1b.26",
    "the one-second grace period begins only when the last reply has been sent",
    { rules: [35] },
    async ({ after }) => {
      const { port } = await startServer(after)
      const other = await Wire.open(port, after)
      await other.command("PING")

      const wait = speedUpTimers(after, 3_000)
      const release = holdWrites(after)
      const garbage = await Wire.open(port, after)
      const quit = await Wire.open(port, after)
      garbage.send("$oops\r\n")
      quit.send("ECHO bye\r\nQUIT\r\n")

      await other.roundTrips(3)
      await wait(2)
      release()

      const slow =
        "over a network that takes three seconds to accept the server's writes (the test speeds up your timers)"
      const error = await garbage.untilEnd()
      assertTrue(error.startsWith("-ERR Protocol error"), {
        scenario: `garbage, ${slow}`,
        expected: "the error reply",
        got: show(error),
      })
      assertEqual(await quit.untilEnd(), "$3\r\nbye\r\n+OK\r\n", `ECHO bye and QUIT, ${slow}: the replies`)
    },
  )
})
