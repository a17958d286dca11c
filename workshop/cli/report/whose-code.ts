/**
 * Tells a student whose code a project's tests use besides the project itself.
 * `test-runner/progress/project-fallbacks.ts` decides that.
 */
import { isExerciseFile } from "../../course/exercises.ts"
import { hasReference, kit } from "../../course/sealed/kit-info.ts"
import { readSpec } from "../../course/spec.ts"
import { type Stage, formatProjects, raftStages } from "../../course/stages.ts"
import { cyan, dim, formatList, formatWarning, wrap } from "../../lib/text/style.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"
import { optionalPartsOf } from "../../test-runner/compile/optional-parts.ts"
import { canBuildOn, isStarted, wasDone } from "../../test-runner/progress/progress.ts"
import { projectsInUse } from "../../test-runner/progress/project-fallbacks.ts"
import { describeBegun, toReplace } from "../../test-runner/compile/fallbacks.ts"
import { StudentFiles, type StudentExport } from "../../test-runner/compile/student-files.ts"
import { isInAnotherLanguage, languageOf } from "../../course/project-files.ts"
import { importedStages } from "../../course/imported-stages.ts"

/** Returns wrapped lines: first the warnings, then the notes that need no action. */
export async function describeWhoseCode(source: CodeSource, stage: Stage): Promise<readonly string[]> {
  const files = new StudentFiles(source.sourceRoot)
  const replaced = await begunButReplaced({ ...source, fallbackScope: stage.n }, stage, files)
  const stubbed = replaced.filter(({ state }) => state === "unfinished")

  const warnings = [
    stubbed.length > 0 ? [`${describeBegun(stubbed)}.`] : [],
    await describeLeftoverStubs(stage, files),
    describeMissing(stage),
    describeGapsInProgram(stage),
    describeUnfinished(stage),
  ].flat()
  const notes = [describeNotBegun(stage), describeNotYetPassing(replaced), await describeParts(stage, files)].flat()

  return [...warnings.map(formatWarning), ...notes.map((text) => dim(wrap(text, 0)))]
}

/**
 * Warns about functions that pass their tests but still call `notImplemented`, in a branch that the tests never reach.
 * Other commands take such a function for unfinished, and run the reference solution in its place.
 */
async function describeLeftoverStubs(stage: Stage, files: StudentFiles): Promise<readonly string[]> {
  if (wasDone(stage) === false || !hasReference(stage) || readSpec(stage).hasChapters) return []

  const studentExports = await files.studentExports(stage)
  const stubbed = studentExports.filter(
    ({ state, isBegun, isOptional, file }) =>
      state === "unfinished" && isBegun && !isOptional && !isExerciseFile(stage, file),
  )
  if (stubbed.length === 0) return []

  const names = formatList(stubbed.map(({ name }) => `\`${name}\``))
  return [
    `These tests run your ${names}. Other commands run the reference solution in its place, because yours still calls notImplemented.`,
  ]
}

/** The projects that `stage` imports, but of which it uses none of the student's code. */
function projectsFromReference(stage: Stage): readonly Stage[] {
  if (isInAnotherLanguage(stage)) return []

  const inUse = projectsInUse(stage)
  return importedStages(stage).filter((project) => !inUse.includes(project))
}

function describeMissing(stage: Stage): readonly string[] {
  const missing = projectsFromReference(stage).filter((project) => !hasReference(project))
  if (missing.length === 0) return []

  const them = missing.length === 1 ? "it" : "them"
  return [
    `This project needs ${formatProjects(missing)}, and this kit does not have the reference solution for ${them}. Finish ${them} first, or ask your instructor to release the solution.`,
  ]
}

/** A Raft in another language is a single program, so none of its earlier projects can be skipped. */
function describeGapsInProgram(stage: Stage): readonly string[] {
  const language = languageOf(stage)
  if (language === undefined || stage.kind !== "raft") return []

  const notBegun = raftStages.filter((project) => project.n < stage.n && !isStarted(project))
  if (notBegun.length === 0) return []

  return [
    `A program in ${language} cannot fall back to the reference solution. Write ${formatProjects(notBegun)} first.`,
  ]
}

/** Warns about the imported projects that the student has begun, but that are not done. */
function describeUnfinished(stage: Stage): readonly string[] {
  const unfinished = projectsInUse(stage).filter((project) => !canBuildOn(project))
  if (unfinished.length === 0) return []

  const them = unfinished.length === 1 ? "it" : "them"
  const uses = `This project uses your ${formatProjects(unfinished)}`
  if (kit?.suites === false) return [`${uses}.`] // without suites, no one knows which projects are done

  if (unfinished.every(wasDone)) {
    const retest = cyan(`npx workshop test ${unfinished[0]?.n ?? ""}`)
    return [`You have edited ${formatProjects(unfinished)} since the last test: ${retest}`]
  }
  if (!unfinished.every(hasReference)) return [`${uses}, whose tests have not passed yet.`]

  const command = cyan(`npx workshop test ${stage.n} --on reference`)
  return [
    `${uses}, whose tests have not passed yet. Anything you have not written in ${them} is taken from the reference solution.\nTo use only the reference solutions: ${command}`,
  ]
}

/** A student may begin at a later project, so an earlier one that they have not begun is no cause for a warning. */
function describeNotBegun(stage: Stage): readonly string[] {
  const notBegun = projectsFromReference(stage).filter(hasReference)
  if (notBegun.length === 0) return []

  return [`This project builds on the reference solution to ${formatProjects(notBegun)}.`]
}

/** A phrase that says what happens if the student does not write an optional part. */
export const describeFallback = (stage: Stage): string =>
  hasReference(stage) ? "until you write it, the reference is used" : "unless a required test asks for it"

type ReplacedExport = StudentExport & { readonly project: number }

/**
 * The functions that the student has begun in the projects that `stage` uses, but that are still replaced by the
 * reference.
 */
export async function begunButReplaced(
  source: CodeSource,
  stage: Stage,
  files: StudentFiles,
): Promise<readonly ReplacedExport[]> {
  const replaced: ReplacedExport[] = []

  for (const project of projectsInUse(stage)) {
    const studentExports = await files.studentExports(project)
    for (const studentExport of toReplace(source, project, studentExports)) {
      if (studentExport.isBegun && studentExport.stubs.length > 0) {
        replaced.push({ ...studentExport, project: project.n })
      }
    }
  }

  return replaced
}

function describeNotYetPassing(replaced: readonly ReplacedExport[]): readonly string[] {
  const finished = replaced.filter(({ state }) => state === "finished")
  const names = finished.map(({ name, project }) => `\`${name}\` (project ${project})`)
  return names.length === 0
    ? []
    : [`This project uses the reference solution's ${formatList(names)} until yours passes its tests.`]
}

/** If the student has begun an optional part or a second chapter, says whose version of it the other tests use. */
async function describeParts(stage: Stage, files: StudentFiles): Promise<readonly string[]> {
  if (languageOf(stage) !== undefined) return []

  const { hasChapters } = readSpec(stage)
  const begun = (await files.studentExports(stage)).filter(({ isOptional, isBegun }) => isOptional && isBegun)
  const parts = (await optionalPartsOf(stage)).filter((part) => begun.some(({ file }) => file === part.file))
  const begunGroups = new Set(parts.map(({ group }) => group))
  if (begunGroups.size < (hasChapters ? 2 : 1)) return []

  const names = begun.map(({ name }) => `\`${name}\``)
  const tests = hasChapters ? "Each chapter's" : "The required"
  const others = hasChapters ? "the other chapters" : `the optional ${formatList(names)}`
  return hasReference(stage)
    ? [`${tests} tests use the reference solution for ${others}.`]
    : [`This kit does not have the reference solution for ${others}, so a mistake there can also fail other tests.`]
}
