// Types a student's commands and checks what they print. It needs nothing but Node, so it runs on every system and in a
// kit. Usage: node .ci/student.js [FOLDER] [--only TEXT]. It overwrites projects 1 and 4 in that folder, so use a fresh
// clone.
import { spawn, spawnSync } from "node:child_process"
import console from "node:console"
import { once } from "node:events"
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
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

/** Only a command that hangs takes this long. */
const hangTimeoutMs = 900_000
const pollIntervalMs = 50
const maxQuotedCharacters = 3000
const maxClientAttempts = 60

const exitCodes = { success: 0, failure: 1, usageError: 2 }

/** The processes that the current step has started. They are killed when it ends. */
const children = []

/** A running `npx workshop …`. */
class Command {
  #words
  #child
  #closed
  #output = ""

  /** The exit code or the signal, once the command has ended. */
  #status = undefined

  constructor(words) {
    const args = words.split(" ").filter((word) => word !== "")
    const options = { env: { ...process.env, NO_COLOR: "1" }, timeout: hangTimeoutMs }

    this.#words = words
    this.#child = spawn(process.execPath, ["workshop/bin/workshop.js", ...args], options)
    children.push(this.#child)

    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.setEncoding("utf8").on("data", (chunk) => (this.#output += chunk))
    }
    this.#closed = once(this.#child, "close").then(([code, signal]) => {
      this.#status = code ?? signal
    })
  }

  /** Waits for output that matches, and forgets everything up to its end. Returns the pattern's first group. */
  async waitFor(pattern) {
    while (!pattern.test(this.#output)) {
      if (this.#status !== undefined) this.#fail(pattern)
      await wait(pollIntervalMs)
    }

    const match = pattern.exec(this.#output)
    this.#output = this.#output.slice(match.index + match[0].length)
    return match[1]
  }

  type(line) {
    this.#output = ""
    this.#child.stdin.write(`${line}\n`)
  }

  async expectExit(code) {
    await this.#closed
    if (this.#status !== code) this.#fail(`exit code ${code}, not ${this.#status}`)
  }

  #fail(expected) {
    const lastOutput = this.#output.slice(-maxQuotedCharacters)
    throw new Error(`workshop ${this.#words}: expected ${expected}, but it printed:\n${lastOutput}`)
  }
}

/** Runs a command to its end, and checks its exit code and output. Returns the pattern's first group. */
async function run(words, code, pattern) {
  const command = new Command(words)
  await command.expectExit(code)
  return await command.waitFor(pattern)
}

const queue = "projects/01-kv-server/queue.ts"

/** Writes a beginner's queue, with the line endings of Windows. `shiftBody` is in line 4. */
function writeQueue(shiftBody) {
  const source = `export class QueueClosed extends Error {}
    export class AsyncQueue { items = []; get size() { return this.items.length }
      push(item) { this.items.push(item) }
      async shift() { ${shiftBody} } close() {} async *[Symbol.asyncIterator]() {} }`

  writeFileSync(queue, source.replaceAll("\n", "\r\n"))
}

async function takeFirstStep() {
  await run("", exitCodes.success, /first step/i)

  const watch = new Command("test 1 --test 1d.1 --watch")
  await watch.waitFor(/q quit/)

  writeQueue("return this.item.shift()")
  await watch.waitFor(/at +projects\/01-kv-server\/queue\.ts:4/)

  writeQueue("return this.items.shift()")
  await watch.waitFor(/✔ +1d/)

  watch.type("q")
  await watch.expectExit(exitCodes.success)
}

async function resetAndRestore() {
  writeQueue("return 'mine'")

  const restoreCommand = await run("reset 1 --yes", exitCodes.success, /npx workshop (reset 1 --restore \S+)/)
  await run(restoreCommand, exitCodes.success, /as it was/)
  if (!readFileSync(queue, "utf8").includes("'mine'")) throw new Error(`${queue} was not restored`)

  await run("blame 1", exitCodes.failure, /project 1/i)
  await run("reset 1 --yes", exitCodes.success, /has been reset/)
}

/** Throws unless Vitest finds tests in a folder, and all of them pass. */
const runVitest = (folder, ...filters) => runNode(folder, "node_modules/vitest/vitest.mjs", "run", ...filters)

function runNode(folder, ...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, timeout: hangTimeoutMs })

  if (status !== exitCodes.success) throw new Error(`${args.join(" ")} failed in ${folder}:\n${stdout}${stderr}`)
}

/** Gives the student a finished project 4, and a test for it. A kit has no solution, so it gets one function. */
function writeLogAndTest() {
  const lastIndex = "export const lastIndex = (log) => log.base.index + log.entries.length"
  const solution = isKit ? lastIndex : readFileSync("solutions/04-the-log/index.ts", "utf8")
  writeFileSync("projects/04-the-log/index.ts", solution)

  const test = `import { expect, test } from "vitest"
    import { lastIndex } from "./index.ts"
    test("the base counts", () => expect(lastIndex({ base: { index: 7, term: 2 }, entries: [] })).toBe(7))`
  writeFileSync("projects/04-the-log/log.test.ts", test.replaceAll("\n", "\r\n"))
}

function runOwnTest() {
  writeLogAndTest()
  runVitest(".", "projects")
}

/** The export's own tests fuzz its Raft, start three servers, and kill their leader. */
async function exportAndTest() {
  writeLogAndTest()
  const folder = mkdtempSync("../export-")

  try {
    await run(`export ${folder}`, exitCodes.success, /Exported 2 files of yours/)

    // This takes the place of `npm install`, so that the script needs no network.
    cpSync("node_modules", `${folder}/node_modules`, { recursive: true, dereference: true })
    runNode(folder, "--import", "tsx", "test/fuzz.ts", "--seed", "1", "--runs", "100")
    runVitest(folder)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Repeats a command until it gets the expected reply, as any client must while there is an election. Tries each port in
 * turn, and returns the pattern's first group.
 */
async function sendUntil(ports, words, expected) {
  let reply = ""

  for (let attempt = 0; attempt < maxClientAttempts; attempt++) {
    const port = ports[attempt % ports.length]
    reply = await new Command(`cli -p ${port} ${words}`).waitFor(/(.+)\r?\n/)

    const match = expected.exec(reply)
    if (match) return match[1]
  }

  throw new Error(`${words}: expected ${expected}, got ${reply}`)
}

/** Captures the 2 in a follower's "… led by n2", and in the leader's own "n2 leader …". */
const leaderNumber = /(?:led by |^"(?=n\d leader))n(\d)/

async function surviveLeaderFaults({ project, firstPort }) {
  const cluster = new Command(`cluster --project ${project} --subject reference --fresh --port ${firstPort}`)
  const ports = [firstPort, firstPort + 1, firstPort + 2]
  await cluster.waitFor(/leader in term/)
  await sendUntil(ports, "SET x kept", /^OK/)

  for (const fault of ["kill", "pause"]) {
    const leader = Number(await sendUntil(ports, "RAFT state", leaderNumber))
    const leaderPort = ports[leader - 1]
    const otherPorts = ports.filter((port) => port !== leaderPort)

    cluster.type(`${fault} n${leader}`)
    await cluster.waitFor(/killed|paused/)
    await sendUntil([leaderPort], "PING", fault === "kill" ? /cannot reach/ : /has not replied/)
    await sendUntil(otherPorts, "GET x", /kept/)

    cluster.type("heal")
    await sendUntil([leaderPort], "GET x", /kept/)
  }

  cluster.type("quit")
  await cluster.expectExit(exitCodes.success)
}

/** Starts a command that serves a page, checks the page, and returns its address. */
async function openPage(words, pattern) {
  const address = await new Command(`${words} --no-open`).waitFor(/(http:\S+)\s/)

  const [response] = await once(get(address), "response")
  const html = await text(response)
  if (!pattern.test(html)) throw new Error(`${address}: expected ${pattern}`)

  return address
}

async function winLevel() {
  const address = await openPage("play hasty-promise", /<title>Break Raft/)
  const apiAddress = address.replace(/play\.html.*/, "api")
  const win = { kind: "won", level: "hasty-promise", moves: "write to n1; elect n2 with n3" }

  const post = request(apiAddress, { method: "POST" }).end(JSON.stringify(win))
  const [response] = await once(post, "response")

  const won = await text(response)
  if (!won.includes('"hasty-promise"')) throw new Error(`expected the level to be won, got ${won}`)
}

/** What to try, by name and in order. */
const steps = new Map([
  ["the first step, in watch mode", takeFirstStep],
  ["reset and blame", resetAndRestore],
  ["run", () => run("run --subject reference docs/examples/07-election.ts", exitCodes.success, /term 1 is now leader/)],
  ["search", () => run("search --bug commit-old-term", exitCodes.failure, /Leader Completeness/)],
  ["simulate", () => run("simulate --subject reference --seconds 5", exitCodes.success, /linearizable/)],
  ["a hunt", () => run("simulate --until-failure --bug commit-old-term", exitCodes.failure, /Shrunk from/)],
  ["a ticket", () => run("hunt A", exitCodes.usageError, /nemesisA` is not written yet/)],
  ["lab", () => openPage("lab figure-8", /<script/)],
  ["the game", winLevel],
  ["cluster of project 10", () => surviveLeaderFaults({ project: 10, firstPort: 18_001 })],
  ["cluster of project 11", () => surviveLeaderFaults({ project: 11, firstPort: 18_011 })],
  ["present", () => openPage("present day-1", /<section/)],
  ["a test of one's own", runOwnTest],
  ["export", exportAndTest],
])

if (isKit) {
  steps.delete("present")
  steps.delete("export") // it waits for the solutions to be released
}

const testedProjects = isKit ? [4, 8] : [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]
for (const project of testedProjects) {
  steps.set(`suite ${project}`, () => run(`test ${project} --subject reference`, exitCodes.success, /✔/))
}

for (const [name, step] of steps) {
  if (!name.includes(values.only)) continue

  try {
    await step()
    console.log(`✔ ${name}`)
  } catch (error) {
    console.log(`✘ ${name}\n${error.message}`)
    process.exitCode = 1
  }

  for (const child of children.splice(0)) child.kill()
}
