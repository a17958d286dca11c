/**
 * The source of randomness for the safety tests. A *run* is a random starting state followed by random *moves*, such as
 * a message or a crash. All random choices of a run are recorded, so a failing run is shrunk by generating it again
 * from fewer and smaller choices. The result is always a run that the generator could have produced. The idea is from
 * Hypothesis: https://doi.org/10.4230/LIPIcs.ECOOP.2020.13
 */
import { Random } from "../../../workshop/lib/random.ts"

/**
 * The choices of a run, as rows of numbers: a few rows for its start, and one for each move. 0 is always the simplest
 * choice. A replay that needs more choices than were recorded gets 0.
 */
export type Recording = readonly (readonly number[])[]

/** Boundary values, at which a number gains a digit or a bit, or reaches a limit that someone might choose. */
const roundCounts = [8, 10, 10, 10, 16, 20, 32, 50, 64, 100, 100, 100, 100, 128, 256]
const largeCounts = [500, 1000, 1000, 1024, 5000]
const roundNumbers = [10, 100, 256, 1000, 1024, 1e4, 2 ** 16, 1e6, 2 ** 24, 1e9, 2 ** 31, 2 ** 32, 2 ** 40]

/** One seed in this many makes a run with one of the `largeCounts`. */
const seedsPerLongRun = 24

/** A run with more entries than this gets no more long batches. */
const maxLoadForLongBatch = 400

/** A run with more entries than this is slow, and is given fewer moves. */
export const slowLoad = 2000

/** Most sizes and counts are below this. */
const smallLimit = 4

/** A size whose maximum is above this may be near any of the `roundNumbers`. */
const wideRange = 100_000

/** By how many entries a long batch exceeds the run's boundary. */
const overshoots = [1, 2, 3, 5, 20, 30]

/** A kind of move, and how often it is made relative to the others. */
export interface WeightedMove<Name extends string> {
  readonly name: Name
  readonly weight: number
}

/**
 * Draws choices from a seed, or replays a recording. In a list to pick from, a value is repeated to make it likelier.
 */
export class Choices {
  #row: number[] = []
  readonly made: number[][] = [this.#row]
  /** Like `made`, the recording so far, but without the numbers from `derived`, which must not be repeated. */
  readonly #drawn: number[][] = [[]]
  readonly #recording: Recording | undefined
  readonly #random: Random

  /** How often a size is large. Runs that differ in this and in their mix of moves find more bugs than uniform ones. */
  readonly #largeSizeChance: number
  /** This run's factor for the weight of each kind of move. */
  readonly #moveFactors = new Map<string, number>()
  /**
   * The run's boundary value. Many of its numbers are near this one, so that a batch, a log and a distance reach one
   * limit together.
   */
  readonly #boundary: number
  /** How many more long batches of entries the run may have. */
  #longBatchesLeft: number
  /**
   * The next `left` moves mostly repeat the choices made `period` rows earlier. Repetition exposes code that caches a
   * result for too long, or that misbehaves after counting many equal events.
   */
  #repetition = { period: 0, left: 0 }
  /** How slow each step is: the number of log entries generated so far. Huge commands count as many entries. */
  entryLoad = 0

  constructor(source: number | Recording) {
    this.#recording = typeof source === "number" ? undefined : source
    const seed = typeof source === "number" ? source : 0
    this.#random = new Random(seed)
    this.#largeSizeChance = this.#random.pick([0, 0.2, 0.4, 0.8])

    const isLong = seed % seedsPerLongRun === seedsPerLongRun - 1
    const longRunNumber = Math.floor(seed / seedsPerLongRun)
    this.#boundary = isLong ? itemOf(largeCounts, longRunNumber % largeCounts.length) : this.#random.pick(roundCounts)
    this.#longBatchesLeft = isLong ? 1 : this.#random.pick([0, 0, 1, 2, 2])
  }

  /** Begins a row. If shrinking changes the number of choices in one row, those in the next keep their meaning. */
  newRow(): this {
    this.#row = []
    this.made.push(this.#row)
    this.#drawn.push([])
    return this
  }

  /** Begins the next move. Returns false if the run has `maxRows` rows already, or about half as many if it is slow. */
  beginMove(maxRows: number): boolean {
    this.#repetition.left--
    const isSlow = this.entryLoad > slowLoad
    const isRepeating = this.#repetition.left > 0 && !isSlow

    let limit = maxRows
    if (this.#recording) limit = this.#recording.length
    else if (isRepeating) limit = Infinity
    else if (isSlow) limit = maxRows / 2 + 3
    if (this.made.length >= limit) return false

    if (!isRepeating && this.#random.chance(0.1)) {
      const period = this.#random.pick([1, 1, 1, 2, 3, 5])
      this.#repetition = { period, left: period === 1 ? this.#random.pick([1, 2, 12, 12]) : period }
    }

    this.newRow()
    return true
  }

  chance(probability: number): boolean {
    return this.#choose(1, () => Number(this.#random.chance(probability))) === 1
  }

  /** Picks an item. Shrinking prefers earlier items, so list the simplest first. */
  pick<T>(list: readonly T[]): T {
    const at = this.#choose(list.length - 1, () => this.#random.below(list.length))
    return itemOf(list, at)
  }

  /** Picks the name of a move, by its weight. */
  move<Name extends string>(moves: readonly WeightedMove<Name>[]): Name {
    const at = this.#choose(moves.length - 1, () => {
      const weights = moves.map(({ name, weight }) => weight * this.#factorFor(name))
      return this.#weightedIndex(weights)
    })
    return itemOf(moves, at).name
  }

  /** A number from 0 to `max`, which is usually below 4, but may be of any magnitude. */
  size(max = 2 ** 41): number {
    return this.#choose(max, () => {
      const isLarge = this.#random.chance(this.#largeSizeChance)
      return isLarge ? this.#anySize(max) : this.#random.below(smallLimit)
    })
  }

  /** A number of entries. Long logs are slow, above all in another language, so a run has few long batches. */
  count(): number {
    const boundary = this.#recording ? Math.max(...largeCounts) : this.#boundary
    const max = this.entryLoad > maxLoadForLongBatch ? smallLimit - 1 : boundary + Math.max(...overshoots)

    const count = this.#choose(max, () => {
      const wantsLong = this.#random.chance(this.entryLoad < this.#boundary ? 0.7 : 0.25)
      if (!wantsLong || this.#longBatchesLeft === 0) return this.#random.below(smallLimit)

      this.#longBatchesLeft--
      return this.#boundary + this.#random.pick(overshoots)
    })

    this.entryLoad += count
    return count
  }

  /** A number from 0 to `max`, often at or near one of the two. */
  upTo(max: number): number {
    return this.#choose(max, () => {
      if (max >= this.#boundary && this.#random.chance(0.2)) return this.#boundary
      const distance = this.#random.chance(0.5) ? this.#random.pick([0, 0, 0, 1, 2]) : this.#anySize(max)
      return this.#random.chance(0.6) ? distance : max - distance
    })
  }

  /** Records a number that was computed from earlier choices, so that it keeps its value when those are shrunk. */
  derived(value: number): number {
    const kept = this.#recordedChoice() ?? value
    this.#row.push(kept)
    return kept
  }

  #weightedIndex(weights: readonly number[]): number {
    const total = weights.reduce((sum, weight) => sum + weight)
    let roll = this.#random.next() * total
    for (const [i, weight] of weights.entries()) {
      roll -= weight
      if (roll < 0) return i
    }
    return 0 // only after a rounding error
  }

  /** A size near a round number, or else one from a distribution in which all magnitudes are equally likely. */
  #anySize(max: number): number {
    const random = this.#random
    const round = max > wideRange && random.chance(0.7) ? random.pick(roundNumbers) : this.#boundary
    const isNearRound = round <= max && !random.chance(0.3)
    if (isNearRound) return round + random.pick([0, 0, 0, 0, 0, 1, 2, -1, -2, -4])

    return Math.floor((max + 2) ** random.next()) - 1
  }

  #factorFor(name: string): number {
    if (!this.#moveFactors.has(name)) this.#moveFactors.set(name, this.#random.pick([0.2, 1, 1, 3]))
    return this.#moveFactors.get(name) ?? 1
  }

  /** Makes one choice from 0 to `max`, and records it. */
  #choose(max: number, draw: () => number): number {
    const wanted = this.#recordedChoice() ?? this.#repeatedChoice() ?? draw()
    const value = max > 0 ? Math.max(0, Math.min(wanted, max)) : 0
    this.#row.push(value)
    this.#drawn.at(-1)?.push(value)
    return value
  }

  #recordedChoice(): number | undefined {
    if (!this.#recording) return undefined

    const row = this.#recording[this.made.length - 1]
    return row?.[this.#row.length] ?? 0
  }

  #repeatedChoice(): number | undefined {
    const { period, left } = this.#repetition
    const repeats = left > 0 && this.#random.chance(0.98)
    if (!repeats) return undefined

    const position = this.#drawn.at(-1)?.length ?? 0
    return this.#drawn.at(-1 - period)?.[position]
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
  let triesLeft = tries

  const attempt = (simpler: Recording): boolean => {
    if (triesLeft <= 0) return false
    triesLeft--
    if (!fails(simpler)) return false

    best = simpler
    return true
  }

  const lower = (row: number, at: number): void => {
    const choices = best[row] ?? []
    const value = choices[at] ?? 0
    const smaller = [0, 1, 2, 3, 10, 100, 1000, Math.floor(value / 2), value - 1]
    for (const candidate of new Set(smaller)) {
      if (candidate < 0 || candidate >= value) continue

      const simpler = best.with(row, choices.with(at, candidate))
      if (attempt(simpler)) return
    }
  }

  let previous: Recording | undefined
  while (previous !== best && triesLeft > 0) {
    previous = best

    // Remove blocks of rows, long ones first. Then lower each choice that remains.
    for (const count of [16, 4, 2, 1]) {
      for (let row = best.length - count; row > 0; row -= count) attempt(best.toSpliced(row, count))
    }
    for (const [row, choices] of best.entries()) {
      for (const at of choices.keys()) lower(row, at)
    }
  }
}
