// Provided. The other half of subprocess.ts: the thread that owns the programs. It is JavaScript so that Node can run
// it as it is.

import { spawn, spawnSync } from "node:child_process"
import { performance } from "node:perf_hooks"
import { clearTimeout, setInterval, setTimeout } from "node:timers"
import { fileURLToPath, URL } from "node:url"
import { workerData } from "node:worker_threads"

/** @import { ThreadResponses, Command, Ending, ThreadRequest, Shared, Stderr } from "./subprocess.ts" */

/** @type {Shared & { port: import("node:worker_threads").MessagePort }} */
const { port, answered, timedProgram, timeLimit, clockResets } = workerData
const isWindows = process.platform === "win32"

/** Kills the programs if this process dies first. On Windows, Node itself does that. */
const guard = isWindows ? undefined : startGuard()

/** Starts guard.js, and returns its input. */
function startGuard() {
  const script = fileURLToPath(new URL("guard.js", import.meta.url))
  const { stdin } = spawn(process.execPath, [script], { detached: true, env: {}, stdio: ["pipe", "ignore", "ignore"] })
  return stdin.on("error", () => undefined)
}

class Program {
  /** @type {Ending | undefined} */
  #ending
  /** @type {AsyncIterator<string> | undefined} */
  #chunks

  /**
   * @param {Command} command
   * @param {string} cwd
   * @param {Stderr} stderr
   */
  constructor(command, cwd, stderr) {
    const shell = typeof command === "string"
    const [file = "", ...args] = shell ? [command] : command
    // `detached` makes it the leader of a process group, so that everything it starts can be killed with it.
    const child = spawn(file, args, { cwd, shell, detached: !isWindows, stdio: ["pipe", "pipe", stderr] })
    const { pid } = child

    this.child = child
    this.input = child.stdin.on("error", () => undefined) // a failed write is noticed when the output ends
    this.output = child.stdout
    if (pid !== undefined) guard?.write(`${pid}\n`)

    /** @type {Promise<Ending>} */
    this.ended = new Promise((resolve) => {
      child.on("error", ({ message }) => resolve({ kind: "missing", reason: message }))
      child.on("exit", (code, signal) => {
        if (guard && pid !== undefined) killGroup(pid) // whatever it left behind would keep its output open
        guard?.write(`-${pid}\n`)
        resolve(this.#ending ?? { kind: "exited", how: signal ? `on ${signal}` : `with code ${code}` })
      })
    })
  }

  /**
   * Hands the input and output over to the main thread. Node has no documented way to do this, so `null` is a possible
   * answer.
   * @returns {ThreadResponses["start"]}
   */
  handOver() {
    const [input, output] = [this.input, this.output].map((stream) => Reflect.get(stream, "_handle"))
    if (![input, output].every((handle) => handle?.fd >= 0 && handle.setBlocking && handle.readStop)) return null
    if (this.child.pid === undefined) return null

    output.readStop()
    for (const handle of [input, output]) handle.setBlocking(true)
    Object.assign(this.child, { stdin: null, stdio: [] }) // or Node would close them on exit, while they are in use
    return [input.fd, output.fd]
  }

  /**
   * @param {string} write
   * @returns {Promise<ThreadResponses["read"]>}
   */
  async read(write) {
    if (write !== "") this.input.write(write)
    this.#chunks ??= this.output.setEncoding("utf8")[Symbol.asyncIterator]()
    const chunk = await this.#chunks.next().catch(() => undefined)
    return chunk?.value ?? null
  }

  /** @param {Ending} [why] */
  kill(why) {
    const { pid, exitCode, signalCode } = this.child
    this.#ending ??= why

    if (pid !== undefined && exitCode === null && signalCode === null) {
      if (isWindows) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"], { stdio: "ignore" })
      else killGroup(pid)
      this.child.kill("SIGKILL")
    }
    if (this.#chunks) this.output.destroy()
  }

  /** @param {number} grace */
  async stop(grace) {
    this.input.destroy()
    const timer = setTimeout(() => this.kill(), grace)
    const ending = await this.ended
    clearTimeout(timer)
    this.output.destroy()
    return ending
  }
}

/** @param {number} pid */
function killGroup(pid) {
  try {
    process.kill(-pid, "SIGKILL")
  } catch {
    // nothing is left of it
  }
}

/** @type {Map<number, Program>} */
const programs = new Map()

/** @param {ThreadRequest} request */
async function handle(request) {
  if (request.type === "start") {
    const program = new Program(request.command, request.cwd, request.stderr)
    programs.set(request.program, program)
    return request.relay ? null : program.handOver()
  }

  const program = programs.get(request.program)
  if (!program) throw new Error("this program was stopped")
  if (request.type === "read") return await program.read(request.write)

  programs.delete(request.program)
  return await program.stop(request.grace)
}

port.on("message", async (/** @type {[number, ThreadRequest]} */ [number, request]) => {
  const response = await handle(request).catch((error) => new Error(String(error)))
  port.postMessage([number, response])
  Atomics.store(answered, 0, number)
  Atomics.notify(answered, 0)
})

/** How often the clock is looked at, in milliseconds. */
const tick = 200

/**
 * Estimates how many milliseconds of processor time a program can have had during one tick. Operating systems have no
 * common way to report another process's time, but they share a processor evenly. So this thread computes for a moment,
 * and assumes that the program gets the same share as it did. On a busy machine, a time limit therefore lasts longer.
 * This runs only during a call that has already taken a whole tick.
 */
function availableTime() {
  const began = performance.now()
  const before = process.cpuUsage()
  while (performance.now() < began + tick / 4) {
    // keep the processor busy
  }

  const { user, system } = process.cpuUsage(before)
  const computed = (user + system) / 1000
  const elapsed = performance.now() - began
  return tick * Math.min(1, computed / elapsed)
}

let lastResets = 0
/** The processor time that the timed program has had since the clock was set, in milliseconds. */
let used = 0

function enforceTimeLimit() {
  const program = programs.get(Atomics.load(timedProgram, 0))
  const limit = Atomics.load(timeLimit, 0)
  const resets = Atomics.load(clockResets, 0)

  if (!program || resets !== lastResets) {
    lastResets = resets
    used = 0
  } else if (used < limit) {
    used += availableTime()
  } else {
    program.kill({ kind: "stuck", seconds: limit / 1000 })
  }
}

setInterval(enforceTimeLimit, tick)
