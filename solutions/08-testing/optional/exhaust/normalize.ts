/**
 * Normalizes data so that equivalent values have the same form: properties are sorted by name, and so are lists of
 * servers, which Raft treats as sets. `names` renames servers wherever they appear.
 */
export function normalize<T>(value: T, names: ReadonlyMap<string, string>): T
export function normalize(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (typeof value === "string") return names.get(value) ?? value
  if (typeof value !== "object" || value === null) return value

  if (Array.isArray(value)) {
    const list: readonly unknown[] = value.map((each: unknown) => normalize(each, names))
    const isSet = value.every((each) => typeof each === "string" && names.has(each))
    return isSet ? list.toSorted() : list
  }

  const keys = Object.keys(value).map((old) => ({ old, now: names.get(old) ?? old }))
  const sorted: Record<string, unknown> = {}
  for (const { old, now } of keys.sort((a, b) => (a.now < b.now ? -1 : 1))) {
    sorted[now] = normalize(Reflect.get(value, old), names)
  }
  return sorted
}
