/**
 * Makes a grading worksheet for each Moodle assignment that was collected. Moodle numbers the students anew in each
 * assignment, so the identifiers come from its own worksheet, or else from the downloads. The importer needs the
 * columns "Identifier", "Grade" and "Last modified (grade)", and takes the feedback as HTML:
 * https://github.com/moodle/moodle/blob/MOODLE_405_STABLE/mod/assign/feedback/offline/importgradeslib.php
 */
import MarkdownIt from "markdown-it"
import { formatCsv, type CsvRow } from "../../../csv.ts"
import type { Person } from "../../../people/person.ts"
import type { Student } from "../../../people/roster.ts"
import { formatShortFeedback } from "../feedback.ts"
import type { Gradebook, Row } from "../../score/gradebook.ts"
import { moodleAuthorsIn, type WorksheetRow } from "../../score/moodle-worksheets.ts"
import { roundToHundredths } from "../../score/points.ts"
import type { GradedProject } from "../../score/submissions.ts"
import { ourScoreFor, parseMaximum, plan, type PlannedAssignment } from "./assignment.ts"

export interface MoodleAssignment extends PlannedAssignment {
  readonly projects: readonly GradedProject[]
  readonly fileName: string
  readonly hasWorksheet: boolean
  /** Whether Moodle grades it with words, such as "Competent", and not with points. */
  readonly hasScale: boolean
}

export function moodleAssignmentsIn(gradebook: Gradebook): readonly MoodleAssignment[] {
  return groupByDownload(gradebook.projects).map((projects) => {
    const numbers = projects.map(({ stage }) => stage.n).join("-")
    const name = `project ${numbers}`
    const idsInDownloads = uploadersIn(gradebook, projects)

    const participants = gradebook.rows.flatMap((row) => {
      const inMoodle = projects[0]?.worksheetRowOf(row.student)
      const id = inMoodle?.person.id ?? idsInDownloads.get(row.student)
      const score = ourScoreFor(partsOf(row, projects))
      return id ? [{ student: row.student, id, score, existing: existingIn(inMoodle) }] : []
    })

    const [anyRow] = gradebook.roster.students.flatMap((student) => projects[0]?.worksheetRowOf(student) ?? [])
    const points = roundToHundredths(projects.reduce((sum, project) => sum + project.points, 0))
    const maximum = parseMaximum(anyRow?.maximum ?? "", name)
    const planned = plan({ platform: "Moodle", name, points, maximum, participants }, gradebook)

    const about = { hasWorksheet: anyRow !== undefined, hasScale: anyRow?.hasScale === true }
    return { ...planned, ...about, projects, fileName: `moodle-${numbers}.csv` }
  })
}

const partsOf = (row: Row, projects: readonly GradedProject[]) =>
  row.projects.filter(({ project }) => projects.includes(project))

/** The worksheet does not show a grade that was typed into the gradebook, but Moodle then refuses a new one. */
function existingIn(row: WorksheetRow | undefined): string {
  return row?.isLocked ? "a grade that is locked or overridden" : (row?.grade ?? "")
}

/** Groups the projects by the assignment that they were first collected from. Those of one download share its time. */
function groupByDownload(projects: readonly GradedProject[]): readonly (readonly GradedProject[])[] {
  const byDownload = new Map<number, GradedProject[]>()

  for (const project of projects) {
    const first = project.collections.find((collection) => moodleAuthorsIn(collection).length > 0)
    if (first) byDownload.set(first.time, [...(byDownload.get(first.time) ?? []), project])
  }

  return [...byDownload.values()]
}

function uploadersIn({ authors, roster }: Gradebook, projects: readonly GradedProject[]) {
  // An upload may be a team's, but the identifier is that of the student who made it.
  function uploaderOf(author: Person): Student | undefined {
    const [student, ...partners] = authors.studentsOf(author) ?? []
    return partners.length === 0 ? student : roster.identify(author, false)
  }

  // A student's first id is the one in this assignment. A later download may be that of another one.
  const participants = projects.flatMap(({ collections }) => collections.flatMap(moodleAuthorsIn)).toReversed()
  return new Map(participants.map((author) => [uploaderOf(author), author.id]))
}

/** It escapes any HTML in the text, some of which comes from the submissions. */
const markdown = new MarkdownIt({ html: false })

const heading = ["Identifier", "Full name", "Grade", "Last modified (grade)", "Feedback comments"]

export function formatForMoodle(gradebook: Gradebook, { projects, grades }: MoodleAssignment): string {
  const byStudent = new Map([...grades].map(([{ student, id }, grade]) => [student, { id, grade }]))

  const lines = gradebook.rows.flatMap((row): readonly CsvRow[] => {
    const given = byStudent.get(row.student)
    if (!given) return []

    // Moodle skips a row if its own record is newer than this time, and it can have a record before anybody grades.
    const modified = projects[0]?.worksheetRowOf(row.student)?.gradeModified ?? ""
    const feedback = markdown.render(formatShortFeedback(gradebook, row, partsOf(row, projects))).trim()
    return [[given.id, row.student.student, given.grade, modified === "-" ? "" : modified, feedback]]
  })

  return formatCsv([heading, ...lines])
}
