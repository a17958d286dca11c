// Tests for project 4: they try every combination of a small log and a small message.

import assert from "node:assert/strict"
import { isDeepStrictEqual } from "node:util"
import type { Entry, Index, Log, Term } from "../../../../projects/04-the-log/contract.ts"
import type { Test } from "../../../../projects/08-testing/contract.ts"
import { forAll, freeze } from "./for-all.ts"
import { mustBeHandled } from "./possible-logs.ts"

/** Returns all non-decreasing lists of up to `length` terms, each between `from` and `most`. */
export function termLists(length: number, from: Term = 1, most: Term = 2): readonly (readonly Term[])[] {
  if (length === 0) return [[]]
  const terms = Array.from({ length: most }, (_, i) => i + 1).filter((term) => term >= from)
  return [[], ...terms.flatMap((term) => termLists(length - 1, term, most).map((rest) => [term, ...rest]))]
}

/** Commands of many types. Some are falsy, which catches code that tests `if (command)`. */
export const commands = [0, false, "", "x", { set: "x" }, []] as const

/**
 * Builds entries with the given terms. An index and a term identify an entry (Figure 3, Log Matching), so they also
 * determine its command. One command in seven is `null`, as in a leader's no-op entry.
 */
export function entriesOf(terms: readonly Term[], prevIndex: Index = 0): readonly Entry[] {
  return terms.map((term, i) => {
    const index = prevIndex + i + 1
    const choice = (index * term) % (commands.length + 1)
    return { term, command: commands[choice] ?? null }
  })
}

/** Builds a log with the given terms, with its first `compacted` entries compacted (project 11). */
export function logOf(terms: readonly Term[], compacted: Index = 0): Log {
  return freeze({
    base: { index: compacted, term: terms[compacted - 1] ?? 0 },
    entries: entriesOf(terms).slice(compacted),
  })
}

/** Every log of up to three entries, compacted up to every index. */
const logs = termLists(3).flatMap((terms) =>
  Array.from({ length: terms.length + 1 }, (_, compacted) => ({ terms, log: logOf(terms, compacted) })),
)

/**
 * Figure 2, AppendEntries receiver, steps 2 to 4: returns the resulting entries, or `null` if the message does not
 * match the log. The message must not start below the base.
 */
export function merge(
  log: Log,
  prevIndex: Index,
  prevTerm: Term,
  newEntries: readonly Entry[],
): readonly Entry[] | null {
  const { base, entries } = log
  const at = prevIndex - base.index
  const before = at === 0 ? base : entries[at - 1]
  if (before?.term !== prevTerm) return null

  const hasAll = newEntries.every(({ term }, i) => entries[at + i]?.term === term)
  return hasAll ? entries : entries.slice(0, at).concat(newEntries)
}

const reading: Test = {
  name: "entries are read by index, even if the start of the log has been compacted",
  run: ({ log: project }) => {
    assert.deepEqual(project.emptyLog, logOf([]))
    forAll(logs, ({ terms, log }) => {
      const { base, entries } = log
      assert.deepEqual([project.lastIndex(log), project.lastTerm(log)], [terms.length, terms.at(-1) ?? 0])

      const termsByIndex = [0, ...terms, null, null] // from index 0 to two past the end
      for (const [index, term] of termsByIndex.entries()) {
        assert.equal(project.termAt(log, index), index < base.index ? null : term)
      }

      for (let i = 0; i <= entries.length; i++) {
        assert.deepEqual(project.entriesFrom(log, base.index + 1 + i), entries.slice(i))
        for (const max of [0, 1, 9]) {
          assert.deepEqual(project.entriesFrom(log, base.index + 1 + i, max), entries.slice(i, i + max))
        }
      }
    })
  },
}

const leading: Test = {
  name: "a command is appended as one entry",
  run: ({ log: project }) => {
    forAll(logs, ({ log }) => {
      for (const command of commands) {
        assert.deepEqual(project.appendNewCommand(log, 3, command).entries, [...log.entries, { term: 3, command }])
      }
    })
  },
}

/** Copies an entry with its fields in a different order, as may happen when it is decoded from a message. */
const withFieldsSwapped = ({ command, term }: Entry): Entry => ({ command, term })

const following: Test = {
  name: "a matching message is merged into the log, and only a conflict removes entries",
  run: ({ log: project }) => {
    const messages = [0, 1, 2, 3, 4].flatMap((prevIndex) =>
      [0, 1, 2].flatMap((prevTerm) =>
        termLists(2, prevTerm).map((terms) => ({
          prevIndex,
          prevTerm,
          newEntries: entriesOf(terms, prevIndex).map(withFieldsSwapped),
        })),
      ),
    )

    for (const { log } of logs) {
      const specified = messages.filter(({ prevIndex, prevTerm, newEntries }) =>
        mustBeHandled(log, prevIndex, prevTerm, newEntries),
      )
      forAll(specified, ({ prevIndex, prevTerm, newEntries }) => {
        const expected = merge(log, prevIndex, prevTerm, newEntries)
        const { success, log: after } = project.appendEntries(log, prevIndex, prevTerm, newEntries)
        assert.equal(success, expected !== null)
        assert.deepEqual(after, { ...log, entries: expected ?? log.entries })
        if (isDeepStrictEqual(after, log)) assert.equal(after, log) // the same object
      })
    }
  },
}

export const logTests: readonly Test[] = [reading, leading, following]
