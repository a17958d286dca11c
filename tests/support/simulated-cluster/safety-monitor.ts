/** Checks Raft's safety properties while a test drives a cluster (see `network.ts`). */
import { fail } from "#suite"
import type { AppendEntriesResponse, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Violation } from "../../../projects/08-testing/contract.ts"
import { figure3Descriptions } from "../../../workshop/raft/invariants/safety-properties.ts"
import {
  brokenInvariant,
  emptyHistory,
  figure3,
  inspect,
  lastDifference,
  remember,
  type Stepped,
} from "../reference.ts"

/**
 * Records what a cluster has done so far. After each server's step, it checks the single-server invariants and the
 * properties in Figure 3. It uses only states and effects.
 */
export class SafetyMonitor {
  readonly #nodes = new Map<ServerId, RaftNode>()
  #history = emptyHistory

  /** How many entries have been committed. */
  get committed(): number {
    return this.#history.committed.length
  }

  /** Records that a server has started, either for the first time or after a crash. */
  begin(node: RaftNode): void {
    this.step({ before: this.#nodes.get(node.id) ?? node, after: node, effects: [] })
  }

  /**
   * Records one step of a server. Throws if the step violates an invariant, or if the cluster now violates a property.
   */
  step(step: Stepped): void {
    checkInvariants(step)
    this.record(step)
  }

  /** Like `step`, but skips the single-server invariants, for a caller that has already checked them. */
  record(step: Stepped): void {
    const { before, after } = step
    this.#nodes.set(after.id, after)
    this.#history = remember(this.#history, after)

    const cluster = { before, after, effects: [], nodes: [...this.#nodes.values()], history: this.#history }
    assertNone(inspect(figure3, cluster))

    for (const effect of step.effects) {
      if (effect.type === "send" && effect.message.type === "AppendEntriesResponse") {
        this.#checkAcknowledgement(after, effect.message)
      }
    }
  }

  /** Checks that when a follower acknowledges entries, its log matches the leader's up to matchIndex. */
  #checkAcknowledgement({ id, log, currentTerm }: RaftNode, { success, matchIndex }: AppendEntriesResponse): void {
    const leader = [...this.#nodes.values()].find((node) => node.role === "leader" && node.currentTerm === currentTerm)
    if (!success || !leader) return

    const different = lastDifference(leader.log, log, matchIndex)
    if (different === null) return

    const description = `${id} replies that it has everything up to entry ${matchIndex}, but its entry ${different} differs from the leader's`
    failProperty("A follower confirms only entries that its leader has", description)
  }
}

/** Checks one step of a server, independently of the other servers. */
export function checkInvariants(step: Stepped): void {
  assertNone(brokenInvariant(step))
}

function assertNone(violation: Violation | null): void {
  if (violation) failProperty(figure3Descriptions.get(violation.property) ?? violation.property, violation.what)
}

/** Fails the test, reporting that `description` breaks `property`. */
export function failProperty(property: string, description: string): never {
  return fail("wrong-result", description, { expected: property, got: description })
}
