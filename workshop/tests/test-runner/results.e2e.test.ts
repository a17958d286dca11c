/** Tests the results of a run: when they count as current, what a failure prints, and how slow code is judged. */
import { afterAll, expect, test } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { codeSourceOf } from "../../test-runner/bundle/load-mutants.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { cutShort } from "../../test-runner/suite/protocol.ts"
import { LightClone } from "../helpers/clone.ts"
import { onlyTests } from "../helpers/fixtures.ts"
import { isWrong } from "../../test-runner/run/outcome.ts"

const clone = new LightClone()
const runner = new SuiteRunner()
afterAll(() => runner.close())

test("the overview does not call a project done on the results of other code", async () => {
  const index = "projects/04-the-log/index.ts"
  clone.solve("04-the-log")
  const solution = clone.read(index)

  // This version passes, and breaks its own file while the suite runs.
  const path = JSON.stringify(`${clone.path}/${index}`)
  clone.write(index, `${solution}\nglobalThis.process.getBuiltinModule("fs").writeFileSync(${path}, "export {}")`)
  await clone.workshop("test", "4")
  await clone.expectSuccess("", "npx workshop test 4 --watch shows your progress")

  clone.write(index, solution)
  await clone.workshop("test", "4")
  await clone.expectSuccess("", /✔ 4 The log/)

  clone.write(index, solution.replace("log.entries.concat", "log.entries.slice(1).concat"))
  await clone.expectSuccess("test 4a", "8 of 8 tests pass")
  await clone.expectSuccess(
    "",
    /▶ 4 The log .*some tests not run yet.* npx workshop test 4 --watch shows your progress/,
  )
})

test("a failing test prints the fine print of its rule, once there is code that it could be about", async () => {
  expect((await clone.workshop("test", "4c.1")).out).not.toContain("Fine print")

  clone.solve("04-the-log")
  const index = "projects/04-the-log/index.ts"
  const acceptsEverything = "export const appendEntries = (log: Log) => ({ success: true, log })\nfunction unused("
  clone.write(index, clone.read(index).replace("export function appendEntries(", acceptsEverything))

  await clone.expectFailure("test 4c.1", /rule 5\. No gaps.* Fine print of rule 5: You need no code for/)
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

  const tests = await runner.test(stage, codeSourceOf(stage, { edits }), {
    select: onlyTests("4a.7", "4a.8", "4b.1"),
    config: { timeLimits: { computing: 1000, waiting: 4000 } },
  })

  const loops = "`entriesFrom` did not return within the time limit for infinite loops"

  expect(tests.map(({ failure }) => failure?.summary)).toEqual([loops, loops + cutShort, undefined])
  expect(tests.map(isWrong)).toEqual([true, false, false])
})

test("slow code whose calls keep returning passes", async () => {
  const stage = parseStage("4")
  const find = "  return base.index + entries.length\n"

  // The first 150 calls take 10 ms each, which is more than the limit.
  const replace = `const used = () => process.cpuUsage().user + process.cpuUsage().system
    globalThis.slowCalls = (globalThis.slowCalls ?? 0) + 1
    if (globalThis.slowCalls <= 150) for (const start = used(); used() - start < 10_000; );\n${find}`

  const [test] = await runner.test(stage, codeSourceOf(stage, { edits: [{ find, replace }] }), {
    select: onlyTests("4h.1"),
    config: { timeLimits: { computing: 1000, waiting: 4000 } },
  })

  expect(test).toMatchObject({ timeFactor: 1, failure: undefined })
})
