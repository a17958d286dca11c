import type {
  Bounds,
  Found,
  Project as Testing,
  Searched,
  SearchOptions,
  Violation,
} from "../../../projects/08-testing/contract.ts"
import { isDeterministic } from "../../raft/scenes/saved-scenes.ts"
import type { Chosen } from "../../raft/choose/choose.ts"
import { focusOn, kindOf } from "../../raft/choose/findings.ts"
import { linkTesting, type TestingWithLaws } from "../../raft/link/link.ts"
import { refuseUnwritten, withRaft, type ToolChoice } from "../../raft/choose/with-raft.ts"
import { parseStage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import type { CodeSource } from "../../run/code-source.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import { bold, count, cyan, dim, wrapForTerminal, green, mark, red, wrap } from "../../lib/text/style.ts"
import { effortFor, printBrokenLaw, printCoverage, printStoppedEarly, printWarning, type Effort } from "./effort.ts"
import { printStory } from "./story.ts"

export interface RandomOptions extends ToolChoice {
  readonly seed: number
  readonly schedules: number | undefined
  readonly keepGoing?: boolean
}

export interface ExhaustOptions extends ToolChoice, Bounds {
  readonly rounds?: boolean
}

const link = (source: CodeSource, { program }: Chosen) => linkTesting(source, program?.laws)

/** `workshop search`: looks for a violation using random schedules and explains the shortest counterexample. True if none is found. */
export async function search(options: RandomOptions): Promise<boolean> {
  const { servers, seed, schedules } = options
  return withRaft(`Search · ${servers} servers`, parseStage("8"), options, link, (chosen, testing) => {
    if (options.keepGoing) return keepGoing(options, chosen, testing)
    const command = (more: string): string => formatCommand(options, chosen, more)
    const [line, effort, started] = [progressLine(), effortFor(options, schedules, 20_000), performance.now()]
    let current = seed
    let lawSeed = seed
    let [tried, summary] = [0, ""]
    const { found, never } = testing.storyFirst(
      chosen.raft,
      (raft, { properties }) => {
        if (properties === testing.laws)
          return testing.search({ raft, servers, seed: lawSeed, schedules: 1, properties })
        const onProgress: SearchOptions["onProgress"] = (progress) => {
          current = seed + progress.schedules
          line.show(() => `… ${formatProgress(progress, performance.now() - started)}`)
        }
        const result = searchWithin(effort, testing, {
          raft,
          servers,
          seed,
          properties: testing.properties,
          onProgress,
        })
        ;[tried, summary] = [result.schedules, formatProgress(result, performance.now() - started)]
        return result
      },
      (violation) => {
        line.clear()
        if (chosen.program) effort.windDown()
        printBrokenLaw(violation, (lawSeed = current), chosen.program)
        print(`  ${dim("The search goes on, to see whether that does harm…")}`)
      },
    )
    line.clear()
    chosen.program?.verify()
    if (!found) {
      const isTested = printNoViolation(`${summary}: no violation.`, never, chosen.advice)
      if (isTested) printCoverage(chosen.program)
      if (tried < effort.most) printStoppedEarly(command(`--seed ${seed + tried} --schedules ${effort.most - tried}`))
      return isTested
    }
    refuseUnwritten(found.violation)
    const isLaw = testing.laws.some(({ name }) => name === found.violation.property)
    const where = isLaw
      ? `the broken rule with seed ${found.seed}, but no harm from it in ${summary}`
      : `in ${summary}, with seed ${found.seed}`
    print(wrapForTerminal(`${bold(red("Found"))} ${where}.`))
    printFound(chosen, testing, found, options)
    print(`${dim("To reproduce:")} ${cyan(command(`--seed ${found.seed}${isLaw ? " --schedules 1" : ""}`))}`)
    return false
  })
}

const formatCommand = ({ servers }: RandomOptions, { again }: Chosen, more: string): string =>
  `npx workshop search --servers ${servers} ${more}${again}`

/** `search --keep-going`: tells a story for each kind of violation, and lists them. True if there is none. */
function keepGoing(options: RandomOptions, chosen: Chosen, testing: TestingWithLaws): boolean {
  const { servers, seed } = options
  const [line, effort, started] = [progressLine(), effortFor(options, options.schedules, 20_000), performance.now()]
  const findings = new Map<string, Violation>()
  const { raft, properties } = focusOn((kind) => !findings.has(kind), testing, chosen.raft)
  let [schedules, actions] = [0, 0]
  let never: readonly string[] = []
  const summary = (): string => formatProgress({ schedules, actions }, performance.now() - started)
  const onProgress: SearchOptions["onProgress"] = (now) =>
    line.show(() => `… ${count(schedules + now.schedules, "schedule")}, ${count(findings.size, "finding")}`)
  for (let isNew = false; isNew || (schedules < effort.most && !effort.isOver());) {
    const left = { ...effort, most: effort.most - schedules }
    const part = searchWithin(left, testing, { raft, servers, seed: seed + schedules, properties, onProgress })
    line.clear()
    const { found } = part
    isNew = found !== null && !findings.has(kindOf(found.violation))
    schedules += part.schedules - Number(isNew) // that schedule is tried again, and now gets further
    ;[actions, never] = [actions + part.actions, part.never]
    if (!found || !isNew) continue
    chosen.program?.verify()
    refuseUnwritten(found.violation)
    const kind = kindOf(found.violation)
    const focus = focusOn((each) => each === kind, testing, chosen.raft)
    const namesakes = [...findings.values()].filter(({ property }) => property === found.violation.property).length
    print(`${bold(red(`Finding ${findings.size + 1}`))}, with seed ${found.seed}.`)
    findings.set(kind, printFound({ ...chosen, raft: focus.raft }, focus.testing, found, options, namesakes))
    print("")
  }
  chosen.program?.verify()
  const command = (first: number, many: number): string =>
    formatCommand(options, chosen, `--seed ${first} --schedules ${many} --keep-going`)
  const isFine = findings.size === 0 && printNoViolation(`${summary()}: no violation.`, never, chosen.advice)
  if (isFine) printCoverage(chosen.program)
  if (findings.size > 0) printFindings([...findings.values()], summary(), command(seed, schedules), chosen)
  if (schedules < effort.most) printStoppedEarly(command(seed + schedules, effort.most - schedules))
  return isFine
}

function printFindings(findings: readonly Violation[], summary: string, again: string, { program }: Chosen): void {
  print(wrapForTerminal(`${bold(red(count(findings.length, "finding")))} in ${summary}:`))
  findings.forEach(({ property, what }, i) => print(`${i + 1}. ${wrap(`${property}: ${what}`, 3)}`))
  if (findings.length > 1) print(dim("One bug can cause several findings. Start with the first."))
  program?.coverage().warnings.forEach(printWarning)
  print(`${dim("To reproduce:")} ${cyan(again)}`)
}

/** Searches in portions of about 200 ms, since a search cannot be told to stop. The result does not depend on their sizes. */
function searchWithin(effort: Effort, testing: Testing, options: SearchOptions): Searched {
  const started = performance.now()
  let sum: Searched | undefined
  do {
    const { schedules: done = 0, actions = 0, never } = sum ?? {}
    const portion = Math.max(1, Math.floor((200 * done) / (performance.now() - started + 1)))
    const part = testing.search({
      ...options,
      seed: options.seed + done,
      schedules: Math.min(portion, effort.most - done),
      onProgress: (now) => options.onProgress?.({ schedules: done + now.schedules, actions: actions + now.actions }),
    })
    const stillNever = part.never.filter((name) => never?.includes(name) ?? true)
    sum = { ...part, schedules: done + Math.max(1, part.schedules), actions: actions + part.actions, never: stillNever }
  } while (!sum.found && sum.schedules < effort.most && !effort.isOver())
  return sum
}

/** `workshop exhaust`: tries every schedule within the bounds. True if no property is violated. */
export async function exhaust(options: ExhaustOptions): Promise<boolean> {
  const heading = `Exhaustive search · ${options.servers} servers`
  return withRaft(heading, parseStage("8"), options, link, (chosen, testing) => {
    const { raft, advice } = chosen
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
    printFound(chosen, testing, result.found, options)
    return false
  })
}

/** @param namesakes  see `printStory`  @returns the violation as the story has it */
function printFound(
  chosen: Chosen,
  testing: Testing,
  found: Omit<Found, "seed">,
  options: ToolChoice,
  namesakes = 0,
): Violation {
  const { raft, program } = chosen
  const { property, what } = found.violation
  if (!isDeterministic(testing, raft, found.schedule)) {
    if (program)
      throw new UsageError(
        `the adapter is at fault, not the Raft: it is not deterministic. This happened only once: ${what}`,
      )
    print(`\n${bold(`${property}:`)} ${what}\n`)
    const why = "`step` does not always return the same result for the same input. It must depend only on its input."
    print(wrap(`Replaying the same actions causes no violation: ${why}`, 0))
    return found.violation
  }
  return printStory(testing, chosen, found.schedule, options, namesakes) ?? found.violation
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
    printWarning(`These cases never occurred, so they were not tested: ${never.join("; ")}.`)
  }
  if (advice !== undefined) printWarning(advice)
  return isTested
}

function formatProgress({ schedules, actions }: { schedules: number; actions: number }, ms: number): string {
  const rate = ms < 50 ? "" : `, ${Math.round((actions / ms) * 1000).toLocaleString("en-US")} per second`
  return `${count(schedules, "schedule")} (${count(actions, "action")}, ${(ms / 1000).toFixed(1)} s${rate})`
}
