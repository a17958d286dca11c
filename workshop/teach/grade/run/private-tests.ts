/** Validates the tests that an instructor adds to a suite. */
import { groupOf, isOptional } from "../../../course/required.ts"
import { readSpec } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { nothingPrivate, type PrivateTests } from "../settings/private.ts"
import { SubmissionGrader } from "./submission-grader.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"

/**
 * Checks the private test files of a project, by loading each of them on its own.
 * @param publicTests  the project's public tests
 * @throws UsageError if a file adds no test, or one that would distort the scores
 */
export async function requireUsefulFiles(
  privateTests: PrivateTests,
  stage: Stage,
  publicTests: readonly TestInfo[],
): Promise<void> {
  const spec = readSpec(stage)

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
  }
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
