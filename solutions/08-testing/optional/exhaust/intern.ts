/**
 * Assigns ids 0, 1, 2, … to values in order of first appearance; equal values get the same id. Comparing two server
 * states then comes down to comparing two numbers.
 */
export class Interned<T> {
  readonly #ids = new Map<string, number>()
  readonly #values: T[] = []

  get size(): number {
    return this.#values.length
  }

  id(value: T): number {
    const key = JSON.stringify(value)
    const known = this.#ids.get(key)
    if (known !== undefined) return known

    const id = this.#values.length
    this.#ids.set(key, id)
    this.#values.push(value)
    return id
  }

  value(id: number): T {
    const value = this.#values[id]
    if (value === undefined) throw new RangeError(`no value with id ${String(id)}`)
    return value
  }
}

/** Memoizes a function that takes two small natural numbers and never returns a negative number. */
export function memo(fn: (a: number, b: number) => number): (a: number, b: number) => number {
  const rows: number[][] = []
  return (a, b) => {
    rows[a] ??= []
    const known = rows[a][b] ?? unknown
    return known === unknown ? store(rows[a], b, fn(a, b)) : known
  }
}

/** Returns `cache[key]`, and computes it first if necessary. `compute` must not return a negative number. */
export function lookUp(cache: number[], key: number, compute: () => number): number {
  const known = cache[key] ?? unknown
  return known === unknown ? store(cache, key, compute()) : known
}

/** Marks a cache entry that has not been computed. Gaps are filled with it, because arrays with holes are slow. */
const unknown = -1

function store(cache: number[], key: number, value: number): number {
  while (cache.length < key) cache.push(unknown)
  cache[key] = value
  return value
}
