/**
 * Chooses the code that each test runs. An "optional part" is the optional exports of one file.
 *
 * - The tests for a part always run the student's version of that part.
 * - While a part is unfinished, all other tests use the reference solution's.
 * - The required tests, and the tests of other chapters, use the reference even when the part is finished, so that
 *   optional work cannot make them fail.
 * - An exercise's tests run a bundle of its file, which no other test loads.
 *
 * docs/contributing/design.md#fallbacks has the reasons.
 */
import { join } from "#host/files"
import { isOptional } from "../../course/required.ts"
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { readSpec } from "../../course/spec.ts"
import { folder, type Stage } from "../../course/stages.ts"
import type { Build, Builds, TestInfo, Failure, MixedBuild } from "../suite/protocol.ts"
import { toLoadFailure, type BundleOptions } from "../bundle/bundle.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { mayFallBack, type Fallback } from "../compile/fallbacks.ts"
import { optionalPartsOf, type OptionalPart } from "../compile/optional-parts.ts"
import { StudentFiles } from "../compile/student-files.ts"
import type { BundleProject } from "../process/suite-host.ts"
import { formatNumbered } from "../../lib/text/list.ts"
import { exerciseTestedBy, exerciseIn, moduleNameOf, type Exercise } from "../../course/exercises.ts"

interface TestBundleOptions extends BundleOptions {
  /** Makes one bundle. */
  readonly bundler: BundleProject
}

type Tests = readonly Pick<TestInfo, "id" | "rules">[]

/**
 * Bundles a project once, and once more for each other choice of parts that a test needs.
 * @param tests  awaited after the first bundle is made, so that the suite can load meanwhile
 * @throws BuildFailure
 */
export async function bundleForTests(
  stage: Stage,
  source: CodeSource,
  tests: Tests | Promise<Tests>,
  outputFolder: string,
  options: TestBundleOptions,
): Promise<Builds> {
  const { fallbacks, ...usualBuild } = await options.bundler(stage, source, outputFolder, options)
  const byTest: Record<string, MixedBuild | Failure> = {}

  const exercise = exerciseIn(stage)
  const exerciseTests = (await tests).filter(exerciseTestedBy)
  if (exercise && exerciseTests.length > 0) {
    const build = await bundleExercise(exercise, source, outputFolder, options)
    for (const { id } of exerciseTests) byTest[id] = build
  }

  const usesFallbacksForOptionalParts = source.fallbackScope === stage.n
  if (!usesFallbacksForOptionalParts) return { ...usualBuild, byTest }

  const { finished, open } = await partsByProgress(stage, source)
  const unfinished = fallbacks.filter(({ project }) => project === stage.n)
  const parts = await optionalPartsOf(stage)
  const bundle = createPartsBundler(stage, source, outputFolder, options)

  for (const { id, rules } of await tests) {
    if (exerciseTestedBy({ id })) continue

    const tested = parts.filter((part) => part.rules.some((rule) => rules.includes(rule)))
    const unfinishedTested = unfinished.filter(({ file }) => tested.some((part) => part.file === file))
    const untouched = unfinishedTested.filter(({ isUntouched }) => isUntouched)
    const filesFromReference = partsKeptOut(stage, parts, tested, rules).filter((file) => finished.includes(file))

    if (untouched.length > 0) {
      byTest[id] = notWritten(stage, untouched, rules)
    } else if (unfinishedTested.length > 0 || filesFromReference.length > 0) {
      // This does not go by `fallbacks`, since the mixed build can use a file that the first one has not needed.
      const noFallbackIn = tested.map(({ file }) => file).filter((file) => open.includes(file))
      const build = await bundle(noFallbackIn, filesFromReference)

      // The spec makes chapters independent of each other, so the mixed build always fits. Without chapters, a
      // student's required code may rely on details of their own optional parts. If it does not compile with the
      // reference parts, the test keeps the default build. If it does, the test is retried on the default build after a
      // failure.
      if (filesFromReference.length === 0 || readSpec(stage).hasChapters) byTest[id] = build
      else if ("module" in build) byTest[id] = { ...build, mayBeIncompatible: true }
    }
  }

  return { ...usualBuild, byTest }
}

/**
 * Bundles an exercise with the rest of its project. Like the required tests, it gets the reference's optional parts.
 */
async function bundleExercise(
  exercise: Exercise,
  source: CodeSource,
  outputFolder: string,
  options: TestBundleOptions,
): Promise<Build | Failure> {
  const { stage, group, isRequired } = exercise
  const parts = source.fallbackScope === stage.n ? (await partsByProgress(stage, source)).finished : []

  const bundle = createPartsBundler(stage, source, join(outputFolder, group), {
    ...options,
    entry: moduleNameOf(exercise),
    // An optional exercise is not graded, so the grader's restrictions do not apply to it.
    emulates: isRequired ? options.emulates : undefined,
  })
  return await bundle([], parts)
}

/**
 * Returns a function that bundles the project with a choice of parts, once for each choice. It takes the files in which
 * nothing falls back to the reference solution, and the files whose optional parts always do.
 */
function createPartsBundler(stage: Stage, source: CodeSource, outputFolder: string, options: TestBundleOptions) {
  const builds = new Map<string, Build | Failure>()

  return async (noFallbackIn: readonly string[], filesFromReference: readonly string[]): Promise<Build | Failure> => {
    const key = JSON.stringify([noFallbackIn, filesFromReference])
    const cached = builds.get(key)
    if (cached) return cached

    const referencePaths = filesFromReference.map((file) => `${folder("projects", stage)}/${file}`)
    const mixed: CodeSource = {
      ...source,
      noFallbackIn,
      forcedFallbacks: [...(source.forcedFallbacks ?? []), ...referencePaths],
    }
    const bundling = options.bundler(stage, mixed, join(outputFolder, String(builds.size)), options)
    const build = await bundling.then(({ module, server }) => ({ module, server }), toLoadFailure)

    builds.set(key, build)
    return build
  }
}

/**
 * The files with an optional export that the reference solution could replace: those in which one is finished, and
 * those in which one is not.
 */
async function partsByProgress(
  stage: Stage,
  source: CodeSource,
): Promise<Readonly<Record<"finished" | "open", readonly string[]>>> {
  const studentExports = await new StudentFiles(source.sourceRoot, source.edits).studentExports(stage)
  const replaceable = studentExports.filter((each) => each.isOptional && mayFallBack(source, stage, each))

  const finished = replaceable.filter(({ state }) => state === "finished").map(({ file }) => file)
  const open = replaceable.filter(({ state }) => state !== "finished").map(({ file }) => file)
  return { finished: isInAnotherLanguage(stage, source.sourceRoot) ? [] : finished, open }
}

/**
 * The files whose optional parts must come from the reference solution in a test, so that the student's versions cannot
 * affect it. In a project with chapters, these are the other chapters' files. Otherwise, a required test keeps out all
 * optional parts, and an optional test keeps out none.
 */
function partsKeptOut(
  stage: Stage,
  parts: readonly OptionalPart[],
  tested: readonly OptionalPart[],
  rules: readonly number[],
): readonly string[] {
  const spec = readSpec(stage)
  if (!spec.hasChapters && isOptional(spec, { rules })) return []
  return parts.filter(({ group }) => !tested.some((part) => part.group === group)).map(({ file }) => file)
}

/**
 * Returns the failure that the test would get from the skeleton's stub. Reporting it without running the test saves a
 * bundle for each part that the student has not touched.
 */
function notWritten({ n }: Stage, untouched: readonly Fallback[], testedRules: readonly number[]): Failure {
  const stubs = untouched.flatMap(({ stubs }) => stubs)
  const stubForTest = stubs.find(({ rules }) => rules.some((rule) => testedRules.includes(rule)))
  const { label = "", rules = [] } = stubForTest ?? stubs[0] ?? {}

  const common = rules.filter((rule) => testedRules.includes(rule))
  const named = common.length > 0 ? common : rules
  const where = formatNumbered("rule", named.map(String))
  return {
    kind: "not-written",
    summary: `\`${label}\` is not written yet: see project ${n}, ${where}`,
    functionName: label,
  }
}
