/**
 * Measures how many planted bugs project 9's simulator finds. A hunt is a short run in which a nemesis chooses the
 * faults.
 */
import { print, progressLine } from "../../lib/text/output.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { raftMutants } from "../../test-runner/bundle/load-mutants.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"
import { loadHunting, loadMutantRaft, loadRaft, loadSimulation } from "../../raft/loader/loader.ts"
import { planRun, type SimulationRequest } from "../../raft/simulation/plan.ts"
import { judgeRun, trySeeds } from "../../raft/simulation/runs.ts"
import { timed } from "./statistics.ts"

/**
 * The planted bugs that may keep a cluster with fixed members from electing, committing, answering or catching up. They
 * were chosen by their descriptions, so some may only slow it down.
 */
const stallingBugs = `
  prev-term-current leader-commit-zero heartbeat-skips-level rep-paused-forever next-past-end rep-heartbeat-empty
  rep-news-only-once rep-ack-prev rep-ack-count rep-stuck rep-nack-to-zero refusal-undone guess-stops-at-commit
  rep-chatter refuses-from-fifty rep-last-thousand refuses-below-commit commit-without-self commit-all
  commit-up-to-fifty commit-ends-at-1000 commit-only-own commit-ignores-heartbeat apply-leader-only wait-nobody
  vote-not-cleared term-ignored-in-reply term-ignored-in-refusal term-ignored-in-request-vote term-check-after
  vote-both vote-strict vote-noted-on-refusal candidate-waits stands-fifty-times terms-end ballot-commit
  ballot-old-term elect-all elected-later timer-leader-campaigns timer-not-reset-on-ae timer-reset-once
  timer-reset-on-refusal timer-reset-on-newer-term timer-reset-on-stale-ae timer-not-reset-on-grant
  timer-not-reset-on-campaign`
  .trim()
  .split(/\s+/)

interface Strategy extends Pick<SimulationRequest, "faults"> {
  readonly seeds: number
}

const hunts: Strategy = { faults: undefined, seeds: 300 }
const atRandom: Strategy = { faults: "some", seeds: 20 }

/**
 * Measures how many planted bugs `simulate --until-failure` finds, and compares that with faults at random. Takes ten
 * minutes.
 */
export async function measureHunts(): Promise<void> {
  const unsafe = raftMutants().flatMap(({ bugs }) => bugs.filter((bug) => bug.unsafe !== undefined).map(({ id }) => id))

  const seconds = await measure("unsafe bugs", unsafe, hunts)
  await measure("bugs that stop progress", stallingBugs, hunts)
  const secondsAtRandom = await measure("unsafe bugs", unsafe, atRandom)

  const ratio = seconds / secondsAtRandom
  print(`simulate: for the unsafe bugs, hunts take ${ratio.toFixed(2)} of the time of faults at random`)
}

/**
 * Prints how many of the bugs a strategy finds. A step that only violates an invariant does not count: the run must
 * violate safety or liveness.
 * @returns the CPU time, in seconds
 */
async function measure(label: string, ids: readonly string[], { faults, seeds }: Strategy): Promise<number> {
  const line = progressLine()
  const missed: string[] = []

  // All bugs share one simulator. Otherwise, this would mostly measure how long Node takes to optimize each copy.
  let { consensus } = await loadRaft(referenceSource)
  const serve: typeof consensus.serve = (...args) => consensus.serve(...args)
  const served = { consensus: { ...consensus, serve } }
  const simulation = await loadSimulation(referenceSource, served)
  const hunting = await loadHunting(served)

  let total = 0
  for (const id of ids) {
    line.show(() => id)
    const { stage, bug } = findBug(id)
    const raft = await loadMutantRaft(stage, bug)
    consensus = raft.consensus

    const setting = { simulation, hunting, raft, isProgram: false, wanted: {} }
    const run = (seed: number) =>
      judgeRun(setting, planRun({ faults, servers: undefined, seconds: undefined }, seed, true), seed)

    const { result, seconds } = timed(() => trySeeds(run, 1, (seed) => seed === seeds))
    if (!result.found) missed.push(id)
    total += seconds
  }
  line.clear()

  const faultsOption = faults === undefined ? "" : ` --faults ${faults}`
  const command = `simulate --until-failure --seeds ${seeds}${faultsOption}`
  print(`${command}: finds ${ids.length - missed.length} of ${ids.length} ${label} in ${total.toFixed(0)} s`)
  if (missed.length > 0) print(`  missed: ${missed.join(", ")}`)
  return total
}
