/**
 * Hints for the failure messages of the table-driven tests (see `rows.ts`). Project 4's log functions do not validate
 * their arguments, so a wrong index returns the wrong entries, none, or `null`. A hint names the call that is the
 * likely cause of a failed assertion. It never decides whether a test passes.
 */
import { sentOfType } from "./build.ts"
import type { RowOutcome } from "./claims.ts"
import { entryAt, sameEntry } from "./reference.ts"

type Hint = (outcome: RowOutcome) => string | undefined

const checkEntriesFrom = "Check the arguments of entriesFrom(log, index, max)"

/** The leader asks for a snapshot although its log was never compacted. */
const needlessSnapshot: Hint = ({ state, effects }) => {
  if (state.log.base.index > 0 || !effects.some(({ type }) => type === "needSnapshot")) return undefined
  return (
    "it returns needSnapshot, although no entry was discarded. " +
    "termAt also returns null for an index that is negative, past the end, or not a number: is nextIndex set by then?"
  )
}

/** The entries in an AppendEntries do not begin right after its prevLogIndex. */
const shiftedEntries: Hint = ({ state: { log }, effects }) => {
  for (const { to, prevLogIndex, entries } of sentOfType(effects, "AppendEntries")) {
    const [first] = entries
    if (!first || sameEntry(first, entryAt(log, prevLogIndex + 1))) continue

    const offset = log.entries.findIndex((entry) => sameEntry(entry, first))
    if (offset === -1) continue

    const index = log.base.index + 1 + offset
    return `the entries for ${to} start with entry ${index}, not ${prevLogIndex + 1}. ${checkEntriesFrom}`
  }
  return undefined
}

/** The leader sends only AppendEntries without entries. */
const noEntries: Hint = ({ effects }) => {
  const messages = sentOfType(effects, "AppendEntries")
  if (messages.length === 0 || messages.some(({ entries }) => entries.length > 0)) return undefined
  return `none of its messages has entries. ${checkEntriesFrom}`
}

/** lastApplied has advanced, but the step has no `apply` effect. */
const nothingApplied: Hint = ({ before, state, effects }) => {
  const count = state.lastApplied - before.lastApplied
  if (count <= 0 || effects.some(({ type }) => type === "apply")) return undefined

  const right = `here, index is ${before.lastApplied + 1} and max is ${count}`
  return `lastApplied moves to ${state.lastApplied}, but nothing is applied. ${checkEntriesFrom}: ${right}`
}

/**
 * For the first word of a claim (an assertion in a row, such as `apply 1/1`), the hints that may explain its failure.
 */
const hintsByClaim: Readonly<Record<string, readonly Hint[]>> = {
  AppendEntries: [needlessSnapshot],
  messages: [shiftedEntries],
  entry: [needlessSnapshot, noEntries],
  apply: [nothingApplied],
}

/** Returns a line to add to the failure message of a claim, or an empty string. */
export function formatLogHint(claim: string, outcome: RowOutcome): string {
  for (const hint of hintsByClaim[claim] ?? []) {
    const text = hint(outcome)
    if (text !== undefined) return `\n${text}`
  }
  return ""
}
