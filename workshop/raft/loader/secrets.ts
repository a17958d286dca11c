/** The types of `tests/support/tickets/`, which has the answers to the tickets that end projects 7, 8 and 10. */
import type { Raft } from "../../../projects/08-testing/contract.ts"
import type { Project as System } from "../../../projects/10-the-system/contract.ts"
import type { Edit } from "../../test-runner/suite/mutants.ts"

/** Something that a student has to find. */
export interface Mystery {
  /** They are shown one at a time. */
  readonly hints: readonly string[]
  /** It is shown after the win. */
  readonly cause: string
}

interface Mistake extends Mystery {
  /** With these, `verify` shows that the ticket can be won. */
  readonly fix: readonly Edit[]
}

export interface TheirMistakes {
  readonly lostWrite: Mistake
  readonly noLeader: Mistake
  /** Repeats the situation in which the operators had no leader, and says whether that still happens. */
  readonly hasStalemate: (raft: Raft) => boolean
  /** What the operators know of that situation. */
  readonly evidence: string
}

export interface Suspect extends Mystery {
  readonly name: string
  /** What its operators say. */
  readonly report: string
  /** The id of its planted bug. Without one, it is the reference solution. */
  readonly bug?: string
}

export interface SlowCluster {
  /** Adds both causes of waste to a replica. */
  readonly slowed: (handle: System["handle"]) => System["handle"]
  readonly entries: Mystery
  readonly saves: Mystery
}

export interface Secrets {
  readonly theirMistakes: TheirMistakes
  readonly fiveRafts: readonly Suspect[]
  readonly slowCluster: SlowCluster
}
