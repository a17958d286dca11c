/** Divides a project into milestones: the sets of tests that a student can make pass one set at a time. */
import { groupOf, isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { folder, type Stage } from "../../course/stages.ts"
import type { TestInfo } from "../suite/protocol.ts"
import { optionalPartsOf } from "../compile/optional-parts.ts"
import { exerciseTestedBy, exerciseIn } from "../../course/exercises.ts"

export interface Milestone {
  /**
   * The kind `required` stands for the required tests without those of an exercise, which is all that later projects
   * need. In project 11, each chapter is a milestone of this kind.
   */
  readonly kind: "required" | "part" | "exercise"
  /** `required`, a chapter's group such as `11c`, or the file of an optional part or an exercise. */
  readonly name: string
  /** The files of other milestones, relative to the root. Changing them does not undo this one. */
  readonly ignored: readonly string[]
}

interface MilestoneWithTests extends Milestone {
  /** The ids of its tests. The milestone is reached when all of them pass. */
  readonly tests: readonly string[]
}

/** Returns the milestones that have any tests. */
export async function milestonesOf(stage: Stage, all: readonly TestInfo[]): Promise<readonly MilestoneWithTests[]> {
  const spec = readSpec(stage)
  const parts = await optionalPartsOf(stage)
  const exercise = exerciseIn(stage)
  const required = all.filter((test) => !isOptional(spec, test) && !exerciseTestedBy(test))

  const separateFiles = parts.filter(({ isWholeFile }) => isWholeFile).map(({ file }) => file)
  if (exercise) separateFiles.push(exercise.file)

  const milestones: MilestoneWithTests[] = []
  const add = (kind: Milestone["kind"], name: string, tests: readonly TestInfo[], files: readonly string[]): void => {
    const others = separateFiles.filter((file) => !files.includes(file))
    const ignored = others.map((file) => `${folder("projects", stage)}/${file}`)
    if (tests.length > 0) milestones.push({ kind, name, ignored, tests: tests.map(({ id }) => id) })
  }

  if (spec.hasChapters) {
    for (const chapter of new Set(required.map(groupOf))) {
      const tests = required.filter((test) => groupOf(test) === chapter)
      const files = parts.filter(({ group }) => group === chapter).map(({ file }) => file)
      add("required", chapter, tests, files)
    }
    return milestones
  }

  add("required", "required", required, [])
  for (const part of parts) {
    const tests = all.filter(({ rules }) => rules.some((rule) => part.rules.includes(rule)))
    add("part", part.file, tests, [part.file])
  }
  if (exercise) add("exercise", exercise.file, all.filter(exerciseTestedBy), [exercise.file])
  return milestones
}
