/** Finds the line of an infinite loop in a submission, as `workshop test` does at home. No verdict changes here. */
import { ownFiles } from "../../../course/project-files.ts"
import { readTexts } from "../../../lib/files.ts"
import { withCoverage } from "../../../test-runner/diagnosis/examine.ts"
import { locationToFix } from "../../../test-runner/diagnosis/location-to-fix.ts"
import { nextToFix, type SuiteOutcome, type TestOutcome } from "../../../test-runner/run/outcome.ts"

/**
 * The files are parsed outside the sandbox, where nothing limits the time that this takes. The limit is about twice the
 * size of the largest reference solution.
 */
const maxCharacters = 250_000

/**
 * A call that is interrupted leaves no stack trace. So if the failure to fix first is a timeout, its test runs once
 * more, with probes: see `test-runner/suite/endless-call.ts`.
 * @param sourceRoot  the folder with the submission's files
 * @param runWithProbes  runs one test on the submission, in its sandbox
 */
export async function withLoopLocated(
  outcome: SuiteOutcome,
  sourceRoot: string,
  runWithProbes: (test: TestOutcome) => Promise<TestOutcome | undefined>,
): Promise<readonly TestOutcome[]> {
  const first = nextToFix(outcome)
  if (first?.failure?.kind !== "cpu-timeout") return outcome.tests

  const texts = readTexts(ownFiles(outcome.stage, sourceRoot), sourceRoot)
  if ([...texts.values()].join("").length > maxCharacters) return outcome.tests

  try {
    // Probes can only explain a call that was interrupted. Other timeouts would just cost their time again.
    const isInCall = first.failure.functionName !== undefined
    const explained = isInCall ? withCoverage(first, await runWithProbes(first)) : first

    const located = { ...withLineOfTrigger(outcome, explained, sourceRoot), isExamined: true }
    return outcome.tests.map((test) => (test.id === first.id ? located : test))
  } catch {
    return outcome.tests // code can be nested too deeply to be walked, and the score does not depend on the line
  }
}

/** A trigger that never stops firing is known by its name, which leads to its line. */
function withLineOfTrigger(outcome: SuiteOutcome, test: TestOutcome, sourceRoot: string): TestOutcome {
  const { failure } = test
  if (!failure?.faultyParts) return test

  return { ...test, failure: { ...failure, location: locationToFix(outcome, test, sourceRoot) } }
}
