/**
 * Runs the suites as a user of Vitest would. The reference solution's runs rely on an experimental option, which an
 * upgrade may break: see `importedByNode` in `vitest.config.ts`.
 */
import { expect, onTestFinished, test } from "vitest"
import { Clone, Terminal, runToEnd } from "../helpers/clone.ts"

const clone = new Clone("my raft") // Vite cannot load files below a folder with # in its name

test("in plain Vitest, as run by an editor, tests of unwritten functions are skipped; a failure shows the rule to read", async () => {
  const index = "projects/04-the-log/index.ts"
  const skeleton = clone.read(index)
  const begun = skeleton
    .replace(/return notImplemented\("lastIndex".*/, "return log.entries.length")
    .replace(/return notImplemented\("lastTerm".*/, "return log.entries.at(-1)?.term ?? log.base.term")
  clone.write(index, begun)

  const { code, out, err } = await runToEnd(clone.startVitest("run", "--project", "mine", "tests/04-the-log/a-reading"))

  expect(code).toBe(1)
  expect(out).toMatch(/Tests {2}1 failed \| \d+ passed \| [1-9]\d* skipped/)
  expect(err).toContain("4a.3 indexes continue from the base")
  expect(err).toMatch(/scenario .*\nexpected .*\ngot .*\nread +rule 1 in projects\/04-the-log\/README\.md/)
  expect(err).toMatch(/❯ tests\/04-the-log\/a-reading\.test\.ts:\d+/)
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

  const wrongLastIndex = "export const lastIndex = () => 4711\nfunction unused"
  edit("solutions/04-the-log/index.ts", (text) => text.replace("export function lastIndex", wrongLastIndex))
  const line = await vitest.waitFor(/got +4711[^]*?❯ .*tests\/04-the-log\/a-reading\.test\.ts:(\d+)/)
  await vitest.waitFor(/Tests failed\. Watching/)

  const lines = clone.read("tests/04-the-log/a-reading.test.ts").split("\n")
  expect(lines[Number(line) - 1]).toContain("lastIndex(")

  edit("tests/04-the-log/logs.ts", (text) => `${text}\nthrow new Error("the helper has changed")`)
  await vitest.waitFor(/the helper has changed/)
})
