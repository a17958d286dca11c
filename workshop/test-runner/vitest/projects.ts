/** The projects with which Vitest runs the suites and a student's tests, in a clone and in their own repository. */
import { basename } from "node:path"
import { pathToFileURL } from "node:url"
import { parseCLI, type ProjectConfig } from "vitest/node"
import { folder } from "../../course/stages.ts"
import type { CodeOwner } from "../../course/whose.ts"
import { absolutePath, shownPath } from "../../lib/roots.ts"
import { optimizeLater } from "../process/node-options.ts"
import { studentTests } from "../student-tests/project.ts"
import { chooseTests, type CommandLine } from "./choose-tests.ts"
import { testsMine } from "./plugin.ts"

/** Returns `undefined` if this process is not Vitest's own command, as when an editor runs the tests. */
function readCommandLine(): CommandLine | undefined {
  const [, program = "", ...args] = process.argv
  if (basename(program, ".mjs") !== "vitest") return undefined

  const { filter, options } = parseCLI(["vitest", ...args], { allowUnknownOptions: true })
  return {
    filters: filter,
    hasProjectOption: options.project !== undefined,
    hasNamePattern: options.testNamePattern !== undefined,
    workingFolder: options.dir ?? process.cwd(),
  }
}

export const chosen = chooseTests(readCommandLine())

const chosenFolder = (kind: "projects" | "tests"): string => (chosen.stage ? folder(kind, chosen.stage) : kind)

const typeScriptHook = pathToFileURL(absolutePath("workshop/test-runner/vitest/load-typescript.js"))

/**
 * Has Node import the test files itself, because Vitest's own loader slows down code that takes millions of steps.
 * Vitest calls this option experimental. If an upgrade breaks it, remove it: only the speed depends on it.
 */
export const importedByNode: ProjectConfig = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [...optimizeLater, `--import=${typeScriptHook.href}`],
}

/** Runs the suites as Vitest tests. */
export const suites = (whose: CodeOwner) => ({
  test: {
    ...importedByNode,
    name: whose,
    include: [`${shownPath(chosenFolder("tests"))}/**/*.test.ts`],
    exclude: [], // by default, Vitest would not look in an installed course
    setupFiles: [absolutePath("workshop/test-runner/vitest/setup.ts")],
    provide: { whose, onlyRequired: chosen.isDefault },
    passWithNoTests: chosen.isDefault, // some files of the suites have only optional tests
    pool: "forks" as const,
    isolate: false, // sharing a process saves a second for each file
    // Stack traces show the line in the suite or in the student's code, not the helper functions that tests use.
    onStackTrace: (_: unknown, { file }: { readonly file: string }) => /\/(tests|projects)\/\d\d-/.test(file),
  },
})

export const studentProjects = {
  mine: { ...suites("mine"), plugins: [testsMine] },
  "my-tests": studentTests(chosenFolder("projects")),
}
