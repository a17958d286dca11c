/** Bundler plugins that keep a submission's imports within its own files and the modules that the sandbox allows. */
import console from "node:console"
import fs from "node:fs"
import { isBuiltin } from "node:module"
import type { OnResolveArgs, OnResolveResult, Plugin } from "esbuild"
import type { Stage } from "../../course/stages.ts"
import { StudentFiles } from "../compile/student-files.ts"
import { allowedModules } from "./lockdown.ts"

/** In place of these modules, a project gets the versions prepared by `lockdown.ts`. */
const replacedModules: Readonly<Record<string, object>> = { fs, "fs/promises": fs.promises, process, console }

const nameOf = (path: string): string => path.replace(/^node:/, "")

/** Whether a project in a sandbox can import one of Node's modules. */
export const isAvailable = (path: string): boolean =>
  Object.hasOwn(replacedModules, nameOf(path)) || allowedModules.has(nameOf(path))

/** Whether an import is of zod. An editor's automatic import may choose either of its two paths. */
export const isZod = (path: string): boolean => path === "zod" || path === "zod/v4"

/**
 * Resolves a submission's imports to the files that `import-policy.ts` has judged. The bundler runs with our
 * permissions, so it never gets to resolve a submission's path by its own rules.
 * @param sourceRoot  the folder with the submission's `projects/`
 * @param stage  the project being graded. Unused files from earlier projects are omitted, since zod alone would add
 *   40 ms to every test
 * @param zod  the path to zod
 */
export function sandboxedImports(sourceRoot: string, { name }: Stage, zod: () => Promise<string>): Plugin {
  const files = new StudentFiles(sourceRoot)
  return {
    name: "sandboxed imports",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/ }, async (args): Promise<OnResolveResult | undefined> => {
        const { path, importer } = args
        if (isBuiltin(path)) return resolveBuiltIn(args)
        if (isZod(path)) return { path: await zod() }
        if (!files.has(importer)) return undefined

        const found = files.find(importer, path)
        if (found === undefined) return refuse(args, "there is no such file in projects/")
        if (found.includes(`/${name}/`)) return { path: found }

        const outline = await files.outline(importer)
        const isImportedForEffects = outline?.bare.has(path) === true
        return { path: found, sideEffects: isImportedForEffects }
      })

      // A dynamic `import()` of a Node module is turned into a static import.
      builder.onLoad({ filter: /.*/, namespace: "imported" }, ({ path }) => ({
        contents: `export * from "node:${path}"\nexport { default } from "node:${path}"`,
      }))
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
        hasServer && namespace === "replaced" ? undefined : { path: nameOf(path), namespace: "replaced" },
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
  return args.kind === "import-statement" ? { path: args.path, external: true } : { path: name, namespace: "imported" }
}

export function refuse({ path }: OnResolveArgs, why: string): OnResolveResult {
  return { errors: [{ text: `cannot import "${path}": ${why}` }] }
}
