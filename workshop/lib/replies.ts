/** Finds the replies in a server's output without parsing them, so that tests need no RESP decoder of a student's. */

/** Returns the end position of the reply that starts at `from`, or null if the reply is incomplete. */
export function replyEnd(text: string, from: number): number | null {
  const lineEnd = text.indexOf("\r\n", from)
  if (lineEnd === -1) return null
  const length = Number(text.slice(from + 1, lineEnd))
  if (text[from] === "$" && length >= 0) {
    const end = lineEnd + 2 + length + 2
    return end <= text.length ? end : null
  }
  let end: number | null = lineEnd + 2
  if (text[from] === "*") for (let i = 0; i < length && end !== null; i++) end = replyEnd(text, end)
  return end
}

/** Splits a server's output into replies. An incomplete one at the end is left out. */
export function repliesIn(text: string): readonly string[] {
  const replies: string[] = []
  let at = 0
  for (let end = replyEnd(text, at); end !== null; end = replyEnd(text, at)) {
    replies.push(text.slice(at, end))
    at = end
  }
  return replies
}
