// An example submission for project 4. It passes every test.
import type { AppendResult, Entry, Json, Log } from "../../../../projects/04-the-log/contract.ts"

export const emptyLog: Log = { base: { index: 0, term: 0 }, entries: [] }

export const lastIndex = (log: Log): number => log.base.index + log.entries.length

export const lastTerm = (log: Log): number => (log.entries.at(-1) ?? log.base).term

export const termAt = (log: Log, index: number): number | null =>
  index === log.base.index ? log.base.term : (log.entries[index - log.base.index - 1]?.term ?? null)

export const entriesFrom = (log: Log, index: number, max?: number): readonly Entry[] =>
  log.entries.slice(index - log.base.index - 1).slice(0, max)

export const appendNewCommand = (log: Log, term: number, command: Json): Log => ({
  ...log,
  entries: [...log.entries, { term, command }],
})

export function appendEntries(log: Log, prevIndex: number, prevTerm: number, entries: readonly Entry[]): AppendResult {
  if (termAt(log, prevIndex) !== prevTerm) return { success: false, log }

  const firstNew = entries.findIndex((entry, i) => termAt(log, prevIndex + 1 + i) !== entry.term)
  if (firstNew === -1) return { success: true, log }

  const kept = log.entries.slice(0, prevIndex + firstNew - log.base.index)
  return { success: true, log: { ...log, entries: [...kept, ...entries.slice(firstNew)] } }
}
