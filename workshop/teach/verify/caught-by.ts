/**
 * Each suite's `caught-by.json` says which test catches each planted bug, so that `verify` can try that test first.
 * The other tests still follow, so a wrong or missing entry costs only time.
 */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as z from "zod"
import { writeAtomically } from "#host/files"
import { folder, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { formatJson } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"

/** From a bug's id to a test's id. */
export type CaughtBy = ReadonlyMap<string, string>

const schema = z.record(z.string(), z.string())

const pathOf = (stage: Stage): string => `${folder("tests", stage)}/verification/caught-by.json`

/**
 * Returns a suite's record, which is empty if there is no file.
 * @throws UsageError if the file is damaged, for example by a merge
 */
export function readCaughtBy(stage: Stage): CaughtBy {
  const file = join(courseRoot, pathOf(stage))
  if (!existsSync(file)) return new Map()

  const text = readFileSync(file, "utf8")
  try {
    const record = schema.parse(JSON.parse(text))
    return new Map(Object.entries(record))
  } catch {
    const advice = `Delete the file, and run: npx workshop verify ${stage.n} --record`
    throw new UsageError(`${pathOf(stage)}: expected JSON with a test's id for each bug's id. ${advice}`)
  }
}

/** Replaces a suite's record. It is sorted, so that a new bug changes only one line. */
export function writeCaughtBy(stage: Stage, caughtBy: CaughtBy): void {
  const sorted = [...caughtBy].toSorted(([a], [b]) => a.localeCompare(b, "en"))
  writeAtomically(join(courseRoot, pathOf(stage)), formatJson(Object.fromEntries(sorted)))
}
