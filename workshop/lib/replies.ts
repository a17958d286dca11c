/**
 * Finds the replies in a server's output without parsing them, so that tests do not depend on a student's decoder for
 * RESP, Redis's protocol.
 */

const crlf = "\r\n"

/** Returns the end position of the reply that starts at `from`, or null if the reply is incomplete. */
export function replyEnd(text: string, from: number): number | null {
  const lineEnd = text.indexOf(crlf, from)
  if (lineEnd === -1) return null

  const bodyStart = lineEnd + crlf.length
  const length = Number(text.slice(from + 1, lineEnd))

  const isBulkString = text[from] === "$" && length >= 0
  if (isBulkString) {
    const end = bodyStart + length + crlf.length
    return end <= text.length ? end : null
  }

  const isArray = text[from] === "*"
  if (!isArray) return bodyStart

  let end: number | null = bodyStart
  for (let item = 0; item < length && end !== null; item++) end = replyEnd(text, end)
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
