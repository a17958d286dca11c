/**
 * The fuzzer, the simulator and the lab take any error in a step for a bug. But a loop that only the clock has stopped
 * may be correct code on a slow device, so their result must not be shown.
 */
import { takeStopByClock } from "../../lib/host/browser/loop-guards.ts"
import { formatLocation } from "../../lib/location.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { studentFrameOf } from "../../raft/loader/evaluate.ts"

/** Returns an error that says so, if the clock has stopped a loop since the last call. */
export function takeUndecided(): UsageError | undefined {
  const stop = takeStopByClock()
  if (!stop) return undefined

  const location = studentFrameOf(stop)
  const loop = location ? `the loop at ${formatLocation(location)}` : "a loop"
  return new UsageError(`Undecided: ${loop} was stopped, because it took too long on this device.`)
}
