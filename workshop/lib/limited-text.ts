/** Limits the size of a text from outside: a scene's file, a link, or a page's request. */

/** A scene with the most actions, and without notes, takes about 50 kB. */
export const maxInputBytes = 2_000_000

export class TooLarge extends Error {
  constructor(input: string) {
    super(`${input} is too large: expected at most ${maxInputBytes / 1_000_000} MB. Use a shorter one`)
  }
}

/**
 * Reads a stream as UTF-8.
 * @param input  what the stream is, for the error message
 * @throws TooLarge as soon as the limit is exceeded
 */
export async function readLimitedText(chunks: AsyncIterable<Uint8Array>, input: string): Promise<string> {
  const decoder = new TextDecoder()
  let text = ""
  let bytes = 0

  for await (const chunk of chunks) {
    bytes += chunk.length
    if (bytes > maxInputBytes) throw new TooLarge(input)
    text += decoder.decode(chunk, { stream: true })
  }
  return text + decoder.decode()
}
