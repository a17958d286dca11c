/**
 * "Who can win, and which entries are safe?" The answers follow from section 5.4.1 of the paper alone. No Raft is run
 * to find them.
 */
import type { ServerId } from "../../projects/03-planning/contract.ts"
import type { Random } from "../lib/random.ts"
import { serverIds } from "./history.ts"
import type { LogsQuestion } from "./questions.ts"

export type Logs = LogsQuestion["logs"]
type Log = Logs[number]

const lastTerm = (log: Log): number => log.at(-1)?.term ?? 0

/** Above 0 if `a` is more up to date than `b`, and 0 if they are equally so (section 5.4.1). */
const compare = (a: Log, b: Log): number => lastTerm(a) - lastTerm(b) || a.length - b.length

const has = (log: Log, name: string): boolean => log.some(({ command }) => command === name)

const serversWith = (logs: Logs, isChosen: (log: Log) => boolean): readonly ServerId[] =>
  serverIds.filter((_, i) => isChosen(logs[i] ?? []))

const isMajority = (servers: readonly ServerId[]): boolean => 2 * servers.length > serverIds.length

/**
 * The servers that would vote for a candidate, including itself. Its term does not matter, since it can time out again.
 */
export const votersFor = (logs: Logs, candidate: ServerId): readonly ServerId[] =>
  serversWith(logs, (log) => compare(logs[serverIds.indexOf(candidate)] ?? [], log) >= 0)

export const winnersIn = (logs: Logs): readonly ServerId[] => serverIds.filter((id) => isMajority(votersFor(logs, id)))

export const holdersOf = (logs: Logs, name: string): readonly ServerId[] => serversWith(logs, (log) => has(log, name))

export const entryNamesIn = (logs: Logs): readonly string[] => [...new Set(logs.flat().map(({ command }) => command))]

export type Fate =
  /** `rival` lacks the entry and can win now. As the leader, it can replace the entry everywhere. */
  | { readonly kind: "can be lost"; readonly rival: ServerId }
  /**
   * `shield` is the entry itself or one after it. A majority has it, and every log without it is less up to date than
   * one that ends with it. So the next leader has it. That leader can only bring the other logs nearer to its own, so
   * the same holds ever after.
   */
  | { readonly kind: "safe"; readonly shield: string }
  /** Neither proof applies. No paper has such an entry. */
  | { readonly kind: "unclear" }

export function fateOf(logs: Logs, name: string): Fate {
  const rival = winnersIn(logs).find((id) => !holdersOf(logs, name).includes(id))
  if (rival !== undefined) return { kind: "can be lost", rival }
  const beginnings = logs.flatMap((log) => log.map(({ command }, i) => ({ last: command, log: log.slice(0, i + 1) })))
  const shield = beginnings.find(
    ({ last, log }) =>
      has(log, name) &&
      isMajority(holdersOf(logs, last)) &&
      logs.every((other) => has(other, last) || compare(other, log) < 0),
  )
  return shield ? { kind: "safe", shield: shield.last } : { kind: "unclear" }
}

export const safeEntriesIn = (logs: Logs): readonly string[] =>
  entryNamesIn(logs).filter((name) => fateOf(logs, name).kind === "safe")

/** An answer earns nothing from two names too many or too few. */
const isFarFrom = (a: readonly string[], b: readonly string[]): boolean =>
  [...a, ...b].filter((name) => a.includes(name) !== b.includes(name)).length >= 2

function lengthsMislead(logs: Logs): boolean {
  const withoutTerms = logs.map((log) => log.map(({ command }) => ({ command, term: 1 })))
  return isFarFrom(winnersIn(withoutTerms), winnersIn(logs))
}

/** A log that is only the beginning of another is plainly behind it. For this loser, it takes the terms to see that. */
function hasLosingBranch(logs: Logs): boolean {
  const isContinued = (log: Log): boolean =>
    logs.some((other) => other.length > log.length && log.every(({ command }) => has(other, command)))
  return serversWith(logs, (log) => !isContinued(log)).some((id) => !isMajority(votersFor(logs, id)))
}

/**
 * The safe entries are often just those with at least so many copies. So each number fits a third of the papers, and
 * fails on the rest.
 */
const copyCounts = [3, 4, 5]

function otherCountsMislead(logs: Logs, fitting: number): boolean {
  // Quicker than `safeEntriesIn`, and the same if no entry is unclear.
  const winners = winnersIn(logs)
  const safe = entryNamesIn(logs).filter((name) => winners.every((id) => holdersOf(logs, name).includes(id)))
  const withCopies = (least: number) => entryNamesIn(logs).filter((name) => holdersOf(logs, name).length >= least)
  return copyCounts.every((least) => least === fitting || isFarFrom(withCopies(least), safe))
}

/** Letters that are hard to mistake for each other, or for a digit, in handwriting. */
const letters = ["C", "F", "H", "K", "L", "M", "P", "R", "T", "W", "X", "Y"]

const lastLeaderTerm = 7
const longestLog = 7

/**
 * In each term, a server that can win leads, adds entries, and gets a part of its log to some others. So these logs can
 * really occur. A paper may need thousands of tries, for which `randomHistory` is too slow.
 */
function randomLogs(random: Random): Logs {
  let written = 0
  const newEntries = (term: number): Log =>
    Array.from({ length: 1 + random.below(2) }, () => ({ term, command: String(written++) }))
  const common = newEntries(1)
  const logs = serverIds.map(() => common)
  for (let term = 1; term <= lastLeaderTerm; term++) {
    // In this order, the last three can win. The very last would only extend the newest log.
    logs.sort(compare)
    const leader = random.pick([2, 3])
    const log = [...(logs[leader] ?? []), ...newEntries(term)].slice(0, longestLog)
    logs[leader] = log
    for (let left = random.below(4); left > 0; left--) {
      const follower = random.below(logs.length)
      const sent = log.slice(0, 1 + random.below(longestLog))
      if (sent.some(({ command }) => !has(logs[follower] ?? [], command))) logs[follower] = sent
    }
  }
  return logs
}

/**
 * Tries random logs until neither their lengths nor a fixed number of copies can take the place of reading the terms.
 */
export function makeLogsQuestion(random: Random): LogsQuestion {
  const fitting = random.pick(copyCounts)
  for (;;) {
    const logs = randomLogs(random)
    if (!lengthsMislead(logs) || !hasLosingBranch(logs)) continue
    const names = entryNamesIn(logs)
    if (names.length > letters.length || !otherCountsMislead(logs, fitting)) continue
    if (names.some((name) => fateOf(logs, name).kind === "unclear")) continue
    // With names in the order of writing, "A" would be a right answer on most papers.
    const newNames = random.shuffled(letters)
    const renamed = (log: Log): Log =>
      log.map(({ term, command }) => ({ term, command: newNames[names.indexOf(command)] ?? command }))
    return { kind: "logs", logs: random.shuffled(logs).map(renamed) }
  }
}
