/**
 * Mutation testing with StrykerJS: a suite must catch small changes to its project's solution. The weekly workflow runs
 * this; docs/contributing/testing.md explains how to run it by hand.
 */

/**
 * The minimum score, in percent, for each project. Most surviving mutants are choices that the spec leaves open, such
 * as the words of an error message. The comments give the scores in December 2026.
 */
const minScores = {
  "01-kv-server": 85, // 88
  "04-the-log": 98, // 99
  "05-log-replication": 83, // 85
  "06-consensus": 95, // 98
  "07-leader-election": 90, // 93
  "10-the-system": 80, // 87, measured file by file
  "11-the-rest-of-raft": 86, // 89
}

const { PROJECT: project = "04-the-log" } = process.env

export default {
  testRunner: "vitest",
  vitest: { configFile: "vitest.stryker.ts", dir: `tests/${project}`, related: false },
  // An hour is not enough for all of project 11, so its storage and replica code is skipped.
  mutate: [`solutions/${project}/*.ts`, "!solutions/11-the-rest-of-raft/{storage,records,replica}.ts"],
  thresholds: { break: minScores[project] },
  timeoutMS: 60_000, // our checks stop infinite loops themselves
  reporters: ["clear-text", "progress-append-only"],
  clearTextReporter: { allowColor: false, reportTests: false },
  ignorePatterns: [".workshop", "docs"],
  tempDirName: ".workshop/stryker",
}
