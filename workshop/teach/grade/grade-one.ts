/**
 * Grades one upload without a course folder: in a platform's autograder, or for `--no-course`. There is no roster, and
 * the facts are only kept in memory. The score is computed in the same way as a class's.
 */
import type { Stage } from "../../course/stages.ts"
import { toPlainRow } from "../people/class-list.ts"
import { foldCase } from "../people/person.ts"
import { Roster } from "../people/roster.ts"
import { collect } from "./collect/collect.ts"
import type { FoundWork } from "./collect/source.ts"
import type { Facts, Result } from "./facts/facts.ts"
import type { Graders } from "./run/graders.ts"
import { computeGradebook, type Gradebook, type Row } from "./score/gradebook.ts"
import type { Course } from "./settings/course-folder.ts"

/**
 * @returns a gradebook, and the first author's row in it. A pair's rows are the same
 * @throws if a suite cannot be run
 */
export async function gradeOne(
  course: Course,
  graders: Graders,
  work: FoundWork,
  projects: readonly Stage[],
): Promise<{ readonly gradebook: Gradebook; readonly row: Row }> {
  const collected = collect({ work: [work], fetched: [] }, projects, { source: "the upload", time: Date.now() })
  const results = new Map<string, Result>()

  for (const [i, stage] of projects.entries()) {
    await graders.check(stage)
    for (const [id, files] of collected[i]?.submissions ?? []) {
      results.set(id, await graders.run(stage, files, course.settings.trustInAutograder))
    }
  }

  const facts: Facts = {
    collections: collected.map(({ collection }) => collection),
    markings: [],
    memberships: [],
    exported: [],
    worksheets: [],
    openSubmission: () => undefined,
    pathOfUpload: () => undefined,
    resultsOf: ({ submission }) => [results.get(submission)].filter((result) => result !== undefined),
  }
  const roster = new Roster({ heading: [], rows: work.authors.map(toPlainRow) })
  const gradebook = computeGradebook(forAuthors(course, roster, facts), roster, facts)

  const [row] = gradebook.rows
  if (!row) throw new Error("the upload has no author")
  return { gradebook, row }
}

/** Leaves out the settings that are about other students, or about the course folder's facts. */
function forAuthors(course: Course, roster: Roster, { collections }: Facts): Course {
  // Only the email address counts, since students can type their own names and ids.
  const emails = roster.students.flatMap(({ email }) => (email === null ? [] : foldCase(email)))
  const extensions = course.settings.extensions.filter(({ student }) => emails.includes(foldCase(student)))

  // That one student has not begun is no sign of a wrong download.
  const confirmed = collections.map(({ id }) => id)

  const withoutExceptions = { scores: [], void: [], times: [], trusted: [], aliases: {}, confirmed }
  return { ...course, comments: [], settings: { ...course.settings, ...withoutExceptions, extensions } }
}
