import type { Millis } from "../contract.ts"
import { Broken } from "./broken.ts"

/**
 * The threshold for a message storm, in which most messages are triggered by other messages rather than by clients or
 * timers.
 */
const maxMessages = 10_000

/**
 * Provided. Detects message storms. A cluster must stop sending messages when there are no external
 * events (project 5). Otherwise a run might never end.
 */
export class MessageStormDetector {
  #inFlight = 0
  #now: Millis = 0
  #sentNow = 0

  /** @param arrivals  how many times the message will arrive */
  sent(arrivals: number, now: Millis): void {
    // With zero latency, time never advances and only a few messages are in flight at once, so messages sent
    // at the same instant are also counted.
    if (now !== this.#now) this.#sentNow = 0
    this.#now = now
    this.#sentNow += arrivals
    this.#inFlight += arrivals

    if (this.#inFlight <= maxMessages && this.#sentNow <= maxMessages) return
    throw new Broken("Messages die down", `more than ${String(maxMessages)} messages are in flight`)
  }

  arrived(): void {
    this.#inFlight--
  }
}
