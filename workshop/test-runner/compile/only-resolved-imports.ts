/**
 * Makes a build fail closed: esbuild loads only the modules that one of our plugins has resolved.
 *
 * esbuild does not ask the plugins about every import. For `import("../" + name)`, it lists a folder itself, and
 * bundles every file that matches. We do not try to recognize such imports in the text. Instead, each path that our
 * plugins return gets a mark, and a module without that mark is refused. The mark is part of a module's identity, so a
 * file that esbuild has found by itself is refused even if the build has the same file for another reason.
 */
import type * as esbuild from "esbuild"
import { readBytes } from "#host/files"

export const computedImportAdvice = "cannot import a computed name; write it in quotes"

/** What esbuild calls a path's suffix: https://esbuild.github.io/plugins/#on-resolve-results */
const mark = "?resolved"

/** The id of esbuild's message about a computed path that matches no file. */
const emptyGlob = "empty-glob"

/** A build in memory. */
export type MemoryBuildOptions = esbuild.BuildOptions & { readonly write: false; readonly metafile: true }
type MemoryBuildResult = esbuild.BuildResult<{ write: false; metafile: true }>

/**
 * Runs a build that leaves nothing to esbuild. The plugins in `options` must resolve every import, and the files that
 * they do not load are read here, so esbuild needs no access to the disk.
 * @throws like a BuildFailure, with only those `errors` that are safe to show to the student
 */
export async function buildWithOnlyResolvedImports(
  build: typeof esbuild.build,
  options: MemoryBuildOptions,
): Promise<MemoryBuildResult> {
  const { plugins = [], logOverride } = options

  // esbuild asks the plugins in this order, until one of them returns a result.
  const built = await build({
    ...options,
    plugins: [refuseUnmarked, ...plugins.map(markingPaths), lastResort],
    logOverride: { ...logOverride, [emptyGlob]: "error" },
  }).catch(throwSafeErrors)

  const metafile = JSON.parse(withoutMarks(JSON.stringify(built.metafile))) as esbuild.Metafile
  return { ...built, metafile, warnings: [] }
}

const refuse = (text: string) => ({ errors: [{ text }] })

const refuseUnmarked: esbuild.Plugin = {
  name: "refuse what we have not resolved",
  setup: (builder) => {
    builder.onLoad({ filter: /.*/ }, ({ suffix }) => (suffix === mark ? undefined : refuse(computedImportAdvice)))
  },
}

/** Returns the same plugin, except that it marks each module that it resolves. */
function markingPaths({ name, setup }: esbuild.Plugin): esbuild.Plugin {
  return {
    name,
    setup: (builder) => {
      const onResolve: typeof builder.onResolve = (options, resolve) =>
        builder.onResolve(options, async (args) => marked(await resolve(args)))
      return setup({ ...builder, onResolve })
    },
  }
}

function marked(result: esbuild.OnResolveResult | null | undefined): esbuild.OnResolveResult | undefined {
  const loadsNothing = result?.errors !== undefined || result?.external === true
  if (loadsNothing) return result

  return result?.path === undefined ? undefined : { ...result, suffix: mark }
}

/** The loader for each `with { type: … }` that esbuild knows. By default, the file's extension decides. */
const loaders = new Map<string | undefined, esbuild.Loader>([
  [undefined, "default"],
  ["json", "json"],
  ["text", "text"],
  ["bytes", "binary"],
])

/** Answers what the other plugins have not, since esbuild would otherwise go to the disk. */
const lastResort: esbuild.Plugin = {
  name: "leave nothing to the bundler",
  setup: (builder) => {
    builder.onResolve({ filter: /.*/ }, ({ path }) => refuse(`Could not resolve "${path}"`))

    builder.onLoad({ filter: /.*/, namespace: "file" }, ({ path, with: { type } }) => {
      const loader = loaders.get(type)
      if (loader === undefined) return refuse(`cannot import a file as "${type ?? ""}": expected json, text or bytes`)
      return { contents: readBytes(path), loader }
    })
  },
}

function throwSafeErrors(error: unknown): never {
  const { errors } = error as Partial<esbuild.BuildFailure>
  if (errors === undefined) throw error

  const safe = errors.filter(isAboutOurModules).map(toShownError)
  throw safe.length > 0 ? Object.assign(new Error("the build has failed"), { errors: safe }) : unreadableFilesError()
}

/**
 * While esbuild lists folders for a computed path, it parses each `package.json` that it passes, and its complaints
 * quote them. So a message of its own is shown only if it points into a module that we have handed over. Only the end
 * of the path shows that, since a student can put the mark into a folder's name.
 */
const isAboutOurModules = ({ pluginName, location }: esbuild.Message): boolean =>
  pluginName !== "" || location?.file.endsWith(mark) === true

function toShownError(error: esbuild.Message): esbuild.Message {
  const { id, pluginName, text, location } = error

  // Our plugins answer for all other imports, so these two messages are about a computed path. It gets the same advice
  // whether it matches a file, no file, or not even a folder.
  const isComputedImport = pluginName === "" && (id === emptyGlob || text.startsWith("Could not resolve"))

  return {
    ...error,
    pluginName: isComputedImport ? refuseUnmarked.name : pluginName,
    text: isComputedImport ? computedImportAdvice : withoutMarks(text),
    location: location && { ...location, file: withoutMarks(location.file) },
    notes: [],
  }
}

const withoutMarks = (text: string): string => text.replaceAll(mark, "")

/** A BuildFailure for when we can say no more, because the bundler has crashed or its messages are not safe to show. */
export function unreadableFilesError(): Error {
  const errors = [{ text: "the bundler cannot read these files", pluginName: "compile", location: null }]
  return Object.assign(new Error("the bundler has stopped"), { errors })
}
