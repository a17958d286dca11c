/** Rewrites a project's files in the ways that people write TypeScript. No style changes what the code does. */
import { basename } from "node:path"
import { parse } from "acorn"
import { transformSync } from "esbuild"
import { format } from "prettier"

/** Texts by path. */
export type Texts = Readonly<Record<string, string>>

type Style = (files: Texts) => Texts | Promise<Texts>

const givenFile = /\/(given\/|contract\.ts|not-implemented\.ts)/

/** Rewrites each file that a student writes. `rewrite` returns its new text, or several files. */
function eachFile(rewrite: (text: string, path: string) => string | Texts | Promise<string>): Style {
  return async (files) => {
    const result: Record<string, string> = {}

    for (const [path, text] of Object.entries(files)) {
      const isStudents = path.endsWith(".ts") && !givenFile.test(path)
      const rewritten = isStudents ? await rewrite(text, path) : text

      if (typeof rewritten === "string") result[path] = rewritten
      else Object.assign(result, rewritten)
    }

    return result
  }
}

/** Turns exported functions into arrow functions, above all other code since they are not hoisted. */
function withArrows(text: string): string {
  const { code } = transformSync(text, { loader: "ts" })
  const arrows: string[] = []
  const rest: string[] = []

  for (const statement of parse(code, { ecmaVersion: "latest", sourceType: "module" }).body) {
    const declared = statement.type === "ExportNamedDeclaration" ? statement.declaration : undefined
    if (declared?.type === "FunctionDeclaration" && !declared.generator) {
      const head = code.slice(declared.id.end, declared.body.start)
      const body = code.slice(declared.body.start, declared.end)
      arrows.push(`export const ${declared.id.name} = ${declared.async ? "async" : ""} ${head} => ${body};`)
    } else {
      rest.push(code.slice(statement.start, statement.end))
    }
  }

  return [...arrows, ...rest].join("\n")
}

const stubImport = /import \{ notImplemented \} from ["'](\.\.\/)+not-implemented\.ts["']/

/** The import path of `not-implemented.ts` from a project's file. */
const stubPathFrom = (path: string): string => `${path.includes("/optional/") ? "../.." : ".."}/not-implemented.ts`

const siblingOf = (path: string, name: string): string => path.replace(/[^/]*$/, name)

function moveToOtherFile(text: string, path: string): Texts {
  const name = `my-${basename(path, ".ts")}`
  return {
    [path]: `export * from "./${name}.js"`,
    [siblingOf(path, `${name}.ts`)]: text,
  }
}

function callStubsThroughHelper(text: string, path: string): Texts {
  const helper = `import { notImplemented as stop } from "${stubPathFrom(path)}"\nexport function todo(a, b) { stop(a, b) }`
  const rewritten = text
    .replace(stubImport, 'import * as later from "./later.ts"')
    .replaceAll(/\bnotImplemented\(/g, "later.todo(")

  return { [path]: rewritten, [siblingOf(path, "later.ts")]: helper }
}

/** Begins each exported function with text that looks like a call of `notImplemented`, but is none. */
function mentionStubs(text: string, path: string): string {
  const call = 'notImplemented("encode", "1, optional.md, rules 16 to 19")'
  const mentions = `\n// return ${call}\n/*\n${call}\n*/ void ['${call}', (notImplemented) => ${call}, { notImplemented: 1 }];\n`
  const functionHead = /^export (async )?function .*\).*\{$/gm
  const rewritten = text.replaceAll(functionHead, (head) => head + mentions)

  const needsImport = text.includes("function") && !stubImport.test(text)
  return needsImport ? `import { notImplemented } from "${stubPathFrom(path)}"\n${rewritten}` : rewritten
}

export const styles = {
  "single quotes, semicolons, tabs and Windows line ends": eachFile((text) =>
    format(text, { parser: "typescript", singleQuote: true, semi: true, useTabs: true, endOfLine: "crlf" }),
  ),
  "arrow functions": eachFile(withArrows),
  "one line, with other names": eachFile(
    (text) => transformSync(text, { loader: "ts", format: "esm", minify: true }).code,
  ),
  "imports without .ts": eachFile((text) => text.replaceAll(/(from ["']\.\/[\w/-]+)\.ts/g, "$1")),
  "export * in index.ts": eachFile((text) => text.replaceAll(/^export \{[^}]*\} from "\.\//gm, 'export * from "./')),
  "all code moved to other files": eachFile(moveToOtherFile),
  "stubs call a helper in another file": eachFile(callStubsThroughHelper),
  "comments, strings and locals that mention the stub": eachFile(mentionStubs),
} satisfies Record<string, Style>

/** Applies several styles in order. */
export function combineStyles(...names: readonly (keyof typeof styles)[]): Style {
  return async (files) => {
    for (const name of names) files = await styles[name](files)
    return files
  }
}
