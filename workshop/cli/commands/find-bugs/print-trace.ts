/**
 * Shrinks a failing schedule and prints it as a trace, action by action, for `search`, `exhaust`, `simulate` and
 * `hunt`.
 */

import type { Project as Testing, Raft, Schedule, Violation } from "../../../../projects/08-testing/contract.ts"
import type { Hunted } from "../../../../projects/09-simulation/given/hunt.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { count, dim, wrap, wrapForTerminal } from "../../../lib/text/style.ts"
import { scheduleOf } from "../../../raft/simulation/hunt/schedule.ts"
import { inLabNotation, isDeterministic, saveSchedule, type SceneLabels } from "../../../raft/scenes/saved-scenes.ts"
import type { RaftOptions, ChosenRaft } from "../../../raft/under-test/choose.ts"
import { figure3Descriptions } from "../../../raft/invariants/safety-properties.ts"
import { freshReads } from "../../../raft/requests/reads.ts"
import { printWarning } from "./effort.ts"

type Subject = Pick<ChosenRaft, "program" | "edgeCase"> & { readonly raft: Raft }

/**
 * Prints the trace and the command that opens it in the lab.
 * @param schedule   one that always breaks a property
 * @returns the violation as the trace has it
 */
export function printTrace(
  testing: Testing,
  { raft, program, edgeCase }: Subject,
  schedule: Schedule,
  choice: RaftOptions,
  labels?: SceneLabels,
): Violation | null {
  const started = performance.now()
  const smallest = shrinkWithProgress(testing, raft, schedule)
  program?.confirmDeterministic()
  const took = ((performance.now() - started) / 1000).toFixed(2)
  print(`Shrunk from ${count(schedule.actions.length, "action")} to ${smallest.actions.length} in ${took} s.\n`)

  const trace = testing.explain(raft, smallest)
  const { violation } = testing.replay(raft, smallest)
  const property = violation?.property ?? ""
  if (edgeCase !== undefined) printWarning(`${edgeCase} The lab cannot show this cluster.`)
  print(wrapForTerminal(trace))
  print(`${dim(wrap(describeTrace(property, trace), 0))}\n`)

  program?.adviceFor(property, smallest.actions).forEach(printWarning)
  if (edgeCase === undefined) saveSchedule(testing, raft, smallest, choice, labels).forEach(print)
  return violation
}

function shrinkWithProgress(testing: Testing, raft: Raft, schedule: Schedule): Schedule {
  const line = progressLine()
  let replays = 0

  // `shrink` reports no progress, but each of its replays begins by creating the first server.
  const initialNode: Raft["initialNode"] = (id, voters) => {
    if (id === voters[0]) replays++
    line.show(() => `shrinking: ${count(replays, "shorter schedule")} tried`)
    return raft.initialNode(id, voters)
  }

  const shrunk = testing.shrink({ ...raft, initialNode }, schedule)
  const smallest = inLabNotation(testing, raft, shrunk).schedule
  line.clear()
  return smallest
}

/**
 * The most events of a hunt (a simulated run with a nemesis) that are turned into a schedule. A hunt has more only if
 * its messages never end, and shrinking all of them would take minutes.
 */
const maxHappenings = 10_000

/**
 * Turns a hunt into a schedule, which has no clock, and prints its trace.
 * @returns false if the schedule breaks no property, as with most failures to make progress
 */
export function printHuntTrace(
  testing: Testing,
  subject: Subject,
  { happenings }: Hunted,
  choice: RaftOptions,
): boolean {
  const schedule = scheduleOf(testing, subject.raft, happenings.slice(0, maxHappenings))
  if (!isDeterministic(testing, subject.raft, schedule)) return false

  print("")
  printTrace(testing, subject, schedule, choice)
  return true
}

const committedEntry = /\[\d+\]/
const discardedEntryInTable = /\| +·/
const compactedEntryInTable = /\|.*\((-?\d+|\?)\)/

/** Explains a trace's notation, for a reader who has not written project 8. */
function describeTrace(property: string, trace: string): string {
  const meaning = figure3Descriptions.get(property)
  return [
    meaning !== undefined && `${property} is one of Raft's five safety properties: ${meaning.toLowerCase()}.`,
    property === freshReads.name && `${property} means that ${freshReads.description.toLowerCase()}.`,
    "An action is one event of the counterexample; those that were not needed have been left out.",
    "The tables show each log by the terms of its entries.",
    committedEntry.test(trace) && "Brackets mean that the server has committed the entry.",
    discardedEntryInTable.test(trace) && "A dot stands for an entry that a snapshot has replaced.",
    compactedEntryInTable.test(trace) &&
      "Parentheses mean that a snapshot has replaced the entry; it keeps only the last term.",
    trace.includes("(?)") && "A question mark means that the workshop cannot see which term the server has there.",
  ]
    .filter((sentence) => sentence !== false)
    .join(" ")
}
