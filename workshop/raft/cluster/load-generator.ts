/** Puts a load on a cluster of real servers, and checks that their replies are linearizable. */
import { setTimeout as wait } from "node:timers/promises"
import type { Address, Project, RespValue } from "../../../projects/10-the-system/contract.ts"
import type { After } from "../../lib/clean-up.ts"
import { Random } from "../../lib/random.ts"
import { checkLinearizable, type Operation } from "../linearizability/index.ts"
import { pollUntil, ClusterViolation } from "./violation.ts"

export type Connect = Project["connectCluster"]
export type Client = ReturnType<Connect>

interface Options {
  readonly connect: Connect
  readonly addresses: readonly Address[]
  /** The average time between a reply and the client's next request, in milliseconds. */
  readonly pause: number
  readonly seed?: number
  /** The beginning of every key, if somebody else uses the store too. */
  readonly keyPrefix?: string
  /** The timeout for the reads that `check` performs, in milliseconds. Default: one minute. */
  readonly timeoutMs?: number
}

/** For each client, whether it uses a session. Clients with a session also increment a counter. */
const sessions = [true, true, true, false]
export const clients = sessions.length

/** Only clients with a session increment this counter, so every INCR that got a reply was applied exactly once. */
const counter = "total"

/** How often `checkDuring` checks the clients' history, in milliseconds. */
const checkInterval = 10_000

/** The operations on a set of short-lived keys, which can be checked separately and then discarded. */
interface Epoch {
  readonly keys: readonly string[]
  readonly history: Operation[]
  /** For each key, the last value read by a client. Compare-and-set operations use it as the expected value. */
  readonly seen: Map<string, string>
}

/** Runs clients that send GET, SET, CAS and INCR commands until they are stopped, and checks what they observe. */
export class LoadGenerator {
  /** The number of requests that got a reply. */
  answered = 0
  /** The number of requests whose outcome is unknown. */
  unknown = 0
  /** The number of operations verified as linearizable. */
  checked = 0
  /** The number of replies that had arrived when the last successful check began, including those to INCR. */
  checkedAnswers = 0
  pause: number
  readonly #clients: readonly Client[]
  readonly #timeoutMs: number | undefined
  /** Each client's current request, which may reject with a ClusterViolation. */
  readonly #requests: Promise<void>[] = []
  /** When each client sent its current request; Infinity while it is idle. */
  readonly #sentAt: number[] = []
  readonly #randoms: readonly Random[]
  /** Resolves when all clients have left their loops. */
  #running: Promise<unknown>
  readonly #keyPrefix: string
  #epoch: Epoch
  #epochs = 1
  #isOver = false
  #isClosed = false
  /** The number of INCR commands sent. */
  #incrementsSent = 0
  /** The values that the INCR commands returned. */
  readonly #counts = new Set<number>()
  #largestCount = 0

  constructor(after: After, { connect, addresses, pause, seed = 0, keyPrefix = "", timeoutMs }: Options) {
    this.pause = pause
    this.#timeoutMs = timeoutMs
    this.#keyPrefix = keyPrefix
    this.#epoch = newEpoch(1, keyPrefix)

    this.#clients = sessions.map((once, i) => {
      const rotated = [...addresses.slice(i), ...addresses.slice(0, i)] // each client tries another server first
      return connect({ addresses: rotated, once })
    })
    after(async () => {
      this.#isOver = true
      this.#isClosed = true
      await Promise.all(this.#clients.map((client) => client.close()))
    })

    this.#randoms = sessions.map((_, i) => new Random(100 * seed + i))
    this.#running = this.#runClients()
  }

  /** Runs all clients until they are stopped. It never rejects: if a client fails, `check` reports the error. */
  #runClients(): Promise<unknown> {
    return Promise.allSettled(this.#randoms.map((random, i) => this.#runClient(i, random)))
  }

  /** Starts the clients again after `stop`. */
  async resume(): Promise<void> {
    await this.#running
    if (this.#isClosed) return

    this.#isOver = false
    this.#running = this.#runClients()
  }

  /** How long each client has been waiting for a reply, in milliseconds. */
  get waiting(): readonly number[] {
    return this.#sentAt.map((at) => Math.max(0, Math.round(performance.now() - at)))
  }

  /** Waits until the clients have received `more` additional replies. */
  async progress(more: number): Promise<void> {
    const goal = this.answered + more
    while (this.answered < goal) {
      const last = this.answered
      await pollUntil("any client to receive a reply", () => {
        if (this.#isOver) throw new Error("the clients have stopped")
        return this.answered > last ? true : undefined
      })
    }
  }

  /** Stops the clients once their current requests have completed. */
  async stop(): Promise<void> {
    this.#isOver = true
    await Promise.all(this.#requests)
  }

  /**
   * Checks periodically until `work` is done, then stops the clients and checks one last time.
   * @throws ClusterViolation
   */
  async checkDuring(work: Promise<unknown>): Promise<void> {
    let isDone = false
    const done = work.then(() => {
      isDone = true
    })

    try {
      while (!this.#isOver) {
        await Promise.race([done, wait(checkInterval, undefined, { ref: false })])
        if (isDone) await this.stop()
        await this.check()
      }
    } finally {
      this.#isOver = true
    }
  }

  /**
   * Checks what clients have observed since the last check. Meanwhile, they continue with new keys.
   * @throws ClusterViolation if the history is not linearizable, or if an INCR was lost or applied twice
   */
  async check(): Promise<void> {
    const { answered } = this
    const { keys, history } = this.#epoch
    this.#epoch = newEpoch(++this.#epochs, this.#keyPrefix)
    await Promise.all(this.#requests)

    for (const key of keys) {
      const invoked = performance.now()
      const result = await this.#read(key)
      history.push({ client: "checker", key, type: "read", invoked, returned: performance.now(), result })
    }

    const verdict = checkLinearizable(history)
    if (!verdict.linearizable) {
      throw new ClusterViolation(`operations on ${verdict.key} are not linearizable\n${verdict.explanation}`, history)
    }

    this.checked += history.length
    await this.#checkCounter()
    this.checkedAnswers = answered
  }

  async #checkCounter(): Promise<void> {
    const least = this.#largestCount
    const value = Number((await this.#read(this.#keyPrefix + counter)) ?? 0)

    const counted = `the counter is ${value}`
    if (value < least) throw new ClusterViolation(`${counted}, but an INCR returned ${least}: some INCRs were lost`)
    if (value > this.#incrementsSent) {
      throw new ClusterViolation(`${counted} after ${this.#incrementsSent} INCRs: some were applied twice`)
    }
  }

  async #read(key: string): Promise<string | null> {
    const [client] = this.#clients
    const poll = (): Promise<RespValue | null> | undefined => {
      if (this.#isClosed) throw new Error("the clients are closed")
      return client && sendCommand(client, "GET", key)
    }
    return textOf(await pollUntil(`a reply to GET ${key}`, poll, this.#timeoutMs))
  }

  async #runClient(i: number, random: Random): Promise<void> {
    const client = this.#clients[i]
    while (client && !this.#isOver) {
      const increments = sessions[i] === true && random.chance(0.5)
      this.#sentAt[i] = performance.now()
      this.#requests[i] = increments ? this.#increment(client) : this.#accessRandomKey(client, `c${i + 1}`, random)
      await this.#requests[i]

      this.#sentAt[i] = Infinity
      await wait(2 * random.next() * this.pause)
    }
  }

  async #request(client: Client, ...words: readonly string[]): Promise<RespValue | null> {
    const reply = await sendCommand(client, ...words)
    if (reply) this.answered++
    else this.unknown++
    return reply
  }

  async #increment(client: Client): Promise<void> {
    this.#incrementsSent++
    const reply = await this.#request(client, "INCR", this.#keyPrefix + counter)
    if (!reply) return

    const count = integerOf(reply)
    if (this.#counts.has(count)) throw new ClusterViolation(`two INCRs returned ${count}: one of them was lost`)
    this.#counts.add(count)
    this.#largestCount = Math.max(this.#largestCount, count)
  }

  async #accessRandomKey(client: Client, name: string, random: Random): Promise<void> {
    const { keys, history, seen } = this.#epoch
    const key = random.pick(keys)
    const expected = seen.get(key) ?? ""
    const value = `${name}.${history.length}`
    const type = random.pick(["read", "read", "write", "cas"] as const)
    const words = { read: ["GET", key], write: ["SET", key, value], cas: ["CAS", key, expected, value] }[type]

    const invoked = performance.now()
    const reply = await this.#request(client, ...words)
    const base = { client: name, key, invoked, returned: reply && performance.now() }

    switch (type) {
      case "read": {
        const result = reply && textOf(reply)
        if (result !== null) seen.set(key, result)
        history.push({ ...base, type, result })
        break
      }
      case "write":
        history.push({ ...base, type, value })
        break
      case "cas":
        history.push({ ...base, type, expected, value, done: reply && integerOf(reply) === 1 })
    }
  }
}

function newEpoch(epoch: number, keyPrefix: string): Epoch {
  return { keys: ["a", "b"].map((letter) => `${keyPrefix}${letter}${epoch}`), history: [], seen: new Map() }
}

/**
 * Sends a command.
 * @returns `null` if its outcome is unknown
 * @throws ClusterViolation on an error reply
 */
async function sendCommand(client: Client, ...words: readonly string[]): Promise<RespValue | null> {
  try {
    const reply = await client.command(...words)
    if (reply.type !== "error") return reply
    throw new ClusterViolation(`${words.join(" ")} returned an error: ${reply.value}`)
  } catch (error) {
    if (error instanceof Error && (error.name === "OutcomeUnknown" || error.name === "NotDone")) return null
    throw error
  }
}

function textOf(reply: RespValue): string | null {
  if (reply.type === "bulk") return reply.value
  if (reply.type === "null") return null
  throw new ClusterViolation(`GET returned ${JSON.stringify(reply)}`)
}

function integerOf(reply: RespValue): number {
  if (reply.type === "integer") return Number(reply.value)
  throw new ClusterViolation(`INCR or CAS returned ${JSON.stringify(reply)}`)
}
