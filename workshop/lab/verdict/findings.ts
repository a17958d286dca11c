/**
 * Finds the two steps that matter in a run that has gone wrong. The *mistake* is a step that breaks a rule. The
 * *violation* is the step, often much later and on another server, at which the cluster loses a safety property.
 */
import type { Violation } from "../../../projects/08-testing/contract.ts"
import type { BrokenRule } from "../../raft/invariants/rule-checker.ts"
import { endangersSafety } from "../../raft/scenes/check-step.ts"
import type { ClusterState, StepRecord } from "../../raft/scenes/replay.ts"

export type Mistake =
  | { readonly kind: "rule"; readonly at: number; readonly broken: BrokenRule }
  /** An invariant holds for every Raft, so it can show a mistake where the rules of projects 4 to 7 do not apply. */
  | { readonly kind: "invariant"; readonly at: number; readonly broken: Violation }

export interface ViolationAt extends Violation {
  readonly at: number
}

export interface Findings {
  /** `null` if no step before the violation is known to be wrong. */
  readonly mistake: Mistake | null
  readonly violation: ViolationAt | null
}

export const noFindings: Findings = { mistake: null, violation: null }

export function findingsIn(states: readonly ClusterState[]): Findings {
  const at = states.findIndex(({ stepRecord }) => stepRecord?.broken)
  const broken = states[at]?.stepRecord?.broken
  const violation = broken ? { ...broken, at } : null

  // After a violation, even correct code may be in a state for which there are no rules.
  const judged = violation ? states.slice(0, at + 1) : states
  const mistakes = judged.flatMap(({ stepRecord }, step) => (stepRecord ? mistakeIn(stepRecord, step) : []))

  const isDangerous = (mistake: Mistake): boolean => mistake.kind === "invariant" || endangersSafety(mistake.broken)
  return { mistake: mistakes.find(isDangerous) ?? mistakes[0] ?? null, violation }
}

function mistakeIn({ brokenRule, brokenInvariant }: StepRecord, at: number): readonly Mistake[] {
  if (brokenRule) return [{ kind: "rule", at, broken: brokenRule }]
  return brokenInvariant ? [{ kind: "invariant", at, broken: brokenInvariant }] : []
}

/** The ways in which `step` can fail without violating a property, and what the lab says that it does. */
export const stepErrors: ReadonlyMap<string, string> = new Map([
  ["step throws", "throws an error"],
  ["step never returns", "never returns"],
  ["invalid result", "returns an invalid result"],
])

export const isError = ({ property }: Violation): boolean => stepErrors.has(property)
