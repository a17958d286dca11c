// The key-value store as a pure state machine: `apply` takes a state and a command, and returns a new state and a
// reply.

import type { Applied, Command, RespValue } from "../../projects/01-kv-server/contract.ts"
import { array, bulk, dispatch, error, integer, ok } from "../../projects/01-kv-server/given/commands.ts"
import { emptyTable, keysOf, read, remove, write, type Table } from "../../projects/01-kv-server/given/table.ts"

export type KvState = Table

export const emptyState: KvState = emptyTable

/** Step 1, rules 1 to 5. */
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

function del(state: KvState, keys: readonly string[]): Applied<KvState> {
  const gone = new Set(keys.filter((key) => read(state, key) !== undefined))
  return { state: [...gone].reduce(remove, state), result: integer(gone.size) }
}

/** Step 1, rule 2. */
function increment(state: KvState, key: string, by: string): Applied<KvState> | RespValue {
  const before = toInt64(read(state, key) ?? "0")
  const step = toInt64(by)
  if (before === null || step === null) return error("ERR value is not an integer or out of range")

  const after = before + step
  // The check for overflow is optional (rule 32).
  if (!isInt64(after)) return error("ERR increment or decrement would overflow")
  return { state: write(state, key, after.toString()), result: integer(after) }
}

/** Sorts the keys: replicas with the same keys must give the same reply, regardless of insertion order. */
function matchingKeys(state: KvState, pattern: string): RespValue {
  const all = keysOf(state)
  // The filter is optional (rule 33).
  const keys = all.filter((key) => matches(pattern, key))
  return array(keys.toSorted().map(bulk))
}

// ---- Optional: patterns (rule 33). Without them, `matchingKeys` returns every key. ----

/**
 * Whether a key matches a pattern, in which `*` stands for any text and `?` for one character. Each `*` matches as
 * little as possible; on a mismatch, the last `*` matches one more character. The running time is therefore at most
 * proportional to the product of the two lengths.
 */
function matches(pattern: string, key: string): boolean {
  let inPattern = 0
  let inKey = 0
  let lastStar = -1
  let starMatchesUpTo = 0

  while (inKey < key.length) {
    if (pattern[inPattern] === "*") {
      lastStar = inPattern
      starMatchesUpTo = inKey
      inPattern++
    } else if (pattern[inPattern] === "?" || pattern[inPattern] === key[inKey]) {
      inPattern++
      inKey++
    } else if (lastStar >= 0) {
      starMatchesUpTo++
      inPattern = lastStar + 1
      inKey = starMatchesUpTo
    } else {
      return false
    }
  }

  while (pattern[inPattern] === "*") inPattern++
  return inPattern === pattern.length
}

// ---- Optional: exact integers (rule 32). Without them, `increment` only checks for whole numbers. ----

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
