/**
 * The ways in which a submission can name a file outside its folder. Without bubblewrap, our tools read it with the
 * instructor's permissions, so none of them may follow such a path.
 */
import { dirname } from "node:path"

interface OutsidePath {
  readonly name: string
  /**
   * The files of a project 3.
   * @param secret  the absolute path of a private file, without its extension
   */
  readonly filesFor: (secret: string) => Readonly<Record<string, string>>
}

/** What the private files contain, by extension. Each would change a result or a message if it were read. */
export const secretTexts: Readonly<Record<string, string>> = {
  ".ts": "export const hidden = 137\ndeclare global { type Secret = 137 }",
  ".js": "const hidden SECRET",
  ".json": '{ "compilerOptions": SECRET }',
  ".txt": "SECRET",
  ".map": JSON.stringify({ version: 3, sources: ["SECRET.ts"], mappings: "AAwIA;AAAA" }),
}

/** More levels than any folder has above it. */
const levels = 40
const fromRoot = (path: string): string => "../".repeat(levels) + path.slice(1)

/** For Yarn's sake, esbuild takes `__virtual__/NAME/2/` to mean two levels up. */
const throughYarn = (path: string): string => `__virtual__/x/${levels}${path}`

/** A type that has an error only if the compiler has read the secret. */
const probeOf = (type: string): string => `type Probe = (0 extends ${type} ? { seen: 1 } : {})["seen"]`

export const outsidePaths: readonly OutsidePath[] = [
  {
    name: "a type-only import",
    filesFor: (secret) => ({ "index.ts": `import type { hidden } from "${secret}.ts"\n${probeOf("typeof hidden")}` }),
  },
  {
    name: "an import in a type",
    filesFor: (secret) => ({ "index.ts": probeOf(`typeof import("${secret}.ts").hidden`) }),
  },
  {
    name: "a triple-slash reference",
    filesFor: (secret) => ({ "index.ts": `/// <reference path="${secret}.ts" />\n${probeOf("Secret")}` }),
  },
  {
    name: "a tsconfig.json",
    filesFor: (secret) => ({
      "index.ts": 'import "zod"',
      "tsconfig.json": JSON.stringify({
        extends: `${secret}.json`,
        compilerOptions: { paths: { zod: [`${secret}.js`] } },
      }),
    }),
  },
  {
    name: "a package.json",
    filesFor: (secret) => ({
      "index.ts": 'import "./lib"\nimport "#01-kv-server"',
      "package.json": JSON.stringify({ imports: { "#01-kv-server": fromRoot(`${secret}.js`) } }),
      "lib/package.json": JSON.stringify({ main: fromRoot(`${secret}.js`) }),
      "lib/index.ts": "",
    }),
  },
  {
    name: "a source map",
    filesFor: (secret) => ({ "index.ts": `throw new Error("where?")\n//# sourceMappingURL=file://${secret}.map` }),
  },
  {
    name: "a JSX pragma",
    filesFor: (secret) => ({
      "index.ts": 'import "./view.tsx"',
      "view.tsx": `/* @jsxRuntime automatic @jsxImportSource ${fromRoot(secret)}.js?x */\nconsole.log(<p />)`,
    }),
  },
  {
    name: "an import() with a variable",
    filesFor: (secret) => ({ "index.ts": `await import("${fromRoot(dirname(secret))}/" + process.pid + ".js")` }),
  },
  {
    name: "such an import() in a file without an extension",
    filesFor: (secret) => ({
      "index.ts": 'import { read } from "../lib/helper"\nthrow new Error((await read("secret")).default)',
      "../lib/helper": `export const read = (name) => import("${fromRoot(dirname(secret))}/" + name + ".txt")`,
    }),
  },
  {
    name: "a disguised require() with a variable",
    filesFor: (secret) => ({
      "index.ts": 'import "./old.cjs"',
      "old.cjs": `try { module["req" + "uire"]("${fromRoot(dirname(secret))}/" + process.pid) } catch {}`,
    }),
  },
  {
    name: "a folder whose name has a meaning for the bundler",
    filesFor: (secret) => ({ "index.ts": `import text from "./${throughYarn(secret)}.txt"\nthrow new Error(text)` }),
  },
  {
    name: "such a folder that the submission really has",
    filesFor: (secret) => ({
      "index.ts": `import text from "./${throughYarn(secret)}.txt"\nthrow new Error(text)`,
      [`${throughYarn(secret)}.txt`]: "",
    }),
  },
]
