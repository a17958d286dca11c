/** Provided. Turns entries into JSON and bytes, with as little copying as possible. */

import type { Entry } from "../../03-planning/contract.ts"

const textCache = new WeakMap<Entry, string>()

/**
 * Returns an entry as JSON. The result is cached, because an entry never changes and is both written to disk and sent
 * to every follower.
 */
export function entryText(entry: Entry): string {
  const known = textCache.get(entry)
  if (known !== undefined) return known

  const text = JSON.stringify(entry)
  textCache.set(entry, text)
  return text
}

/** Caches the JSON text that an entry was parsed from. */
export function noteText(entry: Entry, text: string | undefined): void {
  if (text !== undefined) textCache.set(entry, text)
}

/**
 * Encodes the strings into one buffer, in order. Joining them first would make an extra copy of a long string.
 * @param before  how many bytes to reserve at the start
 */
export function bytesOf(texts: readonly string[], before = 0): Buffer {
  const length = texts.reduce((sum, text) => sum + Buffer.byteLength(text), before)
  const bytes = Buffer.alloc(length)

  let offset = before
  for (const text of texts) offset += bytes.write(text, offset)
  return bytes
}
