/** The clients of the random schedules in `disk-schedule.ts`, which check the replies that they get. */
import { fail, show } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Request, RespValue } from "../../../../projects/10-the-system/contract.ts"
import type { FullInput } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { once, open, plain } from "../../../support/store/requests.ts"
import { isError } from "../../../support/store/values.ts"

/** A client's current request, which it retries until it succeeds. */
interface CurrentRequest {
  readonly kind: "open" | "count" | "read"
  readonly request: Request
  /** The largest count that any client had seen when this request started. */
  readonly minCount: number
  /** The server the client is waiting for, and the client name used for this attempt. */
  attempt: { readonly at: ServerId; readonly name: string } | null
}

/**
 * Clients that increment and read one counter, each in a session. The replies are easy to check: no two clients get the
 * same number, the number never decreases, and at the end it equals the number of increments.
 */
export class CountingClients {
  /** The number of increments started. */
  begun = 0
  /** The largest count that any client has seen. */
  seen = 0
  readonly #pending = new Map<string, CurrentRequest>()
  readonly #sessions = new Map<string, { readonly name: string; sequence: number }>()
  readonly #incrementResults = new Set<number>()
  #tries = 0

  /** Returns the client's next request to server `at`: a retry of the pending request, or a new one. */
  nextRequest(client: string, at: ServerId, prefersReading: boolean): FullInput<string> {
    const pending = this.#pending.get(client) ?? this.#next(client, prefersReading)
    const name = `${client}#${++this.#tries}`
    pending.attempt = { at, name }
    this.#pending.set(client, pending)
    return { type: "request", client: name, request: pending.request }
  }

  hasPending(client: string): boolean {
    return this.#pending.has(client)
  }

  /** The server the client is waiting for, and the client name used for this attempt. */
  currentAttempt(client: string): { readonly at: ServerId; readonly name: string } | null {
    return this.#pending.get(client)?.attempt ?? null
  }

  handleCrash(server: ServerId): void {
    for (const pending of this.#pending.values()) if (pending.attempt?.at === server) pending.attempt = null
  }

  handleReply(name: string, reply: RespValue): void {
    const [client = ""] = name.split("#")
    const pending = this.#pending.get(client)
    if (pending?.attempt?.name !== name) return // the client has since tried another server
    pending.attempt = null

    const mustRetry = ["MOVED", "CLUSTERDOWN", "TRYAGAIN", "UNKNOWN"].some((word) => isError(reply, word))
    if (mustRetry) return

    this.#pending.delete(client)
    this.#checkReply(client, pending, reply)
  }

  #next(client: string, prefersReading: boolean): CurrentRequest {
    const session = this.#sessions.get(client)
    const common = { minCount: this.seen, attempt: null }
    if (prefersReading) return { ...common, kind: "read", request: plain("GET n") }
    if (!session) return { ...common, kind: "open", request: open }

    this.begun++
    session.sequence++
    return { ...common, kind: "count", request: once("INCR n", { session: session.name, sequence: session.sequence }) }
  }

  #checkReply(client: string, { kind, minCount }: CurrentRequest, reply: RespValue): void {
    if (kind === "open") {
      if (reply.type !== "bulk") return failWithReply(`${client} opens a session`, "the session's name", reply)
      this.#sessions.set(client, { name: reply.value, sequence: 0 })
      return
    }

    const value = countIn(reply)
    const isInRange = value >= minCount && value <= this.begun
    const isUnique = kind === "read" || (value > minCount && !this.#incrementResults.has(value))
    if (!isInRange || !isUnique) {
      const description = `${client} ${kind === "count" ? "increments" : "reads"} the counter; before that, a client had seen ${minCount}; by now, ${this.begun} increments have started`
      return failWithReply(description, "a valid count that no other client received", reply)
    }

    if (kind === "count") this.#incrementResults.add(value)
    this.seen = Math.max(this.seen, value)
  }
}

function countIn(reply: RespValue): number {
  if (reply.type === "null") return 0
  return "value" in reply ? Number(reply.value) : Number.NaN
}

function failWithReply(scenario: string, expected: string, reply: RespValue): never {
  return fail("wrong-result", `a client got ${show(reply)}`, { scenario, expected, got: show(reply) })
}
