/** Formats the scores as `grades.csv`, for a spreadsheet. */
import { formatSpreadsheet, type CsvRow } from "../../csv.ts"
import type { Gradebook } from "../score/gradebook.ts"
import { cellOf } from "../score/outcome.ts"

/** The columns of `grades.csv` that say who a row is about. */
export const identityColumns = ["student", "id", "email"]

export function formatGrades({ projects, exams, rows }: Gradebook): string {
  const heading = [
    ...identityColumns,
    ...projects.map(({ stage }) => `project ${stage.n}`),
    "total",
    "of",
    ...exams.flatMap(({ name }) => [name, `${name} of`]),
  ]

  const lines = rows.map((row): CsvRow => [
    row.student.student,
    row.student.id ?? "",
    row.student.email ?? "",
    ...row.projects.map(({ outcome }) => cellOf(outcome)),
    cellOf(row.total.outcome),
    row.total.points,
    ...row.exams.flatMap(({ exam, outcome }) => [outcome ? cellOf(outcome) : "", exam.points]),
  ])

  return formatSpreadsheet([heading, ...lines])
}
