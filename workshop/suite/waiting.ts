import { countLateWait, timeouts } from "./time-limit.ts"
import { lastAwaited, running, type Call } from "./calls.ts"
import { CheckFailure } from "./failure.ts"
import { every, isIdle } from "./idle.ts"
import { cutShort } from "./protocol.ts"
import { settings } from "./settings.ts"
import { usedTime } from "./watchdog.ts"

/** Waits for `promise`. On a timeout, the failure message includes `what`. */
export async function awaiting<T>(what: Call | string, promise: Promise<T>): Promise<T> {
  const { awaited } = running
  const entry = { what }
  awaited.add(entry)
  try {
    return await promise
  } finally {
    awaited.delete(entry)
  }
}

/** Waits until `condition` holds. On a timeout, the failure message includes `what`. */
export async function until(what: string, condition: () => boolean): Promise<void> {
  const wait = async (): Promise<void> => {
    while (!condition()) await pause((resume) => every(1, resume), clearInterval)
  }
  await awaiting(what, wait())
}

const pauses = new Set<() => void>()

/**
 * Resolves when `begin` calls its argument. Once the check has ended, it never resolves, so that loops in the check
 * stop.
 */
async function pause<T>(begin: (resume: () => void) => T, end: (begun: T) => void): Promise<void> {
  let undo: () => void = () => undefined
  await new Promise<void>((resolve) => {
    const begun = begin(resolve)
    undo = () => {
      end(begun)
    }
    pauses.add(undo)
  })
  pauses.delete(undo)
  undo()
}

export function endPauses(): void {
  for (const end of pauses) end()
  pauses.clear()
}

/** Waits for several turns of the event loop, so that everything in flight on this machine arrives. */
export async function turns(): Promise<void> {
  for (let n = 0; n < 20; n++) await turn()
}

export async function turn(): Promise<void> {
  await pause(setImmediate, clearImmediate)
}

/** In milliseconds. */
const tick = 10

/**
 * How long to wait without pending I/O: at least 200 ms, since Linux may delay acknowledgements for that long (tcp(7),
 * TCP_QUICKACK).
 */
const silenceIn = (waiting: number): number => Math.max(200, waiting / 20)

/**
 * Waits for `promise` until a deadline. Time is counted in event loop turns, so the deadline is later on a busy
 * machine.
 */
export async function withDeadline<T>(promise: Promise<T>, aborted: Promise<never>, timeFactor = 1): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const { timeLimits: patience } = settings()
  const silence = silenceIn(patience.waiting)
  const most = settings().inspect
    ? Infinity
    : timeFactor * (timeouts().waits > 0 ? Math.min(patience.waiting, 1000) : patience.waiting)
  const deadline = new Promise<never>((_, reject) => {
    let waited = 0
    let silent = 0
    const start = usedTime() ?? 0
    const isLate = (): boolean => waited >= most && (usedTime() ?? Infinity) - start >= most
    timer = every(tick, () => {
      waited += tick
      silent = isIdle() ? silent + tick : 0
      if (!isLate() && silent < silence) return
      const awaited = lastAwaited() ?? "it"
      const what = typeof awaited === "string" ? awaited : `the Promise that \`${awaited.name}\` returned`
      if (silent >= silence) {
        const summary =
          typeof awaited === "string"
            ? `your code has stopped doing anything, but the check is still waiting for ${what}`
            : `${what} never settles: nothing is left that would resolve or reject it`
        reject(new CheckFailure({ kind: "stuck", summary }))
        return
      }
      countLateWait()
      const note = most < timeFactor * patience.waiting ? cutShort : ""
      reject(new CheckFailure({ kind: "late", summary: `waited ${most / 1000} s for ${what}${note}` }))
    })
  })
  try {
    return await Promise.race([promise, deadline, aborted])
  } finally {
    clearInterval(timer)
  }
}
