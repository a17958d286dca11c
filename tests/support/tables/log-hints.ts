/**
 * Hints for the failure messages of the table-driven tests (see `rows.ts`). Project 4's log functions do not validate
 * their arguments, so a wrong index returns the wrong entries, none, or `null`. A hint names the call that is the
 * likely cause of a failed assertion. It never decides whether a test passes.
 */
import { sentOfType } from "../raft/build.ts"
import type { RowOutcome } from "./claims.ts"
import { entryAt, sameEntry } from "../reference.ts"

type Hint = (outcome: RowOutcome) => string | undefined

const checkEntriesFrom = "Check the arguments of entriesFrom(log, index, max)"

/** The leader asks for a snapshot although its log was never compacted. */
const needlessSnapshot: Hint = ({ state, effects }) => {
  if (state.log.base.index > 0 || !effects.some(({ type }) => type === "needSnapshot")) return undefined
  return (
    "it returns needSnapshot, although no entry was discarded. " +
    "termAt returns 0 for index 0, and null for an index that is negative, past the end, or not a number"
  )
}

/**
 * The entries in an AppendEntries do not begin right after its prevLogIndex. Either of the two may be the wrong one,
 * and the receiver's nextIndex tells which.
 */
const shiftedEntries: Hint = ({ state: { log, nextIndex }, effects }) => {
  for (const { to, prevLogIndex, entries } of sentOfType(effects, "AppendEntries")) {
    const [first] = entries
    if (!first || sameEntry(first, entryAt(log, prevLogIndex + 1))) continue

    const offset = log.entries.findIndex((entry) => sameEntry(entry, first))
    if (offset === -1) continue

    const index = log.base.index + 1 + offset
    const facts = `for ${to}, prevLogIndex is ${prevLogIndex}, but the entries start with entry ${index}`
    if (index === nextIndex[to]) return `${facts}, its nextIndex. prevLogIndex is the index just before them`
    return prevLogIndex + 1 === nextIndex[to] ? `${facts}. ${checkEntriesFrom}` : facts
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

/** Returns the likely cause of a claim's failure, if there is one. */
export function findLogHint(claim: string, outcome: RowOutcome): string | undefined {
  const hints = hintsByClaim[claim] ?? []
  return hints.map((hint) => hint(outcome)).find((text) => text !== undefined)
}
