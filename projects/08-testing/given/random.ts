/** Provided. A seeded random number generator (mulberry32). The same seed gives the same numbers on every machine. */
export type Random = () => number

/** @returns a function that returns the next number on each call, between 0 (inclusive) and 1 (exclusive) */
export function random(seed: number): Random {
  // The constants have no meaning: they are known to mix the bits well.
  let state = Math.imul(seed ^ 0x9e3779b9, 0x85ebca6b)
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let t = Math.imul(state ^ (state >>> 15), 1 | state)
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }
}

/** Returns an item chosen uniformly at random from the list. The list must not be empty. */
export function pick<T>(list: readonly T[], next: Random): T {
  const picked = list[Math.floor(next() * list.length)]
  if (picked === undefined) throw new RangeError("cannot pick from an empty list")
  return picked
}
