/** Sorts a project's failed checks by their likely cause, so that the feedback tells each mistake once. */
import type { CheckRecord, StageRecord } from "./record.ts"

/** A failed check, and the others that seem to fail for the same reason. */
export type Cause = [CheckRecord, ...CheckRecord[]]

export const brokenBy = ({ blame, rules }: CheckRecord): readonly number[] => blame?.rules ?? rules

/** The check that `test` would show. Older records do not say which it is. */
export const firstToMend = ({ checks }: StageRecord): CheckRecord | undefined =>
  checks.find(({ blame }) => blame?.isFirst) ?? checks.find(({ passed }) => !passed)

/**
 * An error is known by where it comes from, and a wrong result by its rules. A private check stands alone, since `test`
 * cannot show it.
 */
function isExplainedBy(first: CheckRecord, check: CheckRecord): boolean {
  if (check.isPrivate !== first.isPrivate) return false
  if (check.isPrivate) return check.message === first.message && check.rules.join() === first.rules.join()
  if (first.blame?.error ?? check.blame?.error) return first.blame?.error === check.blame?.error
  return brokenBy(check).some((rule) => brokenBy(first).includes(rule))
}

/** The first thing to mend comes first. Code that is not written is no cause. */
export function causesOf(record: StageRecord): readonly Cause[] {
  const next = firstToMend(record)
  // A check that cites many rules would seem to explain everything.
  const rank = (check: CheckRecord): number =>
    check === next ? 0 : check.unsafe ? 1 : brokenBy(check).length <= 3 ? 2 : 3
  const failed = record.checks.filter(({ passed, unwritten }) => !passed && !unwritten)
  const causes: Cause[] = []
  for (const check of failed.toSorted((a, b) => rank(a) - rank(b))) {
    const known = causes.find(([first]) => isExplainedBy(first, check))
    if (known) known.push(check)
    else causes.push([check])
  }
  return causes
}
