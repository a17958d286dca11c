/**
 * Measures time in a way that other processes cannot affect. At any moment, a process is computing, sleeping, or held
 * back because the machine is busy. Only computing and sleeping count against its time limits: see
 * docs/contributing/design.md#time-limits.
 */
import { processesFrom, samplingInterval, type ProcessInfo } from "./processes.ts"

/** How a process has spent its time, in milliseconds. */
export interface Times {
  readonly computed: number
  /** The time spent computing or sleeping. */
  readonly used: number
  /** The time spent waiting for a core or for the disk. */
  readonly stalled: number
}

export interface Sample extends Times {
  /** How much too high the difference between two samples can be, in milliseconds. */
  readonly precision: number
  /** In MiB. */
  readonly memory: number
}

const noTime: Times = { computed: 0, used: 0, stalled: 0 }

/** The time that passed between two samples, rounded down. */
export const timesBetween = (from: Times, to: Sample): Times => ({
  computed: to.computed - from.computed - to.precision,
  used: to.used - from.used - to.precision,
  stalled: to.stalled - from.stalled,
})

/**
 * Whether the machine is so busy that there is no point in waiting: in two minutes, the process had less than 1% of the
 * time.
 */
export const isStarved = ({ used, stalled }: Times): boolean => stalled > Math.max(120_000, 100 * used)

export const canMeasureTime = async (): Promise<boolean> => (await processesFrom(process.pid)) !== undefined

/** Adds up the time of a process and its descendants. */
export class Stopwatch {
  readonly #pid: number
  #cpu = 0
  #times = noTime

  constructor(pid: number) {
    this.#pid = pid
  }

  /**
   * Returns the totals so far. Each sample stands for `samplingInterval`, so time in which our own process did not run
   * is not counted.
   * @param isWaitingForUs  whether the process is waiting for a reply from us. Its sleeping is then not counted as used
   *   time
   */
  async sample(isWaitingForUs = false): Promise<Sample> {
    const all = await processesFrom(this.#pid)
    // If the system cannot tell, make a cautious guess.
    if (all === undefined) return this.#add({ computed: 0.25 * samplingInterval, slept: 0.75 * samplingInterval }, [])
    if (all.length === 0) return this.#add({ computed: 0, slept: 0 }, [])

    const cpu = all.reduce((sum, info) => sum + info.cpu, 0)
    const computed = Math.max(0, cpu - this.#cpu) // the sum can drop when a descendant exits
    this.#cpu += computed

    const hasSlept = all.every(({ isAsleep }) => isAsleep) && !isWaitingForUs
    return this.#add({ computed, slept: hasSlept ? samplingInterval : 0 }, all)
  }

  #add(
    { computed, slept }: { readonly computed: number; readonly slept: number },
    all: readonly ProcessInfo[],
  ): Sample {
    const before = this.#times
    this.#times = {
      computed: before.computed + computed,
      used: before.used + computed + slept,
      stalled: before.stalled + Math.max(0, samplingInterval - computed - slept),
    }

    const precision = Math.max(0, ...all.map((info) => info.precision))
    const memory = all.reduce((sum, info) => sum + info.memory, 0)
    return { ...this.#times, precision, memory }
  }
}
