/**
 * Differential testing: sends the same random pipelines to Redis and to the reference servers. The replies must be
 * equal, except for the differences that project 1's spec lists. Comments below point them out.
 */
import fc from "fast-check"
import { spawn } from "node:child_process"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import type { Project } from "../../../projects/01-kv-server/contract.ts"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { freePort } from "../../lib/ports.ts"
import { repliesIn } from "../../lib/replies.ts"
import { parseStage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { isInstalled } from "../helpers/fixtures.ts"
import { programOf, sendToLeader, sendIfLeader } from "./operator.ts"

type Command = readonly string[]
type Argv = readonly string[]

const keys = ["a", "b", "ab", "", "__proto__", "a\r\nb", "\u0000\u00ff", "*"]
const key = fc.oneof(fc.constantFrom("a", "b"), fc.constantFrom(...keys))

const nonIntegers = [
  "007",
  "-0",
  "+1",
  " 1",
  "1 ",
  "1\n",
  "1_0",
  "1.0",
  "1e3",
  "0x10",
  "",
  "-",
  "\u00b2",
  "x",
  "\r\n",
  "\u00e9",
]

const hugeIntegers = [2n ** 53n + 1n, 2n ** 63n - 1n, 2n ** 63n, -(2n ** 63n), -(2n ** 63n) - 1n, 10n ** 30n].map(
  String,
)
const value = fc.oneof(fc.integer({ min: -2, max: 2 }).map(String), fc.constantFrom(...nonIntegers, ...hugeIntegers))

/**
 * Patterns for KEYS. Those in which Redis differs are left out: `[` and `\`, which project 1 takes literally, and `**`,
 * which matches the empty key in project 1.
 */
const pattern = fc.constantFrom("*", "?", "a*", "*b", "a?", "??", "a*b", "*?", "", "_*_", "a")

const commandOf = (name: string, ...args: readonly fc.Arbitrary<string>[]): fc.Arbitrary<Command> =>
  fc.tuple(fc.constantFrom(name, name.toLowerCase()), ...args)

const command = fc.oneof(
  { weight: 5, arbitrary: commandOf("GET", key) },
  { weight: 4, arbitrary: commandOf("SET", key, value) },
  { weight: 3, arbitrary: fc.oneof(commandOf("INCR", key), commandOf("INCRBY", key, value)) },
  { weight: 2, arbitrary: fc.oneof(commandOf("DEL", key), commandOf("DEL", key, key, key)) },
  fc.oneof(commandOf("EXISTS", key), commandOf("EXISTS", key, key, key)),
  commandOf("CAS", key, value, value),
  commandOf("KEYS", pattern),
  fc.oneof(commandOf("PING"), commandOf("PING", value), commandOf("ECHO", value), commandOf("NO\r\nPE", value)),
  fc.oneof(
    ...["GET", "SET", "DEL", "EXISTS", "INCR", "INCRBY", "KEYS", "ECHO"].map((name) => commandOf(name)),
    ...["GET", "INCR", "KEYS", "ECHO", "PING"].map((name) => commandOf(name, key, key)),
  ),
)

/** Each pipeline starts by emptying the store, so it can be sent again after an election. */
const pipelines = fc
  .sample(fc.array(command, { minLength: 2, maxLength: 30, size: "max" }), { seed: 56, numRuns: 100 })
  .map((commands) => [["DEL", ...keys], ...commands])

/** A Lua script that does what CAS does. This is one of the differences: Redis has no CAS command. */
const cas = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1"

const forRedis = ([name = "", ...args]: Command): Command =>
  name.toUpperCase() === "CAS" ? ["EVAL", cas, "1", ...args] : [name, ...args]

/**
 * Sorts a reply that is an array of bulk strings, and returns other replies unchanged. This is one of the differences:
 * Redis returns keys in any order.
 */
function sortKeys(reply: string): string {
  const [, head, items] = /^(\*\d+\r\n)([^]*)$/.exec(reply) ?? []
  if (items === undefined) return reply

  const keyOf = (item: string): string => item.slice(item.indexOf("\n") + 1, -2)
  const sorted = repliesIn(items).toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  return [head, ...sorted].join("")
}

/** Shortens the error for an unknown command to its first words. This is one of the differences: Redis adds details. */
const shortened = (reply: string): string => reply.replace(/^(-ERR unknown command).*/, "$1")

/** Pairs each command with its reply, except the first, which only empties the store. */
function transcript(commands: readonly Command[], replies: readonly string[]) {
  return commands.map((words, i) => ({ words, reply: shortened(replies[i] ?? "") })).slice(1)
}

async function startRedis(after: After): Promise<number> {
  const port = await freePort()
  const args = ["--port", String(port), "--bind", "127.0.0.1", "--save", ""]
  const redis = spawn("redis-server", args, { cwd: makeTempFolder("redis"), stdio: "ignore" })
  after(() => redis.kill("SIGKILL"))
  await pollUntil("Redis to start", async () => (await pipeline(port, [["PING"]]))[0])
  return port
}

/**
 * Starts servers.
 * @returns a function that finds the port to send commands to
 */
type Start = (after: After) => Promise<() => Promise<number>>

function clusterStarter(serverArgv: () => Promise<Argv> | Argv, ids?: readonly string[]): Start {
  return async (after) => {
    const local = await LocalCluster.open(after, await serverArgv(), makeTempFolder("redis-data"), ids && { ids })
    for (const id of local.ids) local.start(id)
    return async () => local.port(await local.leader())
  }
}

function referenceStarter(project: 10 | 11, ...flags: Argv): Start {
  return clusterStarter(async () => [...(await programOf(project)), ...flags])
}

const python = join(courseRoot, "solutions/python")
const pythonServer = ["python3", "-B", join(python, "the_system.py")]

const servers: Readonly<Record<string, Start>> = {
  "project 1": async (after) => {
    const { module } = await bundleProject(parseStage("1"), referenceSource, makeTempFolder("redis-program"))
    const { startServer } = (await import(pathToFileURL(module).href)) as Project
    const server = await startServer({ port: 0 })
    after(() => server.close())
    return () => Promise.resolve(server.port)
  },
  "project 10": referenceStarter(10),
  "project 11": referenceStarter(11, "--compact-at", "200"),
  "project 11 with leases": referenceStarter(11, "--lease"),
  "project 1 in Python": async (after) => {
    const port = await freePort()
    const script = `import kv_server, sys; kv_server.startServer({"port": ${port}}); sys.stdin.read()`
    const server = spawn("python3", ["-B", "-c", script], { cwd: python })
    after(() => server.kill("SIGKILL"))
    return () => Promise.resolve(port)
  },
  "project 10 in Python": clusterStarter(() => pythonServer, ["n1"]),
}

test.for(Object.entries(servers))("%s replies as Redis does", { timeout: 600_000 }, async ([name, start], { skip }) => {
  skip(!isInstalled("redis-server", "--version"), "needs redis-server")
  skip(name.includes("Python") && !isInstalled("python3", "--version"), "needs Python")

  await withCleanUp(async (after) => {
    const [redis, findPort] = await Promise.all([startRedis(after), start(after)])
    let port = await findPort()

    for (const commands of pipelines) {
      const expected = (await pipeline(redis, commands.map(forRedis))).map(sortKeys)
      const got = await pollUntil("replies from one leader", async () => {
        const replies = await sendIfLeader(port, commands)
        if (!replies) port = await findPort()
        return replies
      })

      expect(transcript(commands, got)).toEqual(transcript(commands, expected))
    }
  })
})

test("servers in Python and in TypeScript apply the same entries in the same way", async ({ skip }) => {
  skip(!isInstalled("redis-server", "--version"), "needs redis-server")
  skip(!isInstalled("python3", "--version"), "needs Python")

  await withCleanUp(async (after) => {
    const server = await programOf(10)
    const typescript = await LocalCluster.open(after, server, makeTempFolder("redis-data"))
    // Both objects manage one cluster, with the same ports and folder: n1 runs in Python, the others in TypeScript.
    const pythonCluster = new LocalCluster({ ...typescript.options, server: pythonServer, fresh: false })
    after(() => pythonCluster.close())
    pythonCluster.start("n1")
    for (const id of ["n2", "n3"]) typescript.start(id)

    const values = [...nonIntegers, ...hugeIntegers]

    const writes = values.flatMap((text, i) => [
      ["SET", `k${i}`, text],
      ["INCR", `k${i}`],
    ])

    const reads = values.map((_, i) => ["GET", `k${i}`])
    const redis = await startRedis(after)

    const inPython = await pollUntil("replies from the Python server as the leader", async () => {
      for (const id of ["n2", "n3"]) await typescript.console(id, "stepdown")
      return await sendIfLeader(pythonCluster.port("n1"), [...writes, ...reads])
    })
    expect(inPython).toEqual(await pipeline(redis, [...writes, ...reads]))

    pythonCluster.kill("n1")
    expect(await sendToLeader(typescript, ...reads)).toEqual(inPython.slice(writes.length))
  })
})
