/** Reads the reference solutions, from `solutions/` or from a kit's sealed files. */
import { exists, join, readBytes, readText } from "#host/files"
import { memoize } from "../../lib/memoize.ts"
import { folder, type Stage } from "../stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { kit, sealedPath } from "./kit-info.ts"
import { unseal } from "./seal.ts"

const unsealed = memoize((stage: Stage) => unseal(readBytes(join(courseRoot, sealedPath.reference(stage)))))

/**
 * The text of one of the reference solution's files. In a kit, an unreleased solution is unsealed in memory and never
 * written to disk.
 * @param file  relative to `solutions/NN-name/`, with forward slashes. A tool's file begins with `../tools/`
 * @returns `undefined` if there is no such file, or if this kit does not have the solution
 */
export function solutionFile(stage: Stage, file: string): string | undefined {
  if (kit && !kit.released.includes(stage.n)) {
    return kit.sealed.includes(stage.n) ? unsealed(stage)[file] : undefined
  }

  const path = join(courseRoot, folder("solutions", stage), file)
  return exists(path) ? readText(path) : undefined
}
