/**
 * Bundles the project that Vitest tests. Vitest evaluates `vitest-setup.ts` anew for each test file, so a bundle that
 * the files share has to be kept in another module.
 */
import type { Stage } from "../course/stages.ts"
import { memoize } from "../lib/memoize.ts"
import { makeTree } from "../lib/trees.ts"
import type { Builds, CheckInfo } from "../suite/protocol.ts"
import { bundleForChecks } from "./bundle-for-checks.ts"
import { codeSourceFor, findSubject, referenceSource } from "./code-source.ts"
import { withProjectFallbacks } from "./project-fallbacks.ts"
import { exerciseCheckedBy } from "../course/exercises.ts"

/** The reference solution is the same for most checks, so a worker bundles it once, and Node optimizes it once. */
const bundleReferenceOnce = memoize((stage: Stage): Promise<Builds> => {
  return bundleForChecks(stage, referenceSource, [], makeTree("vitest"), { maps: true })
})

export function bundleReferenceSolution(stage: Stage, checks: readonly CheckInfo[]): Promise<Builds> {
  if (!checks.some(exerciseCheckedBy)) return bundleReferenceOnce(stage)
  return bundleForChecks(stage, referenceSource, checks, makeTree("vitest"), { maps: true })
}

/** Which of the student's optional parts run depends on the checks, so each test file gets its own bundles. */
export async function bundleMine(stage: Stage, checks: readonly CheckInfo[]): Promise<Builds> {
  const written = codeSourceFor(findSubject("mine", stage), stage, "mine")
  const source = await withProjectFallbacks(written, stage)
  return await bundleForChecks(stage, source, checks, makeTree("vitest"), { maps: true })
}
