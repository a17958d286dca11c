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
const boundaries = [8, 10, 10, 10, 16, 20, 32, 50, 64, 100, 100, 100, 100, 128, 256]
const largeBoundaries = [500, 1000, 1000, 1024, 5000]
const roundNumbers = [10, 100, 256, 1000, 1024, 1e4, 2 ** 16, 1e6, 2 ** 24, 1e9, 2 ** 31, 2 ** 32, 2 ** 40]

/** One seed in this many makes a run with one of the `largeCounts`. */
const seedsPerLongRun = 24

/** A run with more entries than this gets no more long batches. */
const maxEntriesForLongBatch = 400

/** A run with more entries than this is slow, and is given fewer moves. */
export const slowRunEntries = 2000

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
  #group: number[] = []
  readonly recorded: number[][] = [this.#group]
  /** Like `made`, the recording so far, but without the numbers from `derived`, which must not be repeated. */
  readonly #drawn: number[][] = [[]]
  readonly #replayed: Recording | undefined
  readonly #random: Random

  /** How often a size is large. Runs that differ in this and in their mix of moves find more bugs than uniform ones. */
  readonly #largeNumberChance: number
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
  entriesGenerated = 0

  constructor(source: number | Recording) {
    this.#replayed = typeof source === "number" ? undefined : source
    const seed = typeof source === "number" ? source : 0
    this.#random = new Random(seed)
    this.#largeNumberChance = this.#random.pick([0, 0.2, 0.4, 0.8])

    const isLong = seed % seedsPerLongRun === seedsPerLongRun - 1
    const longRunNumber = Math.floor(seed / seedsPerLongRun)
    this.#boundary = isLong
      ? itemOf(largeBoundaries, longRunNumber % largeBoundaries.length)
      : this.#random.pick(boundaries)
    this.#longBatchesLeft = isLong ? 1 : this.#random.pick([0, 0, 1, 2, 2])
  }

  /** Begins a row. If shrinking changes the number of choices in one row, those in the next keep their meaning. */
  beginGroup(): this {
    this.#group = []
    this.recorded.push(this.#group)
    this.#drawn.push([])
    return this
  }

  /** Begins the next move. Returns false if the run has `maxRows` rows already, or about half as many if it is slow. */
  beginMove(maxGroups: number): boolean {
    this.#repetition.left--
    const isSlow = this.entriesGenerated > slowRunEntries
    const isRepeating = this.#repetition.left > 0 && !isSlow

    let limit = maxGroups
    if (this.#replayed) limit = this.#replayed.length
    else if (isRepeating) limit = Infinity
    else if (isSlow) limit = maxGroups / 2 + 3
    if (this.recorded.length >= limit) return false

    if (!isRepeating && this.#random.chance(0.1)) {
      const period = this.#random.pick([1, 1, 1, 2, 3, 5])
      this.#repetition = { period, left: period === 1 ? this.#random.pick([1, 2, 12, 12]) : period }
    }

    this.beginGroup()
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
  usuallySmall(max = 2 ** 41): number {
    return this.#choose(max, () => {
      const isLarge = this.#random.chance(this.#largeNumberChance)
      return isLarge ? this.#anyMagnitude(max) : this.#random.below(smallLimit)
    })
  }

  /** A number of entries. Long logs are slow, above all in another language, so a run has few long batches. */
  batchLength(): number {
    const boundary = this.#replayed ? Math.max(...largeBoundaries) : this.#boundary
    const max = this.entriesGenerated > maxEntriesForLongBatch ? smallLimit - 1 : boundary + Math.max(...overshoots)

    const count = this.#choose(max, () => {
      const wantsLong = this.#random.chance(this.entriesGenerated < this.#boundary ? 0.7 : 0.25)
      if (!wantsLong || this.#longBatchesLeft === 0) return this.#random.below(smallLimit)

      this.#longBatchesLeft--
      return this.#boundary + this.#random.pick(overshoots)
    })

    this.entriesGenerated += count
    return count
  }

  /** A number from 0 to `max`, often at or near one of the two. */
  upTo(max: number): number {
    return this.#choose(max, () => {
      if (max >= this.#boundary && this.#random.chance(0.2)) return this.#boundary
      const distance = this.#random.chance(0.5) ? this.#random.pick([0, 0, 0, 1, 2]) : this.#anyMagnitude(max)
      return this.#random.chance(0.6) ? distance : max - distance
    })
  }

  /** Records a number that was computed from earlier choices, so that it keeps its value when those are shrunk. */
  recordComputed(value: number): number {
    const kept = this.#replayedChoice() ?? value
    this.#group.push(kept)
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
  #anyMagnitude(max: number): number {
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
    const wanted = this.#replayedChoice() ?? this.#repeatedChoice() ?? draw()
    const value = max > 0 ? Math.max(0, Math.min(wanted, max)) : 0
    this.#group.push(value)
    this.#drawn.at(-1)?.push(value)
    return value
  }

  #replayedChoice(): number | undefined {
    if (!this.#replayed) return undefined

    const group = this.#replayed[this.recorded.length - 1]
    return group?.[this.#group.length] ?? 0
  }

  #repeatedChoice(): number | undefined {
    const { period, left } = this.#repetition
    const repeats = left > 0 && this.#random.chance(0.98)
    if (!repeats) return undefined

    const choiceIndex = this.#drawn.at(-1)?.length ?? 0
    return this.#drawn.at(-1 - period)?.[choiceIndex]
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

  const lowerChoice = (groupIndex: number, choiceIndex: number): void => {
    const choices = best[groupIndex] ?? []
    const value = choices[choiceIndex] ?? 0
    const smaller = [0, 1, 2, 3, 10, 100, 1000, Math.floor(value / 2), value - 1]
    for (const smallerValue of new Set(smaller)) {
      if (smallerValue < 0 || smallerValue >= value) continue

      const simpler = best.with(groupIndex, choices.with(choiceIndex, smallerValue))
      if (attempt(simpler)) return
    }
  }

  let previous: Recording | undefined
  while (previous !== best && triesLeft > 0) {
    previous = best

    // Remove blocks of rows, long ones first. Then lower each choice that remains.
    for (const count of [16, 4, 2, 1]) {
      for (let groupIndex = best.length - count; groupIndex > 0; groupIndex -= count)
        attempt(best.toSpliced(groupIndex, count))
    }
    for (const [groupIndex, choices] of best.entries()) {
      for (const choiceIndex of choices.keys()) lowerChoice(groupIndex, choiceIndex)
    }
  }
}
