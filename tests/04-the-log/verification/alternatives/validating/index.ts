/**
 * An alternative solution to project 4, which the suite must accept (see `../../variants.diff`). It validates its
 * arguments, and also handles a message that begins before the log's base.
 */
import type { AppendResult, Entry, Index, Json, Log, Term } from "../../../../../projects/04-the-log/contract.ts"

export type { AppendResult, Entry, Index, Json, Log, Term } from "../../../../../projects/04-the-log/contract.ts"

export const emptyLog: Log = { base: { index: 0, term: 0 }, entries: [] }

export function lastIndex({ base, entries }: Log): Index {
  return base.index + entries.length
}

export function lastTerm({ base, entries }: Log): Term {
  return entries.at(-1)?.term ?? base.term
}

export function termAt(log: Log, index: Index): Term | null {
  requireNatural("index", index)
  if (index === log.base.index) return log.base.term
  return log.entries[arrayIndexOf(log, index)]?.term ?? null
}

export function entriesFrom(log: Log, index: Index, max?: number): readonly Entry[] {
  requireNatural("index", index)
  const first = log.base.index + 1
  const end = lastIndex(log) + 1
  if (index < first || index > end) {
    throw new RangeError(
      `index ${String(index)} is not in the log, which has entries ${String(first)} to ${String(end - 1)}`,
    )
  }
  if (max === undefined) return log.entries.slice(arrayIndexOf(log, index))
  requireNatural("max", max)
  return log.entries.slice(arrayIndexOf(log, index), arrayIndexOf(log, index) + max)
}

export function appendNewCommand(log: Log, term: Term, command: Json): Log {
  requireNatural("term", term)
  // A leader's term is never lower than that of any entry in its log, and terms in a log never decrease.
  if (term < lastTerm(log)) {
    throw new RangeError(`term ${String(term)} is older than the log's last term, ${String(lastTerm(log))}`)
  }
  return { ...log, entries: log.entries.concat([{ term, command }]) }
}

/** Implements steps 2 to 4 of the AppendEntries receiver (Figure 2, section 5.3). */
export function appendEntries(log: Log, prevIndex: Index, prevTerm: Term, entries: readonly Entry[]): AppendResult {
  requireNatural("prevIndex", prevIndex)
  requireNatural("prevTerm", prevTerm)
  for (const { term } of entries) requireNatural("entries: a term", term)

  if (prevIndex < log.base.index) return appendAcrossBase(log, prevIndex, prevTerm, entries)

  // Step 2: refuse if the entry at prevIndex is missing or has a different term. By the Log Matching Property, if the
  // index and term match, so do all earlier entries.
  if (termAt(log, prevIndex) !== prevTerm) return { success: false, log }

  // Step 3: remove entries only on a *conflict*. A message may be late or contain fewer entries than we already have.
  const from = arrayIndexOf(log, prevIndex + 1)
  const conflict = entries.findIndex(({ term }, i) => log.entries[from + i]?.term !== term)
  if (conflict === -1) return { success: true, log }

  // Step 4: append the entries that are not in the log yet.
  const first = from + conflict
  const kept = first === log.entries.length ? log.entries : log.entries.slice(0, first) // a long log is slow to copy
  return { success: true, log: { ...log, entries: kept.concat(entries.slice(conflict)) } }
}

/**
 * Handles a message that begins before the log's base, by skipping its entries up to the base. Those entries were
 * committed before they were discarded, so a correct leader sends the same ones.
 */
function appendAcrossBase(log: Log, prevIndex: Index, prevTerm: Term, entries: readonly Entry[]): AppendResult {
  const gone = log.base.index - prevIndex
  const lastGoneTerm = entries.slice(0, gone).at(-1)?.term ?? prevTerm
  if (entries.length < gone) return { success: lastGoneTerm <= log.base.term, log }
  return appendEntries(log, log.base.index, lastGoneTerm, entries.slice(gone))
}

/** Converts a log index to an index into the `entries` array. */
function arrayIndexOf(log: Log, index: Index): number {
  return index - log.base.index - 1
}

function requireNatural(name: string, value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RangeError(`${name} must be a natural number (0, 1, 2, …), not ${String(value)}`)
  }
}
