/**
 * Tests that code written for release 5 gets an error that gives the new name, instead of running with a field missing.
 */
import { expect, test } from "vitest"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { skeletonOf } from "../../course/skeletons.ts"
import { parseStage } from "../../course/stages.ts"
import { LightClone } from "../helpers/clone.ts"

const clone = new LightClone()

/** Gives the student a file of the reference solution, in which one name is as it was in release 5. */
function writeWithOldName(path: string, now: string | RegExp, before: string): void {
  const [name = "", ...file] = path.split("/")
  const text = (solutionFile(parseStage(name), file.join("/")) ?? "").replaceAll("../../projects/", "../")

  expect(text).toMatch(now)
  clone.write(`projects/${path}`, text.replaceAll(now, before))
}

const renamed = (before: string, now: string): RegExp => new RegExp(`\`${before}\`(, which)? was renamed to \`${now}\``)

test.each([
  ["6a", "06-consensus/commitment.ts", "rules", "triggers"],
  ["11c.1", "11-the-rest-of-raft/snapshots.ts", "rules", "triggers"],
  ["3f", "03-planning/optional/commands.ts", "patience", "timeoutMs"],
  ["8b", "08-testing/world.ts", "moment", "transition"],
  ["9h", "09-simulation/optional/network.ts", "isCut", "isPartitioned"],
  ["10c", "10-the-system/journal.ts", "sync", "fsync"],
  ["10f", "10-the-system/client.ts", "patience", "timeoutMs"],
  ["11c.1", "11-the-rest-of-raft/snapshots.ts", "maxPart", "maxChunk"],
])("test %s refuses %s if it says %s", async (tests, path, before, now) => {
  clone.solve(path.slice(0, path.indexOf("/")))
  writeWithOldName(path, new RegExp(`\\b${now}\\b`, "g"), before)

  await clone.expectFailure(`test ${tests} --on reference`, renamed(before, now))
})

test("an import of a provided file that has moved names the new file", async () => {
  writeWithOldName("11-the-rest-of-raft/flow.ts", "given/progress.ts", "given/flowing.ts")

  await clone.expectFailure("test 11g.9 --on reference", renamed("given/flowing.ts", "given/progress.ts"))
})

test("an old name in an earlier project leads to the student's line, and not to the provided code", async () => {
  writeWithOldName("06-consensus/commitment.ts", "triggers:", "rules:")

  await clone.expectFailure("test 7a", "Next: fix projects/06-consensus/commitment.ts:")
})

test("the tools refuse a feature that has rules, too", async () => {
  writeWithOldName("07-leader-election/index.ts", "triggers:", "rules:")

  await clone.expectUsageError("search --on reference", renamed("rules", "triggers"))
})

test("a student may use an old word as a name of their own", async () => {
  const ownUse = "const options = { sync: true, patience: 1 }\nexport const isCareful = options.sync\n"
  writeWithOldName("10-the-system/journal.ts", /^(?=export function openJournal)/gm, ownUse)

  await clone.expectSuccess("test 10c.1 --on reference", "10c")
})

test("tests that a student wrote in checks.ts are not silently left out", async () => {
  clone.write("projects/08-testing/checks.ts", "export const checks = []\n")

  await clone.expectFailure("test 8h", renamed("checks.ts", "optional/tests.ts"))
})

test("a page of release 5 that a student has kept for their notes does not make optional rules required", async () => {
  const path = "projects/02-traffic-light/README.md"
  const before = await clone.workshop("test", "2", "--json", "-")

  const withoutMarkers = skeletonOf(path).replaceAll(/^<!--.*\n/gm, "")
  clone.write(path, `${withoutMarkers.replaceAll("optional.md", "further.md")}\nMy note.\n`)

  expect(await clone.workshop("test", "2", "--json", "-")).toEqual(before)
})

test("no failure and no hint leads into a kept page with old rule numbers", async () => {
  clone.write("projects/04-the-log/README.md", "- **Another rule.** My note. <sub>rule 1</sub>\n")
  clone.write("projects/04-the-log/HINTS.md", "<details><summary>Hint 1 (rule 1): old</summary>My note.</details>\n")

  await clone.expectFailure("test 4a.1", /1\. The last entry[^]*read +npx workshop book 4 \(your/)
  await clone.expectSuccess("hint 4", /The last entry[^]*npx\s+workshop\s+book\s+4/)
})
