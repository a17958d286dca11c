// Tests of how `appendEntries` stores new entries, and removes those that conflict.
// The shorthand for logs and messages is explained in `logs.ts`.
import { test, group } from "#suite"
import { accepts, logOf } from "./support/logs.ts"

group("4d", "A follower stores the entries of a message that matches", () => {
  test("4d.1", "new entries are appended right after prevIndex", { rules: [9] }, () => {
    accepts(logOf(1), 1, 1, [1], logOf(1, 1))
    accepts(logOf(1, 1), 2, 1, [2, 3, 3], logOf(1, 1, 2, 3, 3))
  })

  test("4d.2", "a message with prevIndex 0 and prevTerm 0 always matches the log", { rules: [7, 9] }, () => {
    accepts(logOf(), 0, 0, [1], logOf(1))
    accepts(logOf(), 0, 0, [1, 1, 2], logOf(1, 1, 2))
    accepts(logOf(1), 0, 0, [1, 1], logOf(1, 1))
  })

  test("4d.3", "a conflicting entry is removed, along with all entries that follow it", { rules: [10] }, () => {
    accepts(logOf(1, 1, 2, 2, 2), 2, 1, [3], logOf(1, 1, 3))
    accepts(logOf(1, 1, 2, 2, 2), 1, 1, [1, 3], logOf(1, 1, 3))
    accepts(logOf(2, 2), 0, 0, [1], logOf(1))
    accepts(logOf(1, 3, 3, 3), 1, 1, [2, 2], logOf(1, 2, 2))
  })
})
