/**
 * Provided: `npm run simulate`. It runs Raft and a few clients on a virtual clock, with network partitions, crashes and
 * other faults. Raft must stay safe and recover, and what the clients have seen must be linearizable.
 */
import { createRandom, scheduleFaults, simulate } from "#09-simulation"
import { properties } from "../../../../../solutions/08-testing/properties.ts"
import { checkLinearizable } from "../../../../raft/linearizability/index.ts"
import { faultRates, faultsOf, maxElections } from "../../../../raft/simulation/plan.ts"
import { raft } from "./raft.ts"
import { trySeeds } from "./seeds.ts"

/** In milliseconds of virtual time. */
const duration = 30_000
const rates = faultRates.some

const totals = { faults: 0, elections: 0, replies: 0 }

const idleDuration = 10_000

function run(seed: number): string | null {
  const servers = seed % 2 === 0 ? 5 : 3
  return runIdle(seed, servers) ?? runWithFaults(seed, servers)
}

/** The clients' commands reset the followers' timers too, so only a run without clients shows missing heartbeats. */
function runIdle(seed: number, servers: number): string | null {
  const { statistics } = simulate({ seed, servers, duration: idleDuration, node: raft, workload: null, properties })

  const elections = statistics.elections.length
  const isStable = elections <= maxElections(faultRates.none, idleDuration)
  return isStable ? null : `${elections} elections in ${idleDuration / 1_000} s, with no faults and no clients.`
}

function runWithFaults(seed: number, servers: number): string | null {
  const faults = faultsOf({ createRandom, scheduleFaults }, rates, duration, servers, seed)

  const options = { seed, servers, duration, node: raft, network: rates.network, faults, properties }
  const { violation, history, statistics } = simulate(options)
  if (violation) return `${violation.property}: broken at ${(violation.at / 1_000).toFixed(3)} s.\n${violation.what}`

  const elections = statistics.elections.length
  if (elections > maxElections(rates, duration)) return `${elections} elections are more than the faults can explain.`

  totals.faults += faults.length
  totals.elections += elections
  totals.replies += statistics.operations.answered

  const verdict = checkLinearizable(history)
  if (verdict.linearizable) return null

  const whether = verdict.linearizable === null ? "may not be" : "is not"
  return `The clients' history ${whether} linearizable for key ${verdict.key}:\n${verdict.explanation}`
}

trySeeds({ script: "test/simulate.ts", title: `Simulating ${duration / 1_000} seconds`, defaultRuns: 20, run })

console.log(`No failure in ${totals.faults} faults, ${totals.elections} elections and ${totals.replies} replies.`)
