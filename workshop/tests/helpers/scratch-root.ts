/**
 * Runs before the slow tests, and makes the tools' `courseRoot` a copy of the repository that has the skeletons. So no
 * test depends on a student's work or can change it, and a test can play a student without starting a process.
 */
import { mkdtempSync } from "node:fs"
import { join } from "node:path"
import { inject } from "vitest"
import { copyCourse, linkPackages } from "./copy-course.ts"

declare module "vitest" {
  interface ProvidedContext {
    /** The folder for the copies, which `scratch-folder.js` provides. */
    scratchFolder: string
  }
}

const scratchFolder = inject("scratchFolder")

// Vitest runs this file again for each test file, but the tools are loaded only once in each process.
if (!process.env.WORKSHOP_ROOT?.startsWith(scratchFolder)) {
  const root = mkdtempSync(join(scratchFolder, "course-"))
  copyCourse(root)
  linkPackages(root)
  process.env.WORKSHOP_ROOT = root

  const { Workspace } = await import("./workspace.ts")
  new Workspace(root).restoreSkeletons()
}
