/**
 * Provided. Functions that read and compare the entries of logs, for the history and the invariants. They allow for
 * compaction, which discards the entries up to a log's base, so that your own code doesn't have to.
 */
import { isDeepStrictEqual } from "node:util"
import type { Entry, Index, Log } from "../../03-planning/contract.ts"

/** Returns `undefined` for an index that is past the end of the log, or whose entry has been discarded. */
export function entryAt({ base, entries }: Log, index: Index): Entry | undefined {
  return entries[index - base.index - 1]
}

/** Pairs each entry with its index, in order. It takes a log, or one of the history's lists, which begin at index 1. */
export function withIndexes<E extends Entry = Entry>(
  source: readonly E[] | { readonly base: Log["base"]; readonly entries: readonly E[] },
): readonly (readonly [Index, E])[] {
  const firstIndex = "base" in source ? source.base.index + 1 : 1
  const entries = "base" in source ? source.entries : source
  return entries.map((entry, position) => [firstIndex + position, entry])
}

/**
 * Returns the entries after index `known`, up to index `upTo` or the end of the log. If the first of them has been
 * discarded, it returns none, since a list that they are added to would otherwise have a gap.
 */
export function entriesBetween(log: Log, known: Index, upTo: Index): readonly Entry[] {
  if (upTo <= known || known < log.base.index) return []
  return log.entries.slice(known - log.base.index, upTo - log.base.index)
}

/** Whether two entries have the same term and command. The order of the fields within a command does not matter. */
export function sameEntry(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a === b) return true
  if (a?.term !== b?.term) return false
  return a?.command === b?.command || isDeepStrictEqual(a?.command, b?.command)
}

/**
 * Whether a log has no entry at this index, or a different one. An entry that has been discarded is not lacking,
 * because a snapshot has taken its place (section 7 of the paper).
 */
export function lacks(log: Log, index: Index, entry: Entry): boolean {
  return index > log.base.index && !sameEntry(entryAt(log, index), entry)
}
