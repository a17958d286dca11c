/** Tests what an infinite loop or a missing reply does to the other tests of a run. */
import { afterAll, expect, test } from "vitest"
import { isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { parseStage } from "../../course/stages.ts"
import { nextToFix } from "../../test-runner/run/outcome.ts"
import { feedback } from "../../test-runner/run/purpose.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { inRunningOrder } from "../../test-runner/test-session.ts"
import { isUndecided } from "../../test-runner/suite/protocol.ts"
import { onlyTests } from "../helpers/fixtures.ts"
import { editedStudentWork } from "../helpers/student-work.ts"

const runner = new SuiteRunner()
afterAll(() => runner.close())

test("after a trigger that never stops firing, the other tests are left undecided, and the loop is what is shown", async () => {
  const stage = parseStage("5")
  const find = 'name: "replication",'
  const edits = [{ find, replace: `${find} triggers: { sendNewEntries: () => ({}) },` }]

  const tests = await runner.test(stage, editedStudentWork(stage, edits), {
    select: onlyTests("5c.1", "5c.2", "5b.3"),
    purpose: { ...feedback, maxWastedMs: 0 },
  })

  expect(tests.map(({ failure }) => isUndecided(failure))).toEqual([false, true, true])
  expect(nextToFix({ stage, subject: "mine", tests })?.failure?.faultyParts).toEqual(["replication.sendNewEntries"])
})

test("an infinite loop in optional work leaves no required test and no other group undecided, even if it comes first", async () => {
  const stage = parseStage("3")
  const find = "export function describe(node: RaftNode): string {\n"
  const edits = [{ file: "node.ts", find, replace: `${find}for (;;);\n` }]

  const tests = await runner.test(stage, editedStudentWork(stage, edits), {
    select: onlyTests("3a.11", "3b.1", "3c.1"),
    purpose: { ...feedback, maxWastedMs: 0 },
    config: { timeLimits: { computing: 400, waiting: 4000 } },
  })

  expect(tests.map(({ failure }) => failure?.kind)).toEqual(["cpu-timeout", undefined, "not-written"])
  expect(tests.filter(({ failure }) => isUndecided(failure))).toEqual([])
})

test("the required tests run before the optional ones, and a test of the engine alone before those of whole servers", async () => {
  const stage = parseStage("10")
  const order = inRunningOrder(stage, await runner.list(stage))
  const areOptional = order.map((test) => isOptional(readSpec(stage), test))
  const ids = order.map(({ id }) => id)

  expect(areOptional.lastIndexOf(false)).toBe(areOptional.indexOf(true) - 1)
  expect(ids.indexOf("10e.6")).toBeLessThan(ids.indexOf("10e.2"))
})
