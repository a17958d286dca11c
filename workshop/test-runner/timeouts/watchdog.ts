/**
 * Watches a suite's process from outside, since a process that is blocked or in an infinite loop cannot stop itself.
 */
import { setImmediate as turn } from "node:timers/promises"
import { samplingInterval } from "./processes.ts"
import { timesBetween, isStarved, Stopwatch, type Sample, type Times } from "./stopwatch.ts"

/** A result that cannot be used for a score, for a reason that is not the submission's fault. */
export class NotGraded extends Error {
  override readonly name = "NotGraded"
}

/**
 * What is wrong with a process. `too slow`: one call has used up its time, and the process can go on if the call is
 * interrupted. `blocked`: the process no longer responds, and must be killed. `starved`: the machine is too busy to run
 * the process.
 */
export type Alarm = "too slow" | "blocked" | "starved"

interface Listener {
  readonly onAlarm: (alarm: Alarm) => void
  /** If this is set, the process is sampled all the time, and the watchdog also enforces the time limits for calls. */
  readonly onSample?: (sample: Sample) => void
  readonly isWaitingForUs: () => boolean
}

/** A process that has sent a heartbeat within this many milliseconds is not blocked. */
const maxSilence = 400

/** How long a process may go without a heartbeat before it counts as blocked, in multiples of the time limit. */
const blockedAfter = {
  computing: 1.2,
  computingOrSleeping: 10,
  /** The same during a call whose time limit the process enforces itself. */
  inTimedCall: 100,
}

export class Watchdog {
  readonly #stopwatch: Stopwatch
  /** The time limit of the call that is running, if it has one. */
  #callLimit: number | null = null
  #lastHeartbeat = 0
  /** The first sample after the last heartbeat. */
  #start: Times | undefined
  #hasInterrupted = false

  constructor(pid: number) {
    this.#stopwatch = new Stopwatch(pid)
  }

  /** Records a heartbeat. `callLimit` is in milliseconds. */
  heartbeat(callLimit: number | null): void {
    this.#lastHeartbeat = performance.now()
    if (callLimit !== null && callLimit === this.#callLimit) return // the same call is still running

    this.#callLimit = callLimit
    this.#start = undefined
    this.#hasInterrupted = false
  }

  /**
   * Watches the process until `work` settles. `limit` is the CPU time allowed between two heartbeats, in milliseconds.
   */
  async watch<T>(work: Promise<T>, limit: number, listener: Listener): Promise<T> {
    const { onAlarm, onSample, isWaitingForUs } = listener
    let isOver = false
    let firstSample: Times | undefined

    const poll = async (): Promise<void> => {
      await turn() // first read any reports that have already arrived
      const hasRecentHeartbeat = performance.now() - this.#lastHeartbeat < maxSilence
      if (isOver || (!onSample && hasRecentHeartbeat)) return

      const sample = await this.#stopwatch.sample(isWaitingForUs())
      if (isOver) return
      onSample?.(sample)

      // Heartbeats do not restart this measurement, so a submission cannot use them to be waited for without end.
      firstSample ??= sample
      if (isStarved(timesBetween(firstSample, sample))) return onAlarm("starved")

      this.#start ??= sample
      const alarm = this.#alarmFor(timesBetween(this.#start, sample), limit, onSample !== undefined)
      if (alarm === "too slow") this.#hasInterrupted = true
      if (alarm !== undefined) onAlarm(alarm)
    }

    const pollAndRepeat = async (): Promise<void> => {
      await poll()
      if (!isOver) timer.refresh()
    }
    const timer = setTimeout(() => void pollAndRepeat(), samplingInterval)

    this.heartbeat(null)
    try {
      return await work
    } finally {
      isOver = true
      clearTimeout(timer)
    }
  }

  #alarmFor(times: Times, limit: number, enforcesCallLimit: boolean): Alarm | undefined {
    const { computed, used } = times
    if (isStarved(times)) return "starved"

    if (this.#callLimit === null) {
      const isBlocked = computed > blockedAfter.computing * limit || used > blockedAfter.computingOrSleeping * limit
      return isBlocked ? "blocked" : undefined
    }

    if (!enforcesCallLimit) return used > blockedAfter.inTimedCall * limit ? "blocked" : undefined
    if (!this.#hasInterrupted) return used > this.#callLimit ? "too slow" : undefined
    return used > this.#callLimit + limit ? "blocked" : undefined // a system call cannot be interrupted
  }
}
