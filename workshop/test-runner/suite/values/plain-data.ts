/** Detects results that only look like data: proxies, and objects with getters or hidden properties. */
import { types } from "#host/values"

/**
 * Frozen objects that are known to be plain data. Remembering them saves time, because a state shares most of its
 * objects with the previous state.
 */
const knownPlain = new WeakSet()

/** Data that is nested more deeply probably has a cycle. */
const maxDepth = 1_000

/** Whether a value is plain data. Getters are rejected because they could return whatever the suite expects. */
export function isPlainData(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null || knownPlain.has(value)) return true
  if (types.isProxy(value) || depth > maxDepth) return false
  if (types.isTypedArray(value)) return true

  const prototype: unknown = Object.getPrototypeOf(value)
  const hasPlainPrototype = Array.isArray(value) ? prototype === Array.prototype : !hasGetters(prototype)
  if (!hasPlainPrototype) return false

  for (const key of Reflect.ownKeys(value)) {
    const descriptor = Object.getOwnPropertyDescriptor(value, key)
    if (!descriptor || !("value" in descriptor)) return false

    const isHidden = !descriptor.enumerable || (Array.isArray(value) && !/^\d+$/.test(String(key)))
    if (isHidden && key !== "length") return false
    if (!isPlainData(descriptor.value, depth + 1)) return false
  }

  if (Object.isFrozen(value)) knownPlain.add(value)
  return true
}

const builtInPrototypes: readonly unknown[] = [Object.prototype, Map.prototype, Set.prototype, null]

/** Whether a student's class, or one that it extends, has getters. */
function hasGetters(prototype: unknown): boolean {
  if (builtInPrototypes.includes(prototype) || typeof prototype !== "object" || prototype === null) return false
  const properties = Object.values(Object.getOwnPropertyDescriptors(prototype))
  return properties.some(({ get }) => get) || hasGetters(Object.getPrototypeOf(prototype))
}
