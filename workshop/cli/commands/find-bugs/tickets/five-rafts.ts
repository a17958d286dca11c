/** `workshop hunt 8`, which turns the student's fuzzer on five Rafts, and keeps the counterexamples that it finds. */
import * as z from "zod"
import { testingStage } from "../../../../course/stages.ts"
import { fiveRaftsTicket } from "../../../../course/tickets.ts"
import { print, progressLine } from "../../../../lib/text/output.ts"
import { bold, count, dim, icon, red, wrap, wrapForTerminal } from "../../../../lib/text/style.ts"
import { readCache, writeCache } from "../../../../lib/value-cache.ts"
import { fallbacksFor, loadTesting } from "../../../../raft/loader/loader.ts"
import {
  accusationSchema,
  examineFiveRafts,
  schedulesPerRaft,
  type Examined,
  type FalseAlarm,
  type Fuzzer,
} from "../../../../raft/tickets/five-rafts.ts"
import { chooseTools } from "../../../../raft/under-test/choose.ts"
import { UnfinishedWork } from "../../../../test-runner/progress/progress.ts"
import { printHeading, printOpen, printWin, type TicketOptions } from "./report.ts"

const cacheName = "five-rafts"

export async function huntFiveRafts(options: TicketOptions): Promise<boolean> {
  const { servers = 3 } = options
  const fuzzer = await loadOwnFuzzer()
  printHeading(fiveRaftsTicket)

  const line = progressLine()
  const findings = await examineFiveRafts({
    fuzzer,
    servers,
    earlier: z.record(z.string(), accusationSchema).safeParse(readCache(cacheName)).data ?? {},
    onProgress: (share) => line.show(() => `fuzzing, ${Math.round(100 * share)} %`),
  }).finally(() => line.clear())
  if ("falseAlarm" in findings) return printFalseAlarm(findings.falseAlarm)

  const { examined, isWon } = findings
  const accused = examined.flatMap(({ suspect, accusation }) =>
    accusation ? [[suspect.name, accusation] as const] : [],
  )
  writeCache(cacheName, Object.fromEntries(accused))

  print(formatTable(examined))
  print(
    dim(
      wrap(
        `Yours and ours are the schedules that each fuzzer needed. This run tried up to ${count(schedulesPerRaft, "schedule")} on each Raft, with --servers ${servers}.`,
        0,
      ),
    ),
  )

  const next = examined.find(({ suspect, accusation }) => suspect.bug !== undefined && !accusation)?.suspect
  if (isWon || !next) return printWin(fiveRaftsTicket, examined.map(formatAnswer))

  print(`\n${bold("What the operators say about those that you have not caught:")}`)
  for (const { suspect, accusation } of examined) {
    if (!accusation) print(wrap(`${suspect.name}: "${suspect.report}"`, 2))
  }
  return printOpen(fiveRaftsTicket, "at least one of these is broken.", next, options)
}

async function loadOwnFuzzer(): Promise<Fuzzer> {
  const testing = await loadTesting(chooseTools(testingStage, "mine", undefined).source)

  const ours = fallbacksFor(testing).find(({ name }) => name === "search" || name === "properties")
  if (ours) {
    throw new UnfinishedWork(`this ticket is for your own fuzzer, so first finish \`${ours.name}\` in project 8`)
  }
  return testing
}

function printFalseAlarm({ property, trace }: FalseAlarm): false {
  const accusation = `"${property}" also accuses the reference solution, which is correct, in the schedule above`
  print(wrapForTerminal(trace))
  print(
    `${icon.fail} ` +
      wrap(`${red("A false alarm:")} ${accusation}. Until you have corrected it, it proves nothing.`, 2),
  )
  return false
}

function formatTable(examined: readonly Examined[]): string {
  const formatRow = (name: string, numbers: readonly (string | number)[], finding: string): string =>
    `${name.padEnd(5)}${numbers.map((each) => String(each).padStart(9)).join("")}  ${finding}`

  const rows = examined.map(({ suspect: { name }, accusation, doesNotReplay }) => {
    if (!accusation) {
      return formatRow(name, ["", "", ""], doesNotReplay ? "a counterexample that does not replay" : dim("nothing"))
    }

    const { schedule, schedules, ourSchedules, violation } = accusation
    const row = formatRow(
      name,
      [schedule.servers, schedules, ourSchedules ?? "none"],
      `${icon.pass} ${violation.property}`,
    )
    return `${row}\n${dim(`  ${wrap(violation.what, 2)}`)}`
  })
  return [dim(formatRow("Raft", ["servers", "yours", "ours"], "what your fuzzer found")), ...rows].join("\n")
}

function formatAnswer({ suspect: { name, cause, bug } }: Examined): string {
  return `${bold(`${name}.`)} ${cause}` + (bug === undefined ? "" : ` To study it, search with --bug ${bug}.`)
}
