/** Tests what Vitest tells a student who has no tests of their own yet. */
import { expect, test } from "vitest"
import { emptyRunReporter } from "../../test-runner/student-tests/project.ts"

test("only a run without test files points to the guide", () => {
  const lines: string[] = []
  const reporter = emptyRunReporter({ warn: (line: string) => lines.push(line) })

  reporter.onTestRunStart(["log.test.ts"])
  expect(lines).toEqual([])

  reporter.onTestRunStart([])
  expect(lines.join()).toContain("docs/learn/own-tests.md")
})
