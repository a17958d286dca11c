/**
 * Measures time in a way that other processes cannot affect. At any moment, a process is computing, sleeping, or held
 * back because the machine is busy. Only the first two are its own doing: see ADR 30.
 */
import { processesFrom, samplingInterval, type ProcessInfo } from "./processes.ts"

/** In milliseconds. */
export interface Times {
  readonly computed: number
  /** The time spent computing or sleeping. */
  readonly used: number
  /** The time spent waiting for a core or for the disk. */
  readonly heldBack: number
}

export interface Sample extends Times {
  /** How much too high the difference between two samples can be, in milliseconds. */
  readonly precision: number
  /** In MiB. */
  readonly memory: number
}

const noTime: Times = { computed: 0, used: 0, heldBack: 0 }

/** The time that passed between two samples, rounded down. */
export const between = (from: Times, to: Sample): Times => ({
  computed: to.computed - from.computed - to.precision,
  used: to.used - from.used - to.precision,
  heldBack: to.heldBack - from.heldBack,
})

/**
 * Whether the machine is so busy that there is no point in waiting: in two minutes, the process had less than 1% of the
 * time.
 */
export const isStarved = ({ used, heldBack }: Times): boolean => heldBack > Math.max(120_000, 100 * used)

export const canMeasureTime = async (): Promise<boolean> => (await processesFrom(process.pid)) !== undefined

/** Adds up the time of a process and its descendants. */
export class Stopwatch {
  readonly #pid: number
  readonly #counts: (process: ProcessInfo) => boolean
  #cpu = 0
  #times = noTime

  constructor(pid: number, counts: (process: ProcessInfo) => boolean = () => true) {
    this.#pid = pid
    this.#counts = counts
  }

  /**
   * Returns the totals so far. Each sample stands for `samplingInterval`, so time in which our own process did not run
   * is not counted.
   * @param isWaitingForUs  if so, sleeping is not the process's own doing
   */
  async sample(isWaitingForUs = false): Promise<Sample> {
    const all = (await processesFrom(this.#pid))?.filter(this.#counts)
    if (all === undefined) return this.#add(samplingInterval / 4, (3 * samplingInterval) / 4, []) // a cautious guess
    if (all.length === 0) return this.#add(0, 0, [])
    const cpu = all.reduce((sum, each) => sum + each.cpu, 0)
    const computed = Math.max(0, cpu - this.#cpu) // the sum can drop when a descendant exits
    this.#cpu += computed
    return this.#add(computed, all.every(({ isAsleep }) => isAsleep) && !isWaitingForUs ? samplingInterval : 0, all)
  }

  #add(computed: number, slept: number, all: readonly ProcessInfo[]): Sample {
    const before = this.#times
    this.#times = {
      computed: before.computed + computed,
      used: before.used + computed + slept,
      heldBack: before.heldBack + Math.max(0, samplingInterval - computed - slept),
    }
    const precision = Math.max(0, ...all.map((each) => each.precision))
    return { ...this.#times, precision, memory: all.reduce((sum, each) => sum + each.memory, 0) }
  }
}
