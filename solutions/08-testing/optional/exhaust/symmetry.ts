// Symmetry reduction: the model checker visits only one of the states that differ just in their servers' names. A *row*
// is a cluster's state as an array of numbers: see `space.ts`.

import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { at, copy } from "./row-set.ts"
import { lookUp } from "./intern.ts"
import type { StateSpace } from "./space.ts"

/** Writes the canonical form of a row into another row. Rows that count as the same state have the same form. */
export type Canonical = (row: Int32Array, into: Int32Array) => void

/** Every row is its own canonical form. */
export const withoutSymmetry: Canonical = copy

/**
 * States that differ only in server names behave identically, so a row's canonical form is the smallest row that can
 * be obtained by renaming its servers.
 */
export function withSymmetry(space: StateSpace): Canonical {
  const [identity, ...others] = permutations(space.ids).map((names) => new Renaming(space, names))
  const candidate = space.begin()
  return (row, into) => {
    identity?.apply(row, into)
    for (const renaming of others) {
      const order = renaming.compare(row, into)
      if (order > 0) continue
      renaming.apply(row, candidate)
      if (order < 0 || isSmaller(candidate, into)) copy(candidate, into)
    }
  }
}

/** One way to permute the servers' names. `StateSpace.begin` describes the layout of the rows that it is applied to. */
class Renaming {
  readonly #space: StateSpace
  readonly #names: ReadonlyMap<ServerId, ServerId>
  /** Maps the position of a server's new name to the position of its old name. */
  readonly #from: Int32Array
  /** Maps old ids to new ids; -1 if not computed yet. */
  readonly #nodes: number[] = []
  readonly #histories: number[] = []
  readonly #messages: number[] = []

  constructor(space: StateSpace, names: readonly ServerId[]) {
    const { ids } = space
    this.#space = space
    this.#names = new Map(ids.map((id, i) => [id, names[i] ?? id]))
    this.#from = Int32Array.from(ids, (id) => names.indexOf(id))
  }

  /**
   * Compares the server states in the renamed row with those in another row. This is enough to tell most rows apart.
   */
  compare(row: Int32Array, other: Int32Array): number {
    for (let i = 0; i < this.#from.length; i++) {
      const difference = this.#node(at(row, at(this.#from, i))) - at(other, i)
      if (difference !== 0) return difference
    }
    return 0
  }

  apply(row: Int32Array, into: Int32Array): void {
    const { history, crashes, inFlight } = this.#space
    for (let i = 0; i < history; i++) into[i] = this.#node(at(row, at(this.#from, i)))
    into[history] = this.#history(at(row, history))
    into[crashes] = at(row, crashes)

    let end = inFlight
    for (let i = inFlight; i < row.length; i++) {
      const message = at(row, i)
      if (message === 0) continue

      const renamed = this.#message(message - 1) + 1 // a row stores each id plus one
      insert(into, inFlight, end, renamed)
      end++
    }
    for (; end < row.length; end++) into[end] = 0
  }

  #node(id: number): number {
    const { nodes } = this.#space
    return lookUp(this.#nodes, id, () => this.#space.nodeId(nodes.value(id), this.#names))
  }

  #history(id: number): number {
    const { histories } = this.#space
    return lookUp(this.#histories, id, () => this.#space.historyId(histories.value(id), this.#names))
  }

  #message(id: number): number {
    const { messages } = this.#space
    return lookUp(this.#messages, id, () => this.#space.messageId(messages.value(id), this.#names))
  }
}

/** Inserts a number into the sorted range of a row from `start` to `end`, extending the range by one. */
export function insert(row: Int32Array, start: number, end: number, number: number): void {
  let position = end
  while (position > start && at(row, position - 1) > number) {
    row[position] = at(row, position - 1)
    position--
  }
  row[position] = number
}

function isSmaller(a: Int32Array, b: Int32Array): boolean {
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return at(a, i) < at(b, i)
  }
  return false
}

function permutations<T>(list: readonly T[]): readonly (readonly T[])[] {
  if (list.length === 0) return [[]]
  return list.flatMap((first, i) => permutations(list.toSpliced(i, 1)).map((rest) => [first, ...rest]))
}
