/**
 * Runs before each of a student's test files. That file is a bundle, in which Vitest cannot see the modules, so its
 * functions for replacing and reloading a module would silently do nothing.
 */
import { vi } from "vitest"

for (const name of ["mock", "doMock", "importMock", "importActual", "resetModules"] as const) {
  // `defineHelper` makes Vitest show the student's line instead of this one.
  vi[name] = vi.defineHelper(() => {
    throw new Error(
      `vi.${name} does not work in projects/, because a test is bundled with the modules that it imports. ` +
        "Pass the replacement as an argument instead: see docs/learn/own-tests.md",
    )
  })
}
