import { spawn, spawnSync } from "node:child_process"
import { once, type EventEmitter } from "node:events"
import { closeSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"

// Given. Calls the functions of the program in this folder by exchanging lines of JSON. docs/languages.md describes the protocol.

type Args = readonly unknown[]

/** A line from the program: either the reply to a call, or a request to invoke a callback that we passed to it. */
interface Line {
  readonly id?: number
  readonly results?: Args
  readonly error?: { readonly name: string; readonly message: string; readonly stack: string }
  readonly ask?: (...args: Args) => unknown
  readonly args?: Args
}

const constants = new Map<string, unknown>([
  ["emptyLog", { base: { index: 0, term: 0 }, entries: [] }],
  ["maxEntries", 100],
])
/** The fields of the object that each function returns. The program returns their values in this order. */
const fields: Readonly<Record<string, readonly string[]>> = {
  appendEntries: ["success", "log"],
  lead: ["set", "effects"],
  campaign: ["set", "effects"],
  step: ["state", "effects", "because"],
  serve: ["service", "answers"],
}
/** In project 6, these fields are opaque to the program. They can hold any value, and must be returned unchanged. */
const passedOn = ["initial", "machine", "state", "result", "proposal"]

const noStart = "your program does not start: look for a compile error in the output above"

type Program = ReturnType<typeof start>
/** Idle programs, ready for the next call. A program that was interrupted or sent an invalid reply is not reused. */
const idle: Program[] = []
let calls = 0
/** Whether the first program replied. If it did not, no other is started, so that a compile error is printed only once. */
let starts: boolean | undefined
let buffer = Buffer.alloc(1 << 16)

// The lab reloads this module after each change. Stop any programs started by the previous copy.
const modules: EventEmitter = process
modules.emit(import.meta.dirname)
modules.once(import.meta.dirname, () => {
  for (const { calls } of idle) closeSync(calls)
})

/** Starts a program. It exits when its input ends, so it never outlives this process. */
function start() {
  const folder = mkdtempSync(join(tmpdir(), "program-"))
  const pipes = [join(folder, "calls"), join(folder, "answers")] as const
  spawnSync("mkfifo", pipes)
  const command = ["-c", 'exec sh start.sh <"$0" >"$1"', ...pipes]
  const child = spawn("sh", command, { cwd: import.meta.dirname, stdio: ["ignore", "ignore", "inherit"] })
  child.unref()
  const program = { child, calls: openSync(pipes[0], "w"), answers: openSync(pipes[1], "r") } // waits for the other side
  rmSync(folder, { recursive: true })
  return program
}

function call(program: Program, name: string, args: Args): Line {
  const id = ++calls
  const held: unknown[] = []
  /** Replaces values that JSON cannot represent. Functions are held here, and the program refers to them by number. */
  function replace(this: unknown, key: string, value: unknown): unknown {
    if (typeof value === "number") return Number.isInteger(value) ? value : -1 // -1 is also an invalid index or term
    const isPassedOn = name.startsWith("consensus") && (passedOn.includes(key) || (this === args && key === "3"))
    if (typeof value !== "function" && !isPassedOn) return value
    return { $held: held.push(Reflect.get(Object(this), key) ?? null) - 1 }
  }
  const restore = (_: string, part: { $held?: number } | null) => (part?.$held === undefined ? part : held[part.$held])
  const isData = name.endsWith("step") // most calls are to a `step`, whose arguments are plain data
  for (let sent: object = { id, call: name, args }; ;) {
    const text = exchange(program, JSON.stringify(sent, isData ? undefined : replace))
    starts ??= text !== ""
    if (!text.endsWith("\n"))
      throw toError(starts ? `your program exited during \`${name}\`: check its output` : noStart)
    const line = JSON.parse(text, held.length > 0 ? restore : undefined) as Line
    if (!line.ask && line.id !== id) throw toError(`your program did not reply to \`${name}\`: it wrote ${text}`)
    if (!line.ask) return line
    sent = { value: line.ask(...(line.args ?? [])) }
  }
}

/** Writes a line and waits for the reply. If the program exits, the reply is incomplete. */
function exchange({ calls, answers }: Program, line: string): string {
  try {
    writeFileSync(calls, `${line}\n`)
  } catch {
    return "" // the program has exited
  }
  for (let end = 0; ;) {
    const size = readSync(answers, buffer, { offset: end })
    end += size
    if (size === 0 || buffer[end - 1] === 10) return buffer.toString("utf8", 0, end)
    if (end === buffer.length) buffer = Buffer.concat([buffer, buffer])
  }
}

function resultsOf({ results = [], error }: Line): Args {
  if (!error) return results
  const written = error.message.replace(/^(\w+): (\d+, )/, "`$1` is not written yet: see the README of project $2")
  throw toError(written, error.name, error.stack)
}

/** Creates an error whose stack lists only the program's files. `stack` is in Python's or Go's format, most recent call first. */
function toError(message: string, name = "Error", stack = ""): Error {
  const places = stack.matchAll(/([^"\t\n]+\/(?!main\.)\w+\.\w+)(?:", line |:)(\d+)/g)
  const at = [...places].map(([, file = "", row = ""]) => `\n    at ${file}:${row}:1`)
  return Object.assign(new Error(message), { name, stack: `${name}: ${message}${at.join("")}` })
}

interface Options {
  readonly clock?: { every(milliseconds: number, tick: () => void): () => void }
}

/** Starts a server in its own process. */
async function serve(file: string, name: string, options: Options) {
  const program = start()
  const [port] = resultsOf(call(program, `${file}.${name}`, [options]))
  const stop = options.clock?.every(1000, () => call(program, `${file}.tick`, []))
  const ended = once(program.child, "exit")
  const close = async (): Promise<void> => {
    stop?.()
    program.child.kill()
    await ended
  }
  return await Promise.resolve({ port, close })
}

/** Returns a project's exports. `file` is the student's file, without its extension. */
export function functionsIn<P extends object>(file: string): P {
  const run = (name: string, args: Args): unknown => {
    if (starts === false) throw toError(noStart)
    const program = idle.pop() ?? start()
    const line = call(program, `${file}.${name}`, args)
    idle.push(program)
    const [first, ...rest] = resultsOf(line)
    if (!fields[name]) return first
    // Project 4, rule 18: if nothing has changed, the log is the same object that was passed in.
    const results = name === "appendEntries" && isDeepStrictEqual(rest, [args[0]]) ? [first, args[0]] : [first, ...rest]
    return Object.fromEntries(fields[name].map((field, i) => [field, results[i] ?? []]))
  }
  const exported = (name: string): unknown => {
    if (name === "initial") return run(name, [])
    if (name.startsWith("start") && name !== "startService") return (options: Options) => serve(file, name, options)
    return constants.get(name) ?? ((...args: Args) => run(name, args))
  }
  return new Proxy({} as P, { get: (_, name) => exported(String(name)) })
}
