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
    this.#ids.set(key, this.#values.length)
    return this.#values.push(value) - 1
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
    const row = (rows[a] ??= [])
    const known = row[b] ?? -1
    if (known >= 0) return known
    while (row.length < b) row.push(-1) // arrays with holes are slow
    return (row[b] = fn(a, b))
  }
}
