/** Every clone has all skeletons, so last week's download also has this week's project, which nobody has begun. */
import type { Stage } from "../../../course/stages.ts"
import type { Collection, Facts, Result } from "../facts/facts.ts"
import { isFormat1 } from "../facts/format-1.ts"
import { runIdFor } from "../run/run-id.ts"
import { pointsFor, type Points } from "../run/share.ts"
import type { Course } from "../settings/course-folder.ts"

/** Whether nothing was earned, and no test has failed in code that the student wrote. */
export function isNotStarted({ share, tests }: Points & Result): boolean {
  return share === 0 && tests.every(({ passed, unwritten }) => passed || unwritten)
}

/** Whether some of a collection's work has run, all of that is still the skeleton, and nobody has confirmed it. */
export function isUnbegun(collection: Collection, stage: Stage, course: Course, facts: Facts): boolean {
  if (isFormat1(collection) || course.settings.confirmed.includes(collection.id)) return false

  const ids = collection.entries.flatMap(({ submission }) => submission ?? [])
  const resultsOf = (id: string): readonly Result[] => facts.resultsOf(runIdFor(course, stage, id))
  const isSkeleton = (result: Result) => isNotStarted({ ...result, ...pointsFor(result.tests, course.settings) })
  return ids.some((id) => resultsOf(id).length > 0) && ids.every((id) => resultsOf(id).every(isSkeleton))
}
