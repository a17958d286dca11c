/** Cuts and compares logs for the safety tests, and finds entries that were lost or mixed up. */
import type { AppendEntries, Entry, Index, Json, Log } from "../../../projects/03-planning/contract.ts"
import { lastIndex, sameEntry, termAt } from "../reference.ts"
import { formatLog } from "../raft/format.ts"

export const lastTermOf = (log: Log): number => termAt(log, lastIndex(log)) ?? 0

/**
 * The same log, without its entries after `index`. The entries are spread into a new array before they are sliced,
 * because V8 is slow to slice a frozen array.
 */
export const truncatedAt = ({ base, entries }: Log, index: Index): Log => ({
  base,
  entries: [...entries].slice(0, index - base.index),
})

/** The same log, without its entries up to `index`. */
export function compactedTo(log: Log, index: Index): Log {
  return { base: { index, term: termAt(log, index) ?? 0 }, entries: log.entries.slice(index - log.base.index) }
}

/** The entries of one AppendEntries, with the index and term of the entry before them. */
export type Batch = Pick<AppendEntries, "prevLogIndex" | "prevLogTerm" | "entries">

/**
 * The batch that has `count` entries of `log`, after `prevLogIndex`. The entries are copies, with their keys in a
 * different order, as they might arrive over a real network. This exposes code that compares entries by identity or as
 * JSON text.
 */
export function batchOf(log: Log, prevLogIndex: Index, count: number): Batch {
  const first = prevLogIndex - log.base.index
  const originals = [...log.entries].slice(first, first + count)

  const entries: Entry[] = []
  for (const [i, original] of originals.entries()) {
    // A long log repeats its entries (see `stretchOf`), and one copy then serves for all the repetitions.
    const repeated = original === originals[i - 1] ? entries.at(-1) : undefined
    entries.push(repeated ?? { command: copyOf(original.command), term: original.term })
  }
  return { prevLogIndex, prevLogTerm: termAt(log, prevLogIndex) ?? 0, entries }
}

/** Returns a shallow copy of a command. The copy of an object has its keys in reverse order. */
function copyOf(command: Json): Json {
  if (typeof command !== "object" || command === null) return command
  if (Array.isArray(command)) return [...command]
  return Object.fromEntries(Object.entries(command).reverse())
}

/** The last index up to which two logs are the same. Discarded entries were committed, so they count as the same. */
export function sharedUpTo(one: Log, other: Log): Index {
  if (one === other) return lastIndex(one)

  const start = Math.max(one.base.index, other.base.index)
  const { entries } = one
  const shift = one.base.index - other.base.index

  // This loop runs over long logs many times, so it first compares by identity, which is nearly always enough.
  let at = start - one.base.index
  for (; at < entries.length; at++) {
    const otherEntry = other.entries[at + shift]
    if (entries[at] !== otherEntry && !sameEntry(entries[at], otherEntry)) break
  }
  return Math.min(one.base.index + at, lastIndex(one))
}

/** Whether `log` has the same base as `start`, and the same entries up to `index`. */
export function startsWith(log: Log, start: Log, index = lastIndex(start)): boolean {
  const hasSameBase = log.base.index === start.base.index && log.base.term === start.base.term
  return hasSameBase && sharedUpTo(start, log) >= index
}

/**
 * Checks that a follower has kept every entry that it shared with its leader. `before` and `after` are its logs before
 * and after an AppendEntries. Returns a description of the loss, or `null`.
 */
export function findLostEntry(before: Log, leaderLog: Log, after: Log): string | null {
  if (after === before) return null

  const shared = sharedUpTo(before, leaderLog)
  if (startsWith(after, before, shared)) return null
  return `the log was the same as the leader's up to index ${shared}, and has lost some of that: now the ${formatLog(after)}`
}

/**
 * Checks that after an AppendEntries, a follower's log is a prefix of its old log or of its leader's log. Any other log
 * mixes the entries of two leaders. Returns a description of such a log, or `null`.
 */
export function findMixedLog(before: Log, leaderLog: Log, after: Log): string | null {
  if ([before, leaderLog].some((log) => sharedUpTo(after, log) === lastIndex(after))) return null
  return `the ${formatLog(after)}, whose entry ${sharedUpTo(after, leaderLog) + 1} is not the leader's, and which is not the old log either`
}
