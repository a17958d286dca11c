/**
 * `workshop hunt 10`, which counts what a write costs. The student first closes their own gap. They then explain a slow
 * cluster by making their own just as slow, and finally undo that.
 */
import { systemStage } from "../../../../course/stages.ts"
import { writeCostTicket } from "../../../../course/tickets.ts"
import { print } from "../../../../lib/text/output.ts"
import { bold, dim, icon, yellow } from "../../../../lib/text/style.ts"
import { findCode } from "../../../../raft/loader/find-code.ts"
import { fallbacksFor, loadReplica, loadSecrets } from "../../../../raft/loader/loader.ts"
import type { SlowCluster } from "../../../../raft/loader/secrets.ts"
import {
  costSame,
  countCosts,
  leastCosts,
  reproduces,
  type Costs,
  type Counts,
  type Situation,
} from "../../../../raft/tickets/write-cost.ts"
import { referenceSource } from "../../../../test-runner/compile/code-source.ts"
import { requireTypeScript } from "../../../../test-runner/progress/language.ts"
import { UnfinishedWork } from "../../../../test-runner/progress/progress.ts"
import { saveWin, wonLevels } from "../../../../test-runner/progress/saved-results.ts"
import { printHeading, printOpen, printWin, type TicketOptions } from "./report.ts"

/** The parts of the ticket, as they are saved among the wins. */
const gapClosed = `${writeCostTicket.id}-gap`
const wasteExplained = { entries: `${writeCostTicket.id}-entries`, saves: `${writeCostTicket.id}-saves` }

export async function huntWriteCost(options: TicketOptions): Promise<boolean> {
  const yours = countCosts(await loadOwnReplica())
  const isLeast = costSame(yours, leastCosts)
  if (isLeast) saveWin(gapClosed)

  printHeading(writeCostTicket)
  if (!wonLevels().includes(gapClosed)) {
    print(formatTable({ least: leastCosts, yours }, leastCosts))
    return printOpen(
      writeCostTicket,
      "your cluster does more work than Raft needs. Bring it down to the least.",
      ownGap(yours),
      options,
    )
  }

  const { slowCluster } = await loadSecrets()
  const reference = await loadReplica(referenceSource)
  const theirs = countCosts({ ...reference, handle: slowCluster.slowed(reference.handle) })

  const causes = ["entries", "saves"] as const
  const reproduced = reproduces(yours, theirs)
  for (const cause of causes.filter((each) => reproduced[each])) saveWin(wasteExplained[cause])

  const unexplained = causes.filter((cause) => !wonLevels().includes(wasteExplained[cause]))
  print(formatTable({ least: leastCosts, yours, theirs }, unexplained.length > 0 ? theirs : leastCosts))
  print(`\n${icon.pass} You have closed your own gap, or had none.`)
  for (const cause of causes) {
    print(
      unexplained.includes(cause)
        ? `${icon.todo} Reproduce their extra ${cause} in your own code.`
        : `${icon.pass} You have reproduced their extra ${cause}.`,
    )
  }

  return conclude(slowCluster, unexplained[0], isLeast ? undefined : yours, options)
}

/** @param excess  the student's figures, if they are not the least */
function conclude(
  slowCluster: SlowCluster,
  next: "entries" | "saves" | undefined,
  excess: Costs | undefined,
  options: TicketOptions,
): boolean {
  if (next !== undefined) {
    const why =
      "their cluster has two mistakes, which cost time but lose nothing. Show that you know them: make each in your own code, so that your figures match theirs."
    return printOpen(writeCostTicket, why, { name: next, hints: slowCluster[next].hints }, options)
  }

  if (excess) {
    return printOpen(writeCostTicket, "now take their mistakes out of your code again.", ownGap(excess), options)
  }
  return printWin(writeCostTicket, [slowCluster.entries.cause, slowCluster.saves.cause])
}

async function loadOwnReplica() {
  requireTypeScript(systemStage)
  const code = await loadReplica(findCode("mine", systemStage, undefined))

  const fallbacks = fallbacksFor(code)
  if (fallbacks.some(({ name }) => name === "handle")) {
    throw new UnfinishedWork("this ticket is about your own replica, so first finish `handle` in project 10")
  }
  return code
}

/** The hints for the first figure that is too high. */
function ownGap(yours: Costs): { readonly name: string; readonly hints: readonly string[] } {
  const differsIn = (...counts: readonly (keyof Counts)[]): boolean => !costSame(yours, leastCosts, counts)

  if (differsIn("heartbeats", "roundTrips")) {
    const hints = [
      "Your client waits longer than one round trip. Follow one `propose` through your project 5: which messages does it return, and what is in them?",
      "A message that is built from the state before the new entry doesn't have that entry. If yours has it, check that your leader commits as soon as a reply arrives.",
    ]
    return { name: "waiting", hints }
  }

  if (differsIn("messages", "entries")) {
    const hints = [
      "When a follower confirms everything that the leader has, what does your leader send, and where does its next message begin?",
      "It need not send anything. The next heartbeat tells the followers what is committed, and begins after their last entry.",
    ]
    return { name: "sending", hints }
  }

  const hints = [
    "A server needs to save only if its term, its vote or its log has changed. How does your `handle` decide that?",
    "If it compares the logs with `!==`, your project 4 must return the very same log when a message brings nothing new.",
  ]
  return { name: "saving", hints }
}

const labels: Readonly<Record<keyof Counts, string>> = {
  heartbeats: "heartbeats waited for",
  roundTrips: "round trips to the reply",
  messages: "messages",
  entries: "entries in them",
  leaderSaves: "saves by the leader",
  followerSaves: "saves by the followers",
}

const work = ["messages", "entries", "leaderSaves", "followerSaves"] as const

const sections: readonly (readonly [Situation, title: string, counts: readonly (keyof Counts)[]])[] = [
  ["write", "One write", ["heartbeats", "roundTrips", ...work]],
  ["heartbeat", "The next heartbeat", work],
  ["secondHeartbeat", "The heartbeat after that", work],
  ["duplicate", "A duplicate of the write's message", work],
]

const labelWidth = 28
const columnWidth = 8

/** @param goal  a row is highlighted if the student's figure differs from this one */
function formatTable(columns: { readonly yours: Costs } & Readonly<Record<string, Costs>>, goal: Costs): string {
  const formatRow = (label: string, cells: readonly (string | number)[]): string =>
    label.padEnd(labelWidth) + cells.map((cell) => String(cell).padStart(columnWidth)).join("")

  const rows = sections.flatMap(([situation, title, counts]) => [
    bold(title),
    ...counts.map((name) => {
      const row = formatRow(
        `  ${labels[name]}`,
        Object.values(columns).map((costs) => costs[situation][name]),
      )
      const excess = columns.yours[situation][name] - goal[situation][name]
      return excess === 0 ? row : yellow(`${row}  yours should be ${excess > 0 ? "lower" : "higher"}`)
    }),
  ])
  return [dim(formatRow("Three servers", Object.keys(columns))), ...rows].join("\n")
}
