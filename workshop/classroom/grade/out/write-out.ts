/** Writes the files in the output folder of `grade`, from the students' records. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { compareWithClassList, savedClassList } from "../absent.ts"
import { formatReportPage, formatWallPage } from "./report.ts"
import { formatFeedback, formatOverview, formatStageFeedback, formatProjectHeading, totalOf } from "./feedback.ts"
import { writeGradesCsv } from "./grades-csv.ts"
import type { Person } from "../../people/person.ts"
import { feedbackFolderOf, isGraded, projectsIn, type StudentRecord } from "../run/test-records.ts"
import { forStudent } from "../run/secrets.ts"
import { renumberedProjects } from "../../../course/renumbered.ts"
import { formatJson } from "../../../lib/text/style.ts"

/**
 * Writes the HTML report, the CSV file and each student's feedback. `isLive` adds `wall.html` and makes the pages
 * auto-refresh.
 * @returns the students who sat an exam, but match none of these
 */
export function writeReports(out: string, students: readonly StudentRecord[], isLive = false): readonly Person[] {
  const stages = projectsIn(students)
  writeFileSync(join(out, "addresses.tsv"), formatAddresses(students, savedClassList(out)))
  writeFileSync(join(out, "report.html"), formatReportPage(students, stages, isLive))
  if (isLive) writeFileSync(join(out, "wall.html"), formatWallPage(students, stages))

  for (const student of students) {
    const folder = feedbackFolderOf(out, student.folderName)
    mkdirSync(folder, { recursive: true })

    const visible = forStudent(student)
    writeFileSync(join(folder, "feedback.md"), formatFeedback(visible))
    writeFileSync(join(folder, "results.json"), formatJson(toGradescope(visible)))
  }

  return writeGradesCsv(out, students)
}

/**
 * Formats `addresses.tsv`, which has each student's folder name and email address. If the submission gives no address,
 * as with a branch or a folder, it is taken from the class list.
 */
function formatAddresses(students: readonly StudentRecord[], classList: readonly Person[]): string {
  const { entries } = compareWithClassList(students, classList)
  const lines = students.map(
    (student) => `${student.folderName}\t${student.email ?? entries.get(student)?.email ?? ""}\n`,
  )
  return lines.join("")
}

/** Gradescope's format, with a test for each project: https://gradescope-autograders.readthedocs.io/en/latest/specs/ */
function toGradescope(student: StudentRecord): unknown {
  const tests = student.stages.map((record) => ({
    name: formatProjectHeading(record.stage),
    score: isGraded(record) ? record.mark : undefined,
    max_score: isGraded(record) ? record.worth : undefined,
    output: formatStageFeedback(record, student.stages),
    output_format: "md",
    // Gradescope gives this back with the next submission.
    extra_data: { stage: record.stage, ...record.version, renumbered: renumberedProjects },
  }))

  return {
    score: totalOf(student).mark ?? undefined,
    output: formatOverview(student),
    output_format: "md",
    visibility: "visible",
    stdout_visibility: "hidden", // what `grade` prints is for the instructor
    tests,
  }
}
