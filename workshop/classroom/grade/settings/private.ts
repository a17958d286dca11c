/** Opens and validates an instructor's private folder, which `grade --private` names. */
import { existsSync, realpathSync } from "node:fs"
import { join } from "node:path"
import { hashFiles, readFiles } from "../../../lib/files.ts"
import { renumberingPage } from "../../../course/renumbered.ts"
import { stages, testingStage, raftStages, type Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { loadMutants, privateBugs } from "../../../run/load-mutants.ts"
import { problemsIn } from "../../../verify/change-problems.ts"
import { changesInDiff } from "../../../verify/changes.ts"
import { messageOf } from "../../../lib/text/style.ts"
import { filesBelow, pathFrom, questionsFile, seemsMeantToCount, withImports } from "./private-files.ts"

/**
 * An instructor's private folder. All of its files are optional:
 * - `grading.json`: points, deadlines, and an offset for the seeds (see `marks.ts`);
 * - `tests/NN-name/*.test.ts`: additional tests for a project;
 * - `bugs/NN-name.diff`: additional planted bugs in projects 4 to 7, for the students' own tests in project 8.
 */
export interface PrivateFolder {
  readonly folder: string
  readonly tests: (stage: Stage) => readonly string[]
  readonly hasBugs: boolean
  /** The paths of all files that grading may read, including those that the tests import. */
  readonly files: readonly string[]
  /** SHA-256 of these files except `grading.json`, which only affects scores. */
  readonly digest: string
}

export const nothingPrivate: PrivateFolder = { folder: "", tests: () => [], hasBugs: false, files: [], digest: "" }

/** The project whose suite uses the private bugs: the students' own tests must find them. */
const privateBugsStage: Stage = testingStage

export const addsTests = ({ tests, hasBugs }: PrivateFolder, stage: Stage): boolean =>
  tests(stage).length > 0 || (hasBugs && stage.n === privateBugsStage.n)

const anyOf = (projects: readonly Stage[]): string => projects.map(({ name }) => name).join("|")

const usable = new RegExp(
  `^(grading\\.json|tests/(${anyOf(stages)})/.*\\.test\\.ts|bugs/(${anyOf(raftStages)})\\.diff)$`,
)

/** @throws UsageError if the folder has no usable files or contains an unusable one */
export function openPrivate(path: string): PrivateFolder {
  try {
    if (!existsSync(path)) throw new Error("no such folder")
    return readFolder(realpathSync(path))
  } catch (error) {
    throw new UsageError(`--private ${path}: ${messageOf(error)}; see docs/teach/grading.md`)
  }
}

function readFolder(folder: string): PrivateFolder {
  const all = filesBelow(folder)
  const inFolder = (file: string): string => join(folder, file)
  const realOf = (file: string): string => realpathSync(inFolder(file))

  const entryFiles = all.filter((file) => usable.test(file))
  const used = withImports(entryFiles.map(inFolder))

  const unused = all.find((file) => !used.has(realOf(file)) && seemsMeantToCount(folder, file))
  if (unused?.startsWith("checks/")) {
    throw new Error(
      `the folder checks/ is now called tests/, and many rules have new numbers. First convert the rule numbers and ids in your tests, as ${renumberingPage} explains. Then rename the folder, and import test instead of check from "#suite"`,
    )
  }

  const isEmpty = entryFiles.length === 0 && !all.includes(questionsFile)
  if (unused !== undefined || isEmpty) {
    const problem = unused === undefined ? "no usable files" : `${unused} would not be used, and no test imports it`
    throw new Error(
      `${problem}; expected grading.json, tests/NN-name/*.test.ts or bugs/NN-name.diff, with names such as 04-the-log`,
    )
  }

  const bugs = entryFiles.filter((file) => file.startsWith("bugs/"))
  requireBugs(folder, bugs)

  // A test may compute the name of a data file, so everything next to it counts.
  const inside = all.filter((file) => file.startsWith("tests/") || used.has(realOf(file)))
  const outside = [...used].filter((path) => !inside.some((file) => realOf(file) === path))
  const files = [...inside.map(inFolder), ...outside]
  const hashed = files.map((path) => pathFrom(folder, path)).filter((file) => file !== "grading.json")

  return {
    folder,
    tests: ({ name }) => entryFiles.filter((file) => file.startsWith(`tests/${name}/`)).map(inFolder),
    hasBugs: bugs.length > 0,
    files,
    digest: hashed.length === 0 ? nothingPrivate.digest : hashFiles(readFiles(hashed, folder)),
  }
}

/** Validates the planted bugs now, even though they are not needed until project 8. */
function requireBugs(folder: string, files: readonly string[]): void {
  const bugs = privateBugs(folder)
  const empty = files.find((file) => !bugs.some(({ stage }) => file === `bugs/${stage.name}.diff`))
  if (empty !== undefined) throw new Error(`${empty} has no planted bug`)

  for (const { stage, bug } of bugs) {
    if (loadMutants(stage).bugs.some((known) => known.id === bug.id)) throw new Error(`the id ${bug.id} is taken`)
  }

  const [problem] = problemsIn(files.flatMap((file) => changesInDiff(folder, file)))
  if (problem !== undefined) throw new Error(problem)
}
