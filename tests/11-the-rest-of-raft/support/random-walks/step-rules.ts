/**
 * Applies the per-step checks of chapters 2, 3 and 4 (the `rules.ts` in each chapter's folder) to the student's `step`.
 */
import type { Chapter, FullStep } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { checkBacktracking } from "../backtracking/rules.ts"
import type { ObservedStep } from "../configurations.ts"
import { checkMembership } from "../membership/rules.ts"
import { stepWith } from "../project.ts"
import { checkSnapshots } from "../snapshots/rules.ts"

/** Returns the functions that compare a step with the rules of chapters 2, 3 and 4, if they are included. */
export function stepRules(chapters: readonly Chapter[]): readonly ((step: ObservedStep) => void)[] {
  const rules = []
  if (chapters.includes("backtracking")) rules.push(checkBacktracking)
  if (chapters.includes("snapshots")) rules.push(checkSnapshots)
  if (chapters.includes("membership")) rules.push(checkMembership)
  return rules
}

/** Like `stepWith`, but every step is checked by `stepRules`. */
export function checkedStepWith(chapters: readonly Chapter[], lease: number | null = null): FullStep {
  const step = stepWith(chapters, lease)
  const rules = stepRules(chapters)
  return (before, event) => {
    const result = step(before, event)
    for (const check of rules) check({ before, event, after: result.state, effects: result.effects })
    return result
  }
}
