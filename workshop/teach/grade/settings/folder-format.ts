/** States the format of a course folder, and brings an older one up to date. Its facts are never rewritten. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { formatJson } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { requireKnownFormat } from "../../format.ts"
import { courseFiles, currentFormat } from "./layout.ts"

/**
 * A folder of format 1 does not state it.
 * @throws UsageError if the format is newer than ours
 */
export function formatOfCourse(folder: string): number {
  const file = join(folder, courseFiles.format)
  if (!existsSync(file)) return 1

  try {
    return requireKnownFormat(file, JSON.parse(readFileSync(file, "utf8")), currentFormat)
  } catch (error) {
    throw error instanceof SyntaxError ? new UsageError(`${file} is damaged: expected the number of its format`) : error
  }
}

/** @returns whether the folder had an older format */
export function migrateCourse(folder: string): boolean {
  if (formatOfCourse(folder) === currentFormat) return false

  // Format 1 has git keep both sides of a conflict, which brings back a line that one assistant has deleted.
  const attributes = join(folder, ".gitattributes")
  if (existsSync(attributes)) {
    const text = readFileSync(attributes, "utf8")
    writeAtomically(attributes, text.replace(/^(#.*\r?\n)?(.* merge=union\s*)+/gm, ""))
  }

  writeAtomically(join(folder, courseFiles.format), formatJson({ format: currentFormat }))
  return true
}
