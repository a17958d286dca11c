/** Bundler plugins that keep a submission's imports within its own files and the modules that the sandbox allows. */
import console from "node:console"
import fs from "node:fs"
import { isBuiltin } from "node:module"
import type { OnResolveArgs, OnResolveResult, Plugin } from "esbuild"
import { join, sep } from "#host/files"
import { folder, type Stage } from "../../course/stages.ts"
import { StudentFiles } from "../compile/student-files.ts"
import { allowedModules } from "./lockdown.ts"

/** In place of these modules, a project gets the versions prepared by `lockdown.ts`. */
const replacedModules: Readonly<Record<string, object>> = { fs, "fs/promises": fs.promises, process, console }

const nameOf = (path: string): string => path.replace(/^node:/, "")

/** Whether a project in a sandbox can import one of Node's modules. */
export const isAvailable = (path: string): boolean =>
  Object.hasOwn(replacedModules, nameOf(path)) || allowedModules.has(nameOf(path))

/** Matches an import of zod. An editor's automatic import may choose either of its two paths. */
export const zodImport = /^zod(\/v4)?$/

/**
 * Resolves a submission's imports to Node's modules, and to the files that `import-policy.ts` has judged. The bundler
 * never resolves them by its own rules, which would follow a `package.json` of the student's, for example.
 * @param sourceRoot  the folder with the submission's `projects/`
 * @param trimmed  the projects whose unused files are omitted, even if they have side effects
 */
export function sandboxedImports(sourceRoot: string, trimmed: readonly Stage[]): Plugin {
  const files = new StudentFiles(sourceRoot)
  const mayBeOmitted = (path: string): boolean =>
    trimmed.some((stage) => path.startsWith(join(sourceRoot, folder("projects", stage), sep)))

  return {
    name: "sandboxed imports",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/ }, async (args): Promise<OnResolveResult | undefined> => {
        const { path, importer, kind } = args
        if (kind === "entry-point") return { path } // we have chosen it ourselves
        if (isBuiltin(path)) return resolveBuiltIn(args)

        const found = files.has(importer) ? files.find(importer, path) : undefined
        if (found === undefined) return undefined
        if (!mayBeOmitted(found)) return { path: found }

        const outline = await files.outline(importer)
        const isImportedForEffects = outline?.bare.has(path) === true
        return { path: found, sideEffects: isImportedForEffects }
      })

      // A dynamic `import()` or a `require()` of a Node module is turned into a static import.
      for (const namespace of ["dynamic-import", "require-call"]) {
        builder.onLoad({ filter: /.*/, namespace }, ({ path }) => ({
          contents: `export * from "node:${path}"\nexport { default } from "node:${path}"`,
        }))
      }
    },
  }
}

/**
 * Gives a project the modules that `lockdown.ts` prepares.
 * @param hasServer  whether a server shares the bundle. Its process is not locked down, so it gets Node's own modules
 */
export function replaceModules(hasServer: boolean): Plugin {
  const filter = new RegExp(`^(node:)?(${Object.keys(replacedModules).join("|")})$`)
  return {
    name: "replaced modules",
    setup: (builder) => {
      builder.onResolve({ filter }, ({ path, namespace }) =>
        hasServer && namespace === "replaced"
          ? { path, external: true }
          : { path: nameOf(path), namespace: "replaced" },
      )

      builder.onLoad({ filter: /.*/, namespace: "replaced" }, ({ path }) => {
        const names = Object.keys(replacedModules[path] ?? {}).filter((name) => /^[a-z]\w*$/i.test(name))
        const header = hasServer
          ? `import real from "node:${path}"\nconst all = globalThis.workshopModules?.["${path}"] ?? real`
          : `const all = workshopModules["${path}"]`
        const namedExports = names.map((name) => `export const ${name} = /* @__PURE__ */ Reflect.get(all, "${name}")`)
        return { contents: [header, "export default all", ...namedExports].join("\n") }
      })
    },
  }
}

function resolveBuiltIn(args: OnResolveArgs): OnResolveResult {
  const name = nameOf(args.path)
  if (!allowedModules.has(name)) return refuse(args, "not available during grading")

  // Each kind has its own namespace, since esbuild cannot make a chunk of a module that is also required.
  const isAtRunTime = args.kind === "dynamic-import" || args.kind === "require-call"
  return isAtRunTime ? { path: name, namespace: args.kind } : { path: args.path, external: true }
}

export function refuse({ path }: OnResolveArgs, why: string): OnResolveResult {
  return { errors: [{ text: `cannot import "${path}": ${why}` }] }
}
