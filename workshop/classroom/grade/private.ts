import { readFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { filesIn, hashFiles, readFiles } from "../../lib/files.ts"
import { root, stages, UsageError, type Stage } from "../../lib/stages.ts"
import { loadMutants, codeSourceOf, privateBugs, raftStages } from "../../run/load-mutants.ts"
import { applyEdits, isNamed } from "../../suite/mutants.ts"
import { messageOf } from "../../lib/text/style.ts"

/**
 * An instructor's private folder. All of its files are optional:
 * - `grading.json`: points, deadlines, and an offset for the seeds (see `marks.ts`);
 * - `checks/NN-name/*.test.ts`: additional checks for a project;
 * - `bugs/NN-name.diff`: additional planted bugs in projects 4 to 7, for the students' own checks in project 8.
 */
export interface Private {
  readonly folder: string
  readonly checks: (stage: Stage) => readonly string[]
  /** SHA-256 of all files except `grading.json`, which only affects marks. */
  readonly digest: string
}

export const nothingPrivate: Private = { folder: "", checks: () => [], digest: "" }

const anyOf = (some: readonly Stage[]): string => some.map(({ name }) => name).join("|")
const usable = new RegExp(
  `^(grading\\.json|checks/(${anyOf(stages)})/.*\\.test\\.ts|bugs/(${anyOf(raftStages)})\\.diff)$`,
)

/** @throws UsageError if the folder has no usable files or contains an unusable one */
export function openPrivate(path: string): Private {
  const folder = resolve(path)
  const files = filesIn(".", folder).filter((file) => !file.startsWith(".git/"))
  const used = files.filter((file) => usable.test(file))
  const unused = files.find((file) => /^(checks\/.*\.test\.ts$|bugs\/)/.test(file) && !usable.test(file))
  if (unused !== undefined || used.length === 0) {
    const what = unused === undefined ? "no usable files" : `${unused} would not be used`
    throw new UsageError(
      `--private ${path}: ${what}; expected grading.json, checks/NN-name/*.test.ts or bugs/NN-name.diff, with names such as 04-the-log`,
    )
  }
  requireBugs(folder)
  const counting = files.filter((file) => file !== "grading.json")
  return {
    folder,
    checks: ({ name }) => used.filter((file) => file.startsWith(`checks/${name}/`)).map((file) => join(folder, file)),
    digest: counting.length === 0 ? nothingPrivate.digest : hashFiles(readFiles(counting, folder)),
  }
}

/** Validates the planted bugs now, even though they are not needed until project 8. */
function requireBugs(folder: string): void {
  try {
    for (const { stage, bug } of privateBugs(folder)) {
      if (loadMutants(stage).bugs.some((each) => isNamed(each, bug.id))) throw new Error(`the id ${bug.id} is taken`)
      for (const [path, edits] of Object.entries(codeSourceOf(stage, bug).edits ?? {}))
        applyEdits(readFileSync(join(root, path), "utf8"), edits, `${bug.id}, in ${path}`)
    }
  } catch (error) {
    throw new UsageError(`--private ${folder}: ${messageOf(error)}; see docs/grading.md`)
  }
}
