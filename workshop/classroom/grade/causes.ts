/** Sorts a project's failed checks by their likely cause, so that the feedback tells each mistake once. */
import type { CheckRecord, StageRecord } from "./record.ts"

/** A failed check, and the others that seem to fail for the same reason. */
export type Cause = [CheckRecord, ...CheckRecord[]]

export const rulesBrokenIn = ({ blame, rules }: CheckRecord): readonly number[] => blame?.rules ?? rules

/** The check that `test` would show. Older records do not say which it is. */
export const firstToFix = ({ checks }: StageRecord): CheckRecord | undefined =>
  checks.find(({ blame }) => blame?.isFirst) ?? checks.find(({ passed }) => !passed)

/**
 * Whether `check` seems to fail for the same reason as `first`. Errors are compared by where they come from, and wrong
 * results by their rules. A private check is never grouped with a public one, since `test` cannot show it.
 */
function isExplainedBy(first: CheckRecord, check: CheckRecord): boolean {
  if (check.isPrivate !== first.isPrivate) return false
  if (check.isPrivate) return check.message === first.message && check.rules.join() === first.rules.join()

  const isEitherAnError = Boolean(first.blame?.error ?? check.blame?.error)
  if (isEitherAnError) return first.blame?.error === check.blame?.error
  return rulesBrokenIn(check).some((rule) => rulesBrokenIn(first).includes(rule))
}

/** A check that cites more rules would seem to explain every other failure. */
const maxRulesOfSpecificCheck = 3

/** Groups the failed checks, with the one to fix first at the start. Checks of unwritten code are left out. */
export function causesOf(record: StageRecord): readonly Cause[] {
  const next = firstToFix(record)

  function rank(check: CheckRecord): number {
    if (check === next) return 0
    if (check.unsafe) return 1
    return rulesBrokenIn(check).length <= maxRulesOfSpecificCheck ? 2 : 3
  }

  const failed = record.checks.filter(({ passed, unwritten }) => !passed && !unwritten)
  const causes: Cause[] = []
  for (const check of failed.toSorted((a, b) => rank(a) - rank(b))) {
    const known = causes.find(([first]) => isExplainedBy(first, check))
    if (known) known.push(check)
    else causes.push([check])
  }

  return causes
}
