import { UnfinishedWork } from "../../test-runner/progress/progress.ts"
import { runWithin } from "../../test-runner/suite/time-limit.ts"

/** In CPU time. The callers divide their work into parts that take about a hundredth of this. */
const limitMs = 20_000

/**
 * Runs a student's code, which may never return.
 * @param what  such as `your fuzzer`
 */
export function withinTime<T>(what: string, body: () => T): T {
  const done = runWithin(body, limitMs)
  if (!done) throw new UnfinishedWork(`${what} did not return in time: it is too slow, or in an infinite loop`)
  return done.value
}
