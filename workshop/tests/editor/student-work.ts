/** The files that a student might have typed into the editor. */
import { readText } from "#host/files"
import { skeletonOf } from "../../course/skeletons.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { isEditable } from "../../course/editor-projects.ts"
import type { Texts } from "../../editor/protocol.ts"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { applyEdits, type Bug } from "../../test-runner/suite/mutants.ts"
import { changesInDiff, experimentsDiff } from "../../teach/verify/changes.ts"
import { studentFile } from "../helpers/student-work.ts"
import { replaced } from "../helpers/text.ts"

export const logFile = "projects/04-the-log/index.ts"
export const finishedLog = studentFile(logFile)

/** Returns project 4 with one more line at the start of `lastIndex`. */
export function withLine(code: string, text = finishedLog): string {
  return replaced(text, /^export function lastIndex.*\n/m, `$&  ${code}\n`)
}

/** A project's reference solution as a student's work, perhaps with a planted bug or a variant. */
export function solved(stage: Stage, { edits }: Pick<Bug, "edits"> = { edits: [] }): Texts {
  const solution = folder("solutions", stage)

  const files = typeScriptFilesIn(solution).map((path) => {
    const inFile = edits.filter(({ file = "index.ts" }) => path === `${solution}/${file}`)
    const text = applyEdits(readText(`${courseRoot}/${path}`), inFile, path)
    return [path.replace("solutions/", "projects/"), text.replaceAll("../projects/", "")] as const
  })
  return Object.fromEntries(files.filter(([path]) => isEditable(path)))
}

/** @param id  an entry of `tests/verification/experiments.diff`. The project's entries before it are applied too */
export function atExperiment(id: string): Texts {
  const all = changesInDiff(courseRoot, experimentsDiff)
  const experiment = all.find((change) => change.id === id)
  if (!experiment) throw new Error(`${experimentsDiff} has no entry ${id}`)

  const files: Record<string, string> = {}
  const written = all.slice(0, all.indexOf(experiment) + 1).filter(({ stage }) => stage === experiment.stage)
  for (const [path, edits] of written.flatMap((change) => [...change.edits])) {
    files[path] = applyEdits(files[path] ?? skeletonOf(path), edits, path)
  }
  return files
}
