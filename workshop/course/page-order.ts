/**
 * The order in which a student who follows the spec can make checks pass. `verify/lesson-steps.ts` proves it. A "step" here is
 * a section of the spec that has rules, and a "group" is the checks whose ids begin alike, such as `4c`.
 */
import { groupOf } from "./required.ts"
import type { Hint, Spec } from "./spec.ts"

export interface OrderedCheck {
  readonly id: string
  readonly rules: readonly number[]
  /** More than 1 for a long check: many random events, or real servers. */
  readonly timeFactor: number
}

type Rules = Pick<Spec, "rules">

const isLong = ({ timeFactor }: OrderedCheck): boolean => timeFactor > 1

/**
 * The step after which a check can pass: the step of the last rule that it cites, but not before its group's first
 * step. A long check may reach any of its group's code, so it waits for the group's last step.
 */
export function lessonStepOf({ rules }: Rules, check: OrderedCheck): number {
  const cited = rules.filter(({ number }) => check.rules.includes(number))
  const steps = stepsOfGroup({ rules }, groupOf(check))
  const earliest = isLong(check) ? steps.at(-1) : steps[0]
  return Math.max(earliest ?? 0, ...cited.map(({ step }) => step))
}

export const firstLessonStepOf = (spec: Rules, group: string): number => stepsOfGroup(spec, group)[0] ?? 0

/** A group that has no rules of its own, such as one of corner cases, follows the groups with earlier letters. */
function stepsOfGroup({ rules }: Rules, group: string): readonly number[] {
  const inGroup = rules.filter((rule) => rule.group === group)
  const required = inGroup.filter(({ isOptional }) => !isOptional)
  if (required.length > 0) return required.map(({ step }) => step)
  if (inGroup.length > 0) return inGroup.map(({ step }) => step)

  const previous = rules.findLast((rule) => rule.group < group && !rule.isOptional)
  return previous ? [previous.step] : []
}

/**
 * Sorts checks by step. Within a step, its own group comes first, and then the checks that had to wait for it. In both,
 * the short checks come before the long ones, whose failures are harder to read.
 * @param checks  sorted by id
 */
export function inPageOrder<C extends OrderedCheck>(spec: Rules, checks: readonly C[]): readonly C[] {
  const placed = checks.map((check) => {
    const step = lessonStepOf(spec, check)
    const hasWaited = !spec.rules.some((rule) => rule.step === step && rule.group === groupOf(check))
    return { check, step, hasWaited: Number(hasWaited), isLong: Number(isLong(check)) }
  })

  return placed
    .toSorted((a, b) => a.step - b.step || a.hasWaited - b.hasWaited || a.isLong - b.isLong)
    .map(({ check }) => check)
}

/**
 * Returns a check among `others` that the student should fix before `check`, because it belongs to an earlier step.
 * A check in the first step of its group never waits.
 */
export function waitsFor<C extends OrderedCheck>(
  spec: Rules,
  check: OrderedCheck,
  others: readonly C[],
): C | undefined {
  const step = lessonStepOf(spec, check)
  if (step === firstLessonStepOf(spec, groupOf(check))) return undefined
  return inPageOrder(spec, others).find((other) => lessonStepOf(spec, other) < step)
}

/**
 * The hints for the rules that a check has found broken. Those for its own group's rules come first, and then those for
 * the last step, since the rules of earlier steps have passed their own checks. For the same reason, the required rules
 * do not count beside an optional one.
 */
export function hintsFor(
  { rules, hints }: Pick<Spec, "rules" | "hints">,
  check: Omit<OrderedCheck, "timeFactor">,
): readonly Hint[] {
  const named = rules.filter(({ number }) => check.rules.includes(number))
  const optional = named.filter(({ isOptional }) => isOptional)
  const cited = optional.length > 0 ? optional : named

  const group = groupOf(check)
  const ranked = cited.toSorted((a, b) => Number(b.group === group) - Number(a.group === group) || b.step - a.step)
  const matching = ranked.flatMap(({ number }) => hints.filter((hint) => hint.rules.includes(number)))
  return [...new Set(matching)]
}
