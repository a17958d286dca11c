/**
 * Compiles a `CodeSource` to JavaScript. Suites, tools, the lab, servers, grading and kits all build through this file.
 */
import type * as esbuild from "esbuild"
import { withBundler } from "#host/compilers"
import { join } from "#host/files"
import { createQueue } from "../../lib/concurrency.ts"
import type { CodeSource } from "./code-source.ts"
import type { Fallback } from "./fallbacks.ts"
import { Imports } from "./imports.ts"
import { buildWithOnlyResolvedImports, type MemoryBuildOptions } from "./only-resolved-imports.ts"
import { saveOutlines } from "./outline-cache.ts"
import { readFilesPlugin, type FormatPath, type ProbedTexts } from "./read-files.ts"
import { findUnmatched } from "./brackets.ts"
import { StudentFiles } from "./student-files.ts"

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
  readonly probed?: ProbedTexts | undefined
  /**
   * Whether the plugins resolve every import, so that anything else can be refused: see `only-resolved-imports.ts`.
   * A submission's build always works in this way.
   */
  readonly resolvesAll?: boolean
  /** Whether to use the bundler that runs in a sandbox: see `../sandbox/isolate-bundler.ts`. */
  readonly isSubmission?: boolean
  /** Plugins that see every import first, and may refuse it. */
  readonly guardPlugins?: readonly esbuild.Plugin[]
}

export interface CompileResult extends esbuild.BuildResult<{ write: false; metafile: true }> {
  readonly fallbacks: readonly Fallback[]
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
export function compile(source: CodeSource, options: CompileOptions): Promise<CompileResult> {
  const { guardPlugins = [], plugins = [], formatPath = JSON.stringify, probed, ...others } = options
  const { isSubmission = false, resolvesAll = false, ...rest } = others

  async function buildOnce(build: typeof esbuild.build): Promise<CompileResult> {
    const imports = new Imports(source, rest.external)
    const buildOptions: MemoryBuildOptions = {
      ...bundleDefaults,
      ...rest,
      absWorkingDir: source.sourceRoot,
      plugins: [...guardPlugins, imports.plugin, readFilesPlugin(source, formatPath, probed), ...plugins],
      metafile: true,
      write: false,
    }

    const failsClosed = isSubmission || resolvesAll
    const built = await (failsClosed ? buildWithOnlyResolvedImports(build, buildOptions) : build(buildOptions))
    return { ...built, fallbacks: imports.fallbacks(built.metafile) }
  }

  return enqueue(async () => {
    const built = await withBundler(buildOnce, isSubmission).catch(async (error: unknown) => {
      await pointToBracket(source, firstErrorOf(error))
      throw error
    })

    saveOutlines() // `Imports` has parsed source files to find their exports; cache that on disk for the next command
    return built
  })
}

export const firstErrorOf = (error: unknown): esbuild.Message | undefined =>
  (error as Partial<esbuild.BuildFailure>).errors?.[0]

/**
 * If a syntax error is caused by an unmatched bracket further up, changes the error's message and line to point to that
 * bracket.
 */
async function pointToBracket({ sourceRoot, edits }: CodeSource, error: esbuild.Message | undefined): Promise<void> {
  if (!error?.location) return

  const isFromPlugin = error.pluginName !== "" // syntax errors come from esbuild itself
  if (isFromPlugin) return

  const { file, line } = error.location
  const text = new StudentFiles(sourceRoot, edits).text(join(sourceRoot, file))
  const bracket = await findUnmatched(text)
  if (!bracket || bracket.line >= line) return

  error.text = `${bracket.advice}. In line ${line}: ${error.text}`
  error.location.line = bracket.line
}
