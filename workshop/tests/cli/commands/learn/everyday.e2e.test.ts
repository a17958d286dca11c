/** Tests what a student runs every day: the progress overview, `start`, `test`, `hint` and `blame`. */
import { cpSync, existsSync, renameSync, rmSync, writeFileSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { root } from "../../../../lib/root.ts"
import type { OutcomeJson } from "../../../../test-runner/run/outcome.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../../helpers/run-here.ts"

const clone = new LightClone()
const queue = "projects/01-kv-server/queue.ts"

test("in a fresh clone, the progress overview lists all projects, with project 1 next", async () => {
  const overview = /▶ 1 Key-value server day 0 · 2 .* 11 The rest of Raft later Your first step in project 1/
  const out = await clone.expectSuccess("", overview)

  const widths = out.split("\n").map((line) => line.length)
  expect(Math.max(...widths)).toBeLessThanOrEqual(80)
})

test("the overview offers the introduction and the other route, and follows the route that is chosen", async () => {
  await clone.expectSuccess("", /docs\/learn\/introduction\.md .* npx workshop start --route raft-first/)
  await clone.expectSuccess("start --route raft-first", "Project 4 · The log")
  await clone.expectSuccess(
    "",
    /Raft first ▶ 4 The log day 1 · 7 Leader election day 3 · 5 .* Your first step in project 4/,
  )
  await clone.expectSuccess("start --route whole", "Project 1 · Key-value server")
})

test.each(["cluster", "search", "simulate"])("if no project has been started, %s runs nothing", async (command) => {
  await clone.expectFailure(
    command,
    /^workshop: .*the reference solution would run instead.*--subject reference.*start \d+ $/,
  )
})

test("start names the earlier projects that are needed, and warns only about those that are begun", async () => {
  const notBegun = await clone.expectSuccess("start 7", "builds on the reference solution to projects 3 to 6.")
  expect(notBegun).not.toContain("!")
  expect((await clone.workshop("start", "4")).out).not.toContain("This project")

  const log = "projects/04-the-log/index.ts"
  clone.write(log, `${clone.read(log)}// begun\n`)
  await clone.expectSuccess("start 7", /! This project uses your project 4, .*--on reference .* projects 3, 5 and 6\./)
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
  const skeleton = await clone.inSubprocess("test", "5", "--on", "reference", "--test", "5a", "--json", "result.json")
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

  await expectFailure("test 4 --json -", /^workshop: .*needs write access to it $/, clone.inSubprocess)
})

test("--test runs one group, and the progress overview counts its tests", async () => {
  clone.solve("04-the-log")

  await clone.expectSuccess("test 4 --test 4c", "3 of 3 tests pass")
  await clone.expectSuccess("test 4d.2 --test 4c.1 --test 4c.2", "3 of 3 tests pass")
  await clone.expectSuccess("test 1d.4 --subject reference", "1 of 1 test passes") // not "done"
  await expectUsageError("run 11 --subject reference", "npx workshop run 11 --id", clone.inSubprocess)
  await clone.expectSuccess("", /4 The log day 1 4 of \d+ tests/)
})

test.each([1, 2, 11])("run %i prints its usage for --help, before anything is written", async (project) => {
  const { code, out, err } = await clone.inSubprocess("run", String(project), "--help")

  expect({ code, err }).toEqual({ code: 0, err: "" })
  expect(out).toContain(`usage: npx workshop run ${project} `)
  await expectUsageError(`run ${project} --subject reference --hlep`, "Unknown option", clone.inSubprocess)
})

test("projects in another folder can be tested, regardless of that folder's package.json", async () => {
  const other = join(clone.path, "other")
  cpSync(join(clone.path, "projects"), join(other, "projects"), { recursive: true })
  cpSync(join(root, "solutions/04-the-log"), join(other, "projects/04-the-log"), { recursive: true })
  writeFileSync(join(other, "package.json"), "{ not json")

  await expectSuccess(`test 4 --subject other --test 4c.2`, "1 of 1 test passes", clone.inSubprocess)
})

test("the student's own earlier projects are used by default, and the reference with --on reference; results show printed output and type errors", async () => {
  const crossing = "projects/02-traffic-light/crossing.ts"
  clone.solve("02-traffic-light")
  clone.write(queue, "export class AsyncQueue {}\n")

  await clone.expectFailure(
    "test 2 --test 2c.1",
    "Anything you have not written in it is taken from the reference solution",
  )

  const noisy = clone
    .read(crossing)
    .replace("  switch (event.type) {", '  const n: string = 1\n  console.log("looking")\n$&')

  clone.write(crossing, noisy)
  const shown =
    /printed in 2a\.2[^:]*: │ looking .* 1 type error projects\/02-traffic-light\/crossing\.ts:\d+: Type 'number' is/

  const out = await expectSuccess("test 2 --on reference --types", shown, clone.inSubprocess)
  expect(out.match(/looking/g)?.length).toBeLessThan(100)
  await clone.expectSuccess("", /Traffic light .*done.*, built on the reference/)

  clone.write(crossing, `${noisy}\n// more\n`)
  await clone.expectSuccess("", /Traffic light .*changed since/)
})

test("hints are shown one at a time", async () => {
  await clone.expectSuccess("hint", /^Project \d+ · .* \(hint 1 of /)
  await clone.expectSuccess("hint", /\(hint 2 of .* No failing test is on record/)
})

test("a hint is for the test that is named", async () => {
  await clone.expectSuccess("hint 1a.16", /Whole numbers \(hint 1 of \d for 1a\.16\)/)
  await expectUsageError("hint 1a.99", "unknown test or group", clone.inSubprocess)
})

test("diff and solution ask for confirmation", async () => {
  // `kit.e2e.test.ts` covers `--yes`.
  for (const command of ["diff", "solution"]) await clone.expectFailure(`${command} 4`, "use --yes")
})

/** Expects this verdict from `blame 2` on a finished project 2, while a file has a bug. */
async function expectBlame(
  bug: { file: string; find: string; replace: string },
  output: string | RegExp,
): Promise<void> {
  const { file, find, replace } = bug
  clone.solve("02-traffic-light")
  const text = clone.read(file)
  expect(text).toContain(find)

  clone.write(file, text.replace(find, replace))
  await clone.expectFailure("blame 2", output)
  clone.write(file, text)
}

test("blame: unwritten functions are taken from the reference solution and cannot be at fault", async () => {
  clone.solve("02-traffic-light")
  await clone.expectSuccess("blame 2", "No bug found: project 2 passes.")
})

test("blame does not clear an earlier project if the reference solution has replaced a function that is begun", async () => {
  const log = "projects/04-the-log/index.ts"
  clone.solve("05-log-replication")
  clone.write(log, clone.read(log).replace('return notImplemented("termAt"', "if (index < 0) return 7\n$&"))

  await clone.expectFailure("blame 5", /not all tested\. Your `termAt` in projects\/04-the-log\/index\.ts/)
})

test("blame: a bug in the project itself is found", async () => {
  const bug = {
    file: "projects/02-traffic-light/optional/explore.ts",
    find: "complete = false",
    replace: "complete = true",
  }
  await expectBlame(bug, "The bug is in project 2 itself. The first failing test:")
})

test("blame finds a bug in an earlier project and the rule it breaks; if that project's own suite misses the bug, blame says so", async () => {
  clone.write(queue, readFileSync(join(root, "solutions/01-kv-server/queue.ts"), "utf8"))

  const deliversTwice = { file: queue, find: "else this.#items.push(item)", replace: "this.#items.push(item)" }
  await expectBlame(deliversTwice, /The bug is in your project 1\..* Look at project 1, rules? \d+/)

  const dropsButtons = {
    file: queue,
    find: "  push(item: T): void {",
    replace: '$& if (/"button"/.test(JSON.stringify(item))) return',
  }
  await expectBlame(dropsButtons, "there is a gap in our suites")

  const syntaxError = { file: queue, find: "export class", replace: "export const class" }
  await expectBlame(syntaxError, "Look at project 1: its files do not load.")
})
