/**
 * The choices from which a run is made. They are recorded, so a run is shrunk by making it again from fewer and smaller
 * choices. Whatever comes of that is a run that could have been generated. The idea is from Hypothesis:
 * https://doi.org/10.4230/LIPIcs.ECOOP.2020.13
 */
import { Random } from "../../../workshop/lib/random.ts"

/**
 * A few rows for the start of a run, and one for each move. 0 is always the simplest choice, and stands for a missing
 * one.
 */
export type Recording = readonly (readonly number[])[]

/** Where a number gains a digit or a bit, or reaches a limit that someone might choose. */
const roundCounts = [8, 10, 10, 10, 16, 20, 32, 50, 64, 100, 100, 100, 100, 128, 256]
const largeCounts = [500, 1000, 1000, 1024, 5000]
const roundNumbers = [10, 100, 256, 1000, 1024, 1e4, 2 ** 16, 1e6, 2 ** 24, 1e9, 2 ** 31, 2 ** 32, 2 ** 40]

export class Choices {
  #row: number[] = []
  readonly made: number[][] = [this.#row]
  readonly #recording: Recording | undefined
  readonly #random: Random
  /**
   * How often a size is large, and how often each kind of move is made. Runs that differ in these find more than runs
   * that do not.
   */
  readonly #large: number
  readonly #likings = new Map<string, number>()
  /** Many numbers of a run are near this one, so that a batch, a log and a distance reach one limit together. */
  readonly #round: number
  #longStretches: number
  /** The next `left` moves mostly repeat those `period` rows earlier. That fools a cache, and fills a counter. */
  #echo = { period: 0, left: 0 }
  /** The work that each step takes, in entries. */
  weight = 0

  constructor(source: number | Recording) {
    this.#recording = typeof source === "number" ? undefined : source
    const seed = typeof source === "number" ? source : 0
    this.#random = new Random(seed)
    this.#large = this.#random.pick([0, 0.2, 0.4, 0.8])
    const isLong = seed % 24 === 23
    this.#round = isLong
      ? itemOf(largeCounts, Math.floor(seed / 24) % largeCounts.length)
      : this.#random.pick(roundCounts)
    this.#longStretches = isLong ? 1 : this.#random.pick([0, 0, 1, 2, 2])
  }

  /** If shrinking changes the number of choices in one row, those in the next keep their meaning. */
  newRow(): this {
    this.made.push((this.#row = []))
    return this
  }

  /** Begins the next move, unless the run has `most` rows, or about half as many slow ones. */
  goesOn(most: number): boolean {
    const isSlow = this.weight > 2000
    const echoes = --this.#echo.left > 0 && !isSlow
    if (this.made.length >= (this.#recording?.length ?? (echoes ? Infinity : isSlow ? most / 2 + 3 : most))) {
      return false
    }
    if (!echoes && this.#random.chance(0.1)) {
      const period = this.#random.pick([1, 1, 1, 2, 3, 5])
      this.#echo = { period, left: period === 1 ? this.#random.pick([1, 2, 12, 12]) : period }
    }
    this.newRow()
    return true
  }

  chance(probability: number): boolean {
    return this.#choose(1, () => Number(this.#random.chance(probability))) === 1
  }

  /** @param list  the simplest first */
  pick<T>(list: readonly T[]): T {
    return itemOf(
      list,
      this.#choose(list.length - 1, () => this.#random.below(list.length)),
    )
  }

  /** Picks the name of a move, by its weight. */
  move<Name extends string>(weights: readonly (readonly [Name, number])[]): Name {
    const at = this.#choose(weights.length - 1, () => {
      const liked = weights.map(([name, weight]) => weight * this.#likingFor(name))
      let dice = this.#random.next() * liked.reduce((sum, weight) => sum + weight)
      return liked.findIndex((weight) => (dice -= weight) < 0)
    })
    return itemOf(weights, at)[0]
  }

  /** A number from 0 to `most`, which is usually below 4, but may be of any magnitude. */
  size(most = 2 ** 41): number {
    return this.#choose(most, () => (this.#random.chance(this.#large) ? this.#anySize(most) : this.#random.below(4)))
  }

  /** A number of entries. Long logs are slow, above all in another language, so a run has few long stretches. */
  count(): number {
    const most = 30 + (this.#recording ? Math.max(...largeCounts) : this.#round)
    const count = this.#choose(this.weight > 400 ? 3 : most, () => {
      const isLong = this.#random.chance(this.weight < this.#round ? 0.7 : 0.25) && this.#longStretches-- > 0
      return isLong ? this.#round + this.#random.pick([1, 2, 3, 5, 20, 30]) : this.#random.below(4)
    })
    this.weight += count
    return count
  }

  /** A number from 0 to `most`, often at or near one of the two. */
  upTo(most: number): number {
    return this.#choose(most, () => {
      if (most >= this.#round && this.#random.chance(0.2)) return this.#round
      const distance = this.#random.chance(0.5) ? this.#random.pick([0, 0, 0, 1, 2]) : this.#anySize(most)
      return this.#random.chance(0.6) ? distance : most - distance
    })
  }

  #anySize(most: number): number {
    const random = this.#random
    const round = most > 100_000 && random.chance(0.7) ? random.pick(roundNumbers) : this.#round
    if (round > most || random.chance(0.3)) return Math.floor((most + 2) ** random.next()) - 1
    return round + random.pick([0, 0, 0, 0, 0, 1, 2, -1, -2, -4])
  }

  #likingFor(name: string): number {
    if (!this.#likings.has(name)) this.#likings.set(name, this.#random.pick([0.2, 1, 1, 3]))
    return this.#likings.get(name) ?? 1
  }

  #choose(most: number, draw: () => number): number {
    const { period, left } = this.#echo
    const echo = left > 0 && this.#random.chance(0.98) ? this.made.at(-1 - period)?.[this.#row.length] : undefined
    const wanted = this.#recording ? (this.#recording[this.made.length - 1]?.[this.#row.length] ?? 0) : (echo ?? draw())
    const value = most > 0 ? Math.max(0, Math.min(wanted, most)) : 0
    this.#row.push(value)
    return value
  }
}

function itemOf<T>(list: readonly T[], at: number): T {
  const item = list[at]
  if (item === undefined) throw new RangeError("there is nothing to choose from")
  return item
}

/**
 * Makes a recording shorter and its choices smaller, until that no longer works or it has tried `tries` times.
 * @param fails  makes a run from a recording, and says whether it still fails
 */
export function shrink(recording: Recording, tries: number, fails: (simpler: Recording) => boolean): void {
  let best = recording
  let left = tries
  const attempt = (simpler: Recording): boolean => {
    if (left-- <= 0 || !fails(simpler)) return false
    best = simpler
    return true
  }
  const lower = (row: number, at: number): void => {
    const choices = best[row] ?? []
    const value = choices[at] ?? 0
    const smaller = [0, 1, 2, 3, 10, 100, 1000, Math.floor(value / 2), value - 1]
    for (const each of new Set(smaller)) {
      if (each >= 0 && each < value && attempt(best.with(row, choices.with(at, each)))) return
    }
  }
  for (let before; before !== best && left > 0;) {
    before = best
    for (const count of [16, 4, 2, 1]) {
      for (let row = best.length - count; row > 0; row -= count) attempt(best.toSpliced(row, count))
    }
    for (const [row, choices] of best.entries()) for (const at of choices.keys()) lower(row, at)
  }
}
