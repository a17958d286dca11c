/** Writes a course's folder `out/` from the gradebook. Everything in it is replaced each time. */
import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { stages } from "../../../course/stages.ts"
import { hasCode } from "../../../lib/files.ts"
import type { Student } from "../../people/roster.ts"
import { badPathCodes } from "../collect/unpack.ts"
import type { ProjectFiles } from "../facts/facts.ts"
import { formatForPlatforms, isForPlatform } from "./platforms/platform-files.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { Gradebook, Row } from "../score/gradebook.ts"
import { recordChanges, type ScoreChange } from "./changes.ts"
import { codeFolderOf, readCode, withHarmlessPaths } from "./code.ts"
import { formatFeedback } from "./feedback.ts"
import { formatGrades } from "./grades-csv.ts"
import { formatHistoryPage, historyPath, historyStylesPath } from "./history-page.tsx"
import { pageStyles } from "./page.tsx"
import { formatReportPage } from "./report.tsx"
import { formatWallPage } from "./wall.tsx"

export interface OutOptions {
  /** Why this run's submissions without a result have none. */
  readonly problems: readonly RunProblem[]
  /** Whether to add `wall.html`, and make the pages refresh themselves. */
  readonly isLive: boolean
}

/** @returns the scores that differ from those that were in the folder */
export function writeOut(out: string, gradebook: Gradebook, options: OutOptions): readonly ScoreChange[] {
  const changes = recordChanges(out, gradebook)
  const files = filesAboutClass(gradebook, options)

  // Removing comes first, since on macOS and Windows, a student's old folder `ada` is also their new folder `Ada`.
  removeOutdated(out, gradebook, new Set(files.keys()))

  for (const [path, text] of files) writeIfChanged(out, path, text)
  for (const row of gradebook.rows) writeAboutStudent(out, gradebook, row)

  return changes
}

function filesAboutClass(gradebook: Gradebook, { problems, isLive }: OutOptions): ReadonlyMap<string, string> {
  const addresses = gradebook.rows.map(({ student }) => `${student.folderName}\t${student.email ?? ""}\n`)
  const files = new Map([
    ["grades.csv", formatGrades(gradebook)],
    ["report.html", formatReportPage(gradebook, problems, isLive)],
    ["addresses.tsv", addresses.join("")],
    ["clones.tsv", formatClones(gradebook)],
    [historyStylesPath, pageStyles()],
    ...formatForPlatforms(gradebook),
  ])

  if (isLive) files.set("wall.html", formatWallPage(gradebook))
  return files
}

function writeAboutStudent(out: string, gradebook: Gradebook, row: Row): void {
  const code = readCode(gradebook, row)
  writeIfChanged(out, `students/${row.student.folderName}/feedback.md`, formatFeedback(gradebook, row))
  writeIfChanged(out, historyPath(row.student), formatHistoryPage(gradebook, row, code))

  for (const stage of stages) {
    const best = row.projects.find(({ project }) => project.stage === stage)?.best
    const files = (best && code.get(best.id)) ?? new Map()
    replaceCode(out, codeFolderOf(row.student, stage), withHarmlessPaths(files))
  }
}

function replaceCode(out: string, folder: string, files: ProjectFiles): void {
  const paths = [...files.keys()].map((path) => `${folder}/${path}`)
  removeAllBut(paths, out, folder)

  for (const [path, bytes] of files) {
    try {
      writeIfChanged(out, `${folder}/${path}`, bytes)
    } catch (error) {
      // One student's odd path must not cost the class its report. Their page in it still shows the file.
      if (!hasCode(error, badPathCodes)) throw error
    }
  }
}

/** Removes a file or folder unless it is one of `paths` or leads to one, and does the same for whatever is in it. */
function removeAllBut(paths: readonly string[], out: string, path: string): void {
  // A link is removed and not followed, since what it leads to is not ours to delete.
  const found = lstatSync(join(out, path), { throwIfNoEntry: false })
  const belongsToAnotherRun = found?.isFile() && path.endsWith(".tmp")
  if (!found || belongsToAnotherRun) return

  const isWanted = found.isDirectory() ? paths.some((each) => each.startsWith(`${path}/`)) : paths.includes(path)
  if (!isWanted) {
    rmSync(join(out, path), { recursive: true, force: true })
  } else if (found.isDirectory()) {
    for (const name of readdirSync(join(out, path))) removeAllBut(paths, out, `${path}/${name}`)
  }
}

function writeIfChanged(out: string, path: string, content: string | Buffer): void {
  const file = join(out, path)
  if (existsSync(file) && readFileSync(file).equals(Buffer.from(content))) return

  writeAtomically(file, content)

  // A spreadsheet or an editor then opens the file as read-only, before anybody has typed a correction or a comment
  // into it. Windows, where `exam mark` also runs, would refuse to replace such a file.
  const invitesEdits = path === "grades.csv" || path.startsWith("students/")
  if (invitesEdits && process.platform !== "win32") chmodSync(file, 0o444)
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
function removeOutdated(out: string, { rows }: Gradebook, aboutClass: ReadonlySet<string>): void {
  const namesIn = (folder: string): readonly string[] =>
    existsSync(join(out, folder)) ? readdirSync(join(out, folder)) : []
  const aboutStudents = new Set(rows.flatMap(({ student }) => [historyPath(student), `students/${student.folderName}`]))

  const outdated = [
    ...namesIn(".").filter((name) => isForPlatform(name) && !aboutClass.has(name)),
    ...namesIn("history")
      .map((name) => `history/${name}`)
      .filter((path) => path.endsWith(".html") && !aboutStudents.has(path)),
    ...namesIn("students")
      .map((name) => `students/${name}`)
      .filter((path) => !aboutStudents.has(path)),
  ]
  for (const path of outdated) rmSync(join(out, path), { recursive: true, force: true })
}
