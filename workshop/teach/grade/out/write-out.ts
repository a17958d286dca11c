/** Writes a course's folder `out/` from the gradebook. Everything in it is replaced each time. */
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import type { Student } from "../../people/roster.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { Gradebook } from "../score/gradebook.ts"
import { recordChanges, type ScoreChange } from "./changes.ts"
import { formatFeedback } from "./feedback.ts"
import { formatForCanvas, formatForMoodle, formatGrades, isForPlatform } from "./grades-csv.ts"
import { formatHistoryPage, historyPath, historyStylesPath } from "./history-page.tsx"
import { pageStyles } from "./page.tsx"
import { formatReportPage, formatWallPage } from "./report.tsx"

export interface OutOptions {
  /** Why this run's submissions without a result have none. */
  readonly problems: readonly RunProblem[]
  /** Whether to add `wall.html`, and make the pages refresh themselves. */
  readonly isLive: boolean
}

/** @returns the scores that differ from those that were in the folder */
export function writeOut(out: string, gradebook: Gradebook, options: OutOptions): readonly ScoreChange[] {
  const changes = recordChanges(out, gradebook)

  // A spreadsheet then opens the file as read-only, before anybody has typed a correction into it. Windows, where
  // `exam mark` also runs, would refuse to replace such a file.
  writeAtomically(join(out, "grades.csv"), formatGrades(gradebook))
  if (process.platform !== "win32") chmodSync(join(out, "grades.csv"), 0o444)

  // Removing comes first, since on macOS and Windows, a student's old folder `ada` is also their new folder `Ada`.
  const files = filesFor(gradebook, options)
  removeOutdated(out, new Set(files.keys()))

  for (const [path, text] of files) {
    const file = join(out, path)
    if (!existsSync(file) || readFileSync(file, "utf8") !== text) writeAtomically(file, text)
  }

  return changes
}

function filesFor(gradebook: Gradebook, { problems, isLive }: OutOptions): ReadonlyMap<string, string> {
  const addresses = gradebook.rows.map(({ student }) => `${student.folderName}\t${student.email ?? ""}\n`)
  const files = new Map([
    ["report.html", formatReportPage(gradebook, problems, isLive)],
    ["addresses.tsv", addresses.join("")],
    ["clones.tsv", formatClones(gradebook)],
    [historyStylesPath, pageStyles()],
    ...formatForCanvas(gradebook),
    ...formatForMoodle(gradebook),
  ])

  if (isLive) files.set("wall.html", formatWallPage(gradebook))

  for (const row of gradebook.rows) {
    files.set(`students/${row.student.folderName}/feedback.md`, formatFeedback(gradebook, row))
    files.set(historyPath(row.student), formatHistoryPage(gradebook, row))
  }

  return files
}

/**
 * Tells `push.sh` which clone each student was last collected from. A team's repository gets nothing, since each
 * member's feedback is their own.
 */
function formatClones({ collections, authors }: Gradebook): string {
  const entries = collections.filter(({ voidReason }) => voidReason === undefined).flatMap((each) => each.entries)
  const lines = new Map<Student, string>()

  for (const author of entries.filter(({ repository }) => repository !== null).flatMap((entry) => entry.authors)) {
    const [student, ...others] = authors.studentsOf(author) ?? []
    if (student && others.length === 0) lines.set(student, `${student.folderName}\t${author.student}\n`)
  }

  return [...lines.values()].join("")
}

/** Removes what we wrote earlier and would not write now, so that nobody sends or uploads old scores. */
function removeOutdated(out: string, written: ReadonlySet<string>): void {
  const namesIn = (folder: string): readonly string[] =>
    existsSync(join(out, folder)) ? readdirSync(join(out, folder)) : []

  const outdated = [
    ...namesIn(".").filter((name) => isForPlatform(name) && !written.has(name)),
    ...namesIn("history")
      .map((name) => `history/${name}`)
      .filter((path) => path.endsWith(".html") && !written.has(path)),
    ...namesIn("students")
      .map((name) => `students/${name}`)
      .filter((path) => !written.has(`${path}/feedback.md`)),
  ]
  for (const path of outdated) rmSync(join(out, path), { recursive: true, force: true })
}
