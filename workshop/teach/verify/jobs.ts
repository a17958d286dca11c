/** Lists the runs that `verify` makes of a suite, and the code for each. */
import { makeTempFolder } from "#host/temp-folders"
import { referenceSource, type CodeSource } from "../../test-runner/compile/code-source.ts"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { loadMutants, codeSourceOf } from "../../test-runner/bundle/load-mutants.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { applyEdits, type Variant } from "../../test-runner/suite/mutants.ts"
import { writeFiles } from "../../lib/files.ts"
import { withCatchingTests, type PlantedBug } from "./catchers.ts"
import { readCaughtBy } from "./caught-by.ts"
import { codeWithOnlyRequiredWorkCorrect, requiredWorkOf, type RequiredWork } from "./required-work.ts"
import type { Depth } from "./depth.ts"
import { earlierVariants } from "./earlier.ts"
import { firstStepsOf, type FirstStep } from "./first-steps.ts"
import { codeBefore, lessonStepsOf, type LessonStepStart } from "./lesson-steps.ts"
import { exerciseIn } from "../../course/exercises.ts"

export interface BugJob {
  readonly kind: "bug"
  readonly bug: PlantedBug
  /** The id of the test that caught the bug when `caught-by.json` was written. */
  readonly caughtBy: string | undefined
}

/** One run of one suite. `isEarlier` marks variants of the projects that this one builds on: see `earlier.ts`. */
export type Job = { readonly stage: Stage } & (
  | { readonly kind: "reference" | "skeleton" }
  | ({ readonly kind: "required" } & RequiredWork)
  | ({ readonly kind: "step" } & LessonStepStart)
  | ({ readonly kind: "first step" } & FirstStep)
  | BugJob
  | { readonly kind: "variants"; readonly variants: readonly Variant[]; readonly isEarlier?: true }
)

/** A job's name for messages, such as `4 reference` or `4 truncate-always`. */
export function jobName(job: Job): string {
  const { n } = job.stage
  if (job.kind === "bug") return `${n} ${job.bug.id}`
  if (job.kind === "variants") return `${n} ${job.variants.map(({ id }) => id).join(" with ")}`
  return `${n} ${job.kind}`
}

/** The jobs for a project, longest first. Variants that can be combined share a run, except with `--full`. */
export function jobsOf(stage: Stage, depth: Depth): readonly Job[] {
  const { bugs, variants } = loadMutants(stage)
  const caughtBy = readCaughtBy(stage)
  const requiredWork = requiredWorkOf(stage)
  const batchesOf = (all: readonly Variant[]) =>
    depth === "full" ? all.map((variant) => [variant]) : combine(stage, all)

  const jobs: Job[] = [{ stage, kind: "reference" }]
  for (const batch of batchesOf(variants)) {
    jobs.push({ stage, kind: "variants", variants: batch })
  }
  for (const batch of batchesOf(earlierVariants(stage, depth))) {
    jobs.push({ stage, kind: "variants", variants: batch, isEarlier: true })
  }

  for (const required of requiredWork) jobs.push({ ...required, kind: "required" })
  for (const step of requiredWork.flatMap(lessonStepsOf)) jobs.push({ ...step, kind: "step" })

  jobs.push({ stage, kind: "skeleton" })
  for (const step of firstStepsOf(stage)) jobs.push({ ...step, stage, kind: "first step" })

  for (const bug of bugs) {
    const planted = withCatchingTests(bug, readSpec(stage), stage)
    jobs.push({ stage, kind: "bug", bug: planted, caughtBy: caughtBy.get(bug.id) })
  }
  return jobs
}

/**
 * Returns the code on which a job runs the suite.
 * @param skeletons  a folder from `makeSkeletonRoot`
 */
export async function sourceOf(job: Job, skeletons: string): Promise<CodeSource> {
  const student = { sourceRoot: skeletons, referenceProjects: [], fallbackScope: job.stage.n }
  switch (job.kind) {
    case "reference":
      return referenceSource
    case "skeleton":
      return student
    case "first step": {
      // A student begins an exercise after finishing the rest of its project, so the rest falls back to the
      // reference solution.
      const isExerciseStep = job.group !== undefined && job.group === exerciseIn(job.stage)?.group
      return { ...student, fallbackScope: isExerciseStep ? "all" : job.stage.n, edits: job.edits ?? {} }
    }
    case "required":
      return await codeWithOnlyRequiredWorkCorrect(job)
    case "step":
      return await codeBefore(job)
    case "bug":
      return codeSourceOf(job.stage, job.bug)
    case "variants":
      return codeSourceOf(job.stage, { edits: job.variants.flatMap(({ edits }) => edits) })
  }
}

/**
 * Groups variants whose edits do not overlap, so that each group needs only one run. A run on a variant takes as long
 * as twenty runs on planted bugs. If a group fails, its variants are rerun singly.
 */
function combine(stage: Stage, variants: readonly Variant[]): readonly (readonly Variant[])[] {
  const batches: Variant[][] = []
  for (const variant of variants) {
    const batch = batches.find((members) => canCombine(stage, [...members, variant]))
    if (batch) batch.push(variant)
    else batches.push([variant])
  }
  return batches
}

/** Whether the edits of the given variants can be applied in sequence. */
function canCombine(stage: Stage, variants: readonly Variant[]): boolean {
  const { edits = {} } = codeSourceOf(stage, { edits: variants.flatMap(({ edits }) => edits) })
  try {
    for (const [path, fileEdits] of Object.entries(edits)) {
      applyEdits(readFileSync(join(courseRoot, path), "utf8"), fileEdits, path)
    }
    return true
  } catch {
    return false
  }
}

/**
 * Creates a temporary folder with the skeletons. A comment is appended to each file, so that it counts as edited.
 * Otherwise, the runner would skip the tests of its optional parts, and report them as not written.
 */
export function makeSkeletonRoot(): string {
  const sourceRoot = makeTempFolder("skeletons")
  for (const [path, text] of Object.entries(readSkeletons())) {
    const touched = path.endsWith(".ts") ? `${text}// touched\n` : text
    writeFiles(sourceRoot, [[path, touched]])
  }
  return sourceRoot
}
