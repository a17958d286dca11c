/**
 * Decides which tests must catch a planted bug.
 *
 * A spec's rules are either required or optional. A student whose required tests pass is told "done", so it is not
 * enough that an optional test catches a bug in a required rule. Likewise, a student who is told that a lesson step
 * passes no longer looks for mistakes there, so a test of a later step comes too late.
 */
import { lessonStepOf, type OrderedTest } from "../../course/page-order.ts"
import { optionalRules, isOptional, groupOf } from "../../course/required.ts"
import { isSafetyId } from "../../course/safety.ts"
import type { Rule, Spec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { Bug } from "../../test-runner/suite/mutants.ts"

export interface PlantedBug extends Bug {
  /** Whether a failure of this test shows that the suite catches the bug. */
  readonly isCatcher: (test: OrderedTest) => boolean
  /** Describes the tests that count as catching the bug, as in `required test for rule 3 or 4`. */
  readonly catcherDescription: string
}

/** Adds to a bug which tests count as catching it. Such a test always cites a rule that the bug breaks. */
export function withCatchingTests(
  bug: Bug,
  spec: Pick<Spec, "rules" | "hasChapters">,
  { catchesBugsInTheirStep = false }: Pick<Stage, "catchesBugsInTheirStep"> = {},
): PlantedBug {
  const optional = optionalRules(spec)
  const brokenRequiredRules = spec.rules.filter(({ number }) => bug.breaks.includes(number) && !optional.has(number))

  if (brokenRequiredRules.length === 0) {
    const isCatcher: PlantedBug["isCatcher"] = ({ id, rules }) =>
      !isSafetyId(id) && rules.some((rule) => bug.breaks.includes(rule))
    return { ...bug, isCatcher, catcherDescription: `test for rule ${bug.breaks.join(" or ")}` }
  }

  // An ordinary test must catch the bug, because a bug must cost points, and safety tests are worth none. The exception
  // is a bug that shows only in the safety tests' generated scenarios. `bugs.diff` gives such a bug the label below.
  const needsSafetyTest = bug.scoreCapReason === "endangers data in a rare run"

  const isInTime = (test: OrderedTest, rule: Rule): boolean =>
    !catchesBugsInTheirStep || lessonStepOf(spec, test) <= rule.lessonStep

  const isCatcher: PlantedBug["isCatcher"] = (test) => {
    const { id, rules } = test
    const isRightKind = needsSafetyTest ? isSafetyId(id) : !isSafetyId(id)
    if (!isRightKind) return false
    if (isOptional(spec, { rules })) return false

    const cited = brokenRequiredRules.filter((rule) => rules.includes(rule.number) && isInTime(test, rule))
    if (!spec.hasChapters) return cited.length > 0

    // A student may do just one chapter, which is one group of tests. So the test must be in the rule's own group.
    // Only the chapter that contains the bug can fail, since a chapter's tests run no code from the others.
    return cited.some(({ group }) => group === groupOf({ id }))
  }

  const kind = optional.size > 0 || spec.hasChapters ? "required test" : "test"
  const numbers = brokenRequiredRules.map(({ number }) => number).join(" or ")
  const where = catchesBugsInTheirStep ? " in that rule's lesson step" : ""
  return { ...bug, isCatcher, catcherDescription: `${kind} for rule ${numbers}${where}` }
}
