/**
 * Lets `verify` run project 11's suite on the variants of projects 4 to 7. Project 11 runs on the student's own
 * projects 4 to 7, so its suite must also pass on their variants.
 */
import { folder, fullStage, raftStages, replicationStage, type Stage } from "../../course/stages.ts"
import type { Edit, Variant } from "../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import { mutantName, mutantsOfExports, loadMutants } from "../../test-runner/bundle/load-mutants.ts"
import { groupOf } from "../../course/required.ts"

/** The variants of projects 4 to 7, as variants of `stage`. */
export function earlierVariants(stage: Stage): readonly Variant[] {
  if (stage !== fullStage) return []

  return raftStages.flatMap((earlier) =>
    mutantsOfExports(earlier).variants.map((variant) => ({
      ...variant,
      id: mutantName(earlier, variant),
      edits: variant.edits.map((edit) => fromOtherProject(earlier, edit)),
    })),
  )
}

/** Rewrites the path in an edit of `stage`'s solution, so that it is valid from the folder of any other solution. */
function fromOtherProject(stage: Stage, edit: Edit): Edit {
  return { ...edit, file: `../../${folder("solutions", stage)}/${edit.file ?? "index.ts"}` }
}

const groupsThatUseStep = ["11b", "11c", "11d", "11e", "11f", "11g", "11h"]
const groupsAboutReplication = ["11b", "11g"]

/**
 * Selects the tests of project 11 to run on variants of earlier projects: those that use `step` and start no servers.
 * Several variants of project 5 cannot be combined with others, and so need runs of their own. To save time, those runs
 * have only the two chapters that depend most on project 5, unless `full` is set.
 */
export function testsOnEarlier(
  variants: readonly Variant[],
  full: boolean,
  all: readonly TestInfo[],
): readonly TestInfo[] {
  const idsInProject5 = loadMutants(replicationStage).variants.map((variant) => mutantName(replicationStage, variant))
  const isOnlyProject5 = variants.every(({ id }) => idsInProject5.includes(id))

  const groups = isOnlyProject5 && !full ? groupsAboutReplication : groupsThatUseStep
  return all.filter((test) => groups.includes(groupOf(test)) && !test.expensive)
}
