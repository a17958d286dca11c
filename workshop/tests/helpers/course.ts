/** Made-up courses and facts, for testing how scores are computed without running a suite. */
import { join } from "node:path"
import { parseStage } from "../../course/stages.ts"
import type {
  Collection,
  Entry,
  ExamMarking,
  ExportedGrade,
  Membership,
  Result,
} from "../../teach/grade/facts/facts.ts"
import { computeGradebook, type Gradebook } from "../../teach/grade/score/gradebook.ts"
import { cellOf } from "../../teach/grade/score/outcome.ts"
import type { CommentFile } from "../../teach/grade/settings/comments.ts"
import { currentFormat } from "../../teach/grade/settings/layout.ts"
import { nothingPrivate } from "../../teach/grade/settings/private.ts"
import { parseSettings } from "../../teach/grade/settings/settings.ts"
import { readClassList } from "../../teach/people/class-list.ts"
import type { Person } from "../../teach/people/person.ts"
import { Roster } from "../../teach/people/roster.ts"
import { makeFolder } from "./folder.ts"
import type { TestRecord } from "../../teach/grade/facts/test-record.ts"

export function person(student: string, id: string | null = null, email: string | null = null): Person {
  return { student, id, email }
}

/** A result with the ten tests `4a.1` to `4a.10`, of which the first `passing` pass. */
export function resultWith(passing: number): Result {
  const tests = Array.from({ length: 10 }, (_, i) => {
    return { id: `4a.${i + 1}`, title: "", rules: [1], points: 1, passed: i < passing }
  })
  return { tests, hasSecrets: false }
}

/**
 * Somebody's work in a collection.
 * @param submission  an id such as `7` or `7b`, whose number says how many of ten tests pass. Without a number, the
 *   submission has no result
 */
export function entry(author: string | Person, submission: string | null, more: Partial<Entry> = {}): Entry {
  const authors = [typeof author === "string" ? person(author) : author]
  return { authors, submission, time: null, commit: null, repository: null, remarks: [], ...more }
}

/** A look at project 4, whose id is its time. */
export function collection(time: string, entries: readonly Entry[], more: Partial<Collection> = {}): Collection {
  const look = { time: Date.parse(time), source: "a source", fetched: [] }
  return { format: currentFormat, id: time, project: 4, ...look, entries, ...more }
}

export function commentOn(project: number, name: string, text: string): CommentFile {
  const stage = parseStage(String(project))
  return { path: `comments/${stage.name}/${name}.md`, stage, name, text }
}

interface MadeUpCourse {
  /** The text of `course.yaml`. Its first line is given: it sets the time zone of New York. */
  readonly settings?: string
  /** The text of `roster.csv`. By default, the class is ada and ben. */
  readonly roster?: string
  readonly collections?: readonly Collection[]
  readonly markings?: readonly ExamMarking[]
  readonly memberships?: readonly Membership[]
  readonly exported?: readonly ExportedGrade[]
  readonly comments?: readonly CommentFile[]
  /** The results of the submissions whose ids do not say what passes. */
  readonly results?: Readonly<Record<string, readonly Result[]>>
}

export function gradebookOf(madeUp: MadeUpCourse): Gradebook {
  const { roster = "ada\nben", collections = [], markings = [], results = {}, comments = [] } = madeUp
  const settings = parseSettings("course.yaml", `timeZone: America/New_York\n${madeUp.settings ?? ""}`)
  const course = { folder: "", settings, suites: new Map(), privateTests: nothingPrivate, comments }
  const classList = readClassList(join(makeFolder({ "roster.csv": roster }), "roster.csv"))

  function resultsOf({ submission }: { readonly submission: string }): readonly Result[] {
    const passing = parseInt(submission, 10)
    return results[submission] ?? (Number.isNaN(passing) ? [] : [resultWith(passing)])
  }

  const withoutFiles = {
    memberships: madeUp.memberships ?? [],
    exported: madeUp.exported ?? [],
    worksheets: [],
    openSubmission: () => undefined,
    pathOfUpload: () => undefined,
  }
  return computeGradebook(course, new Roster(classList), { collections, markings, resultsOf, ...withoutFiles })
}

/** Each student's total, in the roster's order. */
export function totalsOf(madeUp: MadeUpCourse): readonly (number | string)[] {
  return gradebookOf(madeUp).rows.map(({ total }) => cellOf(total.outcome))
}

/** The gradebook of a class of one, and that student's row, from what the tests did in each project. */
export function gradeTests(
  byProject: Readonly<Record<number, readonly TestRecord[]>>,
  settings = "",
  more: Partial<Entry> = {},
) {
  const projects = Object.entries(byProject)
  const collections = projects.map(([n]) => collection("2026-01-01", [entry("ada", n, more)], { project: Number(n) }))
  const results = Object.fromEntries(projects.map(([n, tests]) => [n, [{ tests, hasSecrets: false }]]))

  const gradebook = gradebookOf({ settings, roster: "ada", collections, results })
  const [row] = gradebook.rows
  if (!row) throw new Error("the gradebook has no row for ada")
  return { gradebook, row }
}
