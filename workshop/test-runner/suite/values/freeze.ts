/**
 * Recursively freezes plain data, so that code that mutates an argument throws on the offending line. Buffers and
 * sockets are not frozen, and of a huge array only the items are.
 *
 * Nested objects that are already frozen are skipped, because a state shares most of them with the previous state. The
 * fields of `value` itself are visited even if it is frozen, because a project may have called `Object.freeze` on its
 * state, which freezes only one level.
 */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || !isPlain(value)) return value

  if (!Object.isFrozen(value)) {
    freezeAll(value)
  } else if (!Array.isArray(value)) {
    for (const key in value) freezeAll(value[key])
  }
  return value
}

function freezeAll<T>(value: T): void {
  if (typeof value !== "object" || value === null || Object.isFrozen(value) || !isPlain(value)) return

  if (Array.isArray(value)) return freezeArray(value)

  Object.freeze(value)
  for (const key in value) freezeAll(value[key]) // faster than `Object.values`
}

/**
 * V8 copies a frozen array item by item, which takes many times as long as copying any other. With a huge one, code
 * that is fast enough everywhere else would exceed its time limit. Code that modifies a log also does so to short ones.
 */
const maxFrozenLength = 1_000

/** The huge arrays whose items have been frozen. */
const visited = new WeakSet<readonly unknown[]>()

function freezeArray(items: readonly unknown[]): void {
  if (items.length <= maxFrozenLength) Object.freeze(items)
  else if (visited.has(items)) return
  else visited.add(items)

  freezeItems(items)
}

/** The last long array whose items were frozen. */
let lastLongArray: readonly unknown[] = []

const longArrayLength = 100

/**
 * A long array is usually a copy of the last log with a few more entries, or repeats its entries. Recognizing such an
 * entry by identity is much faster than asking whether it is frozen.
 */
function freezeItems(items: readonly unknown[]): void {
  const known = lastLongArray
  for (let i = 0; i < items.length; i++) {
    const item = items[i]
    const isKnown = (i < known.length && item === known[i]) || (i > 0 && item === items[i - 1])
    if (!isKnown) freezeAll(item)
  }

  if (items.length >= longArrayLength) lastLongArray = items
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value)
  return Array.isArray(value) || prototype === Object.prototype || prototype === null
}

/** What each JavaScript engine says about a write to frozen data. The error has no `code` that would identify it. */
const mutationMessages = {
  v8: /^Cannot (assign to read only|add|delete|define|redefine) property|not extensible/,
  firefox: /is read-only$|non-writable length$|non-configurable/,
  safari: /^Attempted to assign to readonly property|^Unable to delete property/,
}

export function isMutation(error: unknown): boolean {
  if (!(error instanceof Error) || error.name !== "TypeError") return false
  return Object.values(mutationMessages).some((pattern) => pattern.test(error.message))
}
