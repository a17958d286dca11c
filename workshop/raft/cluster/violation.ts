/**
 * The error for a real cluster that misbehaves, and a way to wait for a condition that throws this error on a timeout.
 */
import { setTimeout as wait } from "node:timers/promises"
import type { Operation } from "../linearizability/index.ts"

/** Thrown when servers do something that correct servers never do. */
export class ClusterViolation extends Error {
  override readonly name = "Violation"
  readonly history: readonly Operation[]

  constructor(message: string, history: readonly Operation[] = []) {
    super(message)
    this.history = history
  }
}

/** The pause between two calls of `poll`, in milliseconds. */
const pollInterval = 25

/**
 * Calls `poll` until it returns a value.
 * @param condition     a description of the condition, for the error message
 * @param timeout  in milliseconds. Time spent waiting for a CPU does not count, since the servers are also delayed
 * @throws ClusterViolation on a timeout
 */
export async function pollUntil<T>(
  condition: string,
  poll: () => Promise<T | null | undefined> | T | null | undefined,
  timeout = 60_000,
): Promise<T> {
  let waited = 0
  while (waited < timeout) {
    const began = performance.now()
    const found = await poll()
    if (found !== null && found !== undefined) return found

    const sleepBegan = performance.now()
    await wait(pollInterval)
    const now = performance.now()
    const wokeOnTime = now - sleepBegan < 3 * pollInterval
    if (wokeOnTime) waited += now - began
  }

  throw new ClusterViolation(`waited ${timeout / 1000} s for ${condition}`)
}
