/** Tests the results of a run: when they count as current, and how slow code is judged. */
import { afterAll, expect, test } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { LightClone } from "../helpers/clone.ts"
import { onlyTests } from "../helpers/fixtures.ts"
import { editedStudentWork } from "../helpers/student-work.ts"
import { isWrong } from "../../test-runner/run/outcome.ts"

const clone = new LightClone()
const runner = new SuiteRunner()
afterAll(() => runner.close())

test("the overview does not call a project done on the results of other code", async () => {
  const index = "projects/04-the-log/index.ts"
  clone.solve("04-the-log")

  // This version passes, and breaks its own file while the suite runs.
  const path = JSON.stringify(`${clone.path}/${index}`)
  clone.write(
    index,
    `${clone.read(index)}\nglobalThis.process.getBuiltinModule("fs").writeFileSync(${path}, "export {}")`,
  )

  await clone.expectSuccess("test 4", "✔ 4a ")
  await clone.expectSuccess("", "▶ 4 ")
})

test("after an endless loop, only the function that looped gets less time, and its other tests are undecided", async () => {
  const stage = parseStage("4")

  // The first call computes for 400 ms.
  const slow = `const used = () => process.cpuUsage().user + process.cpuUsage().system
    for (const start = used(); !globalThis.hasSpun && used() - start < 400_000; );
    globalThis.hasSpun = true\n`

  const edits = [
    { find: "export function entriesFrom(", replace: "export function entriesFrom() { for (;;); }\nfunction unused(" },
    { find: "command: Json): Log {\n", replace: `command: Json): Log {\n${slow}` },
  ]

  const tests = await runner.test(stage, editedStudentWork(stage, edits), {
    select: onlyTests("4a.7", "4a.8", "4b.1"),
    config: { timeLimits: { computing: 1000, waiting: 4000 } },
  })

  expect(tests.map(({ failure }) => failure?.kind)).toEqual(["cpu-timeout", "cpu-timeout", undefined])
  expect(tests.map(isWrong)).toEqual([true, false, false])
})

test("slow code whose calls keep returning passes", async () => {
  const stage = parseStage("4")
  const find = "  return log.base.index + log.entries.length\n"

  // The first 150 calls take 10 ms each, which is more than the limit.
  const replace = `const used = () => process.cpuUsage().user + process.cpuUsage().system
    globalThis.slowCalls = (globalThis.slowCalls ?? 0) + 1
    if (globalThis.slowCalls <= 150) for (const start = used(); used() - start < 10_000; );\n${find}`

  const [test] = await runner.test(stage, editedStudentWork(stage, [{ find, replace }]), {
    select: onlyTests("4h.1"),
    config: { timeLimits: { computing: 1000, waiting: 4000 } },
  })

  expect(test).toMatchObject({ timeFactor: 1, failure: undefined })
})
