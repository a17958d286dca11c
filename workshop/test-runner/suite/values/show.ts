/** Formats values for failure messages. */
import type { InspectOptions } from "node:util"
import { inspect, types } from "#host/values"
import { withoutOurFrames } from "../../../lib/text/stack.ts"

const options = { depth: 8, breakLength: 100, maxArrayLength: 40, maxStringLength: 200, sorted: true }
const maxCharacters = 1200

/** Formats a value as source code, on one line if it fits. */
export const show = (value: unknown): string => format(value, options)

export const showOnOneLine = (value: unknown): string =>
  format(value, { ...options, compact: true, breakLength: Infinity }).replaceAll(/\s*\n\s*/g, " ")

function format(value: unknown, how: InspectOptions): string {
  const text = withoutOurFrames(inspect(withText(value, options.depth), how))
  return text.length > maxCharacters ? text.slice(0, maxCharacters) + " …" : text
}

/** A text that is shown as it is, without quotes. */
class Verbatim {
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  [inspect.custom](): string {
    return this.#text
  }
}

/**
 * Returns a copy of a value in which byte arrays print as text: `bytes "$2\r\nhi\r\n"` is more readable than a list of
 * numbers.
 */
function withText(value: unknown, depth: number): unknown {
  if (types.isUint8Array(value)) {
    const text = formatBytes(value.subarray(0, options.maxStringLength))
    const more = value.length - options.maxStringLength
    const rest = more > 0 ? `... ${more} more` : ""
    return new Verbatim(text + rest)
  }

  if (depth === 0 || typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return withoutEmptyRuns(value).map((item) => withText(item, depth - 1))
  if (Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withText(item, depth - 1)]))
}

/** Formats bytes as a string in which each character is one byte. */
export function formatBytes(bytes: Uint8Array): string {
  const characters = Array.from(bytes, (byte) => String.fromCharCode(byte))
  return `bytes ${JSON.stringify(characters.join(""))}`
}

const isEmptyArray = (item: unknown): boolean => Array.isArray(item) && item.length === 0

/** A run of empty arrays is abridged if it has at least this many. */
const minRunLength = 4

/**
 * Replaces each run of arrays that are empty, or hold only empty arrays, by a text such as `<60 empty>`. Most buckets
 * of project 1's store are empty, and they would hide the few that are not.
 */
function withoutEmptyRuns(items: readonly unknown[]): readonly unknown[] {
  const isEmpty = (item: unknown): boolean => Array.isArray(item) && item.every(isEmptyArray)
  if (!items.some(isEmpty)) return items

  const abridged: unknown[] = []
  let at = 0
  while (at < items.length) {
    let length = 0
    while (isEmpty(items[at + length])) length++

    const isRun = length >= minRunLength
    abridged.push(isRun ? new Verbatim(`<${length} empty>`) : items[at])
    at += isRun ? length : 1
  }
  return abridged
}
