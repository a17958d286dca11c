/**
 * Runs the suites as a user of Vitest would. These runs rely on an experimental option, which an
 * upgrade may break: see `importedByNode` in `vitest.config.ts`.
 */
import { expect, onTestFinished, test } from "vitest"
import { Clone, Terminal, runToEnd } from "../../helpers/clone.ts"
import { studentFile } from "../../helpers/student-work.ts"
import { replaced } from "../../helpers/text.ts"

const clone = new Clone("my raft") // Vite cannot load files below a folder with # in its name

test("a run that names a suite tests the student's code; unwritten work fails, and a failure shows where to look", async () => {
  const index = "projects/04-the-log/index.ts"
  clone.fillStub(index, "lastIndex", "log.entries.length")
  clone.fillStub(index, "lastTerm", "log.entries.at(-1)?.term ?? log.base.term")

  const { code, out, err } = await runToEnd(clone.startVitest("run", "tests/04-the-log/a-reading"))

  expect(code).toBe(1)
  expect(out).toMatch(/Tests {2}\d+ failed \| 2 passed \(/)
  expect(err).toContain("`termAt`")
  expect(err).toMatch(/scenario .*\nexpected .*\ngot .*\nread +rule 1 in projects\/04-the-log\/README\.md/)
  expect(err).toMatch(/❯ projects\/04-the-log\/index\.ts:\d+/)
})

test("in project 11, an unwritten chapter is skipped only if the run also has a finished one", async () => {
  const chapter = "11-the-rest-of-raft/backtracking.ts"
  clone.write(`projects/${chapter}`, clone.read(`solutions/${chapter}`))
  const run = (...args: readonly string[]) =>
    runToEnd(clone.startVitest("run", "b-backtracking", "f-prevote/transfer", ...args))

  const both = await run("-t", "^11(b\\.1 |f)")
  expect(both.out).toMatch(/Tests {2}\d+ passed \| \d+ skipped/)
  expect(both.code).toBe(0)

  const unwritten = await run("-t", "^11f")
  expect(unwritten.out).toMatch(/Tests {2}\d+ failed/)
  expect(unwritten.code).toBe(1)
})

/** Changes one of the course's own files, until the test ends. */
function edit(file: string, change: (text: string) => string): void {
  const original = clone.read(file)
  onTestFinished(() => clone.write(file, original))
  clone.write(file, change(original))
}

test("watch mode sees an edit of the reference solution, and of a suite's helper; a failure names its line", async () => {
  const vitest = new Terminal(clone.startVitest("watch", "--project", "reference", "tests/04-the-log/a-reading"))
  await vitest.waitFor(/1 passed[^]*Waiting for file changes/)

  const wrongLog = replaced(studentFile("projects/04-the-log/index.ts"), "log.base.index + log.entries.length", "4711")
  edit("solutions/04-the-log/index.ts", () => wrongLog)
  const line = await vitest.waitFor(/got +4711[^]*?❯ .*tests\/04-the-log\/a-reading\.test\.ts:(\d+)/)
  await vitest.waitFor(/Tests failed\. Watching/)

  const lines = clone.read("tests/04-the-log/a-reading.test.ts").split("\n")
  expect(lines[Number(line) - 1]).toContain("lastIndex(")

  edit("tests/04-the-log/support/logs.ts", (text) => `${text}\nthrow new Error("the helper has changed")`)
  await vitest.waitFor(/the helper has changed[^]*Tests failed\. Watching/)
})
