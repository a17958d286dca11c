/** Runs esbuild and the type checker, and keeps their results from one command to the next. */
import type * as esbuild from "esbuild"
import { retryIfKilled, withCrashRecovery, withinLimits } from "./bundler-process.ts"

export { cachedBundle } from "../../../lib/bundle-cache.js"
export { readCache, writeCache } from "../../../lib/value-cache.ts"
export { checkTypes } from "./type-check.ts"

/**
 * Calls `attempt` with esbuild's `build`, and once more if esbuild's process dies.
 * @param hasLimits  whether to limit esbuild's time and memory, as a submission requires
 */
export function withBundler<T>(attempt: (build: typeof esbuild.build) => Promise<T>, hasLimits: boolean): Promise<T> {
  const buildOnce = async (): Promise<T> => {
    const { build } = await import("esbuild") // most processes that import this module bundle nothing
    return await attempt(build)
  }
  return hasLimits ? withinLimits(buildOnce) : withCrashRecovery(buildOnce)
}

/** Compiles one text, and returns the code. */
export async function transform(text: string, options: esbuild.TransformOptions): Promise<string> {
  const compiler = await import("esbuild")
  const { code } = await retryIfKilled(() => compiler.transform(text, options))
  return code
}
