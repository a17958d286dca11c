/**
 * Gives submissions a bundler of their own, in a sandbox. A few lines of a submission can make esbuild look for other
 * files, use up all memory or run for years, and its error messages go into the student's feedback.
 */
import { setTimeout as wait } from "node:timers/promises"
import type { BuildFailure } from "esbuild"
import { createQueue } from "../../lib/concurrency.ts"
import { memoize } from "../../lib/memoize.ts"
import { BundlerProcess, type BundlerRequest } from "../compile/node/bundler-process.ts"
import { setIsolatedBundler, type IsolatedBundler, type SendRequest } from "../compile/node/compilers.ts"
import { samplingInterval } from "../timeouts/processes.ts"
import { Stopwatch, timesBetween } from "../timeouts/stopwatch.ts"
import type { Bubblewrap } from "./bubblewrap.ts"
import { findBubblewrap } from "./find-bubblewrap.ts"
import { loadSandboxedEsbuild, type SandboxedEsbuild } from "./sandboxed-esbuild.ts"

/** The CPU time for one request. A build has a whole project, and a transform has one file of at most 250 kB. */
const cpuLimitsMs = { build: 15_000, transform: 3_000 }

const memoryLimitMiB = 1024

/** The system enforces this one, in case the bundler grows too fast for our samples. */
const hardMemoryLimitMiB = 4 * memoryLimitMiB

/**
 * Call this before any of a submission's files is compiled or parsed. The same processes then serve a whole class.
 * @throws if esbuild does not work in the sandbox, which must not be taken for a fault of the submissions
 */
export async function isolateBundler(): Promise<void> {
  const { bubblewrap } = await findBubblewrap()
  setIsolatedBundler(await bundlerIn(bubblewrap))
}

const bundlerIn = memoize(async (bubblewrap: Bubblewrap | undefined): Promise<IsolatedBundler> => {
  // A build waits for transforms, so these cannot take turns in one process.
  const forBuilds = limitedProcess(bubblewrap, cpuLimitsMs.build)
  const forTransforms = limitedProcess(bubblewrap, cpuLimitsMs.transform)

  await forTransforms(({ transform }) => transform("")).catch((error: unknown) => {
    throw new Error("esbuild does not start in the sandbox", { cause: error })
  })
  return { forBuilds, forTransforms }
})

/** The process gets one request at a time, so whoever exceeds a limit cannot make a classmate's request fail. */
function limitedProcess(bubblewrap: Bubblewrap | undefined, cpuLimitMs: number): SendRequest {
  const sandboxed = loadSandboxedEsbuild(bubblewrap, hardMemoryLimitMiB)
  const bundler = new BundlerProcess(() => Promise.resolve(sandboxed.library))
  const enqueue = createQueue()

  async function upToLimit<T>(request: BundlerRequest<T>): Promise<T | null> {
    const done = new AbortController()
    try {
      return await Promise.race([request(sandboxed.library), enforceLimits(sandboxed, cpuLimitMs, done.signal)])
    } finally {
      done.abort()
    }
  }

  return (request) => enqueue(() => bundler.withCrashRecovery(() => upToLimit(request))).catch(throwOwnFault)
}

/** If one of our plugins has thrown an exception, rethrows that, so that it is not blamed on the submission. */
function throwOwnFault(error: unknown): never {
  const thrown: unknown = (error as Partial<BuildFailure>).errors?.[0]?.detail
  throw thrown instanceof Error ? thrown : error
}

/**
 * Kills the bundler if it exceeds its memory, and resolves once it has exceeded its CPU time. Time by the clock does
 * not count, since the bundler sleeps while it waits for our plugins.
 */
async function enforceLimits(sandboxed: SandboxedEsbuild, cpuLimitMs: number, signal: AbortSignal): Promise<null> {
  const pause = () => wait(samplingInterval, undefined, { signal })
  await pause()

  const child = sandboxed.process()
  if (child?.pid === undefined) throw new Error("esbuild has not started in the sandbox")

  const stopwatch = new Stopwatch(child.pid)
  const start = await stopwatch.sample()
  for (;;) {
    await pause()
    const now = await stopwatch.sample()
    if (timesBetween(start, now).computed > cpuLimitMs) return null

    // The memory may be left over from a classmate's request. A killed bundler gets a second try, in a new process.
    if (now.memory > memoryLimitMiB) child.kill("SIGKILL")
  }
}
