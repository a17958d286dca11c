import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { formatReportPage, formatWallPage } from "./html-reports.ts"
import { formatFeedback, formatStageFeedback, headingOf, totalOf } from "./feedback.ts"
import { folderOf, isGraded, type StudentRecord } from "./record.ts"
import { forStudent } from "./secrets.ts"
import { formatJson } from "../../lib/text/style.ts"

/** Writes the HTML report, the CSV file and each student's feedback. `isLive` adds `wall.html` and makes the pages auto-refresh. */
export function writeReports(out: string, students: readonly StudentRecord[], isLive = false): void {
  const graded = new Set(students.flatMap(({ stages }) => stages.map(({ stage }) => stage)))
  const stages = [...graded].toSorted((a, b) => a - b)
  writeFileSync(join(out, "grades.csv"), formatCsv(students, stages))
  writeFileSync(join(out, "addresses.tsv"), students.map(({ place, email }) => `${place}\t${email ?? ""}\n`).join(""))
  writeFileSync(join(out, "report.html"), formatReportPage(students, stages, isLive))
  if (isLive) writeFileSync(join(out, "wall.html"), formatWallPage(students, stages))
  for (const student of students) {
    const folder = folderOf(out, student.place)
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, "feedback.md"), formatFeedback(forStudent(student)))
    writeFileSync(join(folder, "results.json"), formatJson(toGradescope(forStudent(student))))
  }
}

function formatCsv(students: readonly StudentRecord[], graded: readonly number[]): string {
  const head = ["student", "id", "email", "commit", "submitted", ...graded.map((n) => `project ${n}`), "total", "of"]
  const rows = students.map((student) => {
    const { mark, worth } = totalOf(student)
    const marks = graded.map((n) => {
      const result = student.stages.find(({ stage }) => stage === n)
      return result === undefined ? "" : isGraded(result) ? result.mark : "not graded"
    })
    const when = student.submitted === null ? "" : new Date(student.submitted).toISOString()
    const who = [student.student, student.id ?? "", student.email ?? ""]
    return [...who, student.commit ?? "", when, ...marks, mark ?? "not graded", worth]
  })
  return [head, ...rows].map((row) => row.map(formatCsvCell).join(",") + "\r\n").join("")
}

/** Escapes a CSV cell, including text that a spreadsheet would run as a formula because of its first character. */
function formatCsvCell(value: string | number): string {
  const text = typeof value === "string" && /^[=+\-@\t\r]/.test(value) ? `'${value}` : String(value)
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/** Gradescope's format, with a test for each project: https://gradescope-autograders.readthedocs.io/en/latest/specs/ */
function toGradescope(student: StudentRecord): unknown {
  const tests = student.stages.map((record) => ({
    name: headingOf(record.stage),
    ...(isGraded(record) && { score: record.mark, max_score: record.worth }),
    output: formatStageFeedback(record),
    output_format: "md",
    extra_data: { stage: record.stage, ...record.version }, // Gradescope gives this back with the next submission
  }))
  // What `grade` prints is for the instructor.
  return {
    score: totalOf(student).mark ?? undefined,
    output: student.remarks.join("\n"),
    visibility: "visible",
    stdout_visibility: "hidden",
    tests,
  }
}
