import { once } from "node:events"
import { readdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { createConnection } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Readable } from "node:stream"
import { text } from "node:stream/consumers"
import { expect, test, vi, afterAll } from "vitest"
import type { Codec } from "../../projects/03-planning/contract.ts"
import { runProgram } from "../../projects/03-planning/given/terminal.ts"
import type { Ask, Project as System, MachineState } from "../../projects/10-the-system/contract.ts"
import { openLocked } from "../../projects/10-the-system/given/lock.ts"
import { keySlot } from "../../projects/10-the-system/given/redis-cluster.ts"
import { Room } from "../../projects/10-the-system/given/room.ts"
import { Timers } from "../../projects/10-the-system/given/timers.ts"
import type { InstallSnapshot } from "../../projects/11-the-rest-of-raft/contract.ts"
import { fullCodec, type FullPacket } from "../../projects/11-the-rest-of-raft/given/codec.ts"
import { isNeeded, worthCompacting } from "../../projects/11-the-rest-of-raft/given/compaction.ts"
import { read, write } from "../../projects/11-the-rest-of-raft/given/machine.ts"
import { linesOf, readState, valuesIn } from "../../projects/11-the-rest-of-raft/given/state-lines.ts"
import { sizeOf, States, type StatePacket } from "../../projects/11-the-rest-of-raft/given/states.ts"
import { notImplemented } from "../../projects/not-implemented.ts"
import { apply, emptyState } from "../../solutions/01-kv-server/kv.ts"
import { withCleanUp } from "../lib/clean-up.ts"
import { freePort } from "../lib/ports.ts"
import { parseStage } from "../lib/stages.ts"
import { bundleProject } from "../run/bundle.ts"
import { makeTree } from "../lib/trees.ts"
import { reference } from "../run/code-source.ts"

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
  for (const packet of packets) {
    expect(() => n2?.decode(packet)).toThrow("arrived twice")
    expect(later?.decode(packet)).toEqual(isPing) // n2 was restarted
    expect(() => stranger?.decode(packet)).toThrow("not signed")
  }
  expect(n1?.decode(send(later, "n2", "n1", 5))).toMatchObject({ nonce: 5 })
  expect(later?.decode(send(n1, "n1", "n2", 6))).toMatchObject({ nonce: 6 })
})

test("if several servers start in the same folder at the same time, exactly one gets the lock", async () => {
  const folder = makeTree("lock-test")
  const path = join(folder, "n1.journal")
  for (let round = 0; round < 30; round++) {
    const all = await Promise.allSettled([1, 2, 3].map(() => openLocked(path, () => round)))
    const winners = all.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []))
    expect(winners).toHaveLength(1)
    await expect(openLocked(path, () => 0)).rejects.toThrow("is in use by another server")
    await winners[0]?.[1]() // the socket file remains, as after a crash
  }
  if (process.platform === "linux") expect(readdirSync(folder).join()).toContain("lock") // containers that share the folder also share the lock
})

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

test("if a console calls an unwritten function, it explains how to use our code instead", async () => {
  const said = vi.spyOn(console, "error").mockReturnValue()
  const before = process.exitCode
  await runProgram(() => notImplemented("parseCluster", "3, rules 14 to 18"))
  process.exitCode = before
  expect(said.mock.calls.join("\n")).toMatch(/not written yet.*\n.*To use our code.*: npx workshop run /)
  said.mockRestore()
})

const place = { lastIncludedIndex: 0, lastIncludedTerm: 0, configuration: { voters: [], oldVoters: [] } }

test("a log is compacted when it is as large as the snapshot, or too large for memory", () => {
  const limit = (state: number, entry: number): number => {
    const entries = Array.from({ length: 9 }, () => ({ term: 1, command: "x".repeat(entry) }))
    const snapshot = { ...place, data: "x".repeat(state) }
    return worthCompacting(2_000, { snapshot, log: { base: { index: 0, term: 0 }, entries } })
  }
  expect(limit(0, 100)).toBe(2_000)
  expect(limit(1_500_000, 100)).toBeGreaterThan(10_000)
  expect(limit(10_000_000, 100)).toBe(20_000) // adding an entry copies the list
  expect(limit(0, 1_000_000)).toBeLessThan(150)
})

test("entries that a follower still needs stay in the log, unless there are too many", () => {
  const [few, many] = [10, 30_000].map((n) =>
    Array.from({ length: n }, () => ({ term: 1, command: "x".repeat(3_000) })),
  )
  const needed = (match: number, entries = few ?? [], state = 1_000_000): boolean => {
    const log = { base: { index: 100, term: 1 }, entries }
    const snapshot = { ...place, data: "x".repeat(state) }
    return isNeeded({ id: "n1", role: "leader", matchIndex: { n1: 900, n2: 900, n3: match }, log, snapshot }, 500)
  }
  expect([500, 499, 100, 99, 0].map((match) => needed(match))).toEqual([false, true, true, false, false])
  expect(needed(499, many)).toBe(false)
  expect(needed(499, few, 100)).toBe(false) // a small snapshot is cheaper to send than the log entries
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
    let [answered, most] = [0, 0] // in one turn of the event loop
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
    for (const socket of sockets) if (socket.readableLength === 0) await once(socket, "readable") // the server has accepted it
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

/** Large states are kept in separate files, which servers copy from each other. */

const folder = mkdtempSync(join(tmpdir(), "states-"))
afterAll(() => {
  rmSync(folder, { recursive: true, force: true })
})

const sessions = { 1: { sequence: 1, reply: null, used: 3 } }
const store = Array.from({ length: 40 }, (_, i) => [
  {},
  { [`key \u00ff☃ ${i}`]: "x".repeat(i), ["__proto__"]: "1" },
  [],
])
const state: MachineState = { store, applied: 7, opened: 2, sessions }

/** Creates a server's `States`. `lose` decides whether its next outgoing packet is lost. */
function server(id: string, others: Map<string, States>, lose: () => boolean = () => false) {
  const broken: unknown[] = []
  const states = new States({
    id,
    folder: join(folder, id),
    piece: 20,
    send: (packet: StatePacket) => {
      if (!lose()) others.get(packet.to)?.onPacket(packet)
    },
    onBroken: (error) => broken.push(error),
  })
  others.set(id, states)
  const ready = async (machine: MachineState): Promise<void> => {
    while (!states.ready(machine)) await new Promise(setImmediate)
  }
  return { states, ready, broken }
}

test("values are counted regardless of the store's structure", () => {
  expect(valuesIn({ a: "1", b: "2" })).toBe(2)
  expect(valuesIn(store)).toBe(80)
  let ours = emptyState
  for (const key of ["a", "b", "c", "a"]) ours = apply(ours, { name: "SET", args: [key, "1"] }).state
  expect(valuesIn(ours)).toBe(3)
})

const part = (data: string): InstallSnapshot => ({
  ...{ type: "InstallSnapshot", from: "n1", to: "n2", term: 1, lastIncludedIndex: 7, lastIncludedTerm: 1 },
  ...{ configuration: { voters: [], oldVoters: [] }, offset: 0, data, done: true },
})

test("any state can be restored from its serialized lines, no matter how they are split", async () => {
  const odd = { a: [], b: {}, c: [[[1, [2]]], null, "\n"], d: { "": { "0": true } }, e: -1.5 }
  for (const each of [state, odd, [], 7]) {
    const bytes = Buffer.from([...linesOf(each)].join(""))
    for (const size of [1, 7, bytes.length]) {
      const count = Math.ceil(bytes.length / size)
      const pieces = Array.from({ length: count }, (_, i) => bytes.subarray(i * size, (i + 1) * size))
      expect(JSON.stringify(await readState(Readable.from(pieces)))).toBe(JSON.stringify(each))
    }
  }
})

test("a large state is written to a file and copied by another server despite lost packets", async () => {
  const servers = new Map<string, States>()
  const [n1, small] = [server("n1", servers), { ...state, store: [], sessions: {} }]
  await n1.ready(small)
  expect(write(small)).toBe(JSON.stringify(small))
  await n1.ready(state)
  const name = write(state)
  expect([readdirSync(join(folder, "n1")), sizeOf(name)]).toEqual([
    [name],
    readFileSync(join(folder, "n1", name)).length,
  ])

  let count = 0
  const n2 = server("n2", servers, () => ++count % 10 === 0)
  await n2.states.open("")
  // The leader resends this snapshot part with every heartbeat. Raft receives the part once the state has been copied.
  n2.states.arriving(part(name))
  n2.states.onPacket({ type: "StatePiece", from: "n3", to: "n2", name, offset: 0, data: "these are\nno lines" })
  await expect.poll(() => n2.states.arriving(part(name)), { timeout: 60_000, interval: 50 }).toEqual(part(name))
  expect(count).toBeGreaterThan(10)
  expect(n2.states.arriving(part("{}"))).toEqual(part("{}"))
  n2.states.keep(name)
  const again = server("n2", servers)
  await again.states.open(name)
  expect(JSON.stringify(read(name))).toBe(JSON.stringify(state))
  expect([n1.broken, n2.broken]).toEqual([[], []])

  await n1.ready({ ...state, applied: 8 })
  n1.states.keep("")
  await expect.poll(() => readdirSync(join(folder, "n1"))).toEqual([])
  const file = join(folder, "n2", name)
  writeFileSync(file, readFileSync(file, "utf8").replace("xxx", "yyy"))
  await expect(server("n2", servers).states.open(name)).rejects.toThrow("is damaged")
})
