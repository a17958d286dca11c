/** Runs an adapter's process, and restarts it after it has exited or hung, or when it asks for that with `retire`. */

import { join } from "node:path"
import { Worker } from "node:worker_threads"
import { SubprocessLauncher, type Command, type Stderr } from "../../languages/pipe/subprocess.ts"
import { describeFault, Pipe, type Fault, type Limits } from "../../languages/pipe/pipe.ts"
import { courseRoot } from "../../lib/roots.ts"
import { AdapterError, parseReply, type ServerFailure } from "./protocol.ts"

const advice: Readonly<Record<Fault["kind"], string>> = {
  missing: "Check the command. On Windows, a script such as npx needs `cmd /c` before it.",
  exited: "Its own output, above, may say why. It should catch the Raft's exceptions, and reply with `error`.",
  stuck:
    "Does it end each reply with a line break, and flush its output? If so, send it this call in a debugger: something loops or waits.",
  unasked: "Write one line for each call, and print everything else to standard error.",
}

/**
 * After a first hang, a reply may take only this many seconds, plus three times the slowest reply so far. The program
 * will hang many more times while the failing schedule is shrunk, and the full time limit would make that slow.
 */
const limitAfterHang = 0.2

export class AdapterProcess {
  readonly #launcher = new SubprocessLauncher(join(courseRoot, "workshop/languages/pipe"))
  readonly #command: Command
  #limits: Limits
  #pipe: Pipe | null
  /** The first call that the program answered, which starts a new server. */
  #firstCall: string | undefined
  /** In seconds: the longest that an answer has taken. */
  #slowest = 0
  /**
   * Whether the program's standard error is shown. It is hidden after the first failure, since shrinking would repeat
   * the same output dozens of times.
   */
  #stderr: Stderr = "inherit"

  constructor(command: Command, limits: Limits) {
    this.#command = command
    this.#limits = limits
    this.#pipe = new Pipe(this.#launcher.open(this.#command, process.cwd()))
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
   * Makes one call.
   * @returns the reply's line, or a failure if the program has exited or hung. After a failure, all its servers are
   *   gone
   * @throws AdapterError
   */
  ask(call: string): string | ServerFailure {
    if (this.#firstCall === undefined) return this.#makeFirstCall(call)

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
    if (fault.kind === "exited") return { kind: "exit", detail: `it exits ${fault.how}` }

    const shorterLimit = limitAfterHang + 3 * this.#slowest
    this.#limits = { ...this.#limits, reply: Math.min(this.#limits.reply, shorterLimit) }
    return { kind: "hang", detail: "the program gives no reply" }
  }

  /** Ends the program, and with it all its servers. The next call starts it again. */
  stop(): void {
    this.#pipe?.close()
    this.#pipe = null
  }

  close(): void {
    this.#launcher.close()
  }

  /**
   * Makes the first call. It gets a minute, since the program may have to be compiled, so a hint is printed after 3
   * seconds.
   */
  #makeFirstCall(call: string): string {
    const hint =
      "No reply from the adapter yet. Unless it is still starting: does it end each reply with a line break, and flush its output?\n"
    const script = `setTimeout(() => require("node:fs").writeSync(2, ${JSON.stringify(hint)}), 3000)`
    const reminder = new Worker(script, { eval: true, execArgv: [] }) // this thread is about to block

    try {
      const [line = ""] = this.repeat([call])
      this.#firstCall = call
      return line
    } finally {
      void reminder.terminate()
    }
  }

  #open(): Pipe {
    if (this.#pipe) return this.#pipe

    const pipe = new Pipe(this.#launcher.open(this.#command, process.cwd(), this.#stderr))
    this.#pipe = pipe
    // A new process gets the long start-up time limit for its first call. Spend that on a call that is known to work,
    // so that a hang in the real call is noticed quickly.
    if (this.#firstCall !== undefined) this.repeat([this.#firstCall])
    return pipe
  }
}

/** The exit codes with which a shell says that it cannot run a command. 9009 is that of Windows. */
const commandNotFound = / (126|127|9009)$/

function faultOf(calls: readonly string[], lines: readonly string[], fault: Fault): AdapterError {
  const call = calls[Math.min(lines.length, calls.length - 1)] ?? ""
  if (fault.kind === "unasked") {
    // If one of the lines is not a reply, this throws a more helpful error.
    for (const line of [...lines, fault.line]) parseReply(call, line)
  }

  const isMissing = fault.kind === "exited" && commandNotFound.test(fault.how)
  const seen = isMissing ? ({ kind: "missing", reason: `the shell exited ${fault.how}` } as const) : fault
  return new AdapterError(call, describeFault(seen), advice[seen.kind])
}

/** Quoted text in which a shell would expand nothing. */
const literalQuote = /"[^"$%]*"|'[^']*'/g

/** An assignment to a variable, a special character, a home folder or an escaped space. */
const shellSyntax = /^\s*\w+=|[&|<>;$%*?()`"']|\s~|^~|\\\s/

/** A word, which may have spaces inside quotes. */
const shellWord = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g

const unquote = (word: string): string => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2")

/**
 * Splits a command line into words, or returns it whole if it needs a shell. A shell is avoided where possible, because
 * with one in between, Windows may not end the program when the workshop ends.
 */
export function parseCommand(line: string): Command {
  const needsShell = shellSyntax.test(line.replace(literalQuote, ""))
  if (needsShell) return line

  const words = line.match(shellWord) ?? []
  return words.map(unquote)
}
