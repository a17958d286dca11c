/** Tests that the long search for a bug that a student's fuzzer misses is made only once for the same code. */
import { expect, test } from "vitest"
import { testingStage } from "../../course/stages.ts"
import { codeSourceFor, findSubject } from "../../test-runner/compile/code-source.ts"
import { hintsFor } from "../../course/page-order.ts"
import { readSpec } from "../../course/spec.ts"
import { withProjectFallbacks } from "../../test-runner/progress/project-fallbacks.ts"
import { captureTestedVersion, knownFailures } from "../../test-runner/progress/saved-results.ts"
import type { Failure } from "../../test-runner/suite/protocol.ts"
import { Student } from "../helpers/student.ts"

const student = new Student()
const missed: Failure = { kind: "wrong-result", summary: "it misses log-gap", rules: [26], isMissedBug: true }

async function remembered(): Promise<unknown> {
  const mine = codeSourceFor(findSubject("mine", testingStage), testingStage, "mine")
  const source = await withProjectFallbacks(mine, testingStage)
  return knownFailures(testingStage, captureTestedVersion(testingStage, "mine", source))
}

test("a missed bug is named before its rule, is not examined, and is remembered until the code changes", async () => {
  student.solve("08-testing")

  // If the test ran again, it would pass, and the report would say so.
  const printed = await student.fails("test 8d.1", { failing: { "8d.1": missed }, passingAlone: ["8d.1"] })
  expect(printed).toMatch(/what +it misses log-gap\s+rule +26/)
  expect(printed).not.toContain("passed alone")

  await student.succeeds("test 8a")
  expect(await remembered()).toEqual({ "8d.1": missed })

  student.touch("projects/08-testing/search.ts")
  expect(await remembered()).toEqual({})
})

test.each(["8d.6", "8d.7"])("the first hint for %s is the one about its bugs", (id) => {
  expect(hintsFor(readSpec(testingStage), { id, rules: [26] })[0]?.title).toContain(id)
})
