/** The benchmarks of project 8's fuzzer and model checker. */
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { loadMutantRaft, loadRaft, loadTesting } from "../../raft/loader/loader.ts"
import { median, printMeasurements, timed } from "./statistics.ts"

/** One seed per run. They are far apart because each search uses a range of consecutive seeds. */
const seeds = [1, 1_000_001, 2_000_001]

/**
 * Measures how fast project 8's searches run and how quickly they find the planted bugs that violate a property in
 * Figure 3. Only CPU time is counted, so other programs barely affect the results.
 */
export async function measureSearch(): Promise<void> {
  await measureRates()
  await measureTimeToFindBugs()
}

async function measureRates(): Promise<void> {
  const { search, exhaust } = await loadTesting(referenceSource)
  const correct = await loadRaft(referenceSource)

  const searched = seeds.map((seed) => timed(() => search({ raft: correct, servers: 3, seed, schedules: 2_000 })))
  const rates = searched.map(({ result, seconds }) => result.actions / seconds)
  printMeasurements("search: speed on a correct Raft", "steps/s", rates)

  const small = { servers: 3, terms: 2, entries: 1, messages: 3, crashes: 0 }
  const exhausted = seeds.map(() => timed(() => exhaust({ raft: correct, bounds: small, maxStates: 100_000 })))
  const states = exhausted.map(({ result, seconds }) => result.states / seconds)
  printMeasurements("exhaust: speed on a correct Raft", "states/s", states)
}

async function measureTimeToFindBugs(): Promise<void> {
  const { search, exhaust } = await loadTesting(referenceSource)
  const unsafe = raftMutants().flatMap(({ stage, bugs }) =>
    bugs.flatMap((bug) => (bug.unsafe === undefined ? [] : [{ stage, bug, servers: bug.unsafe }])),
  )

  const times: Record<"search" | "exhaust", number[]> = { search: [], exhaust: [] }
  const rounds = { servers: 3, terms: 4, entries: 1, messages: 0, crashes: 0 } // with more servers it takes minutes

  for (const { stage, bug, servers } of unsafe) {
    const raft = await loadMutantRaft(stage, bug)
    const runs = seeds.map((seed) => timed(() => search({ raft, servers, seed, schedules: 20_000, actions: 500 })))
    if (runs.every(({ result }) => result.found)) times.search.push(median(runs.map(({ seconds }) => seconds)))

    const { result, seconds } = timed(() => exhaust({ raft, bounds: rounds, mode: "rounds", maxStates: 10_000 }))
    if (result.found) times.exhaust.push(seconds)
  }

  for (const [name, values] of Object.entries(times)) {
    const found = `${values.length} of ${unsafe.length}`
    printMeasurements(`${name}: time to find a planted bug (${found} found)`, "s", values)
  }
}
