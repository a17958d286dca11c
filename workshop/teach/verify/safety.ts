/**
 * Checks that the safety tests cap the scores of the right planted bugs, and of no others. A project's score is capped
 * if any of its safety tests fails: see `teach/grade/score/points.ts`.
 */
import { isSafetyId, showsSafetyViolation } from "../../course/safety.ts"
import type { Bug } from "../../test-runner/suite/mutants.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"

/** Describes how the results of the safety tests contradict what `bugs.diff` says about a bug, as a clause. */
export function safetyProblem({ unsafe, scoreCapReason }: Bug, tests: readonly TestOutcome[]): string | undefined {
  const safetyTests = tests.filter((test) => isSafetyId(test.id))
  if (safetyTests.length === 0) return undefined // only projects 4 to 7 have them

  const violation = safetyTests.find((test) => showsSafetyViolation(test.id, test.failure))
  const failed = violation ?? safetyTests.find(({ failure }) => failure)

  const isLabelledUnsafe = unsafe !== undefined || scoreCapReason?.startsWith("endangers data") === true
  if (isLabelledUnsafe) {
    if (violation) return undefined
    return "is labelled as unsafe or as endangering data, but no safety test shows that. If it cannot lose or change data, remove that line below its heading. If it can, give a safety test a situation that shows it"
  }

  if (!failed) {
    if (scoreCapReason === undefined) return undefined
    return `passes the safety tests: remove its line "# ${scoreCapReason}"`
  }

  const isLabelledTooBroken = scoreCapReason !== undefined // the other labels were handled above
  if (isLabelledTooBroken && !violation) return undefined

  const label = violation ? "endangers data" : "too broken to be judged safe"
  const condition = violation ? "can lose or change data, or mislead a client" : "keeps a whole part from ever working"
  return `fails the safety test ${failed.id}: ${failed.failure?.summary ?? ""}. If this bug ${condition}, add the line "# ${label}" below its heading. If not, correct the safety test, since failing it caps a student's score`
}
