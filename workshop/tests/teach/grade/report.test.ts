/** Tests the instructor's pages. */
import { expect, test } from "vitest"
import type { TestRecord } from "../../../teach/grade/facts/test-record.ts"
import { formatHistoryPage } from "../../../teach/grade/out/history-page.tsx"
import { formatReportPage } from "../../../teach/grade/out/report.tsx"
import { stateOf } from "../../../teach/grade/out/sentences.ts"
import { formatWallPage } from "../../../teach/grade/out/wall.tsx"
import { gradeTests } from "../../helpers/course.ts"

const failed = { id: "4e.1", title: "`termAt` is right", rules: [11], points: 1, passed: false }
const tests = [
  { ...failed, message: "<script>alert(1)</script>" },
  { ...failed, id: "4a.1", passed: true },
]
const { gradebook, row } = gradeTests({ 4: tests })

test("the report shows where the class is stuck, with the rule, and has no Markdown", () => {
  const page = formatReportPage(gradebook, [], false)

  expect(page).toMatch(/4e\.1<\/b> <code>termAt<\/code> is right.*Rule 11.*href="history\/ada.html#project-4"/s)
  expect(page.replace(/<style>.*<\/style>/s, "")).not.toMatch(/`|\*\*/)
})

test("the report says whose each upload is, and why", () => {
  expect(formatReportPage(gradebook, [], false)).toMatch(
    /<code>ada #\w{8}<\/code><\/td><td>ada<\/td><td>[^<]*whole name/,
  )
})

test("a student's history shows their message as text", () => {
  const page = formatHistoryPage(gradebook, row, new Map())

  expect(page).toContain("alert(1)")
  expect(page).not.toContain("<script>")
})

test("the wall has the progress, even of work without a time, but no failed test", () => {
  const untimed = gradeTests({ 4: tests }, "projects: { 4: { due: 2020-01-01 00:00 } }").gradebook
  expect(formatWallPage(untimed)).toContain("1 of 2 tests")
  expect(formatWallPage(gradebook)).not.toContain("4e.1")
})

const withoutRule = (id: string, error: string, message = error): TestRecord => {
  return { ...failed, id, message, blame: { rules: [], error, isFirst: id === "4a.1" } }
}

test("code that does not load is not called unfinished, and is where its student is stuck", () => {
  const line = "projects/04-the-log/index.ts:44"
  const thrown = gradeTests({
    4: [
      withoutRule("4a.1", line, "scenario: an empty log\nyour files do not load: <boom>"),
      withoutRule("4a.2", line, "your files do not load: <boom>"),
      { ...failed, id: "4j.1", isOptional: true, unwritten: true },
    ],
  })

  expect(thrown.row.projects.map(stateOf)).toEqual(["does not load"])
  expect(formatReportPage(thrown.gradebook, [], false)).toMatch(
    /id="stuck".*ada<\/a>: your files do not load: &lt;boom/s,
  )
  expect(formatWallPage(thrown.gradebook)).toContain("does not load")
})

test.each<[string, readonly TestRecord[]]>([
  ["lacks several exports", [withoutRule("4a.1", "no lastIndex"), withoutRule("4a.2", "no termAt")]],
  ["passes a test", [withoutRule("4a.1", "no lastIndex"), { ...failed, passed: true }]],
  ["throws in every test", [{ ...failed, blame: { rules: [11], error: "index.ts:7", isFirst: true } }]],
])("code that %s has loaded", (_, records) => {
  expect(gradeTests({ 4: records }).row.projects.map(stateOf)).toEqual(["unfinished"])
})
