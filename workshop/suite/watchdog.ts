import { every } from "./idle.ts"

/** The CPU time used by this process, in milliseconds. Other processes do not affect it. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** An infinite loop in a callback blocks all timers, so the parent kills a suite's process if it stops sending heartbeats. */

let notifyParent: (isGuarded: boolean) => void = () => undefined
let isGuarded = false
let lastBeat = 0
const now = performance.now.bind(performance) // a check may temporarily replace the original

/** @param notify  tells the parent that this process is alive, and whether it is running code that has its own time limit */
export function watchFromOutside(notify: typeof notifyParent): void {
  notifyParent = notify
  every(200, keepAlive)
}

/** Runs code that has its own time limit, so that the parent does not need to watch it. */
export function guarded<T>(body: () => T): T {
  const outer = isGuarded
  notifyParent((isGuarded = true))
  try {
    return body()
  } finally {
    notifyParent((isGuarded = outer))
  }
}

/** Tells the parent that this process is alive. Long synchronous code must call it. */
export function keepAlive(): void {
  if (now() - lastBeat < 200) return
  lastBeat = now()
  notifyParent(isGuarded)
}
