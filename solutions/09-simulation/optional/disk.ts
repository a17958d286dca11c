import type { Log, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Distribution, Millis, Random } from "../../../projects/09-simulation/contract.ts"
import { sample } from "./distribution.ts"
import { ActiveFaults } from "../../../projects/09-simulation/given/active-faults.ts"

/** Optional, rules 46 and 47. A server's disk. Only the time it takes to save is simulated. */
export class Disk {
  readonly #usual: Distribution
  readonly #random: Random
  readonly #extras = new ActiveFaults<Distribution>()

  constructor(usual: Distribution, random: Random) {
    this.#usual = usual
    this.#random = random
  }

  /** @returns a function that ends the slowdown */
  slowDown(extra: Distribution): () => void {
    return this.#extras.add(extra)
  }

  /** Returns how long it takes to save a step's changes. */
  timeToSave(before: RaftNode, after: RaftNode): Millis {
    if (isSaved(before, after)) return 0
    const times = [this.#usual, ...this.#extras.values].map((each) => sample(each, this.#random))
    return times.reduce((sum, time) => sum + time, 0)
  }
}

/** Whether Figure 2's "persistent state on all servers" is unchanged. */
function isSaved(before: RaftNode, after: RaftNode): boolean {
  return (
    before.currentTerm === after.currentTerm &&
    before.votedFor === after.votedFor &&
    (before.log === after.log || isSameLog(before.log, after.log))
  )
}

/** Compares logs by value, so a copy with the same entries counts as unchanged. */
function isSameLog(a: Log, b: Log): boolean {
  if (a.entries.length !== b.entries.length || a.base.index !== b.base.index) return false
  return a.entries.every((entry, i) => {
    const other = b.entries[i]
    return entry === other || JSON.stringify(entry) === JSON.stringify(other)
  })
}
