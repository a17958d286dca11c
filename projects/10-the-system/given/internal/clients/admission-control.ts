import { ReadScheduler } from "./read-scheduler.ts"

/** The maximum number of commands awaiting a reply, across all clients. */
const maxSize = 1_000

/** A long command counts as several commands, one for each block of this many bytes. */
const bytesPerCommand = 2048

/** The initial and minimum number of commands accepted at a time. Commands accepted together share one disk write. */
const initialSize = 100
const minSize = 20

/**
 * The 90th-percentile latency target, in milliseconds. If the target is missed, fewer commands are accepted at a time.
 */
const targetLatencyMs = 40

/**
 * Applies backpressure to clients by limiting the number of commands in flight. A leader must process everything it has
 * accepted before it can send heartbeats. Further commands wait in the clients' connections.
 */
export class AdmissionControl {
  /** The limit on reading from sockets, which all of the server's client connections share. */
  readonly readScheduler = new ReadScheduler()
  #used = 0
  /** The current limit on commands in flight. */
  #size = initialSize
  /** Callbacks for clients waiting for room, in queue order. */
  readonly #waiting: (() => void)[] = []
  /** True while waiting clients are being admitted. At all other times, new commands must queue behind them. */
  #isAdmitting = false
  #isAdmissionScheduled = false

  /**
   * Reserves room for a command of this size.
   * @param onRoom  if there is no room now, this is called once, as soon as there may be room again
   * @returns a function to call once the command has its reply, or null if there is no room
   */
  enter(bytes: number, onRoom: () => void): (() => void) | null {
    const needed = Math.max(1, Math.ceil(bytes / bytesPerCommand)) // an integer, so `#used` returns to exactly zero
    const othersAreAhead = this.#waiting.length > 0 && !this.#isAdmitting
    if (this.#isFullFor(needed) || othersAreAhead) {
      this.#waiting.push(onRoom)
      return null
    }

    this.#used += needed
    const entered = performance.now()
    return () => {
      this.#used -= needed
      this.#adjustSize(performance.now() - entered)
      this.#scheduleAdmission()
    }
  }

  /** Whether there is no room for `needed` more commands. When nothing is in flight, there is room for any size. */
  #isFullFor(needed: number): boolean {
    return this.#used > 0 && this.#used + needed > this.#size
  }

  /**
   * Adjusts the limit slightly after each reply. The adjustments cancel out if one in ten commands takes longer
   * than `targetLatencyMs`.
   */
  #adjustSize(milliseconds: number): void {
    const change = milliseconds > targetLatencyMs ? -0.9 : 0.1
    this.#size = Math.min(maxSize, Math.max(minSize, this.#size + change))
  }

  #scheduleAdmission(): void {
    // Clients are admitted in batches, so that each disk write covers more commands.
    if (this.#isAdmissionScheduled || this.#waiting.length === 0 || this.#used > this.#size / 2) return

    this.#isAdmissionScheduled = true
    setImmediate(() => {
      this.#isAdmissionScheduled = false
      this.#admit()
    })
  }

  /** Admits clients in order. A client that still finds no room goes to the back of the queue. */
  #admit(): void {
    this.#isAdmitting = true
    for (let left = this.#waiting.length; left > 0 && !this.#isFullFor(1); left--) {
      const onRoom = this.#waiting.shift()
      onRoom?.()
    }
    this.#isAdmitting = false
  }
}
