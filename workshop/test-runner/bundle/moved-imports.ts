/** Helps an instructor whose private test imports a helper that an update has moved or renamed. */
import { basename, join, readText } from "#host/files"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { root } from "../../lib/root.ts"

const guide = 'An update can move or change our helpers: see "After an update" in the guide to private tests'

/** Adds advice to the bundler's message, if that is about a file or an export that does not exist. */
export function withAdviceOnMoves(problem: string): string {
  const path = /Could not resolve "(.*\b(?:tests|workshop|solutions)\/.*)"/.exec(problem)?.[1]
  const name = /No matching export in "(?:tests|workshop)\/.*" for import "(\w+)"/.exec(problem)?.[1]
  if (path === undefined && name === undefined) return problem

  const found = path === undefined ? filesThatExport(name ?? "") : filesNamedLike(path)
  const suggestion = found.length === 0 ? "" : `Did you mean ${found.map((file) => `"#${file}"`).join(" or ")}? `
  return `${problem}. ${suggestion}${guide}`
}

const helpers = (): readonly string[] => typeScriptFilesIn("tests").filter((file) => file.includes("/support/"))

/** The helpers with the same name, of the same suite or of all suites. */
function filesNamedLike(path: string): readonly string[] {
  const suite = /\btests\/[^/]+\//.exec(path)?.[0]
  if (suite === undefined) return []

  const named = helpers().filter((file) => basename(file) === basename(path))
  return named.filter((file) => file.startsWith(suite) || file.startsWith("tests/support/"))
}

function filesThatExport(name: string): readonly string[] {
  const declaration = new RegExp(`^export (const|class|function|async function) ${name}\\b`, "m")
  return helpers().filter((file) => declaration.test(readText(join(root, file))))
}
