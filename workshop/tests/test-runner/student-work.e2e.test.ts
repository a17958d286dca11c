/**
 * Takes one set of model-written solutions through the whole course, with each project running on the earlier ones.
 * The work was written from the pages alone, so a failure here means that a test needs something that the pages do not
 * teach, or that work which students have already done no longer runs.
 */
import { afterAll, expect, test } from "vitest"
import { exerciseTestedBy } from "../../course/exercises.ts"
import { groupOf, isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { simulationStage, stages, type Stage } from "../../course/stages.ts"
import { codeSourceFor, subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { withRetries } from "../../test-runner/run/purpose.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import { studentProjectFiles } from "../helpers/student-work.ts"

const writtenChapters = ["11a", "11b", "11f", "11g"]

const runner = new SuiteRunner()
afterAll(() => runner.close())

/** The student has done the required work, the exercises, and some of the chapters. */
function isWritten(stage: Stage, info: TestInfo): boolean {
  if (exerciseTestedBy(info)) return true

  const spec = readSpec(stage)
  if (isOptional(spec, info)) return false
  return !spec.hasChapters || writtenChapters.includes(groupOf(info))
}

async function expectToPass(
  stage: Stage,
  files: ReadonlyMap<string, string>,
  isSelected: (info: TestInfo) => boolean,
): Promise<void> {
  const subject = subjectFromFiles("student", stage, files)

  const tests = await runner.test(stage, codeSourceFor(subject, stage, "mine"), {
    purpose: withRetries,
    config: { thoroughness: 0.1 }, // fewer random examples, but a student's time limits
    select: (all) => all.filter(isSelected),
  })

  expect(tests).not.toEqual([])
  expect(tests.filter(({ failure }) => failure)).toEqual([])
}

test.each(stages)("the student's project $n passes on their own earlier projects", async (stage) => {
  await expectToPass(stage, studentProjectFiles(), (info) => isWritten(stage, info))
})

test("invariants that follow project 8's rules literally are fast enough for whole simulations", async () => {
  const files = new Map(studentProjectFiles())
  files.set(
    "projects/08-testing/properties.ts",
    files.get("projects/08-testing/properties-literal.ts") ?? expect.fail(),
  )

  // The longest run, and one with faults, whose options the other tests of 9e share.
  await expectToPass(simulationStage, files, ({ id }) => id === "9e.3" || id === "9e.4")
})
