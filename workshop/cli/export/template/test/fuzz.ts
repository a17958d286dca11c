/**
 * Provided: `npm run fuzz`, and the first part of `npm test`. It runs Raft through random schedules of timeouts,
 * crashes and lost, late or duplicated messages, and checks its safety properties after every action.
 */
import type { Raft, Schedule } from "../../../../../projects/08-testing/contract.ts"
import { explain } from "../../../../../solutions/08-testing/optional/explain.ts"
import { shrink } from "../../../../../solutions/08-testing/optional/shrink.ts"
import { properties as clusterProperties } from "../../../../../solutions/08-testing/properties.ts"
import { search } from "../../../../../solutions/08-testing/search.ts"
import { act, replay } from "../../../../../solutions/08-testing/world.ts"
import { invariants } from "../../../../../solutions/tools/invariants/invariants.ts"
import { fuzzTargets, moreProperties } from "./raft.ts"
import { describeError, trySeeds } from "./seeds.ts"

const properties = [...clusterProperties, ...invariants, ...moreProperties]

/** Three servers give the shortest counterexamples, but some bugs need an even number, or a larger majority. */
const clusterSizes = [3, 5, 3, 4, 3, 7]
const seedsPerSize = 100

/** A Raft that does nothing is perfectly safe, so the runs must also reach these situations, such as a commit. */
const situations = properties.filter(({ kind }) => kind === "sometimes").map(({ name }) => name)
const targets = Object.entries(fuzzTargets).map(([name, raft]) => ({ name, raft, neverReached: situations }))

/** In fewer runs than this, even a correct Raft may miss one of those situations. */
const runsToReachAll = 1_000

function run(seed: number): string | null {
  const servers = clusterSizes[Math.floor(seed / seedsPerSize) % clusterSizes.length] ?? 3

  for (const target of targets) {
    const { name, raft } = target
    const { found, never } = search({ raft, servers, seed, schedules: 1, properties })
    if (found) return `Found a bug in ${name}.\n\n${describeCounterexample(raft, found.schedule)}`

    target.neverReached = target.neverReached.filter((situation) => never.includes(situation))
  }

  return null
}

function describeCounterexample(raft: Raft, schedule: Schedule): string {
  const { servers, actions } = shrink(raft, schedule, properties)
  const trace = explain(raft, { servers, actions }, properties)

  // If `step` has thrown, the trace has only the message. Repeating the last action gives the stack too.
  const { world } = replay(raft, { servers, actions: actions.slice(0, -1) }, [])
  const lastAction = actions.at(-1)
  try {
    if (lastAction) act(raft, world, lastAction)
    return trace
  } catch (error) {
    return `${trace}\n${describeError(error)}`
  }
}

const runs = trySeeds({ script: "test/fuzz.ts", title: "Fuzzing Raft", defaultRuns: 30_000, run })

const idle = targets.find(({ neverReached }) => neverReached.length > 0)
if (idle && runs >= runsToReachAll) {
  console.log(`The runs show too little, because this never happened in ${idle.name}:`)
  for (const situation of idle.neverReached) console.log(`  ${situation}`)
  process.exitCode = 1
} else {
  console.log("No property was violated.")
}
