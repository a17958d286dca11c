/**
 * Proves that the safety checks limit the marks of the right planted bugs, and of no others. A project's mark is
 * limited if any of its safety checks fails: see `classroom/grade/safety.ts`.
 */
import { isSafetyId, showsDanger } from "../course/safety.ts"
import type { Bug } from "../suite/mutants.ts"
import type { CheckOutcome } from "../run/outcome.ts"

/** Describes how the results of the safety checks contradict what `bugs.diff` says about a bug. */
export function safetyProblem({ id, unsafe, limitsMark }: Bug, checks: readonly CheckOutcome[]): string | undefined {
  const safetyChecks = checks.filter((check) => isSafetyId(check.id))
  if (safetyChecks.length === 0) return undefined // only projects 4 to 7 have them

  const danger = safetyChecks.find((check) => showsDanger(check.id, check.failure))
  const failed = danger ?? safetyChecks.find(({ failure }) => failure)

  const isMarkedDangerous = unsafe !== undefined || limitsMark?.startsWith("endangers data") === true
  if (isMarkedDangerous) {
    if (danger) return undefined
    return `${id} endangers data, but no safety check finds that: give one a situation that shows it`
  }

  if (!failed) {
    if (limitsMark === undefined) return undefined
    return `${id} passes the safety checks: remove its line "# ${limitsMark}"`
  }

  const isMarkedTooBroken = limitsMark !== undefined // the other labels were handled above
  if (isMarkedTooBroken && !danger) return undefined

  const mark = danger ? "endangers data" : "too broken to be judged safe"
  return `${id} fails ${failed.id}, which limits the mark (${failed.failure?.summary ?? ""}): correct the check, or add "# ${mark}" to the bug`
}
