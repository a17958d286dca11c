// Tests of how `appendEntries` stores new entries, and removes those that conflict.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group, assertEqual } from "#suite"
import { entries } from "../support/raft/build.ts"
import { onFullStack } from "./support/full-stack.ts"
import { logOf, assertAccepts } from "./support/logs.ts"
import { sampledProject } from "./support/project.ts"

group("4d", "A follower stores the entries of a message that matches", () => {
  test("4d.1", "new entries are appended right after prevIndex", { rules: [9] }, () => {
    assertAccepts({ log: logOf(1), prevIndex: 1, prevTerm: 1, entryTerms: [1], expected: logOf(1, 1) })
    assertAccepts({
      log: logOf(1, 1),
      prevIndex: 2,
      prevTerm: 1,
      entryTerms: [2, 3, 3],
      expected: logOf(1, 1, 2, 3, 3),
    })

    const before = logOf(1)
    const many = entries({ firstIndex: 2, terms: Array<number>(12_000).fill(3) })
    onFullStack(() => {
      const { log } = sampledProject.appendEntries(before, 1, 1, many)
      assertEqual(log.entries.length, 12_001, "a log of one entry receives 12,000 more: the number of entries")
    })
  })

  test("4d.2", "a message with prevIndex 0 and prevTerm 0 always matches the log", { rules: [7, 9] }, () => {
    assertAccepts({ log: logOf(), prevIndex: 0, prevTerm: 0, entryTerms: [1], expected: logOf(1) })
    assertAccepts({ log: logOf(), prevIndex: 0, prevTerm: 0, entryTerms: [1, 1, 2], expected: logOf(1, 1, 2) })
    assertAccepts({ log: logOf(1), prevIndex: 0, prevTerm: 0, entryTerms: [1, 1], expected: logOf(1, 1) })
  })

  test("4d.3", "a conflicting entry is removed, along with all entries that follow it", { rules: [10] }, () => {
    assertAccepts({ log: logOf(1, 1, 2, 2, 2), prevIndex: 2, prevTerm: 1, entryTerms: [3], expected: logOf(1, 1, 3) })
    assertAccepts({
      log: logOf(1, 1, 2, 2, 2),
      prevIndex: 1,
      prevTerm: 1,
      entryTerms: [1, 3],
      expected: logOf(1, 1, 3),
    })
    assertAccepts({ log: logOf(2, 2), prevIndex: 0, prevTerm: 0, entryTerms: [1], expected: logOf(1) })
    assertAccepts({ log: logOf(1, 3, 3, 3), prevIndex: 1, prevTerm: 1, entryTerms: [2, 2], expected: logOf(1, 2, 2) })
  })
})
