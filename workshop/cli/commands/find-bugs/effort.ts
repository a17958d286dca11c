/** What `search` and `simulate` have in common: how long they try, and what they say besides their verdict. */
import type { Violation } from "../../../../projects/08-testing/contract.ts"
import { print } from "../../../lib/text/output.ts"
import { cyan, dim, icon, formatWarning, wrap } from "../../../lib/text/style.ts"
import { isEdgeCaseSeed, edgeCaseSeed } from "../../../raft/wrappers/edge-case-clusters.ts"
import type { RaftOptions, ChosenRaft } from "../../../raft/under-test/choose.ts"
import type { Program } from "../../../raft/program/index.ts"

const defaultTimeLimitMs = 60_000

/** The part of that time which the ordinary tries leave for those in edge-case clusters. */
const edgeCaseReserveMs = 10_000

/** For the editor in the browser, which shows a finding apart from the report. */
export interface ViolationListener {
  readonly onViolation?: (description: string) => void
}

/** How many schedules or runs a command may try. */
export interface Effort {
  readonly maxTries: number
  /** Whether to stop although there are tries left. */
  isOver(): boolean
}

/** A command first makes its ordinary tries, and then a second round in edge-case clusters. */
export interface Round extends Effort {
  /** When the whole command has to end, by `performance.now()`. */
  readonly deadline: number
  /** In the second round: how the first one ended. */
  readonly earlier?: RoundResult
}

interface RoundResult {
  readonly tries: number
  /** The command that makes the remaining tries, if the time ran out. */
  readonly goOn: string | undefined
}

const hasEdgeCaseRound = ({ allowsEdgeCases }: ChosenRaft, seed: number): boolean =>
  allowsEdgeCases && !isEdgeCaseSeed(seed)

/**
 * Decides how many tries to make. If the user has `asked` for a number, exactly that many are made. Otherwise, the
 * command makes the `usual` number, or as many as let it end within a minute.
 */
export function firstRound(
  { bug, subject, seed }: Pick<RaftOptions, "bug" | "subject"> & { readonly seed: number },
  chosen: ChosenRaft,
  { asked, usual }: { readonly asked: number | undefined; readonly usual: number },
): Round {
  // The reference Raft has no time limit, so that the examples in the documents have the same result on a busy machine.
  const isReference = bug !== undefined || subject === "reference"
  const hasTimeLimit = asked === undefined && !isReference

  const deadline = hasTimeLimit ? performance.now() + defaultTimeLimitMs : Infinity
  const reserveMs = hasEdgeCaseRound(chosen, seed) ? edgeCaseReserveMs : 0
  return { maxTries: asked ?? usual, deadline, isOver: () => performance.now() > deadline - reserveMs }
}

export function secondRound({ deadline }: Round, earlier: RoundResult, maxTries: number): Round {
  return { maxTries, deadline, earlier, isOver: () => performance.now() > deadline }
}

/**
 * Announces that more seeds will be tried in edge-case clusters, after a search that found nothing. Such a cluster
 * starts with large terms, long logs, other names or a membership change. These seeds come last because their
 * counterexamples are harder to read.
 * @returns the first of these seeds and their number, or `undefined` if there are none to try
 */
export function announceEdgeCases(chosen: ChosenRaft, seed: number, count: number) {
  if (!hasEdgeCaseRound(chosen, seed) || count < 1) return undefined

  print(dim(wrap("Now in edge-case clusters: large numbers, long logs, other names, changing members…", 0)))
  return { seed: edgeCaseSeed(seed), count: Math.floor(count) }
}

export function printWarning(text: string): void {
  print(formatWarning(text))
}

/**
 * The fewest tries after which finding nothing counts as a pass. It is a low bar: with three servers, about half of the
 * searches for Figure 8 need more than 200 schedules.
 */
export const enoughTries = { schedules: 200, runs: 50 }

export interface TryCount {
  readonly unit: keyof typeof enoughTries
  /** How many were tried. Tries in edge-case clusters, which follow the ordinary ones, are not counted. */
  readonly count: number
}

/** Prints that nothing was found, with a ✔ only if enough was tried. */
export function printNothingFound(text: string, { unit, count }: TryCount): void {
  if (count >= enoughTries[unit]) {
    print(`${icon.pass} ${wrap(text, 2)}`)
    return
  }

  const option = unit === "schedules" ? "--schedules" : "--seeds"
  printWarning(
    `${text} That is too few to mean much: even a well-known bug may need ${enoughTries[unit]} ${unit}. ` +
      `With ${option} ${enoughTries[unit]}, that many are tried, however long it takes.`,
  )
}

export function printStoppedEarly(command: string): void {
  print(`${dim("Stopped early, to take about a minute. To go on:")} ${cyan(command)}`)
}

/** Reports a violated invariant while the search for its consequences goes on. */
export function printBrokenInvariant({ property, what }: Violation, seed: number, program: Program | undefined): void {
  printWarning(`Seed ${seed} violates an invariant. ${property}: ${what}.`)
  program?.adviceFor(property, []).forEach(printWarning)
}

/**
 * After no violation was found in a Raft from `--program`, prints which of its features were tested and which were not.
 */
export function printCoverage(program: Program | undefined): void {
  if (!program) return

  const { tested, untested, warnings } = program.coverage()
  print(`  ${wrap(`Tested: ${tested}.`, 2)}`)
  printWarning("Not tested:")
  for (const feature of untested) print(`  - ${wrap(feature, 4)}`)
  warnings.forEach(printWarning)
}
