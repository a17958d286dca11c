/**
 * Finds the scores that have changed since `out/` was last written. This is only a report: no score depends on it, and
 * deleting `out/` merely forgets what to compare with.
 */
import { appendFileSync, existsSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "#host/files"
import { formatCsv, formatSpreadsheet, parseCsv } from "../../csv.ts"
import { readText } from "../../text-files.ts"
import { formatPerson, type Person } from "../../people/person.ts"
import type { Roster } from "../../people/roster.ts"
import type { Gradebook } from "../score/gradebook.ts"
import type { ProjectScore } from "../score/project-score.ts"
import { formatTime } from "../settings/times.ts"
import { formatGrades, identityColumns } from "./grades-csv.ts"
import { describeBriefly } from "./sentences.ts"

export interface ScoreChange {
  readonly student: string
  /** The heading in `grades.csv`, such as `project 4`. */
  readonly column: string
  readonly before: string
  /** `removed` if the student or the project is no longer in the gradebook. */
  readonly after: string
  /** What the new score comes from, so that the instructor can see whether an edit did what they meant. */
  readonly note: string
}

export const changesFile = "changes.csv"

/** What each cell was before it began to wait for a run. New tests or seeds make a score wait before they move it. */
const beforePendingFile = ".before-pending.csv"

interface Cell {
  /** Tells the students apart. It is the email address if possible, since a new roster from Moodle has other ids. */
  readonly key: string
  readonly student: string
  readonly column: string
  readonly score: string
}

const keyOf = ({ student, id, email }: Person): string => email ?? id ?? student

const placeOf = (key: string, column: string): string => JSON.stringify([key, column])

/** If a cell comes twice, the later one is kept. */
const byPlace = (cells: readonly Cell[]): ReadonlyMap<string, Cell> =>
  new Map(cells.map((cell) => [placeOf(cell.key, cell.column), cell]))

function cellsIn(grades: string, roster: Roster): readonly Cell[] {
  const [heading = [], ...rows] = parseCsv("grades.csv", grades)
  const isScore = (column: string): boolean =>
    ![...identityColumns, "total"].includes(column) && !/(^| )of$/.test(column)

  return rows.flatMap((row) => {
    const [name = "", id, email] = row
    const earlier = { student: name, id: id || null, email: email || null }
    const person = roster.findAgain(earlier) ?? earlier

    const cells = heading.map((column, i) => ({
      key: keyOf(person),
      student: formatPerson(person),
      column,
      score: row[i] ?? "",
    }))
    return cells.filter(({ column }) => isScore(column))
  })
}

/** The last known scores. If somebody has edited `grades.csv`, their numbers are used, and so show up as changes. */
function lastKnownScores(out: string, roster: Roster): readonly Cell[] {
  const read = (name: string): string => (existsSync(join(out, name)) ? readText(join(out, name)) : "")

  try {
    const rows = parseCsv(beforePendingFile, read(beforePendingFile))
    const beforePending = rows.map(([key = "", student = "", column = "", score = ""]) => ({
      key,
      student,
      column,
      score,
    }))
    return [...cellsIn(read("grades.csv"), roster), ...beforePending]
  } catch {
    return [] // a spreadsheet has saved the file in another format, and it is about to be replaced anyway
  }
}

/** The projects' scores, by their places in the table. */
function scoresIn({ rows }: Gradebook): ReadonlyMap<string, ProjectScore> {
  const entries = rows.flatMap(({ student, projects }) =>
    projects.map((score) => [placeOf(keyOf(student), `project ${score.project.stage.n}`), score] as const),
  )
  return new Map(entries)
}

/** Compares a gradebook with the scores in `out`, and appends the changes to `changes.csv` there. */
export function recordChanges(out: string, gradebook: Gradebook): readonly ScoreChange[] {
  const known = byPlace(lastKnownScores(out, gradebook.roster))
  const now = byPlace(cellsIn(formatGrades(gradebook), gradebook.roster))
  const scores = scoresIn(gradebook)

  const changes: ScoreChange[] = []
  const stillPending: (readonly string[])[] = []

  for (const [place, { key, student, column }] of new Map([...known, ...now])) {
    const before = known.get(place)?.score ?? ""
    const after = now.get(place)?.score || "removed"
    const score = scores.get(place)

    if (score?.outcome.kind === "pending" && score.outcome.waitsFor === "run") {
      stillPending.push([key, student, column, before])
    } else if (before !== "" && after !== before) {
      changes.push({ student, column, before, after, note: score ? describeBriefly(score) : "" })
    }
  }

  writeAtomically(join(out, beforePendingFile), formatCsv(stillPending))
  if (changes.length === 0) return []

  const file = join(out, changesFile)
  const heading = existsSync(file) ? "" : formatSpreadsheet([["time", "student", "column", "before", "after", "note"]])
  const when = formatTime(Date.now(), gradebook.settings.timeZone)
  const lines = changes.map(({ student, column, before, after, note }) => [when, student, column, before, after, note])
  appendFileSync(file, heading + formatCsv(lines))
  return changes
}
