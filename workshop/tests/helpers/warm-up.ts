/** Before the end-to-end tests: builds the bundles that every `Clone` copies, and would otherwise build for itself. */
import { execFileSync } from "node:child_process"
import { stages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { bundleSuite } from "../../run/bundle-suite.ts"

export async function setup(): Promise<void> {
  execFileSync(process.execPath, ["workshop/bin/workshop.js", "--version"], { cwd: root })
  for (const stage of stages) await bundleSuite(stage)
}
