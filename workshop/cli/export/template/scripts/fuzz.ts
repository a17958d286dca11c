/**
 * Provided: `npm run fuzz`, and the first part of `npm test`. It runs Raft through random schedules of timeouts, crashes
 * and lost, late or duplicated messages, and checks its safety properties after every action.
 */
import { explain } from "../../../../../solutions/08-testing/optional/explain.ts"
import { shrink } from "../../../../../solutions/08-testing/optional/shrink.ts"
import { properties as clusterProperties } from "../../../../../solutions/08-testing/properties.ts"
import { search } from "../../../../../solutions/08-testing/search.ts"
import { invariants } from "../../../../../solutions/tools/invariants/invariants.ts"
import { moreProperties, raft } from "../test/raft.ts"
import { trySeeds } from "./seeds.ts"

const properties = [...clusterProperties, ...invariants, ...moreProperties]

/** Three servers give the shortest counterexamples, but some bugs need an even number, or a larger majority. */
const clusterSizes = [3, 5, 3, 4, 3, 7]
const seedsPerSize = 100

/** A Raft that does nothing is perfectly safe, so the runs must also reach these situations, such as a commit. */
let neverReached = properties.filter(({ kind }) => kind === "sometimes").map(({ name }) => name)

/** In fewer runs than this, even a correct Raft may miss one of those situations. */
const runsToReachAll = 1_000

function run(seed: number): string | null {
  const servers = clusterSizes[Math.floor(seed / seedsPerSize) % clusterSizes.length] ?? 3
  const { found, never } = search({ raft, servers, seed, schedules: 1, properties })
  neverReached = neverReached.filter((name) => never.includes(name))

  return found && explain(raft, shrink(raft, found.schedule, properties), properties)
}

const runs = trySeeds({ script: "scripts/fuzz.ts", title: "Fuzzing Raft", defaultRuns: 50_000, run })

if (runs >= runsToReachAll && neverReached.length > 0) {
  console.log(`Raft does too little to be tested. None of this ever happened:\n  ${neverReached.join("\n  ")}`)
  process.exitCode = 1
} else {
  console.log("No property was violated.")
}
