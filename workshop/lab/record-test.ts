/** Runs one test of projects 5 to 7 as `workshop test` does, and records its run for the lab. */
import { consensusStage, electionStage, parseStage, replicationStage } from "../course/stages.ts"
import type { CodeOwner } from "../course/whose.ts"
import { withCleanUp } from "../lib/clean-up.ts"
import { UsageError } from "../lib/usage-error.ts"
import { locationToFix } from "../test-runner/diagnosis/location-to-fix.ts"
import { fullEffort } from "../test-runner/effort.ts"
import { brokenRules, type SuiteOutcome, type TestOutcome } from "../test-runner/run/outcome.ts"
import { TestSession } from "../test-runner/test-session.ts"
import type { Failure } from "../test-runner/suite/protocol.ts"
import type { RecordedRun, TestRun, TestRunFailure } from "./test-run.ts"
import { formatLocation } from "../lib/location.ts"
import { formatFunctions, functionsRunIn } from "../test-runner/diagnosis/functions-run.ts"

/** The options of `workshop test` that decide how a test runs, with the same defaults. */
interface RecordOptions {
  readonly subject?: string | undefined
  readonly on?: CodeOwner | undefined
  readonly seed?: number | undefined
}

/** The test cannot get as far as a run. The exit code is 1 because the command was used correctly. */
class CannotRun extends UsageError {
  override readonly exitCode = 1
}

const stagesWithRuns = [replicationStage, consensusStage, electionStage]

/** Whether a text has the form of a test's id, such as `6a.8`. */
export const isTestId = (text: string): boolean => /^\d+[a-z]\.\d+$/.test(text)

/**
 * Runs a test, and leaves the student's saved results as they are.
 * @param previous  an earlier result for this test. If the test passes now, the run that failed then is recorded
 * @throws UsageError if there is no such test, if it has no run, or if the code does not load or is not written yet
 */
export async function recordTest(id: string, options: RecordOptions, previous?: TestRun): Promise<TestRun> {
  const { subject = "mine", on = "mine", seed = null } = options
  const stage = parseStage(String(Number.parseInt(id)))
  if (!stagesWithRuns.includes(stage)) {
    throw new UsageError(`${id}: the lab shows only tests of projects 5 to 7. ${suggestTest(id)}`)
  }

  return await withCleanUp(async (after) => {
    const session = new TestSession(after, stage, { subject, on, effort: fullEffort })
    await session.testsIn([id]) // throws for an unknown id, before anything is compiled

    const printed: string[] = []
    const listener = { onOutput: (text: string) => printed.push(text) }

    const recording = { failedRun: previous?.failedRun }
    const outcome = await session.run(listener, { seed, only: [id], isTrial: true, recording })
    const [test] = outcome.tests
    if (!test) throw new Error(`test ${id} has not run`)
    if (!test.recorded) throw explainMissingRun(test, printed.join(""))

    const { key, json } = test.recorded
    const failure = test.failure ? describeFailure(outcome, test, test.failure, session.subject.sourceRoot) : null
    const failedRun = failure ? key : previous?.failedRun
    return { id, title: test.title, project: stage.n, failure, failedRun, ...(JSON.parse(json) as RecordedRun) }
  })
}

const suggestTest = (id: string): string => `To see its result, run: npx workshop test ${id}`

const maxCompilerLines = 10

function explainMissingRun({ id, failure }: TestOutcome, printed: string): UsageError {
  if (!failure || failure.kind === "wrong-result") {
    return new UsageError(`${id}: this test has no run of Raft servers that the lab could show. ${suggestTest(id)}`)
  }

  const { summary, at } = failure
  const where = at === undefined || summary.includes(at) ? "" : ` (at ${at})`

  // If a program in Python or Go does not start, the reason is in what it has printed.
  const output = failure.kind === "load" ? printed.split(/\r?\n/).filter(Boolean).slice(0, maxCompilerLines) : []
  return new CannotRun([`${id} has no run to show: ${summary}${where}`, ...output].join("\n"))
}

function describeFailure(outcome: SuiteOutcome, test: TestOutcome, failure: Failure, root: string): TestRunFailure {
  const { summary, valueName, compared = valueName, expected, got, advice } = failure
  const location = formatLocation(locationToFix(outcome, test, root))
  const { active, idle } = functionsRunIn(test)
  const ran = formatFunctions([...active, ...idle])
  return { summary, compared, expected, got, advice, rules: brokenRules(outcome, test), location, ran }
}
