/** Splits TypeScript into tokens. Unlike parsing, this is quick, and works on a file with most syntax errors. */
import { tokTypes, type TokenType } from "acorn"
import { LimitedParser } from "./limited-parser.ts"

/** Whether a file has an identifier with this name. Comments and strings do not count. */
export function hasIdentifier(text: string, name: string): boolean {
  return text.includes(name) && hasToken(text, [tokTypes.name], (value) => value === name)
}

/** Whether a file has a string literal that satisfies `matches`. */
export function hasString(text: string, matches: (value: string) => boolean): boolean {
  return hasToken(text, [tokTypes.string, tokTypes.template], matches)
}

/** The tokens of one of our own files, each on a line. */
export function withoutComments(text: string): string {
  const tokens = [...LimitedParser.tokenizer(text, { ecmaVersion: "latest" })]
  return tokens.map(({ start, end }) => text.slice(start, end)).join("\n")
}

/** Reads only as far as the first match. A file that cannot be split into tokens may have one, so it counts too. */
function hasToken(text: string, types: readonly TokenType[], matches: (value: string) => boolean): boolean {
  try {
    for (const token of LimitedParser.tokenizer(text, { ecmaVersion: "latest" })) {
      if (types.includes(token.type) && "value" in token && matches(String(token.value))) return true
    }
    return false
  } catch {
    return true
  }
}
