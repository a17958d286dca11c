/**
 * Decides which of the student's other work falls back to the reference solution while a project is tested: the
 * projects that come later on the student's route, and the optional parts of earlier projects. Such work falls back
 * until it passes its own tests. Otherwise, beginning it could make a finished project fail. See ADR 9.
 */
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { stagesOnRoute } from "../../course/routes.ts"
import { hasReference } from "../../course/sealed/kit-info.ts"
import { changedFiles } from "../../course/skeletons.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { optionalPartsOf } from "../compile/optional-parts.ts"
import { isStarted } from "./progress.ts"
import { passingMilestones } from "./saved-results.ts"
import type { Milestone } from "./milestones.ts"
import { importedStages } from "../../course/imported-stages.ts"

/** A student's route, and their progress on it. */
interface StudentProgress {
  readonly route: readonly Stage[]
  /** Returns the milestones of a project whose tests pass. */
  readonly passing: (stage: Stage) => readonly Milestone[]
}

const currentProgress = (): StudentProgress => ({ route: stagesOnRoute(), passing: passingMilestones })

/** The projects that `stage` imports, that come after it on the route, and whose required tests do not pass yet. */
export function laterProjects(
  stage: Stage,
  { route, passing } = currentProgress(),
  sourceRoot = root,
): readonly Stage[] {
  const later = route.slice(route.indexOf(stage) + 1)
  const isDone = (project: Stage): boolean => passing(project).some(({ kind }) => kind === "required")
  return importedStages(stage, sourceRoot).filter((project) => later.includes(project) && !isDone(project))
}

/**
 * The other projects that `stage` imports, if the student has begun them: those in which a mistake of theirs can fail
 * its tests.
 */
export function projectsInUse(stage: Stage): readonly Stage[] {
  const later = laterProjects(stage)
  return importedStages(stage).filter((project) => !later.includes(project) && isStarted(project))
}

/**
 * Returns `source` with the fallbacks that the top of this file describes. Nothing falls back to a reference solution
 * that a kit lacks.
 */
export async function withProjectFallbacks(
  source: CodeSource,
  stage: Stage,
  progress = currentProgress(),
): Promise<CodeSource> {
  const later = laterProjects(stage, progress, source.sourceRoot).filter(hasReference)
  const referenceProjects = [...new Set([...source.referenceProjects, ...later.map(({ n }) => n)])]

  const written = importedStages(stage, source.sourceRoot).filter(
    (project) => !referenceProjects.includes(project.n) && hasReference(project),
  )
  const notYetPassing = await Promise.all(
    written.map((project) => partsNotYetPassing(project, source.sourceRoot, progress.passing(project))),
  )
  return { ...source, referenceProjects, forcedFallbacks: notYetPassing.flat() }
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
