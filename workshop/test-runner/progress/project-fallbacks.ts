/**
 * Decides which of the student's other work falls back to the reference solution while a project is tested: the
 * optional parts of earlier projects. Such work falls back until it passes its own tests. Otherwise, beginning it could
 * make a finished project fail. See docs/contributing/design.md#fallbacks.
 */
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { hasReference } from "../../course/sealed/kit-info.ts"
import { changedFiles } from "../../course/skeletons.ts"
import { folder, type Stage } from "../../course/stages.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { optionalPartsOf } from "../compile/optional-parts.ts"
import { isStarted } from "./progress.ts"
import { passingMilestones } from "./saved-results.ts"
import type { Milestone } from "./milestones.ts"
import { importedStages } from "../../course/imported-stages.ts"

/**
 * The other projects that `stage` imports, if the student has begun them: those in which a mistake of theirs can fail
 * its tests.
 */
export function projectsInUse(stage: Stage): readonly Stage[] {
  return importedStages(stage).filter((project) => isStarted(project))
}

/**
 * Returns `source` with the fallbacks that the top of this file describes. Nothing falls back to a reference solution
 * that a kit lacks.
 * @param passing  returns the milestones of a project whose tests pass
 */
export async function withProjectFallbacks(
  source: CodeSource,
  stage: Stage,
  passing = passingMilestones,
): Promise<CodeSource> {
  const written = importedStages(stage, source.sourceRoot).filter(
    (project) => !source.referenceProjects.includes(project.n) && hasReference(project),
  )
  const notYetPassing = await Promise.all(
    written.map((project) => partsNotYetPassing(project, source.sourceRoot, passing(project))),
  )
  return { ...source, forcedFallbacks: notYetPassing.flat() }
}

/** The edited files with an optional part that has not passed. */
async function partsNotYetPassing(
  stage: Stage,
  sourceRoot: string,
  passing: readonly Milestone[],
): Promise<readonly string[]> {
  const changed = isInAnotherLanguage(stage, sourceRoot) ? [] : changedFiles(stage, sourceRoot)
  if (changed.length === 0) return []

  const parts = await optionalPartsOf(stage)
  const open = parts.filter(({ file }) => !passing.some(({ name }) => name === file))
  return open.map(({ file }) => `${folder("projects", stage)}/${file}`).filter((path) => changed.includes(path))
}
