/**
 * Bundles projects with `../compile/`, in three forms: a snippet as one text, a project as a module and a server
 * program, and the earlier projects as modules that many builds can share.
 */
import { isBuiltin } from "node:module"
import { pathToFileURL } from "node:url"
import type * as esbuild from "esbuild"
import { basename, dirname, join } from "#host/files"
import { commandIn } from "../../languages/pipe/command.ts"
import { writeFiles } from "../../lib/files.ts"
import { nonTypeScriptSourceOf } from "../../course/project-files.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { courseRoot } from "../../lib/roots.ts"
import { staleAdvice } from "../suite/mutants.ts"
import type { Build, Failure } from "../suite/protocol.ts"
import { sandboxedImports, replaceModules } from "../sandbox/sandboxed-imports.ts"
import { filePolicy, importPolicy } from "../sandbox/import-policy.ts"
import { serverLauncherIn, referenceSource, type CodeSource } from "../compile/code-source.ts"
import { compile, type CompileResult, type CompileOptions, firstErrorOf } from "../compile/compile.ts"
import { computedImportAdvice } from "../compile/only-resolved-imports.ts"
import { bundledZod, externalZod } from "./zod-in-one-file.ts"
import { formatLocation } from "../../lib/location.ts"

/** A project compiled to JavaScript files, together with all the projects it uses. */
export interface BundledProject extends Build, Pick<CompileResult, "fallbacks"> {}

/** Removes comments, whitespace and local names. Functions and classes keep their names, which appear in messages. */
export const minified = {
  minify: true,
  keepNames: true,
  legalComments: "none",
} as const satisfies esbuild.BuildOptions

/** Bundles a TypeScript snippet with everything it imports, except packages. */
export function bundleText(source: CodeSource, contents: string, more: CompileOptions): Promise<CompileResult> {
  const stdin = { contents, resolveDir: source.sourceRoot, loader: "ts", sourcefile: "your code" } as const
  return compile(source, { stdin, packages: "external", ...more })
}

export interface BundleOptions extends Pick<CompileOptions, "probed"> {
  /** The module to bundle. Default: the project's `#NN-name`. */
  readonly entry?: string
  /** Whether to include source maps. */
  readonly sourceMaps?: boolean
  /** Whether the source maps contain the sources, which a debugger in a browser needs. */
  readonly hasSources?: boolean
  /** A folder with the output of `bundleEarlier`, to import earlier projects from. */
  readonly earlier?: string | undefined
  /**
   * Whether the bundle is for the grader's sandbox, which allows only harmless imports: see
   * `../sandbox/sandboxed-imports.ts`.
   */
  readonly isSandboxed?: boolean
  /**
   * For `test`: which of the grader's restrictions to emulate. `files` refuses the files that it would not read.
   * `sandbox` also restricts Node's modules, and the process that loads such a bundle must call `emulateLockDown`
   * first.
   */
  readonly emulates?: "files" | "sandbox" | undefined
}

/** The id of esbuild's message about an `import()` whose argument is not a string literal. */
export const computedImport = "unsupported-dynamic-import"

/**
 * The options that emulate the grader's sandbox. The project's bundle gets the restricted `process`. The global
 * `process` stays as it is, because the suite's packages need it.
 */
const asInSandbox: CompileOptions = {
  inject: [join(courseRoot, "workshop/test-runner/sandbox/process.ts")],
  logOverride: { [computedImport]: "error" },
  resolvesAll: true,
}

/**
 * Bundles a project. `folder` must be inside the repository so that the bundle can import our packages. Can throw a
 * BuildFailure.
 */
export async function bundleProject(
  stage: Stage,
  source: CodeSource,
  folder: string,
  options: BundleOptions = {},
): Promise<BundledProject> {
  const { sourceMaps = false, hasSources = false, earlier, isSandboxed = false, emulates, probed } = options
  const { sourceRoot } = source
  const program = isSandboxed ? undefined : serverLauncherIn(sourceRoot, stage)
  const index = options.entry ?? `#${stage.name}`

  const { outputFiles, fallbacks } = await compile(source, {
    entryPoints: program === undefined ? { index } : { index, server: program },
    outdir: folder,
    splitting: !isSandboxed, // in a sandbox, no servers are started and only a single file can be reloaded
    supported: { "dynamic-import": !isSandboxed }, // in a sandbox, the bundler must see every import
    sourcemap: sourceMaps && "inline",
    sourcesContent: hasSources,
    isSubmission: isSandboxed,
    probed,
    external: earlier === undefined ? [] : stages.slice(0, stage.n - 1).map(({ name }) => `#${name}`),
    ...(emulates === "sandbox" && asInSandbox),
    ...pluginsFor(stage, source, options, program !== undefined),
  })
  writeInto(folder, outputFiles)

  const module = join(folder, "index.mjs")
  if (program === undefined) return { module, server: [], fallbacks }

  const nonTypeScriptSource = source.referenceProjects.includes(stage.n)
    ? undefined
    : nonTypeScriptSourceOf(stage, sourceRoot)
  if (nonTypeScriptSource !== undefined) {
    const command = commandIn(join(sourceRoot, dirname(nonTypeScriptSource)))
    return { module, server: [...command, basename(nonTypeScriptSource)], fallbacks: [] }
  }

  const server = [process.execPath, ...(sourceMaps ? ["--enable-source-maps"] : []), join(folder, "server.mjs")]
  return { module, server, fallbacks }
}

/** The plugins that refuse imports, and those that resolve them. */
function pluginsFor(
  stage: Stage,
  source: CodeSource,
  { earlier, isSandboxed = false, emulates }: BundleOptions,
  hasServer: boolean,
): Pick<CompileOptions, "guardPlugins" | "plugins"> {
  const isForSandbox = isSandboxed || emulates === "sandbox"

  const guardPlugins: esbuild.Plugin[] = []
  if (isSandboxed || emulates) guardPlugins.push(importPolicy(source.sourceRoot, isForSandbox))
  if (emulates) guardPlugins.push(filePolicy(source, stage))

  const plugins: esbuild.Plugin[] = []
  if (isForSandbox) plugins.push(replaceModules(hasServer))
  if (earlier !== undefined) plugins.push(earlierProjectsIn(earlier))
  plugins.push(isSandboxed ? bundledZod : externalZod)

  // The sandbox loads the bundle again for every test, and an unused file that imports zod would add 40 ms to each.
  const trimmed = isSandboxed ? stages.slice(0, stage.n - 1) : []
  plugins.push(isForSandbox ? sandboxedImports(source.sourceRoot, trimmed) : externalPackages)

  return { guardPlugins, plugins }
}

/**
 * Bundles a project's server, which then starts several times faster. The folder must be inside the repository. Can
 * throw a UsageError.
 */
export async function bundleServer(stage: Stage, source: CodeSource, folder: string): Promise<BundledProject> {
  if (serverLauncherIn(source.sourceRoot, stage) === undefined) {
    throw new UsageError(`project ${stage.n} has no server: given/server.ts is missing`)
  }
  return await bundleProject(stage, source, folder, { sourceMaps: true }).catch(throwLoadError)
}

/**
 * Bundles the reference solutions to the projects before `stage` once, since all of its planted bugs share them.
 * @returns `folder`
 */
export async function bundleEarlier(stage: Stage, folder: string): Promise<string> {
  const { outputFiles } = await compile(referenceSource, {
    entryPoints: Object.fromEntries(stages.slice(0, stage.n - 1).map(({ name }) => [name, `#${name}`])),
    outdir: folder,
    splitting: true,
    plugins: [externalZod, externalPackages],
  })
  writeInto(folder, outputFiles)
  return folder
}

/** Takes only the names from the bundler, which may have read a submission and so must not choose where we write. */
function writeInto(folder: string, files: readonly esbuild.OutputFile[]): void {
  for (const { path, contents } of files) writeFiles(folder, [[basename(path), contents]])
}

const earlierProjectsIn = (folder: string): esbuild.Plugin => ({
  name: "earlier projects stay outside",
  setup: (builder) => {
    builder.onResolve({ filter: /^#\d/ }, ({ path }) => ({
      path: pathToFileURL(join(folder, `${path.slice(1)}.mjs`)).href,
      external: true,
    }))
  },
})

const resolvedPackages = new Map<string, esbuild.OnResolveResult>()

/** Leaves packages out of the bundle. A missing package is still reported, along with the line that imports it. */
const externalPackages: esbuild.Plugin = {
  name: "packages stay outside",
  setup: (builder) => {
    builder.onResolve({ filter: /^[^./#]/ }, async ({ path, kind, resolveDir, pluginData }) => {
      const isRecursive = pluginData === externalPackages // `builder.resolve` below calls this plugin again
      if (isRecursive || kind === "entry-point" || isBuiltin(path)) return undefined

      const cached = resolvedPackages.get(path)
      if (cached) return cached

      const found = await builder.resolve(path, { kind, resolveDir, pluginData: externalPackages })
      if (found.errors.length > 0) return found

      const result = { path, external: true }
      resolvedPackages.set(path, result)
      return result
    })
  },
}

/** @throws UsageError with the bundler's first error */
export function throwLoadError(error: unknown): never {
  throw new UsageError(toLoadFailure(error).summary)
}

/** The bundler's first error, as a test failure. Other errors are rethrown. */
export function toLoadFailure(error: unknown): Failure {
  const first = firstErrorOf(error)
  if (!first) throw error

  const { id, pluginName, location } = first
  const text = id === computedImport ? computedImportAdvice : first.text
  const isStalePlantedBug = text.endsWith(staleAdvice)
  if (isStalePlantedBug) return { kind: "load", summary: text }

  const isImport = ["Could not resolve", "No matching export", "cannot import"].some((start) => text.startsWith(start))
  const isSyntaxError = !isImport && pluginName === ""
  const needsLabel = isSyntaxError && !text.startsWith("Syntax error")
  // A facade is a generated module (see `../compile/imports.ts`). The student knows only the file behind it.
  const problem = needsLabel ? `${text} (a syntax error)` : text.replace('"facade:', '"')

  if (!location) return { kind: "load", summary: `your files do not load: ${problem}` }
  const errorLocation = { file: location.file, line: location.line }
  const at = formatLocation(errorLocation)
  return { kind: "load", summary: `${at}: ${problem}`, at, location: errorLocation }
}
