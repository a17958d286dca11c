/** The Vitest plugin that tests the student's code at the start of each run, and hands the verdicts to the workers. */
import { url as debuggerUrl } from "node:inspector"
import { join } from "node:path"
import type { Plugin } from "vitest/config"
import type { TestProject, TestSpecification } from "vitest/node"
import { courseRoot } from "../../lib/roots.ts"
import type * as TestMine from "./test-mine.ts"

export const testsMine: Plugin = {
  name: "workshop:tests-mine",
  configureVitest({ vitest, project }) {
    // A debugger needs the student's code in the worker to which it is attached, so the workers then run the tests.
    const isDebugged = debuggerUrl() !== undefined || vitest.config.inspector.enabled === true
    if (isDebugged) return

    // Only a reporter is told which files a run has, both the first time and after each change in watch mode.
    vitest.config.reporters.push({ onTestRunStart: (files) => provideVerdicts(project, files) })
  },
}

async function provideVerdicts(project: TestProject, allFiles: readonly TestSpecification[]): Promise<void> {
  const files = allFiles.filter((file) => file.project === project)
  if (files.length === 0) return

  const { vitest } = project
  const cancellation = new AbortController()
  const stopListening = vitest.onCancel(() => cancellation.abort())

  // An ordinary import would make our whole runner a part of the configuration, which every run of Vitest loads.
  const { testMine } = await vitest.import<typeof TestMine>(
    join(courseRoot, "workshop/test-runner/vitest/test-mine.ts"),
  )
  const namePattern = vitest.getGlobalTestNamePattern()
  project.provide("verdicts", await testMine({ files, namePattern, signal: cancellation.signal }))
  stopListening()
}
