/** A fake clock for the tests of project 2's controller and project 7's own server. */
import { fail } from "#suite"
import type { Clock } from "../../projects/02-traffic-light/contract.ts"

interface Timer {
  readonly interval: number
  readonly callback: () => void
  due: number
}

/** A clock that moves only when a test says so. Times are in milliseconds. */
export class FakeClock implements Clock {
  readonly #timers = new Set<Timer>()
  #now = 0
  #wasUsed = false

  readonly every = (milliseconds: number, callback: () => void): (() => void) => {
    // As in Node, an interval that is below 1 or is NaN counts as 1.
    const interval = milliseconds >= 1 ? milliseconds : 1
    const timer = { interval, callback, due: this.#now + interval }
    this.#timers.add(timer)
    this.#wasUsed = true
    return () => this.#timers.delete(timer)
  }

  get now(): number {
    return this.#now
  }

  /** The number of timers that have not been stopped. */
  get running(): number {
    return this.#timers.size
  }

  /** Fires the timers that become due, in order. Stops early if `isDone` is true after one of them. */
  advance(milliseconds: number, isDone = () => false): void {
    const end = this.#now + milliseconds

    for (;;) {
      const [next] = [...this.#timers].toSorted((a, b) => a.due - b.due)
      if (!next || next.due > end) break

      this.#now = next.due
      next.due += next.interval
      next.callback()
      if (isDone()) return
    }

    this.#now = end
  }

  /** Moves the clock of a traffic light's controller. */
  advanceSeconds(seconds: number): void {
    if (!this.#wasUsed) failWithoutTimer()
    this.advance(seconds * 1000)
  }
}

/**
 * Fails a test whose controller has not used this clock. Such a controller probably uses a real timer, and the test
 * would otherwise wait half a minute for the lights to change.
 */
function failWithoutTimer(): never {
  return fail("wrong-result", "the controller never calls `options.clock.every`", {
    scenario: "the controller has started, and the test is about to move the clock that it was given",
    expected: "a call of `options.clock.every`, for the ticks",
    got: "none. A test cannot move a real timer, such as one from `setInterval`",
    rules: [14],
  })
}
