// Tests of `appendEntries` on messages that have nothing new, or only some new entries.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group, assertMatches, assertEqual } from "#suite"
import {
  append,
  entries,
  logOf,
  assertEqualLogs,
  formatLog,
  formatCall,
  assertAccepts,
  assertRefuses,
} from "./support/logs.ts"
import { project } from "./support/project.ts"

group("4e", "Late, repeated and empty messages", () => {
  test("4e.1", "entries already in the log are kept, along with all that follow them", { rules: [11] }, () => {
    assertAccepts({
      log: logOf(1, 1, 2, 3),
      prevIndex: 0,
      prevTerm: 0,
      entryTerms: [1, 1],
      expected: logOf(1, 1, 2, 3),
    })
    assertAccepts({
      log: logOf(1, 1, 2, 3),
      prevIndex: 1,
      prevTerm: 1,
      entryTerms: [1, 2],
      expected: logOf(1, 1, 2, 3),
    })
    assertAccepts({ log: logOf(1, 1, 2, 3), prevIndex: 3, prevTerm: 2, entryTerms: [3], expected: logOf(1, 1, 2, 3) })
  })

  test(
    "4e.2",
    "if the log already has some of the entries, only the missing ones are added",
    { rules: [9, 11] },
    () => {
      assertAccepts({ log: logOf(1, 1), prevIndex: 0, prevTerm: 0, entryTerms: [1, 1, 2], expected: logOf(1, 1, 2) })
      assertAccepts({
        log: logOf(1, 1, 2),
        prevIndex: 1,
        prevTerm: 1,
        entryTerms: [1, 2, 2, 2],
        expected: logOf(1, 1, 2, 2, 2),
      })
    },
  )

  test("4e.3", "three old messages that arrive again in reverse order change nothing", { rules: [11] }, () => {
    const messages = [
      { prevIndex: 0, prevTerm: 0, terms: [1, 1] },
      { prevIndex: 2, prevTerm: 1, terms: [1, 2] },
      { prevIndex: 4, prevTerm: 2, terms: [2] },
    ]
    const delivered = messages.toReversed()
    const before = logOf(1, 1, 1, 2, 2)

    let log = before
    for (const { prevIndex, prevTerm, terms } of delivered) {
      log = append({ log, prevIndex, prevTerm, entryTerms: terms }).log
    }

    const received = delivered.map(
      ({ prevIndex, prevTerm, terms }) => `(prevIndex ${prevIndex}, prevTerm ${prevTerm}, terms ${terms.join(" ")})`,
    )
    const scenario = `a log with ${formatLog(before)} receives the leader's last three messages again, newest first`
    assertEqualLogs(log, before, `${scenario}: ${received.join(", then ")}`)
  })

  test("4e.4", "for a message with no entries, the result says whether it matches the log", { rules: [12] }, () => {
    assertRefuses({ log: logOf(1, 1), prevIndex: 3, prevTerm: 1, entryTerms: [] })
    assertRefuses({ log: logOf(1, 1), prevIndex: 2, prevTerm: 2, entryTerms: [] })
    assertAccepts({ log: logOf(1, 1), prevIndex: 2, prevTerm: 1, entryTerms: [], expected: logOf(1, 1) })
    assertAccepts({ log: logOf(), prevIndex: 0, prevTerm: 0, entryTerms: [], expected: logOf() })
  })

  test("4e.5", "a message with no entries does not remove the entries after prevIndex", { rules: [12] }, () => {
    assertAccepts({ log: logOf(1, 1, 2, 3), prevIndex: 2, prevTerm: 1, entryTerms: [], expected: logOf(1, 1, 2, 3) })
    assertAccepts({ log: logOf(1, 1, 2, 3), prevIndex: 0, prevTerm: 0, entryTerms: [], expected: logOf(1, 1, 2, 3) })
  })

  test(
    "4e.6",
    "appending is idempotent: receiving a message twice has the same effect as receiving it once",
    { rules: [13] },
    () => {
      for (const before of [logOf(1), logOf(1, 2, 2), logOf(1, 1, 1, 1)]) {
        const once = append({ log: before, prevIndex: 1, prevTerm: 1, entryTerms: [1, 3] }).log
        const twice = append({ log: once, prevIndex: 1, prevTerm: 1, entryTerms: [1, 3] })

        const scenario = `${formatCall(before, 1, 1, entries({ firstIndex: 2, terms: [1, 3] }))}, twice`
        assertEqual(twice.success, true, scenario)
        assertEqualLogs(twice.log, once, scenario)
      }
    },
  )

  test(
    "4e.7",
    "entries with the same index but different terms conflict, even with equal commands",
    { rules: [14] },
    () => {
      const before = {
        base: { index: 0, term: 0 },
        entries: [
          { term: 1, command: "x" },
          { term: 1, command: "y" },
        ],
      }

      for (const command of ["x", { put: ["x"] }]) {
        const result = project.appendEntries(before, 0, 0, [{ term: 2, command }])
        assertMatches(
          result.log.entries,
          [{ term: 2, command }],
          "a log with terms 1 1 receives a term 2 entry for index 1",
        )
      }
    },
  )
})
