/**
 * Decides which checks must catch a planted bug. A learner who passes the core is told "done", so a bug in a core rule
 * must fail the core.
 */
import { furtherRules, isFurther } from "../course/core.ts"
import { isSafetyId } from "../course/safety.ts"
import type { Spec } from "../course/spec.ts"
import type { Bug } from "../suite/mutants.ts"
import type { CheckInfo } from "../suite/protocol.ts"

export interface PlantedBug extends Bug {
  /** Whether a failure of this check shows that the suite catches the bug. */
  readonly isCatcher: (check: Pick<CheckInfo, "id" | "rules">) => boolean
  /** Describes those checks: `core check for rule 3 or 4`. */
  readonly catcher: string
}

/**
 * A bug that breaks a core rule needs a core check that cites such a rule. Any other bug needs a check that cites one
 * of its rules. If the core is one chapter, the check must be in that rule's chapter. A bug may name rules of several
 * chapters, but only the chapter that contains it can catch it, because a chapter's checks run no code from the others
 * (see `cores.ts`). A safety check does not count, since it has no points to lose, except for a bug that only its
 * generated runs reach.
 */
export function withCatchers(bug: Bug, spec: Pick<Spec, "rules" | "isChoice">): PlantedBug {
  const further = furtherRules(spec)
  const core = spec.rules.filter(({ number }) => bug.breaks.includes(number) && !further.has(number))

  if (core.length === 0) {
    const isCatcher: PlantedBug["isCatcher"] = ({ id, rules }) =>
      !isSafetyId(id) && rules.some((rule) => bug.breaks.includes(rule))
    return { ...bug, isCatcher, catcher: `check for rule ${bug.breaks.join(" or ")}` }
  }

  const needsSafetyCheck = bug.limitsMark === "endangers data in a rare run"
  const isCatcher: PlantedBug["isCatcher"] = ({ id, rules }) => {
    if (isSafetyId(id) !== needsSafetyCheck || isFurther(spec, { rules })) return false

    const cited = core.filter(({ number }) => rules.includes(number))
    return spec.isChoice ? cited.some(({ group }) => id.startsWith(`${group}.`)) : cited.length > 0
  }

  const kind = further.size > 0 || spec.isChoice ? "core check" : "check"
  const numbers = core.map(({ number }) => number).join(" or ")
  return { ...bug, isCatcher, catcher: `${kind} for rule ${numbers}` }
}
