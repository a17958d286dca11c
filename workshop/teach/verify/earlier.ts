/**
 * Lets `verify` run a suite on the variants of earlier projects. A student builds on their own earlier projects, so a
 * design that one suite accepts must pass every later suite too, with its optional groups.
 */
import { fullStage, raftStages, replicationStage, stages, type Stage } from "../../course/stages.ts"
import type { Edit, Variant } from "../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import { codeSourceOf, mutantName, mutantsOfExports, loadMutants } from "../../test-runner/bundle/load-mutants.ts"
import { groupOf } from "../../course/required.ts"
import { importedStages } from "../../course/imported-stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import type { Depth } from "./depth.ts"

/** The variants of the projects on which `stage` builds, as variants of `stage`. */
export function earlierVariants(stage: Stage, depth: Depth): readonly Variant[] {
  return projectsToVary(stage, depth).flatMap((earlier) =>
    mutantsOfExports(earlier).variants.map((variant) => ({
      ...variant,
      id: mutantName(earlier, variant),
      edits: editsFromOtherProject(earlier, variant),
    })),
  )
}

/** All of these runs together take longer than the rest of `verify`, so `--quick` has only project 11's on Raft. */
function projectsToVary(stage: Stage, depth: Depth): readonly Stage[] {
  if (depth === "quick") return stage === fullStage ? raftStages : []

  // A skeleton lacks the imports that the student adds, and a solution lacks those of the provided code.
  const imported = [...importedStages(stage), ...importedStages(stage, courseRoot, "solutions")]
  return stages.filter((earlier) => imported.includes(earlier))
}

/** Rewrites the paths in a variant's edits, so that they are valid from the folder of any other solution. */
function editsFromOtherProject(stage: Stage, variant: Variant): readonly Edit[] {
  const { edits = {} } = codeSourceOf(stage, variant)
  return Object.entries(edits).flatMap(([path, ofFile]) => ofFile.map((edit) => ({ ...edit, file: `../../${path}` })))
}

const groupsThatUseStep = ["11b", "11c", "11d", "11e", "11f", "11g", "11h"]
const groupsAboutReplication = ["11b", "11g"]

/**
 * Selects the tests to run on variants of earlier projects. For `--quick`, those are the tests of project 11 that use
 * `step` and start no servers. Several variants of project 5 cannot be combined with others, and so need runs of their
 * own, which have only the two chapters that depend most on project 5.
 */
export function testsOnEarlier(
  variants: readonly Variant[],
  depth: Depth,
  all: readonly TestInfo[],
): readonly TestInfo[] {
  if (depth === "full") return all

  const affordable = all.filter(({ expensive }) => !expensive)
  if (depth === "usual") return affordable

  const idsInProject5 = loadMutants(replicationStage).variants.map((variant) => mutantName(replicationStage, variant))
  const isOnlyProject5 = variants.every(({ id }) => idsInProject5.includes(id))

  const groups = isOnlyProject5 ? groupsAboutReplication : groupsThatUseStep
  return affordable.filter((test) => groups.includes(groupOf(test)))
}
