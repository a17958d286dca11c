/**
 * Tests that a suite's `caught-by.json` decides which test `verify` tries first, and never whether a bug counts as
 * caught.
 */
import { expect, test } from "vitest"
import { SharedClone } from "../../helpers/clone.ts"

/** Each test writes the record that it needs. */
const clone = new SharedClone()
const record = "tests/02-traffic-light/verification/caught-by.json"

// One bug and no variants, since `npm run check` verifies them all.
const startOfBug = /^(?=[a-z])/m // only a bug's heading, which begins with its id, has a letter in the first column
const [firstBug = ""] = clone.read("tests/02-traffic-light/verification/bugs.diff").split(startOfBug)
clone.write("tests/02-traffic-light/verification/bugs.diff", firstBug.replace(/^\S+/, "the-bug"))
clone.write("tests/02-traffic-light/verification/variants.diff", "")

test("the recorded test is tried first", async () => {
  for (const test of ["2a.2", "2a.3"]) {
    clone.write(record, JSON.stringify({ "the-bug": test }))
    await clone.expectSuccess("verify 2 --bug the-bug", `caught by ${test} `)
  }
})

test("an outdated record changes no verdict, and only --record replaces it", async () => {
  const removedTest = "2z.1"
  const outdated = JSON.stringify({ "the-bug": removedTest, "a-removed-bug": "2a.1" })
  clone.write(record, outdated)

  await clone.expectSuccess("verify 2", "Verification passed")
  expect(clone.read(record)).toBe(outdated)

  await clone.expectSuccess("verify 2 --record", "Verification passed")

  // Several tests catch the bug. The one that happened to be fastest is recorded.
  const catcher = /2[a-z]\.\d+/.exec(clone.read(record))?.[0]
  expect(catcher).not.toBe(removedTest)
  expect(JSON.parse(clone.read(record))).toEqual({ "the-bug": catcher })
  await clone.expectSuccess("verify 2 --bug the-bug", `caught by ${catcher} `)
})

test("a damaged record is named, with a way to replace it", async () => {
  clone.write(record, "<<<<<<< HEAD\n")
  await clone.expectUsageError("verify 2", /caught-by\.json: expected JSON.* verify 2 --record/)
})
