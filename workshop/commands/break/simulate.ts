import { writeFileSync } from "node:fs"
import type { Statistics } from "../../../projects/09-simulation/contract.ts"
import { formatHunt, huntLegend } from "../../raft/simulation/hunt/hunt-timeline.ts"
import { linkHunting, linkSimulation, linkTesting, type TestingWithLaws } from "../../raft/link/link.ts"
import { inClusterOf, type Choice, type Chosen } from "../../raft/choose/choose.ts"
import { reference, type CodeSource } from "../../run/code-source.ts"
import { withRaft, type ToolChoice } from "../../raft/choose/with-raft.ts"
import { withRegularSnapshots } from "../../raft/program/more-actions.ts"
import { formatPlan, longRunEvery, planRun, usualServers, type SimulationRequest } from "../../raft/simulation/plan.ts"
import {
  isAboutProgress,
  judgeRun,
  parseEvent,
  trySeeds,
  type SimulationSetup,
  type SeedSearchResult,
  type SimulationVerdict,
} from "../../raft/simulation/runs.ts"
import { formatTimeline } from "../../raft/simulation/simulation-timeline.ts"
import { onRecentEntries } from "../../raft/simulation/recent.ts"
import { legend } from "../../raft/simulation/table.ts"
import { requireWritable } from "../../lib/files.ts"
import { parseStage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { searchForScene } from "./counterexample.ts"
import { tellHunt } from "./story.ts"
import { bold, clip, count, cyan, dim, wrapForTerminal, green, mark, red, wrap } from "../../lib/text/style.ts"
import {
  announceUnusual,
  type Effort,
  effortFor,
  printBrokenLaw,
  printCoverage,
  printStoppedEarly,
  printWarning,
} from "./effort.ts"
import { isUnwritten } from "../../course/unwritten.ts"

export interface SimulateOptions extends Omit<ToolChoice, "servers">, SimulationRequest {
  readonly seed: number
  readonly trace: string | undefined
  readonly untilFailure?: boolean
  readonly seeds: number | undefined
}

const link = (source: CodeSource, { raft }: Chosen) => linkSimulation(source, raft)

interface Tools extends Pick<SimulationSetup, "simulation" | "hunting"> {
  readonly testing: TestingWithLaws
  readonly areOurs: boolean
}

/** `workshop simulate`: runs one simulation, or several until one fails. True if none fails. */
export async function simulate(given: SimulateOptions): Promise<boolean> {
  const options = settle(given)
  const choice = { ...options, servers: options.servers ?? usualServers }
  return withRaft(headingOf(options), parseStage("9"), choice, link, async (chosen, simulation, source) => {
    const testing = await linkTesting(reference, chosen.program?.laws)
    const hunting = await linkHunting(chosen.raft)
    if (hasHunts(options)) print(`${dim(wrap(describeHunts(options), 0))}\n`)
    return simulateWith(options, chosen, { simulation, hunting, testing, areOurs: source === reference })
  })
}

function simulateWith(options: SimulateOptions, chosen: Chosen, tools: Tools): boolean {
  const { seed, trace, untilFailure } = options
  const { program } = chosen
  const effort = effortFor(options, options.seeds, 1_000)
  const started = performance.now()
  const tried = runSeeds(options, chosen, tools, effort)
  chosen.verify()
  const { found, last, slow } = tried
  if (found) requireWrittenTools(found)
  if (untilFailure && found === null) {
    print(`${mark.pass} ${formatEffort(tried, started)}: no failures.`)
    if (slow.length > 0) printWarning(`It stopped making progress with seed ${clip(slow.join(", "), 60)}. ${notJudged}`)
    printCoverage(program)
    const left = seed + effort.most - 1 - last.seed
    const rest = `${formatAsked(options)}${chosen.again} --until-failure --seed ${last.seed + 1} --seeds ${left}`
    if (left > 0) printStoppedEarly(`npx workshop simulate${rest}`)
    const more = announceUnusual(chosen, seed, tried.hunts / 3)
    return !more || simulateWith({ ...options, faults: "nemesis", seed: more.seed, seeds: more.count }, chosen, tools)
  }
  if (untilFailure) print(`${red(bold("Found"))} with seed ${last.seed}, after ${formatEffort(tried, started)}.\n`)
  const subject = inClusterOf(chosen, last.plan.servers, last.seed)
  if (subject.unusual !== undefined) printWarning(subject.unusual)
  show(last, trace)
  print(
    `${dim("To reproduce:")} ${cyan(`npx workshop simulate ${formatPlan(last.plan)}${chosen.again} --seed ${last.seed}`)}`,
  )
  if (last.result.history.length === 0 && !found) printWarning("No client sent a request: is the simulation too short?")
  if (found) tell(found, tools.testing, subject, { ...options, servers: found.plan.servers })
  else printCoverage(program)
  if (!found && program) printWarning("This was a single run. `search` finds many bugs that it misses.")
  return found === null
}

function runSeeds(options: SimulateOptions, chosen: Chosen, tools: Tools, effort: Effort): SeedSearchResult {
  const { seed, untilFailure = false } = options
  const { program } = chosen
  const { testing } = tools
  const line = progressLine()
  let current = seed
  let lawSeed = seed
  const onTime = (time: () => number) => line.show(() => `… seed ${current}: ${(time() / 1000).toFixed(0)} s simulated`)
  const tried = testing.storyFirst(
    program ? withRegularSnapshots(chosen.raft) : chosen.raft,
    (watched, wanted) => {
      const recent = { properties: onRecentEntries(wanted.properties ?? testing.properties) }
      const run = (next: number): SimulationVerdict => {
        current = next
        line.show(() => `… seed ${next}`)
        const plan = planRun(options, next, untilFailure)
        const { raft, unusual } = inClusterOf({ ...chosen, raft: watched }, plan.servers, next)
        const setting = { ...tools, raft, isProgram: program !== undefined, isUnusual: unusual !== undefined, onTime }
        return judgeRun(
          { ...setting, wanted: tools.areOurs && plan.faults !== "nemesis" ? recent : wanted },
          plan,
          next,
        )
      }
      if (!untilFailure || wanted.properties === testing.laws) return trySeeds(run, lawSeed, () => true)
      return trySeeds(run, seed, (last) => last === seed + effort.most - 1 || effort.isOver())
    },
    (violation) => {
      line.clear()
      printBrokenLaw(violation, (lawSeed = current), program)
    },
  )
  line.clear()
  return tried
}

/**
 * The simulator also calls project 8's `restart`, which `Chosen.verify` does not see. Of its error, the name and the
 * text are left.
 */
function requireWrittenTools({ result }: SimulationVerdict): void {
  const [name, ...text] = result.violation?.what.split(": ") ?? []
  const thrown = Object.assign(new Error(text.join(": ")), { name })
  if (isUnwritten(thrown)) throw thrown
}

/** @throws UsageError */
function settle(options: SimulateOptions): SimulateOptions {
  const { trace, faults, seconds, servers, subject } = options
  if (trace !== undefined) requireWritable("--trace", trace)
  if (faults === "nemesis" && seconds !== undefined) {
    throw new UsageError("--seconds cannot be used with --faults nemesis: a hunt ends when the cluster has recovered")
  }
  // Servers that are named one by one must all take part.
  return { ...options, servers: servers ?? (subject?.includes("=") === true ? usualServers : undefined) }
}

const hasHunts = ({ faults, untilFailure }: SimulateOptions): boolean =>
  faults === "nemesis" || (faults === undefined && untilFailure === true)

function headingOf(options: SimulateOptions): string {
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
    "In a hunt, our nemesis watches and attacks for 3 s, on our simulator. Then the servers that are up must recover."
  return faults === undefined
    ? `${hunt} One seed in ${longRunEvery} is instead a long run with faults at random.`
    : hunt
}

/** The options that were given, with a space before each. */
function formatAsked({ servers, seconds, faults }: SimulationRequest): string {
  return Object.entries({ servers, seconds, faults })
    .map(([name, value]) => (value === undefined ? "" : ` --${name} ${value}`))
    .join("")
}

const notJudged =
  "That may be a bug, or the simulator's timers may not suit this Raft, so it does not count as a failure."

function formatEffort({ hunts, longRuns }: SeedSearchResult, started: number): string {
  const runs = [
    hunts > 0 && count(hunts, "hunt"),
    longRuns > 0 && count(longRuns, hunts > 0 ? "long run" : "simulation"),
  ]
  return `${runs.filter((each) => each !== false).join(" and ")} in ${((performance.now() - started) / 1000).toFixed(1)} s`
}

function show(verdict: SimulationVerdict, trace: string | undefined): void {
  const { result, hunted, wrong, slow, notLive } = verdict
  const { lines, hash } = verdict.trace()
  if (trace !== undefined) writeFileSync(trace, lines.map((line) => `${line}\n`).join(""))
  print(dim(wrap(hunted ? huntLegend : legend, 0)))
  print(wrapForTerminal(hunted ? formatHunt(hunted, 30) : formatTimeline(lines.map(parseEvent))) + "\n")
  print(formatStatistics(result.statistics, hash))
  if (trace !== undefined) print(`${dim("trace".padEnd(14))}${trace}: the hash is the SHA-256 of this file`)
  const live =
    notLive === null ? "Safe, live and linearizable." : `Safe and linearizable. Liveness was not checked: ${notLive}.`
  const well = slow === null ? live : "Safe and linearizable."
  if (wrong.length === 0) print(`\n${mark.pass} ${green(well)}`)
  else print("\n" + wrong.map((text, i) => (i === 0 ? `${mark.fail} ${red(text)}` : `  ${wrap(text, 2)}`)).join("\n"))
  if (slow !== null) printWarning(`${slow} ${notJudged}`)
}

/** A hunt is short enough to be told itself. For any other violation, a search may find a story. */
function tell({ result, hunted }: SimulationVerdict, testing: TestingWithLaws, chosen: Chosen, choice: Choice): void {
  if (!result.violation || (hunted && tellHunt(testing, chosen, hunted, choice))) return
  if (isAboutProgress(result.violation)) return // a search has no clock
  const scene = chosen.unusual === undefined ? searchForScene(testing, chosen, choice) : []
  if (scene.length > 0) print("A search also finds a violation, which may have another cause.")
  scene.forEach(print)
}

function formatStatistics(statistics: Statistics, hash: string): string {
  const { steps, messages, elections, unavailable, commits, messagesPerCommit, operations } = statistics
  const ms = (time: number) => `${time.toFixed(0)} ms`
  const listed = elections.slice(0, 8).map(ms).join(", ") + (elections.length > 8 ? ", …" : "")
  const facts: readonly (readonly [string, string])[] = [
    ["steps", `${steps}; ${messages.sent} messages sent, ${messages.lost} lost`],
    ["leader found", elections.length === 0 ? "never" : `${count(elections.length, "time")}, after ${listed}`],
    ["unavailable", `${ms(unavailable)} without a leader`],
    ["commits", `${commits}, ${messagesPerCommit === null ? "no" : messagesPerCommit.toFixed(1)} messages per commit`],
    ["clients", `${operations.answered} requests answered, ${operations.gaveUp} abandoned`],
    ["hash", hash],
  ]
  return facts.map(([name, what]) => `${dim(name.padEnd(14))}${wrap(what, 14)}`).join("\n")
}
