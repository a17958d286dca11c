/** Keeps the items that pass a test, unless none does. */
export function prefer<T>(items: readonly T[], test: (item: T) => boolean): readonly T[] {
  const preferred = items.filter(test)
  return preferred.length > 0 ? preferred : items
}
