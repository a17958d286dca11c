/**
 * Normalizes data so that equivalent values have the same form: properties are sorted by name, and so are lists of
 * servers, which Raft treats as sets. `names` renames servers wherever they appear.
 */
export function normal<T>(value: T, names: ReadonlyMap<string, string>): T
export function normal(value: unknown, names: ReadonlyMap<string, string>): unknown {
  if (typeof value === "string") return names.get(value) ?? value
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) {
    const list: readonly unknown[] = value.map((each: unknown) => normal(each, names))
    const isSet = value.every((each) => typeof each === "string" && names.has(each))
    return isSet ? list.toSorted() : list
  }
  const entries = Object.entries(value).map(
    ([key, each]: [string, unknown]) => [names.get(key) ?? key, normal(each, names)] as const,
  )
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
