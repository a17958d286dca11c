import { defineConfig } from "vitest/config"
import { suites } from "./vitest.config.ts"

const { test } = suites("reference", "solutions")

/** For StrykerJS (`stryker.config.js`), which cannot select a single project from `vitest.config.ts`. */
export default defineConfig({
  test: {
    ...test,
    // Relative to the folder set in stryker.config.js. For project 11, the disk and server code is skipped, as are its checks.
    include: [process.env["PROJECT"] === "11-the-rest-of-raft" ? "[b-g]*.test.ts" : "*.test.ts"],
    sequence: { setupFiles: "list" }, // StrykerJS activates a mutant in its own setup file, before ours loads the solution
  },
})
