/**
 * Bundles the project that Vitest tests. Vitest evaluates `vitest-setup.ts` anew for each test file, so a bundle that
 * the files share has to be kept in another module.
 */
import type { Stage } from "../course/stages.ts"
import { memoize } from "../lib/memoize.ts"
import { makeTempFolder } from "../lib/temp-folders.ts"
import type { Builds, TestInfo } from "../suite/protocol.ts"
import { bundleForTests } from "./bundle-for-tests.ts"
import { codeSourceFor, findSubject, referenceSource } from "./code-source.ts"
import { withProjectFallbacks } from "./project-fallbacks.ts"
import { exerciseTestedBy } from "../course/exercises.ts"

/**
 * Bundles a project's reference solution once for each worker. Most test files need the same bundle, and Node then also
 * optimizes it only once.
 */
const bundleReferenceOnce = memoize((stage: Stage): Promise<Builds> => {
  return bundleForTests(stage, referenceSource, [], makeTempFolder("vitest"), { sourceMaps: true })
})

export function bundleReferenceSolution(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  if (!tests.some(exerciseTestedBy)) return bundleReferenceOnce(stage)
  return bundleForTests(stage, referenceSource, tests, makeTempFolder("vitest"), { sourceMaps: true })
}

/**
 * Bundles the student's project. Each test file gets its own bundles, because its tests decide which of the student's
 * optional parts run.
 */
export async function bundleMine(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  const written = codeSourceFor(findSubject("mine", stage), stage, "mine")
  const source = await withProjectFallbacks(written, stage)
  return await bundleForTests(stage, source, tests, makeTempFolder("vitest"), { sourceMaps: true })
}
