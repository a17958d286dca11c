/**
 * Calls an adapter: the program that wraps someone's own Raft for `--program`. Its servers can only go forward, so to
 * go back, a server is started again and given the same calls. An "incarnation" of a server lasts from one `start` call
 * to the next.
 */

import { isDeepStrictEqual } from "node:util"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Command } from "../../languages/pipe/subprocess.ts"
import type { Limits } from "../../languages/pipe/pipe.ts"
import { clip } from "../../lib/text/style.ts"
import { AdapterProcess } from "./process.ts"
import {
  AdapterError,
  describeFailure,
  parseReply,
  type AdapterCall,
  type ServerFailure,
  type Reply,
} from "./protocol.ts"

/**
 * A linked list of the calls to one server, from the latest back to its `start`. Calls and replies are lines of JSON.
 */
export interface CallHistory {
  readonly call: string
  /** The reply to this call; `null` if it is longer than `longestKept`. */
  readonly reply: string | null
  readonly before: CallHistory | null
  readonly length: number
}

/** The longest reply that is kept, in characters. Some adapters send the whole log in every reply. */
const longestKept = 4_000

/**
 * The most calls of an incarnation that are repeated to test that the adapter is deterministic. The test is needed
 * because a search never repeats a call by itself, and so would not notice randomness.
 */
const longestRepeated = 1_000

/** Which incarnations are repeated: all of the first ones, and then a sample. */
const repeatedIncarnations = { first: 30, thenEvery: 50 }

/** The size of the cache of answers, in characters. It is enough to shrink a schedule. */
const maxCacheSize = 5_000_000

const whyNotDeterministic =
  "Does it use a clock, random numbers, threads, or a variable that `start` does not reset or that servers share?"

interface Answer {
  readonly reply: Reply | ServerFailure
  readonly history: CallHistory
}

const isFailure = (reply: Reply | ServerFailure): reply is ServerFailure => "kind" in reply

export class Adapter {
  readonly #process: AdapterProcess
  /**
   * For each of the program's servers, the calls that have led to its current state. A server has no entry after a
   * failure, which leaves it in an unknown state.
   */
  readonly #current = new Map<ServerId, CallHistory>()
  /**
   * A cache of replies, keyed first by the server's earlier calls and then by the call. Shrinking mostly repeats
   * earlier calls, and waiting for the same hang again would take long.
   */
  readonly #answers = new Map<CallHistory | null, Map<string, Answer>>()
  #cacheSize = 0
  /** The latest call that failed, until `confirmDeterministic` has tried it a second time. */
  #unconfirmed: { readonly failure: ServerFailure; readonly history: CallHistory } | undefined
  #incarnations = 0
  #fault: AdapterError | undefined

  constructor(command: Command, limits: Limits = { start: 60, reply: 5 }) {
    this.#process = new AdapterProcess(command, limits)
  }

  /**
   * Makes a call to a server that is in the state after `before`.
   * @param read  converts the reply. An `AdapterError` from it also counts as the adapter's fault
   * @throws AdapterError if the adapter breaks the protocol. Every later call throws the same error, because the tools
   *   swallow an exception from `step`, but let one from a server's start through
   */
  call<T>(
    before: CallHistory | null,
    request: AdapterCall,
    read: (reply: Reply | ServerFailure, history: CallHistory) => T,
  ): T {
    return this.#guarded(() => {
      if (!before) this.#endIncarnation(request.id)

      const call = JSON.stringify(request)
      const { reply, history } = this.#answers.get(before)?.get(call) ?? this.#callAndCache(request.id, before, call)
      return read(reply, history)
    })
  }

  /**
   * Repeats each server's latest incarnation, and the latest call that failed.
   * @throws AdapterError if that goes differently, or if there has been a fault before
   */
  confirmDeterministic(): void {
    this.#guarded(() => {
      const incarnations = [...this.#current.values()]
      const failed = this.#unconfirmed
      this.#current.clear()
      this.#unconfirmed = undefined
      for (const incarnation of incarnations) this.#repeat(beginningOf(incarnation))

      if (!failed) return
      const { failure, history } = failed
      if (history.before) this.#repeat(history.before)
      const { reply } = this.#send(history.call)
      if (isFailure(reply) && reply.kind === failure.kind) return

      const problem = `is not deterministic. Once, but not after the same calls again, a server ${describeFailure(failure)}`
      throw new AdapterError(history.call, problem, whyNotDeterministic)
    })
  }

  close(): void {
    this.#process.close()
  }

  /**
   * Counts an incarnation that a new start ends, and sometimes repeats it to test that the adapter is deterministic.
   */
  #endIncarnation(id: ServerId): void {
    const incarnation = this.#current.get(id)
    if (!incarnation) return

    this.#incarnations++
    if (this.#incarnations <= repeatedIncarnations.first || this.#incarnations % repeatedIncarnations.thenEvery === 0) {
      this.#current.delete(id)
      this.#repeat(beginningOf(incarnation))
    }
  }

  /**
   * Runs `work`, and remembers an `AdapterError` from it. If there has been such an error before, throws that instead.
   */
  #guarded<T>(work: () => T): T {
    if (this.#fault) throw this.#fault

    try {
      return work()
    } catch (error) {
      if (error instanceof AdapterError) this.#fault = error
      throw error
    }
  }

  #callAndCache(id: ServerId, before: CallHistory | null, call: string): Answer {
    if (before && before !== this.#current.get(id)) this.#repeat(before)
    this.#current.delete(id)

    const { reply, line } = this.#send(call)
    const history = { call, reply: line.length > longestKept ? null : line, before, length: (before?.length ?? 0) + 1 }
    if (isFailure(reply)) this.#unconfirmed = { failure: reply, history }
    else if (!reply.retire) this.#current.set(id, history)

    this.#cacheSize += call.length + line.length
    if (this.#cacheSize > maxCacheSize) {
      this.#answers.clear()
      this.#cacheSize = 0
    }

    const answers = this.#answers.get(before) ?? new Map<string, Answer>()
    answers.set(call, { reply, history })
    this.#answers.set(before, answers)
    return { reply, history }
  }

  #send(call: string): { readonly reply: Reply | ServerFailure; readonly line: string } {
    const answer = this.#process.ask(call)
    const line = typeof answer === "string" ? answer : ""
    const reply = typeof answer === "string" ? parseReply(call, answer) : answer

    // A process survives an exception, but not a hang or an exit. With `retire`, it asks to be replaced.
    const needsNewProcess = isFailure(reply) ? reply.kind !== "exception" : reply.retire
    if (needsNewProcess) {
      this.#process.stop()
      this.#current.clear()
    }
    return { reply, line }
  }

  /** Makes an incarnation's calls again, up to `last`, and requires the same replies. */
  #repeat(last: CallHistory): void {
    const chain: CallHistory[] = []
    for (let history: CallHistory | null = last; history; history = history.before) chain.push(history)
    chain.reverse()

    const lines = this.#process.repeat(chain.map(({ call }) => call))

    for (const [i, { call, reply }] of chain.entries()) {
      const line = lines[i] ?? ""
      if (reply !== null && reply !== line) requireSame(call, i, fieldsOf(call, reply), fieldsOf(call, line))
    }
  }
}

/** The first `longestRepeated` calls of an incarnation. */
function beginningOf(history: CallHistory): CallHistory {
  while (history.before && history.length > longestRepeated) history = history.before
  return history
}

type ReplyFields = Readonly<Record<string, unknown>>

/** The fields of a reply that must be repeatable. `retire` is about the process, and not about a server. */
const fieldsOf = (call: string, line: string): ReplyFields => ({ ...parseReply(call, line), retire: null })

function requireSame(call: string, earlier: number, first: ReplyFields, second: ReplyFields): void {
  const field = Object.keys({ ...second, ...first }).find((key) => !isDeepStrictEqual(first[key], second[key]))
  if (field === undefined) return

  const both = [first, second].map((reply) => `\n  ${field}: ${clip(JSON.stringify(reply[field] ?? null), 300)}`)
  const when = earlier === 0 ? "It" : `After the same ${earlier} calls to this server, it`
  throw new AdapterError(
    call,
    `is not deterministic. ${when} replied in two ways:${both.join("")}`,
    whyNotDeterministic,
  )
}
