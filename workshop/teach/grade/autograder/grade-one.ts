/**
 * Grades a single submission inside a platform's autograder. The machine is thrown away afterwards and has no roster,
 * so the facts are only kept in memory. The score is computed in the same way as a class's.
 */
import type { Stage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { toPlainRow } from "../../people/class-list.ts"
import { foldCase } from "../../people/person.ts"
import { Roster } from "../../people/roster.ts"
import { collect } from "../collect/collect.ts"
import type { FoundWork } from "../collect/source.ts"
import type { Facts, Result } from "../facts/facts.ts"
import { startGraders } from "../run/graders.ts"
import { computeGradebook, type Gradebook } from "../score/gradebook.ts"
import type { Course } from "../settings/course-folder.ts"

/**
 * @returns a gradebook with a row for each author, in which nothing is pending
 * @throws if a project cannot be graded, so that the platform shows an error and not a score of 0
 */
export async function gradeOne(course: Course, work: FoundWork, projects: readonly Stage[]): Promise<Gradebook> {
  const collected = collect({ work: [work], fetched: [] }, projects, { source: "the autograder", time: Date.now() })
  const results = new Map<string, Result>()

  await withCleanUp(async (after) => {
    const graders = await startGraders(course, after)

    for (const [i, stage] of projects.entries()) {
      await graders.check(stage)
      for (const [id, files] of collected[i]?.submissions ?? []) {
        results.set(id, await graders.run(stage, files, course.settings.trustInAutograder))
      }
    }
  })

  const facts: Facts = {
    collections: collected.map(({ collection }) => collection),
    markings: [],
    resultsOf: ({ submission }) => [results.get(submission)].filter((result) => result !== undefined),
  }
  const roster = new Roster({ heading: [], rows: work.authors.map(toPlainRow) })
  return computeGradebook(forAuthors(course, roster), roster, facts)
}

/** Leaves out the settings that are about other students, or about the course folder's facts. */
function forAuthors(course: Course, roster: Roster): Course {
  // Only the email address counts, since students can type their own names and ids.
  const emails = roster.students.flatMap(({ email }) => (email === null ? [] : foldCase(email)))
  const extensions = course.settings.extensions.filter(({ student }) => emails.includes(foldCase(student)))

  const withoutExceptions = { scores: [], void: [], times: [], trusted: [], aliases: {} }
  return { ...course, settings: { ...course.settings, ...withoutExceptions, extensions } }
}
