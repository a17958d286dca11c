// Types a student's commands and checks what they print. It needs nothing but Node, so it runs on every system and in a
// kit. Usage: node .ci/student.js [FOLDER] [--only TEXT]. It overwrites project 1 in that folder, which `reset` then
// saves.
import { spawn } from "node:child_process"
import console from "node:console"
import { once } from "node:events"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { get, request } from "node:http"
import { text } from "node:stream/consumers"
import { setTimeout as wait } from "node:timers/promises"
import { parseArgs } from "node:util"

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: "string", default: "" } },
})
process.chdir(positionals[0] ?? ".")
const isKit = existsSync("kit.json")

/** Only a command that hangs takes this many milliseconds. */
const patience = 900_000
const started = []

/** Starts `npx workshop …`. */
function start(words) {
  const args = ["workshop/bin/workshop.js", ...words.split(" ").filter((word) => word !== "")]
  const child = spawn(process.execPath, args, { env: { ...process.env, NO_COLOR: "1" }, timeout: patience })
  started.push(child)
  let shown = ""
  let code = undefined
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (more) => (shown += more))
  const closed = once(child, "close").then(([status, signal]) => (code = status ?? signal))
  const fail = (expected) => {
    throw new Error(`workshop ${words}: expected ${expected}, but it printed:\n${shown.slice(-3000)}`)
  }
  return {
    /** Waits for some output, and forgets everything up to its end. */
    async shows(pattern) {
      while (!pattern.test(shown)) await (code === undefined ? wait(50) : fail(pattern))
      const found = pattern.exec(shown)
      shown = shown.slice(found.index + found[0].length)
      return found[1]
    },
    type(line) {
      shown = ""
      child.stdin.write(`${line}\n`)
    },
    async ends(expected) {
      if ((await closed) !== expected) fail(`exit code ${expected}, not ${code}`)
    },
  }
}

async function run(words, code, pattern) {
  const command = start(words)
  await command.ends(code)
  return await command.shows(pattern)
}

const queue = "projects/01-kv-server/queue.ts"
const writeQueue = (shift) =>
  writeFileSync(
    queue,
    `export class QueueClosed extends Error {}
    export class AsyncQueue { items = []; get size() { return this.items.length }
      push(item) { this.items.push(item) }
      async shift() { ${shift} } close() {} async *[Symbol.asyncIterator]() {} }`.replaceAll("\n", "\r\n"),
  )

async function firstStep() {
  await run("", 0, /first step/i)
  const watch = start("test 1 --check 1b.1 --watch")
  await watch.shows(/q quit/)
  writeQueue("return this.item.shift()")
  await watch.shows(/at +projects\/01-kv-server\/queue\.ts:4/)
  writeQueue("return this.items.shift()")
  await watch.shows(/✔ +1b/)
  watch.type("q")
  await watch.ends(0)
}

async function resetAndRestore() {
  writeQueue("return 'mine'")
  await run(await run("reset 1 --yes", 0, /npx workshop (reset 1 --restore \S+)/), 0, /as it was/)
  if (!readFileSync(queue, "utf8").includes("'mine'")) throw new Error(`${queue} was not restored`)
  await run("blame 1", 1, /project 1/i)
  await run("reset 1 --yes", 0, /has been reset/)
}

/**
 * Repeats a command until it gets this reply, as any client must while there is an election. It tries each port in
 * turn.
 */
async function ask(ports, words, reply) {
  let said = ""
  for (let tries = 0; tries < 60; tries++) {
    said = await start(`cli -p ${ports[tries % ports.length]} ${words}`).shows(/(.+)\r?\n/)
    if (reply.test(said)) return reply.exec(said)[1]
  }
  throw new Error(`${words}: expected ${reply}, got ${said}`)
}

async function cluster(project, first) {
  const servers = start(`cluster --project ${project} --subject ours --fresh --port ${first}`)
  const ports = [first, first + 1, first + 2]
  await servers.shows(/leader in term/)
  await ask(ports, "SET x kept", /^OK/)
  for (const fault of ["kill", "pause"]) {
    const n = await ask(ports, "RAFT state", /(?:led by |^"(?=n\d leader))n(\d)/)
    const own = ports[n - 1]
    const others = ports.filter((_, i) => i !== n - 1)
    servers.type(`${fault} n${n}`)
    await servers.shows(/killed|paused/)
    await ask([own], "PING", fault === "kill" ? /cannot reach/ : /has not replied/)
    await ask(others, "GET x", /kept/)
    servers.type("heal")
    await ask([own], "GET x", /kept/)
  }
  servers.type("quit")
  await servers.ends(0)
}

async function page(words, pattern) {
  const address = await start(`${words} --no-open`).shows(/(http:\S+)\s/)
  const [response] = await once(get(address), "response")
  if (!pattern.test(await text(response))) throw new Error(`${address}: expected ${pattern}`)
  return address
}

async function game() {
  const address = await page("play hasty-promise", /<title>Break Raft/)
  const win = { kind: "won", level: "hasty-promise", moves: "write to n1; elect n2 with n3" }
  const post = request(address.replace(/play\.html.*/, "api"), { method: "POST" }).end(JSON.stringify(win))
  const [response] = await once(post, "response")
  const won = await text(response)
  if (!won.includes('"hasty-promise"')) throw new Error(`expected the level to be won, got ${won}`)
}

const suite = (n) => [`suite ${n}`, () => run(`test ${n} --subject ours`, 0, /✔/)]
const steps = [
  ["the first step, in watch mode", firstStep],
  ["reset and blame", resetAndRestore],
  ["run", () => run("run --subject ours docs/examples/07-election.ts", 0, /RequestVote true leader 1/)],
  ["search", () => run("search --bug commit-old-term", 1, /Leader Completeness/)],
  ["simulate", () => run("simulate --subject ours --seconds 5", 0, /linearizable/)],
  ["a hunt", () => run("simulate --until-failure --bug commit-old-term", 1, /Shrunk from/)],
  ...(process.platform === "win32" ? [["--mit", () => run("search --mit docs", 2, /use WSL/)]] : []),
  ["a ticket", () => run("hunt A", 2, /nemesisA` is not written yet/)],
  ["lab", () => page("lab figure-8", /<script/)],
  ["the game", game],
  ["cluster of project 10", () => cluster(10, 18_001)],
  ["cluster of project 11", () => cluster(11, 18_011)],
  ...(isKit ? [] : [["present", () => page("present day-1", /<section/)]]),
  ...(isKit ? [4, 8] : [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]).map(suite),
]

for (const [name, step] of steps.filter(([name]) => name.includes(values.only))) {
  try {
    await step()
    console.log(`✔ ${name}`)
  } catch (error) {
    console.log(`✘ ${name}\n${error.message}`)
    process.exitCode = 1
  }
  for (const child of started.splice(0)) child.kill()
}
