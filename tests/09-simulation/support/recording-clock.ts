/** A wrapper for testing the project's virtual clock. */
import { assertThrows, assertEqual } from "#suite"
import type { Millis, VirtualClock } from "../../../projects/09-simulation/contract.ts"
import { project } from "./project.ts"

/** A callback's name, and the time at which it was called. */
type Call = readonly [name: string, at: Millis]

/**
 * A clock with named callbacks, which records what is done to it for failure messages. For example,
 *
 *     clock.schedule({ a: 5, b: 1, c: 12 })
 *     clock.assertRun(10, { b: 1, a: 5 })
 *
 * schedules three callbacks, and runs the clock until time 10. It must call b at time 1, then a at 5, and nothing else.
 */
export class RecordingClock {
  readonly #clock: VirtualClock
  readonly #cancels = new Map<string, () => void>()
  readonly #trace: string[] = []
  #calls: Call[] = []
  /** The callback that is running. */
  #running: string | undefined

  /** @param clock  default: a new one from the project under test */
  constructor(clock = project.createClock()) {
    this.#clock = clock
    assertEqual(clock.now, 0, "a new clock: the current time")
  }

  /** Schedules a callback that records its call, and then runs `action`. */
  at(time: Millis, name: string, action?: () => void): void {
    this.#record(`schedule ${name} at ${time}`)
    const cancel = this.#clock.at(time, () => {
      this.#calls.push([name, this.#clock.now])
      this.#running = name
      action?.()
      this.#running = undefined
    })
    this.#cancels.set(name, cancel)
  }

  /** Schedules callbacks that do nothing else, in the order given. */
  schedule(times: Readonly<Record<string, Millis>>): void {
    for (const [name, time] of Object.entries(times)) this.at(time, name)
  }

  cancel(name: string): void {
    this.#record(`cancel ${name}`)
    this.#cancels.get(name)?.()
  }

  /** Runs the clock, and returns the calls since the last run. */
  run(until: Millis): readonly Call[] {
    this.#record(`run(${until})`)
    this.#clock.run(until)
    const calls = this.#calls
    this.#calls = []
    return calls
  }

  /** Runs the clock. `expected` lists each callback that must be called and its time, in order. */
  assertRun(until: Millis, expected: Readonly<Record<string, Millis>>): void {
    assertEqual(this.#calls, [], `${this.#trace.join(", ")}\nthe calls before the clock runs`)

    const calls = this.run(until)
    const describe = (all: readonly Call[]): string => all.map(([name, at]) => `${name} at ${at}`).join(", ") || "none"
    const trace = this.#trace.join(", ")
    assertEqual(describe(calls), describe(Object.entries(expected)), `${trace}\nthe calls and their times`)
    assertEqual(this.#clock.now, until, `${trace}\nthe current time`)
  }

  assertRefusal(method: "at" | "run", time: Millis): void {
    const before = this.#clock.now
    const call = (): unknown => (method === "at" ? this.at(time, "a refused callback") : this.#clock.run(time))
    assertThrows(call, { name: "RangeError" }, `at ${before} ms: ${method}(${time})`)
    assertEqual(this.#clock.now, before, `after ${method}(${time}) was rejected: the current time`)
  }

  #record(action: string): void {
    this.#trace.push(this.#running === undefined ? action : `(in ${this.#running}: ${action})`)
  }
}
