/** Finds an unmatched bracket. A compiler notices it only much later, but the indentation shows where it is. */

interface Token {
  readonly text: string
  readonly line: number
  /** The indentation of the token's line. */
  readonly indent: number
  readonly beginsLine: boolean
}

export interface Unmatched {
  readonly line: number
  readonly advice: string
}

const closers: Readonly<Record<string, string>> = { "{": "}", "${": "}", "(": ")", "[": "]" }
const isOpener = ({ text }: Token): boolean => Object.hasOwn(closers, text)
const isCloser = ({ text }: Token): boolean => ["}", ")", "]"].includes(text)

/** @returns `undefined` if there are as many closing brackets as opening ones */
export async function findUnmatched(text: string): Promise<Unmatched | undefined> {
  const tokens = await tokensOf(text)
  const missingClosers = tokens.filter(isOpener).length - tokens.filter(isCloser).length
  if (missingClosers === 0) return undefined

  const open: Token[] = []
  let suspect: Token | undefined
  for (const token of tokens) {
    const innermost = open.at(-1)
    const looksExtra = isCloser(token) && (!innermost || (token.beginsLine && token.indent > innermost.indent))
    if (missingClosers < 0 && looksExtra) {
      return { line: token.line, advice: `the ${token.text} in this line seems to close nothing` }
    }

    if (innermost && isOutside(token, innermost)) suspect ??= innermost
    if (isOpener(token)) open.push(token)
    if (isCloser(token)) open.pop()
    if (open.length === 0) suspect = undefined // all is closed so far, so that was only an unusual layout
  }

  suspect ??= open.at(-1)
  if (!suspect) return undefined
  return {
    line: suspect.line,
    advice: `the ${suspect.text} in this line seems to lack its ${closers[suspect.text] ?? ""}`,
  }
}

/** Whether a token looks as if the bracket had been closed before it. */
function isOutside(token: Token, opener: Token): boolean {
  if (!isCloser(token)) return token.beginsLine && token.indent <= opener.indent
  return token.text !== closers[opener.text] || (token.beginsLine && token.indent < opener.indent)
}

/** Empty if the text has another mistake, such as a string that does not end. */
async function tokensOf(text: string): Promise<readonly Token[]> {
  const { tokenizer } = await import("acorn")
  const indents = text.split("\n").map((line) => line.search(/\S/))

  try {
    return [...tokenizer(text, { ecmaVersion: "latest", locations: true })].map(({ type, loc }) => {
      const { line = 1, column } = loc?.start ?? {}
      const indent = indents[line - 1] ?? 0
      return { text: type.label, line, indent, beginsLine: column === indent }
    })
  } catch {
    return []
  }
}
