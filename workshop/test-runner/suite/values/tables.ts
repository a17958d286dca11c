/**
 * Lets a failure show project 1's table as keys and values, and not as its 4,096 buckets. This file doesn't import
 * `given/table.ts`, because the command must still run after a student has experimented with that.
 */

/** A table has this many rows, and each row this many buckets. */
const size = 64

const hasFullSize = (value: unknown): value is readonly unknown[] => Array.isArray(value) && value.length === size

const isPair = (item: unknown): item is readonly [string, unknown] => Array.isArray(item) && item.length === 2

/** Returns the keys and values of a table as an object, and any other value as it is. */
export function withoutBuckets(value: unknown): unknown {
  if (!hasFullSize(value) || !value.every(hasFullSize)) return value

  const items = value.flat(2)
  return items.every(isPair) ? Object.fromEntries(items) : value
}
