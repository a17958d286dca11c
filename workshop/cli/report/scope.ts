/** Chooses how much of a project a suggested command is about. */
import { exerciseIn } from "../../course/exercises.ts"
import { groupOf } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"

/**
 * The argument of `test` or `hint` for a student who works on this group. A chapter and an optional exercise stand
 * alone, so it is their group. Otherwise it is the project.
 */
export function scopeOfGroup(stage: Stage, group: string): string {
  const exercise = exerciseIn(stage)
  const isOptionalExercise = exercise?.group === group && !exercise.isRequired
  return readSpec(stage).hasChapters || isOptionalExercise ? group : String(stage.n)
}

export const scopeOf = (stage: Stage, test: { readonly id: string }): string => scopeOfGroup(stage, groupOf(test))
