/** Tests what the overview tells a student who comes back: their day, and the step and file at which they stopped. */
import { expect, test } from "vitest"
import { LightClone } from "../../../helpers/clone.ts"

const clone = new LightClone()
const log = "projects/04-the-log/index.ts"

const edit = (file: string, line = "// edited"): void => clone.write(file, `${line}\n${clone.read(file)}`)

test("the overview leads to the page of the day, or to the evenings where the days do not apply", async () => {
  await clone.expectSuccess("", "docs/learn/days/README.md or docs/learn/evenings.md")

  edit("projects/06-consensus/commitment.ts")
  await clone.expectSuccess("", /▶ 6 Consensus days 2–3 .* docs\/learn\/days\/day-2\.md Read it/)
  edit("projects/06-consensus/service.ts")
  await clone.expectSuccess(
    "",
    /service\.ts\. .* begins with step 5\. .*README\.md The rest of day 2: .* The plan for day 3/,
  )

  await clone.workshop("start", "--route", "raft-first")
  expect(await clone.expectSuccess("", "docs/learn/evenings.md")).not.toContain("docs/learn/days")
})

test("after an edit, a failure keeps its step and file, but not its line", async () => {
  edit(log)
  await clone.workshop("test", "4a")
  await clone.expectSuccess("", /got as far as step 1, .* 4a\.1 .*index\.ts:\d+/)

  edit(log)
  const out = await clone.expectSuccess("", `step 1, in ${log}. Since your last test run, that file has changed.`)
  expect(out).not.toMatch(/index\.ts:\d/)
})

test("after a group has passed, the next step is named, unless the files do not load", async () => {
  clone.solve("04-the-log")
  await clone.workshop("test", "4a")
  await clone.expectSuccess("", `those of step 2, in ${log}. Next:`)

  edit(log, "const (")
  await clone.expectSuccess("", `those of step 2, in ${log}. Since your last test run`)
  await clone.workshop("test", "4a")
  await clone.expectSuccess("", `could not load ${log}. Next: make your files load in ${log}:1 `)
})

test("a student who turns to another chapter is not sent back to the last failure", async () => {
  edit("projects/11-the-rest-of-raft/backtracking.ts")
  await clone.workshop("test", "11b.1")
  await clone.expectSuccess("", "got as far as step 1 of 2-backtracking.md")

  edit("projects/11-the-rest-of-raft/reads.ts")
  await clone.expectSuccess("", /step 1 of 5-reads\.md, in \S+\/reads\.ts\. .* test 11e --watch/)
})

test("the results that release 6.0 saved still give the step and the file", async () => {
  const result = {
    tests: [{ id: "4c.1", rules: [5], passed: false }],
    on: "mine",
    referenceProjects: [],
    shownFailure: { id: "4c.1", title: "a gap", rules: [5], doesNotLoad: false, location: `${log}:40` },
    fingerprint: "earlier",
    own: "earlier",
    passed: [],
  }
  clone.write(".workshop/memory.json", JSON.stringify({ results: { 4: result } }))
  edit(log)

  await clone.expectSuccess("", `got as far as step 3, in ${log}. Next: npx workshop test 4`)
})

test("a finished project leads to its review, and to the rest of its day", async () => {
  clone.solve("04-the-log")
  await clone.expectSuccess("test 4", /Project 4 is done.*solutions\/reviews\/04-the-log\.md/)
  await clone.expectSuccess("", /reviews\/04-the-log\.md The rest of day 1: .* The plan for day 2:/)
})
