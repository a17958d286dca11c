// The two checkers of a simulation, one for safety and one for liveness. Each throws `Broken` when it finds a
// violation.

import { emptyHistory, inspect, remember } from "#08-testing"
import type { Effect, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { HistoryVariables, Property } from "../../../projects/08-testing/contract.ts"
import type { Millis } from "../../../projects/09-simulation/contract.ts"
import { Broken } from "../../../projects/09-simulation/given/broken.ts"

/** Optional, rule 56. Safety: nothing bad ever happens. Checks the whole cluster after every step and every crash. */
export class SafetyJudge {
  readonly #properties: readonly Property[]
  #nodes: readonly RaftNode[]
  #history: HistoryVariables = emptyHistory

  constructor(properties: readonly Property[], nodes: readonly RaftNode[]) {
    this.#properties = properties
    this.#nodes = nodes
  }

  /** How many entries have been committed. */
  get commits(): number {
    return this.#history.committed.length
  }

  /**
   * Call this after every step and every crash.
   * @throws Broken if a property does not hold
   */
  saw(before: RaftNode, after: RaftNode, effects: readonly Effect[]): void {
    if (after !== before) this.#nodes = this.#nodes.map((node) => (node.id === before.id ? after : node))
    if (this.#isAheadOfHistory(after)) this.#history = remember(this.#history, after)

    const transition = { before, after, effects, nodes: this.#nodes, history: this.#history }
    const violation = inspect(this.#properties, transition)
    if (violation) throw new Broken(violation.property, violation.what)
  }

  /**
   * Whether `remember` may find anything new in this state. Few steps have any news, so asking first keeps a long run
   * quick even with a `remember` that copies the whole history. You can leave this out.
   */
  #isAheadOfHistory({ role, currentTerm, commitIndex, lastApplied }: RaftNode): boolean {
    const { leaders, committed, applied } = this.#history
    const isNewLeader = role === "leader" && leaders[currentTerm] === undefined
    return isNewLeader || commitIndex > committed.length || lastApplied > applied.length
  }
}

/** Optional, rules 57 and 58. Liveness: once all faults are over, there is a leader and clients get replies. */
export class LivenessJudge {
  /** A leader must be elected by this time, and clients must receive replies from then on. */
  readonly deadline: Millis
  readonly #recovery: Millis
  readonly #clientTimeoutMs: Millis
  /**
   * For each client, the number of consecutive requests it has given up on. Only requests made after the deadline
   * count.
   */
  readonly #failures = new Map<string, number>()

  constructor(lastFaultEnds: Millis, recovery: Millis, clientTimeoutMs: Millis) {
    this.deadline = lastFaultEnds + recovery
    this.#recovery = recovery
    this.#clientTimeoutMs = clientTimeoutMs
  }

  /** Call this at the deadline. */
  expectLeader(hadOne: boolean): void {
    if (hadOne) return
    throw new Broken("Recovery", `no leader for ${String(this.#recovery)} ms after the last fault ended`)
  }

  answered(client: string): void {
    this.#failures.delete(client)
  }

  /**
   * Records that a client got no reply to the request that it made at the time `invoked`. A single request may fail,
   * for example because of a new election. However, a client's requests must not keep failing for longer than the
   * cluster may need to recover.
   */
  gaveUp(client: string, invoked: Millis): void {
    if (invoked < this.deadline) return

    const count = (this.#failures.get(client) ?? 0) + 1
    this.#failures.set(client, count)
    if (count * this.#clientTimeoutMs < this.#recovery) return

    const what = `${client} got no reply to its last ${String(count)} requests, although all faults have ended`
    throw new Broken("Every client is answered", what)
  }
}
