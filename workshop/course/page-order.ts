/**
 * The order in which a student who follows the spec can make tests pass. `teach/verify/lesson-steps.ts` checks it. A
 * lesson step is a section of the spec that has rules, and a group is the tests whose ids begin alike, such as `4c`.
 */
import { groupOf, isOptional } from "./required.ts"
import { memoize } from "../lib/memoize.ts"
import type { Hint, Rule, Spec } from "./spec.ts"

export interface OrderedTest {
  readonly id: string
  readonly rules: readonly number[]
  /** More than 1 for a long test: many random events, or real servers. */
  readonly timeFactor: number
}

type Rules = Pick<Spec, "rules">

const isLong = ({ timeFactor }: OrderedTest): boolean => timeFactor > 1

/**
 * Returns the lesson step after which a test can pass. That is the step of the last rule that the test cites, but not
 * before the first step of its group. A long test may reach any of its group's code, so it can pass only after the
 * group's last step.
 */
export function lessonStepOf({ rules }: Rules, test: OrderedTest): number {
  const cited = rules.filter(({ number }) => test.rules.includes(number))
  const steps = stepsOfGroup({ rules }, groupOf(test))
  const earliest = isLong(test) ? steps.at(-1) : steps[0]
  return Math.max(earliest ?? 0, ...cited.map(({ lessonStep }) => lessonStep))
}

/** Returns the first rule of a test's lesson step. It has the step's number and page. */
export function firstRuleOfStep(spec: Rules, test: OrderedTest): Rule | undefined {
  const step = lessonStepOf(spec, test)
  return spec.rules.find(({ lessonStep }) => lessonStep === step)
}

export const firstLessonStepOf = (spec: Rules, group: string): number => stepsOfGroup(spec, group)[0] ?? 0

/**
 * Returns the lesson step of each of a group's rules, ignoring optional rules if the group has required ones. A group
 * without rules of its own, such as one of corner cases, gets the last step of the groups with earlier letters.
 */
function stepsOfGroup({ rules }: Rules, group: string): readonly number[] {
  const inGroup = rules.filter((rule) => rule.group === group)
  const required = inGroup.filter(({ isOptional }) => !isOptional)
  if (required.length > 0) return required.map(({ lessonStep }) => lessonStep)
  if (inGroup.length > 0) return inGroup.map(({ lessonStep }) => lessonStep)

  const previous = rules.findLast((rule) => rule.group < group && !rule.isOptional)
  return previous ? [previous.lessonStep] : []
}

/**
 * Sorts tests by step. Within a step, the tests of that step's own group come first, and then the tests of other groups
 * that also need the step. Among each of those, the short tests come before the long ones, whose failures are harder to
 * read.
 * @param tests  sorted by id
 */
export function inPageOrder<T extends OrderedTest>(spec: Rules, tests: readonly T[]): readonly T[] {
  const withSteps = tests.map((test) => {
    const lessonStep = lessonStepOf(spec, test)
    const hasWaited = !spec.rules.some((rule) => rule.lessonStep === lessonStep && rule.group === groupOf(test))
    return { test, lessonStep, hasWaited: Number(hasWaited), isLong: Number(isLong(test)) }
  })

  return withSteps
    .toSorted((a, b) => a.lessonStep - b.lessonStep || a.hasWaited - b.hasWaited || a.isLong - b.isLong)
    .map(({ test }) => test)
}

/**
 * Returns a test among `others` that the student should fix before `test`, because it belongs to an earlier step.
 * A test in the first step of its group never waits.
 */
export function waitsFor<T extends OrderedTest>(spec: Rules, test: OrderedTest, others: readonly T[]): T | undefined {
  const lessonStep = lessonStepOf(spec, test)
  if (lessonStep === firstLessonStepOf(spec, groupOf(test))) return undefined
  return inPageOrder(spec, others).find((other) => lessonStepOf(spec, other) < lessonStep)
}

/**
 * Returns a function that finds, for one of `tests`, the others that a student who follows the spec makes pass in
 * earlier steps. Optional parts and chapters can be done in any order, or not at all. So an optional part comes before
 * nothing else, and the steps of a chapter come only before the later steps of that chapter.
 */
export function earlierTestsAmong<T extends OrderedTest>(
  spec: Pick<Spec, "rules" | "hasChapters">,
  tests: readonly T[],
): (test: T) => readonly T[] {
  const positionOf = memoize((test: T) => ({
    lessonStep: lessonStepOf(spec, test),
    isOptional: isOptional(spec, test),
    page: spec.rules.find(({ group }) => group === groupOf(test))?.path,
  }))

  const comesBefore = (a: T, b: T): boolean => {
    const first = positionOf(a)
    const second = positionOf(b)
    if (first.lessonStep >= second.lessonStep) return false
    if (!spec.hasChapters) return !first.isOptional

    // A chapter is a page, which may have several groups, and may be optional as a whole.
    return first.page === second.page && (second.isOptional || !first.isOptional)
  }

  return (test) => tests.filter((other) => comesBefore(other, test))
}

/**
 * Returns the hints for the rules that a test has found broken, the most relevant first. Rules of the test's own group
 * come first, and then those of the latest lesson step, since the rules of earlier steps have passed their own tests.
 * For the same reason, if any of the rules is optional, the required ones are ignored. Before all of them comes a hint
 * whose title names the test.
 * @param test  may also be a whole group. None of its steps is known to pass, so its hints keep the order of their page
 */
export function hintsFor(
  { rules, hints }: Pick<Spec, "rules" | "hints">,
  test: Omit<OrderedTest, "timeFactor">,
): readonly Hint[] {
  const named = rules.filter(({ number }) => test.rules.includes(number))
  const optional = named.filter(({ isOptional }) => isOptional)
  const cited = optional.length > 0 ? optional : named

  const isGroup = !test.id.includes(".")
  if (isGroup) return hints.filter((hint) => cited.some(({ number }) => hint.rules.includes(number)))

  const group = groupOf(test)
  const ranked = cited.toSorted(
    (a, b) => Number(b.group === group) - Number(a.group === group) || b.lessonStep - a.lessonStep,
  )
  const matching = ranked.flatMap(({ number }) => hints.filter((hint) => hint.rules.includes(number)))
  const forThisTest = matching.filter(({ title }) => title.split(/[ ,]/).includes(test.id))
  return [...new Set([...forThisTest, ...matching])]
}
