/**
 * An infinite loop in a callback blocks all timers, so the parent kills a suite's process if it stops sending
 * heartbeats.
 */
import { setBackgroundInterval } from "./idle.ts"

/** The CPU time used by this process, in milliseconds. Other processes do not affect it. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

// In milliseconds.
const heartbeatInterval = 200
const suiteWorkLimit = 120_000

let notifyParent: (callLimit: number | null) => void = () => undefined
let callLimit: number | null = null
let lastHeartbeat = 0
const now = performance.now.bind(performance) // a test may temporarily replace the original

/** @param notify  tells the parent that this process is alive, and the time limit of the call that is running */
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
 * During grading, the parent keeps the time. This is how much this process has used, in milliseconds; otherwise
 * `undefined`.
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
  // Under Vitest, an import waits for another process, which looks idle.
  const pending = setInterval(() => undefined, 60_000)
  try {
    return await work()
  } finally {
    clearInterval(pending)
    setCallLimit(null)
  }
}
