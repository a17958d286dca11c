/**
 * Sends heartbeats from a suite's process to its parent, which kills the process if they stop: see
 * `test-runner/timeouts/watchdog.ts`. The process cannot detect an infinite loop in a callback by itself, because such
 * a loop blocks all of its timers.
 */
import { setBackgroundInterval } from "#host/event-loop"

// How often a heartbeat is sent, and the time limit for work in `outsideTimeLimit`, both in milliseconds.
const heartbeatInterval = 200
const suiteWorkLimit = 120_000

let notifyParent: (callLimit: number | null) => void = () => undefined
let callLimit: number | null = null
let lastHeartbeat = 0
const now = performance.now.bind(performance) // a test may temporarily replace the original

/**
 * Starts sending heartbeats.
 * @param notify  sends one heartbeat to the parent, with the time limit of the call that is running
 */
export function startHeartbeats(notify: typeof notifyParent): void {
  notifyParent = notify
  setBackgroundInterval(heartbeatInterval, keepAlive)
}

function setCallLimit(limit: number | null): void {
  callLimit = limit
  notifyParent(limit)
}

/** Runs code that has its own time limit, in milliseconds. */
export function withCallLimit<T>(limit: number, body: () => T): T {
  const outer = callLimit
  setCallLimit(limit)
  try {
    return body()
  } finally {
    setCallLimit(outer)
  }
}

/** Tells the parent that this process is alive. Long synchronous code must call it. */
export function keepAlive(): void {
  if (now() - lastHeartbeat < heartbeatInterval) return
  lastHeartbeat = now()
  notifyParent(callLimit)
}

let used: number | undefined

/**
 * Returns how much time this process has used according to its parent, in milliseconds. The parent measures that only
 * during grading. Otherwise, the result is `undefined`.
 */
export const usedTime = (): number | undefined => used

export function setUsedTime(milliseconds: number): void {
  used = milliseconds
}

/**
 * Runs slow work of the suite's own, which must not count against the project's time limit. On Windows, loading a large
 * package can block for many seconds.
 */
export async function outsideTimeLimit<T>(work: () => Promise<T>): Promise<T> {
  setCallLimit(suiteWorkLimit)
  // This timer keeps `isIdle` false. Under Vitest, an import waits for another process, which would look like a
  // deadlock.
  const pending = setInterval(() => undefined, 60_000)
  try {
    return await work()
  } finally {
    clearInterval(pending)
    setCallLimit(null)
  }
}
