import type { Applied, Command, RespValue } from "../../projects/01-kv-server/contract.ts"
import { array, bulk, dispatch, error, integer, ok } from "../../projects/01-kv-server/given/commands.ts"

/** A list of key-value pairs. Copying an array is much faster than copying an object with the same number of keys. */
type Bucket = readonly (readonly [key: string, value: string])[]

/**
 * All keys, in 64 rows of 64 buckets. States are immutable, so a write copies one bucket and one row instead of the
 * whole store.
 */
export type KvState = readonly (readonly Bucket[])[]

export const emptyState: KvState = Array.from({ length: 64 }, () => Array.from({ length: 64 }, () => []))

export function apply(state: KvState, command: Command): Applied<KvState> {
  return dispatch(state, command, {
    GET: (key) => bulk(read(state, key)),
    SET: (key, value) => ({ state: write(state, key, value), result: ok }),
    DEL: (...keys) => del(state, keys),
    EXISTS: (...keys) => integer(keys.filter((key) => read(state, key) !== undefined).length),
    INCR: (key) => increment(state, key, "1"),
    INCRBY: (key, by) => increment(state, key, by),
    CAS: (key, expected, value) =>
      read(state, key) === expected ? { state: write(state, key, value), result: integer(1) } : integer(0),
    KEYS: (pattern) => matchingKeys(state, pattern),
  })
}

function read(state: KvState, key: string): string | undefined {
  const [row, at] = placeOf(key)
  return state[row]?.[at]?.find(([each]) => each === key)?.[1]
}

function write(state: KvState, key: string, value: string): KvState {
  return change(state, key, (bucket) => put(bucket, key, value))
}

function put(bucket: Bucket, key: string, value: string): Bucket {
  const at = bucket.findIndex(([each]) => each === key)
  return at === -1 ? [...bucket, [key, value]] : bucket.with(at, [key, value])
}

function remove(state: KvState, key: string): KvState {
  return change(state, key, (bucket) => bucket.filter(([each]) => each !== key))
}

function change(state: KvState, key: string, edit: (bucket: Bucket) => Bucket): KvState {
  const [row, at] = placeOf(key)
  const buckets = state[row] ?? []
  return state.with(row, buckets.with(at, edit(buckets[at] ?? [])))
}

/** Derives the key's row and bucket from twelve bits of its FNV-1a hash. */
function placeOf(key: string): readonly [row: number, bucket: number] {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return [(hash >>> 6) & 63, (hash ^ (hash >>> 16)) & 63]
}

function del(state: KvState, keys: readonly string[]): Applied<KvState> {
  const gone = new Set(keys.filter((key) => read(state, key) !== undefined))
  return { state: [...gone].reduce(remove, state), result: integer(gone.size) }
}

function increment(state: KvState, key: string, by: string): Applied<KvState> | RespValue {
  const before = toInt64(read(state, key) ?? "0")
  const step = toInt64(by)
  if (before === null || step === null) return error("ERR value is not an integer or out of range")
  const after = before + step
  if (!isInt64(after)) return error("ERR increment or decrement would overflow")
  return { state: write(state, key, after.toString()), result: integer(after) }
}

/** Sorts the keys: replicas with the same keys must give the same reply, regardless of insertion order. */
function matchingKeys(state: KvState, pattern: string): RespValue {
  const all = state.flat(2).map(([key]) => key)
  const keys = all.filter((key) => matches(pattern, key))
  return array(keys.toSorted().map(bulk))
}

/**
 * Each `*` matches as little as possible; on a mismatch, the last `*` matches one more character. The running time is
 * therefore at most proportional to the product of the two lengths.
 */
function matches(pattern: string, key: string): boolean {
  let at = 0
  let star = -1
  let taken = 0
  for (let i = 0; i < key.length;) {
    if (pattern[at] === "*") {
      star = at++
      taken = i
    } else if (pattern[at] === "?" || pattern[at] === key[i]) {
      at++
      i++
    } else if (star >= 0) {
      at = star + 1
      i = ++taken
    } else {
      return false
    }
  }
  while (pattern[at] === "*") at++
  return at === pattern.length
}

/**
 * Parses a signed 64-bit integer. Returns `null` unless the text is in canonical form (no plus sign or leading zeros).
 */
function toInt64(text: string): bigint | null {
  if (!/^(0|-?[1-9]\d{0,18})$/.test(text)) return null
  const value = BigInt(text)
  return isInt64(value) ? value : null
}

function isInt64(value: bigint): boolean {
  return BigInt.asIntN(64, value) === value
}
