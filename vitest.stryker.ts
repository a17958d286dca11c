import { defineConfig } from "vitest/config"
import { suites } from "./vitest.config.ts"

const { test } = suites("ours")

/** The files of a suite that StrykerJS runs, if not all of them. */
const testFilesByProject: Readonly<Record<string, string>> = {
  "10-the-system": "[a-e]*/*.test.ts", // 10f starts other processes, in which no mutant is active
  "11-the-rest-of-raft": "[b-g]*/*.test.ts", // the disk and server code is not mutated
}

/** For StrykerJS (`stryker.config.js`), which cannot select a single project from `vitest.config.ts`. */
export default defineConfig({
  test: {
    ...test,
    // Relative to the folder set in stryker.config.js.
    include: [testFilesByProject[process.env["PROJECT"] ?? ""] ?? "*.test.ts"],
    // StrykerJS activates a mutant in its own setup file, before ours loads the solution.
    sequence: { setupFiles: "list" },
  },
})
