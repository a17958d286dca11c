// Tests of the student's property State Machine Safety.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, group } from "#suite"
import { compacted, entries, logOf, server } from "../../support/raft/build.ts"
import { transitionOf, otherCommandAt, reread, logOfObjects, logOfOneCommand } from "../support/transitions.ts"
import { verdictsOf } from "../support/verdicts.ts"

group("8a", "Properties", () => {
  test("8a.15", "State Machine Safety: broken when a different entry is applied at an index", { rules: [7] }, () => {
    const { assertBroken, assertHolds } = verdictsOf("State Machine Safety")
    const history = { applied: entries({ firstIndex: 1, terms: [1, 2, 7] }) }

    assertBroken(
      "an entry from a different term at index 3",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 8), commitIndex: 3, lastApplied: 2 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertBroken(
      "a different command at index 3",
      transitionOf({
        before: [
          server("n2", { currentTerm: 9, log: otherCommandAt(3, logOf(1, 2, 7)), commitIndex: 3, lastApplied: 2 }),
        ],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertBroken(
      "a different entry at index 2, applied together with the first entry",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 3, 3), commitIndex: 2 })],
        after: { id: "n2", lastApplied: 2 },
        history,
      }),
    )

    assertBroken(
      "the first entry differs, the others are the same",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: otherCommandAt(1, logOf(1, 2, 7)), commitIndex: 3 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertBroken(
      "all entries differ, and there are more than were ever applied",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(4, 4, 4, 4, 4), commitIndex: 5 })],
        after: { id: "n2", lastApplied: 5 },
        history,
      }),
    )

    assertBroken(
      "a different entry at index 3 of a compacted log",
      transitionOf({
        before: [
          server("n2", { currentTerm: 9, log: compacted({ index: 1, term: 1 }, 2, 8), commitIndex: 3, lastApplied: 2 }),
        ],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertBroken(
      "an entry that was applied is replaced in the log",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 7), commitIndex: 3, lastApplied: 3 })],
        after: { id: "n2", log: logOf(1, 2, 9, 9) },
        history,
      }),
    )

    assertHolds(
      "the same entry",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 7), commitIndex: 3, lastApplied: 2 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertBroken(
      "the same command at index 1, but from a different term",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOfOneCommand(2), commitIndex: 1 })],
        after: { id: "n2", lastApplied: 1 },
        history: { applied: logOfOneCommand(1).entries },
      }),
    )
  })

  test("8a.21", "State Machine Safety holds if entries are equal, or have not been applied", { rules: [7, 9] }, () => {
    const { assertBroken, assertHolds } = verdictsOf("State Machine Safety")
    const before = [server("n2", { currentTerm: 9, log: logOf(1, 2, 7), commitIndex: 3, lastApplied: 3 })]
    const history = { applied: entries({ firstIndex: 1, terms: [1, 2, 7] }) }

    assertHolds(
      "the same entry",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 7), commitIndex: 3, lastApplied: 2 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertHolds(
      "the entries are equal but are different objects",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: reread(logOf(1, 2, 7)), commitIndex: 3, lastApplied: 2 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )

    assertHolds(
      "a new entry at index 4",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 7, 7), commitIndex: 4, lastApplied: 3 })],
        after: { id: "n2", lastApplied: 4 },
        history,
      }),
    )

    assertHolds(
      "a different entry at index 3, not applied",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2), commitIndex: 2, lastApplied: 2 })],
        after: { id: "n2", log: logOf(1, 2, 8) },
        history,
      }),
    )

    assertHolds(
      "a different entry at index 3, committed but not applied",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 8), commitIndex: 2, lastApplied: 2 })],
        after: { id: "n2", commitIndex: 3 },
        history,
      }),
    )

    assertHolds("a restart", transitionOf({ before, after: { id: "n2", commitIndex: 0, lastApplied: 0 }, history }))

    assertHolds(
      "only the first entry is applied, and it is the same",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 3, 3) })],
        after: { id: "n2", commitIndex: 1, lastApplied: 1 },
        history,
      }),
    )

    assertHolds(
      "its log is compacted",
      transitionOf({ before, after: { id: "n2", log: compacted({ index: 2, term: 2 }, 7) }, history }),
    )

    assertHolds(
      "its log is compacted, and the entry is new",
      transitionOf({
        before: [
          server("n2", { currentTerm: 9, log: compacted({ index: 3, term: 7 }, 7), commitIndex: 4, lastApplied: 3 }),
        ],
        after: { id: "n2", lastApplied: 4 },
        history,
      }),
    )

    assertHolds(
      "equal commands with their properties in a different order",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: reread(logOfObjects(1, 2)), commitIndex: 2 })],
        after: { id: "n2", lastApplied: 2 },
        history: {
          committed: logOfObjects(1, 2).entries.map((entry) => ({ ...entry, by: 2 })),
          applied: logOfObjects(1, 2).entries,
        },
      }),
    )

    assertBroken(
      "an entry from a different term",
      transitionOf({
        before: [server("n2", { currentTerm: 9, log: logOf(1, 2, 8), commitIndex: 3, lastApplied: 2 })],
        after: { id: "n2", lastApplied: 3 },
        history,
      }),
    )
  })
})
