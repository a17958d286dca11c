/** Tests what a student sees if their code leaks memory. The limit is a small one, so that it is reached quickly. */
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { SuiteProcess } from "../../test-runner/process/node/suite-process.ts"
import { outOfMemory } from "../../test-runner/sandbox/memory-limit.ts"
import { makeFolder } from "../helpers/folder.ts"

const memoryMiB = 128

/** A suite that lists no tests, and runs `code` when it is asked for one. */
const programWith = (code: string): string => `
  import { writeSync } from "node:fs"
  const kept = []
  writeSync(1, "\\0${"x".repeat(36)}" + JSON.stringify({ tests: [] }) + "\\n")
  process.stdin.on("data", () => { ${code} })`

test.each([
  ["arrays", "for (;;) kept.push(new Array(100_000).fill(1))"],
  ["buffers", `kept.push(Buffer.alloc(${memoryMiB} * 2 ** 20, 1))`],
])("a leak of %s fails the test with the limit, and shows no report from V8", async (_, code) => {
  const folder = makeFolder({ "suite.mjs": programWith(code) })
  const suite = new SuiteProcess(join(folder, "suite.mjs"), {}, undefined, { memoryMiB })
  onTestFinished(() => suite.end())
  await suite.tests

  const printed: string[] = []
  const running = suite.run("4a.1", (text) => printed.push(text))

  await expect(running).rejects.toMatchObject({ failure: outOfMemory(memoryMiB) })
  expect(printed.join("").trim()).toBe("")
})
