// Helpers for the tests: run a test on many cases, and freeze its inputs.

import { messageOf } from "../../../../projects/08-testing/given/attempt.ts"

/** Runs a test on every case. If a case fails, the error message includes that case. */
export function forAll<T>(cases: readonly T[], test: (each: T) => void): void {
  for (const each of cases) {
    try {
      test(each)
    } catch (error) {
      throw new Error(`${messageOf(error)}\ncase: ${JSON.stringify(each)}`, { cause: error })
    }
  }
}

/** Deep-freezes a value, so that any Raft implementation that mutates its input throws an error. */
export function freeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value
  Object.freeze(value)
  const parts: readonly unknown[] = Object.values(value)
  parts.forEach(freeze)
  return value
}
