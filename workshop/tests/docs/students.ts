/** Writes the code of a student's that some of the documents' commands need, into a clone that has the skeletons. */
import { fullStage, parseStages, stages } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { applyEdits } from "../../test-runner/suite/mutants.ts"
import { changesInDiff, experimentsDiff } from "../../teach/verify/changes.ts"
import type { Repository } from "../helpers/clone.ts"
import { replaced } from "../helpers/text.ts"

/** The student has finished projects 3 to 7, with this planted bug. */
export function writeWithBug(student: Repository, id: string): void {
  for (const { name } of parseStages("3-7")) student.solve(name)
  student.plant(id)
}

/**
 * The student has finished the earlier projects, and has followed the next page from its skeleton up to an experiment.
 * @param id  an entry of `tests/verification/experiments.diff`. The project's entries before it are applied too,
 *   but in project 11, whose chapters can be written in any order, only those for the same file
 */
export function writeUpToExperiment(student: Repository, id: string): void {
  const all = changesInDiff(courseRoot, experimentsDiff)
  const experiment = all.find((change) => change.id === id)
  if (!experiment) throw new Error(`${experimentsDiff} has no entry ${id}`)

  for (const { name } of stages.filter(({ n }) => n < experiment.stage.n)) student.solve(name)

  const written = all
    .slice(0, all.indexOf(experiment) + 1)
    .filter(
      ({ stage, firstFile }) =>
        stage === experiment.stage && (stage !== fullStage || firstFile === experiment.firstFile),
    )
  for (const [path, edits] of written.flatMap((change) => [...change.edits])) {
    student.write(path, applyEdits(student.read(path), edits, path))
  }
}

export const huntPage = "projects/09-simulation/hunt.md"

/** Makes the first example on the page about the hunt the student's nemesis for ticket A. */
export function writeExampleNemesis(student: Repository): void {
  const file = "projects/09-simulation/nemesis.ts"
  const [, example = ""] = /```ts\n([^]*?)```/.exec(student.read(huntPage)) ?? []
  student.write(file, replaced(student.read(file), /export function nemesisA[^]*?\n\}\n/, example))
}
