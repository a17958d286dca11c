/** Finds an unmatched bracket. A compiler notices it only much later, but the indentation shows where it is. */

interface Token {
  readonly text: string
  readonly line: number
  /** The indentation of the token's line. */
  readonly indent: number
  readonly beginsLine: boolean
}

interface UnmatchedBracket {
  readonly line: number
  readonly advice: string
}

const closers: Readonly<Record<string, string>> = { "{": "}", "${": "}", "(": ")", "[": "]" }
const isOpener = ({ text }: Token): boolean => Object.hasOwn(closers, text)
const isCloser = ({ text }: Token): boolean => ["}", ")", "]"].includes(text)

/**
 * Finds the line with a missing or an extra bracket.
 * @returns `undefined` if there are as many closing brackets as opening ones, if the text cannot be split into tokens,
 *   or if no bracket looks suspicious
 */
export async function findUnmatched(text: string): Promise<UnmatchedBracket | undefined> {
  const tokens = await tokensOf(text)
  const missingClosers = tokens.filter(isOpener).length - tokens.filter(isCloser).length
  if (missingClosers === 0) return undefined

  const open: Token[] = []
  let suspect: Token | undefined
  for (const token of tokens) {
    const innermost = open.at(-1)
    const looksExtra = isCloser(token) && (!innermost || (token.beginsLine && token.indent > innermost.indent))
    if (missingClosers < 0 && looksExtra) {
      return { line: token.line, advice: `by its indentation, the ${token.text} in this line closes nothing` }
    }

    if (innermost && isOutside(token, innermost)) suspect ??= innermost
    if (isOpener(token)) open.push(token)
    if (isCloser(token)) open.pop()
    // All brackets so far are closed, so the suspect only had an unusual layout.
    if (open.length === 0) suspect = undefined
  }

  suspect ??= open.at(-1)
  if (!suspect) return undefined
  return {
    line: suspect.line,
    advice: `by the indentation, the ${suspect.text} in this line lacks its ${closers[suspect.text] ?? ""}`,
  }
}

/**
 * Whether the layout suggests that `token` is outside the block that `opener` begins, although that bracket is still
 * open. This is so if the token begins a line that is not indented more than the opener's line. A closing bracket
 * counts only if it is of another kind, or is indented less.
 */
function isOutside(token: Token, opener: Token): boolean {
  if (!isCloser(token)) return token.beginsLine && token.indent <= opener.indent
  return token.text !== closers[opener.text] || (token.beginsLine && token.indent < opener.indent)
}

/**
 * Splits the text into tokens. Returns an empty list if that is impossible, for example because a string does not end.
 */
async function tokensOf(text: string): Promise<readonly Token[]> {
  const { LimitedParser } = await import("../../lib/limited-parser.ts")
  const indents = text.split("\n").map((line) => line.search(/\S/))

  try {
    return [...LimitedParser.tokenizer(text, { ecmaVersion: "latest", locations: true })].map(({ type, loc }) => {
      const { line = 1, column } = loc?.start ?? {}
      const indent = indents[line - 1] ?? 0
      return { text: type.label, line, indent, beginsLine: column === indent }
    })
  } catch {
    return []
  }
}
