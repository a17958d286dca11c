// Tests of the messages that `appendEntries` must refuse.
// The shorthand for logs and messages is explained in `support/logs.ts`.
import { test, group } from "#suite"
import { compacted, logOf, assertRefuses } from "./support/logs.ts"

group("4c", "A follower refuses messages that do not match its log", () => {
  test("4c.1", "no gaps: the entry before the new ones must be in the log", { rules: [5] }, () => {
    assertRefuses({ log: logOf(), prevIndex: 1, prevTerm: 1, entryTerms: [1] })
    assertRefuses({ log: logOf(1, 1), prevIndex: 3, prevTerm: 1, entryTerms: [1] })
    assertRefuses({ log: logOf(1, 1), prevIndex: 10, prevTerm: 1, entryTerms: [2, 2] })
    assertRefuses({ log: compacted({ index: 3, term: 2 }, 2), prevIndex: 5, prevTerm: 2, entryTerms: [2] })
  })

  test("4c.2", "the entry before the new ones must have the right term", { rules: [6] }, () => {
    assertRefuses({ log: logOf(1, 1, 2), prevIndex: 3, prevTerm: 3, entryTerms: [3] })
    assertRefuses({ log: logOf(1, 1, 2), prevIndex: 3, prevTerm: 1, entryTerms: [3] })
    assertRefuses({ log: logOf(1, 3, 3), prevIndex: 1, prevTerm: 2, entryTerms: [2] })
  })

  test("4c.3", "at prevIndex 0, the only valid prevTerm is 0", { rules: [6] }, () => {
    assertRefuses({ log: logOf(), prevIndex: 0, prevTerm: 3, entryTerms: [3] })
    assertRefuses({ log: logOf(1, 1), prevIndex: 0, prevTerm: 1, entryTerms: [1] })
  })
})
