/** Decides what a run of `simulate` consists of: its servers, its length and its faults. */
import type {
  Fault,
  FaultPlan,
  NetworkOptions,
  Project as Simulation,
} from "../../../projects/09-simulation/contract.ts"

/** How often each kind of fault happens. */
interface FaultRates {
  readonly network: Partial<NetworkOptions>
  readonly perMinute: FaultPlan["perMinute"]
}

export const faultRates = {
  none: { network: {}, perMinute: {} },
  some: {
    network: { loss: 0.01, duplicate: 0.01, reorder: 0.05 },
    perMinute: { partition: 10, oneWay: 5, pause: 8, crash: 10, slowDisk: 4, drift: 4 },
  },
  many: {
    network: { loss: 0.1, duplicate: 0.05, reorder: 0.3 },
    perMinute: { partition: 30, oneWay: 15, pause: 25, crash: 30, slowDisk: 10, drift: 10 },
  },
} as const satisfies Readonly<Record<string, FaultRates>>

/**
 * The maximum number of elections that faults can account for. With `--faults many`, a correct Raft holds at most 16 in
 * 30 seconds; if followers ignore their leader, there are over a hundred.
 * @param duration  in milliseconds
 */
export function maxElections({ perMinute }: FaultRates, duration: number): number {
  const faultsPerSecond = Object.values(perMinute).reduce((sum, rate) => sum + rate, 0) / 60
  const electionsPerSecond = Math.max(1.5, faultsPerSecond)
  return 1 + (duration / 1000) * electionsPerSecond
}

/**
 * How long a simulation continues after the last fault, in milliseconds: 5 s to recover, 5 s in which each client must
 * receive a reply (project 9, rules 57 and 58), and some time for requests in progress.
 */
const recoveryTime = 13_000

/** The faults begin after this many milliseconds, when there is a leader. */
const firstFaultAt = 1_000

/** Returns a message if a run is too short for the faults that it is meant to have; otherwise `null`. */
export function whyFewerFaults(plan: RunPlan): string | null {
  if (plan.faults === "none" || plan.faults === "nemesis") return null

  const secondsWithoutFaults = (firstFaultAt + recoveryTime) / 1000
  if (plan.seconds > secondsWithoutFaults) return null

  return `This run only loses, duplicates and reorders messages. Crashes and the other faults need more than ${secondsWithoutFaults} s.`
}

/** Returns a message if a simulation is too short to check that every client receives a reply; otherwise `null`. */
export function whyNotLive({ perMinute }: FaultRates, duration: number): string | null {
  const hasFaults = Object.keys(perMinute).length > 0
  const needed = hasFaults ? firstFaultAt + recoveryTime : recoveryTime - 2_000
  return duration < needed ? `the simulation must run for at least ${needed / 1000} s` : null
}

/**
 * Plans faults for a simulation of the given length. They start after one second and leave time to recover at the end.
 * Most are short, but one server is down for half the time and misses hundreds of commands.
 */
export function faultsOf(
  { createRandom, scheduleFaults }: Pick<Simulation, "createRandom" | "scheduleFaults">,
  { perMinute }: FaultRates,
  duration: number,
  servers: number,
  seed: number,
): readonly Fault[] {
  const from = firstFaultAt
  const until = duration - recoveryTime
  if (until <= from || Object.keys(perMinute).length === 0) return []

  const ids = Array.from({ length: servers }, (_, i) => `n${i + 1}`)
  const plan: FaultPlan = { from, until, perMinute, lasting: { kind: "uniform", from: 200, to: 3_000 } }
  const shortFaults = scheduleFaults(plan, ids, createRandom(seed).fork("faults"))
  // With one of two servers down, the rest would be no majority, so the long crash is left out.
  if (servers <= 2) return [...shortFaults]

  const longCrash: Fault = { kind: "crash", server: ids[seed % servers] ?? "n1", at: from, for: (until - from) / 2 }
  return [...shortFaults, longCrash]
}

/**
 * Where a run's faults come from: chance, at one of the rates, or the reference nemesis. A run with the nemesis is a
 * hunt.
 */
type Faults = keyof typeof faultRates | "nemesis"

/** The options `--faults`, `--servers` and `--seconds`. */
export interface SimulationRequest {
  readonly faults: Faults | undefined
  readonly servers: number | undefined
  readonly seconds: number | undefined
}

export type RunPlan = { readonly servers: number } & (
  { readonly faults: "nemesis" } | { readonly faults: keyof typeof faultRates; readonly seconds: number }
)

export const usualServers = 5

/**
 * The cluster sizes that successive hunts cycle through. Most bugs show soonest with three servers, but some need a
 * majority of three, an even number of servers, or more than five.
 */
const huntSizes = [7, 3, 5, 3, 4, 3, 5, 3] as const

/**
 * One seed in this many is a long run with random faults instead of a hunt. A long run takes about as long as this many
 * hunts, and finds bugs that need hundreds of entries, a pause or a slow disk.
 */
export const longRunEvery = 40

/**
 * Decides which kind of run a seed stands for.
 * @param isOneOfMany  whether this is `--until-failure`, which varies the options that the user has not given
 */
export function planRun(asked: SimulationRequest, seed: number, isOneOfMany: boolean): RunPlan {
  // One seed in every `longRunEvery` is a long run, and the others are hunts.
  const isHunt = isOneOfMany && seed % longRunEvery !== longRunEvery / 2
  const faults = asked.faults ?? (isHunt ? "nemesis" : "some")
  if (faults !== "nemesis") return { faults, servers: asked.servers ?? usualServers, seconds: asked.seconds ?? 30 }

  const varied = isOneOfMany ? huntSizes[seed % huntSizes.length] : undefined
  return { faults, servers: asked.servers ?? varied ?? usualServers }
}

/** The options that give this run. */
export function formatPlan(plan: RunPlan): string {
  const seconds = plan.faults === "nemesis" ? "" : ` --seconds ${plan.seconds}`
  return `--servers ${plan.servers}${seconds} --faults ${plan.faults}`
}
