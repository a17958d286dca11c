/** Calls an adapter. Its servers can only go forward, so to go back, a server is started again and given the same calls. */

import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { Links, type Command } from "../../languages/pipe/link.ts"
import { describeFault, Pipe, type Fault, type Limits } from "../../languages/pipe/pipe.ts"
import { root } from "../../lib/stages.ts"
import { clip } from "../../lib/text/style.ts"
import { AdapterError, parseReply, RaftError, type Call, type Reply } from "./protocol.ts"

/** A call to a server, and the calls before it. The first is a `start`. */
export interface Past {
  readonly call: string
  /** `null` if it is too long to keep. */
  readonly reply: string | null
  readonly before: Past | null
  readonly length: number
}

/** In characters. Some adapters send the whole log in every reply. */
const longestKept = 4_000

/** A search never goes back, so it would not notice randomness. Some lives of servers are therefore repeated, up to this many calls. */
const longestRepeated = 1_000

const advice: Readonly<Record<Fault["kind"], string>> = {
  missing: "Check the command. On Windows, a script such as npx needs `cmd /c` before it.",
  exited: "Its own output, above, may say why. It should catch the Raft's exceptions, and reply with `error`.",
  stuck:
    "Does it end each reply with a line break, and flush its output? If so, send it this call in a debugger: something loops or waits.",
  unasked: "Write one line for each call, and print everything else to standard error.",
}

export class Adapter {
  readonly #links = new Links(join(root, "workshop/languages/pipe"))
  readonly #pipe: Pipe
  readonly #limits: Limits
  /** Where each of the program's servers is now. A server is missing after an exception, which leaves it in an unknown state. */
  readonly #current = new Map<ServerId, Past>()
  #lives = 0
  #fault: AdapterError | undefined

  constructor(command: string, limits: Limits = { start: 60, reply: 5 }) {
    this.#pipe = new Pipe(this.#links.open(parseCommand(command), process.cwd()))
    this.#limits = limits
  }

  /**
   * Makes a call to a server that is in the state after `before`.
   * @param read  may throw an `AdapterError` too
   * @throws RaftError
   * @throws AdapterError, and from then on at every call: the tools catch what a step throws, but not what a start throws
   */
  call<T>(before: Past | null, request: Call, read: (reply: Reply, past: Past) => T): T {
    return this.#guarded(() => {
      const now = this.#current.get(request.id)
      this.#current.delete(request.id)
      if (before && before !== now) this.#repeat(before)
      if (!before && now && (this.#lives++ < 30 || this.#lives % 50 === 0)) this.#repeat(beginningOf(now))
      const call = JSON.stringify(request)
      const [line = ""] = this.#ask([call])
      const reply = parseReply(call, line)
      const past = { call, reply: line.length > longestKept ? null : line, before, length: (before?.length ?? 0) + 1 }
      this.#current.set(request.id, past)
      return read(reply, past)
    })
  }

  /** Repeats each server's latest life. @throws AdapterError if it goes differently, or if there has been a fault before */
  verify(): void {
    this.#guarded(() => {
      const lives = [...this.#current.values()]
      this.#current.clear()
      for (const life of lives) this.#repeat(beginningOf(life))
    })
  }

  close(): void {
    this.#links.close()
  }

  #guarded<T>(work: () => T): T {
    if (this.#fault) throw this.#fault
    try {
      return work()
    } catch (error) {
      if (error instanceof AdapterError) this.#fault = error
      throw error
    }
  }

  #ask(calls: readonly string[]): readonly string[] {
    const { lines, fault } = this.#pipe.ask(calls, this.#limits)
    if (!fault) return lines
    const call = calls[Math.min(lines.length, calls.length - 1)] ?? ""
    if (fault.kind === "unasked") for (const line of [...lines, fault.line]) outcomeOf(call, line) // says more, if one is no reply
    const isMissing = fault.kind === "exited" && / (12[67]|9009)$/.test(fault.how) // the shell's codes for that
    const seen = isMissing ? ({ kind: "missing", reason: `the shell exited ${fault.how}` } as const) : fault
    throw new AdapterError(call, describeFault(seen), advice[seen.kind])
  }

  #repeat(last: Past): void {
    const chain: Past[] = []
    for (let past: Past | null = last; past; past = past.before) chain.push(past)
    const lines = this.#ask(chain.reverse().map(({ call }) => call))
    for (const [i, { call, reply }] of chain.entries()) {
      const line = lines[i] ?? ""
      if (reply !== null && reply !== line) requireSame(call, i, outcomeOf(call, reply), outcomeOf(call, line))
    }
  }
}

/** Plain words and quotes need no shell. Without one in between, Windows can end the program when the workshop ends. */
function parseCommand(line: string): Command {
  const words = line.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []
  const bare = line.replace(/"[^"$%]*"|'[^']*'/g, "")
  const needsShell = /^\s*\w+=|[&|<>;$%*?()`"']|\s~|^~|\\\s/.test(bare)
  return needsShell ? line : words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"))
}

function beginningOf(past: Past): Past {
  while (past.before && past.length > longestRepeated) past = past.before
  return past
}

type Outcome = Readonly<Record<string, unknown>>

function outcomeOf(call: string, line: string): Outcome {
  try {
    return parseReply(call, line)
  } catch (error) {
    if (error instanceof RaftError) return { error: error.message }
    throw error
  }
}

function requireSame(call: string, earlier: number, first: Outcome, second: Outcome): void {
  const field = Object.keys({ ...second, ...first }).find((key) => !isDeepStrictEqual(first[key], second[key]))
  if (field === undefined) return
  const both = [first, second].map((reply) => `\n  ${field}: ${clip(JSON.stringify(reply[field] ?? null), 300)}`)
  const when = earlier === 0 ? "It" : `After the same ${earlier} calls to this server, it`
  throw new AdapterError(
    call,
    `is not deterministic. ${when} replied in two ways:${both.join("")}`,
    "Does it use a clock, random numbers, threads, or a variable that `start` does not reset or that servers share?",
  )
}
