/** What a Raft behind `--program` adds to project 8: see workshop/raft/program/. No other Raft has any of this. */

import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Action, Raft, World } from "../../projects/08-testing/contract.ts"

/** It may have actions of its own. For each schedule, it returns a function that now and then proposes one. */
export type WithMoreActions = Raft & { readonly moreActions?: (seed: number) => (world: World) => Action | null }

interface ProgramNode extends RaftNode {
  /** Its `log` is whole, but the Raft itself has only a snapshot of the entries up to this one. */
  readonly snapshotIndex: number
  /** The term that the Raft has for that entry, if that is known. */
  readonly snapshotTerm: number | null
  /** Whether the server has moved on since it was last seen in this state. */
  readonly isStale: boolean
  /** What the last call did that a comparison of states does not show. */
  readonly report: { readonly call: string | null; readonly did: readonly string[]; readonly note: string | null }
}

export const isProgramNode = (node: RaftNode): node is ProgramNode => "report" in node
