/** Runs esbuild and the type checker, and keeps their results from one command to the next. */
import type * as esbuild from "esbuild"
import { ordinaryBundler, type BundlerRequest } from "./bundler-process.ts"

export { cachedBundle } from "../../../lib/bundle-cache.js"
export { readCache, writeCache } from "../../../lib/value-cache.ts"
export { checkTypes } from "./type-check.ts"

export type SendRequest = <T>(request: BundlerRequest<T>) => Promise<T>

/** The processes of esbuild that may read a submission. `sandbox/isolate-bundler.ts` starts them. */
export interface IsolatedBundler {
  readonly forBuilds: SendRequest
  readonly forTransforms: SendRequest
}

let isolated: IsolatedBundler | undefined

export function setIsolatedBundler(bundler: IsolatedBundler): void {
  isolated = bundler
}

/**
 * Calls `attempt` with esbuild's `build`, and once more if esbuild's process dies.
 * @throws if the build is of a submission, and `isolateBundler` has not been called
 */
export async function withBundler<T>(
  attempt: (build: typeof esbuild.build) => Promise<T>,
  isSubmission: boolean,
): Promise<T> {
  const request: BundlerRequest<T> = ({ build }) => attempt(build)
  if (!isSubmission) return await ordinaryBundler.withCrashRecovery(request)

  if (!isolated) throw new Error("a submission must not be bundled before isolateBundler has been called")
  return await isolated.forBuilds(request)
}

/**
 * Compiles one text, and returns the code. The callers do not know whose text it is, so in a process that handles
 * submissions, every text goes to the isolated bundler.
 */
export async function transform(text: string, options: esbuild.TransformOptions): Promise<string> {
  const request: BundlerRequest<esbuild.TransformResult> = (library) => library.transform(text, options)
  const { code } = await (isolated ? isolated.forTransforms(request) : ordinaryBundler.retryIfKilled(request))
  return code
}
