/** Chooses how much of a project a suggested command is about. */
import { exerciseTestedBy } from "../../course/exercises.ts"
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"

/**
 * The argument of `test` or `hint` for a student who works on this test. A chapter and an optional exercise stand
 * alone, so it is their group. Otherwise it is the project.
 */
export function scopeOf(stage: Stage, test: { readonly id: string }): string {
  const standsAlone = readSpec(stage).hasChapters || exerciseTestedBy(test)?.isRequired === false
  return standsAlone ? groupOf(test) : String(stage.n)
}
