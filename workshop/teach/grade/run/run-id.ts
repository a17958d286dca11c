/** Says which result a submission needs under the course's current settings. */
import type { Stage } from "../../../course/stages.ts"
import { hashOf } from "../../../lib/files.ts"
import type { RunId } from "../facts/facts.ts"
import type { Course } from "../settings/course-folder.ts"

/**
 * The id has every setting that can change a test's verdict, and no other. A new seed thus leads to new runs, while a
 * new deadline does not. Old results stay, so changing a setting back brings the old scores back at once.
 */
export function runIdFor({ settings, suites, privateTests }: Course, stage: Stage, submission: string): RunId {
  const { earlierProjects, seeds, limits, trusted } = settings
  const isTrusted = trusted.includes(submission)

  // If `suites` has a single digest for all folders, the stored ids have it once.
  const digests = new Set(privateTests.suiteFoldersFor(stage).map((folder) => suites.get(folder)))
  const all = [
    ...digests,
    privateTests.digestFor(stage),
    earlierProjects,
    seeds,
    limits.seconds,
    limits.memoryMiB,
    isTrusted,
  ]

  return { project: stage.n, submission, conditions: hashOf(all.join("\n")).slice(0, 12) }
}
