// Project 4: tests every combination of a small log and a small message.

import assert from "node:assert/strict"
import { isDeepStrictEqual } from "node:util"
import type { Entry, Index, Log, Term } from "../../../projects/04-the-log/contract.ts"
import type { Check } from "../../../projects/08-testing/contract.ts"
import { forAll, freeze } from "./for-all.ts"

/** Returns all non-decreasing lists of up to `length` terms, each between `from` and `most`. */
export function termLists(length: number, from: Term = 1, most: Term = 2): readonly (readonly Term[])[] {
  if (length === 0) return [[]]
  const terms = Array.from({ length: most }, (_, i) => i + 1).filter((term) => term >= from)
  return [[], ...terms.flatMap((term) => termLists(length - 1, term, most).map((rest) => [term, ...rest]))]
}

export const commands = [0, false, "", "x", { set: "x" }, []] as const

/**
 * Builds entries with the given terms. An index and a term identify an entry (Figure 3, Log Matching), so they also
 * determine its command. One command in seven is `null`, as in a leader's no-op entry.
 */
export function entriesOf(terms: readonly Term[], prevIndex: Index = 0): readonly Entry[] {
  return terms.map((term, i) => ({ term, command: commands[((prevIndex + i + 1) * term) % 7] ?? null }))
}

/** Builds a log with the given terms, with its first `gone` entries compacted (project 11). */
export function logOf(terms: readonly Term[], gone: Index = 0): Log {
  return freeze({ base: { index: gone, term: terms[gone - 1] ?? 0 }, entries: entriesOf(terms).slice(gone) })
}

const logs = termLists(3).flatMap((terms) => [0, ...terms].map((_, gone) => ({ terms, log: logOf(terms, gone) })))

/**
 * Figure 2, AppendEntries receiver, steps 2 to 4: returns the resulting entries, or `null` if the message does not
 * match the log.
 */
export function merge(log: Log, prevIndex: Index, prevTerm: Term, news: readonly Entry[]): readonly Entry[] | null {
  const { base, entries } = log
  const at = prevIndex - base.index
  if (at < 0) {
    // The entry before the new ones has been compacted. Check the message at the base instead, if it reaches that far.
    const there = news[-at - 1]
    if (there) return merge(log, base.index, there.term, news.slice(-at))
    return (news.at(-1)?.term ?? prevTerm) <= base.term ? entries : null
  }
  const before = at === 0 ? base : entries[at - 1]
  if (before?.term !== prevTerm) return null
  const hasAll = news.every(({ term }, i) => entries[at + i]?.term === term)
  return hasAll ? entries : entries.slice(0, at).concat(news)
}

const reading: Check = {
  name: "entries are read by index, even if the start of the log has been compacted",
  run: ({ log: project }) => {
    assert.deepEqual(project.emptyLog, logOf([]))
    forAll(logs, ({ terms, log }) => {
      const { base, entries } = log
      assert.deepEqual([project.lastIndex(log), project.lastTerm(log)], [terms.length, terms.at(-1) ?? 0])
      for (const [index, term] of [0, ...terms, null, null].entries()) {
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

const leading: Check = {
  name: "a command is appended as one entry, and terms never decrease",
  run: ({ log: project }) => {
    forAll(logs, ({ terms, log }) => {
      for (const command of commands) {
        assert.deepEqual(project.appendNewCommand(log, 3, command).entries, [...log.entries, { term: 3, command }])
      }
      const older = (terms.at(-1) ?? 0) - 1
      assert.throws(() => project.appendNewCommand(log, older, "x"), /term/)
    })
  },
}

/** Copies an entry with its fields in a different order, as may happen when it is decoded from a message. */
const asRead = ({ command, term }: Entry): Entry => ({ command, term })

const following: Check = {
  name: "a matching message is merged into the log, and only a conflict removes entries",
  run: ({ log: project }) => {
    const messages = [0, 1, 2, 3, 4].flatMap((prevIndex) =>
      [0, 1, 2].flatMap((prevTerm) =>
        termLists(2, prevTerm).map((terms) => ({ prevIndex, prevTerm, news: entriesOf(terms, prevIndex).map(asRead) })),
      ),
    )
    for (const { log } of logs) {
      forAll(messages, ({ prevIndex, prevTerm, news }) => {
        const expected = merge(log, prevIndex, prevTerm, news)
        const { success, log: after } = project.appendEntries(log, prevIndex, prevTerm, news)
        assert.equal(success, expected !== null)
        assert.deepEqual(after, { ...log, entries: expected ?? log.entries })
        if (isDeepStrictEqual(after, log)) assert.equal(after, log) // the same object
      })
    }
  },
}

const invalidArguments: Check = {
  name: "an invalid argument causes an error that mentions it",
  run: ({ log: project }) => {
    const log = logOf([1, 2, 2], 1)
    for (const odd of [-1, 0.5, Number.NaN]) {
      assert.throws(() => project.termAt(log, odd), /index/)
      assert.throws(() => project.entriesFrom(log, 2, odd), /max/)
      assert.throws(() => project.appendNewCommand(log, odd, "x"), /term/)
      assert.throws(() => project.appendEntries(log, odd, 1, []), /prevIndex/)
      assert.throws(() => project.appendEntries(log, 9, odd, []), /prevTerm/)
      assert.throws(() => project.appendEntries(log, 9, 1, [{ term: odd, command: "x" }]), /entries/)
    }
    for (const index of [-1, 0.5, 0, 1, 5]) assert.throws(() => project.entriesFrom(log, index), /index/)
  },
}

export const logChecks: readonly Check[] = [reading, leading, following, invalidArguments]
