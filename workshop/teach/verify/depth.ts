/**
 * How much `verify` tries. `quick` leaves out the required tests on the reference, which `npm test` runs, the safety
 * tests on the bugs that must pass them, which takes every seed, and most runs on the variants of earlier projects.
 * `full` uses ten times as many seeds, and runs the slow tests on variants too.
 */
export type Depth = "quick" | "usual" | "full"
