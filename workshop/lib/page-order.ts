/** The order in which a learner who follows the spec can make checks pass. `run/verify/steps.ts` proves it. */
import { groupOf } from "./core.ts"
import type { Hint, Spec } from "./spec.ts"

interface Cites {
  readonly id: string
  readonly rules: readonly number[]
}

/** The step of the spec after which a check can pass: that of its last rule, but none before its group begins. */
export function stepOf({ rules }: Pick<Spec, "rules">, check: Cites): number {
  const cited = rules.filter(({ number }) => check.rules.includes(number))
  return Math.max(stepOfGroup({ rules }, groupOf(check)), ...cited.map(({ step }) => step))
}

/** A group that has no rules of its own, such as one of corner cases, follows the groups with earlier letters. */
function stepOfGroup({ rules }: Pick<Spec, "rules">, group: string): number {
  const first = rules.find((rule) => rule.group === group)
  return first?.step ?? rules.findLast((rule) => rule.group < group && !rule.isFurther)?.step ?? 0
}

/**
 * Sorts checks by step. Within a step, its own group comes first, and then the checks that had to wait for it.
 * @param checks  sorted by id
 */
export function inPageOrder<C extends Cites>(spec: Pick<Spec, "rules">, checks: readonly C[]): readonly C[] {
  const placed = checks.map((check) => {
    const step = stepOf(spec, check)
    const isOwn = spec.rules.some((rule) => rule.step === step && rule.group === groupOf(check))
    return { check, place: 2 * step + (isOwn ? 0 : 1) }
  })
  return placed.toSorted((a, b) => a.place - b.place).map(({ check }) => check)
}

/** The hints for a check's rules. Those for its last step come first, since the rules of earlier steps have passed their own checks. */
export function hintsFor({ rules, hints }: Pick<Spec, "rules" | "hints">, check: Cites): readonly Hint[] {
  const cited = rules.filter(({ number }) => check.rules.includes(number))
  const lastStep = (hint: Hint): number =>
    Math.max(-1, ...cited.filter(({ number }) => hint.rules.includes(number)).map(({ step }) => step))
  return hints.filter((hint) => lastStep(hint) >= 0).toSorted((a, b) => lastStep(b) - lastStep(a))
}
