/** Runs and prints the checklist with which `search` and `simulate` begin for a Raft behind `--program`. */
import { print } from "../../../lib/text/output.ts"
import { bold, count, dim, icon, wrap, wrapForTerminal } from "../../../lib/text/style.ts"
import type { TestingWithInvariants } from "../../../raft/invariants/with-invariants.ts"
import { isFailure, type NotLive } from "../../../raft/program/checklist/outcome.ts"
import { describeRound } from "../../../raft/program/checklist/rounds.ts"
import { runScenario, type ScenarioResult } from "../../../raft/program/checklist/run-scenario.ts"
import { scenarios, type Scenario } from "../../../raft/program/checklist/scenarios.ts"
import { saveSchedule } from "../../../raft/scenes/saved-scenes.ts"
import type { Note } from "../../../raft/scenes/scene.ts"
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
      print(wrapForTerminal(formatRounds(printing, result)))

      const notes = notesFor(result, outcome)
      saveSchedule(testing, chosen.raft, schedule, options, { name: id, title, notes }).forEach(print)
      return
    }
  }
}

/** The most actions that are printed of one round, since a leader may answer every reply with another request. */
const maxActionsPerRound = 9

/** The trace of each round, without its lost messages, and then the table of the logs. The lab has the rest. */
function formatRounds({ chosen, testing }: Printing, { schedule, rounds }: ScenarioResult): string {
  const lines = testing.explain(chosen.raft, schedule, []).split("\n")
  const lineOf = (position: number): number => lines.findIndex((line) => line.trimStart().startsWith(`${position}. `))

  const paragraphs = rounds.flatMap((round) => {
    const positions = Array.from({ length: round.last - round.first + 1 }, (_, i) => round.first + i)
    const shown = positions.filter((position) => schedule.actions[position - 1]?.type !== "drop")
    if (shown.length === 0) return []

    const trace = shown.slice(0, maxActionsPerRound).map((position) => lines[lineOf(position)])
    if (shown.length > maxActionsPerRound) trace.push("…")
    return ["", bold(`${describeRound(round)}:`), ...trace]
  })

  const heading = `The run has been cut to ${count(schedule.actions.length, "action")}. Lost messages are left out here.`
  const table = lines.slice(lineOf(schedule.actions.length) + 1)
  return [dim(heading), ...paragraphs, ...table].join("\n")
}

/** Points out the rounds in the lab, and says at the last step what should have happened. */
function notesFor({ schedule, rounds }: ScenarioResult, { expected, got }: NotLive): readonly Note[] {
  const end = schedule.actions.length
  const starts = rounds.filter(({ cause, first }) => cause !== null && first < end)

  return [
    ...starts.map((round) => ({ at: round.first, text: `${describeRound(round)} is in step ${round.first}.` })),
    { at: end, text: `${expected} When this run was recorded, that did not happen. ${got}`, failure: got },
  ]
}
