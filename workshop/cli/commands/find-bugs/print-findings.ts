/** Runs one of the random searches of `workshop search`, and prints the counterexamples that it finds. */
import type { Found, Raft, Searched, Violation } from "../../../../projects/08-testing/contract.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count, cyan, dim, red, wrap, wrapForTerminal } from "../../../lib/text/style.ts"
import type { TestingWithInvariants } from "../../../raft/invariants/with-invariants.ts"
import { withClusterForSeed, type ChosenRaft } from "../../../raft/under-test/choose.ts"
import { focusOn, kindOf, rankOf } from "../../../raft/under-test/findings.ts"
import type { ToolChoice } from "../../../raft/under-test/with-raft.ts"
import { printBrokenInvariant, printWarning, type ViolationListener } from "./effort.ts"
import { formatSummary, type RandomSearch } from "./random-search.ts"
import { printFound } from "./verdict.ts"

export interface SearchOptions extends Omit<ToolChoice, "servers">, ViolationListener {
  readonly servers: number | undefined
  readonly seed: number | undefined
  readonly schedules: number | undefined
  readonly keepGoing?: boolean
}

/** What all the random searches of one command share. */
export interface SearchSetup {
  readonly options: SearchOptions
  readonly chosen: ChosenRaft
  readonly testing: TestingWithInvariants
}

export function formatSearchCommand(
  { servers, seed, schedules, keepGoing }: Pick<SearchOptions, "servers" | "seed" | "schedules" | "keepGoing">,
  repeatOptions: string,
): string {
  let command = "npx workshop search"
  if (servers !== undefined) command += ` --servers ${servers}`
  if (seed !== undefined) command += ` --seed ${seed}`
  if (schedules !== undefined) command += ` --schedules ${schedules}`
  if (keepGoing) command += " --keep-going"
  return command + repeatOptions
}

/** @returns whether the search has found anything */
export const printFindings = (search: RandomSearch, setup: SearchSetup): boolean =>
  setup.options.keepGoing ? printAll(search, setup) : printFirst(search, setup)

/**
 * Prints a counterexample for the first violation. A safety violation is more convincing than a broken invariant, and
 * usually follows one within moments. So the invariant's counterexample is printed only if none does.
 */
function printFirst(search: RandomSearch, setup: SearchSetup): boolean {
  const { chosen, testing } = setup
  let worst: Pick<Found, "violation" | "seed"> | undefined

  function onBrokenInvariant(violation: Violation): void {
    search.line.clear()
    printBrokenInvariant(violation, search.currentSeed, chosen.program)

    if (!worst) search.pauseSoon()
    const isWorst = !worst || rankOf(violation, testing) < rankOf(worst.violation, testing)
    if (isWorst) worst = { violation, seed: search.currentSeed }
  }

  function findAndPrint(raft: Raft): Found | null {
    const [found = null] = search.findings(testing, { raft, properties: testing.properties }, chosen.allowsEdgeCases)
    const summary = formatSummary([search])
    chosen.confirmResult()

    if (found) printCounterexample(found, `in ${summary}, with seed ${found.seed}`, setup)
    return found
  }

  function searchFor(raft: Raft): Pick<Searched, "found"> {
    const found = findAndPrint(raft)
    if (found || !worst) return { found }

    const broken = printInvariant(worst, search, setup)
    if (search.hasEffortLeft) {
      print(`\n${dim("The search goes on, to see whether that leads to a safety violation…")}`)
      if (!findAndPrint(raft)) print(wrapForTerminal(`It has led to none in ${formatSummary([search])}.`))
    }
    return { found: broken }
  }

  return testing.searchSafetyThenInvariants(chosen.raft, searchFor, onBrokenInvariant).found !== null
}

/** Repeats the schedule that has broken an invariant, and prints its counterexample. */
function printInvariant(
  { violation, seed }: Pick<Found, "violation" | "seed">,
  search: RandomSearch,
  setup: SearchSetup,
): Found | null {
  const { chosen, testing } = setup
  const { servers } = search
  const properties = testing.invariants.filter(({ name }) => name === violation.property)
  const { raft } = withClusterForSeed(chosen, servers, seed)

  const { found } = testing.search({ raft, servers, seed, schedules: 1, properties })
  const where = `the violated invariant with seed ${seed}, but no safety violation in ${formatSummary([search])}`
  chosen.confirmResult()

  if (found) printCounterexample(found, where, setup)
  return found
}

function printCounterexample(found: Found, where: string, { options, chosen, testing }: SearchSetup): void {
  const { seed } = found
  const { servers } = found.schedule
  print(wrapForTerminal(`${bold(red("Found"))} ${where}.`))

  // Check only the invariant that was found. The schedule may violate a less important one first, and the trace would
  // then be about that one.
  const isInvariant = testing.invariants.some(({ name }) => name === found.violation.property)
  const focus = isInvariant ? focusOn((kind) => kind === found.violation.property, testing, chosen.raft) : undefined
  const subject = withClusterForSeed({ ...chosen, raft: focus?.raft ?? chosen.raft }, servers, seed)
  const { property, what } = printFound(subject, focus?.testing ?? testing, found, { ...options, servers })
  options.onViolation?.(`Your Raft violates “${property}”: ${what}.`)
  chosen.program?.coverage().warnings.forEach(printWarning)

  const again = formatSearchCommand({ servers, seed, schedules: isInvariant ? 1 : undefined }, chosen.repeatOptions)
  print(`${dim("To reproduce:")} ${cyan(again)}`)
  if (chosen.program) print(dim("There may be other findings. To see them all, search with --keep-going."))
}

/** `search --keep-going`: prints a counterexample for each kind of violation, the worst first, and lists them. */
function printAll(search: RandomSearch, { options, chosen, testing }: SearchSetup): boolean {
  const { raft, properties } = focusOn((kind) => !search.kinds.has(kind), testing, chosen.raft)
  const { servers, seed } = search

  const findings: Found[] = []
  for (const found of search.findings(testing, { raft, properties }, chosen.allowsEdgeCases)) {
    chosen.confirmResult() // only the latest failure can be confirmed
    findings.push(found)
  }
  const summary = formatSummary([search])
  chosen.confirmResult()

  const worstFirst = findings.toSorted((a, b) => rankOf(a.violation, testing) - rankOf(b.violation, testing))
  const reported: Violation[] = []
  for (const found of worstFirst) {
    const focus = focusOn((kind) => kind === kindOf(found.violation), testing, chosen.raft)
    const earlierCount = reported.filter(({ property }) => property === found.violation.property).length
    const subject = withClusterForSeed({ ...chosen, raft: focus.raft }, servers, found.seed)

    print(bold(red(`Finding ${reported.length + 1}`)) + `, with seed ${found.seed}.`)
    const violation = printFound(subject, focus.testing, found, { ...options, servers }, { earlierCount })
    reported.push(violation)
    print("")
  }
  if (reported.length === 0) return false

  print(wrapForTerminal(`${bold(red(count(reported.length, "finding")))} in ${summary}:`))
  for (const [i, { property, what }] of reported.entries()) print(`${i + 1}. ` + wrap(`${property}: ${what}`, 3))
  if (reported.length > 1) print(dim("The worst is first. One bug can cause several findings."))
  chosen.program?.coverage().warnings.forEach(printWarning)

  const again = { servers, seed, schedules: search.schedules, keepGoing: true }
  print(`${dim("To reproduce:")} ${cyan(formatSearchCommand(again, chosen.repeatOptions))}`)
  return true
}
