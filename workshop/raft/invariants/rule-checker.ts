/**
 * The types of `broken-rules.ts` and `contract-shapes.ts` in `tests/support/raft/`. They are loaded as bundles, because
 * a kit has them only in sealed form.
 */
import type * as z from "zod"
import type { Effect, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"

/** One call of `step`, with its arguments and its result. */
export interface ObservedStep {
  readonly before: RaftNode
  readonly event: RaftEvent
  readonly after: RaftNode
  readonly effects: readonly Effect[]
}

/** How a step differs from what the specs require. */
export interface BrokenRule {
  readonly project: number
  /** The numbers of the rules in that project's spec. */
  readonly rules: readonly number[]
  /** Such as "commitIndex 0". */
  readonly expected: string
  readonly got: string
  /** The exported function that is at fault, if it also gives a wrong result when it is called on its own. */
  readonly functionName?: "appendEntries" | "lead"
}

export interface RuleChecker {
  /** @param project  the project whose `step` was called: 5, 6 or 7 */
  allBrokenRules(step: ObservedStep, project: number): readonly BrokenRule[]
}

export type ResultShapes = Readonly<Record<"stepResult" | "fullStepResult" | "fullSendEffect", z.ZodType>>
