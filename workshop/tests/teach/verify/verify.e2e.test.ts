/**
 * Tests that `verify` rejects a change with a typo, and that a suite's `caught-by.json` decides which test it tries
 * first, but never whether a bug counts as caught.
 */
import { expect, test } from "vitest"
import { SharedClone } from "../../helpers/clone.ts"
import { studentFile } from "../../helpers/student-work.ts"

/** Each test writes the record that it needs. */
const clone = new SharedClone()
const record = "tests/02-traffic-light/verification/caught-by.json"

// One bug and no variants, since `npm run check` verifies them all.
const startOfBug = /^(?=[a-z])/m // only a bug's heading, which begins with its id, has a letter in the first column
const [firstBug = ""] = clone.read("tests/02-traffic-light/verification/bugs.diff").split(startOfBug)
clone.write("tests/02-traffic-light/verification/bugs.diff", firstBug.replace(/^\S+/, "the-bug"))
clone.write("tests/02-traffic-light/verification/variants.diff", "")

test("the recorded test is tried first", async () => {
  clone.write(record, JSON.stringify({ "the-bug": "2a.3" })) // 2a.2 catches it too
  await clone.expectSuccess("verify 2 --bug the-bug", /the-bug .* 2a\.3 /)
})

test("an outdated record changes no verdict, and --record replaces it", async () => {
  const removedTest = "2z.1"
  const outdated = JSON.stringify({ "the-bug": removedTest, "a-removed-bug": "2a.1" })
  clone.write(record, outdated)

  await clone.expectSuccess("verify 2 --bug the-bug", /the-bug .* 2[a-y]\.\d/)
  expect(clone.read(record)).toBe(outdated)

  await clone.expectSuccess("verify 2 --record", /✔ 2 .* 1 of 1 /)

  // Several tests catch the bug. The one that happened to be fastest is recorded.
  const catcher = /2[a-z]\.\d+/.exec(clone.read(record))?.[0]
  expect(catcher).not.toBe(removedTest)
  expect(JSON.parse(clone.read(record))).toEqual({ "the-bug": catcher })
})

test("a damaged record is named, with a way to replace it", async () => {
  clone.write(record, "<<<<<<< HEAD\n")
  await clone.expectUsageError("verify 2", /caught-by\.json.* verify 2 --record/)
})

test("a typo is rejected in a planted bug, although a test fails for it, and in a variant's own file", async () => {
  const folder = "tests/04-the-log/verification"
  clone.write("solutions/04-the-log/index.ts", studentFile("projects/04-the-log/index.ts"))
  clone.write(
    `${folder}/bugs.diff`,
    "my-bug [1] a bug\n-  return log.base.index + log.entries.length\n+  return lenght\n",
  )
  clone.write(`${folder}/variants.diff`, "my-variant a variant\n<< alternatives/mine.ts\n")
  clone.write(`${folder}/alternatives/mine.ts`, "export const emptyLog = nothing\n")

  await clone.expectFailure("verify 4 --bug my-bug", /bugs\.diff:1: my-bug .*`lenght`/)
  await clone.expectFailure("verify 4", /variants\.diff:1: my-variant .*`nothing`/)
})
