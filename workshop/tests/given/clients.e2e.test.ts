/** Tests common Redis clients, with their default settings, against a three-server cluster. */
import { createClient, createCluster } from "@redis/client"
import { Cluster, Redis } from "ioredis"
import { execFile } from "node:child_process"
import { createConnection } from "node:net"
import { setTimeout as wait } from "node:timers/promises"
import { promisify } from "node:util"
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { encodeCommand, send } from "../../raft/cluster/status.ts"
import { isInstalled } from "../helpers/fixtures.ts"
import { programOf } from "./operator.ts"

const run = promisify(execFile)

const cleanUps: (() => unknown)[] = []
let local: LocalCluster

beforeAll(async () => {
  const after = (cleanUp: () => unknown) => cleanUps.push(cleanUp)
  local = await LocalCluster.open(after, await programOf(11), makeTempFolder("clients-data"))
})

// Restart any server that is down, since one of the tests kills a server.
beforeEach(async () => {
  local.heal()
  await local.leader()
})

afterAll(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp()
})

async function highestTerm(): Promise<number> {
  const servers = await local.inspect()
  return Math.max(...servers.map(({ status }) => status?.currentTerm ?? 0))
}

const nodes = () => [...local.addresses]
const awkwardValue = "\u0000\r\n $3"

/** Commands from the course, with the expected replies. `key` is a different key for each client. */
const examples = (key: string) => [
  { words: ["SET", key, awkwardValue], reply: "OK" },
  { words: ["GET", key], reply: awkwardValue },
  { words: ["SET", key, ""], reply: "OK" },
  { words: ["GET", key], reply: "" },
  { words: ["GET", `${key} none`], reply: null },
  { words: ["INCRBY", `${key} n`, "41"], reply: 41 },
  { words: ["CAS", `${key} n`, "41", "5"], reply: 1 },
  { words: ["INCR", `${key} n`], reply: 6 },
  { words: ["EXISTS", key, key], reply: 2 },
  { words: ["DEL", key], reply: 1 },
]

type SendRequest = (words: readonly string[]) => Promise<unknown>

async function runExamples(name: string, request: SendRequest): Promise<void> {
  for (const { words, reply } of examples(name)) {
    expect(await request(words), words.join(" ")).toEqual(reply)
  }

  const many = Array.from({ length: 1_000 }, (_, i) => String(i))
  expect(await Promise.all(many.map((text) => request(["ECHO", text])))).toEqual(many)

  await expect(request(["NOPE", name])).rejects.toThrow("unknown command 'NOPE'")
}

/**
 * Runs `work` with a fresh key and the leader's port. If it fails and there has been an election meanwhile, runs it
 * again, because some clients report an election as an error.
 */
async function retryAfterElection(work: (key: string, leader: number) => Promise<void>): Promise<void> {
  for (let tries = 1; ; tries++) {
    const port = local.port(await local.leader())
    const before = await highestTerm()

    try {
      await work(`${expect.getState().currentTestName ?? ""} ${tries}`, port)
      return
    } catch (error) {
      await local.leader()
      if ((await highestTerm()) === before) throw error
    }
  }
}

test("ioredis", async () => {
  await retryAfterElection(async (key, port) => {
    const redis = new Redis(port)
    const cluster = new Cluster(nodes())

    try {
      await runExamples(key, ([name = "", ...args]) => redis.call(name, ...args))
      await runExamples(`${key} cluster`, ([name = "", ...args]) => cluster.call(name, ...args))

      await expect(redis.multi().set(`${key} m`, "1").exec()).rejects.toThrow("MULTI")
      expect(await redis.get(`${key} m`)).toBe(null)
    } finally {
      redis.disconnect()
      cluster.disconnect()
    }
  })
})

test("node-redis", async () => {
  await retryAfterElection(async (key, port) => {
    const client = await createClient({ socket: { port } }).connect()
    const cluster = await createCluster({ rootNodes: nodes().map((socket) => ({ socket })) }).connect()

    try {
      await runExamples(key, (words) => client.sendCommand(words))
      const isReadOnly = false
      await runExamples(`${key} cluster`, (words) => cluster.sendCommand(words[1], isReadOnly, [...words]))

      await expect(client.multi().set(`${key} m`, "1").exec()).rejects.toThrow("MULTI")
      expect(await client.get(`${key} m`)).toBe(null)
    } finally {
      client.destroy()
      cluster.destroy()
    }
  })
})

const python = `
import json, sys, redis
from redis.cluster import RedisCluster
key, port, leader = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for r in redis.Redis(port=leader, decode_responses=True), RedisCluster(host="127.0.0.1", port=port, decode_responses=True):
  print(json.dumps([r.set(key, ""), r.get(key), r.get("none"), r.incr(key + " n"), r.exists(key), r.delete(key)]))
`

test.skipIf(!isInstalled("/usr/bin/python3", "-c", "import redis"))("redis-py (Debian's python3-redis)", async () => {
  await retryAfterElection(async (key, port) => {
    const { stdout } = await run("/usr/bin/python3", ["-c", python, key, String(nodes()[0]?.port), String(port)])
    expect(stdout).toBe('[true, "", null, 1, 1, 1]\n[true, "", null, 2, 1, 1]\n')
  })
})

test.skipIf(!isInstalled("redis-cli", "--version"))(
  "redis-cli and redis-benchmark (Debian's redis-tools)",
  async () => {
    const anyPort = String(nodes()[0]?.port)
    await retryAfterElection(async (key, port) => {
      const { stdout } = await run("redis-cli", ["-c", "-p", anyPort, "SET", key, "some words"])
      expect(stdout).toBe("OK\n")
      expect(await run("redis-cli", ["-c", "-p", anyPort, "GET", key])).toMatchObject({ stdout: "some words\n" })

      const { stdout: checked } = await run("redis-cli", ["--cluster", "check", `127.0.0.1:${anyPort}`])
      expect(checked).toContain("All 16384 slots covered")

      const load = ["-t", "ping,set,get,incr", "-n", "2000", "-P", "16", "-q"]
      const { stdout: measured } = await run("redis-benchmark", ["-p", String(port), ...load])
      expect(measured).toMatch(/INCR: [\d.]+ requests per second/)
    })
  },
)

/**
 * Opens more connections than a server accepts. Returns the first reply on any of them, or "closed to make room".
 */
async function overcrowd(port: number): Promise<string> {
  const crowd = Array.from({ length: 1_100 }, () => createConnection({ port, host: "127.0.0.1" }))

  const answer = await new Promise((resolve) => {
    for (const socket of crowd) {
      socket.on("error", () => undefined)
      socket.on("data", resolve)
      // The server closes a connection if connecting takes so long that it considers the first connections idle.
      socket.on("close", () => resolve("closed to make room"))
    }
  })

  for (const socket of crowd) socket.destroy()
  return String(answer)
}

test("malformed and huge requests are rejected and servers keep running", async () => {
  await retryAfterElection(async (key, port) => {
    const request = (...all: readonly string[]) => send(port, encodeCommand(...all), (reply) => reply.endsWith("\r\n"))

    expect(await send(port, `POST / HTTP/1.1\r\nHost: x\r\n\r\nSET ${key} 1\r\n`)).toMatch(/^-ERR/)
    expect(await request("EXISTS", key)).toBe(":0\r\n")
    expect(await send(port, `*2\r\n$3\r\nGET\r\n$9999999\r\n${"x".repeat(3_000_000)}`)).toMatch(/^-ERR/)

    expect(await request("SET", key, "x".repeat(1_000_000))).toBe("+OK\r\n")
    expect(await request("SET", key, "x".repeat(1_100_000))).toMatch(/^-ERR /)
    expect(await request("KEYS", "*a".repeat(51))).toMatch(/^-ERR /)

    // Send the bytes 255 and 181. In upper case they become characters above 255, which a server that echoes them in
    // its reply could not encode.
    for (const name of ["CLIENT", "CLUSTER", "COMMAND", "HELLO", "SELECT", "SESSION", "RAFT", "\u00ff"]) {
      expect(await request(name, "\u00ff\u00b5")).toMatch(/^[-*$]/)
    }

    const depth = 40
    const batch = encodeCommand("EXISTS", key).repeat(depth)
    const hasAllReplies = (received: string) => received.split("\r\n").length > depth
    const clients = Array.from({ length: 250 }, () => send(port, batch, hasAllReplies))
    for (const replies of await Promise.all(clients)) expect(replies).toBe(":1\r\n".repeat(depth))

    expect(await overcrowd(port)).toMatch(/^-ERR .*clients|^closed to make room/)
    await expect.poll(() => request("EXISTS", key)).toBe(":1\r\n")
  })
})

test("when the leader is killed, cluster clients keep working and numbered commands take effect only once", async () => {
  const io = new Cluster(nodes())
  const node = createCluster({ rootNodes: nodes().map((socket) => ({ socket })) })
  io.on("error", () => undefined)
  node.on("error", () => undefined)
  await node.connect()

  await Promise.all([retry(() => io.set("before", "io")), retry(() => node.set("before too", "node"))])
  const session = String(await retry(() => io.call("SESSION", "OPEN")))
  const victim = await local.leader()

  for (let i = 1; i <= 100; i++) {
    if (i === 30) local.kill(victim)
    const count = await retry(() => io.call("SESSION", "ONCE", session, String(i), "INCR", "counted"))
    expect(count).toBe(i)
  }

  expect(await retry(() => node.get("before"))).toBe("io")
  expect(await retry(() => io.get("before too"))).toBe("node")

  io.disconnect()
  node.destroy()
})

/** Retries a request until it succeeds. */
async function retry<T>(request: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await request()
    } catch {
      await wait(20)
    }
  }
}
