/** Makes a planted bug look like a student's work: the reference solution with the bug, in `projects/`. */
import { readSkeletons } from "../../../course/skeletons.ts"
import { folder, type Stage } from "../../../course/stages.ts"
import { readFiles, typeScriptFilesIn } from "../../../lib/files.ts"
import { subjectFromFiles, type Subject } from "../../../test-runner/compile/code-source.ts"
import { applyEdits, type Bug, type Edit } from "../../../test-runner/suite/mutants.ts"
import type { Line, Sources } from "./functions.ts"

export interface PlantedWork {
  /** A temporary folder with the work. */
  readonly subject: Subject
  readonly sources: Sources
  /** The lines that differ from the reference solution. */
  readonly edited: readonly Line[]
}

export function plant(stage: Stage, bug: Pick<Bug, "edits">): PlantedWork {
  const referenceFolder = folder("solutions", stage)
  const sources = new Map<string, string>()
  const edited: Line[] = []

  for (const [path, contents] of readFiles(typeScriptFilesIn(referenceFolder))) {
    const file = path.replace(referenceFolder, folder("projects", stage))
    const edits = bug.edits.filter((edit) => path === `${referenceFolder}/${edit.file ?? "index.ts"}`)
    const text = applyEdits(String(contents), edits, path)

    sources.set(file, text.replaceAll("../projects/", ""))
    for (const [i, edit] of edits.entries()) {
      const before = applyEdits(String(contents), edits.slice(0, i), path)
      for (const line of linesChangedBy(edit, before)) edited.push({ file, line })
    }
  }

  const files = new Map([...Object.entries(readSkeletons()), ...sources])
  return { subject: subjectFromFiles("mine", stage, files), sources, edited }
}

/** The lines that an edit adds to a text. If it only removes some, the line that takes their place. */
function linesChangedBy({ find, replace }: Edit, text: string): readonly number[] {
  const firstLine = text.slice(0, text.indexOf(find)).split("\n").length
  const oldLines = find.split("\n")
  const newLines = replace.split("\n")

  const added = newLines.flatMap((line, i) => (oldLines.includes(line) ? [] : [firstLine + i]))
  if (added.length > 0) return added
  return [firstLine + newLines.findIndex((line, i) => line !== oldLines[i])]
}
