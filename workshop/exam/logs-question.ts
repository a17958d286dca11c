/**
 * Generates and solves the question "Who can win, and which entries are safe?", which shows five servers' logs. The
 * answers follow from section 5.4.1 of the Raft paper alone, so no Raft is run to find them.
 */
import type { ServerId } from "../../projects/03-planning/contract.ts"
import type { Random } from "../lib/random.ts"
import { serverIds } from "./history.ts"
import type { LogsQuestion } from "./questions.ts"

export type Logs = LogsQuestion["logs"]
type Log = Logs[number]

const lastTerm = (log: Log): number => log.at(-1)?.term ?? 0

/** Above 0 if `a` is more up to date than `b`, and 0 if they are equally so (section 5.4.1). */
const compareLogs = (a: Log, b: Log): number => lastTerm(a) - lastTerm(b) || a.length - b.length

const has = (log: Log, name: string): boolean => log.some(({ command }) => command === name)

const serversWith = (logs: Logs, isChosen: (log: Log) => boolean): readonly ServerId[] =>
  serverIds.filter((_, i) => isChosen(logs[i] ?? []))

const isMajority = (servers: readonly ServerId[]): boolean => 2 * servers.length > serverIds.length

/**
 * The servers that would vote for a candidate, including itself. Its term does not matter, since it can time out again.
 */
export const votersFor = (logs: Logs, candidate: ServerId): readonly ServerId[] =>
  serversWith(logs, (log) => compareLogs(logs[serverIds.indexOf(candidate)] ?? [], log) >= 0)

export const winnersIn = (logs: Logs): readonly ServerId[] => serverIds.filter((id) => isMajority(votersFor(logs, id)))

export const holdersOf = (logs: Logs, name: string): readonly ServerId[] => serversWith(logs, (log) => has(log, name))

export const entryNamesIn = (logs: Logs): readonly string[] => [...new Set(logs.flat().map(({ command }) => command))]

/** Whether an entry can still be lost, with the evidence that the answer key gives. */
type Fate =
  /** `rival` lacks the entry and can win now. As the leader, it can replace the entry everywhere. */
  | { readonly kind: "can be lost"; readonly rival: ServerId }
  /**
   * `protectedBy` is the entry itself or a later entry in the same log. A majority has `protectedBy`, and every log
   * without it is less up to date than a log that ends with it. So the next leader has it. A leader only makes other
   * logs more like its own, so the same holds for all later leaders.
   */
  | { readonly kind: "safe"; readonly protectedBy: string }
  /** Neither of the two arguments above applies. Logs with such an entry are not used on an exam paper. */
  | { readonly kind: "unclear" }

export function fateOf(logs: Logs, name: string): Fate {
  const rival = winnersIn(logs).find((id) => !holdersOf(logs, name).includes(id))
  if (rival !== undefined) return { kind: "can be lost", rival }

  const prefixes = logs.flatMap((log) => log.map(({ command }, i) => ({ last: command, prefix: log.slice(0, i + 1) })))
  for (const { last, prefix } of prefixes) {
    if (!has(prefix, name) || !isMajority(holdersOf(logs, last))) continue

    const beatsLogsWithoutIt = logs.every((other) => has(other, last) || compareLogs(other, prefix) < 0)
    if (beatsLogsWithoutIt) return { kind: "safe", protectedBy: last }
  }

  return { kind: "unclear" }
}

export const safeEntriesIn = (logs: Logs): readonly string[] =>
  entryNamesIn(logs).filter((name) => fateOf(logs, name).kind === "safe")

/** Whether two lists differ by two names or more. An answer that is this far from the key earns nothing. */
const isFarFrom = (a: readonly string[], b: readonly string[]): boolean =>
  [...a, ...b].filter((name) => a.includes(name) !== b.includes(name)).length >= 2

/** Whether a student who compares only the lengths of the logs gets no points for the winners. */
function lengthsMislead(logs: Logs): boolean {
  const withoutTerms = logs.map((log) => log.map(({ command }) => ({ command, term: 1 })))
  return isFarFrom(winnersIn(withoutTerms), winnersIn(logs))
}

/** Whether some server cannot win although its log is not a prefix of another. Only the terms show that it loses. */
function hasLosingBranch(logs: Logs): boolean {
  const isContinued = (log: Log): boolean =>
    logs.some((other) => other.length > log.length && log.every(({ command }) => has(other, command)))
  return serversWith(logs, (log) => !isContinued(log)).some((id) => !isMajority(votersFor(logs, id)))
}

/**
 * A student may guess that the safe entries are those with at least 3, 4 or 5 copies, which is often true. On each exam
 * paper, only one of these guesses may earn points, so each fails on two thirds of the papers.
 */
const copyCounts = [3, 4, 5]

/** Whether each guess in `copyCounts`, except `allowedCount`, would earn no points for these logs. */
function otherCountsMislead(logs: Logs, allowedCount: number): boolean {
  // The safe entries are those that every possible winner has. This is quicker than `safeEntriesIn`, and gives the same
  // result if no entry's fate is "unclear".
  const winners = winnersIn(logs)
  const safe = entryNamesIn(logs).filter((name) => winners.every((id) => holdersOf(logs, name).includes(id)))

  const withCopies = (least: number) => entryNamesIn(logs).filter((name) => holdersOf(logs, name).length >= least)
  return copyCounts.every((least) => least === allowedCount || isFarFrom(withCopies(least), safe))
}

/** Letters that are hard to mistake for each other, or for a digit, in handwriting. */
const letters = ["C", "F", "H", "K", "L", "M", "P", "R", "T", "W", "X", "Y"]

const lastLeaderTerm = 7
const longestLog = 7
const maxEntriesPerTerm = 2
const maxCopiesPerTerm = 3

/**
 * Generates five logs that can really occur. In each term, a server that could win an election adds entries, and
 * replicates a prefix of its log to some others. An exam paper may need thousands of tries, and `randomHistory`, which
 * runs a real Raft, would be too slow for that.
 */
function randomLogs(random: Random): Logs {
  let written = 0
  const newEntries = (term: number): Log =>
    Array.from({ length: 1 + random.below(maxEntriesPerTerm) }, () => ({ term, command: String(written++) }))

  const common = newEntries(1)
  const logs = serverIds.map(() => common)

  for (let term = 1; term <= lastLeaderTerm; term++) {
    // With the logs sorted from least to most up to date, those at indexes 2 to 4 could get three votes. Index 4 is not
    // chosen, since extending the newest log would create no conflict.
    logs.sort(compareLogs)
    const leader = random.pick([2, 3])
    const log = [...(logs[leader] ?? []), ...newEntries(term)].slice(0, longestLog)
    logs[leader] = log

    const copies = random.below(maxCopiesPerTerm + 1)
    for (let i = 0; i < copies; i++) {
      const follower = random.below(logs.length)
      const sent = log.slice(0, 1 + random.below(longestLog))
      const hasNewEntry = sent.some(({ command }) => !has(logs[follower] ?? [], command))
      if (hasNewEntry) logs[follower] = sent
    }
  }

  return logs
}

/**
 * Generates a question. It tries random logs until a student cannot get the answer by comparing lengths or counting
 * copies, and has to read the terms.
 */
export function makeLogsQuestion(random: Random): LogsQuestion {
  const allowedCount = random.pick(copyCounts)

  for (;;) {
    const logs = randomLogs(random)
    if (!lengthsMislead(logs) || !hasLosingBranch(logs)) continue

    const names = entryNamesIn(logs)
    if (names.length > letters.length || !otherCountsMislead(logs, allowedCount)) continue
    if (names.some((name) => fateOf(logs, name).kind === "unclear")) continue

    // The entries get random letters. If they were named in the order of writing, the first letter would be a right
    // answer on most exam papers.
    const newNames = random.shuffled(letters)
    const renamed = (log: Log): Log =>
      log.map(({ term, command }) => ({ term, command: newNames[names.indexOf(command)] ?? command }))
    return { kind: "logs", logs: random.shuffled(logs).map(renamed) }
  }
}
