import type { Bounds, Found, Project as Testing, Raft } from "../../projects/08-testing/contract.ts"
import { isDeterministic, saveSchedule } from "../raft/lab/saved-scenes.ts"
import { linkTesting } from "../raft/link/link.ts"
import { refuseUnwritten, withRaft, type ToolChoice } from "../raft/link/with-raft.ts"
import { parseStage } from "../lib/stages.ts"
import { print, progressLine } from "../lib/text/output.ts"
import { bold, count, cyan, dim, wrapForTerminal, green, mark, red, wrap, yellow } from "../lib/text/style.ts"

export interface RandomOptions extends ToolChoice {
  readonly seed: number
  readonly schedules: number
}

export interface ExhaustOptions extends ToolChoice, Bounds {
  readonly rounds?: boolean
}

/** `workshop search`: looks for a violation using random schedules and explains the shortest counterexample. True if none is found. */
export async function search(options: RandomOptions): Promise<boolean> {
  const { servers, seed, schedules } = options
  const heading = `Search · ${servers} servers`
  return withRaft(heading, parseStage("8"), options, linkTesting, ({ raft, again, advice }, testing) => {
    const line = progressLine()
    const started = performance.now()
    const result = testing.search({
      raft,
      servers,
      seed,
      schedules,
      onProgress: (progress) => {
        line.show(() => `… ${formatProgress(progress, performance.now() - started)}`)
      },
    })
    line.clear()
    const took = performance.now() - started
    if (!result.found) return printNoViolation(`${formatProgress(result, took)}: no violation.`, result.never, advice)
    refuseUnwritten(result.found.violation)
    print(wrapForTerminal(`${bold(red("Found"))} in ${formatProgress(result, took)}, with seed ${result.found.seed}.`))
    printFound(raft, testing, result.found, options)
    const { property } = result.found.violation
    const few = testing.laws.some(({ name }) => name === property) ? " --schedules 1" : "" // laws are checked after all schedules have run
    const command = `npx workshop search --servers ${servers} --seed ${result.found.seed}${few}`
    print(`${dim("To reproduce:")} ${cyan(command + again)}`)
    return false
  })
}

/** `workshop exhaust`: tries every schedule within the bounds. True if no property is violated. */
export async function exhaust(options: ExhaustOptions): Promise<boolean> {
  const heading = `Exhaustive search · ${options.servers} servers`
  return withRaft(heading, parseStage("8"), options, linkTesting, ({ raft, advice }, testing) => {
    const line = progressLine()
    const started = performance.now()
    const result = testing.exhaust({
      raft,
      bounds: options,
      mode: options.rounds ? "rounds" : "messages",
      onProgress: ({ states, depth }) => {
        line.show(() => `… ${count(states, "state")}, depth ${depth}`)
      },
    })
    line.clear()
    const seconds = (performance.now() - started) / 1000
    const what = `${count(result.states, "state")} up to depth ${result.depth}, in ${seconds.toFixed(1)} s`
    if (!result.found) {
      const all = result.complete
        ? "These are all the states within the bounds: no violation"
        : "There are more states, but no violation so far"
      return printNoViolation(`${what}. ${all}.`, result.never, advice)
    }
    refuseUnwritten(result.found.violation)
    print(
      wrapForTerminal(
        `${bold(red("Found"))} after ${what}: no shorter schedule within the bounds leads to a violation.`,
      ),
    )
    printFound(raft, testing, result.found, options)
    return false
  })
}

function printFound(raft: Raft, testing: Testing, found: Omit<Found, "seed">, options: ToolChoice): void {
  const { property, what } = found.violation
  if (!isDeterministic(testing, raft, found.schedule)) {
    print(`\n${bold(`${property}:`)} ${what}\n`)
    const why = "`step` does not always return the same result for the same input. It must depend only on its input."
    print(wrap(`Replaying the same actions causes no violation: ${why}`, 0))
    return
  }
  const started = performance.now()
  const smallest = testing.shrink(raft, found.schedule)
  const took = ((performance.now() - started) / 1000).toFixed(2)
  print(`Shrunk from ${count(found.schedule.actions.length, "action")} to ${smallest.actions.length} in ${took} s.\n`)
  print(wrapForTerminal(testing.explain(raft, smallest)))
  saveSchedule(testing, raft, smallest, options).forEach(print)
}

/** Without a leader nothing is committed, so finding no violation proves nothing. */
const first = "a leader is elected"

function printNoViolation(text: string, never: readonly string[], advice?: string): boolean {
  const isTested = !never.includes(first)
  print(`${isTested ? green("✔") : mark.fail} ${wrap(text, 2)}`)
  if (!isTested) {
    const why =
      "no leader was ever elected. Does any server become a candidate, and do the others reply? Or are the bounds too small for an election?"
    print(`  ${wrap(`${red("But nothing was tested:")} ${why}`, 2)}`)
  } else if (never.length > 0) {
    const what = `These cases never occurred, so they were not tested: ${never.join("; ")}.`
    print(`${yellow("!")} ${wrap(what, 2)}`)
  }
  if (advice !== undefined) print(`${yellow("!")} ${wrap(advice, 2)}`)
  return isTested
}

function formatProgress({ schedules, actions }: { schedules: number; actions: number }, ms: number): string {
  const rate = ms < 50 ? "" : `, ${Math.round((actions / ms) * 1000).toLocaleString("en-US")} per second`
  return `${count(schedules, "schedule")} (${count(actions, "action")}, ${(ms / 1000).toFixed(1)} s${rate})`
}
