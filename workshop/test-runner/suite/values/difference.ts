/**
 * Formats the expected and the actual value of a failed comparison, so that the first line of each text shows where the
 * two differ.
 */
import { inspect, types } from "#host/values"
import { firstDifference, withoutExactWrappers } from "./compare.ts"
import { formatBytes, showOnOneLine, showWithShortStrings } from "./show.ts"
import { withoutBuckets } from "./tables.ts"
import { strictFields } from "../../../course/contract-fields.ts"

/**
 * The longest texts that are shown unabridged, in characters. A `whole` value must fit in two lines of a report, and a
 * `part` of a value must fit in one line after its path. The whole value follows as `context`, unless nobody would read
 * that much.
 */
const room = { whole: 100, part: 60, context: 270 }

/** How many equal characters are shown before the first that differs. */
const context = 15

/** Nobody can count their way to a difference in a longer array. */
const maxItems = 20

// A longer path or excerpt is truncated to this many characters.
const maxPathLength = 40
const maxExcerptLength = 100

/**
 * Returns the texts for `wanted` and `got`. For long values, each text begins with the path to the first difference and
 * the value there, and may have the whole value in a second line.
 * @param isPattern  whether `got` may have more fields than `wanted`: see `assertMatches`
 */
export function describeDifference(
  got: unknown,
  wanted: unknown,
  isPattern: boolean,
): readonly [expected: string, got: string] {
  const wantedData = withoutExactWrappers(wanted)
  const expected = showOnOneLine(wantedData)
  const actual = showOnOneLine(got)
  if (Math.max(expected.length, actual.length) <= room.whole) return [expected, actual]
  if ([expected, actual].includes("[]")) return [describeItems(wantedData), describeItems(got)]

  // Descend towards the first difference, until both parts are short enough to show.
  let parts: readonly unknown[] = [wantedData, got]
  let path = ""
  let keys = firstDifference(got, wanted, isPattern ? strictFields : undefined)
  while (keys.length > 0) {
    // The path into project 1's table is a key, unless two tables differ only in the order within a bucket.
    const [wantedContents, gotContents] = parts.map(withoutBuckets)
    const keysInTable = gotContents === parts[1] ? [] : firstDifference(gotContents, wantedContents, undefined)
    if (keysInTable.length > 0) {
      parts = [wantedContents, gotContents]
      keys = keysInTable
    }

    const [key = "", ...rest] = keys
    const children = parts.map((part) => childOf(part, key))

    // "missing" does not say what is there instead, so the two parents are shown if they fit.
    if (children.includes(missing) && parts.every((part) => showOnOneLine(part).length <= room.whole)) break

    path += Array.isArray(parts[0]) ? `[${key}]` : `.${key}`
    parts = children
    keys = rest
    if (parts.every(isShort) && !parts.some(isLongArray)) break
  }

  const [expectedPart = "", actualPart = ""] = needExcerpts(parts) ? excerpts(parts) : parts.map(describePart)
  if (path === "") return [expectedPart, actualPart]

  const shownPath = path.length > maxPathLength ? `…${path.slice(-maxPathLength)}` : path.replace(/^\./, "")
  const showsWhole = Math.max(expected.length, actual.length) <= room.context
  const describe = (part: string, whole: string): string => `${shownPath}: ${part}${showsWhole ? `\nin ${whole}` : ""}`
  return [describe(expectedPart, expected), describe(actualPart, actual)]
}

/** Removes the whole value from a text of `describeDifference`, which leaves the path and what is there. */
export const withoutContext = (text: string): string => text.replaceAll(/\nin .*/g, "")

/** Beside an empty array, one item is enough to show what is wrong with a long one. */
function describeItems(value: unknown): string {
  const whole = showOnOneLine(value)
  if (!Array.isArray(value) || value.length <= 1 || whole.length <= room.whole) return whole
  return `${value.length} items, of which the first is ${describePart(value[0])}`
}

/** Stands for an item or a field that only the other value has. */
const missing = Symbol("missing")

const childOf = (value: unknown, key: string): unknown =>
  typeof value === "object" && value !== null && Object.hasOwn(value, key) ? Reflect.get(value, key) : missing

/** Shows all fields of a part. If that is long, only the strings in it are abridged. */
function describePart(part: unknown): string {
  if (part === missing) return "missing"

  const whole = showOnOneLine(part)
  return whole.length <= room.whole ? whole : showWithShortStrings(part)
}

const isShort = (part: unknown): boolean => part === missing || showOnOneLine(part).length <= room.part

const isLongArray = (part: unknown): boolean => Array.isArray(part) && part.length > maxItems

/** Whether two parts are long and of one kind, so that their difference may be anywhere in them. */
function needExcerpts(parts: readonly unknown[]): boolean {
  const kinds = new Set(parts.map((part) => Object.prototype.toString.call(part)))
  return kinds.size === 1 && parts.some((part) => showOnOneLine(part).length > room.whole)
}

/** Returns the part of each long string, buffer, map or the like that begins shortly before their first difference. */
function excerpts(parts: readonly unknown[]): readonly string[] {
  const texts = parts.map(formatInFull)
  const [one = "", other = ""] = texts
  let equal = 0
  while (equal < one.length && one[equal] === other[equal]) equal++

  const start = equal < 2 * context ? 0 : equal - context
  const before = start === 0 ? "" : `(${start} equal characters) …`
  const end = start + maxExcerptLength
  return texts.map((text) => before + text.slice(start, end) + (text.length > end ? "…" : ""))
}

function formatInFull(part: unknown): string {
  if (types.isUint8Array(part)) return formatBytes(part)
  const unlimited = { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity }
  return inspect(withoutBuckets(part), { ...unlimited, compact: true, sorted: true })
}
