/** Tests the tests that students write in `projects/`. `without-suites.e2e.test.ts` runs one in a kit. */
import { expect, test } from "vitest"
import { findUnrecorded } from "../../teach/skeletons/unrecorded.ts"
import { kvServerStage } from "../../course/stages.ts"
import { readSubmission } from "../../teach/grade/collect/read-submission.ts"
import { LightClone, Terminal, runToEnd } from "../helpers/clone.ts"
import { codeOnPage } from "../helpers/code-on-page.ts"

const clone = new LightClone("my raft") // Vite cannot load files below a folder with # in its name

const kvTest = "projects/01-kv-server/kv.test.ts"
const withVitest = (code: string): string => `import { expect, test, vi } from "vitest"\n${code}\n`

test("the tests on the pages pass, a wrong one fails in its line, and a mock is an error", async () => {
  clone.solve("01-kv-server")
  clone.solve("04-the-log")
  clone.write(kvTest, codeOnPage("projects/01-kv-server/README.md", "Write a test of your own"))
  clone.write("projects/04-the-log/log.test.ts", codeOnPage("docs/learn/own-tests.md", "Write a test and run it"))
  clone.write("projects/04-the-log/wrong.test.ts", withVitest('test("wrong", () => expect(1).toBe(2))'))
  clone.write("projects/04-the-log/mock.test.ts", withVitest('vi.mock("./index.ts")\ntest("mocked", () => {})'))

  const usesUnwritten = 'import { startService } from "#06-consensus"\ntest("unwritten", () => startService({}))'
  clone.write("projects/outside.test.ts", withVitest(usesUnwritten))

  const { code, out, err } = await runToEnd(clone.startVitest("run", "projects"))

  expect(code).toBe(1)
  expect(out).toMatch(/Test Files +3 failed \| 2 passed \(5\)/)
  expect(err).toContain("projects/04-the-log/wrong.test.ts:2")
  expect(err).toMatch(/vi\.mock .*\n.*mock\.test\.ts:2/)
  expect(err).toContain("`startService`")
})

test("in watch mode, an optional function is the reference's until the student begins it", async () => {
  const path = "projects/01-kv-server/optional/resp.ts"
  const skeleton = clone.read(path)
  const usesOptional = `import { encode } from "./optional/resp.ts"
    test("encode", () => expect(encode({ type: "null" }).length).toBe(5))`
  clone.write(kvTest, withVitest(usesOptional))

  const vitest = new Terminal(clone.startVitest("watch", "projects"))
  await vitest.waitFor(/: the optional encode/)
  await vitest.waitFor(/1 passed[^]*Waiting for file changes/)

  clone.write(path, skeleton.replace("return notImplemented", 'if (value.type === "null") return Buffer.alloc(99)\n$&'))
  await vitest.waitFor(/expected 99 to be 5/)
})

test("a test is no part of its project", async () => {
  const gradedFiles = () => readSubmission({ folder: clone.path }, [kvServerStage]).files.keys()
  const gradedBefore = [...gradedFiles()]
  const snapshots = "projects/01-kv-server/__snapshots__/kv.test.ts.snap"
  for (const path of [kvTest, snapshots, "projects/08-testing/a.test.ts"]) clone.write(path, "mine")

  await clone.expectSuccess("", /▶ 1 .* · 8 .* day 4 · 9 /)
  expect(findUnrecorded(clone.path)).toEqual({ corrections: [], work: [] })
  expect([...gradedFiles()]).toEqual(gradedBefore)

  await clone.expectSuccess("reset 1 --yes", "projects/01-kv-server")
  expect([clone.read(kvTest), clone.read(snapshots)]).toEqual(["mine", "mine"])
})

test("workshop test gives a verdict only for a file that the suite runs", async () => {
  clone.write("projects/04-the-log/index.ts", 'export * from "./mine.ts"')
  clone.write("projects/04-the-log/mine.ts", clone.read("solutions/04-the-log/index.ts"))
  clone.write("projects/04-the-log/scratch.ts", "throw 1")
  clone.write(kvTest, "throw 1")

  await clone.expectSuccess("test mine.ts --test 4a.1", "4a.1")
  await clone.expectUsageError(`test ${kvTest}`, `npx vitest run ${kvTest}`)
  await clone.expectUsageError("test scratch.ts", "scratch.ts")
})

test("the scratch file in the guide to debugging runs", async () => {
  clone.write("scratch.ts", codeOnPage("docs/learn/debugging.md", "Run a scratch file"))

  const { out } = await clone.inSubprocess("run", "scratch.ts")

  expect(out).toMatch(/^candidate[^]*RequestVote/)
})
