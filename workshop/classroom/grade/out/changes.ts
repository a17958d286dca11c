/**
 * Finds the scores that have changed since `out/` was last written. This is only a report: no score depends on it, and
 * deleting `out/` merely forgets what to compare with.
 */
import { appendFileSync, existsSync } from "node:fs"
import { join } from "node:path"
import { writeAtomically } from "../../../lib/files.ts"
import { formatCsv, parseCsv, readText } from "../../csv.ts"
import { formatPerson } from "../../people/person.ts"
import type { Gradebook } from "../score/gradebook.ts"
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

/** The last score of each cell that is pending now. New tests or seeds make a score pending before they move it. */
const beforePendingFile = ".before-pending.csv"

type Scores = Map<string, readonly [student: string, column: string, score: string]>

const keyOf = (student: string, column: string): string => JSON.stringify([student, column])

function scoresIn(grades: string): Scores {
  const [heading = [], ...rows] = parseCsv("grades.csv", grades)
  const isScore = (column: string): boolean =>
    ![...identityColumns, "total"].includes(column) && !/(^| )of$/.test(column)

  const scores: Scores = new Map()
  for (const row of rows) {
    const [name = "", id, email] = row
    const student = formatPerson({ student: name, id: id || null, email: email || null })

    for (const [i, column] of heading.entries()) {
      if (isScore(column)) scores.set(keyOf(student, column), [student, column, row[i] ?? ""])
    }
  }
  return scores
}

/** The last known scores. If somebody has edited `grades.csv`, their numbers are used, and so show up as changes. */
function lastKnownScores(out: string): Scores {
  const known: Scores = new Map()

  try {
    const read = (name: string): string => (existsSync(join(out, name)) ? readText(join(out, name)) : "")
    for (const [student = "", column = "", score = ""] of parseCsv(beforePendingFile, read(beforePendingFile))) {
      known.set(keyOf(student, column), [student, column, score])
    }
    for (const [key, cell] of scoresIn(read("grades.csv"))) {
      if (!["", "pending"].includes(cell[2])) known.set(key, cell)
    }
  } catch {
    // A spreadsheet has saved the file in another format. It is about to be replaced anyway.
  }

  return known
}

function noteOn({ rows }: Gradebook, student: string, column: string): string {
  const row = rows.find((each) => formatPerson(each.student) === student)
  const score = row?.projects.find(({ project }) => `project ${project.stage.n}` === column)
  return score ? describeBriefly(score) : ""
}

/** Compares a gradebook with the scores in `out`, and appends the changes to `changes.csv` there. */
export function recordChanges(out: string, gradebook: Gradebook): readonly ScoreChange[] {
  const now = scoresIn(formatGrades(gradebook))
  const changes: ScoreChange[] = []
  const stillPending: (readonly string[])[] = []

  for (const [key, [student, column, before]] of lastKnownScores(out)) {
    const after = now.get(key)?.[2] || "removed"
    if (after === "pending") {
      stillPending.push([student, column, before])
    } else if (after !== before) {
      changes.push({ student, column, before, after, note: noteOn(gradebook, student, column) })
    }
  }

  writeAtomically(join(out, beforePendingFile), formatCsv(stillPending))
  if (changes.length === 0) return []

  const file = join(out, changesFile)
  const heading = existsSync(file) ? [] : [["time", "student", "column", "before", "after", "note"]]
  const when = formatTime(Date.now(), gradebook.settings.timeZone)
  const lines = changes.map(({ student, column, before, after, note }) => [when, student, column, before, after, note])
  appendFileSync(file, formatCsv([...heading, ...lines]))
  return changes
}
