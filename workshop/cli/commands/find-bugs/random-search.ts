/** The loop behind `workshop search`, which calls project 8's fuzzer in batches. */
import type { Found, Project as Testing, SearchOptions } from "../../../../projects/08-testing/contract.ts"
import { progressLine } from "../../../lib/text/output.ts"
import { count } from "../../../lib/text/style.ts"
import { withClusterForSeed } from "../../../raft/under-test/choose.ts"
import { isEdgeCaseSeed } from "../../../raft/wrappers/edge-case-clusters.ts"
import { kindOf } from "../../../raft/under-test/findings.ts"
import type { Effort } from "./effort.ts"

type Target = Pick<SearchOptions, "raft" | "properties">

/** About how long one batch of schedules takes. */
const batchMs = 200

/** A search that is paused makes this many more schedules first. No batch is longer, so that the number is exact. */
const schedulesBeforePause = 300

/** With a slow Raft, such as one in Python, it makes only as many as fit in this time. */
const msBeforePause = 5_000

/** The summary shows a rate only after this many milliseconds. Before that, the rate would be mostly noise. */
const minMsForRate = 50

/** Says how much these searches have tried together, and in what time. */
export function formatSummary(searches: readonly RandomSearch[]): string {
  const schedules = searches.reduce((sum, search) => sum + search.schedules, 0)
  const actions = searches.reduce((sum, search) => sum + search.actions, 0)
  const ms = performance.now() - Math.min(...searches.map(({ started }) => started))

  const perSecond = Math.round((actions / ms) * 1000)
  const rate = ms < minMsForRate ? "" : `, ${perSecond.toLocaleString("en-US")} per second`
  return `${count(schedules, "schedule")} (${count(actions, "action")}, ${(ms / 1000).toFixed(1)} s${rate})`
}

/** Runs the fuzzer on clusters of one size, with one seed after another, and shows its progress. */
export class RandomSearch {
  readonly servers: number
  readonly seed: number
  readonly effort: Effort
  readonly line = progressLine()
  readonly started = performance.now()
  /** The kinds of violation that have been found: see `kindOf`. */
  readonly kinds = new Set<string>()
  /** The seed that is being tried. */
  currentSeed = 0
  schedules = 0
  actions = 0
  /** The situations, such as "a leader is elected", that have not occurred in any schedule so far. */
  never: readonly string[] | undefined
  #pause: { readonly atSchedule: number; readonly atTime: number } | undefined

  constructor({ servers, seed }: Pick<SearchOptions, "servers" | "seed">, effort: Effort) {
    this.servers = servers
    this.seed = seed
    this.effort = effort
  }

  get hasEffortLeft(): boolean {
    return this.schedules < this.effort.maxTries && !this.effort.isOver()
  }

  /** Lets the current call of `findings` end after a few hundred more schedules. Another call goes on from there. */
  pauseSoon(): void {
    this.#pause ??= {
      atSchedule: this.currentSeed - this.seed + schedulesBeforePause,
      atTime: this.effort.hasTimeLimit ? performance.now() + msBeforePause : Infinity,
    }
  }

  get #isPaused(): boolean {
    const pause = this.#pause
    return pause !== undefined && (this.schedules >= pause.atSchedule || performance.now() > pause.atTime)
  }

  /**
   * Yields the first violation of each kind. It searches in batches, since project 8's `search` cannot be told to stop.
   * The result does not depend on the sizes of the batches.
   */
  *findings(testing: Testing, options: Target, allowsEdgeCases: boolean): Generator<Found, undefined> {
    this.#pause = undefined
    let isScheduleOwed = true // the first schedule, and one that is tried again, run even if the effort is used up

    while (isScheduleOwed || (this.hasEffortLeft && !this.#isPaused)) {
      isScheduleOwed = false
      const found = this.#searchBatch(testing, options, allowsEdgeCases)
      if (!found || this.kinds.has(kindOf(found.violation))) continue

      this.kinds.add(kindOf(found.violation))
      this.line.clear()
      yield found

      this.schedules-- // the same seed runs again, and may now reach another kind of violation
      isScheduleOwed = true
    }

    this.line.clear()
  }

  #formatProgress(tried: number): string {
    const most = count(this.effort.maxTries, "schedule")
    return `${count(this.servers, "server")}: ${tried.toLocaleString("en-US")} of at most ${most}`
  }

  #searchBatch(testing: Testing, options: Target, allowsEdgeCases: boolean): Found | null {
    const { servers } = this
    const seed = this.seed + this.schedules
    this.currentSeed = seed

    const { raft } = withClusterForSeed({ raft: options.raft, allowsEdgeCases }, servers, seed)
    const { found, schedules, actions, never } = testing.search({
      ...options,
      raft,
      servers,
      seed,
      schedules: this.#batchSize(seed),
      onProgress: (batch) => {
        this.currentSeed = seed + batch.schedules
        this.line.show(() => this.#formatProgress(this.schedules + batch.schedules))
      },
    })

    this.schedules += Math.max(1, schedules)
    this.actions += actions
    this.never = never.filter((name) => this.never?.includes(name) ?? true)
    return found
  }

  /** As many schedules as fit in `batchMs`, at the rate so far. */
  #batchSize(firstSeed: number): number {
    const elapsedMs = performance.now() - this.started + 1
    const size = Math.max(1, Math.floor((batchMs * this.schedules) / elapsedMs))

    // Each edge-case seed has a cluster of its own, so it cannot share a batch.
    if (isEdgeCaseSeed(firstSeed) || isEdgeCaseSeed(firstSeed + size)) return 1

    const end = Math.min(this.effort.maxTries, this.#pause?.atSchedule ?? Infinity)
    return Math.min(size, schedulesBeforePause, end - this.schedules)
  }
}
