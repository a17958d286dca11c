import type { Clock } from "../contract.ts"

/**
 * Provided: a clock made of Node's timers.
 * @param speed  2 makes it run twice as fast
 */
export function realClock(speed = 1): Clock {
  return {
    every: (milliseconds, callback) => {
      const timer = setInterval(callback, milliseconds / speed)
      return () => {
        clearInterval(timer)
      }
    },
  }
}
