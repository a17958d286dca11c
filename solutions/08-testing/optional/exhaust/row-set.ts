// The model checker's set of visited states. A *row* is a cluster's state as an array of numbers: see `space.ts`.

const initialRows = 512

/** The hash table has at least two slots for each row, and a slot takes two numbers. */
const tableNumbersPerRow = 4

/**
 * A set of rows of `width` numbers each, in insertion order. The rows are stored contiguously in one array and indexed
 * by an open-addressing hash table. Rows with the same hash are compared in full.
 */
export class RowSet {
  readonly #width: number
  #rows: Int32Array
  #parents: Int32Array
  /**
   * Each slot holds two numbers. The first is the row's hash, which also determines the slot. The second is the row
   * number + 1, or 0 if the slot is free.
   */
  #table = new Int32Array(initialRows * tableNumbersPerRow)
  #size = 0

  constructor(width: number) {
    this.#width = width
    this.#rows = new Int32Array(initialRows * width)
    this.#parents = new Int32Array(initialRows)
  }

  get size(): number {
    return this.#size
  }

  /** Adds a row, unless it is already present or the set already has `maxRows` rows. */
  add(row: Int32Array, parent: number, maxRows: number): "new" | "known" | "full" {
    const table = this.#table
    const mask = table.length - 1
    const hash = hashOf(row)

    // Linear probing. A slot starts at an even position, and `mask` wraps around, as the length is a power of two.
    let position = (hash << 1) & mask
    for (let known = at(table, position + 1); known !== 0; known = at(table, position + 1)) {
      // Different rows may have the same hash, so compare the rows as well.
      if (table[position] === hash && this.#equals(known - 1, row)) return "known"
      position = (position + 2) & mask
    }
    if (this.#size >= maxRows) return "full"

    if (this.#size === this.#parents.length) this.#growRows()
    const start = this.#size * this.#width
    for (let i = 0; i < row.length; i++) this.#rows[start + i] = at(row, i)
    this.#parents[this.#size] = parent
    this.#size++

    table[position] = hash
    table[position + 1] = this.#size
    if (this.#size * tableNumbersPerRow > table.length) this.#growTable()
    return "new"
  }

  read(number: number, into: Int32Array): void {
    const start = number * this.#width
    for (let i = 0; i < this.#width; i++) into[i] = at(this.#rows, start + i)
  }

  /** The number of the row from which this one was first reached. */
  parent(number: number): number {
    return at(this.#parents, number)
  }

  #equals(number: number, row: Int32Array): boolean {
    const start = number * this.#width
    for (let i = 0; i < this.#width; i++) if (this.#rows[start + i] !== row[i]) return false
    return true
  }

  #growRows(): void {
    this.#rows = longer(this.#rows, 2)
    this.#parents = longer(this.#parents, 2)
  }

  #growTable(): void {
    const old = this.#table
    const table = new Int32Array(old.length * 4)
    const mask = table.length - 1

    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue
      let position = (at(old, from) << 1) & mask
      while (table[position + 1] !== 0) position = (position + 2) & mask
      table[position] = at(old, from)
      table[position + 1] = at(old, from + 1)
    }
    this.#table = table
  }
}

/** Reads an element that is known to exist, without the `undefined` in the type of `array[index]`. */
export function at(array: Int32Array, index: number): number {
  return array[index] ?? 0
}

/** Copies one array into another. For short arrays, this loop is faster than the built-in `set`. */
export function copy(from: Int32Array, into: Int32Array): void {
  for (let i = 0; i < from.length; i++) into[i] = at(from, i)
}

function longer(array: Int32Array, times: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(array.length * times)
  larger.set(array)
  return larger
}

/** Hashes a row. The MurmurHash3 finalizer ensures that every number affects every bit of the hash. */
function hashOf(row: Int32Array): number {
  let h = row.length
  for (let i = 0; i < row.length; i++) {
    h = Math.imul(h ^ at(row, i), 0x9e3779b1)
    h ^= h >>> 15
  }
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return h ^ (h >>> 16)
}
