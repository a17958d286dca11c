/** Runs a suite once for `workshop test`, and prints the list of its tests and the summary. */
import { stdout } from "#host/terminal"
import { print, progressLine } from "../../../lib/text/output.ts"
import { dim } from "../../../lib/text/style.ts"
import type { SuiteOutcome } from "../../../test-runner/run/outcome.ts"
import type { SessionListener, TestSelection, TestSession } from "../../../test-runner/test-session.ts"
import { formatGroups } from "../../report/list.ts"
import { formatHeading, formatTestCommand } from "../../report/report.ts"
import { RunRecord } from "../../../test-runner/run-record.ts"
import { firstFailure, formatResults, formatResultsWithNotice, formatRunning } from "../../report/summary.ts"
import { describeInspector } from "./inspect.ts"
import { formatExperiment, Spoilers } from "./spoilers.ts"

const progressIntervalMs = 120

export async function testOnce(
  session: TestSession,
  selection: TestSelection,
  listsTypeErrors: boolean,
): Promise<SuiteOutcome> {
  const spoilers = Spoilers.of(session, selection)
  const record: RunRecord = new RunRecord(session, selection, (test) => spoilers.includesAhead(test, record))
  await runAndList(record)

  const summary = formatDueExperiment(record, spoilers) ?? formatEnding(record, listsTypeErrors)
  print(["", ...summary].join("\n"))

  return record.outcome
}

/** Lists each group as soon as it is complete. A single test's output is printed at once, and in full. */
async function runAndList(record: RunRecord): Promise<void> {
  const progress = progressLine()
  const printAboveProgress = (text: string): void => {
    progress.clear()
    print(text)
  }

  let listed = 0
  const listener: SessionListener = {
    onInspector: (url) => printAboveProgress(`\n${describeInspector(url)}\n`),
    onOutput: (text) => {
      if (record.tests.length === 1) printAboveProgress(quoteOutput(text))
    },
    onTest: () => {
      const groups = formatGroups(record, { from: listed, isBrief: record.selection.only.length === 0 })
      listed += groups.length
      for (const group of groups) printAboveProgress(group)
    },
  }

  print(await formatHeading(record.session))
  // Without a terminal, the list of groups shows the progress.
  const isLive = stdout().isTTY && record.selection.inspect !== true
  const ticks = setInterval(() => {
    if (isLive) progress.show(() => formatRunning(record))
  }, progressIntervalMs)

  await record.run(listener).finally(() => {
    clearInterval(ticks)
    progress.clear()
  })
}

const quoteOutput = (text: string): string => text.replace(/\r?\n$/, "").replace(/^/gm, `${dim("│")} `)

/**
 * A single run leaves its output in the terminal, where the student can scroll. So its failure and what follows may
 * have this many lines even on a small screen.
 */
const minRows = 36

function formatEnding(record: RunRecord, listsTypeErrors: boolean): readonly string[] {
  const isOneTest = record.tests.length === 1
  const isInFull = isOneTest || record.selection.seed !== null
  const rows = isInFull ? Infinity : Math.max(minRows, (stdout().rows ?? 0) - 1) // one line is for the prompt

  return formatResults(record, { mode: "once", rows, listsTypeErrors, showsOutput: !isOneTest })
}

/** The summary of a run whose first failure would give an experiment away. A run of that test alone shows it. */
function formatDueExperiment(record: RunRecord, spoilers: Spoilers): readonly string[] | undefined {
  const rule = spoilers.inFirstFailure(record)
  const first = firstFailure(record)
  if (!rule || !first) return undefined

  return formatResultsWithNotice(record, formatExperiment(rule, formatTestCommand(record.session, first.id)))
}
