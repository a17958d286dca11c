/** Gives the bundler the text of each TypeScript file. */
import type { Plugin } from "esbuild"
import { transform } from "#host/compilers"
import { basename, dirname, readText, relative } from "#host/files"
import { kit } from "../../course/sealed/kit-info.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { courseRoot } from "../../lib/roots.ts"
import { applyEdits } from "../suite/mutants.ts"
import type { CodeSource } from "./code-source.ts"
import { projectFileAt } from "./imports.ts"

/** Returns a JavaScript expression for a path. */
export type FormatPath = (path: string) => string

/** Texts with probes for code coverage (see `test-runner/coverage/`), by the path of the file that each replaces. */
export type ProbedTexts = ReadonlyMap<string, string>

/**
 * Whether a text that was read as UTF-8 is really in UTF-16. It then begins with two invalid bytes (its byte order
 * mark), and contains zero bytes.
 */
const isUtf16 = (text: string): boolean => text.startsWith("\ufffd\ufffd") && text.includes("\0")

/**
 * Returns the plugin that reads each file and applies the source's edits to it. The plugin also preserves each file's
 * own `import.meta`, which would otherwise describe the bundle.
 */
export function readFilesPlugin(source: CodeSource, formatPath: FormatPath, probed?: ProbedTexts): Plugin {
  const { sourceRoot, edits = {} } = source

  return {
    name: "read files",
    setup: (builder) => {
      builder.onLoad({ filter: /\.ts$/, namespace: "file" }, async ({ path }) => {
        const file = relative(sourceRoot, path).replaceAll("\\", "/")
        const reference = projectFileAt(path, courseRoot, "solutions")
        const text = reference ? solutionFile(reference.stage, reference.file) : readText(path)
        if (text === undefined) return { errors: [{ text: `${relative(courseRoot, path)} is missing` }] }
        if (isUtf16(text)) {
          const advice = "the file is in UTF-16, but Node.js reads UTF-8: save it as UTF-8"
          return { errors: [{ text: advice, location: { file, line: 1 } }] }
        }

        const edited = probed?.get(file) ?? applyEdits(text, edits[file] ?? [], file)
        const contents = await withImportMeta(edited, path, formatPath)

        const mayBeSealed = reference !== undefined && kit !== undefined // a sealed solution has no folder on disk
        if (contents === text && !mayBeSealed) return undefined // the bundler reads it faster than we can send it
        return { contents, loader: "ts", resolveDir: mayBeSealed ? courseRoot : dirname(path) }
      })
    },
  }
}

/**
 * Replaces `import.meta.dirname` and `import.meta.filename` with constants. Syntax errors are left for the bundler to
 * report.
 */
async function withImportMeta(text: string, path: string, formatPath: FormatPath): Promise<string> {
  if (!text.includes("import.meta")) return text

  return await transform(text, {
    loader: "ts",
    tsconfigRaw: {},
    define: { "import.meta.dirname": "importMeta_dirname", "import.meta.filename": "importMeta_filename" },
    banner: `const importMeta_dirname = ${formatPath(dirname(path))}, importMeta_filename = ${formatPath(path)};`,
    sourcefile: basename(path),
    sourcemap: "inline",
  }).catch(() => text)
}
