/**
 * A few lines of a submission can make the bundler use up all memory, or take years. It runs outside the sandbox, so it
 * has its own limits.
 */
import { spawnSync } from "node:child_process"
import { setTimeout as wait } from "node:timers/promises"
import type { BuildFailure } from "esbuild"
import { samplingInterval } from "../time/processes.ts"
import { timesBetween, Stopwatch } from "../time/stopwatch.ts"

/** CPU time in milliseconds, and memory in MiB. */
const limits = { computed: 15_000, memory: 1024 }

/**
 * A backstop for memory that grows between two samples. On Linux, the bundler inherits this limit from us. It is a soft
 * limit, so a sandbox can set a higher one.
 * @returns a function that lifts the limit. It applies to this process too, and every thread uses up a large part of it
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
 * Waits for a build. If the bundler dies, or the result is `null` (a limit was exceeded), the build fails as it would
 * for a syntax error, and the next build gets a new bundler.
 */
export async function withCrashRecovery<T>(build: Promise<T | null>): Promise<T> {
  const built = await build.catch(nullIfDied)
  if (built !== null) return built

  await stopBundler()
  const errors = [{ text: "the bundler cannot read these files", pluginName: "compile", location: null }]
  throw Object.assign(new Error("the bundler has stopped"), { errors })
}

/**
 * Like `withCrashRecovery`, but also gives up at a limit. An exception in one of our plugins is rethrown, so that it is
 * not blamed on the code.
 */
export async function withinLimits<T>(build: Promise<T>): Promise<T> {
  const done = new AbortController()
  try {
    return await withCrashRecovery(Promise.race([build, limitExceeded(done.signal)]))
  } catch (error) {
    const thrown: unknown = (error as Partial<BuildFailure>).errors?.[0]?.detail
    throw thrown instanceof Error ? thrown : error
  } finally {
    done.abort()
  }
}

/** The next build starts a new process. */
async function stopBundler(): Promise<void> {
  const { stop } = await import("esbuild")
  await stop()
}

/** When esbuild's process dies, its error begins with "The service". Any other error is rethrown. */
function nullIfDied(error: unknown): null {
  if (error instanceof Error && error.message.startsWith("The service")) return null
  throw error
}

/** Only CPU time counts, since the bundler sleeps while it waits for our plugins. */
async function limitExceeded(signal: AbortSignal): Promise<null> {
  const stopwatch = new Stopwatch(process.pid, ({ name }) => name.endsWith("esbuild"))
  const sample = () => wait(samplingInterval, undefined, { signal }).then(() => stopwatch.sample())

  const start = await sample()
  for (;;) {
    const now = await sample()
    if (timesBetween(start, now).computed > limits.computed || now.memory > limits.memory) return null
  }
}
