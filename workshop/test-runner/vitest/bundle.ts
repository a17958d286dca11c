/**
 * Bundles the project that a worker tests. Vitest evaluates `setup.ts` anew for each test file, so a bundle that
 * the files share has to be kept in another module.
 */
import { makeTempFolder } from "#host/temp-folders"
import type { Stage } from "../../course/stages.ts"
import { memoize } from "../../lib/memoize.ts"
import type { Builds, TestInfo } from "../suite/protocol.ts"
import { bundleForTests } from "../run/bundle-for-tests.ts"
import { bundleProject, throwLoadError } from "../bundle/bundle.ts"
import { codeSourceFor, findSubject, referenceSource } from "../compile/code-source.ts"
import { withProjectFallbacks } from "../progress/project-fallbacks.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"
import type { CodeOwner } from "../../course/whose.ts"

const bundleOptions = { bundler: bundleProject, sourceMaps: true }

export function bundleFor(whose: CodeOwner, stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  const bundling = whose === "mine" ? bundleMine(stage, tests) : bundleReferenceSolution(stage, tests)
  return bundling.catch(throwLoadError)
}

/**
 * Bundles a project's reference solution once for each worker. Most test files need the same bundle, and Node then also
 * optimizes it only once.
 */
const bundleReferenceOnce = memoize((stage: Stage): Promise<Builds> => {
  return bundleForTests(stage, referenceSource, [], makeTempFolder("vitest"), bundleOptions)
})

function bundleReferenceSolution(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  if (!tests.some(exerciseTestedBy)) return bundleReferenceOnce(stage)
  return bundleForTests(stage, referenceSource, tests, makeTempFolder("vitest"), bundleOptions)
}

/**
 * Bundles the student's project. Each test file gets its own bundles, because its tests decide which of the student's
 * optional parts run.
 */
async function bundleMine(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  const written = codeSourceFor(findSubject("mine", stage), stage, "mine")
  const source = await withProjectFallbacks(written, stage)
  return await bundleForTests(stage, source, tests, makeTempFolder("vitest"), bundleOptions)
}
