/**
 * Recursively freezes plain data, so that mutating an argument throws on the offending line. Buffers and sockets are
 * not frozen. It stops at parts that are already frozen, since a state shares most of them with the previous one. It
 * does look inside a frozen `value`, because a project may return a state on which it has called `Object.freeze`, which
 * freezes only one level.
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

  Object.freeze(value)
  if (Array.isArray(value)) {
    for (const part of value) freezeAll(part)
  } else {
    for (const key in value) freezeAll(value[key]) // faster than `Object.values`
  }
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value)
  return Array.isArray(value) || prototype === Object.prototype || prototype === null
}

/** Whether this is V8's error for a write to frozen data. It has no code, so only its message tells. */
export function isMutation(error: unknown): boolean {
  return (
    error instanceof Error &&
    error.name === "TypeError" &&
    /^Cannot (assign to read only|add|delete|define|redefine) property|not extensible/.test(error.message)
  )
}
