/**
 * Follows students through their first days, with the real suites. `progress.slow.test.ts` has the cases that vary
 * where the tools lead them, and `screens.slow.test.ts` has the wording.
 */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync, realpathSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { filesIn, readFiles, writeFiles } from "../../../../lib/files.ts"
import type { OutcomeJson } from "../../../../test-runner/run/outcome.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../../helpers/run-here.ts"
import { lineNumberOf } from "../../../helpers/text.ts"

const clone = new LightClone()
const kv = "projects/01-kv-server/kv.ts"

test("a beginner makes the usual mistakes in project 1, is led to each, and finishes it", async () => {
  await expectSuccess("", /▶ 1 .* npx workshop test 1/, clone.inSubprocess)
  await clone.expectFailure("test 1a", `${kv}:`)

  // A missing brace is reported where it opens.
  clone.copyStudentWork("01-kv-server")
  clone.edit(kv, "integer(count) }\n    },\n", "integer(count) }\n")
  await clone.expectFailure("test", `${kv}:${lineNumberOf(clone.read(kv), "DEL:")}`)

  // A typo is explained by the type checker.
  clone.copyStudentWork("01-kv-server")
  clone.edit(kv, "result: ok", "result: okay")
  await expectFailure("test 1a", "Cannot find name 'okay'", clone.inSubprocess)

  // A wrong lookup gets its step's file, on the overview too, and the hint for its rule.
  clone.copyStudentWork("01-kv-server")
  clone.edit(kv, "bulk(read(state, key))", 'console.log("looking up", key) ?? bulk(state[key])')
  await clone.expectFailure(`test ${kv} --test 1a`, /│ looking up .* ✘ 1a\.12 .* npx workshop test 1a\.12/)
  await clone.expectSuccess("", kv)
  await clone.expectSuccess("hint kv.ts", /1a\.12.*__proto__/)

  clone.copyStudentWork("01-kv-server")
  await clone.expectSuccess("test", "npx workshop start 2")
  await clone.expectSuccess("", /✔ 1 .* ▶ 2 /)
})

test("a student can begin at project 7, which runs on their project 5 once they have written that", async () => {
  await clone.expectSuccess("start 7", "npx workshop book 7")
  clone.copyStudentWork("07-leader-election")
  await clone.expectSuccess("test 7c.9", "✔ 7c.9")

  clone.copyStudentWork("05-log-replication")

  const sayOnce = 'if (!("hasRun" in lead)) console.log("my lead"), Object.assign(lead, { hasRun: true })\n'
  clone.edit("projects/05-log-replication/index.ts", "  const nextIndex:", `${sayOnce}$&`)

  await clone.expectSuccess("test 7c.9", "my lead")
  expect(await clone.expectSuccess("test 7c.9 --on reference", "✔ 7c.9")).not.toContain("my lead")
})

test("a student can begin at project 8, and is told how long their search took to find Figure 8", async () => {
  clone.solve("08-testing")
  await clone.expectSuccess("test 8d.6", /\d+ schedules/)
})

test("the reference solution passes and the skeleton fails; the JSON output is as documented", async () => {
  rmSync(join(clone.path, ".workshop/suites/02-traffic-light"), { recursive: true, force: true })
  const reference = await clone.workshop("test", "2a", "--subject", "reference", "--json", "-")
  expect(reference.code).toBe(0)
  // Cached, so the next run is twice as fast.
  expect(existsSync(join(clone.path, ".workshop/suites/02-traffic-light/origin.json"))).toBe(true)

  const passed = JSON.parse(reference.out) as OutcomeJson
  expect(Object.keys(passed)).toEqual(["project", "subject", "passed", "failed", "points", "maxPoints", "tests"])
  expect(passed).toMatchObject({ project: 2, subject: "reference", failed: 0, points: passed.maxPoints })

  // In tools such as `search`, unwritten functions fall back to the reference solution. In a suite, they must not.
  const resultFile = join(clone.path, "result.json")
  const skeleton = await clone.workshop("test", "5", "--on", "reference", "--test", "5a", "--json", resultFile)
  expect(skeleton.code).toBe(1)

  const failed = JSON.parse(clone.read("result.json")) as OutcomeJson
  expect(failed).toMatchObject({ passed: 0, points: 0 })
  expect(failed.tests[0]).toMatchObject({ id: "5a.1", status: "failed", points: 1 })
})

test("an unwritable folder is reported in one line", async () => {
  const stateFolder = join(clone.path, ".workshop")
  const kept = `${stateFolder}-kept`
  renameSync(stateFolder, kept)
  clone.write(".workshop", "")
  onTestFinished(() => {
    rmSync(stateFolder)
    renameSync(kept, stateFolder)
  })

  const { code, err } = await clone.inSubprocess("test", "4", "--json", "-")

  expect(code).toBe(1)
  expect(err).toMatch(/^workshop: .*\n$/)
  expect(err).toContain(`${stateFolder} `)
})

test.each([
  ["emptied", () => ""],
  ["partly overwritten with zeros", (contents: Buffer) => contents.fill(0, contents.length >> 1)],
])("the caches are made again if their files are %s", async (_, damage) => {
  const runTests = () => clone.inSubprocess("test", "1a", "--subject", "reference", "--json", "-")
  await runTests()

  // A damaged record of a bundle's origin would make the command rebuild it in any case.
  const cacheFiles = filesIn(".workshop", clone.path).filter((path) => !path.endsWith("/origin.json"))
  const damaged = [...readFiles(cacheFiles, clone.path)].map(([path, contents]) => [path, damage(contents)] as const)
  writeFiles(clone.path, damaged)

  expect(await runTests()).toMatchObject({ code: 0, err: "" })
})

test("a deleted project leads to reset", async () => {
  rmSync(join(clone.path, "projects/04-the-log"), { recursive: true })
  await expectUsageError("hint 4", "npx workshop reset 4", clone.inSubprocess)
})

test.each([1, 2, 11])("run %i prints its usage for --help, before anything is written", async (project) => {
  const { code, out, err } = await clone.inSubprocess("run", String(project), "--help")

  expect({ code, err }).toEqual({ code: 0, err: "" })
  expect(out).toContain(`npx workshop run ${project} `)
  await expectUsageError(`run ${project} --subject reference --hlep`, "--hlep", clone.inSubprocess)
})

test("run says what a server needs, and names a begun function in whose place the reference runs", async () => {
  await expectUsageError("run 11 --subject reference", "npx workshop run 11 --id", clone.inSubprocess)

  clone.copyStudentWork("01-kv-server")
  clone.edit(kv, "add(state, key, by),", 'notImplemented("apply", "1"),')
  expect((await clone.inSubprocess("run", "docs/examples/01-three-copies.ts")).err).toContain("`apply`")
})

test("an error that a program does not catch ends it, and is shown with the student's line", async () => {
  clone.write("scratch.ts", 'setInterval(() => undefined, 1_000)\nthrow new Error("no leader")')

  const { code, err } = await clone.inSubprocess("run", "scratch.ts")

  expect(code).toBe(1)
  expect(err).toContain("Error: no leader")
  expect(err).toContain(`${join(realpathSync(clone.path), "scratch.ts")}:2:`)
  expect(err).not.toContain("bug in the workshop")
})

test("projects in another folder can be tested, regardless of that folder's package.json", async () => {
  clone.solve("04-the-log")
  cpSync(join(clone.path, "projects"), join(clone.path, "other/projects"), { recursive: true })
  clone.restoreSkeletons()
  clone.write("other/package.json", "{ not json")

  await expectSuccess("test 4 --subject other --test 4c.2", "✔ 4c.2", clone.inSubprocess)
})

test("our workflows run until a student has written something", () => {
  const args = ["--import", "tsx", "workshop/maintenance/whose-repository.ts"]
  const whose = (): string => execFileSync(process.execPath, args, { cwd: clone.path, encoding: "utf8" }).trim()

  expect(whose()).toBe("isCourse=true")

  clone.copyStudentWork("01-kv-server")
  expect(whose()).toBe("isCourse=false")
})
