import { Turns } from "./turns.ts"

/**
 * The maximum number of commands awaiting a reply, across all clients. A long command counts as one command for
 * every 2 KiB.
 */
const most = 1_000

/** The initial and minimum number of commands accepted at a time. Commands accepted together share one disk write. */
const atFirst = 100
const atLeast = 20

/**
 * The 90th-percentile latency target, in milliseconds. If the target is missed, fewer commands are accepted at a time.
 */
const soon = 40

/**
 * Limits the number of commands in flight. A leader must process everything it has accepted before it can send
 * heartbeats. Further commands wait in the clients' connections.
 */
export class Room {
  readonly turns = new Turns()
  #used = 0
  /** The current limit on commands in flight. */
  #size = atFirst
  /** Callbacks for clients waiting for room, in queue order. */
  readonly #waiting: (() => void)[] = []
  /** True while waiting clients are being admitted. At all other times, new commands must queue behind them. */
  #isTheirTurn = false
  #isWoken = false

  /**
   * @param goOn  if there is no room now, this is called once, as soon as there may be room again
   * @returns a function to call once the command has its reply, or null if there is no room
   */
  enter(bytes: number, goOn: () => void): (() => void) | null {
    const needed = Math.max(1, Math.ceil(bytes / 2048)) // an integer, so that `#used` returns to exactly zero
    if (this.#isFullFor(needed) || (this.#waiting.length > 0 && !this.#isTheirTurn)) {
      this.#waiting.push(goOn)
      return null
    }
    this.#used += needed
    const entered = performance.now()
    return () => {
      this.#used -= needed
      this.#learn(performance.now() - entered)
      this.#wake()
    }
  }

  /** A command that exceeds the entire limit is accepted when nothing else is in flight. */
  #isFullFor(needed: number): boolean {
    return this.#used > 0 && this.#used + needed > this.#size
  }

  /**
   * Adjusts the limit slightly after each reply. The adjustments cancel out if one in ten commands takes longer
   * than `soon`.
   */
  #learn(milliseconds: number): void {
    const change = milliseconds > soon ? -0.9 : 0.1
    this.#size = Math.min(most, Math.max(atLeast, this.#size + change))
  }

  #wake(): void {
    // Clients are admitted in batches, so that each disk write covers more commands.
    if (this.#isWoken || this.#waiting.length === 0 || this.#used > this.#size / 2) return
    this.#isWoken = true
    setImmediate(() => {
      this.#isWoken = false
      this.#letIn()
    })
  }

  /** Admits clients in order. A client that still finds no room goes to the back of the queue. */
  #letIn(): void {
    this.#isTheirTurn = true
    for (let left = this.#waiting.length; left > 0 && !this.#isFullFor(1); left--) this.#waiting.shift()?.()
    this.#isTheirTurn = false
  }
}
