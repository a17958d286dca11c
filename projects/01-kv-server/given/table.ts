/**
 * Provided: an immutable hash table of strings, in which any string can be a key. No function modifies a table. Those
 * that make a change return a new one, which shares almost all of its memory with the old one.
 */

/** Returns the key's value, or `undefined` if the table doesn't have the key. */
export function read(table: Table, key: string): string | undefined {
  const { bucket } = locate(table, key)
  const [, value] = bucket.find(([each]) => each === key) ?? []
  return value
}

/** Returns a table in which the key has this value. */
export function write(table: Table, key: string, value: string): Table {
  return updateBucket(table, key, (bucket) => {
    const at = bucket.findIndex(([each]) => each === key)
    return at === -1 ? [...bucket, [key, value]] : bucket.with(at, [key, value])
  })
}

/** Returns a table without the key, whether or not it was there. */
export function remove(table: Table, key: string): Table {
  return updateBucket(table, key, (bucket) => bucket.filter(([each]) => each !== key))
}

/** Returns a new array with all keys, which are not sorted. */
export function keysOf(table: Table): string[] {
  return table.flat(2).map(([key]) => key)
}

/** Copies the keys and values into an ordinary object, which is easier to read: `console.log(toObject(state))`. */
export function toObject(table: Table): Record<string, string> {
  return Object.fromEntries(table.flat(2))
}

// ---- You can stop reading here. ----

/**
 * 64 rows of 64 buckets, as plain JSON. A write copies one bucket, its row and the list of rows. Project 11's snapshots
 * hold tables as they are, so the size and the hash function are part of a file format, and must not change.
 */
export type Table = readonly (readonly Bucket[])[]

/** A list of key-value pairs. Copying an array is much faster than copying an object with the same number of keys. */
type Bucket = readonly (readonly [key: string, value: string])[]

const size = 64

export const emptyTable: Table = Array.from({ length: size }, () => Array.from({ length: size }, () => []))

/** Whether a value has a table's rows and buckets. What is in the buckets is not checked. */
export function isTable(value: unknown): value is Table {
  return hasFullSize(value) && value.every((row) => hasFullSize(row) && row.every(Array.isArray))
}

const hasFullSize = (value: unknown): value is readonly unknown[] => Array.isArray(value) && value.length === size

function updateBucket(table: Table, key: string, edit: (bucket: Bucket) => Bucket): Table {
  const { rowIndex, row, bucketIndex, bucket } = locate(table, key)
  return table.with(rowIndex, row.with(bucketIndex, edit(bucket)))
}

/**
 * Finds a key's row, and its bucket in that row. The two indexes come from different bits of the key's hash.
 * @throws TypeError if `table` is something else, which would otherwise look as if it had no keys
 */
function locate(table: Table, key: string) {
  const hash = hashOf(key)
  const rowIndex = (hash >>> 6) & (size - 1)
  const bucketIndex = (hash ^ (hash >>> 16)) & (size - 1)

  const row = hasFullSize(table) ? table[rowIndex] : undefined
  const bucket = row?.[bucketIndex]
  if (!row || !bucket) {
    throw new TypeError("the first argument must be a table: `emptyTable`, or a result of `write` or `remove`")
  }

  return { rowIndex, row, bucketIndex, bucket }
}

const fnvOffsetBasis = 0x811c9dc5
const fnvPrime = 0x01000193

/** The 32-bit FNV-1a hash. */
function hashOf(key: string): number {
  let hash = fnvOffsetBasis
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), fnvPrime)
  return hash
}
