/** Tests the instructor's pages. */
import { expect, test } from "vitest"
import { formatHistoryPage } from "../../../teach/grade/out/history-page.tsx"
import { formatReportPage, formatWallPage } from "../../../teach/grade/out/report.tsx"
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

test("a student's history shows their message as text", () => {
  const page = formatHistoryPage(gradebook, row)

  expect(page).toContain("alert(1)")
  expect(page).not.toContain("<script>")
})

test("the wall has the scores, but no failed test", () => {
  expect(formatWallPage(gradebook)).toContain("5 of 10")
  expect(formatWallPage(gradebook)).not.toContain("4e.1")
})
