import { writeFileSync } from "node:fs"
import type { Property, Raft } from "../../projects/08-testing/contract.ts"
import type { Project as Simulation, Simulated, TraceEvent } from "../../projects/09-simulation/contract.ts"
import { checkLinearizable } from "../raft/linearizability/index.ts"
import { linkSimulation, linkTesting } from "../raft/link/link.ts"
import { reference } from "../run/code-source.ts"
import { refuseUnwritten, withRaft, type ToolChoice } from "../raft/link/with-raft.ts"
import { faultRates, faultsOf, maxElections, whyNotLive, type FaultRates } from "../raft/simulation/plan.ts"
import { legend, formatTimeline } from "../raft/simulation/simulation-timeline.ts"
import { requireWritable } from "../lib/files.ts"
import { parseStage } from "../lib/stages.ts"
import { print, progressLine } from "../lib/text/output.ts"
import { searchForScene } from "./counterexample.ts"
import { bold, columns, cyan, dim, wrapForTerminal, green, mark, red, wrap, yellow } from "../lib/text/style.ts"

export interface SimulateOptions extends ToolChoice {
  readonly seed: number
  readonly seconds: number
  readonly faults: keyof typeof faultRates
  readonly trace: string | undefined
  readonly untilFailure?: boolean
  readonly seeds: number
}

interface Verdict {
  readonly simulated: Simulated
  /** One problem per line; empty if there are none. */
  readonly wrong: readonly string[]
}

/** `workshop simulate`: runs one simulation, or several until one fails. True if none fails. */
export async function simulate(options: SimulateOptions): Promise<boolean> {
  const { seed, servers, seconds, seeds, faults, trace } = options
  const duration = 1000 * seconds
  const rates = faultRates[faults]
  if (trace !== undefined) requireWritable("--trace", trace)
  const heading = `Simulation · ${servers} servers · ${seconds} s · faults: ${faults}`
  return withRaft(heading, parseStage("9"), options, linkSimulation, async (chosen, simulation) => {
    const testing = await linkTesting(reference)
    const started = performance.now()
    const isLive = whyNotLive(rates, duration) === null
    const { found, run } = testing.storyFirst(chosen.raft, (raft, wanted) => {
      const run = runner(simulation, raft, servers, duration, rates, wanted)
      if (options.untilFailure) return { found: findFailingSeed(run, seed, seeds, isLive), run }
      return { found: run(seed).wrong.length > 0 ? seed : null, run }
    })
    if (found === null && options.untilFailure) {
      print(`${mark.pass} ${formatEffort(seeds, started)}: no failures.`)
      return true
    }
    const again = `npx workshop simulate --servers ${servers} --seconds ${seconds} --faults ${faults}${chosen.again}`
    const shown = show(run, found ?? seed, trace, again, whyNotLive(rates, duration))
    const scene = shown.simulated.violation ? searchForScene(testing, chosen.raft, options) : []
    if (scene.length > 0) print("A search also finds a violation.")
    scene.forEach(print)
    return shown.wrong.length === 0
  })
}

type Run = (seed: number, onTrace?: (line: string) => unknown) => Verdict

function runner(
  simulation: Simulation,
  raft: Raft,
  servers: number,
  duration: number,
  rates: FaultRates,
  wanted: { readonly properties?: readonly Property[] },
): Run {
  return (seed, onTrace) => {
    const simulated = simulation.simulate({
      seed,
      servers,
      duration,
      node: raft,
      network: rates.network,
      faults: faultsOf(simulation, rates, duration, servers, seed),
      ...(whyNotLive(rates, duration) !== null && { recovery: duration }),
      ...(onTrace && { onTrace }),
      ...wanted,
    })
    const elections = simulated.statistics.elections.length
    const wrong = problemsOf(simulated)
    if (wrong.length === 0 && elections > maxElections(rates, duration))
      wrong.push(`${elections} elections: the leader changes more often than the faults can explain.`)
    return { simulated, wrong }
  }
}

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

/**
 * Returns the first seed that fails, or `null`. If faults are permanent (not `isLive`), even a correct Raft may never reply to
 * some clients.
 */
function findFailingSeed(run: Run, seed: number, seeds: number, isLive: boolean): number | null {
  const line = progressLine()
  const started = performance.now()
  let answered = 0
  for (let tried = 0; tried < seeds; tried++) {
    line.show(() => `… ${formatEffort(tried, started)}, no failures`)
    const { simulated, wrong } = run(seed + tried)
    answered += simulated.statistics.operations.answered
    const isIdle = simulated.violation === null && simulated.statistics.operations.answered === 0
    if (wrong.length > 0 && !(isIdle && !isLive)) {
      line.clear()
      print(`${red(bold("Found"))} with seed ${seed + tried}, after ${formatEffort(tried + 1, started)}.\n`)
      return seed + tried
    }
  }
  line.clear()
  return answered === 0 ? seed : null // report a failure if no client ever received a reply
}

function formatEffort(tried: number, started: number): string {
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  return `${tried} simulation${tried === 1 ? "" : "s"} in ${seconds} s`
}

function show(run: Run, seed: number, trace: string | undefined, again: string, notLive: string | null): Verdict {
  const lines: string[] = []
  const { simulated, wrong } = run(seed, (line) => lines.push(line))
  if (trace !== undefined) writeFileSync(trace, lines.map((line) => `${line}\n`).join(""))
  const events = lines.map((line) => JSON.parse(line) as TraceEvent)
  print(dim(wrap(legend, 0)))
  print(wrapForTerminal(formatTimeline(events, (width) => process.stdout.isTTY && width > columns())) + "\n")
  print(formatStatistics(simulated))
  if (trace !== undefined) print(`${dim("trace".padEnd(14))}${trace}: the hash is the SHA-256 of this file`)
  const well =
    notLive === null ? "Safe, live and linearizable." : `Safe and linearizable. Liveness was not checked: ${notLive}.`
  if (wrong.length === 0) print(`\n${mark.pass} ${green(well)}`)
  else print("\n" + wrong.map((text, i) => (i === 0 ? `${mark.fail} ${red(text)}` : `  ${wrap(text, 2)}`)).join("\n"))
  print(`${dim("To reproduce:")} ${cyan(`${again} --seed ${seed}`)}`)
  if (simulated.history.length === 0) print(`${yellow("!")} No client sent a request: is the simulation too short?`)
  return { simulated, wrong }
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
