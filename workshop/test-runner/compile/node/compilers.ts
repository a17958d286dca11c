/** Runs esbuild and the type checker, and keeps their results from one command to the next. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { deserialize, serialize } from "node:v8"
import type * as esbuild from "esbuild"
import { retryIfKilled, withCrashRecovery, withinLimits } from "./bundler-process.ts"
import { stateFolder } from "../../../lib/root.ts"
import { writeAtomically } from "../../../lib/host/node/files.ts"

export { cachedBundle } from "../../../lib/bundle-cache.js"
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

/** Returns what `writeCache` has stored under this name, or `undefined`. */
export function readCache(name: string): unknown {
  try {
    return deserialize(readFileSync(join(stateFolder, `${name}.bin`)))
  } catch {
    return undefined // missing, or written by a newer Node.js
  }
}

export function writeCache(name: string, value: unknown): void {
  try {
    writeAtomically(join(stateFolder, `${name}.bin`), serialize(value))
  } catch {
    // the folder is read-only, or another command is writing the file
  }
}
