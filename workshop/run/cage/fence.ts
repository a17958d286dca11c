import fs, { existsSync, readFileSync } from "node:fs"
import { isBuiltin } from "node:module"
import { dirname, join, sep } from "node:path"
import type { OnResolveArgs, OnResolveResult, Plugin } from "esbuild"
import type { Stage } from "../../lib/stages.ts"
import { harmless } from "./lockdown.ts"

/** In place of these modules, a project gets the versions prepared by `lockdown.ts`. */
const replaced: Readonly<Record<string, object>> = { fs, "fs/promises": fs.promises, process }

/**
 * Lets a submission import its own files, earlier projects, zod, and Node's harmless modules. Everything else is blocked because the
 * bundler runs with our permissions and could read any file.
 * @param tree  the folder with the submission's `projects/`
 * @param stage  the project being graded. Unused files from earlier projects are omitted, since zod alone would add 40 ms to every check
 * @param zod  the path to zod
 */
export function fence(tree: string, { name }: Stage, zod: () => Promise<string>): Plugin {
  const isSubmitted = (path: string): boolean => path.startsWith(join(tree, "projects") + sep)
  return {
    name: "fence",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/ }, async (args): Promise<OnResolveResult | undefined> => {
        const { path, kind, importer, resolveDir, pluginData } = args
        if (pluginData === fence || kind === "entry-point") return undefined
        if (isBuiltin(path)) return builtIn(args)
        if (path === "zod") return { path: await zod() }
        if (/.[?#]/.test(path)) return refuse(args, "a path must not contain ? or #")
        const from = path.startsWith("#") ? tree : resolveDir // the submission's own package.json could point to any file
        const found = await builder.resolve(path, { kind, importer, resolveDir: from, pluginData: fence })
        const isEarlier = isSubmitted(found.path) && !found.path.includes(`/${name}/`)
        if (isEarlier && !isSideEffectImport(importer, path)) return { ...found, sideEffects: false }
        if (found.errors.length > 0 || path.startsWith("#") || !isSubmitted(importer) || isSubmitted(found.path))
          return found
        return refuse(args, /^[./]/.test(path) ? "it is outside projects/" : "the only available package is zod")
      })
      // For `import(`../${name}.ts`)`, the bundler includes all files that match, without consulting plugins.
      builder.onEnd(({ metafile }) => {
        const all = Object.entries(metafile?.inputs ?? {}).flatMap(([file, { imports }]) =>
          imports.map(({ path }) => ({ path, from: join(tree, dirname(file)) })),
        )
        const outside = all.find(({ path, from }) => path.includes("*") && !isSubmitted(join(from, path)))
        return outside && { errors: [{ text: `cannot import "${outside.path}": it is outside projects/` }] }
      })
      // A dynamic `import()` of a Node module is turned into a static import.
      builder.onLoad({ filter: /.*/, namespace: "imported" }, ({ path }) => ({
        contents: `export * from "node:${path}"\nexport { default } from "node:${path}"`,
      }))
      builder.onLoad({ filter: /.*/, namespace: "replaced" }, ({ path }) => {
        const names = Object.keys(replaced[path] ?? {}).filter((name) => /^[a-z]\w*$/i.test(name))
        return {
          contents: `const all = workshopModules[${JSON.stringify(path)}]\nexport default all\nexport const { ${names.join(", ")} } = all`,
        }
      })
    },
  }
}

/** Whether a file has a bare `import "path"`. Code that is filled in from our solution may have no file at its path. */
function isSideEffectImport(file: string, path: string): boolean {
  if (!existsSync(file)) return false
  const found = readFileSync(file, "utf8").matchAll(/import\s*["']([^"']+)["']/g)
  return [...found].some(([, name]) => name === path)
}

function builtIn(args: OnResolveArgs): OnResolveResult {
  const name = args.path.replace(/^node:/, "")
  if (Object.hasOwn(replaced, name)) return { path: name, namespace: "replaced" }
  if (!harmless.has(name)) return refuse(args, "not available during grading")
  return args.kind === "import-statement" ? { path: args.path, external: true } : { path: name, namespace: "imported" }
}

function refuse({ path }: OnResolveArgs, why: string): OnResolveResult {
  return { errors: [{ text: `cannot import "${path}": ${why}` }] }
}
