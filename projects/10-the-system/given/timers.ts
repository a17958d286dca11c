import type { Timing } from "../contract.ts"

export const defaultTiming: Timing = { heartbeat: 50, election: [150, 300], timeoutMs: 5_000 }

export type TimerName = "electionTimeout" | "heartbeatTimeout"

/** Options that only project 11 uses. */
interface TimerHooks {
  /** Called when the shortest election timeout has passed since the last `restart`. */
  readonly onMinimum?: () => void
  /** The factor by which election timeouts are longer than usual. */
  readonly stretch?: () => number
}

/** The interval at which the election timer is checked, in milliseconds. */
const checkIntervalMs = 10

/**
 * Provided. Raft's two timers. Each timer restarts when it fires. Neither fires after `stop`.
 *
 * The election timer counts only the time during which this process is able to read messages. After a long disk write,
 * for example, the leader's heartbeats are still unread, and the leader must not be considered dead.
 */
export class Timers {
  readonly #timing: Timing
  readonly #fire: (name: TimerName) => void
  readonly #hooks: TimerHooks
  #heartbeat: NodeJS.Timeout | undefined
  #checking: NodeJS.Timeout | undefined
  #lastCheck = 0
  /** The milliseconds remaining until the election timeout and until the minimum election timeout. */
  #left = { electionTimeout: 0, minimum: 0 }

  constructor(timing: Timing, fire: (name: TimerName) => void, hooks: TimerHooks = {}) {
    this.#timing = timing
    this.#fire = fire
    this.#hooks = hooks
  }

  start(): void {
    this.#lastCheck = performance.now()
    this.#checking ??= setInterval(() => {
      this.#check()
    }, checkIntervalMs)

    this.restart("electionTimeout")
    this.restart("heartbeatTimeout")
  }

  restart(name: TimerName): void {
    if (name === "electionTimeout") {
      this.#left = { electionTimeout: this.#randomTimeout(), minimum: this.#timing.election[0] + this.#sinceCheck }
      return
    }

    clearInterval(this.#heartbeat)
    this.#heartbeat = setInterval(this.#fire, this.#timing.heartbeat, name)
  }

  stop(): void {
    clearInterval(this.#heartbeat)
    clearInterval(this.#checking)
    this.#checking = undefined
  }

  /**
   * The time since the last check. The next check subtracts it even from a newly started timer, so `#randomTimeout`
   * adds it to compensate.
   */
  get #sinceCheck(): number {
    // A longer gap means that the process was blocked, and could not have read a heartbeat.
    return Math.min(performance.now() - this.#lastCheck, 2 * checkIntervalMs)
  }

  /** Returns a random timeout, so that one server usually starts an election before the others (section 5.2). */
  #randomTimeout(): number {
    const [atLeast, atMost] = this.#timing.election
    const delay = atLeast + Math.random() * (atMost - atLeast)
    return delay * (this.#hooks.stretch?.() ?? 1) + this.#sinceCheck
  }

  #check(): void {
    const listened = this.#sinceCheck
    this.#lastCheck = performance.now()

    const before = this.#left
    this.#left = { electionTimeout: before.electionTimeout - listened, minimum: before.minimum - listened }
    if (before.minimum > 0 && this.#left.minimum <= 0) this.#hooks.onMinimum?.()
    if (this.#left.electionTimeout > 0) return

    this.#left = { ...this.#left, electionTimeout: this.#randomTimeout() }
    this.#fire("electionTimeout")
  }
}
