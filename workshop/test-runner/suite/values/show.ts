/** Formats values for failure messages. */
import type { InspectOptions } from "node:util"
import { inspect, types } from "#host/values"
import { withoutOurFrames } from "../../../lib/text/stack.ts"
import { withoutBuckets } from "./tables.ts"

const options = { depth: 8, breakLength: 100, maxArrayLength: 40, maxStringLength: 200, sorted: true }
const maxCharacters = 1200

/** Formats a value as source code, on one line if it fits. */
export const show = (value: unknown): string => format(value, options)

export const showOnOneLine = (value: unknown): string => formatOnOneLine(value, options)

/** Like `showOnOneLine`, for a value whose fields matter more than the text in them. */
export const showWithShortStrings = (value: unknown): string =>
  formatOnOneLine(value, { ...options, maxStringLength: 40 })

/** Like `showWithShortStrings`, but an object within an object within the value is only named. */
export const showOutline = (value: unknown): string =>
  formatOnOneLine(value, { ...options, maxStringLength: 40, maxArrayLength: 5, depth: 1 })

const formatOnOneLine = (value: unknown, how: InspectOptions): string =>
  format(value, { ...how, compact: true, breakLength: Infinity }).replaceAll(/\s*\n\s*/g, " ")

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
 * numbers. Project 1's table prints as its keys and values.
 */
function withText(value: unknown, depth: number): unknown {
  if (types.isUint8Array(value)) {
    const text = formatBytes(value.subarray(0, options.maxStringLength))
    const more = value.length - options.maxStringLength
    const rest = more > 0 ? `... ${more} more` : ""
    return new Verbatim(text + rest)
  }

  if (depth === 0 || typeof value !== "object" || value === null) return value

  const contents = withoutBuckets(value)
  if (contents !== value) return new Verbatim(`Table ${showOnOneLine(withText(contents, depth))}`)

  if (Array.isArray(value)) return value.map((item: unknown) => withText(item, depth - 1))
  if (Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withText(item, depth - 1)]))
}

/** Formats bytes as a string in which each character is one byte. */
export function formatBytes(bytes: Uint8Array): string {
  const characters = Array.from(bytes, (byte) => String.fromCharCode(byte))
  return `bytes ${JSON.stringify(characters.join(""))}`
}
