/**
 * Decides what a command line such as `vitest run tests/04-the-log` means. The same suites can test the student's code
 * or the reference solution, and Vitest by itself would run every one of its projects that has a matching file.
 */
import { resolve } from "node:path"
import { stages, type Stage } from "../../course/stages.ts"
import { filesIn } from "../../lib/files.ts"
import { pathFromRoot } from "../../lib/roots.ts"

/** The names of the projects in `vitest.config.ts`. */
const allProjects = ["mine", "my-tests", "reference", "workshop", "slow", "e2e", "tidy", "site"] as const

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
  /** The only project whose tests run, if Vitest was started in one of its folders. */
  readonly stage: Stage | undefined
  /** Whether nothing was asked for, so that the course itself is tested. */
  readonly isDefault: boolean
}

/**
 * The reference solution is tested only by default or with `--project`. Whoever selects a suite in any other way means
 * the student's code.
 * @param commandLine  `undefined` if an editor has started Vitest. It lists all projects, and its user chooses
 */
export function chooseTests(commandLine: CommandLine | undefined): TestChoice {
  const choose = (projects: readonly ProjectName[], stage?: Stage): TestChoice => {
    return { projects, stage, isDefault: false }
  }
  if (!commandLine || commandLine.hasProjectOption) return choose(allProjects)

  const { filters, hasNamePattern, workingFolder } = commandLine
  if (filters.length > 0) {
    const meant = filters.map((filter) => studentProjectsFor(filter, workingFolder))
    const isAllForStudents = meant.every((projects) => projects.length > 0)
    return choose(isAllForStudents ? [...new Set(meant.flat())] : allProjects.filter((name) => name !== "reference"))
  }

  const [topFolder, projectFolder] = pathFromRoot(workingFolder).split("/")
  if (topFolder === "tests" || topFolder === "projects") {
    const stage = stages.find(({ name }) => name === projectFolder)
    return choose(topFolder === "tests" ? ["mine"] : ["mine", "my-tests"], stage)
  }

  if (hasNamePattern) return choose(["mine", "my-tests", "workshop"])
  return { ...choose(["reference", "workshop"]), isDefault: true }
}

/**
 * Whether a filter selects from the suites, from the student's own tests, or from both. Like Vitest, this accepts any
 * part of a path, in any case.
 */
function studentProjectsFor(filter: string, workingFolder: string): readonly ProjectName[] {
  const path = filter.replaceAll("\\", "/").replace(/:\d+$/, "")
  const meanings = [path, pathFromRoot(resolve(workingFolder, path))].map((meaning) => meaning.toLowerCase())

  const isMatch = (file: string): boolean => meanings.some((meaning) => file.toLowerCase().includes(meaning))
  const hasMatchIn = (top: string): boolean => filesIn(top).some((file) => file.endsWith(".test.ts") && isMatch(file))
  // In watch mode, the student may write their first test later.
  const isInProjects = meanings.some((meaning) => meaning.split("/")[0] === "projects")

  const projects: ProjectName[] = []
  if (hasMatchIn("tests")) projects.push("mine")
  if (isInProjects || hasMatchIn("projects")) projects.push("my-tests")
  return projects
}
