/**
 * Follows students who do what the progress overview and the hints say. `verify` checks that this works in every
 * project; these tests check what the students see.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { hintsFor } from "../../../../course/page-order.ts"
import { specOf } from "../../../../course/spec.ts"
import { skeletonOf } from "../../../../course/skeletons.ts"
import { parseStage } from "../../../../course/stages.ts"
import { root } from "../../../../lib/root.ts"
import { brokenRules } from "../../../../test-runner/run/outcome.ts"
import { defaultTestOptions } from "../../../../test-runner/suite/protocol.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { withCitations } from "../../../../test-runner/suite/citations.ts"

const clone = new LightClone()

function edit(file: string, find: string | RegExp, replace: string): void {
  expect(clone.read(file)).toMatch(find)
  clone.write(file, clone.read(file).replace(find, replace))
}

function solveFile(file: string): void {
  clone.write(`projects/${file}`, readFileSync(join(root, "solutions", file), "utf8"))
}

test("on the route Raft first, project 7 stays done while project 5 is half written, and uses it once it passes", async () => {
  await clone.expectSuccess("start --route raft-first", "Project 4")

  clone.solve("04-the-log")
  await clone.expectSuccess("test 4", "Next: npx workshop start 7")
  await clone.expectSuccess("", /npx workshop start 3\. To go on without it, read docs\/learn\/raft-first\.md/)

  clone.solve("07-leader-election")
  const out = await clone.expectSuccess(
    "test 7",
    "uses the reference solution to projects 5 and 6 until yours are done",
  )
  expect(out).not.toMatch(/project 3|!|built Raft/)

  const lead = 'return { set: { role: "leader", leader: node.id } }'
  edit("projects/05-log-replication/index.ts", /return notImplemented\("lead".*/, lead)
  await clone.expectFailure("test 5", "Next: make 5a.2 pass")
  await clone.expectSuccess(
    "",
    /✔ 7 Leader election day 3 done, including your own server ▶ 5 .* make this test pass: 5a\.2/,
  )
  await clone.expectSuccess("test 7c", "uses the reference solution to projects 5 and 6")
  await clone.expectSuccess("", /✔ 7 Leader election day 3 done, including your own server ▶ 5 /)

  clone.solve("05-log-replication")
  edit(
    "projects/05-log-replication/index.ts",
    "  const leading",
    '  if (!("once" in lead)) console.log("my lead"), Object.assign(lead, { once: 1 })\n$&',
  )
  await clone.expectSuccess("test 5", "Next: npx workshop start 6")
  await clone.expectSuccess("", /✔ 7 Leader election day 3 done, including your own server ✔ 5 .* ▶ 6 /)
  await clone.expectSuccess("test 7c.9", /uses the reference solution to project 6 until yours is done.* my lead/)

  clone.solve("06-consensus")
  await clone.expectSuccess("test 6", "You have built Raft")
})

test("a chapter stays done while another one is half written or does not load, and the overview follows the new one", async () => {
  const membership = "projects/11-the-rest-of-raft/membership.ts"
  solveFile("11-the-rest-of-raft/snapshots.ts")
  await clone.expectSuccess("test 11c", /(\d+) of \1 tests pass/)

  edit(membership, /notImplemented\(.*\)/g, "undefined")
  await clone.expectSuccess("test 11c.21", "Each chapter's tests use the reference solution for the other chapters")
  await clone.expectFailure("test 11 --test 11d.10 --test 11d.1", "Next: make 11d.1 pass")
  await clone.expectSuccess("", /▶ 11 The rest of Raft later done .* make this test pass: 11d\.1/)

  edit(membership, "export const", "export export")
  await clone.expectFailure("test 11c", "a syntax error")
  await clone.expectSuccess("", /The rest of Raft later done .* make your files load/)
  await clone.expectSuccess("hint", "Your files do not load")
})

test("a hint is about the rules of the failing test, or says that there is none", async () => {
  clone.solve("06-consensus")
  edit("projects/06-consensus/commitment.ts", "!matches || ", "")
  await clone.expectFailure("test 6b.6", "")
  for (let i = 0; i < 2; i++) await clone.expectSuccess("hint 6", /Did the message match\? \(hint 1 of 1 for 6b\.6\)/)

  edit("projects/06-consensus/commitment.ts", "if (commitIndex <= lastApplied) return undefined", "")
  expect(await clone.expectFailure("test 6a.1", "these triggers are still firing")).not.toMatch(
    /kernel\.ts|Majority commit/,
  )
  await clone.expectSuccess("hint 6", "There is no hint for this failure")

  await clone.expectSuccess("test 3a.11", "")
  await clone.expectSuccess(
    "hint 3",
    /There is no hint for 3a\.11\. It checks rule 8, at projects\/03-planning\/optional\.md:\d+/,
  )
})

test("of the hints for a test, those for its last step come first", () => {
  const titles = hintsFor(specOf(6), { id: "6h.2", rules: [3, 6] }).map(({ title }) => title)
  expect(titles).toEqual([
    "the entries in between",
    "if the wrong entries are applied",
    "did the message match?",
    "if commitIndex is too high, or goes down",
  ])
})

test("a run of one group does not send a student to a later step, or into optional work", async () => {
  clone.solve("10-the-system")
  for (const file of ["journal.ts", "replica.ts"].map((name) => `projects/10-the-system/${name}`)) {
    clone.write(file, skeletonOf(file))
  }

  const machine = "projects/10-the-system/machine.ts"
  edit(machine, "NOSESSION unknown", "ERR unknown")
  await clone.expectFailure(
    "test 10d",
    /10d\.20 needs a later step of the spec\. Test 10a\.1 comes before that\. Next: run all/,
  )
  await clone.expectFailure("test 10d.20", "Next: make 10d.20 pass (step 4), in")

  clone.solve("10-the-system")
  edit(machine, /export function toRequest.*\n/, '$&  notImplemented("toRequest", "10, optional.md, rule 44")\n')
  edit(machine, /^/, 'import { notImplemented } from "../not-implemented.ts"\n')

  await clone.expectSuccess("test 10d", "The required tests pass. The others are optional. Next: run all")
})

test("a failure that names a rule is about that rule, whichever its test cites", () => {
  const test = { ...defaultTestOptions, id: "11c.60", title: "", group: "", rules: [11, 13] }

  function rulesNamedBy(expected: string) {
    const stage = parseStage("11")
    const failure = withCitations({ kind: "wrong-result", summary: "", expected }, stage.n)
    return brokenRules({ stage, tests: [] }, { ...test, failure })
  }

  expect(rulesNamedBy("no change (rules 15 and 16)")).toEqual([15, 16])
  expect(rulesNamedBy("a reply (project 5, rules 10)")).toEqual([11, 13])
  expect(rulesNamedBy("8")).toEqual([11, 13])
})

test("a student can begin at project 8, and is told how long their search took to find Figure 8", async () => {
  clone.solve("08-testing")
  await clone.expectSuccess("test 8d.6", /Your search needed \d+ schedules to find Figure 8/)
})

test("a student who has skipped Raft turns their tools on the reference Raft, under its own name", async () => {
  solveFile("09-simulation/clock.ts")

  const ownTools = /Raft: the reference solution, since you have skipped .* Tools: your project 9.* --subject reference/
  await clone.expectSuccess("simulate --seconds 5 --faults none --tools mine", ownTools)
  await clone.expectFailure("simulate --subject mine", /you have skipped projects 3 to 7, .* --subject reference $/)
  await clone.expectFailure("cluster", /your project 10 is not written yet, .* start 10 $/)

  solveFile("04-the-log/index.ts")
  const ownLog = "Raft: your project 4; with the reference solution to projects 3, 5, 6 and 7"
  await clone.expectSuccess("search --schedules 20", ownLog)
})

test.each(["whole", "raft-first"])(
  "on the route %s, the end leads back to an unfinished project, but not to a skipped one",
  async (route) => {
    await clone.expectSuccess(`start --route ${route}`, "")
    solveFile("11-the-rest-of-raft/backtracking.ts")
    expect(await clone.expectSuccess("test 11b", "builds on the reference solution to")).not.toMatch(/^!/m)
    await clone.expectSuccess(
      "",
      /10 The system day 4 skipped ✔ 11 .* end of the course\. .* You skipped projects 1 to 10,/,
    )

    solveFile("10-the-system/machine.ts")
    await clone.expectSuccess("", /9 Simulation later skipped ▶ 10 .* Next: npx workshop test 10/)
  },
)

test("a Raft in another language cannot skip a project", async () => {
  const out = await clone.expectSuccess("start 6 --language python", "Write projects 4 and 5 first.")
  expect(out).not.toContain("builds on the reference")
})
