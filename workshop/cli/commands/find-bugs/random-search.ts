/** The loop behind `workshop search`, which calls project 8's fuzzer in batches. */
import type { Found, Project as Testing, SearchOptions } from "../../../../projects/08-testing/contract.ts"
import { progressLine } from "../../../lib/text/output.ts"
import { count } from "../../../lib/text/style.ts"
import { withClusterForSeed } from "../../../raft/under-test/choose.ts"
import { isEdgeCaseSeed } from "../../../raft/wrappers/edge-case-clusters.ts"
import { kindOf } from "../../../raft/under-test/findings.ts"
import type { Effort } from "./effort.ts"

/** About how long one batch of schedules takes. */
const batchMs = 200

/** The summary shows a rate only after this many milliseconds. Before that, the rate would be mostly noise. */
const minMsForRate = 50

/** Runs the fuzzer with one seed after another, and shows its progress. */
export class RandomSearch {
  readonly effort: Effort
  readonly line = progressLine()
  /** The kinds of violation that have been found: see `kindOf`. */
  readonly kinds = new Set<string>()
  /** The seed that is being tried. */
  currentSeed = 0
  schedules = 0
  /** The situations, such as "a leader is elected", that have not occurred in any schedule so far. */
  never: readonly string[] | undefined
  #actions = 0
  readonly #started = performance.now()

  constructor(effort: Effort) {
    this.effort = effort
  }

  /**
   * Yields the first violation of each kind. It searches in batches, since project 8's `search` cannot be told to stop.
   * The result does not depend on the sizes of the batches.
   */
  *findings(testing: Testing, options: SearchOptions, allowsEdgeCases: boolean): Generator<Found, undefined> {
    let isScheduleOwed = true // the first schedule, and one that is tried again, run even if the effort is used up

    while (isScheduleOwed || this.#hasEffortLeft()) {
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

  formatSummary(): string {
    const ms = performance.now() - this.#started
    const perSecond = Math.round((this.#actions / ms) * 1000)
    const rate = ms < minMsForRate ? "" : `, ${perSecond.toLocaleString("en-US")} per second`
    return `${count(this.schedules, "schedule")} (${count(this.#actions, "action")}, ${(ms / 1000).toFixed(1)} s${rate})`
  }

  #formatProgress(tried: number): string {
    return `${tried.toLocaleString("en-US")} of at most ${count(this.effort.maxTries, "schedule")}`
  }

  #hasEffortLeft(): boolean {
    return this.schedules < this.effort.maxTries && !this.effort.isOver()
  }

  #searchBatch(testing: Testing, options: SearchOptions, allowsEdgeCases: boolean): Found | null {
    const seed = options.seed + this.schedules
    this.currentSeed = seed

    const { raft } = withClusterForSeed({ raft: options.raft, allowsEdgeCases }, options.servers, seed)
    const { found, schedules, actions, never } = testing.search({
      ...options,
      raft,
      seed,
      schedules: this.#batchSize(seed),
      onProgress: (batch) => {
        this.currentSeed = seed + batch.schedules
        this.line.show(() => this.#formatProgress(this.schedules + batch.schedules))
      },
    })

    this.schedules += Math.max(1, schedules)
    this.#actions += actions
    this.never = never.filter((name) => this.never?.includes(name) ?? true)
    return found
  }

  /** As many schedules as fit in `batchMs`, at the rate so far. */
  #batchSize(firstSeed: number): number {
    const elapsedMs = performance.now() - this.#started + 1
    const size = Math.max(1, Math.floor((batchMs * this.schedules) / elapsedMs))

    // Each edge-case seed has a cluster of its own, so it cannot share a batch.
    if (isEdgeCaseSeed(firstSeed) || isEdgeCaseSeed(firstSeed + size)) return 1
    return Math.min(size, this.effort.maxTries - this.schedules)
  }
}
