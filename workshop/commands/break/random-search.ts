import type { Found, Project as Testing, SearchOptions } from "../../../projects/08-testing/contract.ts"
import { progressLine } from "../../lib/text/output.ts"
import { count } from "../../lib/text/style.ts"
import { inClusterOf } from "../../raft/choose/choose.ts"
import { isUnusual } from "../../raft/link/unusual.ts"
import { kindOf } from "../../raft/choose/findings.ts"
import type { Effort } from "./effort.ts"

/** Tries one seed after another, and shows its progress. */
export class RandomSearch {
  readonly effort: Effort
  readonly line = progressLine()
  /** The kinds of violation that have been found: see `kindOf`. */
  readonly kinds = new Set<string>()
  /** The seed that is being tried. */
  current = 0
  schedules = 0
  /** The cases that no schedule has had. */
  never: readonly string[] | undefined
  #actions = 0
  readonly #started = performance.now()

  constructor(effort: Effort) {
    this.effort = effort
  }

  /**
   * Yields the first violation of each kind. It searches in portions of about 200 ms, since project 8's `search` cannot
   * be told to stop. The result does not depend on their sizes.
   */
  *findings(testing: Testing, options: SearchOptions, canVary: boolean): Generator<Found, undefined> {
    for (let isDue = true; isDue || (this.schedules < this.effort.most && !this.effort.isOver());) {
      const portion = Math.max(1, Math.floor((200 * this.schedules) / (performance.now() - this.#started + 1)))
      const seed = (this.current = options.seed + this.schedules)
      const { raft } = inClusterOf({ raft: options.raft, canVary }, options.servers, seed)
      const { found, schedules, actions, never } = testing.search({
        ...options,
        raft,
        seed,
        schedules:
          isUnusual(seed) || isUnusual(seed + portion) ? 1 : Math.min(portion, this.effort.most - this.schedules),
        onProgress: (more) => {
          this.current = seed + more.schedules
          this.line.show(() => `… ${this.formatProgress(more)}`)
        },
      })
      this.schedules += Math.max(1, schedules)
      this.#actions += actions
      this.never = never.filter((name) => this.never?.includes(name) ?? true)
      isDue = !!found && !this.kinds.has(kindOf(found.violation))
      if (!found || !isDue) continue
      this.kinds.add(kindOf(found.violation))
      this.line.clear()
      yield found
      this.schedules-- // that schedule is tried again, and may now get further
    }
    this.line.clear()
  }

  formatProgress(more = { schedules: 0, actions: 0 }): string {
    const ms = performance.now() - this.#started
    const actions = this.#actions + more.actions
    const rate = ms < 50 ? "" : `, ${Math.round((actions / ms) * 1000).toLocaleString("en-US")} per second`
    return `${count(this.schedules + more.schedules, "schedule")} (${count(actions, "action")}, ${(ms / 1000).toFixed(1)} s${rate})`
  }
}
