/** Lets a test skip the waiting for a project's timers. */
import { createHook } from "node:async_hooks"
import { setTimeout as sleep } from "node:timers/promises"
import type { After } from "../../lib/clean-up.ts"

/**
 * Until the test ends, a new timer of less than `limit` milliseconds fires after one millisecond. A test can then see
 * what happens after a second without waiting for one. Code in another process, or code that reads the clock, is not
 * affected.
 *
 * This uses an async hook, which sees every timer before it starts. Replacing `setTimeout` would miss a socket's own
 * timer, and is impossible in `grade`'s sandbox.
 * @param onTestEnd  registers clean-up
 * @returns a function that waits for the given milliseconds, in real time
 */
export function speedUpTimers(onTestEnd: After, limit: number): (milliseconds: number) => Promise<void> {
  let isRealTimer = false
  const hook = createHook({
    init: (_id, type, _trigger, timer) => {
      if (type !== "Timeout" || isRealTimer) return
      if (Number(Reflect.get(timer, "_idleTimeout")) < limit) Reflect.set(timer, "_idleTimeout", 1)
    },
  }).enable()
  onTestEnd(() => hook.disable())

  return (milliseconds) => {
    isRealTimer = true
    const waited = sleep(milliseconds)
    isRealTimer = false
    return waited
  }
}
