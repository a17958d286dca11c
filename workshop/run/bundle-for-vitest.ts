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

/** The reference solution is the same for most tests, so a worker bundles it once, and Node optimizes it once. */
const bundleReferenceOnce = memoize((stage: Stage): Promise<Builds> => {
  return bundleForTests(stage, referenceSource, [], makeTempFolder("vitest"), { sourceMaps: true })
})

export function bundleReferenceSolution(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  if (!tests.some(exerciseTestedBy)) return bundleReferenceOnce(stage)
  return bundleForTests(stage, referenceSource, tests, makeTempFolder("vitest"), { sourceMaps: true })
}

/** Which of the student's optional parts run depends on the tests, so each test file gets its own bundles. */
export async function bundleMine(stage: Stage, tests: readonly TestInfo[]): Promise<Builds> {
  const written = codeSourceFor(findSubject("mine", stage), stage, "mine")
  const source = await withProjectFallbacks(written, stage)
  return await bundleForTests(stage, source, tests, makeTempFolder("vitest"), { sourceMaps: true })
}
