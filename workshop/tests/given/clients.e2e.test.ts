import { createClient, createCluster } from "@redis/client"
import { Cluster, Redis } from "ioredis"
import { execFile } from "node:child_process"
import { createConnection } from "node:net"
import { setTimeout as wait } from "node:timers/promises"
import { promisify } from "node:util"
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { encodeCommand, send } from "../../raft/cluster/status.ts"
import { bundleReference } from "../../raft/link/find-code.ts"
import { makeTree } from "../../lib/trees.ts"
import { isInstalled } from "../helpers/fixtures.ts"

/** Tests common Redis clients, with their default settings, against a three-server cluster. */

const undo: (() => unknown)[] = []
let local: LocalCluster

beforeAll(async () => {
  const after = (step: () => unknown) => undo.push(step)
  const server = await bundleReference(11, undefined, makeTree("clients-program"))
  local = await LocalCluster.open(after, server, makeTree("clients-data"))
})

// One test kills a server.
beforeEach(async () => {
  local.heal()
  await local.leader()
})

afterAll(async () => {
  for (const step of undo.toReversed()) await step()
})

async function term(): Promise<number> {
  return Math.max(...(await local.inspect()).map(({ status }) => status?.currentTerm ?? 0))
}

const nodes = () => [...local.addresses]
const odd = "\u0000\r\n $3"

/** Commands from the course, with the expected replies. `k` is a different key for each client. */
const examples = (k: string): readonly (readonly [words: readonly string[], reply: unknown])[] => [
  [["SET", k, odd], "OK"],
  [["GET", k], odd],
  [["SET", k, ""], "OK"],
  [["GET", k], ""],
  [["GET", `${k} none`], null],
  [["INCRBY", `${k} n`, "41"], 41],
  [["CAS", `${k} n`, "41", "5"], 1],
  [["INCR", `${k} n`], 6],
  [["EXISTS", k, k], 2],
  [["DEL", k], 1],
]

type Ask = (words: readonly string[]) => Promise<unknown>

async function runExamples(name: string, ask: Ask): Promise<void> {
  for (const [words, reply] of examples(name)) {
    expect(await ask(words), words).toEqual(reply)
  }

  const many = Array.from({ length: 1_000 }, (_, i) => String(i))
  expect(await Promise.all(many.map((text) => ask(["ECHO", text])))).toEqual(many)
  await expect(ask(["NOPE", name])).rejects.toThrow("unknown command 'NOPE'")
}

/** Retries with new keys after an election, which some clients report as an error. */
async function retryAfterElection(work: (k: string, leader: number) => Promise<void>): Promise<void> {
  for (let tries = 1; ; tries++) {
    const port = local.port(await local.leader())
    const before = await term()
    try {
      await work(`${expect.getState().currentTestName ?? ""} ${tries}`, port)
      return
    } catch (error) {
      await local.leader()
      if ((await term()) === before) throw error
    }
  }
}

test("ioredis", async () => {
  await retryAfterElection(async (k, port) => {
    const redis = new Redis(port)
    const cluster = new Cluster(nodes())
    try {
      await runExamples(k, ([name = "", ...args]) => redis.call(name, ...args))
      await runExamples(`${k} cluster`, ([name = "", ...args]) => cluster.call(name, ...args))
      await expect(redis.multi().set(`${k} m`, "1").exec()).rejects.toThrow("MULTI")
      expect(await redis.get(`${k} m`)).toBe(null)
    } finally {
      redis.disconnect()
      cluster.disconnect()
    }
  })
})

test("node-redis", async () => {
  await retryAfterElection(async (k, port) => {
    const client = await createClient({ socket: { port } }).connect()
    const cluster = await createCluster({ rootNodes: nodes().map((socket) => ({ socket })) }).connect()
    try {
      await runExamples(k, (words) => client.sendCommand(words))
      await runExamples(`${k} cluster`, (words) => cluster.sendCommand(words[1], false, [...words]))
      await expect(client.multi().set(`${k} m`, "1").exec()).rejects.toThrow("MULTI")
      expect(await client.get(`${k} m`)).toBe(null)
    } finally {
      client.destroy()
      cluster.destroy()
    }
  })
})

const python = `
import json, sys, redis
from redis.cluster import RedisCluster
k, port, leader = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for r in redis.Redis(port=leader, decode_responses=True), RedisCluster(host="127.0.0.1", port=port, decode_responses=True):
  print(json.dumps([r.set(k, ""), r.get(k), r.get("none"), r.incr(k + " n"), r.exists(k), r.delete(k)]))
`

test.skipIf(!isInstalled("/usr/bin/python3", "-c", "import redis"))("redis-py (Debian's python3-redis)", async () => {
  await retryAfterElection(async (k, port) => {
    const { stdout } = await run("/usr/bin/python3", ["-c", python, k, String(nodes()[0]?.port), String(port)])
    expect(stdout).toBe('[true, "", null, 1, 1, 1]\n[true, "", null, 2, 1, 1]\n')
  })
})

test.skipIf(!isInstalled("redis-cli", "--version"))(
  "redis-cli and redis-benchmark (Debian's redis-tools)",
  async () => {
    const any = String(nodes()[0]?.port)
    await retryAfterElection(async (k, port) => {
      const { stdout } = await run("redis-cli", ["-c", "-p", any, "SET", k, "some words"])
      expect(stdout).toBe("OK\n")
      expect(await run("redis-cli", ["-c", "-p", any, "GET", k])).toMatchObject({ stdout: "some words\n" })

      const { stdout: checked } = await run("redis-cli", ["--cluster", "check", `127.0.0.1:${any}`])
      expect(checked).toContain("All 16384 slots covered")

      const load = ["-t", "ping,set,get,incr", "-n", "2000", "-P", "16", "-q"]
      const { stdout: measured } = await run("redis-benchmark", ["-p", String(port), ...load])
      expect(measured).toMatch(/INCR: [\d.]+ requests per second/)
    })
  },
)

test("malformed and huge requests are rejected and servers keep running", async () => {
  await retryAfterElection(async (k, port) => {
    const ask = (...all: readonly string[]) => send(port, encodeCommand(...all), (reply) => reply.endsWith("\r\n"))
    expect(await send(port, `POST / HTTP/1.1\r\nHost: x\r\n\r\nSET ${k} 1\r\n`)).toMatch(/^-ERR/)
    expect(await ask("EXISTS", k)).toBe(":0\r\n")
    expect(await send(port, `*2\r\n$3\r\nGET\r\n$9999999\r\n${"x".repeat(3_000_000)}`)).toMatch(/^-ERR/)
    expect(await ask("SET", k, "x".repeat(1_000_000))).toBe("+OK\r\n")
    expect(await ask("SET", k, "x".repeat(1_100_000))).toMatch(/^-ERR a command must not exceed/)
    expect(await ask("KEYS", "*a".repeat(51))).toMatch(/^-ERR a pattern/)
    // In upper case, these two bytes are characters that no reply can hold.
    for (const name of ["CLIENT", "CLUSTER", "COMMAND", "HELLO", "SELECT", "SESSION", "RAFT", "\u00ff"]) {
      expect(await ask(name, "\u00ff\u00b5")).toMatch(/^[-*$]/)
    }

    const many = Array.from({ length: 250 }, () =>
      send(port, encodeCommand("EXISTS", k).repeat(40), (reply) => reply.split("\r\n").length > 40),
    )
    expect(new Set(await Promise.all(many))).toEqual(new Set([":1\r\n".repeat(40)]))

    const crowd = Array.from({ length: 1_100 }, () => createConnection({ port, host: "127.0.0.1" }))
    // Happens if connecting takes so long that the first connections are considered idle.
    const closed = "closed to make room"

    const answer = await new Promise((resolve) => {
      for (const socket of crowd) {
        socket
          .on("error", () => undefined)
          .on("data", resolve)
          .on("close", () => {
            resolve(closed)
          })
      }
    })

    for (const socket of crowd) socket.destroy()
    expect(String(answer)).toMatch(new RegExp(`^-ERR too many clients|^${closed}`))
    await expect.poll(() => ask("EXISTS", k)).toBe(":1\r\n")
  })
})

test("when the leader is killed, cluster clients keep working and numbered commands take effect only once", async () => {
  const io = new Cluster(nodes())
  const node = createCluster({ rootNodes: nodes().map((socket) => ({ socket })) })
  io.on("error", () => undefined)
  node.on("error", () => undefined)
  await node.connect()
  await Promise.all([insist(() => io.set("before", "io")), insist(() => node.set("before too", "node"))])
  const session = String(await insist(() => io.call("SESSION", "OPEN")))
  const victim = await local.leader()

  for (let i = 1; i <= 100; i++) {
    if (i === 30) local.kill(victim)
    const count = await insist(() => io.call("SESSION", "ONCE", session, String(i), "INCR", "counted"))
    expect(count).toBe(i)
  }

  expect(await insist(() => node.get("before"))).toBe("io")
  expect(await insist(() => io.get("before too"))).toBe("node")

  io.disconnect()
  node.destroy()
})

/** Retries a request until it succeeds. */
async function insist<T>(ask: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await ask()
    } catch {
      await wait(20)
    }
  }
}

const run = promisify(execFile)
