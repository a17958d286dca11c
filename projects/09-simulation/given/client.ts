import { sample } from "#09-simulation"
import type { ServerId } from "../../03-planning/contract.ts"
import type { Answer } from "../../06-consensus/contract.ts"
import type { Distribution, Millis, Operation, Random, VirtualClock, Workload } from "../contract.ts"
import type { Proposal } from "./incoming.ts"
import type { Command, Result } from "./store.ts"

/** A client's dependencies and callbacks. */
export interface ClientContext {
  readonly clock: VirtualClock
  /** The client's own stream of random numbers. */
  readonly random: Random
  readonly workload: Workload
  readonly servers: readonly ServerId[]
  /** The latency between a client and a server, in both directions. */
  readonly latency: Distribution
  /** Called when a request reaches a server. */
  deliver(server: ServerId, proposal: Proposal): void
  /**
   * @returns a function to call with the finished operation, or with the unchanged operation if there was no reply
   */
  onInvoke(operation: Operation): (outcome: Operation) => void
}

/** A request waiting for a reply. */
interface Pending {
  readonly operation: Operation
  readonly command: Command
  readonly cancelTimeout: () => void
  readonly onReturn: (outcome: Operation) => void
  redirects: number
}

/**
 * Provided. Sends one request after another. A request that was refused, or whose entry was overwritten, was not
 * executed, so it is retried. A request with no reply may have been executed, or may be executed later, so it is never
 * retried.
 */
export class Client {
  readonly #name: string
  readonly #context: ClientContext
  /** The leader, as far as this client knows. */
  #leader: ServerId | null = null
  /** The last known value of each key. Without this, a cas would almost never have the right expected value. */
  readonly #seen = new Map<string, string | null>()
  #requestCount = 0
  #pending: Pending | null = null

  constructor(name: string, context: ClientContext) {
    this.#name = name
    this.#context = context
    this.#think()
  }

  #think(): void {
    const { workload, random } = this.#context
    this.#later(sample(workload.think, random), () => {
      this.#startRequest()
    })
  }

  #startRequest(): void {
    const { clock, workload } = this.#context
    if (clock.now > workload.until) return

    const command = this.#chooseCommand()
    const operation = started(this.#name, command, clock.now)
    const cancelTimeout = this.#later(workload.timeoutMs, () => {
      this.#leader = null
      this.#end(operation)
    })

    const onReturn = this.#context.onInvoke(operation)
    this.#pending = { operation, command, cancelTimeout, onReturn, redirects: 0 }
    this.#send(this.#pending)
  }

  #chooseCommand(): Command {
    const { random, workload } = this.#context
    this.#requestCount++
    const id = `${this.#name}-${String(this.#requestCount)}`
    const key = `k${String(1 + random.below(workload.keys))}`

    const { read, write, cas } = workload.mix
    const roll = random.next() * (read + write + cas)
    // All reads share one id, so that the log has identical commands, as it does under a real workload.
    if (roll < read) return { id: "read", type: "read", key }
    if (roll < read + write) return { id, type: "write", key, value: id }
    return { id, type: "cas", key, expected: this.#seen.get(key) ?? null, value: id }
  }

  #send(pending: Pending): void {
    const { random, servers, latency } = this.#context
    const server = this.#leader ?? random.pick(servers)
    const reply = (answer: Answer<Proposal, Result>) => {
      this.#later(sample(latency, random), () => {
        if (this.#pending === pending) this.#onAnswer(pending, server, answer)
      })
    }

    this.#later(sample(latency, random), () => {
      this.#context.deliver(server, { command: pending.command, reply })
    })
  }

  #onAnswer(pending: Pending, server: ServerId, answer: Answer<Proposal, Result>): void {
    switch (answer.type) {
      case "applied":
        this.#leader = server
        this.#end(finished(pending.operation, answer.result, this.#context.clock.now))
        return
      case "overwritten":
        this.#send(pending)
        return
      case "refused":
        this.#leader = answer.leader
        if (answer.leader !== null) pending.redirects++

        // Two non-leaders may redirect clients to each other, so only the first redirect is followed immediately.
        if (answer.leader !== null && pending.redirects === 1) {
          this.#send(pending)
        } else {
          this.#later(sample(retryDelay, this.#context.random), () => {
            if (this.#pending === pending) this.#send(pending)
          })
        }
    }
  }

  #end(operation: Operation): void {
    const pending = this.#pending
    if (!pending) return

    pending.cancelTimeout()
    this.#pending = null
    this.#rememberValue(operation)
    pending.onReturn(operation)
    this.#think()
  }

  #rememberValue(operation: Operation): void {
    const { key, returned } = operation
    if (returned === null) return
    if (operation.type === "read") this.#seen.set(key, operation.result)
    else if (operation.type === "write" || operation.done === true) this.#seen.set(key, operation.value)
  }

  #later(time: Millis, callback: () => void): () => void {
    const { clock } = this.#context
    return clock.at(clock.now + time, callback)
  }
}

const retryDelay: Distribution = { kind: "uniform", from: 10, to: 50 }

/** Returns an operation that has no result yet. */
function started(client: string, command: Command, invoked: Millis): Operation {
  const request = { client, key: command.key, invoked, returned: null }
  switch (command.type) {
    case "read":
      return { ...request, type: "read", result: null }
    case "write":
      return { ...request, type: "write", value: command.value }
    case "cas":
      return { ...request, type: "cas", expected: command.expected, value: command.value, done: null }
  }
}

function finished(operation: Operation, result: Result, returned: Millis): Operation {
  switch (operation.type) {
    case "read":
      return { ...operation, returned, result: typeof result === "string" ? result : null }
    case "write":
      return { ...operation, returned }
    case "cas":
      return { ...operation, returned, done: result === true }
  }
}
