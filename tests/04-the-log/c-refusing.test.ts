// Tests of the messages that `appendEntries` must refuse.
// The shorthand for logs and messages is explained in `logs.ts`.
import { test, group } from "#suite"
import { compacted, declines, logOf } from "./support/logs.ts"

group("4c", "A follower refuses messages that do not match its log", () => {
  test("4c.1", "no gaps: the entry before the new ones must be in the log", { rules: [5] }, () => {
    declines(logOf(), 1, 1, [1])
    declines(logOf(1, 1), 3, 1, [1])
    declines(logOf(1, 1), 10, 1, [2, 2])
    declines(compacted(3, 2, 2), 5, 2, [2])
  })

  test("4c.2", "the entry before the new ones must have the right term", { rules: [6] }, () => {
    declines(logOf(1, 1, 2), 3, 3, [3])
    declines(logOf(1, 1, 2), 3, 1, [3])
    declines(logOf(1, 3, 3), 1, 2, [2])
  })

  test("4c.3", "at prevIndex 0, the only valid prevTerm is 0", { rules: [6] }, () => {
    declines(logOf(), 0, 3, [3])
    declines(logOf(1, 1), 0, 1, [1])
  })
})
