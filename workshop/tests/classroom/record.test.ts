/** Tests that a record from before the renumbering keeps its meaning. */
import { expect, test } from "vitest"
import { formatFeedback } from "../../classroom/grade/out/feedback.ts"
import { allRecords, writeRecord } from "../../classroom/grade/run/test-records.ts"
import { makeFolder } from "../helpers/folder.ts"

const failed = { title: "a late message", points: 1, passed: false, message: "expected: no change (rule 14)" }
const marks = { points: 0, maxPoints: 2, worth: 10, late: 0, mark: 0, key: "", commit: null }
const ada = { student: "ada", id: null, email: null, commit: null, submitted: 1, remarks: [] }

function gradebookOfRelease5(): string {
  const checks = [
    { ...failed, id: "4d.4", rules: [13, 14], blame: { rules: [14], isFirst: true } },
    { ...failed, id: "4h.1", rules: [5, 18], isPrivate: true, message: "private" },
  ]
  const version = { submitted: 1, digest: "", failed: ["4d.4", "4h.1"] }
  const stages = [
    { ...marks, stage: 2, checks: [{ ...failed, id: "2a.1", rules: [14] }] },
    { ...marks, stage: 4, checks, version },
  ]
  return makeFolder({ "records/ada/result.json": JSON.stringify({ ...ada, stages }) })
}

test("an old record is read with today's numbers, and its feedback quotes the rule that was broken", () => {
  const records = allRecords(gradebookOfRelease5())

  expect(records[0]?.stages).toMatchObject([
    { checks: [{ id: "2a.1", rules: [17], message: "expected: no change (release 5's rule 14)" }] },
    {
      checks: [
        { id: "4e.2", rules: [10, 11], message: "expected: no change (release 5's rule 14)" },
        { id: "4h.1 (old id)", rules: [15] },
      ],
      version: { failed: ["4e.2", "4h.1 (old id)"] },
    },
  ])
  expect(records.map(formatFeedback).join()).toContain("rule 11 (Only a conflict removes entries)")
})

test("a record is converted only once", () => {
  const out = gradebookOfRelease5()
  const converted = allRecords(out)

  for (const record of converted) writeRecord(out, record)

  expect(allRecords(out)).toEqual(converted)
})
