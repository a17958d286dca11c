/**
 * A model of what the spec requires of one server of a toy protocol, so that a test can work out what any
 * combination of faults does.
 */
import type { Fault, Millis } from "../../../projects/09-simulation/contract.ts"
import type { Protocol } from "./protocols.ts"
import { numberedMessage, reset, toyProtocol } from "./toy-protocols.ts"

export const messageExchange: Protocol = {
  description:
    "at every heartbeat, n2 sends a message to n1; " +
    "at every heartbeat, n1 adds 1 to its term, resets its election timer, and sends a message to n2",
  node: toyProtocol(({ id }, { type }) => {
    if (type !== "heartbeatTimeout") return undefined
    return id === "n1"
      ? { save: true, effects: [reset], send: [numberedMessage(id, "n2", 0)] }
      : { send: [numberedMessage(id, "n1", 0)] }
  }),
}

/**
 * The intervals of the timers, the disk's and the network's delays, and the length of the run, in milliseconds. The odd
 * fractions ensure that no two things happen to n1 at the same time, because the spec leaves their order open.
 */
export const timing = { heartbeat: 100, election: 71.3, disk: 43.07, latency: 19.011, duration: 450 }

type Timer = "heartbeatTimeout" | "electionTimeout"
/** The toy protocol's only message has the type RequestVoteResponse. */
type Event = Timer | "RequestVoteResponse"

/**
 * Predicts what n1 of `messageExchange` does. The constructor plays the whole run, and the public fields are the
 * result.
 */
export class ServerModel {
  /**
   * When each of n1's steps is finished, and n1's term afterwards. Each heartbeat adds 1 to the term, unless a crash
   * interrupts the save (the write to the disk).
   */
  readonly steps: { readonly at: Millis; readonly event: Event; readonly term: number }[] = []
  /** When n1's messages reach n2. */
  readonly arrivals: Millis[] = []
  /** How often n1 goes down. */
  crashes = 0
  readonly #faults: readonly Fault[]
  #now = 0
  #term = 0
  #queue: Event[] = []
  #timers = new Map<Timer, Millis>()
  /** The time at which the disk will finish the current save, or `null` if nothing is being saved. */
  #savedAt: Millis | null = null

  /** @param faults  faults of n1, in which every `extra` is a constant and every partition is two-way */
  constructor(faults: readonly Fault[]) {
    this.#faults = faults
    // n2 has four heartbeats within `timing.duration`.
    const messages = [1, 2, 3, 4].flatMap((heartbeat) => this.#arrival(heartbeat * timing.heartbeat))
    const faultEdges = faults.flatMap((fault) => [fault.at, fault.at + fault.for])

    let wasDown = true // so that the timers start at time 0
    while (this.#now <= timing.duration) {
      const isDown = this.#active("crash").length > 0
      if (isDown && !wasDown) this.#goDown()
      if (!isDown && wasDown) this.#comeUp()
      if (!isDown) this.#handleDueEvents(messages)

      wasDown = isDown
      this.#now = this.#nextTime([...messages, ...faultEdges])
    }
  }

  /** Queues the events that are due now, and handles them unless n1 is paused. */
  #handleDueEvents(messageArrivals: readonly Millis[]): void {
    if (messageArrivals.includes(this.#now)) this.#queue.push("RequestVoteResponse")
    for (const [timer, due] of this.#timers) {
      if (due === this.#now) this.#queue.push(timer)
    }

    if (this.#active("pause").length === 0) this.#drainQueue()
  }

  /** The next time at which anything happens: one of `fixedTimes`, a timeout, or the end of a save. */
  #nextTime(fixedTimes: readonly Millis[]): Millis {
    const times = [...fixedTimes, ...this.#timers.values(), this.#savedAt ?? 0]
    return Math.min(...times.filter((time) => time > this.#now))
  }

  #active(kind: Fault["kind"], time = this.#now): readonly Fault[] {
    return this.#faults.filter((fault) => fault.kind === kind && fault.at <= time && time < fault.at + fault.for)
  }

  /** Returns the arrival time of a message in a list, which is empty if a partition blocks it or the run ends first. */
  #arrival(sent: Millis): readonly Millis[] {
    const arrives = sent + timing.latency
    const isPartitioned = [sent, arrives].some((time) => this.#active("partition", time).length > 0)
    return isPartitioned || arrives > timing.duration ? [] : [arrives]
  }

  #comeUp(): void {
    this.#startTimer("heartbeatTimeout")
    this.#startTimer("electionTimeout")
  }

  #goDown(): void {
    this.crashes++
    this.#queue = []
    this.#timers.clear()
    this.#savedAt = null
  }

  #startTimer(timer: Timer): void {
    let rate = 1
    for (const fault of this.#active("drift")) {
      if (fault.kind === "drift") rate *= fault.rate
    }

    const interval = timer === "heartbeatTimeout" ? timing.heartbeat : timing.election
    this.#timers.set(timer, this.#now + interval / rate)
    this.#queue = this.#queue.filter((event) => event !== timer)
  }

  /** Finishes a save that is due, and then handles queued events until one needs the disk. */
  #drainQueue(): void {
    if (this.#savedAt !== null && this.#savedAt <= this.#now) {
      this.#savedAt = null
      this.#term++
      this.steps.push({ at: this.#now, event: "heartbeatTimeout", term: this.#term })
      this.arrivals.push(...this.#arrival(this.#now))
      this.#startTimer("electionTimeout")
    }

    while (this.#savedAt === null) {
      const event = this.#queue.shift()
      if (event === undefined) return

      if (event !== "RequestVoteResponse") this.#startTimer(event)
      if (event === "heartbeatTimeout") this.#savedAt = this.#now + this.#timeToSave()
      else this.steps.push({ at: this.#now, event, term: this.#term })
    }
  }

  #timeToSave(): Millis {
    const extraOf = (fault: Fault): Millis => ("extra" in fault && "ms" in fault.extra ? fault.extra.ms : 0)
    return this.#active("slowDisk").reduce((sum, fault) => sum + extraOf(fault), timing.disk)
  }
}
