/** Compares `projects/` with the record of the skeletons, and tells a maintainer's corrections from a solution. */
import { join, readText } from "#host/files"
import { isInAnotherLanguage, isStudentTest } from "../../course/project-files.ts"
import {
  countStubs,
  isPlan,
  isWrittenByStudents,
  recordedIn,
  unpack,
  visibleFilesIn,
  withUnixLines,
} from "../../course/skeletons.ts"
import { folder, stages } from "../../course/stages.ts"

/** The texts in the projects' folders, by path. */
export function textsIn(sourceRoot: string): ReadonlyMap<string, string> {
  const folders = stages.map((stage) => folder("projects", stage))
  const paths = visibleFilesIn(folders, sourceRoot).filter((path) => !isStudentTest(path))
  return new Map(paths.map((path) => [path, withUnixLines(readText(join(sourceRoot, path)))]))
}

const recordedTexts = (sourceRoot: string): ReadonlyMap<string, string> =>
  new Map([...recordedIn(sourceRoot)].map(([path, packed]) => [path, unpack(packed)]))

/** The files in which `projects/` differs from the record, including new and deleted ones. */
interface UnrecordedChanges {
  /** The files whose changes seem to be meant for students. */
  readonly corrections: readonly string[]
  /** The files that seem to have someone's solution. */
  readonly work: readonly string[]
}

export function findUnrecorded(sourceRoot: string): UnrecordedChanges {
  const before = recordedTexts(sourceRoot)
  const now = textsIn(sourceRoot)
  const changed = [...new Set([...before.keys(), ...now.keys()])].filter((path) => before.get(path) !== now.get(path))

  // If a project has fewer stubs than before, someone is solving it. Their work is in the files that have lost a stub
  // or have none, such as a new helper.
  const stubsLost = (path: string): number => countStubs(before.get(path)) - countStubs(now.get(path))
  const work = stages.flatMap((stage) => {
    const edited = changed.filter(
      (path) => path.startsWith(`${folder("projects", stage)}/`) && isWrittenByStudents(path),
    )
    if (isInAnotherLanguage(stage, sourceRoot)) return edited

    const isBegun = edited.reduce((sum, path) => sum + stubsLost(path), 0) > 0
    const isWork = (path: string): boolean => stubsLost(path) > 0 || countStubs(now.get(path)) === 0

    // `PLAN.md` has no stubs, so a written answer cannot be told from a correction. Every change to it counts as work,
    // so that no answer is published.
    return edited.filter((path) => now.has(path) && (isPlan(path) || (isBegun && isWork(path))))
  })

  return { corrections: changed.filter((path) => !work.includes(path)).toSorted(), work: work.toSorted() }
}
