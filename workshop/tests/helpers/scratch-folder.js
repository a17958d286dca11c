// Runs once around the slow tests, and removes the copies that `scratch-root.ts` makes. The processes that make them
// cannot, since Vitest kills them. This is JavaScript because Vitest's main process has no hook for TypeScript.
import { mkdtempSync, realpathSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

/** @param {import("vitest/node").TestProject} project */
export function setup(project) {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), "workshop-tests-"))
  project.provide("scratchFolder", folder)
  return () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
}
