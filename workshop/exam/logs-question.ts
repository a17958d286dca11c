/** "Who can win, and which entries are safe?" The answers follow from section 5.4.1 of the paper alone. No Raft is run to find them. */
import type { ServerId } from "../../projects/03-planning/contract.ts"
import type { Random } from "../lib/random.ts"
import type { GameRaft } from "../game/position.ts"
import { randomHistory, serverIds } from "./history.ts"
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

/** The servers that would vote for a candidate, including itself. Its term does not matter, since it can time out again. */
export const votersFor = (logs: Logs, candidate: ServerId): readonly ServerId[] =>
  serversWith(logs, (log) => compare(logs[serverIds.indexOf(candidate)] ?? [], log) >= 0)

export const winnersIn = (logs: Logs): readonly ServerId[] => serverIds.filter((id) => isMajority(votersFor(logs, id)))

export const holdersOf = (logs: Logs, name: string): readonly ServerId[] => serversWith(logs, (log) => has(log, name))

export const entryNamesIn = (logs: Logs): readonly string[] => [...new Set(logs.flat().map(({ command }) => command))]

export type Fate =
  /** `rival` lacks the entry and can win now. As the leader, it can replace the entry everywhere. */
  | { readonly kind: "can be lost"; readonly rival: ServerId }
  /**
   * `shield` is the entry itself or one after it. A majority has it, and every log without it is less up to date than one that ends
   * with it. So the next leader has it. That leader can only bring the other logs nearer to its own, so the same holds ever after.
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

/** What makes a position hard. The whole class gets the same. */
export const traps = ["an entry on a majority can be lost", "a long log loses to a short one"] as const

export type Trap = (typeof traps)[number]

function hasTrap(logs: Logs, trap: Trap): boolean {
  const isShaky = (name: string): boolean => isMajority(holdersOf(logs, name)) && fateOf(logs, name).kind !== "safe"
  if (entryNamesIn(logs).some(isShaky)) return trap === "an entry on a majority can be lost"
  const lengthsOf = (canWin: boolean): readonly number[] =>
    serverIds.flatMap((id, i) => (winnersIn(logs).includes(id) === canWin ? [logs[i]?.length ?? 0] : []))
  return trap === "a long log loses to a short one" && Math.max(...lengthsOf(false)) > Math.min(...lengthsOf(true))
}

/** Letters that are hard to mistake for each other, or for a digit, in handwriting. */
const letters = ["C", "F", "H", "K", "L", "M", "P", "R", "T", "W", "X", "Y"]

export function makeLogsQuestion(trap: Trap, real: GameRaft, random: Random): LogsQuestion {
  // Figure 8 is rare in random play. It needs a new leader that copies before it writes.
  const opening = trap === "an entry on a majority can be lost" ? (["elect", "copy", "copy"] as const) : []
  for (;;) {
    const logs = (randomHistory(real, opening, random)?.position.nodes ?? []).map(({ log }) =>
      log.entries.map(({ term, command }) => ({ term, command: JSON.stringify(command) })),
    )
    const names = entryNamesIn(logs)
    const fates = names.map((name) => fateOf(logs, name).kind)
    if (names.length > 8 || !fates.includes("safe") || fates.includes("unclear") || !hasTrap(logs, trap)) continue
    // With names in the order of writing, "A" would be a right answer on most papers.
    const newNames = random.shuffled(letters)
    const renamed = (log: Log): Log =>
      log.map(({ term, command }) => ({ term, command: newNames[names.indexOf(command)] ?? command }))
    return { kind: "logs", logs: logs.map(renamed) }
  }
}
