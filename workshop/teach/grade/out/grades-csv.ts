/** Formats the scores as tables: `grades.csv` for a spreadsheet, and the files that Canvas and Moodle import. */
import MarkdownIt from "markdown-it"
import { formatCsv, formatSpreadsheet, type CsvRow } from "../../csv.ts"
import type { Person } from "../../people/person.ts"
import {
  canvasHeadingFor,
  canvasIdentityColumns,
  canvasTitleOf,
  excusedInCanvas,
  isExcusedInCanvas,
  isFromCanvas,
} from "../../people/canvas.ts"
import { moodleAuthorsIn } from "../score/moodle-worksheets.ts"
import { totalOf, type Gradebook, type Row } from "../score/gradebook.ts"
import { cellOf } from "../score/outcome.ts"
import type { GradedProject } from "../score/submissions.ts"
import { formatShortFeedback } from "./feedback.ts"

/** The columns of `grades.csv` that say who a row is about. */
export const identityColumns = ["student", "id", "email"]

/** Whether a file in `out/` is one to upload to Canvas or Moodle. */
export const isForPlatform = (name: string): boolean => /^(canvas(-.+)?|moodle-[\d-]+)\.csv$/.test(name)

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

/**
 * Formats the scores for Canvas's gradebook, by file name, if the roster is an export of it. The importer wants the
 * columns up to "Section" as it exported them, and takes every later one for an assignment:
 * https://github.com/instructure/canvas-lms/blob/master/lib/gradebook_importer.rb
 */
export function formatForCanvas(gradebook: Gradebook): ReadonlyMap<string, string> {
  const files = new Map<string, string>()
  if (!isFromCanvas(gradebook.roster)) return files

  // Where Canvas has excused a student, the cell says so again, which changes nothing there.
  function assignment(column: number | string, points: number, scoreIn: (row: Row) => number | undefined) {
    const title = canvasTitleOf(column)
    const isExcused = ({ student }: Row): boolean => isExcusedInCanvas(gradebook.roster, student, title)
    const cellIn = (row: Row) => scoreIn(row) ?? (isExcused(row) ? excusedInCanvas : undefined)
    return { column, title, points, cellIn }
  }

  const projects = gradebook.projects.map(({ stage, points }, i) =>
    assignment(stage.n, points, (row) => row.projects[i]?.outcome.score),
  )
  if (projects.length > 0) files.set("canvas.csv", formatCanvasFile(gradebook, projects))

  // A student who is left out of that file for one project must still get their other scores.
  const leftOut = gradebook.rows.filter((row) => projects.some(({ cellIn }) => cellIn(row) === undefined))
  for (const project of projects.filter(({ cellIn }) => leftOut.some((row) => cellIn(row) !== undefined))) {
    files.set(`canvas-project-${project.column}.csv`, formatCanvasFile(gradebook, [project]))
  }

  for (const [i, { name, points }] of gradebook.exams.entries()) {
    const exam = assignment(name, points, (row) => row.exams[i]?.outcome?.score)
    files.set(`canvas-${name}.csv`, formatCanvasFile(gradebook, [exam]))
  }

  return files
}

interface CanvasAssignment {
  readonly title: string
  readonly points: number
  readonly cellIn: (row: Row) => number | string | undefined
}

function formatCanvasFile({ roster, rows }: Gradebook, assignments: readonly CanvasAssignment[]): string {
  const identity = canvasIdentityColumns(roster)
  const heading = [...identity, ...assignments.map(({ title }) => canvasHeadingFor(title, roster))]

  const pointsLabel = identity.map((_, i) => (i === 0 ? "Points Possible" : ""))
  const lines: CsvRow[] = [heading, [...pointsLabel, ...assignments.map(({ points }) => points)]]

  for (const row of rows) {
    // An empty cell would erase the score in Canvas, so a student who lacks one of the scores is left out.
    const scores = assignments.map(({ cellIn }) => cellIn(row))
    if (!scores.every((score) => score !== undefined)) continue

    const who = identity.map((_, i) => row.student.cells[i] ?? "")
    lines.push([...who, ...scores])
  }

  return formatCsv(lines)
}

/** It escapes any HTML in the text, some of which comes from the submissions. */
const markdown = new MarkdownIt({ html: false })

const moodleHeading = ["Identifier", "Full name", "Grade", "Last modified (grade)", "Feedback comments"]

/**
 * Formats a grading worksheet for each Moodle assignment that was collected, by its file name. Moodle numbers the
 * students anew in each assignment, so the identifiers come from its own worksheet, or else from the downloads. The
 * importer needs the columns "Identifier", "Grade" and "Last modified (grade)", and takes the feedback as HTML:
 * https://github.com/moodle/moodle/blob/MOODLE_405_STABLE/mod/assign/feedback/offline/importgradeslib.php
 */
export function formatForMoodle(gradebook: Gradebook): ReadonlyMap<string, string> {
  const { projects, rows, authors, roster } = gradebook
  const files = new Map<string, string>()

  // An upload may be a team's, but the identifier is that of the student who made it.
  function uploaderOf(author: Person) {
    const [student, ...partners] = authors.studentsOf(author) ?? []
    return partners.length === 0 ? student : roster.identify(author, false)
  }

  for (const assignment of moodleAssignments(projects)) {
    // A student's first id is the one in this assignment. A later download may be that of another one.
    const participants = assignment.flatMap(({ collections }) => collections.flatMap(moodleAuthorsIn)).toReversed()
    const ids = new Map(participants.map((author) => [uploaderOf(author), author.id]))

    const lines = rows.flatMap((row): readonly CsvRow[] => {
      const { student, projects: scores } = row
      const id = assignment[0]?.worksheetRowOf(student)?.person.id ?? ids.get(student)
      const parts = scores.filter(({ project }) => assignment.includes(project))

      // Moodle would take a sum without an excused project for a low one.
      const hasAllNumbers = parts.every(({ outcome }) => outcome.score !== undefined)
      const grade = hasAllNumbers ? totalOf(parts).outcome.score : undefined
      if (!id || grade === undefined) return []

      const feedback = markdown.render(formatShortFeedback(gradebook, row, parts)).trim()
      return [[id, student.student, grade, "", feedback]]
    })

    const name = `moodle-${assignment.map(({ stage }) => stage.n).join("-")}.csv`
    files.set(name, formatCsv([moodleHeading, ...lines]))
  }

  return files
}

/** Groups the projects by the assignment that they were first collected from. Those of one download share its time. */
function moodleAssignments(projects: readonly GradedProject[]): readonly (readonly GradedProject[])[] {
  const byDownload = new Map<number, GradedProject[]>()

  for (const project of projects) {
    const first = project.collections.find((collection) => moodleAuthorsIn(collection).length > 0)
    if (first) byDownload.set(first.time, [...(byDownload.get(first.time) ?? []), project])
  }

  return [...byDownload.values()]
}
