import { once } from "node:events"
import fc from "fast-check"
import { mkdirSync, readdirSync, symlinkSync } from "node:fs"
import { createConnection } from "node:net"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Codec } from "../../../projects/03-planning/contract.ts"
import { runProgram } from "../../../projects/03-planning/given/terminal.ts"
import type { Ask, Project as System } from "../../../projects/10-the-system/contract.ts"
import { openLocked } from "../../../projects/10-the-system/given/lock.ts"
import { keySlot } from "../../../projects/10-the-system/given/redis-cluster.ts"
import { Room } from "../../../projects/10-the-system/given/internal/clients/room.ts"
import { Timers } from "../../../projects/10-the-system/given/timers.ts"
import { fullCodec, type FullPacket } from "../../../projects/11-the-rest-of-raft/given/internal/server/codec.ts"
import { worthCompacting } from "../../../projects/11-the-rest-of-raft/given/internal/server/compaction.ts"
import { keysIn, sizeOf } from "../../../projects/11-the-rest-of-raft/given/sizes.ts"
import { notImplemented } from "../../../projects/not-implemented.ts"
import { apply, emptyState } from "../../../solutions/01-kv-server/kv.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { freePort } from "../../lib/ports.ts"
import { parseStage } from "../../course/stages.ts"
import { bundleProject } from "../../run/bundle.ts"
import { makeTree } from "../../lib/trees.ts"
import { reference } from "../../run/code-source.ts"

/** Tests for the given code. Suites cannot test it, since it works before a student has written anything. */

test("with a secret, a packet is accepted only once and only by the intended process, regardless of clock differences", () => {
  const [n1, n2, later, stranger] = ["a secret", "a secret", "a secret", "another"].map(fullCodec)
  const send = (from?: Codec<FullPacket>, ...[id, to, nonce]: readonly [string, string, number]): Uint8Array =>
    from?.encode({ type: "Pong", from: id, to, nonce }) ?? new Uint8Array()

  const isPing = expect.objectContaining({ type: "Ping", nonce: 0 }) as unknown
  expect(n2?.decode(send(n1, "n1", "n2", 1))).toEqual(isPing) // n1 has not heard from this n2 process yet
  expect(n1?.decode(send(n2, "n2", "n1", 2))).toMatchObject({ nonce: 2 })

  const packets = [3, 4].map((nonce) => send(n1, "n1", "n2", nonce))
  expect(packets.map((packet) => n2?.decode(packet))).toMatchObject([{ nonce: 3 }, { nonce: 4 }])

  const restarted = fullCodec("a secret")
  // n1 was restarted, and its earlier packets stay used.
  expect(n2?.decode(send(restarted, "n1", "n2", 7))).toEqual(isPing)
  for (const packet of packets) {
    expect(() => n2?.decode(packet)).toThrow("arrived twice")
    expect(later?.decode(packet)).toEqual(isPing) // n2 was restarted
    expect(() => stranger?.decode(packet)).toThrow("not signed")
  }
  expect(() => fullCodec().decode(send(n1, "n1", "n2", 8))).toThrow("--secret-file")
  expect(n1?.decode(send(later, "n2", "n1", 5))).toMatchObject({ nonce: 5 })
  expect(later?.decode(send(n1, "n1", "n2", 6))).toMatchObject({ nonce: 6 })
})

test.each(["n1.journal", ""])(
  "if several servers lock '%s' at the same time, exactly one gets the lock",
  async (name) => {
    const folder = makeTree("lock-test")
    const own = join(folder, "n1")
    const link = join(folder, "n2")
    mkdirSync(own)
    symlinkSync(own, link, "junction")

    for (let round = 0; round < 30; round++) {
      const all = await Promise.allSettled([own, link, own].map((each) => openLocked(join(each, name), () => round)))
      const winners = all.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []))
      expect(winners).toHaveLength(1)
      await expect(openLocked(join(link, name), () => 0)).rejects.toThrow("is in use by another server")

      await winners[0]?.[1]() // the lock's file remains, as after a crash
    }

    expect(readdirSync(folder).join()).not.toContain("lock") // a container may see nothing but its own folder
  },
)

test("an election timeout never fires early, since leases rely on it", async () => {
  const early: number[] = []
  await Promise.all(
    Array.from({ length: 20 }, async (_, i) => {
      let began = 0
      const fired = new Promise<void>((resolve) => {
        const timers = new Timers({ heartbeat: 1_000, election: [30, 30], patience: 0 }, () => {
          const elapsed = performance.now() - began
          if (elapsed < 30) early.push(elapsed)
          timers.stop()
          resolve()
        })
        timers.start()
        setTimeout(() => {
          began = performance.now()
          timers.restart("electionTimeout")
        }, i) // restarts each timer at a different point in its polling interval
      })
      await fired
    }),
  )

  expect(early).toEqual([])
})

test.each([
  ["projects/03-planning/given/console.ts", /not written yet.*\nTo use our code.*: npx workshop run 3 --id n1$/],
  ["bundles/server.mjs", /not written yet.*$/],
])("if %s calls an unwritten function, it suggests only a command that exists", async (program, expected) => {
  const said = vi.spyOn(console, "error").mockImplementation(() => undefined)
  const { exitCode, argv } = process

  onTestFinished(() => {
    Object.assign(process, { exitCode, argv })
    said.mockRestore()
  })

  process.argv = ["node", program, "--id", "n1"]
  await runProgram(() => notImplemented("parseCluster", "3, rules 14 to 18"))

  expect(said.mock.calls.join("\n")).toMatch(expected)
})

const place = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: { voters: [], oldVoters: [] } }

test("a log is compacted when it is as large as the snapshot, or too large for memory", () => {
  const limit = (state: number, entry: number): number => {
    const entries = Array.from({ length: 9 }, () => ({ term: 1, command: "x".repeat(entry) }))
    const snapshot = { ...place, data: "x".repeat(state) }
    return worthCompacting({ snapshot, log: { base: { index: 0, term: 0 }, entries } })
  }

  expect(limit(0, 100)).toBe(2_000)
  expect(limit(1_500_000, 100)).toBeGreaterThan(10_000)
  expect(limit(10_000_000, 100)).toBe(20_000) // adding an entry copies the list
  expect(limit(0, 1_000_000)).toBeLessThan(150)
})

test("when capacity becomes available, only as many clients are woken as will fit", async () => {
  const room = new Room()
  const leave = Array.from({ length: 100 }, () => room.enter(1, () => undefined))
  const woken: boolean[] = []
  for (let i = 0; i < 400; i++) room.enter(1, () => woken.push(room.enter(1, () => undefined) !== null))
  for (const each of leave.slice(0, 61)) each?.()
  await new Promise(setImmediate)

  expect(woken.length).toBeGreaterThan(0)
  expect(woken).not.toContain(false)
})

test("a server stays responsive, no matter how much its clients send at once", async () => {
  await withCleanUp(async (after) => {
    const { module } = await bundleProject(parseStage("10"), reference, makeTree("given-test"))
    const { listen } = (await import(module)) as Pick<System, "listen">
    // in one turn of the event loop
    let answered = 0
    let most = 0
    const address = { host: "127.0.0.1", port: await freePort() }

    const ask: Ask = (_, answer) => {
      most = Math.max(most, ++answered)
      answer({ type: "simple", value: "OK" })
    }

    const listener = await listen(address, ask, () => undefined)
    after(() => listener.close())
    const turns = setInterval(() => (answered = 0), 0)

    after(() => {
      clearInterval(turns)
    })

    const ping = "*1\r\n$4\r\nPING\r\n"
    const sockets = Array.from({ length: 50 }, () => createConnection(address).setEncoding("utf8"))
    for (const socket of sockets) socket.write(ping)
    // The server has accepted it.
    for (const socket of sockets) if (socket.readableLength === 0) await once(socket, "readable")
    const replies = sockets.map((socket) => text(socket.end(ping.repeat(1_000))))

    expect(new Set(await Promise.all(replies))).toEqual(new Set(["+OK\r\n".repeat(1_001)]))
    expect(most).toBeLessThan(10_000)
  })
})

test("keys have the same slots as in Redis", () => {
  expect(["123456789", "foo", ""].map(keySlot)).toEqual([0x31c3, 12_182, 0])
  expect(keySlot("{user1000}.following")).toBe(keySlot("user1000"))
  expect(keySlot("a{}{b}")).not.toBe(keySlot("b"))
})

test("a store is measured correctly, whatever its structure", () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => sizeOf(value) === JSON.stringify(value).length),
    { seed: 1 },
  )
  expect(keysIn({ a: "1", b: "2" })).toBe(2)

  let ours = emptyState
  for (const key of ["a", "b", "c", "a"]) ours = apply(ours, { name: "SET", args: [key, "1"] }).state
  expect(keysIn(ours)).toBe(3)
  expect(sizeOf(ours)).toEqual(JSON.stringify(ours).length)
})
