/** Lets a test wait for the student's asynchronous code, and ends the wait if it takes too long or can never end. */
import { isIdle, onNextTurn, setBackgroundInterval } from "#host/event-loop"
import { countWaitTimeout, timeouts } from "./time-limit.ts"
import { lastAwaited, running, type Call } from "./calls.ts"
import { TestFailure } from "./failure.ts"
import { markCutShort, type Failure } from "./protocol.ts"
import { settings } from "./settings.ts"
import { usedTime } from "./keep-alive.ts"

/** Waits for `promise`. On a timeout, the failure message includes `description`. */
export async function awaiting<T>(description: Call | string, promise: Promise<T>): Promise<T> {
  const { awaited } = running
  const entry = { description }
  awaited.add(entry)
  try {
    return await promise
  } finally {
    awaited.delete(entry)
  }
}

/** Waits until `condition` holds. On a timeout, the failure message includes `description`. */
export async function until(description: string, condition: () => boolean): Promise<void> {
  const wait = async (): Promise<void> => {
    while (!condition()) await cancellableWait((resume) => setBackgroundInterval(1, resume), clearInterval)
  }
  await awaiting(description, wait())
}

/** For each `cancellableWait` in progress, the function that cancels its timer. */
const pendingWaits = new Set<() => void>()

/**
 * Waits for a timer. `begin` starts the timer, and `end` cancels it. If the test ends first, the promise never
 * resolves, which stops any loop that the test has left running.
 */
async function cancellableWait<T>(begin: (resume: () => void) => T, end: (begun: T) => void): Promise<void> {
  let cancel: () => void = () => undefined
  await new Promise<void>((resolve) => {
    const begun = begin(resolve)
    cancel = () => {
      end(begun)
    }
    pendingWaits.add(cancel)
  })
  pendingWaits.delete(cancel)
  cancel()
}

/** Cancels the timers behind `until`, `turn` and `turns`. Called when a test ends. */
export function cancelPendingWaits(): void {
  for (const end of pendingWaits) end()
  pendingWaits.clear()
}

/** Waits for several turns of the event loop, so that everything in flight on this machine arrives. */
export async function turns(): Promise<void> {
  for (let n = 0; n < 20; n++) await turn()
}

/** Waits for one turn of the event loop. */
export async function turn(): Promise<void> {
  await cancellableWait(onNextTurn, (cancel) => cancel())
}

/** How often a deadline is checked, in milliseconds. */
const tick = 10

/**
 * How long the process may be idle before the test counts as deadlocked, in milliseconds. It is a twentieth of the
 * limit for waiting, but at least 200 ms, since Linux may delay TCP acknowledgements for that long (tcp(7),
 * TCP_QUICKACK).
 */
const maxSilenceFor = (waiting: number): number => Math.max(200, waiting / 20)

/** Once a wait has timed out, later ones get at most this many milliseconds. */
const shortenedWait = 1000

/** A promise that never settles. Pass it to `withDeadline` if nothing can abort the wait. */
export const neverAborted = (): Promise<never> => new Promise(() => undefined)

/**
 * Waits for `promise` until a deadline. Time is counted in ticks of a timer, and not by the clock, so the deadline
 * comes later on a busy machine.
 * @param aborted  ends the wait early by rejecting
 */
export async function withDeadline<T>(promise: Promise<T>, aborted: Promise<never>, timeFactor = 1): Promise<T> {
  const {
    timeLimits: { waiting },
    inspect,
  } = settings()
  const silence = maxSilenceFor(waiting)
  const baseLimit = timeouts().waits > 0 ? Math.min(waiting, shortenedWait) : waiting
  const limit = inspect ? Infinity : timeFactor * baseLimit

  let timer: NodeJS.Timeout | undefined
  const deadline = new Promise<never>((_, reject) => {
    let waited = 0
    let silent = 0
    const start = usedTime() ?? 0
    // During grading, the time that the parent has measured must have reached the limit too.
    const isPastDeadline = (): boolean => waited >= limit && (usedTime() ?? Infinity) - start >= limit

    timer = setBackgroundInterval(tick, () => {
      waited += tick
      silent = isIdle() ? silent + tick : 0

      if (silent >= silence) {
        reject(new TestFailure(deadlockFailure()))
      } else if (isPastDeadline()) {
        countWaitTimeout()
        const failure: Failure = { kind: "wait-timeout", summary: `waited ${limit / 1000} s for ${describeAwaited()}` }
        const wasShortened = limit < timeFactor * waiting
        reject(new TestFailure(wasShortened ? markCutShort(failure) : failure))
      }
    })
  })

  try {
    return await Promise.race([promise, deadline, aborted])
  } finally {
    clearInterval(timer)
  }
}

function describeAwaited(): string {
  const awaited = lastAwaited() ?? "it"
  return typeof awaited === "string" ? awaited : `the Promise that \`${awaited.name}\` returned`
}

function deadlockFailure(): Failure {
  const description = describeAwaited()
  const isCall = typeof lastAwaited() === "object"
  const summary = isCall
    ? `${description} never settles: nothing is left that would resolve or reject it`
    : `your code has stopped doing anything, but the test is still waiting for ${description}`
  return { kind: "deadlock", summary }
}
