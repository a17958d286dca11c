/** Keeps the items that satisfy `predicate`. If none does, keeps them all. */
export function prefer<T>(items: readonly T[], predicate: (item: T) => boolean): readonly T[] {
  const preferred = items.filter(predicate)
  return preferred.length > 0 ? preferred : items
}
