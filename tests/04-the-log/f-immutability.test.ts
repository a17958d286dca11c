// Tests that no function modifies a log, and that an unchanged log is not copied.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group, assertEqual } from "#suite"
import {
  append,
  compacted,
  logOf,
  assertEqualLogs,
  assertSameObject,
  formatLog,
  assertRefuses,
  assertReturnsSameLog,
} from "./support/logs.ts"
import { project } from "./support/project.ts"

group("4f", "A log that does not change", () => {
  test("4f.1", "if nothing changed, the result contains the same log object", { rules: [15] }, () => {
    const log = logOf(1, 1, 2)
    assertReturnsSameLog({ log, prevIndex: 3, prevTerm: 2, entryTerms: [] })
    assertReturnsSameLog({ log, prevIndex: 1, prevTerm: 1, entryTerms: [1] })
    assertReturnsSameLog({ log, prevIndex: 0, prevTerm: 0, entryTerms: [1, 1, 2] })
  })

  test("4f.2", "a refusal changes nothing, even if the new entries conflict with old ones", { rules: [8, 15] }, () => {
    assertRefuses({ log: logOf(1, 1, 2, 2, 2), prevIndex: 3, prevTerm: 1, entryTerms: [4, 4] })
    assertRefuses({ log: logOf(1, 1, 2, 2, 2), prevIndex: 6, prevTerm: 2, entryTerms: [4] })

    const log = logOf(1, 1, 2)
    assertReturnsSameLog({ log, prevIndex: 2, prevTerm: 9, entryTerms: [9] })
    assertReturnsSameLog({ log, prevIndex: 7, prevTerm: 2, entryTerms: [9] })
  })

  test(
    "4f.3",
    "entries with the same index and term are the same; commands are not compared",
    { rules: [14, 15] },
    () => {
      const before = { base: { index: 0, term: 0 }, entries: [{ term: 1, command: { a: 1, b: [2] } }] }
      const result = project.appendEntries(before, 0, 0, [{ term: 1, command: { a: 2 } }])
      assertEqual(
        result.success,
        true,
        "an entry with the same index and term as one in the log, but a different command",
      )
      assertSameObject(result.log, before, "`result.log`, when the log already has that entry")
    },
  )

  test("4f.4", "no function modifies the log passed to it", { rules: [15] }, () => {
    const log = logOf(1, 1, 2, 2)
    append({ log, prevIndex: 2, prevTerm: 1, entryTerms: [5, 5] })
    project.appendNewCommand(log, 7, "go")
    project.entriesFrom(log, 1)
    assertEqualLogs(log, logOf(1, 1, 2, 2), "the original log, after calls to appendEntries and appendNewCommand")
  })

  test("4f.5", "the base never moves, and an unchanged log is returned as the same object", { rules: [15] }, () => {
    const log = compacted({ index: 5, term: 3 }, 3)
    assertReturnsSameLog({ log, prevIndex: 5, prevTerm: 3, entryTerms: [] })
    assertReturnsSameLog({ log, prevIndex: 5, prevTerm: 3, entryTerms: [3] })
    assertReturnsSameLog({ log, prevIndex: 6, prevTerm: 3, entryTerms: [] })
    assertReturnsSameLog({ log, prevIndex: 6, prevTerm: 4, entryTerms: [4] })
    assertReturnsSameLog({ log, prevIndex: 9, prevTerm: 3, entryTerms: [3] })

    assertEqualLogs(log, compacted({ index: 5, term: 3 }, 3), `a log with ${formatLog(log)}, after all these messages`)
  })
})
