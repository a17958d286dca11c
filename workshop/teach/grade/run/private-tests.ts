/** Validates the tests that an instructor adds to a suite. */
import { groupOf, isOptional } from "../../../course/required.ts"
import { readSpec } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { formatSome } from "../../../lib/text/style.ts"
import type { TestOutcome } from "../../../test-runner/run/outcome.ts"
import { nothingPrivate, type PrivateTests } from "../settings/private.ts"
import { SubmissionGrader } from "./submission-grader.ts"
import { toTestRecord } from "./test-records.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"

/**
 * Checks the private test files of a project, by loading each of them on its own.
 * @param publicTests  the project's public tests
 * @returns the file that each added test is in, by the test's id
 * @throws UsageError if a file adds no test, or one that would distort the scores
 */
export async function requireUsefulFiles(
  privateTests: PrivateTests,
  stage: Stage,
  publicTests: readonly TestInfo[],
): Promise<ReadonlyMap<string, string>> {
  const spec = readSpec(stage)
  const files = new Map<string, string>()

  for (const file of privateTests.tests(stage)) {
    const loaded = await testsWith(privateTests, file, stage)
    const added = loaded.filter(({ id }) => !publicTests.some((test) => test.id === id))
    if (added.length === 0) {
      throw new UsageError(
        `${file} adds no test; expected group(…) and test(…) to run when it loads. A helper's name must not end in .test.ts`,
      )
    }

    // In a project with chapters, each group of tests is a chapter, and one chapter completes the project. A required
    // test in a new group would therefore complete the project all by itself.
    const isNewGroup = (test: TestInfo): boolean => !publicTests.some((known) => groupOf(known) === groupOf(test))
    const unexpected = added.find((test) => spec.hasChapters && !isOptional(spec, test) && isNewGroup(test))
    if (unexpected) {
      throw new UsageError(
        `${file}: test ${unexpected.id} is in no chapter; use its chapter's group and a high number, such as ${stage.n}c.901`,
      )
    }

    for (const { id } of added) files.set(id, file)
  }

  return files
}

interface PrivateTest extends TestInfo {
  /** The file that adds the test, or the folder with the planted bug that it is about. */
  readonly origin: string
}

/**
 * Runs the instructor's tests on the reference solution. A test with a slip in it would otherwise cost every correct
 * submission points, and send its author looking for a bug that is not there.
 * @param graderFor  returns a grader with the course's tests and seeds, which runs outside the sandbox if it may trust
 * @throws UsageError if one fails
 */
export async function requireFairTests(
  graderFor: (trust: boolean) => SubmissionGrader,
  stage: Stage,
  tests: readonly PrivateTest[],
): Promise<void> {
  const failures: TestOutcome[] = []

  // A test that starts programs only ever runs outside the sandbox.
  for (const trust of [false, true]) {
    const selected = tests.filter(({ startsPrograms }) => Boolean(startsPrograms) === trust)
    if (selected.length > 0) failures.push(...(await graderFor(trust).failuresOfReference(stage, selected)))
  }

  const [first, ...others] = failures
  if (!first) return

  const origin = tests.find(({ id }) => id === first.id)?.origin ?? ""
  const lines = [
    `${origin}: the reference solution fails test ${first.id} (${first.title}):`,
    (toTestRecord(first).message ?? "").replace(/^/gm, "  "),
    others.length > 0 && `It also fails ${formatSome(others.map(({ id }) => id))}.`,
    "Correct work would lose points, so nothing was scored. Correct or remove the test, and run the command again",
  ]
  throw new UsageError(lines.filter(Boolean).join("\n"))
}

/** Lists the tests of a project's suite with one private file added. */
async function testsWith({ folder }: PrivateTests, file: string, stage: Stage): Promise<readonly TestInfo[]> {
  const only = { ...nothingPrivate, folder, tests: () => [file], hasBugs: false }
  const grader = new SubmissionGrader({ on: "mine", seconds: 0, memory: 0, trust: false, private: only })

  try {
    return await grader.testsOf(stage)
  } finally {
    grader.close()
  }
}
