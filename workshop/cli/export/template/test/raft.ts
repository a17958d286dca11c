/** Provided: the Raft that the servers run, for the fuzzers and the simulator. */
import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import type { Property, Raft } from "../../../../../projects/08-testing/contract.ts"

export const raft: Raft = { initialNode, step }

/** What `test/fuzz.ts` examines. */
export const fuzzTargets = { "the servers' Raft": raft }

/** Any properties that `test/fuzz.ts` should check in addition to its own. */
export const moreProperties: readonly Property[] = []
