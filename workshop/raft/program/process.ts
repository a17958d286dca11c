/** An adapter's process, which is started again when a Raft has brought it down, or when it asks for that. */

import { join } from "node:path"
import { Worker } from "node:worker_threads"
import { Links, type Command, type Stderr } from "../../languages/pipe/link.ts"
import { describeFault, Pipe, type Fault, type Limits } from "../../languages/pipe/pipe.ts"
import { root } from "../../lib/root.ts"
import { AdapterError, parseReply, type Failure } from "./protocol.ts"

const advice: Readonly<Record<Fault["kind"], string>> = {
  missing: "Check the command. On Windows, a script such as npx needs `cmd /c` before it.",
  exited: "Its own output, above, may say why. It should catch the Raft's exceptions, and reply with `error`.",
  stuck:
    "Does it end each reply with a line break, and flush its output? If so, send it this call in a debugger: something loops or waits.",
  unasked: "Write one line for each call, and print everything else to standard error.",
}

/**
 * In seconds. Once a program has hung, it will do so many times while its story is shrunk, so it gets little more than
 * it needs.
 */
const limitAfterHang = 0.2

export class AdapterProcess {
  readonly #links = new Links(join(root, "workshop/languages/pipe"))
  readonly #command: Command
  #limits: Limits
  #pipe: Pipe | null
  /** The first call that the program answered, which starts a new server. */
  #greeting: string | undefined
  /** In seconds: the longest that an answer has taken. */
  #slowest = 0
  /** A program's last words are shown once. Shrinking would repeat them dozens of times. */
  #stderr: Stderr = "inherit"

  constructor(command: Command, limits: Limits) {
    this.#command = command
    this.#limits = limits
    this.#pipe = new Pipe(this.#links.open(this.#command, process.cwd()))
  }

  /**
   * Makes calls that the program has answered before.
   * @returns a line for each
   * @throws AdapterError
   */
  repeat(calls: readonly string[]): readonly string[] {
    const { lines, fault } = this.#open().ask(calls, this.#limits)
    if (fault) throw faultOf(calls, lines, fault)
    return lines
  }

  /**
   * @returns the reply, or how the program came to its end, and then all its servers are gone
   * @throws AdapterError
   */
  ask(call: string): string | Failure {
    if (this.#greeting === undefined) return this.#greet(call)
    const pipe = this.#open()
    const began = performance.now()
    const { lines, fault } = pipe.ask([call], this.#limits)
    if (!fault) {
      this.#slowest = Math.max(this.#slowest, (performance.now() - began) / 1000)
      return lines[0] ?? ""
    }
    if (fault.kind === "missing" || fault.kind === "unasked") throw faultOf([call], lines, fault)
    this.#pipe = null
    this.#stderr = "ignore"
    if (fault.kind === "exited") return { kind: "exit", what: `it exits ${fault.how}` }
    this.#limits = { ...this.#limits, reply: Math.min(this.#limits.reply, limitAfterHang + 3 * this.#slowest) }
    return { kind: "hang", what: "the program gives no reply" }
  }

  /** Ends the program, and with it all its servers. The next call starts it again. */
  stop(): void {
    this.#pipe?.close()
    this.#pipe = null
  }

  close(): void {
    this.#links.close()
  }

  /** A program that may have to be compiled gets a minute, which is too long to wait for news of a missing flush. */
  #greet(call: string): string {
    const hint =
      "No reply from the adapter yet. Unless it is still starting: does it end each reply with a line break, and flush its output?\n"
    const script = `setTimeout(() => require("node:fs").writeSync(2, ${JSON.stringify(hint)}), 3000)`
    const reminder = new Worker(script, { eval: true, execArgv: [] }) // this thread is about to block
    try {
      const [line = ""] = this.repeat([call])
      this.#greeting = call
      return line
    } finally {
      void reminder.terminate()
    }
  }

  #open(): Pipe {
    if (this.#pipe) return this.#pipe
    const pipe = (this.#pipe = new Pipe(this.#links.open(this.#command, process.cwd(), this.#stderr)))
    if (this.#greeting !== undefined) this.repeat([this.#greeting]) // so that no other call gets the time for starting
    return pipe
  }
}

function faultOf(calls: readonly string[], lines: readonly string[], fault: Fault): AdapterError {
  const call = calls[Math.min(lines.length, calls.length - 1)] ?? ""
  // Says more, if one is no reply.
  if (fault.kind === "unasked") for (const line of [...lines, fault.line]) parseReply(call, line)
  const isMissing = fault.kind === "exited" && / (12[67]|9009)$/.test(fault.how) // the shell's codes for that
  const seen = isMissing ? ({ kind: "missing", reason: `the shell exited ${fault.how}` } as const) : fault
  return new AdapterError(call, describeFault(seen), advice[seen.kind])
}

/** Plain words and quotes need no shell. Without one in between, Windows can end the program when the workshop ends. */
export function parseCommand(line: string): Command {
  const words = line.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []
  const bare = line.replace(/"[^"$%]*"|'[^']*'/g, "")
  const needsShell = /^\s*\w+=|[&|<>;$%*?()`"']|\s~|^~|\\\s/.test(bare)
  return needsShell ? line : words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"))
}
