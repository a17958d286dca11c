/** What `search` and `simulate` have in common: how long they try, and what they say besides their verdict. */
import type { Violation } from "../../../../projects/08-testing/contract.ts"
import { print } from "../../../lib/text/output.ts"
import { cyan, dim, formatWarning, wrap } from "../../../lib/text/style.ts"
import { isEdgeCaseSeed, edgeCaseSeed } from "../../../raft/wrappers/edge-case-clusters.ts"
import type { RaftOptions, ChosenRaft } from "../../../raft/under-test/choose.ts"
import type { Program } from "../../../raft/program/index.ts"

const timeLimitMs = 60_000

/** The share of that time for the ordinary tries, if others in edge-case clusters follow. */
const ordinaryShareOfTime = 5 / 6

/** For the editor in the browser, which shows a finding apart from the report. */
export interface ViolationListener {
  readonly onViolation?: (description: string) => void
}

/** How many schedules or runs a command may try. */
export interface Effort {
  readonly maxTries: number
  /** Whether the clock counts. If not, the output is the same on every machine. */
  readonly hasTimeLimit: boolean
  /** Whether to stop although there are tries left. */
  isOver(): boolean
}

/**
 * The time that a command has. It makes its ordinary tries first, and then some in edge-case clusters, which start with
 * large terms, long logs, other names or a membership change. Those come last because their counterexamples are harder
 * to read.
 */
export class TimeLimit {
  /** The first seed for edge-case clusters, or `undefined` if there will be none. */
  readonly edgeCaseSeed: number | undefined
  readonly #started = performance.now()
  readonly #limitMs: number

  /** @param asked  the number of tries that the user wants, if any. They are all made, however long that takes */
  constructor(
    { bug, subject, seed }: Pick<RaftOptions, "bug" | "subject"> & { readonly seed: number },
    { allowsEdgeCases }: ChosenRaft,
    asked: number | undefined,
  ) {
    // The reference Raft has no limit, so that the examples in the documents have the same result on a busy machine.
    const isReference = bug !== undefined || subject === "reference"
    this.#limitMs = asked === undefined && !isReference ? timeLimitMs : Infinity
    this.edgeCaseSeed = allowsEdgeCases && !isEdgeCaseSeed(seed) ? edgeCaseSeed(seed) : undefined
  }

  /** @param share  how much of the time for ordinary tries may have passed at the end of these */
  forOrdinaryTries(maxTries: number, share = 1): Effort {
    return this.#effort(maxTries, this.edgeCaseSeed === undefined ? share : share * ordinaryShareOfTime)
  }

  forEdgeCases(maxTries: number): Effort {
    return this.#effort(maxTries, 1)
  }

  #effort(maxTries: number, share: number): Effort {
    const deadline = this.#started + share * this.#limitMs
    return { maxTries, hasTimeLimit: deadline !== Infinity, isOver: () => performance.now() > deadline }
  }
}

export function announceEdgeCases(): void {
  print(dim(wrap("Now in edge-case clusters: large numbers, long logs, other names, changing members…", 0)))
}

export function printWarning(text: string): void {
  print(formatWarning(text))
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
