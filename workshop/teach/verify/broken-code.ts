/**
 * Finds the mistakes that make code fail whatever it was meant to do. A planted bug with such a mistake fails the tests
 * for the wrong reason, and so shows nothing about the suite. Type errors are allowed: they do not stop a run.
 */
import { parse } from "acorn"
import { transformSync, type TransformFailure } from "esbuild"
import { analyze } from "eslint-scope"
import { messageOf } from "../../lib/text/style.ts"

/**
 * Checks that a TypeScript file parses, and that each name in it is declared, imported or global.
 * @returns a clause such as "uses the undefined name `Eror`", or `undefined` if nothing is wrong
 */
export function describeBrokenCode(text: string): string | undefined {
  let names: readonly string[]
  try {
    names = undeclaredNamesIn(text)
  } catch (error) {
    return `does not parse: ${describeSyntaxError(error)}`
  }

  const name = names.find((used) => !(used in globalThis))
  return name === undefined ? undefined : `uses the undefined name \`${name}\``
}

/**
 * Returns the names that a file uses without declaring or importing them. TypeScript's own type checker would be too
 * slow for thousands of planted bugs.
 */
function undeclaredNamesIn(text: string): readonly string[] {
  const { code } = transformSync(text, { loader: "ts", target: "es2023", tsconfigRaw: {} })
  const program = parse(code, { ecmaVersion: "latest", sourceType: "module", ranges: true })

  // Both packages follow the ESTree standard, but each has its own types for it.
  const { globalScope } = analyze(program as Parameters<typeof analyze>[0], { ecmaVersion: 2022, sourceType: "module" })
  return globalScope?.through.map(({ identifier }) => identifier.name) ?? []
}

function describeSyntaxError(error: unknown): string {
  const [first] = (error as Partial<TransformFailure>).errors ?? []
  if (!first) return messageOf(error)

  const line = first.location?.lineText.trim()
  return line ? `${first.text}, in the line: ${line}` : first.text
}
