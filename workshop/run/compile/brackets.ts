/** A compiler notices a missing bracket only much later. The indentation shows where the author meant one to be. */

interface Token {
  readonly text: string
  readonly line: number
  /** That of its line. */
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
  const missing = tokens.filter(isOpener).length - tokens.filter(isCloser).length
  if (missing === 0) return undefined
  const open: Token[] = []
  let suspect: Token | undefined
  for (const token of tokens) {
    const last = open.at(-1)
    if (missing < 0 && isCloser(token) && (!last || (token.beginsLine && token.indent > last.indent))) {
      return { line: token.line, advice: `the ${token.text} in this line seems to close nothing` }
    }
    if (last && isOutside(token, last)) suspect ??= last
    if (isOpener(token)) open.push(token)
    if (isCloser(token)) open.pop()
    if (open.length === 0) suspect = undefined // all is closed so far, so that was only an unusual layout
  }
  suspect ??= open.at(-1)
  return (
    suspect && {
      line: suspect.line,
      advice: `the ${suspect.text} in this line seems to lack its ${closers[suspect.text] ?? ""}`,
    }
  )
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
