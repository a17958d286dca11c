/** Formats values for failure messages. */
import { inspect, types } from "node:util"
import { withoutOurFrames } from "../lib/text/stack.ts"

const options = { depth: 8, breakLength: 100, maxArrayLength: 40, maxStringLength: 200, sorted: true }
const maxCharacters = 1200

/** Formats a value as source code, on one line if it fits. */
export function show(value: unknown): string {
  const text = withoutOurFrames(inspect(withText(value, options.depth), options))
  return text.length > maxCharacters ? text.slice(0, maxCharacters) + " …" : text
}

export const showOnOneLine = (value: unknown): string => show(value).replaceAll(/\s*\n\s*/g, " ")

/**
 * Returns a copy of a value in which byte arrays print as text: `bytes "$2\r\nhi\r\n"` is more readable than a list of
 * numbers.
 */
function withText(value: unknown, depth: number): unknown {
  if (types.isUint8Array(value)) {
    const text = JSON.stringify(Buffer.from(value.subarray(0, options.maxStringLength)).toString("latin1"))
    const more = value.length - options.maxStringLength
    const rest = more > 0 ? `... ${more} more` : ""
    return { [inspect.custom]: () => `bytes ${text}${rest}` }
  }

  if (depth === 0 || typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map((item) => withText(item, depth - 1))
  if (Object.getPrototypeOf(value) !== Object.prototype) return value
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withText(item, depth - 1)]))
}
