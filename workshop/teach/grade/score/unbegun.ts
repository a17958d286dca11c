/** Every clone has all skeletons, so last week's download also has this week's project, which nobody has begun. */
import type { Stage } from "../../../course/stages.ts"
import { formatAuthors } from "../collect/source.ts"
import type { Collection, Entry, Facts, Result } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"
import { runIdFor } from "../run/run-id.ts"
import { pointsFor, type Points } from "../run/share.ts"
import type { Course } from "../settings/course-folder.ts"

/** Whether nothing was earned, and no test has failed in code that the student wrote. */
export function isNotStarted({ share, tests }: Points & Result): boolean {
  return share === 0 && tests.every(({ passed, unwritten }) => passed || unwritten)
}

/**
 * Whether a collection may be of another week, and nobody has confirmed it. That is so if none of its authors has begun
 * the project, or if most have not although their time is up, since a few students are always ahead.
 */
export function isUnbegun(collection: Collection, stage: Stage, course: Course, facts: Facts): boolean {
  if (isFormat1(collection) || course.settings.confirmed.includes(collection.id)) return false

  const resultsOf = ({ submission }: Entry): readonly Result[] =>
    submission === null ? [] : facts.resultsOf(runIdFor(course, stage, submission))
  const isSkeleton = (result: Result) => isNotStarted({ ...result, ...pointsFor(result.tests, course.settings) })
  const authorsWith = (holds: (entry: Entry) => boolean): number =>
    new Set(collection.entries.filter(holds).map(formatAuthors)).size

  const begun = authorsWith((entry) => !resultsOf(entry).every(isSkeleton))
  if (begun === 0) return collection.entries.some((entry) => resultsOf(entry).length > 0)

  const { due, closes } = course.settings.projects[stage.n] ?? {}
  const isTimeUp = collection.time >= (due ?? closes ?? -Infinity)
  const notRun = authorsWith((entry) => entry.submission !== null && resultsOf(entry).length === 0)
  return isTimeUp && begun + notRun < authorsWith(() => true) / 2
}
