/** Returns the length of the common prefix of two lists. */
export function commonPrefixLength<T>(a: readonly T[], b: readonly T[]): number {
  let same = 0
  while (same < a.length && same < b.length && a[same] === b[same]) same++
  return same
}
