/**
 * Makes one run of `simulate`, and says what is wrong with it. A run is either a "hunt", which is short and has a
 * nemesis that chooses the faults, or a "long run" with random faults.
 */

import { sha256 } from "#host/files"
import type { Property, Raft } from "../../../projects/08-testing/contract.ts"
import type { Project as Simulation, Simulated, TraceEvent } from "../../../projects/09-simulation/contract.ts"
import type { Hunted, Hunting } from "../../../projects/09-simulation/given/hunt.ts"
import { checkLinearizable } from "../linearizability/index.ts"
import { essentialSituations, leaderElected } from "../under-test/enough-tested.ts"
import { faultRates, faultsOf, maxElections, whyNotLive, type RunPlan } from "./plan.ts"

export interface SimulationSetup {
  readonly simulation: Simulation
  readonly hunting: Hunting
  readonly raft: Raft
  /**
   * Whether the Raft is behind `--program`. Such a Raft does not fail for lack of progress, since the simulator's
   * timers may not suit it.
   */
  readonly isProgram: boolean
  /**
   * Whether the cluster starts in an edge-case state (see `wrappers/edge-case-clusters.ts`). Then only safety is
   * judged, since such a cluster may lack a quorum, need a snapshot, or take long to catch up.
   */
  readonly isEdgeCase?: boolean
  /** The properties to check, if they are not project 8's. */
  readonly wanted: { readonly properties?: readonly Property[] }
  /** Is called often during a long run, with the simulated time in milliseconds. */
  readonly onTime?: (time: () => number) => void
}

interface FinishedRun {
  readonly result: Omit<Simulated, "hash">
  readonly trace: () => { readonly lines: readonly string[]; readonly hash: string }
  /** The same result, if the run was a hunt. */
  readonly hunted: Hunted | null
  /** Why liveness was not checked, if it was not. */
  readonly notLive: string | null
  /** A message, if there were too many elections. */
  readonly tooManyElections: string | null
}

export interface SimulationVerdict extends Omit<FinishedRun, "tooManyElections"> {
  readonly seed: number
  readonly plan: RunPlan
  /** One problem per line; empty if there are none. */
  readonly problems: readonly string[]
  /** For a program: how it failed to make progress. */
  readonly slow: string | null
}

/** The properties that depend on how fast a Raft is, given the simulator's timers. */
const progressProperties = [
  "Recovery",
  "Every client is answered",
  "Messages die down",
  "Every server catches up",
  "A leader stays",
]

export const isAboutProgress = ({ property }: { readonly property: string }): boolean =>
  progressProperties.includes(property)

export function judgeRun(setup: SimulationSetup, plan: RunPlan, seed: number): SimulationVerdict {
  const { tooManyElections, ...ran } = plan.faults === "nemesis" ? hunt(setup, plan, seed) : longRun(setup, plan, seed)
  const { violation } = ran.result
  const run = { ...ran, seed, plan }

  if (setup.isEdgeCase === true) {
    const result = { ...ran.result, violation: violation && isAboutProgress(violation) ? null : violation }
    const isIdle = result.violation === null && result.statistics.operations.answered === 0
    return {
      ...run,
      result,
      problems: isIdle ? [] : problemsOf(result),
      slow: null,
      notLive: "the cluster is an edge case",
    }
  }

  if (!setup.isProgram) {
    const problems = problemsOf(ran.result)
    return { ...run, problems: problems.length === 0 && tooManyElections ? [tooManyElections] : problems, slow: null }
  }

  // A program's lack of progress is reported, but is not a fault.
  if (!violation || !isAboutProgress(violation)) {
    return { ...run, problems: problemsOf(ran.result), slow: tooManyElections }
  }
  const slow = `${violation.property}: at ${(violation.at / 1000).toFixed(3)} s, ${violation.what}.`
  return { ...run, problems: problemsOf({ ...ran.result, violation: null }), slow }
}

function hunt({ hunting, raft, wanted }: SimulationSetup, { servers }: RunPlan, seed: number): FinishedRun {
  const options = { seed, servers, raft, nemesis: hunting.swarmNemesis, ...wanted }
  const hunted = hunting.hunt(options)

  // The trace is made on demand, by running the hunt again. Only one of hundreds of hunts is shown, so that costs less
  // than recording them all.
  const trace: FinishedRun["trace"] = () => {
    const lines: string[] = []
    hunting.hunt({ ...options, onEvent: (event) => lines.push(JSON.stringify(event)) })
    const text = lines.join("\n") + "\n"
    return { lines, hash: sha256([text]) }
  }
  return { result: hunted, trace, hunted, notLive: null, tooManyElections: null }
}

/** `onTime` is called once for this many lines of the trace. */
const linesPerTimeReport = 16

function longRun(
  { simulation, raft, wanted, onTime }: SimulationSetup,
  { servers, seconds, faults }: Exclude<RunPlan, { readonly faults: "nemesis" }>,
  seed: number,
): FinishedRun {
  const duration = 1000 * seconds
  const rates = faultRates[faults]
  const notLive = whyNotLive(rates, duration)

  const lines: string[] = []
  const { hash, ...simulated } = simulation.simulate({
    seed,
    servers,
    duration,
    node: raft,
    network: rates.network,
    faults: faultsOf(simulation, rates, duration, servers, seed),
    // If the run is too short to check liveness, give it a recovery deadline that it never reaches.
    ...(notLive !== null && { recovery: duration }),
    onTrace: (line) => {
      if (lines.length % linesPerTimeReport === 0) onTime?.(() => parseEvent(line).at)
      lines.push(line)
    },
    ...wanted,
  })

  const elections = simulated.statistics.elections.length
  const tooManyElections =
    elections > maxElections(rates, duration)
      ? `${elections} elections: the leader changes more often than the faults can explain.`
      : null
  return { result: simulated, trace: () => ({ lines, hash }), hunted: null, notLive, tooManyElections }
}

export const parseEvent = (line: string): TraceEvent => JSON.parse(line) as TraceEvent

function problemsOf({ violation, history, statistics }: FinishedRun["result"]): string[] {
  const broken = violation
    ? [`${violation.property}: broken at ${(violation.at / 1000).toFixed(3)} s.`, violation.what]
    : []

  const { answered, gaveUp } = statistics.operations
  if (broken.length === 0 && answered === 0 && gaveUp > 0) {
    broken.push(`Clients sent ${gaveUp} requests, and none received a reply.`)
  }

  const verdict = checkLinearizable(history)
  if (verdict.linearizable) return broken
  const whether = verdict.linearizable === null ? "may not be" : "is not"
  return [...broken, `The client history ${whether} linearizable for key ${verdict.key}:`, verdict.explanation]
}

export interface SeedSearchResult {
  readonly found: SimulationVerdict | null
  readonly last: SimulationVerdict
  /** The seeds with which a program stopped making progress. */
  readonly slow: readonly number[]
  /** Those of the `essentialSituations` that have occurred in no run. */
  readonly never: readonly string[]
  readonly hunts: number
  readonly longRuns: number
}

/**
 * Stops at the first seed that fails.
 * @param isLast  whether to stop after this seed anyway
 */
export function trySeeds(
  run: (seed: number) => SimulationVerdict,
  first: number,
  isLast: (seed: number) => boolean,
): SeedSearchResult {
  const slow: number[] = []
  const never = new Set(essentialSituations)
  let answered = 0
  let hunts = 0

  for (let seed = first; ; seed++) {
    const last = run(seed)
    const { statistics } = last.result
    answered += statistics.operations.answered
    if (statistics.elections.length > 0) never.delete(leaderElected)
    if (statistics.commits > 0) never.clear()
    if (last.hunted) hunts++
    if (last.slow !== null) slow.push(seed)

    const isOver = isLast(seed)
    const wasNeverAnswered = isOver && answered === 0 // some run must have had a reply
    const isExcused = isIdleForGoodReason(last) && !wasNeverAnswered
    const hasFailed = last.problems.length > 0 && !isExcused
    if (hasFailed || isOver) {
      return {
        found: hasFailed ? last : null,
        last,
        slow,
        never: [...never],
        hunts,
        longRuns: seed - first + 1 - hunts,
      }
    }
  }
}

/**
 * Whether a run in which no client got a reply can be excused: the run may have been too short, or the Raft behind
 * `--program` too slow.
 */
function isIdleForGoodReason({ result, hunted, slow, notLive }: SimulationVerdict): boolean {
  if (result.statistics.operations.answered !== 0) return false
  if (hunted) return slow !== null || result.violation === null
  return result.violation === null && notLive !== null
}
