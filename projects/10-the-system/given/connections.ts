/**
 * Provided: a client's connections to the servers. It sends a command once, and says what became of it. It never
 * retries.
 */
import { connect } from "#01-kv-server"
import type { Address } from "../../03-planning/contract.ts"
import type { RespValue } from "../contract.ts"
import { error as errorReply } from "./error-reply.ts"

type Connection = Awaited<ReturnType<typeof connect>>

export type Sent =
  /**
   * The server replied, perhaps with an error such as `MOVED`. A command that cannot be encoded also gets an error
   * reply.
   */
  | { readonly type: "reply"; readonly reply: RespValue }
  /** No server is listening at the address, or `close` has been called. Nothing was sent. */
  | { readonly type: "not-sent"; readonly why: string }
  /** The command was sent, but the connection broke or no reply came in time. */
  | { readonly type: "no-reply"; readonly why: string }

/** How long to wait for a connection to close, in milliseconds. */
const closeTimeoutMs = 1_000

/** Formats an address as `host:port`. */
export const nameOf = ({ host, port }: Address): string => `${host}:${port}`

/** Returns the first word of an error reply, such as `TRYAGAIN`, or `null` for a reply that is not an error. */
export function errorCode(reply: RespValue): string | null {
  if (reply.type !== "error") return null

  const [word = ""] = reply.value.split(" ")
  return word
}

/** Returns the address in the error reply `MOVED <slot> <host>:<port>`, or `null` for any other reply. */
export function movedTo(reply: RespValue): Address | null {
  if (reply.type !== "error") return null

  const [, host, port] = /^MOVED \S+ \[?(.*?)\]?:(\d+)$/.exec(reply.value) ?? []
  return host === undefined ? null : { host, port: Number(port) }
}

/** Keeps at most one connection to each server. After a failure, the next command opens a new one. */
export class Connections {
  readonly #open = new Map<string, Promise<Connection>>()
  readonly #connect: typeof connect
  #isClosed = false

  /** @param open  opens a connection. The default is project 1's `connect`; only tests replace it */
  constructor(open = connect) {
    this.#connect = open
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Sends a command, connecting first if necessary. Never rejects.
   * @param until  when to stop waiting for the reply, as a time on the clock of `Date.now()` or `performance.now()`
   */
  async send(address: Address, words: readonly string[], until: number): Promise<Sent> {
    if (this.#isClosed) return { type: "not-sent", why: "the client is closed" }

    const name = nameOf(address)
    const connection = this.#open.get(name) ?? this.#connect(address)
    this.#open.set(name, connection)

    let isConnected = false
    try {
      const open = await withDeadline(until, connection) // a machine that is switched off does not even refuse
      isConnected = true
      return { type: "reply", reply: await withDeadline(until, open.command(...words)) }
    } catch (error) {
      // A RangeError means that a word of the command is not a byte string (project 1, rule 18). The command cannot be
      // sent to any server, so it gets an error reply and is not retried.
      if (isConnected && error instanceof RangeError) {
        return { type: "reply", reply: errorReply(`ERR ${error.message}`) }
      }

      void this.#drop(name) // a late reply must not be taken for the next command's
      const why = `${name}: ${error instanceof Error ? error.message : String(error)}`
      const isSent = isConnected && !(error instanceof Error && error.name === "NotConnected")
      return { type: isSent ? "no-reply" : "not-sent", why }
    }
  }

  /** Closes every connection. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#open.keys()].map((name) => this.#drop(name)))
  }

  async #drop(name: string): Promise<void> {
    const connection = this.#open.get(name)
    this.#open.delete(name)
    if (!connection) return

    // An attempt to connect cannot be cancelled, and may take minutes to fail. If it succeeds after all, it is closed
    // then.
    const closed = connection.then((open) => open.close())
    await withDeadline(Date.now() + closeTimeoutMs, closed).catch(() => undefined)
  }
}

async function withDeadline<T>(until: number, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const tooLate = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error("timed out waiting for a reply")), Math.max(0, timeLeft(until)))
  })

  try {
    return await Promise.race([promise, tooLate])
  } finally {
    clearTimeout(timer)
  }
}

/**
 * The milliseconds until a time on either of the clocks that rule 34 allows. The two cannot be confused, because
 * `Date.now()` counts from 1970, and `performance.now()` from the start of this process.
 */
function timeLeft(until: number): number {
  const isSince1970 = until > Date.now() / 2
  return until - (isSince1970 ? Date.now() : performance.now())
}
