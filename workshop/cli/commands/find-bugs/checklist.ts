/** Runs and prints the checklist with which `search` and `simulate` begin for a Raft behind `--program`. */
import type { Schedule } from "../../../../projects/08-testing/contract.ts"
import { print } from "../../../lib/text/output.ts"
import { bold, count, dim, icon, wrap, wrapForTerminal } from "../../../lib/text/style.ts"
import type { TestingWithInvariants } from "../../../raft/invariants/with-invariants.ts"
import { isFailure } from "../../../raft/program/checklist/outcome.ts"
import { runScenario, type ScenarioResult } from "../../../raft/program/checklist/run-scenario.ts"
import { scenarios, type Scenario } from "../../../raft/program/checklist/scenarios.ts"
import { saveSchedule } from "../../../raft/scenes/saved-scenes.ts"
import type { ChosenRaft } from "../../../raft/under-test/choose.ts"
import { kindOf } from "../../../raft/under-test/findings.ts"
import type { ToolChoice } from "../../../raft/under-test/with-raft.ts"
import { labelled } from "../../report/failure.ts"
import { printFound } from "./verdict.ts"

interface ChecklistOptions extends Omit<ToolChoice, "servers"> {
  /** Without it, each scenario has the size that suits it. */
  readonly servers: number | undefined
  readonly keepGoing?: boolean
}

/**
 * Runs the scenarios up to the first that fails, or all of them with `--keep-going`. It does nothing for a Raft of the
 * course's design, which has its suites.
 * @returns whether none has failed
 */
export function runChecklist(chosen: ChosenRaft, testing: TestingWithInvariants, options: ChecklistOptions): boolean {
  const { program, raft } = chosen
  if (!program) return true

  const { milestone = Infinity, servers, keepGoing } = options
  const setup = { testing, raft, servers, assumptions: program.assumptions, occurred: program.occurred }
  const due = scenarios.filter((scenario) => scenario.milestone.n <= milestone)
  const printing = { chosen, testing, options, shownKinds: new Set<string>() }

  let passes = true
  for (const scenario of due) {
    const result = runScenario(scenario, setup)
    chosen.confirmResult()

    printResult(scenario, result, printing)
    if (!isFailure(result.outcome)) continue
    if (!keepGoing) return false
    passes = false
  }

  print("")
  return passes
}

interface Printing {
  readonly chosen: ChosenRaft
  readonly testing: TestingWithInvariants
  readonly options: ChecklistOptions
  /** The kinds of violation whose traces have been printed. One shallow bug can fail every scenario. */
  readonly shownKinds: Set<string>
}

function printResult({ id, title }: Scenario, result: ScenarioResult, printing: Printing): void {
  const { outcome, schedule, summary } = result
  const { chosen, testing, shownKinds } = printing
  const options = { ...printing.options, servers: schedule.servers }

  switch (outcome.kind) {
    case "passed":
      print(`${icon.pass} ${title}`)
      return

    case "not reached":
      print(`${icon.todo} ${title}\n  ${dim(wrap(`Not reached: ${outcome.why}.`, 2))}`)
      return

    case "unsafe":
      if (shownKinds.has(kindOf(outcome.violation))) {
        print(`${icon.fail} ${title}\n  ${dim(wrap(`${outcome.violation.property}: violated as above.`, 2))}`)
        return
      }

      shownKinds.add(kindOf(outcome.violation))
      print(`${icon.fail} ${bold(title)}\n`)
      printFound(chosen, testing, { schedule, violation: outcome.violation }, options, { name: id })
      return

    case "not live": {
      const { expected, got } = outcome
      print(`${icon.fail} ${bold(title)}\n`)
      if (summary.length > 0) labelled("scenario", summary.join("\n")).forEach(print)
      labelled("expected", expected).forEach(print)
      labelled("got", got).forEach(print)
      print("")
      print(wrapForTerminal(formatLastActions(printing, schedule)))

      const note = `${expected} When this run was recorded, that did not happen. ${got}`
      saveSchedule(testing, chosen.raft, schedule, options, { name: id, title, note }).forEach(print)
      return
    }
  }
}

const shownActions = 6

/** The end of a schedule's trace, with the table of the logs. The lab has the rest. */
function formatLastActions({ chosen, testing }: Printing, schedule: Schedule): string {
  const lines = testing.explain(chosen.raft, schedule, []).split("\n")
  const first = Math.max(1, schedule.actions.length - shownActions + 1)
  const start = lines.findIndex((line) => line.trimStart().startsWith(`${first}. `))

  const heading = `The run has been cut to ${count(schedule.actions.length, "action")}, of which these are the last:`
  return [dim(heading), "", ...lines.slice(start)].join("\n")
}
