/** The Vitest project for the tests that students write in `projects/`. A kit's configuration has no other. */
import { join } from "node:path"
import type { Plugin, TestProjectInlineConfiguration } from "vitest/config"
import type { Vitest } from "vitest/node"
import { courseRoot } from "../../lib/roots.ts"
import type * as Bundle from "./bundle.ts"

const here = join(courseRoot, "workshop/test-runner/student-tests")

/** The code under test is bundled, so Vitest does not see what a test imports, and has to be told what to watch. */
export const forceRerunTriggers = ["**/{projects,solutions}/**"]

/** @param folder  the folder in which to look for tests, relative to the root */
export function studentTests(folder = "projects"): TestProjectInlineConfiguration {
  return {
    test: { name: "my-tests", include: [`${folder}/**/*.test.ts`], setupFiles: [join(here, "refuse-mocks.ts")] },
    plugins: [bundlingPlugin()],
  }
}

/** Says what to do when there is no test yet. Vitest only shows its patterns, and fails, since nothing has passed. */
export function emptyRunReporter(logger: Pick<Console, "warn">) {
  return {
    onTestRunStart(files: readonly unknown[]): void {
      if (files.length > 0) return

      logger.warn("Found no test of your own. Write one in projects/, in a file named *.test.ts.")
      logger.warn("docs/learn/own-tests.md has an example to begin with.\n")
    },
  }
}

/**
 * Gives Vitest each test file as a bundle, since only our bundler lets unwritten functions fall back
 * (docs/contributing/design.md#fallbacks).
 */
function bundlingPlugin(): Plugin {
  let running: Vitest | undefined

  return {
    name: "workshop:student-tests",
    enforce: "pre",

    configureVitest({ vitest, project }) {
      running = vitest

      // Beside other projects, an empty run may have been meant for the suites.
      if (vitest.projects.length === 1) vitest.config.reporters.push(emptyRunReporter(vitest.logger))

      // In watch mode, Vitest would keep a bundle until the test file itself changes.
      vitest.config.reporters.push({
        onTestRunStart(files) {
          for (const file of files) {
            if (file.project === project) vitest.invalidateFile(file.moduleId)
          }
        },
      })
    },

    async load(path) {
      if (!running || !path.endsWith(".test.ts")) return undefined

      // An ordinary import would make the bundler a part of the configuration, which every run of Vitest loads.
      const { bundleStudentTest } = await running.import<typeof Bundle>(join(here, "bundle.ts"))
      const { code, map, notes } = await bundleStudentTest(path)

      for (const note of notes) running.logger.warn(note)
      return { code, map }
    },
  }
}
