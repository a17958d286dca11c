/**
 * Limits the time and memory of esbuild's process, and recovers if it dies. A few lines of a submission can make the
 * bundler use up all memory or run for years, and the bundler runs outside the sandbox.
 */
import { spawnSync } from "node:child_process"
import { setTimeout as wait } from "node:timers/promises"
import type { BuildFailure } from "esbuild"
import { samplingInterval } from "../../timeouts/processes.ts"
import { timesBetween, Stopwatch } from "../../timeouts/stopwatch.ts"

/** CPU time in milliseconds, and memory in MiB. */
const limits = { computed: 15_000, memory: 1024 }

/** The latest call of `stopBundler`. */
let lastStop = Promise.resolve()

/**
 * Has Linux limit the bundler's memory, in case it grows too fast for `withinLimits` to notice. The limit is set on
 * this process, and the bundler inherits it. It is a soft limit, so a sandbox can set a higher one.
 * @returns a function that lifts the limit. This is needed because every thread of this process uses up a large part of
 *   it
 */
export async function limitBundler(): Promise<() => void> {
  const setLimit = (bytes: number | "unlimited"): void => {
    spawnSync("prlimit", [`--pid=${process.pid}`, `--data=${bytes}:`])
  }

  await stopBundler() // the bundler may already be running
  setLimit(4 * limits.memory * 2 ** 20)
  return () => setLimit("unlimited")
}

/**
 * Sends a request to the bundler. If the bundler dies, a new one tries once more, because something else may have
 * killed it, such as a system that is short of memory. The code must not get the blame for that.
 */
export async function retryIfKilled<T>(request: () => Promise<T>): Promise<T> {
  // A request that went to a bundler that is being replaced would fail, and then stop the new one as well. esbuild
  // never answers the requests that are pending at a stop.
  const stopBefore = lastStop
  await stopBefore

  try {
    return await request()
  } catch (error) {
    if (!hasDied(error)) throw error

    // Other requests have failed too. If one of them has already replaced the bundler, the new one must go on.
    await (lastStop === stopBefore ? stopBundler() : lastStop)
    return await request()
  }
}

/**
 * Runs a build. If the bundler dies twice, or the result is `null` (a limit was exceeded), the build fails as it would
 * for a syntax error, and the next build gets a new bundler.
 */
export async function withCrashRecovery<T>(build: () => Promise<T | null>): Promise<T> {
  const built = await retryIfKilled(build).catch(nullIfDied)
  if (built !== null) return built

  await stopBundler()
  const errors = [{ text: "the bundler cannot read these files", pluginName: "compile", location: null }]
  throw Object.assign(new Error("the bundler has stopped"), { errors })
}

/**
 * Like `withCrashRecovery`, but also gives up at a limit. An exception in one of our plugins is rethrown, so that it is
 * not blamed on the code.
 */
export async function withinLimits<T>(build: () => Promise<T>): Promise<T> {
  async function buildUpToLimit(): Promise<T | null> {
    const done = new AbortController()
    try {
      return await Promise.race([build(), limitExceeded(done.signal)])
    } finally {
      done.abort()
    }
  }

  try {
    return await withCrashRecovery(buildUpToLimit)
  } catch (error) {
    const thrown: unknown = (error as Partial<BuildFailure>).errors?.[0]?.detail
    throw thrown instanceof Error ? thrown : error
  }
}

/** Stops esbuild's process. The next build starts a new one. */
function stopBundler(): Promise<void> {
  lastStop = import("esbuild").then(({ stop }) => stop())
  return lastStop
}

/** Whether an error says that esbuild's process has died. */
const hasDied = (error: unknown): boolean => error instanceof Error && error.message.startsWith("The service")

function nullIfDied(error: unknown): null {
  if (hasDied(error)) return null
  throw error
}

/**
 * Resolves once the bundler has exceeded its limit for CPU time or memory. Time by the clock does not count, since the
 * bundler sleeps while it waits for our plugins.
 */
async function limitExceeded(signal: AbortSignal): Promise<null> {
  const stopwatch = new Stopwatch(process.pid, ({ name }) => name.endsWith("esbuild"))
  const sample = () => wait(samplingInterval, undefined, { signal }).then(() => stopwatch.sample())

  const start = await sample()
  for (;;) {
    const now = await sample()
    if (timesBetween(start, now).computed > limits.computed || now.memory > limits.memory) return null
  }
}
