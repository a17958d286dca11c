/**
 * Protects an instructor's manual changes to `grades.csv`. Every run writes that file anew, so a file that was edited
 * is first renamed to `grades-edited-N.csv`.
 */
import { existsSync, readdirSync, readFileSync, renameSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "../../lib/files.ts"

/** Replaces `grades.csv` in the folder `out`. If somebody has changed the old file, it stays under another name. */
export function replaceGradesFile(out: string, text: string): void {
  const file = join(out, "grades.csv")
  const asWritten = join(out, ".grades-as-written")

  const canCompare = existsSync(file) && existsSync(asWritten)
  const isEdited = canCompare && !readFileSync(file).equals(readFileSync(asWritten))
  if (isEdited) renameSync(file, unusedCopyIn(out))

  writeAtomically(file, text)
  writeAtomically(asWritten, text)
}

/** The paths of the edited files that were moved aside. */
export function editedCopiesIn(out: string): readonly string[] {
  const names = readdirSync(out).filter((name) => /^grades-edited-\d+\.csv$/.test(name))
  return names.map((name) => join(out, name))
}

function unusedCopyIn(out: string): string {
  for (let n = 1; ; n++) {
    const copy = join(out, `grades-edited-${n}.csv`)
    if (!existsSync(copy)) return copy
  }
}
