/**
 * Given. Measures a store, whatever its structure. A state never changes, and a new state shares most of its parts with the
 * one before. So the result for each part is remembered, and measuring after a write costs about as much as the write.
 */

/** Returns the length of a value as JSON, in characters. */
export const sizeOf = measure(
  (value) => JSON.stringify(value).length,
  (parts) => Math.max(2, parts + 1), // brackets, and a comma or a colon between the parts
)

const stringsIn = measure(
  (value) => (typeof value === "string" ? 1 : 0),
  () => 0,
)

/** Returns the number of keys in a store. Each key and each value is one string. */
export function keysIn(store: unknown): number {
  return Math.floor(stringsIn(store) / 2)
}

/**
 * Returns a function that adds up a number for each part of a JSON value. The names in an object count as strings.
 * @param ofPlain      the number for a string, a number, a boolean or null
 * @param ofContainer  what an array or an object with that many parts adds
 */
function measure(
  ofPlain: (value: unknown) => number,
  ofContainer: (parts: number) => number,
): (value: unknown) => number {
  const known = new WeakMap<object, number>()
  const total = (value: unknown): number => {
    if (typeof value !== "object" || value === null) return ofPlain(value)
    const before = known.get(value)
    if (before !== undefined) return before
    const parts: readonly unknown[] = Array.isArray(value) ? value : Object.entries(value).flat()
    let sum = ofContainer(parts.length)
    for (const part of parts) sum += total(part)
    known.set(value, sum)
    return sum
  }
  return total
}
