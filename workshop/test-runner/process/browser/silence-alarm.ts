const tickMs = 500

/**
 * Notices that a worker has stopped sending messages. It counts the ticks of a timer instead of reading the clock, so
 * the time in which a laptop sleeps or a tab is frozen does not count.
 */
export class SilenceAlarm {
  readonly #timer: ReturnType<typeof setInterval>
  #remainingMs: number

  constructor(limitMs: number, onAlarm: () => void) {
    this.#remainingMs = limitMs
    this.#timer = setInterval(() => {
      this.#remainingMs -= tickMs
      if (this.#remainingMs < 0) onAlarm()
    }, tickMs)
  }

  restart(limitMs: number): void {
    this.#remainingMs = limitMs
  }

  cancel(): void {
    clearInterval(this.#timer)
  }
}
