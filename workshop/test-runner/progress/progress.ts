/** Which projects the student has started and finished, and which one a command means by default. */
import { passingMilestones, saveChoice, savedChoice, savedResult } from "./saved-results.ts"
import { isComplete, splitRequired } from "../../course/required.ts"
import { modifiedAt } from "../../lib/files.ts"
import { nonTypeScriptSourceOf, ownFiles } from "../../course/project-files.ts"
import { skippedProjects } from "../../course/skipped-projects.ts"
import { hasReference } from "../../course/sealed/kit-info.ts"
import { readSpec } from "../../course/spec.ts"
import { changedFiles } from "../../course/skeletons.ts"
import { parseStage, stages, type Stage, formatProjects } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { exerciseTestedBy, exerciseIn, type Exercise } from "../../course/exercises.ts"

/**
 * Whether the required tests have passed, and the project's files have not changed since. Work on other projects and
 * optional parts does not change that.
 */
export function isDone(stage: Stage): boolean {
  const exercise = exerciseIn(stage)
  if (exercise?.isRequired && !isExerciseDone(exercise)) return false
  return canBuildOn(stage)
}

/** Like `isDone`, but ignores the project's exercise, which no other project needs. */
export function canBuildOn(stage: Stage): boolean {
  return passingMilestones(stage).some(({ kind }) => kind === "required")
}

export function isExerciseDone({ stage }: Exercise): boolean {
  return passingMilestones(stage).some(({ kind }) => kind === "exercise")
}

/**
 * Whether the required tests, apart from an exercise's, passed in the last run: on the current files, or on an earlier
 * version.
 */
export function wasDone(stage: Stage): "as it is" | "before" | false {
  if (canBuildOn(stage)) return "as it is"

  const result = savedResult(stage)
  if (!result) return false

  const { required } = splitRequired(readSpec(stage), result.tests)
  const needed = required.filter((test) => !exerciseTestedBy(test))
  return isComplete(needed) ? "before" : false
}

export function isStarted(stage: Stage, sourceRoot?: string): boolean {
  return changedFiles(stage, sourceRoot).length > 0
}

export const hasStartedNothing = (): boolean => !stages.some((stage) => isStarted(stage))

/** Thrown if a command needs code that the student has not finished. Exits with 1, since the usage was correct. */
export class UnfinishedWork extends UsageError {
  override readonly exitCode = 1
}

/** Thrown if the student has written nothing that runs in the given projects, so the reference would run instead. */
export class NothingWritten extends UnfinishedWork {
  constructor(unwritten: readonly Stage[], option: "--subject" | "--tools" = "--subject") {
    super(describeNothingWritten(unwritten, option))
  }
}

/** A student is not sent back to a project that they have skipped. */
function describeNothingWritten(unwritten: readonly Stage[], option: string): string {
  const skipped = skippedProjects()
  const toWrite = unwritten.filter((stage) => !skipped.includes(stage))
  const consequence = unwritten.every(hasReference)
    ? `so the reference solution would run instead. To run that, use ${option} reference`
    : "so there is nothing to run"

  const [first] = toWrite
  if (!first) return `you have skipped ${formatProjects(unwritten)}, ${consequence}`

  const are = toWrite.length === 1 ? "is" : "are"
  return `your ${formatProjects(toWrite)} ${are} not written yet, ${consequence}. To get started, run npx workshop start ${first.n}`
}

/**
 * Whether there is something to do in a project that has been started: its required work, or an optional part that has
 * been begun.
 */
function isInProgress(stage: Stage): boolean {
  if (!isStarted(stage)) return false
  const result = savedResult(stage)
  return !isDone(stage) || result?.shownFailure !== undefined || result?.isEdited === true
}

/** When the student last saved a file of this project. An update writes only files that they have not changed. */
function editedAt(stage: Stage): number {
  const nonTypeScriptSource = nonTypeScriptSourceOf(stage)
  const edited = nonTypeScriptSource === undefined ? changedFiles(stage) : [nonTypeScriptSource, ...changedFiles(stage)]
  return Math.max(...edited.map((path) => modifiedAt(path)))
}

/** The file of this project that the student saved last. In Python or Go, they write only one. */
export function lastEditedFile(stage: Stage): string | undefined {
  const newestFirst = changedFiles(stage).toSorted((a, b) => modifiedAt(b) - modifiedAt(a))
  return nonTypeScriptSourceOf(stage) ?? newestFirst[0]
}

export function lastEditedStage(): Stage | undefined {
  const started = stages.filter((stage) => isStarted(stage))
  return started.toSorted((a, b) => editedAt(a) - editedAt(b)).at(-1)
}

function lastEditAt(): number {
  const latest = lastEditedStage()
  return latest ? editedAt(latest) : 0
}

/**
 * Makes a project the current one until the next edit. It does not count as started for that: see
 * docs/contributing/design.md#fallbacks.
 */
export function chooseStage({ n }: Stage): void {
  saveChoice({ project: n, lastEditAt: lastEditAt() })
}

/**
 * The project that the student has chosen, unless they have edited a project since. This compares only the times of
 * files with each other, because a shared folder's clock may differ from ours.
 */
export function chosenStage(): Stage | undefined {
  const choice = savedChoice()
  if (!choice || lastEditAt() > choice.lastEditAt) return undefined
  return stages.find(({ n }) => n === choice.project)
}

/** The project to work on: the one that the student has chosen, or else the one edited last, until it is done. */
export function currentStage(): Stage | undefined {
  const chosen = chosenStage()
  if (chosen) return chosen

  const latest = lastEditedStage()
  return latest && isInProgress(latest) ? latest : stageAfter(latest)
}

/**
 * Returns the project to work on after one that is done. That is a later project that is in progress, or else the next
 * unfinished project, or else any other that the student has left unfinished. It never leads back to a project that
 * they have skipped.
 */
export function stageAfter(done: Stage | undefined): Stage | undefined {
  const later = done ? stages.filter(({ n }) => n > done.n) : stages
  const skipped = skippedProjects()
  const others = stages.filter((stage) => stage !== done && !skipped.includes(stage))

  return later.find(isInProgress) ?? [...later, ...others].find((stage) => !isDone(stage))
}

/** The only project that a path, the name of a file, or the id of a test belongs to. */
export function stageMeantBy(text: string): Stage | undefined {
  const withoutLine = text.replace(/(:\d+)+$/, "")
  const segments = withoutLine.split(/[\\/]/)
  const projectOfTest = /^(\d+)[a-z](\.\d+)?$/.exec(text)?.[1] // 4 in `4a` or `4a.1`

  const named = stages.find(
    ({ n, name }) => segments.includes(name) || text === name.slice("NN-".length) || projectOfTest === String(n),
  )
  if (named) return named
  if (!text.includes(".")) return undefined

  const fileName = segments.at(-1) ?? ""
  const owners = stages.filter((stage) => ownFiles(stage).some((path) => path.endsWith(`/${fileName}`)))
  if (owners.length > 1) throw new UsageError(`${text}: ${formatProjects(owners)} have such a file; give the number`)
  return owners[0]
}

/** The project specified by a command's argument. Defaults to the current one. */
export function namedStage(text: string | undefined): Stage {
  if (text !== undefined) return stageMeantBy(text) ?? parseStage(text)
  const stage = currentStage() ?? stages.at(-1)
  if (!stage) throw new UsageError("this version has no projects")
  return stage
}
