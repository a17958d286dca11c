/** Keeps the items that pass a test, unless none does. */
export function prefer<T>(items: readonly T[], predicate: (item: T) => boolean): readonly T[] {
  const preferred = items.filter(predicate)
  return preferred.length > 0 ? preferred : items
}
