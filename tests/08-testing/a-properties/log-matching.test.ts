// Tests of the student's property Log Matching.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, group } from "#suite"
import type { Log } from "../../../projects/03-planning/contract.ts"
import { compacted, logOf, server } from "../../support/raft/build.ts"
import { transitionOf, otherCommandAt, reread, logOfObjects, logOfOneCommand } from "../support/transitions.ts"
import { verdictsOf } from "../support/verdicts.ts"

/**
 * Checks that Log Matching gives this verdict on two logs. The logs are tried on different servers and in both orders,
 * since the verdict must not depend on which server has which log, on which log changed last, or on whether the
 * servers are in the same term.
 */
function assertLogs(verdict: "holds" | "broken", label: string, first: Log, second: Log): void {
  const { assertHolds, assertBroken } = verdictsOf("Log Matching")
  const expect = verdict === "holds" ? assertHolds : assertBroken
  const placements = [
    { id: "n1", log: first, otherId: "n3", otherLog: second, currentTerm: 9 },
    { id: "n3", log: second, otherId: "n1", otherLog: first, currentTerm: 9 },
    { id: "n3", log: second, otherId: "n2", otherLog: first, currentTerm: 10 },
  ]

  for (const { id, log, otherId, otherLog, currentTerm } of placements) {
    const before = [server(otherId, { currentTerm: 9, log: otherLog })]
    expect(label, transitionOf({ before, after: { id, currentTerm, log } }))
  }
}

group("8a", "Properties", () => {
  test("8a.9", "Log Matching: broken when entries with the same index and term differ", { rules: [5] }, () => {
    assertLogs("broken", "the first entry's command differs", otherCommandAt(1, logOf(7)), logOf(7))
    assertLogs("broken", "the last entry's command differs", otherCommandAt(2, logOf(2, 7)), logOf(2, 7))

    assertLogs(
      "broken",
      "an entry's command differs, and so do later entries",
      otherCommandAt(2, logOf(2, 7, 7)),
      logOf(2, 7, 8),
    )

    assertLogs(
      "broken",
      "the shorter log's last entry differs from the longer log's entry at that index",
      logOf(2, 7, 8, 8),
      otherCommandAt(2, logOf(2, 7)),
    )

    assertLogs(
      "broken",
      "the first entry's command differs, and commands are objects",
      logOfObjects(2, 7),
      otherCommandAt(1, logOfObjects(2, 7)),
    )

    assertLogs("holds", "the last entries have different terms", otherCommandAt(2, logOf(2, 7)), logOf(2, 8))

    assertLogs(
      "broken",
      "the commands are objects that differ only in a nested value",
      otherCommandAt(1, logOf(7), { set: { x: 1 } }),
      otherCommandAt(1, logOf(7), { set: { x: 2 } }),
    )
  })

  test(
    "8a.10",
    "Log Matching: broken when two logs match at one index but differ at an earlier one",
    { rules: [5] },
    () => {
      assertLogs("broken", "entry 2 matches, entry 1 differs", logOf(2, 7), logOf(3, 7))
      assertLogs("broken", "entries 3 and 4 match, entry 2 differs", logOf(1, 2, 6, 7), logOf(1, 3, 6, 7))
      assertLogs("broken", "entry 3 matches, entries 2 and 4 differ", logOf(1, 2, 6, 7, 8), logOf(1, 3, 6, 9))

      assertLogs(
        "broken",
        "entry 3 matches, entry 1 has a different command",
        otherCommandAt(1, logOf(1, 2, 7)),
        logOf(1, 2, 7),
      )

      assertLogs(
        "broken",
        "entry 4 matches, entry 3 differs; one log is compacted",
        compacted({ index: 2, term: 1 }, 2, 7),
        logOf(1, 1, 3, 7),
      )

      assertLogs(
        "broken",
        "both logs are compacted; entry 3 has the same term, but a different command",
        compacted({ index: 1, term: 1 }, 1, 7),
        otherCommandAt(3, compacted({ index: 2, term: 1 }, 7, 7)),
      )

      assertLogs("holds", "the logs do not match again after they diverge", logOf(1, 2, 6), logOf(1, 3, 7))

      assertLogs(
        "broken",
        "entry 2 matches, entry 1 differs only in its term",
        logOfOneCommand(2, 7),
        logOfOneCommand(3, 7),
      )
    },
  )

  test(
    "8a.11",
    "Log Matching: broken when a server appends matching entries after an old entry that does not match",
    { rules: [5] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Log Matching")
      const before = [
        server("n1", { currentTerm: 9, log: logOf(1, 2) }),
        server("n3", { currentTerm: 9, log: logOf(1, 3, 6, 7) }),
      ]

      assertBroken(
        "entries 3 and 4 match, entry 2 differs",
        transitionOf({ before, after: { id: "n1", log: logOf(1, 2, 6, 7) } }),
      )

      assertHolds(
        "the old entry is also replaced",
        transitionOf({ before, after: { id: "n1", log: logOf(1, 3, 6, 7) } }),
      )
    },
  )

  test(
    "8a.19",
    "Log Matching holds when terms differ, and compares only entries that both logs have",
    { rules: [5, 9] },
    () => {
      assertLogs("holds", "the logs are the same", logOf(1, 2, 7), logOf(1, 2, 7))
      assertLogs("holds", "the logs are equal but are different objects", logOf(1, 2, 7), reread(logOf(1, 2, 7)))
      assertLogs("holds", "one log is longer", logOf(1, 2), logOf(1, 2, 7, 7))
      assertLogs("holds", "uncommitted entries from two leaders", logOf(1, 2, 2), logOf(1, 3, 3))
      assertLogs(
        "holds",
        "uncommitted entries from two leaders, and one log is shorter",
        logOf(1, 2, 2, 2),
        logOf(1, 3),
      )
      assertLogs("holds", "one log is empty", logOf(), logOf(4, 4))
      assertLogs("holds", "the logs have nothing in common", logOf(2), logOf(3))

      assertLogs(
        "holds",
        "equal commands with their properties in a different order",
        logOfObjects(2, 7),
        reread(logOfObjects(2, 7)),
      )

      assertLogs("holds", "one log is compacted", compacted({ index: 2, term: 2 }, 7), logOf(1, 2, 7))
      assertLogs("holds", "one log is fully compacted", compacted({ index: 3, term: 7 }), logOf(1, 2, 7, 7))
      assertLogs("holds", "one log starts after the other ends", compacted({ index: 4, term: 7 }, 7), logOf(1, 2))
      assertLogs(
        "holds",
        "both logs are compacted",
        compacted({ index: 1, term: 1 }, 2, 7),
        compacted({ index: 2, term: 2 }, 7),
      )
      assertLogs("broken", "entry 3 matches, entry 2 differs", logOf(1, 2, 7), logOf(1, 3, 7))
    },
  )
})
