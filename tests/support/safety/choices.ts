/**
 * The source of randomness for the safety tests. A *run* is a random starting state followed by random *moves*, such as
 * a message or a crash. All random choices of a run are recorded, so a failing run is shrunk by generating it again
 * from fewer and smaller choices. The result is always a run that the generator could have produced. The idea is from
 * Hypothesis: https://doi.org/10.4230/LIPIcs.ECOOP.2020.13
 */
import { Random } from "../../../workshop/lib/random.ts"

/**
 * All choices of a run, as numbers. They are stored in groups: a few groups for the starting state, and then one group
 * for each move. The number 0 always stands for the simplest choice. If a replay needs more choices than were recorded,
 * the missing ones are 0.
 */
export type Recording = readonly (readonly number[])[]

/**
 * The values from which an ordinary run picks its *boundary*: the number around which many of its lengths and distances
 * lie. Bugs tend to hide where a number gains a digit or a bit, or reaches a limit that a programmer might choose, such
 * as 100 entries in a message. A value is repeated to make it likelier.
 */
const boundaries = [8, 10, 10, 10, 16, 20, 32, 50, 64, 100, 100, 100, 100, 128, 256]
/** The boundaries for the rare runs that have long logs. */
const largeBoundaries = [500, 1000, 1024]
/** Powers of 2 and 10. Large indexes and terms are chosen near these, to expose overflows and comparisons as text. */
export const roundNumbers = [10, 100, 256, 1000, 1024, 1e4, 2 ** 16, 1e6, 2 ** 24, 1e9, 2 ** 31, 2 ** 32, 2 ** 40]

/** Every 24th seed makes a long run, whose boundary is one of the `largeBoundaries`. */
const seedsPerLongRun = 24

/** Once a run has generated more entries than this, all its further batches of entries are short. */
const maxEntriesForLongBatch = 400

/** Most results of `usuallySmall` and `batchLength` are below this limit. */
const smallLimit = 4

/** If a number's maximum is above this, the number may be chosen near any of the `roundNumbers`. */
const wideRange = 100_000

/** By how many entries a long batch exceeds the run's boundary. */
const overshoots = [1, 2, 3, 5, 20, 30]

/** A kind of move, and how often it is made relative to the others. */
interface WeightedMove<Name extends string> {
  readonly name: Name
  readonly weight: number
}

/**
 * Makes the random choices of one run, and records them. It either draws them from a seed, or replays an earlier
 * recording. Callers name their instance `choose`, so that a call reads as `choose.pick([1, 1, 2])`. They repeat a
 * value in such a list to make it likelier.
 */
export class Choices {
  /** The group of choices that is being recorded: the last one in `recorded`. */
  #group: number[] = []
  /** The choices made so far. Passing them to the constructor replays the run. */
  readonly recorded: number[][] = [this.#group]
  /** A copy of `recorded` without the numbers from `recordComputed`. A repeated move copies its choices from here. */
  readonly #drawn: number[][] = [[]]
  /** The recording that is being replayed, or `undefined` if the choices are drawn from a seed. */
  readonly #replayed: Recording | undefined
  readonly #random: Random

  /**
   * The probability that `usuallySmall` returns a number of any magnitude. It differs from run to run, like the weights
   * of the moves, because varied runs find more bugs than runs that all use the same probabilities.
   */
  readonly #largeNumberChance: number
  /** This run's factor for the weight of each kind of move. */
  readonly #moveFactors = new Map<string, number>()
  /**
   * This run's boundary (see `boundaries`). Many numbers of the run are near it, so that, for example, both the length
   * of a batch and a follower's lag are about 100.
   */
  readonly #boundary: number
  /** How many more long batches of entries the run may have. */
  #longBatchesLeft: number
  /**
   * The next `left` moves mostly repeat the choices made `period` moves earlier. Repetition exposes code that caches a
   * result for too long, or that misbehaves after counting many equal events.
   */
  #repetition = { period: 0, left: 0 }
  /** The number of log entries generated so far, which indicates how slow each step is. */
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

  /**
   * Begins a new group of choices. A replay reads each group from its start, so if shrinking changes how many choices
   * one move needs, the later moves still get their own choices.
   */
  beginGroup(): this {
    this.#group = []
    this.recorded.push(this.#group)
    this.#drawn.push([])
    return this
  }

  /**
   * Begins the group of choices for the next move, and sometimes starts a repetition of earlier moves.
   * @returns false if the run is over: it has `maxGroups` groups, or the replayed recording has ended. A repetition
   * that has begun may exceed `maxGroups`.
   */
  beginMove(maxGroups: number): boolean {
    this.#repetition.left--
    const isRepeating = this.#repetition.left > 0

    let limit = maxGroups
    if (this.#replayed) limit = this.#replayed.length
    else if (isRepeating) limit = Infinity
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

  /** Picks a kind of move, with a probability proportional to its weight times this run's factor for it. */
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

  /**
   * The number of entries in a new batch: usually 0 to 3, and sometimes a little more than the run's boundary. A run
   * has at most two long batches, because long logs are slow, above all for a solution in another language.
   */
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

  /** A number from 0 to `max`. It is often at or near 0 or `max`, and sometimes it is the run's boundary. */
  upTo(max: number): number {
    return this.#choose(max, () => {
      if (max >= this.#boundary && this.#random.chance(0.2)) return this.#boundary
      const distance = this.#random.chance(0.5) ? this.#random.pick([0, 0, 0, 1, 2]) : this.#anyMagnitude(max)
      return this.#random.chance(0.6) ? distance : max - distance
    })
  }

  /**
   * Records a number that was not drawn, but computed from earlier choices. A replay returns the recorded number and
   * ignores `value`, so the number stays the same when shrinking changes those earlier choices.
   */
  recordComputed(value: number): number {
    const kept = this.#replayedChoice() ?? value
    this.#group.push(kept)
    return kept
  }

  /** Draws an index into `weights`, with a probability proportional to the weight there. */
  #weightedIndex(weights: readonly number[]): number {
    const total = weights.reduce((sum, weight) => sum + weight)
    let roll = this.#random.next() * total
    for (const [i, weight] of weights.entries()) {
      roll -= weight
      if (roll < 0) return i
    }
    return 0 // only after a rounding error
  }

  /**
   * Draws a number near the run's boundary or one of the `roundNumbers`, or else a number up to `max` from a
   * log-uniform distribution, in which 1 to 10 is as likely as 100 to 1,000.
   */
  #anyMagnitude(max: number): number {
    const random = this.#random
    const round = max > wideRange && random.chance(0.7) ? random.pick(roundNumbers) : this.#boundary
    const isNearRound = round <= max && !random.chance(0.3)
    if (isNearRound) return round + random.pick([0, 0, 0, 0, 0, 1, 2, -1, -2, -4])

    return Math.floor((max + 2) ** random.next()) - 1
  }

  /** This run's factor for the weight of a kind of move. It is drawn when it is first needed. */
  #factorFor(name: string): number {
    if (!this.#moveFactors.has(name)) this.#moveFactors.set(name, this.#random.pick([0.2, 1, 1, 3]))
    return this.#moveFactors.get(name) ?? 1
  }

  /**
   * Makes one choice from 0 to `max`, and records it. `draw` is called only if the choice is neither replayed nor
   * repeated.
   */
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

  /** During a repetition, returns the corresponding choice of the move that is being repeated, 98 times out of 100. */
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
 * Shrinks the recording of a failing run: removes groups of choices and lowers single choices, as long as the run still
 * fails. It stops when nothing can be simplified, or after `tries` attempts. It returns nothing: the caller collects
 * the simpler runs in `fails`.
 * @param fails  makes a run from a recording, and says whether that run still fails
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

    // Remove blocks of consecutive groups, long blocks first. Then lower each choice that remains.
    for (const count of [16, 4, 2, 1]) {
      for (let groupIndex = best.length - count; groupIndex > 0; groupIndex -= count) {
        attempt(best.toSpliced(groupIndex, count))
      }
    }
    for (const [groupIndex, choices] of best.entries()) {
      for (const choiceIndex of choices.keys()) lowerChoice(groupIndex, choiceIndex)
    }
  }
}
