/** Provided: a client that gets no reply sends its command again, which must count only once (section 8). */
import { encode, RespDecoder } from "#01-kv-server"
import { connectCluster, machine, maxSessions, toRequest } from "#10-the-system"
import { once } from "node:events"
import { createServer } from "node:net"
import { expect, onTestFinished, test } from "vitest"
import type { Address, Command, Request, RespValue } from "../../../../../projects/10-the-system/contract.ts"
import { timeout } from "./test-cluster.ts"

/** The state machine, which is given each request as if it were the next committed entry. */
class Store {
  #state = machine.initial

  apply(request: Request): RespValue {
    const { state, result } = machine.apply(this.#state, request)
    this.#state = state
    return result
  }

  openSession(): string {
    const reply = this.apply({ type: "open" })
    return reply.type === "bulk" ? reply.value : expect.fail(`no session was opened: ${JSON.stringify(reply)}`)
  }

  increment(session: string, sequence: number): RespValue {
    return this.apply({ type: "once", session, sequence, command: { name: "INCR", args: ["visits"] } })
  }

  expectVisits(count: number): void {
    const reply = this.apply({ type: "plain", command: { name: "GET", args: ["visits"] } })
    expect(reply, "GET visits").toEqual({ type: "bulk", value: String(count) })
  }
}

test("a retry counts once and gets its first reply, although another client's command came in between", () => {
  const store = new Store()
  const alice = store.openSession()
  const bob = store.openSession()

  const firstReply = store.increment(alice, 1)
  store.increment(bob, 1)
  const secondReply = store.increment(alice, 1)

  store.expectVisits(2)
  expect(secondReply).toEqual(firstReply)
})

test("a retry counts once, although it arrives after the same client's later commands", () => {
  const store = new Store()
  const alice = store.openSession()
  const commands = 12

  for (let sequence = 1; sequence <= commands; sequence++) store.increment(alice, sequence)
  for (let sequence = 1; sequence <= commands; sequence++) store.increment(alice, sequence)

  store.expectVisits(commands)
})

test("a retry counts once, although it is so late that its session has been forgotten", () => {
  const store = new Store()
  const alice = store.openSession()

  store.increment(alice, 1)
  for (let i = 0; i < maxSessions; i++) store.openSession()
  store.increment(alice, 1)

  store.expectVisits(1)
})

test("the client's own retry counts once", { timeout }, async () => {
  const store = new Store()

  // This server executes the first INCR, but then says that it doesn't know what has become of it.
  let hasLostReply = false
  const address = await startServer((command) => {
    const request = toRequest(command)
    const reply = request.type === "error" ? request : store.apply(request)
    if (reply.type !== "integer" || hasLostReply) return reply

    hasLostReply = true
    return { type: "error", value: "UNKNOWN the leader has changed" }
  })

  const client = connectCluster({ addresses: [address], timeoutMs: timeout })
  onTestFinished(() => client.close(), timeout)

  expect(await client.command("INCR", "visits")).toMatchObject({ type: "integer" })
  store.expectVisits(1)
})

/** Starts a server that speaks the Redis protocol, on any free port, until the test ends. */
async function startServer(answer: (command: Command) => RespValue): Promise<Address> {
  const server = createServer((socket) => {
    const decoder = new RespDecoder()
    socket.on("error", () => undefined) // a client may hang up at any time
    socket.on("data", (bytes) => {
      for (const message of decoder.push(bytes).values) socket.write(encode(answer(toCommand(message))))
    })
  })
  onTestFinished(() => void server.close())

  const host = "127.0.0.1"
  await once(server.listen(0, host), "listening")
  const address = server.address()
  return typeof address === "object" && address ? { host, port: address.port } : expect.fail("the server has no port")
}

function toCommand(message: RespValue): Command {
  const items = message.type === "array" ? message.items : []
  const [name = "", ...args] = items.map((item) => (item.type === "bulk" ? item.value : ""))
  return { name, args }
}
