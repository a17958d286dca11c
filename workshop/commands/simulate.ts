import { writeFileSync } from "node:fs"
import type { Property, Raft } from "../../projects/08-testing/contract.ts"
import type { Project as Simulation, Simulated, TraceEvent } from "../../projects/09-simulation/contract.ts"
import { checkLinearizable } from "../raft/linearizability/index.ts"
import { linkSimulation, linkTesting } from "../raft/link/link.ts"
import type { Chosen } from "../raft/link/choose.ts"
import { reference, type CodeSource } from "../run/code-source.ts"
import { refuseUnwritten, withRaft, type ToolChoice } from "../raft/link/with-raft.ts"
import { faultRates, faultsOf, maxElections, whyNotLive } from "../raft/simulation/plan.ts"
import { legend, formatTimeline } from "../raft/simulation/simulation-timeline.ts"
import { requireWritable } from "../lib/files.ts"
import { parseStage } from "../lib/stages.ts"
import { print, progressLine } from "../lib/text/output.ts"
import { searchForScene } from "./counterexample.ts"
import { bold, clip, columns, cyan, dim, wrapForTerminal, green, mark, red, wrap } from "../lib/text/style.ts"
import { effortFor, printBrokenLaw, printCoverage, printStoppedEarly, printWarning, type Effort } from "./effort.ts"

export interface SimulateOptions extends ToolChoice {
  readonly seed: number
  readonly seconds: number
  readonly faults: keyof typeof faultRates
  readonly trace: string | undefined
  readonly untilFailure?: boolean
  readonly seeds: number | undefined
}

interface Verdict {
  readonly seed: number
  readonly simulated: Simulated
  readonly trace: readonly string[]
  /** One problem per line; empty if there are none. */
  readonly wrong: readonly string[]
  /** For a program: how it failed to make progress. That is not held against it, since our timers may not suit it. */
  readonly slow: string | null
}

type Run = (seed: number) => Verdict

/** The properties that depend on how fast a Raft is, given the simulator's timers (project 9, rules 47 and 48). */
const aboutProgress = ["Recovery", "Every client is answered", "Messages die down"]

const link = (source: CodeSource, { raft }: Chosen) => linkSimulation(source, raft)

/** `workshop simulate`: runs one simulation, or several until one fails. True if none fails. */
export async function simulate(options: SimulateOptions): Promise<boolean> {
  const { seed, servers, seconds, faults, trace, untilFailure } = options
  if (trace !== undefined) requireWritable("--trace", trace)
  const heading = `Simulation · ${servers} servers · ${seconds} s · faults: ${faults}`
  return withRaft(heading, parseStage("9"), options, link, async (chosen, simulation) => {
    const testing = await linkTesting(reference, chosen.program?.laws)
    const [line, effort, started] = [progressLine(), effortFor(options, options.seeds, 1_000), performance.now()]
    const notLive = whyNotLive(faultRates[faults], 1000 * seconds)
    let current = seed
    let lawSeed = seed
    const onTime = (seed: number, time: () => number): void => {
      current = seed
      line.show(() => `… seed ${seed}: ${(time() / 1000).toFixed(0)} of ${seconds} s simulated`)
    }
    const { found, last, slow } = testing.storyFirst(
      chosen.raft,
      (raft, wanted) => {
        const run = runner(simulation, raft, options, wanted, onTime)
        return untilFailure && wanted.properties !== testing.laws
          ? trySeeds(run, seed, effort, notLive === null)
          : tryOne(run(lawSeed))
      },
      (violation) => {
        line.clear()
        printBrokenLaw(violation, (lawSeed = current), chosen.program)
      },
    )
    line.clear()
    chosen.program?.verify()
    const again = `npx workshop simulate --servers ${servers} --seconds ${seconds} --faults ${faults}${chosen.again}`
    const tried = last.seed - seed + 1
    if (untilFailure && found === null) {
      print(`${mark.pass} ${formatEffort(tried, started)}: no failures.`)
      if (slow.length > 0)
        printWarning(`It stopped making progress with seed ${clip(slow.join(", "), 60)}. ${notJudged}`)
      printCoverage(chosen.program)
      const rest = `--until-failure --seed ${seed + tried} --seeds ${effort.most - tried}`
      if (tried < effort.most) printStoppedEarly(`${again} ${rest}`)
      return true
    }
    if (untilFailure) print(`${red(bold("Found"))} with seed ${last.seed}, after ${formatEffort(tried, started)}.\n`)
    show(last, trace, again, notLive)
    if (found === null) printCoverage(chosen.program)
    if (found === null && chosen.program)
      printWarning("This was a single run. `search` finds many bugs that it misses.")
    const scene = found?.simulated.violation ? searchForScene(testing, chosen.raft, options) : []
    if (scene.length > 0) print("A search also finds a violation, which may have another cause.")
    scene.forEach(print)
    return found === null
  })
}

const notJudged =
  "That may be a bug, or the simulator's timers may not suit this Raft, so it does not count as a failure."

/** @param onTime  is called often, with the simulated time in milliseconds */
function runner(
  simulation: Simulation,
  raft: Raft,
  { servers, seconds, faults, program }: SimulateOptions,
  wanted: { readonly properties?: readonly Property[] },
  onTime: (seed: number, time: () => number) => void,
): Run {
  const [duration, rates] = [1000 * seconds, faultRates[faults]]
  return (seed) => {
    const trace: string[] = []
    const time = (): number => parseEvent(trace.at(-1) ?? "").at
    const simulated = simulation.simulate({
      seed,
      servers,
      duration,
      node: raft,
      network: rates.network,
      faults: faultsOf(simulation, rates, duration, servers, seed),
      ...(whyNotLive(rates, duration) !== null && { recovery: duration }),
      onTrace: (line) => {
        if (trace.push(line) % 16 === 1) onTime(seed, time)
      },
      ...wanted,
    })
    const { violation, statistics } = simulated
    const elections = statistics.elections.length
    const restless =
      elections > maxElections(rates, duration)
        ? `${elections} elections: the leader changes more often than the faults can explain.`
        : null
    if (program === undefined) {
      const wrong = problemsOf(simulated)
      return { seed, simulated, trace, wrong: wrong.length === 0 && restless ? [restless] : wrong, slow: null }
    }
    if (!violation || !aboutProgress.includes(violation.property))
      return { seed, simulated, trace, wrong: problemsOf(simulated), slow: restless }
    const slow = `${violation.property}: at ${(violation.at / 1000).toFixed(3)} s, ${violation.what}.`
    return { seed, simulated, trace, wrong: problemsOf({ ...simulated, violation: null }), slow }
  }
}

const parseEvent = (line: string): TraceEvent => JSON.parse(line) as TraceEvent

function problemsOf({ violation, history, statistics }: Simulated): string[] {
  if (violation) refuseUnwritten(violation)
  const broken = violation
    ? [`${violation.property}: broken at ${(violation.at / 1000).toFixed(3)} s.`, violation.what]
    : []
  const { answered, gaveUp } = statistics.operations
  if (broken.length === 0 && answered === 0 && gaveUp > 0)
    broken.push(`Clients sent ${gaveUp} requests, and none received a reply.`)
  const verdict = checkLinearizable(history)
  if (verdict.linearizable) return broken
  const whether = verdict.linearizable === null ? "may not be" : "is not"
  return [...broken, `The client history ${whether} linearizable for key ${verdict.key}:`, verdict.explanation]
}

interface Tried {
  readonly found: Verdict | null
  readonly last: Verdict
  /** The seeds with which a program stopped making progress. */
  readonly slow: readonly number[]
}

const tryOne = (last: Verdict): Tried => ({ found: last.wrong.length > 0 ? last : null, last, slow: [] })

/** Stops at the first seed that fails. If faults are permanent (not `isLive`), even a correct Raft may never reply to some clients. */
function trySeeds(run: Run, first: number, effort: Effort, isLive: boolean): Tried {
  const slow: number[] = []
  let answered = 0
  for (let seed = first; ; seed++) {
    const last = run(seed)
    const { violation, statistics } = last.simulated
    answered += statistics.operations.answered
    if (last.slow !== null) slow.push(seed)
    const isLast = seed === first + effort.most - 1 || effort.isOver()
    const isIdle = violation === null && statistics.operations.answered === 0
    const isExcused = isIdle && !isLive && !(isLast && answered === 0) // but not if no client ever received a reply
    if (last.wrong.length > 0 && !isExcused) return { found: last, last, slow }
    if (isLast) return { found: null, last, slow }
  }
}

function formatEffort(tried: number, started: number): string {
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  return `${tried} simulation${tried === 1 ? "" : "s"} in ${seconds} s`
}

function show(verdict: Verdict, trace: string | undefined, again: string, notLive: string | null): void {
  const { seed, simulated, wrong, slow, trace: lines } = verdict
  if (trace !== undefined) writeFileSync(trace, lines.map((line) => `${line}\n`).join(""))
  const events = lines.map(parseEvent)
  print(dim(wrap(legend, 0)))
  print(wrapForTerminal(formatTimeline(events, (width) => process.stdout.isTTY && width > columns())) + "\n")
  print(formatStatistics(simulated))
  if (trace !== undefined) print(`${dim("trace".padEnd(14))}${trace}: the hash is the SHA-256 of this file`)
  const live =
    notLive === null ? "Safe, live and linearizable." : `Safe and linearizable. Liveness was not checked: ${notLive}.`
  const well = slow === null ? live : "Safe and linearizable."
  if (wrong.length === 0) print(`\n${mark.pass} ${green(well)}`)
  else print("\n" + wrong.map((text, i) => (i === 0 ? `${mark.fail} ${red(text)}` : `  ${wrap(text, 2)}`)).join("\n"))
  if (slow !== null) printWarning(`${slow} ${notJudged}`)
  print(`${dim("To reproduce:")} ${cyan(`${again} --seed ${seed}`)}`)
  if (simulated.history.length === 0) printWarning("No client sent a request: is the simulation too short?")
}

function formatStatistics({ statistics, hash }: Simulated): string {
  const { steps, messages, elections, unavailable, commits, messagesPerCommit, operations } = statistics
  const ms = (time: number) => `${time.toFixed(0)} ms`
  const listed = elections.slice(0, 8).map(ms).join(", ") + (elections.length > 8 ? ", …" : "")
  const facts: readonly (readonly [string, string])[] = [
    ["steps", `${steps}; ${messages.sent} messages sent, ${messages.lost} lost`],
    ["elections", elections.length === 0 ? "none" : `${elections.length}, taking ${listed}`],
    ["unavailable", `${ms(unavailable)} without a leader`],
    ["commits", `${commits}, ${messagesPerCommit === null ? "no" : messagesPerCommit.toFixed(1)} messages per commit`],
    ["clients", `${operations.answered} requests answered, ${operations.gaveUp} abandoned`],
    ["hash", hash],
  ]
  return facts.map(([name, what]) => `${dim(name.padEnd(14))}${wrap(what, 14)}`).join("\n")
}
