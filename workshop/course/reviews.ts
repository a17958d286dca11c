/** The guided reviews. They quote the reference solutions, so a kit gets each one only with its project's solution. */
import { exists, join } from "#host/files"
import { courseRoot } from "../lib/roots.ts"
import type { Stage } from "./stages.ts"

export const reviewsFolder = "solutions/reviews"

/** The path of a project's review, unless it has none, or this is a kit in which it has not been released. */
export function reviewOf(stage: Stage): string | undefined {
  const path = `${reviewsFolder}/${stage.name}.md`
  return exists(join(courseRoot, path)) ? path : undefined
}
