/** Runs clean-up functions when some work ends, whether it returns, throws or is interrupted by a signal. */
import { beforeInterrupt } from "#host/terminal"

/**
 * Registers a function that cleans up, for example by stopping a server. These functions run in reverse order of
 * registration.
 */
export type After = (cleanup: () => unknown) => void

/** The clean-up function for each active call to `withCleanUp`. Calls can be nested. */
const running: (() => Promise<void>)[] = []
let interrupted = false
let stopListening: (() => void) | undefined

/** Whether the process was told to exit. If so, its servers are expected to exit as well. */
export function isInterrupted(): boolean {
  return interrupted
}

/**
 * Runs `work`, then runs the clean-up functions that it has registered, in reverse order, even after an error or
 * Ctrl-C.
 */
export async function withCleanUp<T>(work: (after: After) => Promise<T>): Promise<T> {
  const cleanups: (() => unknown)[] = []
  let cleaningUp: Promise<void> | undefined
  const cleanup = (): Promise<void> => (cleaningUp ??= runCleanups(cleanups))

  if (running.length === 0) stopListening = beforeInterrupt(cleanUpAll)
  running.push(cleanup)

  try {
    return await work((newCleanup) => {
      cleanups.push(newCleanup)
      if (cleaningUp) void runCleanups(cleanups) // registered during the clean-up, so run it immediately
    })
  } finally {
    await cleanup()

    // The clean-up may have caused an error in `work`. That error is not reported because the process is about to exit.
    if (interrupted) await new Promise(() => undefined)

    running.splice(running.indexOf(cleanup), 1)
    if (running.length === 0) stopListening?.()
  }
}

/** Runs synchronous work to its end, even if the user presses Ctrl-C meanwhile. Such a signal is then dropped. */
export function withoutInterrupts(work: () => void): void {
  // A signal ends the process at once only if nobody listens for it, and listeners run only when the process is idle.
  const stop = beforeInterrupt(() => Promise.resolve())
  try {
    work()
  } finally {
    stop()
  }
}

async function cleanUpAll(): Promise<void> {
  interrupted = true
  for (const cleanup of running.toReversed()) await cleanup()
}

async function runCleanups(cleanups: (() => unknown)[]): Promise<void> {
  for (let cleanup = cleanups.pop(); cleanup; cleanup = cleanups.pop()) {
    try {
      await cleanup()
    } catch (error) {
      console.error(`could not clean up: ${String(error)}`)
    }
  }
}
