import { types } from "node:util"

/** Frozen objects that were already checked. A state shares most of its parts with the previous one. */
const plain = new WeakSet()

/** Whether a value is plain data. Getters are rejected because they could return whatever the suite expects. */
export function isPlain(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null || plain.has(value)) return true
  if (types.isProxy(value) || depth > 1_000) return false
  if (types.isTypedArray(value)) return true
  const type: unknown = Object.getPrototypeOf(value)
  if (Array.isArray(value) ? type !== Array.prototype : hasGetters(type)) return false
  for (const key of Reflect.ownKeys(value)) {
    const found = Object.getOwnPropertyDescriptor(value, key)
    if (!found || !("value" in found) || (!found.enumerable && key !== "length")) return false
    if (Array.isArray(value) && key !== "length" && !/^\d+$/.test(String(key))) return false
    if (!isPlain(found.value, depth + 1)) return false
  }
  if (Object.isFrozen(value)) plain.add(value)
  return true
}

const ordinary: readonly unknown[] = [Object.prototype, Map.prototype, Set.prototype, null]

/** Whether a student's class, or one that it extends, has getters. */
function hasGetters(type: unknown): boolean {
  if (ordinary.includes(type) || typeof type !== "object" || type === null) return false
  const properties = Object.values(Object.getOwnPropertyDescriptors(type))
  return properties.some(({ get }) => get) || hasGetters(Object.getPrototypeOf(type))
}
