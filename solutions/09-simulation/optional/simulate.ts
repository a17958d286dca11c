// Runs one deterministic simulation: a cluster, its clients and its faults, all on a virtual clock. The same options
// always give the same run.

import type { Fault, Random, SimulateOptions, Simulated } from "../../../projects/09-simulation/contract.ts"
import { Broken } from "../../../projects/09-simulation/given/broken.ts"
import { Clients } from "./clients.ts"
import { createClock } from "../clock.ts"
import { Cluster } from "./simulated-cluster.ts"
import { scheduleFaults } from "./faults.ts"
import { LivenessJudge } from "./judge.ts"
import { resolveOptions, type Settings } from "../../../projects/09-simulation/given/options.ts"
import { createRandom } from "./random.ts"
import { Tally } from "../../../projects/09-simulation/given/statistics.ts"
import { Trace } from "../../../projects/09-simulation/given/trace.ts"

/** Optional, rules 50 to 55 and 59 to 66. */
export function simulate(options: SimulateOptions): Simulated {
  return new Simulation(resolveOptions(options)).run()
}

class Simulation {
  readonly #settings: Settings
  /** The only source of randomness: every other random stream is forked from it. */
  readonly #random: Random
  readonly #clock = createClock()
  readonly #trace: Trace
  readonly #tally = new Tally()
  readonly #cluster: Cluster
  readonly #clients: Clients

  constructor(settings: Settings) {
    this.#settings = settings
    this.#random = createRandom(settings.seed)
    this.#trace = new Trace(settings.onTrace)

    const parts = { settings, random: this.#random, clock: this.#clock, trace: this.#trace, tally: this.#tally }
    this.#cluster = new Cluster(parts)
    this.#clients = new Clients(parts, this.#cluster)
  }

  run(): Simulated {
    const { seed, servers, duration } = this.#settings
    this.#trace.write({ at: 0, type: "begin", version: 1, seed, servers, duration })
    const lastFaultEnds = this.#startFaults()
    this.#startClients(lastFaultEnds)
    const violation = this.#runClock(duration)

    const at = this.#clock.now
    if (violation) this.#trace.write({ type: "violation", ...violation })
    const statistics = this.#tally.statistics(at, this.#cluster.commits)
    this.#trace.write({ at, type: "end", statistics })
    return { hash: this.#trace.digest(), statistics, history: this.#clients.history, violation }
  }

  #runClock(duration: number): Simulated["violation"] {
    try {
      this.#clock.run(duration)
      return null
    } catch (error) {
      if (!(error instanceof Broken)) throw error
      return { ...error.violation, at: this.#clock.now }
    }
  }

  /** @returns the time at which the last fault ends */
  #startFaults(): number {
    const { faults: planOrList, servers } = this.#settings
    const faults =
      "perMinute" in planOrList ? scheduleFaults(planOrList, servers, this.#random.fork("faults")) : planOrList
    for (const fault of faults) {
      this.#clock.at(fault.at, () => {
        this.#begin(fault)
      })
    }
    return faults.reduce((last, fault) => Math.max(last, fault.at + fault.for), 0)
  }

  #begin(fault: Fault): void {
    this.#trace.write({ at: this.#clock.now, type: "fault", begins: true, fault })
    const end = this.#cluster.begin(fault)
    this.#clock.at(this.#clock.now + fault.for, () => {
      this.#trace.write({ at: this.#clock.now, type: "fault", begins: false, fault })
      end()
    })
  }

  #startClients(lastFaultEnds: number): void {
    const { workload, recovery } = this.#settings
    const liveness = new LivenessJudge(lastFaultEnds, recovery, workload?.timeoutMs ?? 0)
    this.#clock.at(liveness.deadline, () => {
      liveness.expectLeader(this.#tally.hadLeaderSince(lastFaultEnds))
    })

    if (workload) this.#clients.startAll(workload, liveness)
  }
}
