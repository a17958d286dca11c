/** A process in the grader's sandbox cannot start a bundler, so it asks its parent for the Rafts that a suite needs. */
import type { CodeSource } from "../compile/code-source.ts"

/** `bundle` is set only in the sandbox, by `worker.ts`. */
export const parentBundler: { bundle?: (source: CodeSource, entry: string) => Promise<string> } = {}
