/** Validates the checks that an instructor adds to a suite. */
import { groupOf, isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { pathFrom } from "./private-files.ts"
import { nothingPrivate, type PrivateFolder } from "./private.ts"
import { SubmissionJudge } from "./submission-judge.ts"
import type { CheckInfo } from "../../suite/protocol.ts"

/**
 * Loads each private file of a project on its own.
 * @param publicChecks  the project's public checks
 * @throws UsageError if a file adds no check, or one that would distort the marks
 */
export async function requireUsefulFiles(
  privateFolder: PrivateFolder,
  stage: Stage,
  publicChecks: readonly CheckInfo[],
): Promise<void> {
  const spec = readSpec(stage)

  for (const file of privateFolder.checks(stage)) {
    const loaded = await checksWith(privateFolder, file, stage)
    const added = loaded.filter(({ id }) => !publicChecks.some((check) => check.id === id))
    const place = `--private ${privateFolder.folder}: ${pathFrom(privateFolder.folder, file)}`
    if (added.length === 0) {
      throw new UsageError(
        `${place} adds no check; expected group(…) and check(…) to run when it loads. A helper's name must not end in .test.ts`,
      )
    }

    // If any one chapter completes a project, a new group would count as a chapter that a single check completes.
    const isNewGroup = (check: CheckInfo): boolean => !publicChecks.some((known) => groupOf(known) === groupOf(check))
    const unexpected = added.find((check) => spec.hasChapters && !isOptional(spec, check) && isNewGroup(check))
    if (unexpected) {
      throw new UsageError(
        `${place}: check ${unexpected.id} is in no chapter; use its chapter's group and a high number, such as ${stage.n}c.901`,
      )
    }
  }
}

async function checksWith({ folder }: PrivateFolder, file: string, stage: Stage): Promise<readonly CheckInfo[]> {
  const only = { ...nothingPrivate, folder, checks: () => [file], hasBugs: false }
  const judge = new SubmissionJudge({ on: "mine", seconds: 0, memory: 0, trust: false, private: only })

  try {
    return await judge.checksOf(stage)
  } finally {
    judge.close()
  }
}
