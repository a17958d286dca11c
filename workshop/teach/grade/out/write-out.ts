/** Writes a course's folder `out/` from the gradebook. Everything in it is replaced each time. */
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { filesIn, hasCode } from "../../../lib/files.ts"
import type { Student } from "../../people/roster.ts"
import { badPathCodes } from "../collect/unpack.ts"
import type { RunProblem } from "../run/run-missing.ts"
import type { Gradebook } from "../score/gradebook.ts"
import { recordChanges, type ScoreChange } from "./changes.ts"
import { codeFolderOf, isCodeFolder, readCode, withHarmlessPaths } from "./code.ts"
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
  writeIfChanged(out, "grades.csv", formatGrades(gradebook))

  // Removing comes first, since on macOS and Windows, a student's old folder `ada` is also their new folder `Ada`.
  const { ours, submitted } = filesFor(gradebook, options)
  removeOutdated(out, new Set([...ours.keys(), ...submitted.keys()]))

  for (const [path, text] of ours) writeIfChanged(out, path, text)

  for (const [path, bytes] of submitted) {
    try {
      writeIfChanged(out, path, bytes)
    } catch (error) {
      // One student's odd path must not cost the class its report. Their page in it still shows the file.
      if (!hasCode(error, badPathCodes)) throw error
    }
  }

  return changes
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

/** The contents of `out/`, by their paths in it. */
interface OutFiles {
  readonly ours: ReadonlyMap<string, string>
  /** The students' code. They have chosen these paths, below the folder for each project's code. */
  readonly submitted: ReadonlyMap<string, Buffer>
}

function filesFor(gradebook: Gradebook, { problems, isLive }: OutOptions): OutFiles {
  const addresses = gradebook.rows.map(({ student }) => `${student.folderName}\t${student.email ?? ""}\n`)
  const ours = new Map([
    ["report.html", formatReportPage(gradebook, problems, isLive)],
    ["addresses.tsv", addresses.join("")],
    ["clones.tsv", formatClones(gradebook)],
    [historyStylesPath, pageStyles()],
    ...formatForCanvas(gradebook),
    ...formatForMoodle(gradebook),
  ])
  if (isLive) ours.set("wall.html", formatWallPage(gradebook))

  const submitted = new Map<string, Buffer>()
  for (const row of gradebook.rows) {
    const code = readCode(gradebook, row)
    ours.set(`students/${row.student.folderName}/feedback.md`, formatFeedback(gradebook, row))
    ours.set(historyPath(row.student), formatHistoryPage(gradebook, row, code))

    for (const { project, best } of row.projects) {
      const files = (best && code.get(best.id)) ?? new Map()
      const folder = codeFolderOf(row.student, project.stage)
      for (const [path, bytes] of withHarmlessPaths(files)) submitted.set(`${folder}/${path}`, bytes)
    }
  }

  return { ours, submitted }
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

/** Removes what we wrote earlier and would not write now, so that nobody sends or reads old scores or old code. */
function removeOutdated(out: string, written: ReadonlySet<string>): void {
  const namesIn = (folder: string): readonly string[] =>
    statSync(join(out, folder), { throwIfNoEntry: false })?.isDirectory() ? readdirSync(join(out, folder)) : []

  // A folder goes as a whole, since the next submission may have a file of that name, or spell it in another case.
  function outdatedIn(studentsFolder: string): readonly string[] {
    if (!written.has(`${studentsFolder}/feedback.md`)) return [studentsFolder]

    const codeFolders = namesIn(studentsFolder)
      .filter(isCodeFolder)
      .map((name) => `${studentsFolder}/${name}`)
    return codeFolders.filter((folder) => filesIn(folder, out).some((path) => !written.has(path)))
  }

  const outdated = [
    ...namesIn(".").filter((name) => isForPlatform(name) && !written.has(name)),
    ...namesIn("history")
      .map((name) => `history/${name}`)
      .filter((path) => path.endsWith(".html") && !written.has(path)),
    ...namesIn("students").flatMap((name) => outdatedIn(`students/${name}`)),
  ]
  for (const path of outdated) rmSync(join(out, path), { recursive: true, force: true })
}
