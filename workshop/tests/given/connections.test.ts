/** Tests project 10's provided code for connections: `Connections` on the client's side, and the server's listener. */
import { once } from "node:events"
import { connect, Socket } from "node:net"
import { afterEach, expect, onTestFinished, test, vi } from "vitest"
import type { Client } from "../../../projects/01-kv-server/contract.ts"
import { Connections } from "../../../projects/10-the-system/given/connections.ts"
import type * as Listening from "../../../projects/10-the-system/given/listener.ts"
import { encode } from "../../../solutions/01-kv-server/optional/resp.ts"
import type * as ClusterClient from "../../../solutions/10-the-system/client.ts"
import { freePort } from "../../lib/ports.ts"
import { loadWithReference } from "../helpers/load-code.ts"

/**
 * Returns `Connections` whose attempts to connect hang until the test calls `accept`. This imitates a machine that is
 * switched off, which neither accepts nor refuses a connection. No real address behaves like that on every laptop.
 */
function switchedOff(): { readonly connections: Connections; readonly accept: (client: Client) => void } {
  const attempts: ((client: Client) => void)[] = []
  return {
    connections: new Connections(() => new Promise((resolve) => attempts.push(resolve))),
    accept: (client) => attempts.at(-1)?.(client),
  }
}

const address = { host: "192.0.2.1", port: 8001 }

afterEach(() => vi.useRealTimers())

test("a command for a machine that does not respond is not sent, even if the connection is made later", async () => {
  vi.useFakeTimers()
  const { connections, accept } = switchedOff()

  const sent = connections.send(address, ["INCR", "n"], Date.now() + 500)
  await vi.advanceTimersByTimeAsync(500)

  expect(await sent).toMatchObject({ type: "not-sent", why: expect.stringContaining("192.0.2.1:8001") as unknown })

  const late = { command: vi.fn(), close: vi.fn() }
  accept(late)
  await vi.runAllTimersAsync()

  expect(late.command).not.toHaveBeenCalled()
  expect(late.close).toHaveBeenCalledOnce()
})

test("`close` does not wait for a machine that does not respond", async () => {
  vi.useFakeTimers()
  const { connections } = switchedOff()
  void connections.send(address, ["INCR", "n"], Date.now() + 60_000)

  const closed = vi.fn()
  void connections.close().then(closed)
  await vi.advanceTimersByTimeAsync(1_000)

  expect(closed).toHaveBeenCalled()
})

test("a command that cannot be encoded gets an error reply, so that a client does not retry it", async () => {
  const { connections, accept } = switchedOff()
  const sent = connections.send(address, ["SET", "k", "€"], Date.now() + 60_000)

  accept({
    command: vi.fn().mockImplementation((...words: string[]) => encode({ type: "bulk", value: words.join(" ") })),
    close: vi.fn(),
  })

  expect(await sent).toEqual({
    type: "reply",
    reply: { type: "error", value: expect.stringMatching(/^ERR .*€/) as unknown },
  })
})

// The suite accepts a fixed wait, so only this test notices if the reference's stops growing.
test("the reference client waits longer at each attempt, but begins with a second for each server and command", async () => {
  const code = await loadWithReference<typeof ClusterClient & { Connections: typeof Connections }>([
    "solutions/10-the-system/client.ts",
    "projects/10-the-system/given/connections.ts",
  ])
  vi.useFakeTimers({ toFake: ["Date"] })

  const waits: number[] = []
  code.Connections.prototype.send = (_address, _words, until) => {
    waits.push(until - Date.now())
    if (waits.length < 5) return Promise.resolve({ type: "no-reply", why: "timed out" })
    return Promise.resolve({ type: "reply", reply: { type: "bulk", value: "1" } })
  }
  await code.connectCluster({ addresses: [address, { ...address, port: 8002 }] }).command("GET", "k")

  // Five attempts to open the session go to the two servers in turn, and then comes the command.
  const [firstAtN1, firstAtN2, secondAtN1 = 0, , thirdAtN1 = 0, nextCommand] = waits
  expect([firstAtN1, firstAtN2, nextCommand]).toEqual([1_000, 1_000, 1_000])
  expect(secondAtN1).toBeGreaterThan(1_400)
  expect(thirdAtN1).toBeGreaterThan(1.4 * secondAtN1)
})

test("a client that falls idle a second time can still make room for a new one", async () => {
  const { listen } = await loadWithReference<typeof Listening>(["projects/10-the-system/given/listener.ts"])
  const timeouts = vi.spyOn(Socket.prototype, "setTimeout")
  const port = await freePort()

  const listener = await listen(
    { host: "127.0.0.1", port },
    (_, answer) => answer({ type: "simple", value: "OK" }),
    () => undefined,
  )

  const clients: Socket[] = []
  onTestFinished(async () => {
    timeouts.mockRestore()
    for (const client of clients) client.destroy()
    await listener.close()
  })

  const sendGet = async (client: Socket): Promise<string> => {
    client.write("*2\r\n$3\r\nGET\r\n$1\r\nx\r\n")
    return String(await once(client, "data"))
  }

  const first = connect(port, "127.0.0.1")
  clients.push(first)
  await sendGet(first)

  // Fire the idle timeout of the server's first socket by hand. Waiting for it would take 30 seconds.
  const fallIdle = () => timeouts.mock.contexts.find((socket) => socket instanceof Socket)?.emit("timeout")
  fallIdle()
  await sendGet(first)
  fallIdle()

  const maxClients = 1_000
  for (let i = 0; i < maxClients; i++) {
    const client = connect(port, "127.0.0.1")
    clients.push(client)
    expect(await sendGet(client)).toBe("+OK\r\n")
  }
})
