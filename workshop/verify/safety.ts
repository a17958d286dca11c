/**
 * Proves that the safety tests limit the marks of the right planted bugs, and of no others. A project's mark is
 * limited if any of its safety tests fails: see `classroom/grade/safety.ts`.
 */
import { isSafetyId, showsDanger } from "../course/safety.ts"
import type { Bug } from "../suite/mutants.ts"
import type { CheckOutcome } from "../run/outcome.ts"

/** Describes how the results of the safety tests contradict what `bugs.diff` says about a bug, as a clause. */
export function safetyProblem({ unsafe, limitsMark }: Bug, tests: readonly CheckOutcome[]): string | undefined {
  const safetyTests = tests.filter((test) => isSafetyId(test.id))
  if (safetyTests.length === 0) return undefined // only projects 4 to 7 have them

  const danger = safetyTests.find((test) => showsDanger(test.id, test.failure))
  const failed = danger ?? safetyTests.find(({ failure }) => failure)

  const isMarkedDangerous = unsafe !== undefined || limitsMark?.startsWith("endangers data") === true
  if (isMarkedDangerous) {
    if (danger) return undefined
    return "is labelled as unsafe or as endangering data, but no safety test shows that. If it cannot lose or change data, remove that line below its heading. If it can, give a safety test a situation that shows it"
  }

  if (!failed) {
    if (limitsMark === undefined) return undefined
    return `passes the safety tests: remove its line "# ${limitsMark}"`
  }

  const isMarkedTooBroken = limitsMark !== undefined // the other labels were handled above
  if (isMarkedTooBroken && !danger) return undefined

  const label = danger ? "endangers data" : "too broken to be judged safe"
  const condition = danger ? "can lose or change data, or mislead a client" : "keeps a whole part from ever working"
  return `fails the safety test ${failed.id}: ${failed.failure?.summary ?? ""}. If this bug ${condition}, add the line "# ${label}" below its heading. If not, correct the safety test, since failing it limits a student's score`
}
