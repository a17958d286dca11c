/** Finds an unmatched bracket or backtick. A compiler notices it only much later, but the layout shows where it is. */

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
 * Finds the line with a missing or an extra bracket or backtick.
 * @returns `undefined` if none looks suspicious
 */
export async function findUnmatched(text: string): Promise<UnmatchedBracket | undefined> {
  const { tokens, isComplete } = await tokensOf(text)
  return findOpenBacktick(text, tokens) ?? (isComplete ? findUnmatchedBracket(tokens) : undefined)
}

/**
 * After an open backtick, code is taken for text and text for code. So the lines are counted as they stand, and the
 * tokens only confirm that the line's backtick is not in a string or a comment.
 */
function findOpenBacktick(text: string, tokens: readonly Token[]): UnmatchedBracket | undefined {
  const hasOddBackticks = (code: string): boolean => !/^\s*(\/\/|\/?\*)/.test(code) && code.split("`").length % 2 === 0
  const [line, ...others] = text.split("\n").flatMap((code, i) => (hasOddBackticks(code) ? i + 1 : []))

  const isCode = tokens.some((token) => token.text === "`" && token.line === line)
  if (line === undefined || others.length > 0 || !isCode) return undefined
  return { line, advice: "the ` in this line lacks its closing `" }
}

function findUnmatchedBracket(tokens: readonly Token[]): UnmatchedBracket | undefined {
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

/** Splits the text into tokens, as far as that is possible. It is not if a string does not end, for example. */
async function tokensOf(text: string): Promise<{ readonly tokens: readonly Token[]; readonly isComplete: boolean }> {
  const { LimitedParser } = await import("../../lib/limited-parser.ts")
  const indents = text.split("\n").map((line) => line.search(/\S/))
  const tokens: Token[] = []

  try {
    for (const { type, loc } of LimitedParser.tokenizer(text, { ecmaVersion: "latest", locations: true })) {
      const { line = 1, column } = loc?.start ?? {}
      const indent = indents[line - 1] ?? 0
      tokens.push({ text: type.label, line, indent, beginsLine: column === indent })
    }
    return { tokens, isComplete: true }
  } catch {
    return { tokens, isComplete: false }
  }
}
