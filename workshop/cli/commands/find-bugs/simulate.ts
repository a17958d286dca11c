/**
 * The command `workshop simulate`, which runs a Raft in project 9's simulator. A run is either long, with faults at
 * random, or a hunt: a short run in which a nemesis chooses the faults.
 */
import type { Raft, SearchOptions, Violation } from "../../../../projects/08-testing/contract.ts"
import { loadHunting, loadSimulation, loadTesting } from "../../../raft/loader/loader.ts"
import type { TestingWithInvariants } from "../../../raft/invariants/with-invariants.ts"
import { withClusterForSeed, type RaftOptions, type ChosenRaft } from "../../../raft/under-test/choose.ts"
import { referenceSource, type CodeSource } from "../../../test-runner/compile/code-source.ts"
import { withRaft, type ToolChoice } from "../../../raft/under-test/with-raft.ts"
import { withRegularSnapshots } from "../../../raft/program/more-actions.ts"
import {
  formatPlan,
  longRunEvery,
  planRun,
  usualServers,
  whyFewerFaults,
  type RunPlan,
  type SimulationRequest,
} from "../../../raft/simulation/plan.ts"
import {
  isAboutProgress,
  judgeRun,
  trySeeds,
  type SimulationSetup,
  type SeedSearchResult,
  type SimulationVerdict,
} from "../../../raft/simulation/runs.ts"
import { onRecentEntries } from "../../../raft/simulation/recent.ts"
import { requireWritable } from "../../../lib/files.ts"
import { simulationStage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { milestoneFor } from "../../../raft/program/milestones.ts"
import { runChecklist } from "./checklist.ts"
import { formatMilestone, printMilestone } from "./milestone.ts"
import { searchForScene } from "./counterexample.ts"
import { notJudged, printRun, printVerdict } from "./run-report.ts"
import { printHuntTrace } from "./print-trace.ts"
import { bold, clip, count, cyan, dim, red, wrap } from "../../../lib/text/style.ts"
import {
  announceEdgeCases,
  type Effort,
  printBrokenInvariant,
  printCoverage,
  printStoppedEarly,
  printWarning,
  TimeLimit,
  type ViolationListener,
} from "./effort.ts"
import { printNoViolation } from "./verdict.ts"
import { enoughTries } from "../../../raft/under-test/enough-tested.ts"
import { isUnwritten } from "../../../course/unwritten.ts"

interface SimulateOptions extends Omit<ToolChoice, "servers">, SimulationRequest, ViolationListener {
  readonly seed: number
  readonly trace: string | undefined
  readonly untilFailure?: boolean
  readonly seeds: number | undefined
}

const defaultSeeds = 1_000

/** If the hunts find nothing, more follow in edge-case clusters: one there for this many ordinary hunts. */
const huntsPerEdgeCase = 3

const loadTool = (source: CodeSource, { raft }: ChosenRaft) => loadSimulation(source, raft)

interface Tools extends Pick<SimulationSetup, "simulation" | "hunting"> {
  readonly testing: TestingWithInvariants
}

/**
 * `workshop simulate`: runs one deterministic simulation with fault injection, or several until one fails. True if none
 * fails, and enough was tested. A Raft behind `--program` goes through the checklist first, since a simulation cannot
 * fail it for being stuck.
 */
export async function simulate(given: SimulateOptions): Promise<boolean> {
  // A command that reproduces one run has `--faults`. It needs `--milestone` only to choose the Raft.
  const named = milestoneFor("simulate", given.milestone)
  const milestone = given.faults === undefined ? named : undefined
  const seeds = given.seeds ?? enoughTries.run
  const options = resolveOptions(milestone ? { ...given, untilFailure: true, seeds } : given)
  const heading = milestone ? formatMilestone(milestone) : formatHeading(options)
  const choice = { ...options, servers: options.servers ?? usualServers }

  return withRaft(heading, simulationStage, choice, loadTool, async (chosen, simulation) => {
    const testing = await loadTesting(referenceSource, chosen.program?.invariants)
    const hunting = await loadHunting(chosen.raft)
    const passes =
      runChecklist(chosen, testing, options) && simulateAll(options, chosen, { simulation, hunting, testing })

    if (milestone) printMilestone(milestone, passes, given)
    return passes
  })
}

function simulateAll(options: SimulateOptions, chosen: ChosenRaft, tools: Tools): boolean {
  const note = hasHunts(options) ? describeHunts(options) : whyFewerFaults(planRun(options, options.seed, false))
  if (note !== null) print(`${dim(wrap(note, 0))}\n`)

  if (options.untilFailure) return simulateUntilFailure(options, chosen, tools)

  const tried = runSeeds(options, chosen, tools, { maxTries: 1, hasTimeLimit: false, isOver: () => true })
  return reportLastRun(tried, options, chosen, tools)
}

/** Tries one seed after another, and prints the verdict. True if it is a pass. */
function simulateUntilFailure(options: SimulateOptions, chosen: ChosenRaft, tools: Tools): boolean {
  const { seed, seeds = defaultSeeds } = options
  const started = performance.now()
  const time = new TimeLimit(options, chosen, options.seeds)

  const tried = tryRound(options, chosen, tools, time.forOrdinaryTries(seeds))
  if (tried.found) return false

  let text = `${formatEffort(tried, started)}: no failures.`
  const edgeCases = Math.floor(tried.hunts / huntsPerEdgeCase)
  if (time.edgeCaseSeed !== undefined && edgeCases > 0) {
    announceEdgeCases()
    const edgeCaseOptions = { ...options, faults: "nemesis", seed: time.edgeCaseSeed } as const
    const { found, hunts } = tryRound(edgeCaseOptions, chosen, tools, time.forEdgeCases(edgeCases))
    if (found) return false
    text += `\nNor was there one in ${count(hunts, "edge-case cluster")}.`
  }

  const { last, never, slow } = tried
  const runs = tried.hunts + tried.longRuns
  const passes = printNoViolation(text, { never, tries: { unit: "run", count: runs } }, chosen)
  if (tried.hunts === 0 && last.notLive !== null) printWarning(`Liveness was not checked: ${last.notLive}.`)
  printSlowSeeds(slow, options, chosen)
  printCoverage(chosen.program)

  if (runs < seeds) {
    const command = `npx workshop simulate${formatGivenOptions(options)}${chosen.repeatOptions} --until-failure`
    printStoppedEarly(`${command} --seed ${seed + runs} --seeds ${seeds - runs}`)
  }
  return passes
}

/** Makes runs until one fails, and prints that one. */
function tryRound(options: SimulateOptions, chosen: ChosenRaft, tools: Tools, effort: Effort): SeedSearchResult {
  const started = performance.now()
  const tried = runSeeds(options, chosen, tools, effort)

  if (tried.found) {
    print(`${red(bold("Found"))} with seed ${tried.last.seed}, after ${formatEffort(tried, started)}.\n`)
    reportLastRun(tried, options, chosen, tools)
  }
  return tried
}

function printSlowSeeds(seeds: readonly number[], options: SimulateOptions, chosen: ChosenRaft): void {
  const [first] = seeds
  if (first === undefined) return

  printWarning(`It stopped making progress with seed ${clip(seeds.join(", "), 60)}. ${notJudged}`)
  print(`${dim("To see one:")} ${cyan(formatRunCommand(planRun(options, first, true), first, chosen))}`)
}

const formatRunCommand = (plan: RunPlan, seed: number, { repeatOptions }: ChosenRaft): string =>
  `npx workshop simulate ${formatPlan(plan)}${repeatOptions} --seed ${seed}`

/** Prints a run and its verdict. True if that is a pass. */
function reportLastRun(
  { found, last, never }: SeedSearchResult,
  options: SimulateOptions,
  chosen: ChosenRaft,
  tools: Tools,
): boolean {
  const subject = withClusterForSeed(chosen, last.plan.servers, last.seed)
  if (subject.edgeCase !== undefined) printWarning(subject.edgeCase)
  printRun(last, options.trace)
  const passes = printVerdict(last, { never }, chosen)

  print(`${dim("To reproduce:")} ${cyan(formatRunCommand(last.plan, last.seed, chosen))}`)

  if (found) {
    options.onViolation?.(found.problems.join("\n"))
    printCounterexample(found, tools.testing, subject, { ...options, servers: found.plan.servers })
    return false
  }

  printCoverage(chosen.program)
  if (chosen.program) printWarning("This was a single run. `search` finds many bugs that it misses.")
  return passes
}

/** The properties that a run checks. */
type PropertyChoice = Pick<SearchOptions, "properties">

function runSeeds(options: SimulateOptions, chosen: ChosenRaft, tools: Tools, effort: Effort): SeedSearchResult {
  const { seed, untilFailure = false } = options
  const { program } = chosen
  const { testing } = tools
  const line = progressLine()

  let current = seed
  /** The seed that first broke an invariant about a single step. It is run again if nothing worse is found. */
  let invariantSeed: number | undefined
  const onTime = (time: () => number) => line.show(() => `seed ${current}: ${(time() / 1000).toFixed(0)} s simulated`)

  function runSeed(next: number, watched: Raft, wanted: PropertyChoice, recent: PropertyChoice): SimulationVerdict {
    current = next
    line.show(() => `seed ${next}`)

    const plan = planRun(options, next, untilFailure)
    const { raft, edgeCase } = withClusterForSeed({ ...chosen, raft: watched }, plan.servers, next)
    const setting = { ...tools, raft, isProgram: program !== undefined, isEdgeCase: edgeCase !== undefined, onTime }
    // A student's simulator gets the reference's properties too, since project 8 does not ask for fast ones.
    const checksOnlyRecentEntries = plan.faults !== "nemesis"
    return judgeRun({ ...setting, wanted: checksOnlyRecentEntries ? recent : wanted }, plan, next)
  }

  function searchFor(watched: Raft, wanted: PropertyChoice): SeedSearchResult {
    const recent = { properties: onRecentEntries(wanted.properties ?? testing.properties) }
    const run = (next: number) => runSeed(next, watched, wanted, recent)

    const isSingleRun = !untilFailure || wanted.properties === testing.invariants
    if (isSingleRun) return trySeeds(run, invariantSeed ?? seed, () => true)

    const finalSeed = seed + effort.maxTries - 1
    return trySeeds(run, seed, (last) => last === finalSeed || effort.isOver())
  }

  function onBrokenInvariant(violation: Violation): void {
    invariantSeed ??= current
    line.clear()
    printBrokenInvariant(violation, current, program)
  }

  const raft = program ? withRegularSnapshots(chosen.raft) : chosen.raft
  const tried = testing.searchSafetyThenInvariants(raft, searchFor, onBrokenInvariant)
  line.clear()

  chosen.confirmResult()
  if (tried.found) requireWrittenTools(tried.found)
  return tried
}

/**
 * Throws if the violation only says that project 8's `restart` is not written, which `confirmResult` cannot see. The
 * violation keeps just the error's name and message, so the error is rebuilt from those.
 */
function requireWrittenTools({ result }: SimulationVerdict): void {
  const [name, ...text] = result.violation?.what.split(": ") ?? []
  const thrown = Object.assign(new Error(text.join(": ")), { name })
  if (isUnwritten(thrown)) throw thrown
}

/** @throws UsageError */
function resolveOptions(options: SimulateOptions): SimulateOptions {
  const { trace, faults, seconds, servers, subject } = options
  if (trace !== undefined) requireWritable("--trace", trace)
  if (faults === "nemesis" && seconds !== undefined) {
    throw new UsageError("--seconds cannot be used with --faults nemesis: a hunt ends when the cluster has recovered")
  }

  // If `--subject` names the servers one by one, as in `n1=mine,n2=reference`, the cluster's size must not vary from
  // run to run.
  const namesServers = subject?.includes("=") === true
  return { ...options, servers: servers ?? (namesServers ? usualServers : undefined) }
}

const hasHunts = ({ faults, untilFailure }: SimulateOptions): boolean =>
  faults === "nemesis" || (faults === undefined && untilFailure === true)

function formatHeading(options: SimulateOptions): string {
  const { servers, untilFailure, faults } = options
  const plan = planRun(options, options.seed, false)
  if (!hasHunts(options) && plan.faults !== "nemesis") {
    return `Simulation · ${plan.servers} servers · ${plan.seconds} s · faults: ${plan.faults}`
  }

  const size = servers === undefined && untilFailure ? "3 to 7" : plan.servers
  return `Simulation · ${size} servers · faults: ${faults ?? "nemesis and some"}`
}

function describeHunts({ faults }: SimulateOptions): string {
  const hunt =
    "In a hunt, the built-in nemesis watches and attacks for 3 s, on the reference simulator. Then the servers that are up must recover."
  return faults === undefined
    ? `${hunt} One seed in ${longRunEvery} is instead a long run with faults at random.`
    : hunt
}

/** The options that were given, with a space before each. */
function formatGivenOptions({ servers, seconds, faults }: SimulationRequest): string {
  return Object.entries({ servers, seconds, faults })
    .map(([name, value]) => (value === undefined ? "" : ` --${name} ${value}`))
    .join("")
}

function formatEffort({ hunts, longRuns }: SeedSearchResult, started: number): string {
  const runs: string[] = []
  if (hunts > 0) runs.push(count(hunts, "hunt"))
  if (longRuns > 0) runs.push(count(longRuns, hunts > 0 ? "long run" : "simulation"))

  const seconds = (performance.now() - started) / 1000
  return `${runs.join(" and ")} in ${seconds.toFixed(1)} s`
}

/**
 * Prints a short counterexample for a failed run, if possible. A hunt is short enough to be shrunk to one. A long run
 * is not, so the fuzzer is used to look for one.
 */
function printCounterexample(
  { result, hunted }: SimulationVerdict,
  testing: TestingWithInvariants,
  chosen: ChosenRaft,
  choice: RaftOptions,
): void {
  if (!result.violation) return

  if (hunted) {
    const isPrinted = printHuntTrace(testing, chosen, hunted, choice)
    if (isPrinted) return
  }
  if (isAboutProgress(result.violation)) return // the fuzzer has no clock, so it cannot find a lack of progress

  const scene = chosen.edgeCase === undefined ? searchForScene(testing, chosen, choice) : []
  if (scene.length > 0) print("A search also finds a violation, which may have another cause.")
  scene.forEach(print)
}
