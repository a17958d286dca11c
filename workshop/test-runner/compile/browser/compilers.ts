/**
 * Runs esbuild as WebAssembly, on the files in a web worker's memory. docs/contributing/design.md#the-editor says why
 * it is the same bundler.
 */
import type * as esbuild from "esbuild"
import { build, initialize, transform as transformText } from "esbuild-wasm"
import type { Stage } from "../../../course/stages.ts"
import type { cachedBundle as cachedOnDisk } from "../../../lib/bundle-cache.js"
import type { CodeSource } from "../code-source.ts"
import { possibleFilesFor } from "../possible-files.ts"
import type { TypeProblem } from "../type-problems.ts"
import { courseFolder, isFile, join, readText } from "../../../lib/host/browser/files.ts"

let starting: Promise<void> | undefined

/** Starts esbuild, unless that has been done. The editor's worker calls this before it compiles anything. */
export function startCompiler(wasmModule: WebAssembly.Module): Promise<void> {
  starting ??= initialize({ wasmModule, worker: false })
  return starting
}

const isInProjects = (path: string): boolean => path.startsWith(`${courseFolder}/projects/`)

/** Does what esbuild would otherwise do on the disk, for the imports and files that no other plugin has handled. */
const filesInMemory: esbuild.Plugin = {
  name: "files in memory",
  setup: (builder) => {
    builder.onResolve({ filter: /.*/ }, ({ path, importer, resolveDir, kind }) => {
      if (kind === "entry-point") return { path }

      if (!path.startsWith(".")) {
        const why = "the browser has neither packages nor Node's modules. A project's name begins with #"
        return { errors: [{ text: `cannot import "${path}": ${why}` }] }
      }

      const target = join(resolveDir, path)
      if (isInProjects(importer) && !isInProjects(target)) {
        return { errors: [{ text: `cannot import "${path}": it is outside projects/` }] }
      }

      const found = possibleFilesFor(target).find(isFile)
      return found === undefined ? { errors: [{ text: `Could not resolve "${path}"` }] } : { path: found }
    })

    builder.onLoad({ filter: /.*/, namespace: "file" }, ({ path }) => ({ contents: readText(path), loader: "ts" }))
  },
}

export async function withBundler<T>(attempt: (bundle: typeof esbuild.build) => Promise<T>, _isSubmission: boolean) {
  return await attempt((options) => build({ ...options, plugins: [...(options.plugins ?? []), filesInMemory] }))
}

export async function transform(text: string, options: esbuild.TransformOptions): Promise<string> {
  const { code } = await transformText(text, options)
  return code
}

/** The editor checks types as the student types, so a run of the tests does not. */
export const checkTypes = (_stage: Stage, _source: CodeSource): Promise<readonly TypeProblem[]> => Promise.resolve([])

// A worker lives as long as its page, and keeps nothing for the next one.
export const readCache = (_name: string): unknown => undefined
export const writeCache = (_name: string, _value: unknown): void => undefined

export const cachedBundle: typeof cachedOnDisk = async (_root, _folder, _entry, make) => {
  const { outputFiles } = await make()
  return outputFiles[0]?.text ?? ""
}
