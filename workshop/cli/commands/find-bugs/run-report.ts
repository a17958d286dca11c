/** How `simulate` prints one run: its timeline, its statistics and its verdict. */
import { writeFile } from "#host/files"
import type { Statistics } from "../../../../projects/09-simulation/contract.ts"
import { formatHunt, huntLegend } from "../../../raft/simulation/hunt/hunt-timeline.ts"
import { formatTimeline } from "../../../raft/simulation/simulation-timeline.ts"
import { legend } from "../../../raft/simulation/table.ts"
import { parseEvent, type SimulationVerdict } from "../../../raft/simulation/runs.ts"
import { print } from "../../../lib/text/output.ts"
import { count, dim, green, icon, red, wrap, wrapForTerminal } from "../../../lib/text/style.ts"
import type { ChosenRaft } from "../../../raft/under-test/choose.ts"
import { isStuck, type Tested } from "../../../raft/under-test/enough-tested.ts"
import { printWarning } from "./effort.ts"
import { printNoViolation } from "./verdict.ts"

const timelineRows = 30
const maxListedElections = 8
const labelWidth = 14

export const notJudged =
  "That may be a bug, or the simulator's timers may not suit this Raft, so it does not count as a failure."

export function printRun(verdict: SimulationVerdict, trace: string | undefined): void {
  const { result, hunted } = verdict
  const { lines, hash } = verdict.trace()
  if (trace !== undefined) writeFile(trace, lines.map((line) => `${line}\n`).join(""))

  print(dim(wrap(hunted ? huntLegend : legend, 0)))
  const timeline = hunted ? formatHunt(hunted, timelineRows) : formatTimeline(lines.map(parseEvent))
  print(wrapForTerminal(timeline) + "\n")

  print(formatStatistics(result.statistics, hash))
  if (trace !== undefined) print(`${dim("trace".padEnd(labelWidth))}${trace}: the hash is the SHA-256 of this file`)
}

/** @returns whether the run is a pass */
export function printVerdict(verdict: SimulationVerdict, tested: Tested, chosen: ChosenRaft): boolean {
  const { problems, slow, result } = verdict
  const [failure, ...details] = problems
  print("")

  if (failure !== undefined) {
    print(`${icon.fail} ${red(failure)}`)
    for (const detail of details) print(`  ${wrap(detail, 2)}`)
    if (slow !== null) printWarning(slow)
    return false
  }

  const text = isStuck(tested) ? "This run had no violation." : green(describePass(verdict))
  const whyStuck = result.history.length === 0 ? "No client sent a request: is the simulation too short?" : undefined
  const passes = printNoViolation(text, tested, chosen, whyStuck)
  if (slow !== null) printWarning(`${slow} ${notJudged}`)
  return passes
}

function describePass({ slow, notLive }: SimulationVerdict): string {
  if (slow !== null) return "Safe and linearizable."
  if (notLive !== null) return `Safe and linearizable. Liveness was not checked: ${notLive}.`
  return "Safe, live and linearizable."
}

function formatStatistics(statistics: Statistics, hash: string): string {
  const { steps, messages, elections, unavailable, commits, messagesPerCommit, operations } = statistics
  const ms = (time: number) => `${time.toFixed(0)} ms`
  const ellipsis = elections.length > maxListedElections ? ", …" : ""
  const listed = elections.slice(0, maxListedElections).map(ms).join(", ") + ellipsis

  const facts: readonly (readonly [string, string])[] = [
    ["steps", `${steps}; ${messages.sent} messages sent, ${messages.lost} lost`],
    ["leader found", elections.length === 0 ? "never" : `${count(elections.length, "time")}, after ${listed}`],
    ["unavailable", `${ms(unavailable)} without a leader`],
    ["commits", messagesPerCommit === null ? "0" : `${commits}, ${messagesPerCommit.toFixed(1)} messages per commit`],
    ["clients", `${count(operations.answered, "request")} answered, ${operations.gaveUp} abandoned`],
    ["hash", hash],
  ]
  return facts.map(([name, what]) => dim(name.padEnd(labelWidth)) + wrap(what, labelWidth)).join("\n")
}
