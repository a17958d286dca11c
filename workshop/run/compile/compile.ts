/** Turns "whose code, with which edits, filled in how" into JavaScript, for suites, tools, the lab, servers, grading and kits. */
import type * as esbuild from "esbuild"
import { createQueue } from "../../lib/concurrency.ts"
import type { CodeSource } from "../code-source.ts"
import { orRestart, withinLimits } from "./bundler-process.ts"
import type { FilledIn } from "./fill-in.ts"
import { Imports } from "./imports.ts"
import { saveOutlines } from "./outline-cache.ts"
import { readFiles, type FormatPath } from "./read-files.ts"

export const bundleDefaults = {
  bundle: true,
  format: "esm",
  outExtension: { ".js": ".mjs" },
  platform: "node",
  target: "node20",
  logLevel: "silent",
  sourcesContent: false,
  tsconfigRaw: {}, // ignore a student's tsconfig, which could refer to other files
} as const satisfies esbuild.BuildOptions

export interface CompileOptions extends esbuild.BuildOptions {
  /** How `import.meta.dirname` and `import.meta.filename` are written in the output. Default: as strings. */
  readonly formatPath?: FormatPath
  /** Whether to limit the bundler's time and memory, as a submission requires. */
  readonly hasLimits?: boolean
}

export interface Compiled extends esbuild.BuildResult<{ write: false; metafile: true }> {
  readonly filledIn: readonly FilledIn[]
}

/**
 * Runs one build at a time, so that a file that crashes the bundler does not affect other projects. If the bundler were
 * stopped with other requests pending, they would never complete.
 */
const enqueue = createQueue()

/**
 * Bundles in memory. `#NN-name` leads to the project that `source` selects, and can be used as an entry point.
 * @param options  esbuild's. Its plugins see the imports that `imports.ts` does not resolve
 * @throws esbuild's BuildFailure: see `toLoadFailure`
 */
export function compile(source: CodeSource, options: CompileOptions): Promise<Compiled> {
  const { plugins = [], formatPath = JSON.stringify, hasLimits = false, ...rest } = options
  return enqueue(async () => {
    const { build } = await import("esbuild") // most processes that import this module bundle nothing
    const imports = new Imports(source, rest.external)
    const building = build({
      ...bundleDefaults,
      ...rest,
      absWorkingDir: source.tree,
      plugins: [imports.plugin, readFiles(source, formatPath), ...plugins],
      metafile: true,
      write: false,
    })
    const built = await (hasLimits ? withinLimits(building) : orRestart(building))
    saveOutlines()
    return { ...built, filledIn: imports.filledIn(built.metafile) }
  })
}
