/**
 * The two comparisons behind `assertEqual` and `assertMatches`. Neither cares about prototypes, the order of keys, or
 * keys whose value is undefined.
 */
import { haveSameBytes, isDeepStrictEqual, types } from "#host/values"
import { showOnOneLine } from "./show.ts"

/** A part of a pattern that allows no additional fields. */
class Exact {
  readonly value: unknown
  constructor(value: unknown) {
    this.value = value
  }
}

/** Marks a part of a pattern that must be equal, as with `assertEqual`. */
export const exactly = (value: unknown): unknown => new Exact(value)

/** The names of the fields in which even a pattern allows nothing additional. */
interface StrictFields {
  /** Fields that are used as maps, such as `nextIndex`. Their keys are data, so an additional key is a difference. */
  readonly records: ReadonlySet<string>
  /** Fields that hold an application's data, such as `command`. They must be exactly equal. */
  readonly payloads: ReadonlySet<string>
}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Whether this is a map, a set or a date, whose contents are not stored in properties. */
const hasNoFields = (value: object): boolean => types.isMap(value) || types.isSet(value) || types.isDate(value)

/** Reads a property, but not an inherited one. Otherwise every record would seem to have the key `constructor`. */
const ownValue = (value: object, key: string): unknown =>
  Object.hasOwn(value, key) ? Reflect.get(value, key) : undefined

const hasOtherKeys = (got: object, expected: object): boolean =>
  Object.keys(got).some((key) => ownValue(expected, key) === undefined && ownValue(got, key) !== undefined)

/** Compares arrays, bytes, maps, sets and dates. Returns undefined for two ordinary objects. */
function compareCollections(
  got: object,
  expected: object,
  compareItems: (got: unknown, expected: unknown) => boolean,
): boolean | undefined {
  if (Array.isArray(got) && Array.isArray(expected)) {
    // Unlike `every`, `findIndex` also visits the holes in an array.
    return got.length === expected.length && expected.findIndex((item, i) => !compareItems(got[i], item)) === -1
  }
  if (Array.isArray(got) || Array.isArray(expected)) return false

  if (types.isUint8Array(got) && types.isUint8Array(expected)) return haveSameBytes(got, expected)
  if (types.isUint8Array(got) || types.isUint8Array(expected)) return false

  return hasNoFields(got) || hasNoFields(expected) ? isDeepStrictEqual(got, expected) : undefined
}

/** Like `===`, except that NaN equals itself. */
const isIdentical = (a: unknown, b: unknown): boolean => a === b || Object.is(a, b)

export function isEqual(got: unknown, expected: unknown): boolean {
  if (isIdentical(got, expected)) return true
  if (!isObject(got) || !isObject(expected)) return false

  const asCollections = compareCollections(got, expected, isEqual)
  if (asCollections !== undefined) return asCollections

  if (hasOtherKeys(got, expected)) return false
  return Object.keys(expected).every((key) => isEqual(ownValue(got, key), ownValue(expected, key)))
}

/**
 * Whether `got` has all the data in `pattern`.
 * @param field  the name of the field in which `got` and `pattern` were found; empty at the top level
 */
export function isMatch(got: unknown, pattern: unknown, strict: StrictFields, field = ""): boolean {
  if (pattern instanceof Exact) return isEqual(got, pattern.value)
  if (strict.payloads.has(field)) return isEqual(got, pattern)
  if (isIdentical(got, pattern)) return true
  if (!isObject(got) || !isObject(pattern)) return false

  const asCollections = compareCollections(got, pattern, (item, wanted) => isMatch(item, wanted, strict))
  if (asCollections !== undefined) return asCollections

  const isRecord = strict.records.has(field)
  if (isRecord && hasOtherKeys(got, pattern)) return false
  return Object.keys(pattern).every((key) =>
    isMatch(Reflect.get(got, key), ownValue(pattern, key), strict, isRecord ? "" : key),
  )
}

/**
 * Returns the path to the first difference between two values, such as `["log", "entries", "3"]`.
 * @param strict  given if `wanted` is a pattern. Without it, the values must be equal
 * @param field  as in `isMatch`
 */
export function firstDifference(got: unknown, wanted: unknown, strict?: StrictFields, field = ""): readonly string[] {
  if (wanted instanceof Exact) return firstDifference(got, wanted.value)
  if (strict?.payloads.has(field)) return firstDifference(got, wanted)
  if (!isObject(got) || !isObject(wanted) || Array.isArray(got) !== Array.isArray(wanted)) return []
  if ([got, wanted].some((value) => hasNoFields(value) || types.isUint8Array(value))) return []

  const isRecord = strict?.records.has(field) === true
  const allowsMore = strict !== undefined && !isRecord && !Array.isArray(wanted)
  const keys = allowsMore ? Object.keys(wanted) : new Set([...Object.keys(wanted), ...Object.keys(got)])

  for (const key of keys) {
    const isInBoth = key in wanted && key in got
    if (Array.isArray(wanted) && !isInBoth) return [key]

    const part: unknown = allowsMore ? Reflect.get(got, key) : ownValue(got, key)
    const expected = ownValue(wanted, key)
    const name = isRecord ? "" : key
    const agrees = strict ? isMatch(part, expected, strict, name) : isEqual(part, expected)
    if (!agrees) return [key, ...firstDifference(part, expected, strict, name)]
  }

  return []
}

/** Whether a part of the pattern is `{}`, which every object would match. */
function hasEmptyPart(pattern: unknown, strict: StrictFields, field = ""): boolean {
  if (!isObject(pattern) || pattern instanceof Exact || strict.payloads.has(field)) return false
  if (Array.isArray(pattern)) return pattern.some((item) => hasEmptyPart(item, strict))
  if (types.isUint8Array(pattern) || hasNoFields(pattern)) return false

  const keys = Object.keys(pattern)
  if (keys.length === 0) return !strict.records.has(field)
  return keys.some((key) => hasEmptyPart(ownValue(pattern, key), strict, key))
}

/** If a pattern contains `{}`, throws an ordinary error, which is reported as a bug in the suite. */
export function rejectEmptyPattern(pattern: unknown, strict: StrictFields): void {
  if (!hasEmptyPart(pattern, strict)) return

  const text = showOnOneLine(withoutExactWrappers(pattern))
  throw new Error(`{} in a pattern matches every object; use \`same\` or \`exactly\`: ${text}`)
}

/** Returns a pattern as plain data, with each `exactly(value)` replaced by the value. */
export function withoutExactWrappers(pattern: unknown): unknown {
  if (pattern instanceof Exact) return pattern.value
  if (Array.isArray(pattern)) return pattern.map(withoutExactWrappers)
  if (!isObject(pattern) || Object.getPrototypeOf(pattern) !== Object.prototype) return pattern
  return Object.fromEntries(Object.entries(pattern).map(([key, part]) => [key, withoutExactWrappers(part)]))
}
