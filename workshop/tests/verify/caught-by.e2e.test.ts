/** A suite's `caught-by.json` decides which check `verify` tries first, and never whether a bug counts as caught. */
import { expect, test } from "vitest"
import { SharedClone } from "../helpers/clone.ts"

/** Each test writes the record that it needs. */
const clone = new SharedClone()
const record = "tests/02-traffic-light/caught-by.json"

// One bug and no variants, since `npm run check` verifies them all.
const [firstBug = ""] = clone.read("tests/02-traffic-light/bugs.diff").split(/^(?=[a-z])/m)
clone.write("tests/02-traffic-light/bugs.diff", firstBug.replace(/^\S+/, "the-bug"))
clone.write("tests/02-traffic-light/variants.diff", "")

test("the recorded check is tried first", async () => {
  for (const check of ["2a.2", "2a.3"]) {
    clone.write(record, JSON.stringify({ "the-bug": check }))
    await clone.expectSuccess("verify 2 --bug the-bug", `killed by ${check} `)
  }
})

test("an outdated record changes no verdict, and only --record replaces it", async () => {
  const outdated = JSON.stringify({ "the-bug": "2z.1", "a-removed-bug": "2a.1" })
  clone.write(record, outdated)

  await clone.expectSuccess("verify 2", "Verification passed")
  expect(clone.read(record)).toBe(outdated)

  await clone.expectSuccess("verify 2 --record", "Verification passed")

  // Several checks catch the bug. The one that happened to be fastest is recorded.
  const catcher = /2[a-y]\.\d+/.exec(clone.read(record))?.[0]
  expect(JSON.parse(clone.read(record))).toEqual({ "the-bug": catcher })
  await clone.expectSuccess("verify 2 --bug the-bug", `killed by ${catcher} `)
})

test("a damaged record is named, with a way to replace it", async () => {
  clone.write(record, "<<<<<<< HEAD\n")
  await clone.expectUsageError("verify 2", /caught-by\.json: expected JSON.* verify 2 --record/)
})
