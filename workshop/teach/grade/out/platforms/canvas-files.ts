/**
 * Makes the files for Canvas's gradebook, if the roster is an export of it. The importer wants the columns up to
 * "Section" as it exported them, and takes every later one for an assignment:
 * https://github.com/instructure/canvas-lms/blob/master/lib/gradebook_importer.rb
 */
import { formatCsv, type CsvRow } from "../../../csv.ts"
import {
  canvasHeadingFor,
  canvasIdentityColumns,
  canvasTitleOf,
  excusedInCanvas,
  isExcusedInCanvas,
  isFromCanvas,
} from "../../../people/canvas.ts"
import type { Roster, Student } from "../../../people/roster.ts"
import type { Gradebook, Row } from "../../score/gradebook.ts"
import { ourScoreFor, parseMaximum, plan, type OurScore, type PlannedAssignment } from "./assignment.ts"

export interface CanvasAssignment extends PlannedAssignment {
  /** A project's number, or an exam's name. */
  readonly column: number | string
  readonly heading: string
  readonly isInRoster: boolean
  /** What to write for each student who gets a cell. */
  readonly cells: ReadonlyMap<Student, number | string>
}

export function canvasAssignmentsIn(gradebook: Gradebook): readonly CanvasAssignment[] {
  const { roster, rows, projects, exams } = gradebook
  if (!isFromCanvas(roster)) return []

  function assignmentFor(column: number | string, points: number, scoreIn: (row: Row) => OurScore): CanvasAssignment {
    const title = canvasTitleOf(column)
    const heading = canvasHeadingFor(title, roster)
    const position = roster.heading.indexOf(heading)
    const name = typeof column === "number" ? `project ${column}` : column

    // Where Canvas has excused a student, the cell says so again, which changes nothing there.
    const excused = roster.students.filter((student) => isExcusedInCanvas(roster, student, title))
    const participants = rows.map((row) => {
      const { student } = row
      const score = scoreIn(row)
      const existing = score === undefined && excused.includes(student) ? "" : (student.cells[position] ?? "")
      return { student, id: student.id ?? student.student, score, existing }
    })

    const maximum = parseMaximum(roster.classList.pointsPossible?.[position] ?? "", name)
    const planned = plan({ platform: "Canvas", name, points, maximum, participants }, gradebook)
    const cells = new Map<Student, number | string>([
      ...excused.map((student) => [student, excusedInCanvas] as const),
      ...[...planned.grades].map(([{ student }, grade]) => [student, grade] as const),
    ])
    return { ...planned, column, heading, isInRoster: position >= 0, cells }
  }

  return [
    ...projects.map(({ stage, points }, i) =>
      assignmentFor(stage.n, points, (row) => ourScoreFor(row.projects.slice(i, i + 1))),
    ),
    ...exams.map(({ name, points }, i) => assignmentFor(name, points, (row) => row.exams[i]?.outcome?.score)),
  ]
}

/** Returns the files by their names. */
export function formatForCanvas(roster: Roster, all: readonly CanvasAssignment[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>()
  const projects = all.filter(({ column }) => typeof column === "number")
  if (projects.length > 0) files.set("canvas.csv", formatFile(roster, projects))

  // A student who is left out of that file for one project must still get their other scores.
  const leftOut = roster.students.filter((student) => projects.some(({ cells }) => !cells.has(student)))
  for (const project of projects.filter(({ cells }) => leftOut.some((student) => cells.has(student)))) {
    files.set(`canvas-project-${project.column}.csv`, formatFile(roster, [project]))
  }

  for (const exam of all.filter((each) => !projects.includes(each))) {
    files.set(`canvas-${exam.column}.csv`, formatFile(roster, [exam]))
  }

  return files
}

function formatFile(roster: Roster, assignments: readonly CanvasAssignment[]): string {
  const identity = canvasIdentityColumns(roster)
  const pointsLabel = identity.map((_, i) => (i === 0 ? "Points Possible" : ""))
  const lines: CsvRow[] = [
    [...identity, ...assignments.map(({ heading }) => heading)],
    [...pointsLabel, ...assignments.map(({ maximum, points }) => maximum ?? points)],
  ]

  for (const student of roster.students) {
    // An empty cell would erase the grade in Canvas, so a student who lacks one of the cells is left out.
    const grades = assignments.map(({ cells }) => cells.get(student))
    if (!grades.every((grade) => grade !== undefined)) continue

    lines.push([...identity.map((_, i) => student.cells[i] ?? ""), ...grades])
  }

  return formatCsv(lines)
}
