/**
 * "Who can win, and which entries are safe?" The answers follow from section 5.4.1 of the Raft paper alone. No Raft is
 * run to find them.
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

export type Fate =
  /** `rival` lacks the entry and can win now. As the leader, it can replace the entry everywhere. */
  | { readonly kind: "can be lost"; readonly rival: ServerId }
  /**
   * `protectedBy` is the entry itself or one after it. A majority has it, and every log without it is less up to date
   * than one that ends with it. So the next leader has it. That leader can only bring the other logs nearer to its own,
   * so the same holds ever after.
   */
  | { readonly kind: "safe"; readonly protectedBy: string }
  /** Neither proof applies. No exam paper has such an entry. */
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

function otherCountsMislead(logs: Logs, allowedCount: number): boolean {
  // Quicker than `safeEntriesIn`, and the same if no entry is unclear.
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
 * In each term, a server that can win leads, adds entries, and gets a part of its log to some others. So these logs can
 * really occur. An exam paper may need thousands of tries, for which `randomHistory` is too slow.
 */
function randomLogs(random: Random): Logs {
  let written = 0
  const newEntries = (term: number): Log =>
    Array.from({ length: 1 + random.below(maxEntriesPerTerm) }, () => ({ term, command: String(written++) }))

  const common = newEntries(1)
  const logs = serverIds.map(() => common)

  for (let term = 1; term <= lastLeaderTerm; term++) {
    // Once the logs are sorted, those at indexes 2 to 4 can win. The one at 4 would only extend the newest log.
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
 * Tries random logs until neither their lengths nor a fixed number of copies can take the place of reading the terms.
 */
export function makeLogsQuestion(random: Random): LogsQuestion {
  const allowedCount = random.pick(copyCounts)

  for (;;) {
    const logs = randomLogs(random)
    if (!lengthsMislead(logs) || !hasLosingBranch(logs)) continue

    const names = entryNamesIn(logs)
    if (names.length > letters.length || !otherCountsMislead(logs, allowedCount)) continue
    if (names.some((name) => fateOf(logs, name).kind === "unclear")) continue

    // With names in the order of writing, "A" would be a right answer on most exam papers.
    const newNames = random.shuffled(letters)
    const renamed = (log: Log): Log =>
      log.map(({ term, command }) => ({ term, command: newNames[names.indexOf(command)] ?? command }))
    return { kind: "logs", logs: random.shuffled(logs).map(renamed) }
  }
}
