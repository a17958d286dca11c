/**
 * Provided. Measures a store, whatever its structure. A state never changes, and a new state shares most of its parts
 * with the one before. So each function here looks only at what differs from the value that it measured last, and
 * measuring after a write costs less than the write.
 */
import { machine } from "#10-the-system"
import type { Command, MachineState } from "../../10-the-system/contract.ts"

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
 * Whether a command is a `KEYS` that may need more than `maxState` comparisons. Whatever follows the first `*` of its
 * pattern may be tried at every position of every key.
 */
export function isSlowSearch(state: MachineState, { name, args }: Command, maxState: number): boolean {
  const [pattern = ""] = args
  if (name.toUpperCase() !== "KEYS" || !pattern.includes("*")) return false

  // The number of characters after the first `*`. Each may be compared with every character of every key.
  const tries = pattern.length - pattern.indexOf("*") - 1
  // The keys are no longer than the whole store, so most searches pass without listing them.
  if (tries * sizeOf(state.store) <= maxState) return false

  const { result } = machine.apply(state, { type: "plain", command: { name, args: ["*"] } })
  const keys = result?.type === "array" ? result.items : []
  const totalKeyLength = keys.reduce((sum, key) => sum + (key.type === "bulk" ? key.value.length : 0), 0)
  return tries * totalKeyLength > maxState
}

/**
 * Returns a function that adds up a number for each part of a JSON value.
 * @param ofPlain      the number for a string, a number, a boolean or null
 * @param ofContainer  what an array or an object with that many parts adds
 */
function measure(
  ofPlain: (value: unknown) => number,
  ofContainer: (parts: number) => number,
): (value: unknown) => number {
  /** The number for a value itself, without its parts. */
  const own = (value: unknown, parts: readonly unknown[] | null): number => {
    if (parts) return ofContainer(parts.length)
    return value === undefined ? 0 : ofPlain(value)
  }

  /** How much larger the number for `after` is than that for `before`. Parts that they share are skipped. */
  const growth = (before: unknown, after: unknown): number => {
    const old = partsOf(before)
    const parts = partsOf(after)

    let sum = own(after, parts) - own(before, old)
    const count = Math.max(old?.length ?? 0, parts?.length ?? 0)
    for (let i = 0; i < count; i++) {
      if (old?.[i] !== parts?.[i]) sum += growth(old?.[i], parts?.[i])
    }
    return sum
  }

  let last: unknown
  let total = 0
  return (value) => {
    if (value !== last) total += growth(last, value)
    last = value
    return total
  }
}

/** Returns the items of an array, or the names and values of an object; null for any other value. */
function partsOf(value: unknown): readonly unknown[] | null {
  if (typeof value !== "object" || value === null) return null
  return Array.isArray(value) ? value : Object.entries(value).flat()
}
