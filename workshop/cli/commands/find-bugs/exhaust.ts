/** The command `workshop exhaust`, which runs project 8's model checker on a Raft. */
import type { Bounds, Exhausted, Violation } from "../../../../projects/08-testing/contract.ts"
import { testingStage } from "../../../course/stages.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { bold, count, formatList, red, wrapForTerminal } from "../../../lib/text/style.ts"
import { withRaft, type ToolChoice } from "../../../raft/under-test/with-raft.ts"
import type { ChosenRaft } from "../../../raft/under-test/choose.ts"
import { loadTesting } from "../../../raft/loader/loader.ts"
import type { TestingWithInvariants } from "../../../raft/invariants/with-invariants.ts"
import type { CodeSource } from "../../../test-runner/compile/code-source.ts"
import { printWarning } from "./effort.ts"
import { printFound, printNoViolation } from "./verdict.ts"

interface ExhaustOptions extends ToolChoice, Bounds {
  /** Whether to search in project 8's `rounds` mode, rather than one message at a time. */
  readonly rounds?: boolean
}

const loadTool = (source: CodeSource) => loadTesting(source)

/**
 * `workshop exhaust`: the model checker. It tries every schedule within the bounds.
 * @returns false if a property is violated, or if too little was tested
 */
export async function exhaust(options: ExhaustOptions): Promise<boolean> {
  const heading = `Exhaustive search · ${options.servers} servers`
  return withRaft(heading, testingStage, options, loadTool, (chosen, testing) => {
    const started = performance.now()
    const result = runModelChecker(options, chosen, testing)

    const seconds = (performance.now() - started) / 1000
    const explored = `${count(result.states, "state")} up to depth ${result.depth}, in ${seconds.toFixed(1)} s`
    if (!result.found) {
      const reach = options.rounds ? "that whole rounds reach " : ""
      const text = result.complete
        ? `No violation with ${describeBounds(options)}.\nThese are all the states ${reach}within the bounds:\n${explored}.`
        : `No violation so far with ${describeBounds(options)}. There are more states than these ${explored}.`
      const passes = printNoViolation(text, { never: result.never }, chosen, "The bounds may be too small for that.")
      if (chosen.advice !== undefined) printWarning(chosen.advice)
      return passes
    }

    chosen.confirmResult()
    print(
      wrapForTerminal(
        `${bold(red("Found"))} after ${explored}: no shorter schedule within the bounds leads to a violation.`,
      ),
    )
    printFound(chosen, testing, result.found, options)
    return false
  })
}

function describeBounds({ servers, terms, entries, messages, crashes, rounds }: ExhaustOptions): string {
  const inFlight = rounds ? [] : [`${count(messages, "message")} in flight`]
  const limits = [count(terms, "term"), `${entries} ${entries === 1 ? "entry" : "entries"}`, ...inFlight]
  return `${count(servers, "server")} and at most ${formatList([...limits, `${crashes} ${crashes === 1 ? "crash" : "crashes"}`])}`
}

function runModelChecker(options: ExhaustOptions, { raft }: ChosenRaft, testing: TestingWithInvariants): Exhausted {
  const line = progressLine()
  const mode = options.rounds ? "rounds" : "messages"

  function onProgress({ states, depth }: Pick<Exhausted, "states" | "depth">): void {
    line.show(() => `${count(states, "state")}, depth ${depth}`)
  }

  function onBrokenInvariant({ property, what }: Violation): void {
    line.clear()
    printWarning(`A step violates an invariant. ${property}: ${what}.`)
  }

  const result = testing.searchSafetyThenInvariants(
    raft,
    (observedRaft, overrides) => {
      const { properties = testing.properties } = overrides
      return testing.exhaust({ raft: observedRaft, bounds: options, mode, properties, onProgress })
    },
    onBrokenInvariant,
  )
  line.clear()
  return result
}
