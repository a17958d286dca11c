/**
 * Decides what a command line such as `vitest run tests/04-the-log` means. The same suites can test the student's code
 * or the reference solution, and Vitest by itself would run every one of its projects that has a matching file.
 */
import { resolve } from "node:path"
import { folder, stages } from "../../course/stages.ts"
import { filesIn } from "../../lib/files.ts"
import { pathFromRoot } from "../../lib/root.ts"

/** The names of the projects in `vitest.config.ts`. */
const allProjects = ["mine", "reference", "workshop", "e2e", "tidy", "site"] as const

export type ProjectName = (typeof allProjects)[number]

/** The parts of Vitest's command line that select tests. */
export interface CommandLine {
  /** The arguments that are not options: paths, or parts of paths. */
  readonly filters: readonly string[]
  readonly hasProjectOption: boolean
  /** Whether `-t` selects tests by their names. */
  readonly hasNamePattern: boolean
  readonly workingFolder: string
}

interface TestChoice {
  readonly projects: readonly ProjectName[]
  /** The folder with the suites to run, relative to the root. */
  readonly suitesFolder: string
  /** Whether nothing was asked for, so that the course itself is tested. */
  readonly isDefault: boolean
}

/**
 * The reference solution is tested only by default or with `--project`. Whoever selects a suite in any other way means
 * the student's code.
 * @param commandLine  `undefined` if an editor has started Vitest. It lists all projects, and its user chooses
 */
export function chooseTests(commandLine: CommandLine | undefined): TestChoice {
  const choose = (projects: readonly ProjectName[], suitesFolder = "tests"): TestChoice => {
    return { projects, suitesFolder, isDefault: false }
  }
  if (!commandLine || commandLine.hasProjectOption) return choose(allProjects)

  const { filters, hasNamePattern, workingFolder } = commandLine
  if (filters.length > 0) {
    const namesOnlySuites = filters.every((filter) => matchesSuite(filter, workingFolder))
    return choose(namesOnlySuites ? ["mine"] : allProjects.filter((name) => name !== "reference"))
  }

  const [topFolder, projectFolder] = pathFromRoot(workingFolder).split("/")
  if (topFolder === "tests" || topFolder === "projects") {
    const stage = stages.find(({ name }) => name === projectFolder)
    return choose(["mine"], stage && folder("tests", stage))
  }

  if (hasNamePattern) return choose(["mine", "workshop"])
  return { ...choose(["reference", "workshop"]), isDefault: true }
}

/** Whether a filter matches a file of a suite. Like Vitest, this accepts any part of a path, in any case. */
function matchesSuite(filter: string, workingFolder: string): boolean {
  const path = filter.replaceAll("\\", "/").replace(/:\d+$/, "")
  const meanings = [path, pathFromRoot(resolve(workingFolder, path))].map((meaning) => meaning.toLowerCase())

  const suiteFiles = filesIn("tests").filter((file) => file.endsWith(".test.ts"))
  return suiteFiles.some((file) => meanings.some((meaning) => file.includes(meaning)))
}
