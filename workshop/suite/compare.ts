/**
 * The two comparisons behind `same` and `matches`. Neither cares about prototypes, the order of keys, or keys whose
 * value is undefined.
 */
import { isDeepStrictEqual, types } from "node:util"
import { showOnOneLine } from "./show.ts"

/** A part of a pattern that allows no additional fields. */
class Exact {
  readonly value: unknown
  constructor(value: unknown) {
    this.value = value
  }
}

/** Marks a part of a pattern that must be equal, as with `same`. */
export const exactly = (value: unknown): unknown => new Exact(value)

/** The contracts' records. Their keys are data, so an additional key is a difference, even in a pattern. */
const records = new Set(["nextIndex", "matchIndex", "leaders", "sessions"])

/** The contracts' fields that hold an application's data, which must be equal even in a pattern. */
const payloads = new Set(["command", "store"])

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

const hasNoFields = (value: object): boolean => types.isMap(value) || types.isSet(value) || types.isDate(value)

/** Avoids inherited values: a record with no key `constructor` still has such a property. */
const own = (value: object, key: string): unknown => (Object.hasOwn(value, key) ? Reflect.get(value, key) : undefined)

const hasOtherKeys = (got: object, expected: object): boolean =>
  Object.keys(got).some((key) => own(expected, key) === undefined && own(got, key) !== undefined)

/**
 * Compares anything but two objects with fields, for which it returns undefined.
 * @param each  compares two items of arrays
 */
function compareWhole(got: unknown, expected: unknown, each: (got: unknown, expected: unknown) => boolean) {
  if (got === expected || Object.is(got, expected)) return true
  if (!isObject(got) || !isObject(expected)) return false
  if (Array.isArray(got) && Array.isArray(expected)) {
    return got.length === expected.length && expected.findIndex((item, i) => !each(got[i], item)) === -1
  }
  if (Array.isArray(got) || Array.isArray(expected)) return false
  if (types.isUint8Array(got) && types.isUint8Array(expected)) return Buffer.compare(got, expected) === 0
  if (types.isUint8Array(got) || types.isUint8Array(expected)) return false
  return hasNoFields(got) || hasNoFields(expected) ? isDeepStrictEqual(got, expected) : undefined
}

export function isEqual(got: unknown, expected: unknown): boolean {
  const whole = compareWhole(got, expected, isEqual)
  if (whole !== undefined || !isObject(got) || !isObject(expected)) return whole === true
  if (hasOtherKeys(got, expected)) return false
  return Object.keys(expected).every((key) => isEqual(own(got, key), own(expected, key)))
}

/**
 * Whether `got` has all the data in `pattern`.
 * @param field  the name of the field that holds them
 */
export function isMatch(got: unknown, pattern: unknown, field = ""): boolean {
  if (pattern instanceof Exact) return isEqual(got, pattern.value)
  if (payloads.has(field)) return isEqual(got, pattern)
  const whole = compareWhole(got, pattern, isMatch)
  if (whole !== undefined || !isObject(got) || !isObject(pattern)) return whole === true
  const isRecord = records.has(field)
  if (isRecord && hasOtherKeys(got, pattern)) return false
  return Object.keys(pattern).every((key) => isMatch(Reflect.get(got, key), own(pattern, key), isRecord ? "" : key))
}

/**
 * The keys that lead to the first place where two values differ.
 * @param field  as in `isMatch`
 */
export function firstDifference(got: unknown, wanted: unknown, isPattern: boolean, field = ""): readonly string[] {
  if (wanted instanceof Exact) return firstDifference(got, wanted.value, false)
  if (!isObject(got) || !isObject(wanted) || Array.isArray(got) !== Array.isArray(wanted)) return []
  if ([got, wanted].some((each) => hasNoFields(each) || types.isUint8Array(each))) return []
  const isLoose = isPattern && !payloads.has(field)
  const isRecord = records.has(field)
  const allowsMore = isLoose && !isRecord && !Array.isArray(wanted)
  for (const key of new Set([...Object.keys(wanted), ...(allowsMore ? [] : Object.keys(got))])) {
    const part: unknown = allowsMore ? Reflect.get(got, key) : own(got, key)
    const expected = own(wanted, key)
    const name = isRecord ? "" : key
    if (Array.isArray(wanted) && key in wanted !== key in got) return [key]
    if (isLoose ? !isMatch(part, expected, name) : !isEqual(part, expected)) {
      return [key, ...firstDifference(part, expected, isLoose, name)]
    }
  }
  return []
}

/** Whether a part of the pattern is `{}`, which every object would match. */
function hasEmptyPart(pattern: unknown, field = ""): boolean {
  if (!isObject(pattern) || pattern instanceof Exact || payloads.has(field)) return false
  if (Array.isArray(pattern)) return pattern.some((item) => hasEmptyPart(item))
  if (types.isUint8Array(pattern) || hasNoFields(pattern)) return false
  const keys = Object.keys(pattern)
  return keys.length === 0 ? !records.has(field) : keys.some((key) => hasEmptyPart(own(pattern, key), key))
}

/** Throws an ordinary error, which is reported as a bug in the suite. */
export function refuseEmpty(pattern: unknown): void {
  if (!hasEmptyPart(pattern)) return
  const text = showOnOneLine(unmarked(pattern))
  throw new Error(`{} in a pattern matches every object; use \`same\` or \`exactly\`: ${text}`)
}

/** A pattern as plain data. */
export function unmarked(pattern: unknown): unknown {
  if (pattern instanceof Exact) return pattern.value
  if (Array.isArray(pattern)) return pattern.map(unmarked)
  if (!isObject(pattern) || Object.getPrototypeOf(pattern) !== Object.prototype) return pattern
  return Object.fromEntries(Object.entries(pattern).map(([key, part]) => [key, unmarked(part)]))
}
