/** Starts the processes in which a suite runs, and bundles projects for them. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { bundleEarlier, bundleProject } from "../../bundle/bundle.ts"
import { bundleSuite } from "../../bundle/bundle-suite.ts"
import type { CodeSource } from "../../compile/code-source.ts"
import { defaultMemoryMiB } from "../../sandbox/memory-limit.ts"
import { withoutEval } from "../../sandbox/sandbox.ts"
import type { RunnerOptions, SuiteHost } from "../suite-host.ts"
import { SuiteProcess } from "./suite-process.ts"

export { availableParallelism } from "node:os"
export { canMeasureTime } from "../../timeouts/stopwatch.ts"

/** @param folder  a temporary folder for the bundles of the suites, which are made once */
export function createSuiteHost(folder: string, { more, env, reuse, isLikeGrader }: RunnerOptions): SuiteHost {
  const programOf = memoize(async (stage: Stage) => {
    const program = await bundleSuite(stage, more?.(stage))
    const file = join(folder, `suite-${stage.name}.mjs`)
    writeFileSync(file, program)
    return file
  })

  const bundledBefore = memoize((stage: Stage) => bundleEarlier(stage, join(folder, `before-${stage.name}`)))

  return {
    async start(stage, sandbox) {
      const restrictions = isLikeGrader === true ? { flags: [withoutEval], memoryMiB: defaultMemoryMiB } : {}
      // `go run` does not remove its temporary files when it is killed, so they go in a folder that we remove.
      return new SuiteProcess(await programOf(stage), { GOTMPDIR: folder, ...env }, sandbox, restrictions)
    },

    async bundle(stage, source, outputFolder, options) {
      const sharesEarlier = reuse === true && hasReferenceBefore(stage, source)
      const earlier = sharesEarlier ? await bundledBefore(stage) : undefined
      return await bundleProject(stage, source, outputFolder, { ...options, earlier })
    },
  }
}

/** Whether the projects before `stage` are the unchanged reference solutions, so that many builds can share them. */
function hasReferenceBefore(stage: Stage, { edits = {}, referenceProjects }: CodeSource): boolean {
  const editsEarlier = Object.keys(edits).some((path) => !path.includes(`/${stage.name}/`))
  return referenceProjects.includes(stage.n) && !editsEarlier
}
