/**
 * Tests small parts of the provided code. The projects' suites cannot contain these tests, because they would pass
 * before a student has written anything.
 */
import { once } from "node:events"
import fc from "fast-check"
import { mkdirSync, readdirSync, symlinkSync } from "node:fs"
import { createConnection } from "node:net"
import { join } from "node:path"
import { text } from "node:stream/consumers"
import { expect, onTestFinished, test, vi } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { compose } from "../../../projects/03-planning/given/kernel.ts"
import { runProgram } from "../../../projects/03-planning/given/terminal.ts"
import type { Ask, Project as System } from "../../../projects/10-the-system/contract.ts"
import { openLocked } from "../../../projects/10-the-system/given/lock.ts"
import { keySlot } from "../../../projects/10-the-system/given/redis-cluster.ts"
import { AdmissionControl } from "../../../projects/10-the-system/given/internal/clients/admission-control.ts"
import { Timers } from "../../../projects/10-the-system/given/timers.ts"
import { fullCodec, type FullPacket } from "../../../projects/11-the-rest-of-raft/given/internal/server/codec.ts"
import { defaultCompactAt } from "../../../projects/11-the-rest-of-raft/given/internal/server/compaction.ts"
import { keysIn, sizeOf } from "../../../projects/11-the-rest-of-raft/given/sizes.ts"
import { notImplemented } from "../../../projects/not-implemented.ts"
import { apply, emptyState } from "../../../solutions/01-kv-server/kv.ts"
import { withCleanUp } from "../../lib/clean-up.ts"
import { freePort } from "../../lib/ports.ts"
import { parseStage } from "../../course/stages.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"

test.each(["trigger", "rules"])("compose refuses a feature with the field %s, which it would ignore", (field) => {
  const feature = { name: "voting", handlers: {}, [field]: {} }
  expect(() => compose(feature)).toThrow(new RegExp(`"voting".*\`${field}\``))
})

test("with a secret, a packet is accepted only once and only by the intended process, regardless of clock differences", () => {
  const n1 = fullCodec("a secret")
  const n2 = fullCodec("a secret")
  const restartedN1 = fullCodec("a secret")
  const restartedN2 = fullCodec("a secret")
  const outsider = fullCodec("another")

  const toN2 = (nonce: number): FullPacket => ({ type: "Pong", from: "n1", to: "n2", nonce })
  const toN1 = (nonce: number): FullPacket => ({ type: "Pong", from: "n2", to: "n1", nonce })

  // Until the sender has heard from the receiving process, the receiver discards a packet's content and decodes it as a
  // Ping.
  const ping = { type: "Ping", nonce: 0 }
  expect(n2.decode(n1.encode(toN2(1)))).toMatchObject(ping)
  expect(n1.decode(n2.encode(toN1(2)))).toMatchObject({ nonce: 2 })

  const packets = [n1.encode(toN2(3)), n1.encode(toN2(4))]
  expect(packets.map((packet) => n2.decode(packet))).toMatchObject([{ nonce: 3 }, { nonce: 4 }])

  // After n1 has restarted, its earlier packets still cannot be replayed.
  expect(n2.decode(restartedN1.encode(toN2(7)))).toMatchObject(ping)
  for (const packet of packets) {
    expect(() => n2.decode(packet)).toThrow("n1")
    expect(restartedN2.decode(packet)).toMatchObject(ping)
    expect(() => outsider.decode(packet)).toThrow("secret")
  }

  const withoutSecret = fullCodec()
  expect(() => withoutSecret.decode(n1.encode(toN2(8)))).toThrow("--secret-file")

  expect(n1.decode(restartedN2.encode(toN1(5)))).toMatchObject({ nonce: 5 })
  expect(restartedN2.decode(n1.encode(toN2(6)))).toMatchObject({ nonce: 6 })
})

test.each(["n1.journal", ""])(
  "if several servers lock '%s' at the same time, exactly one gets the lock",
  async (name) => {
    const folder = makeTempFolder("lock-test")
    const own = join(folder, "n1")
    const link = join(folder, "n2")
    mkdirSync(own)
    symlinkSync(own, link, "junction")

    for (let round = 0; round < 30; round++) {
      const attempts = [own, link, own].map((path) => openLocked(join(path, name), () => round))
      const results = await Promise.allSettled(attempts)

      const winners = results.filter((result) => result.status === "fulfilled")
      expect(winners).toHaveLength(1)
      await expect(openLocked(join(link, name), () => 0)).rejects.toThrow(join(link, name))

      const [, unlock] = winners[0]?.value ?? []
      await unlock?.() // the lock's file remains, as after a crash
    }

    // The lock must be inside the data folder, which may be the only folder that a container sees.
    expect(readdirSync(folder).join()).not.toContain("lock")
  },
)

const electionTimeoutMs = 30

/** Restarts an election timer after a delay, and returns the milliseconds from then until it fires. */
function measureElectionTimeout(restartAfterMs: number): Promise<number> {
  return new Promise((resolve) => {
    let restartedAt = 0
    const timers = new Timers(
      { heartbeat: 1_000, election: [electionTimeoutMs, electionTimeoutMs], timeoutMs: 0 },
      () => {
        resolve(performance.now() - restartedAt)
        timers.stop()
      },
    )

    timers.start()
    setTimeout(() => {
      restartedAt = performance.now()
      timers.restart("electionTimeout")
    }, restartAfterMs)
  })
}

test("an election timeout never fires early, since leases rely on it", async () => {
  // Each timer is restarted at a different point in its polling interval.
  const measurements = Array.from({ length: 20 }, (_, i) => measureElectionTimeout(i))
  const elapsed = await Promise.all(measurements)

  expect(Math.min(...elapsed)).toBeGreaterThanOrEqual(electionTimeoutMs)
})

test.each([
  ["projects/03-planning/given/console.ts", /`parseCluster`.*\n.*: npx workshop run 3 --id n1$/],
  ["bundles/server.mjs", /`parseCluster`.*$/],
])("if %s calls an unwritten function, it suggests only a command that exists", async (program, expected) => {
  const printError = vi.spyOn(console, "error").mockImplementation(() => undefined)
  const { exitCode, argv } = process

  onTestFinished(() => {
    Object.assign(process, { exitCode, argv })
    printError.mockRestore()
  })

  process.argv = ["node", program, "--id", "n1"]
  await runProgram(() => notImplemented("parseCluster", "3, optional.md, rules 9 to 13"))

  expect(printError.mock.calls.join("\n")).toMatch(expected)
})

const snapshotHeader = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: { voters: [], oldVoters: [] } }

test("a log is compacted when it is as large as the snapshot, or too large for memory", () => {
  const maxEntries = (bytes: { snapshot: number; entry: number }): number => {
    const entries = Array.from({ length: 9 }, () => ({ term: 1, command: "x".repeat(bytes.entry) }))
    const snapshot = { ...snapshotHeader, data: "x".repeat(bytes.snapshot) }
    return defaultCompactAt({ snapshot, log: { base: { index: 0, term: 0 }, entries } })
  }

  expect(maxEntries({ snapshot: 0, entry: 100 })).toBe(2_000)
  expect(maxEntries({ snapshot: 1_500_000, entry: 100 })).toBeGreaterThan(10_000)
  expect(maxEntries({ snapshot: 10_000_000, entry: 100 })).toBe(20_000) // a cap, as each append copies the log
  expect(maxEntries({ snapshot: 0, entry: 1_000_000 })).toBeLessThan(150)
})

test("when capacity becomes available, only as many clients are woken as will fit", async () => {
  // Stop the clock. `AdmissionControl` lowers its limit if replies are slow, as they would be on a busy machine.
  const now = vi.spyOn(performance, "now").mockReturnValue(0)
  onTestFinished(() => now.mockRestore())

  const admission = new AdmissionControl()
  const tryToEnter = () => admission.enter(1, () => undefined)
  const leaveFunctions = Array.from({ length: 100 }, tryToEnter)

  // The limit is reached, so these clients wait. When one is woken, it tries again.
  const admitted: boolean[] = []
  const onWake = () => admitted.push(tryToEnter() !== null)
  for (let i = 0; i < 400; i++) admission.enter(1, onWake)

  for (const leave of leaveFunctions.slice(0, 61)) leave?.()
  await new Promise(setImmediate)

  expect(admitted.length).toBeGreaterThan(0)
  expect(admitted).not.toContain(false)
})

test("a server stays responsive, no matter how much its clients send at once", async () => {
  await withCleanUp(async (after) => {
    const { module } = await bundleProject(parseStage("10"), referenceSource, makeTempFolder("given-test"))
    const { listen } = (await import(module)) as Pick<System, "listen">
    const address = { host: "127.0.0.1", port: await freePort() }

    // Counts the replies in each turn of the event loop.
    let answered = 0
    let mostPerTurn = 0
    const ask: Ask = (_, answer) => {
      answered++
      mostPerTurn = Math.max(mostPerTurn, answered)
      answer({ type: "simple", value: "OK" })
    }

    const listener = await listen(address, ask, () => undefined)
    after(() => listener.close())
    const resetEachTurn = setInterval(() => (answered = 0), 0)
    after(() => clearInterval(resetEachTurn))

    const ping = "*1\r\n$4\r\nPING\r\n"
    const sockets = Array.from({ length: 50 }, () => createConnection(address).setEncoding("utf8"))
    for (const socket of sockets) socket.write(ping)

    // A first reply shows that the server has accepted the connection.
    for (const socket of sockets) {
      if (socket.readableLength === 0) await once(socket, "readable")
    }

    const replies = sockets.map((socket) => text(socket.end(ping.repeat(1_000))))

    expect(new Set(await Promise.all(replies))).toEqual(new Set(["+OK\r\n".repeat(1_001)]))
    expect(mostPerTurn).toBeLessThan(10_000)
  })
})

test("keys have the same slots as in Redis", () => {
  expect(keySlot("123456789")).toBe(0x31c3)
  expect(keySlot("foo")).toBe(12_182)
  expect(keySlot("")).toBe(0)

  expect(keySlot("{user1000}.following")).toBe(keySlot("user1000"))
  expect(keySlot("a{}{b}")).not.toBe(keySlot("b"))
})

test("a store is measured correctly, whatever its structure", () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => sizeOf(value) === JSON.stringify(value).length),
    { seed: 1 },
  )
  expect(keysIn({ a: "1", b: "2" })).toBe(2)

  let store = emptyState
  for (const key of ["a", "b", "c", "a"]) store = apply(store, { name: "SET", args: [key, "1"] }).state
  expect(keysIn(store)).toBe(3)
  expect(sizeOf(store)).toEqual(JSON.stringify(store).length)
})
