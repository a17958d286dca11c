/** Finds and validates the instructor's own tests and planted bugs in a course folder. */
import { readFileSync, realpathSync } from "node:fs"
import { join } from "node:path"
import { hashFiles, readFiles } from "../../../lib/files.ts"
import { stages, testingStage, raftStages, type Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { loadMutants, privateBugs } from "../../../test-runner/bundle/load-mutants.ts"
import type { PrivateFiles } from "../../../test-runner/sandbox/sandbox.ts"
import { problemsIn } from "../../verify/change-problems.ts"
import { changesInDiff } from "../../verify/changes.ts"
import { messageOf } from "../../../lib/text/style.ts"
import {
  instructorsFilesIn,
  isAboutStudents,
  isData,
  pathFrom,
  seemsMeantToCount,
  withImports,
} from "./private-files.ts"
import { suiteFoldersNamedIn, type SuiteFolder } from "./suites-version.ts"

/**
 * What an instructor adds to the suites. Both kinds of file are optional:
 * - `tests/NN-name/*.test.ts`: additional tests for a project;
 * - `bugs/NN-name.diff`: additional planted bugs in projects 4 to 7, for the students' own tests in project 8.
 */
export interface PrivateTests {
  /** The real path of the course folder. */
  readonly folder: string
  readonly tests: (stage: Stage) => readonly string[]
  readonly hasBugs: boolean
  /** The paths of all files that a suite may read, including those that the tests import. None is about a student. */
  readonly files: readonly string[]
  /** The files that a project's suite gets in its sandbox. */
  readonly sandboxFilesFor: (stage: Stage) => PrivateFiles
  /** SHA-256 of the files that a project's results depend on. Empty if nothing is added to that project. */
  readonly digestFor: (stage: Stage) => string
  /** The folders of our suites that a project's results depend on: its own, and those that its private tests name. */
  readonly suiteFoldersFor: (stage: Stage) => readonly SuiteFolder[]
}

export const nothingPrivate: PrivateTests = {
  folder: "",
  tests: () => [],
  hasBugs: false,
  files: [],
  sandboxFilesFor: () => ({ bugFiles: [], dataFiles: [] }),
  digestFor: () => "",
  suiteFoldersFor: (stage) => [stage],
}

/** The project whose suite uses the private bugs: the students' own tests must find them. */
const privateBugsStage: Stage = testingStage

export const addsTests = ({ digestFor }: PrivateTests, stage: Stage): boolean => digestFor(stage) !== ""

const anyOf = (projects: readonly Stage[]): string => projects.map(({ name }) => name).join("|")

const usable = new RegExp(`^(tests/(${anyOf(stages)})/.*\\.test\\.ts|bugs/(${anyOf(raftStages)})\\.diff)$`)
const inProjectsFolder = new RegExp(`^tests/(${anyOf(stages)})/`)

/** @throws UsageError if the folder has a file that looks like tests or bugs, but cannot be used */
export function openPrivate(courseFolder: string): PrivateTests {
  try {
    return readFolder(realpathSync(courseFolder))
  } catch (error) {
    throw new UsageError(`${courseFolder}: ${messageOf(error)}; see docs/teach/private-tests.md`)
  }
}

function readFolder(folder: string): PrivateTests {
  const all = instructorsFilesIn(folder)
  const inFolder = (file: string): string => join(folder, file)
  const realOf = (file: string): string => realpathSync(inFolder(file))

  const entryFiles = all.filter((file) => usable.test(file))
  const used = withImports(entryFiles.map(inFolder))

  const unused = all.find((file) => !used.has(realOf(file)) && seemsMeantToCount(folder, file))
  if (unused !== undefined) {
    throw new Error(
      `${unused} would not be used, and no test imports it; expected tests/NN-name/*.test.ts or bugs/NN-name.diff, with names such as 04-the-log`,
    )
  }

  const forbidden = [...used].map((path) => pathFrom(folder, path)).find(isAboutStudents)
  if (forbidden !== undefined) throw new Error(`a test names ${forbidden}, which a submission must not be able to read`)

  if (entryFiles.length === 0) return nothingPrivate

  const bugs = entryFiles.filter((file) => file.startsWith("bugs/"))
  requireBugs(folder, bugs)

  /** Lists what `entries` import, and also `beside`, since a test may compute the name of a data file next to it. */
  function filesFor(entries: readonly string[], beside: readonly string[]): readonly string[] {
    const imported = withImports(entries.map(inFolder))
    const inside = all.filter((file) => beside.includes(file) || imported.has(realOf(file)))
    const outside = [...imported].filter((path) => !inside.some((file) => realOf(file) === path))
    return [...inside.map(inFolder), ...outside]
  }

  const inTests = all.filter((file) => file.startsWith("tests/") && !file.endsWith(".md"))
  const belongsTo = (stage: Stage, file: string): boolean => file.startsWith(`tests/${stage.name}/`)
  const testsOf = (stage: Stage): readonly string[] => entryFiles.filter((file) => belongsTo(stage, file))
  const bugsOf = (stage: Stage): readonly string[] => (stage.n === privateBugsStage.n ? bugs : [])
  const besideTestsOf = (stage: Stage): readonly string[] =>
    inTests.filter((file) => belongsTo(stage, file) || !inProjectsFolder.test(file))

  // Each project has a digest of its own, so that a new test for project 7 does not run project 4 again.
  const digestFor = memoize((stage: Stage): string => {
    const entries = [...testsOf(stage), ...bugsOf(stage)]
    if (entries.length === 0) return ""

    const paths = filesFor(entries, besideTestsOf(stage)).map((path) => pathFrom(folder, path))
    return hashFiles(readFiles(paths, folder))
  })

  const suiteFoldersFor = memoize((stage: Stage): readonly SuiteFolder[] => {
    const texts = filesFor(testsOf(stage), []).map((path) => readFileSync(path, "utf8"))
    return [stage, ...suiteFoldersNamedIn(texts.join("\n"))]
  })

  const sandboxFilesFor = memoize((stage: Stage): PrivateFiles => {
    const usedByTests = testsOf(stage).length === 0 ? [] : filesFor(testsOf(stage), besideTestsOf(stage))
    const allBugFiles = bugs.map(inFolder) // a test's comment may name one
    const dataFiles = usedByTests.filter((path) => isData(path) && !allBugFiles.includes(path))
    return { bugFiles: bugsOf(stage).map(inFolder), dataFiles }
  })

  return {
    folder,
    tests: (stage) => testsOf(stage).map(inFolder),
    hasBugs: bugs.length > 0,
    files: filesFor(entryFiles, inTests),
    sandboxFilesFor,
    digestFor,
    suiteFoldersFor,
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
