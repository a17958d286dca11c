// Tests of the student's property Leader Completeness.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, group } from "#suite"
import { candidate, compacted, leader, logOf, server } from "../../support/raft/build.ts"
import {
  committed,
  transitionOf,
  otherCommandAt,
  reread,
  logOfObjects,
  logOfOneCommand,
} from "../support/transitions.ts"
import { verdictsOf } from "../support/verdicts.ts"

group("8a", "Properties", () => {
  test(
    "8a.12",
    "Leader Completeness: broken when a leader lacks an entry that was committed in an earlier term",
    { rules: [6] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Leader Completeness")
      const history = {
        leaders: { 7: "n1" },
        committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }, { term: 7, by: 7 }),
      }

      assertBroken(
        "a leader is elected without the last committed entry",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "the leader of the very next term lacks the last committed entry",
        transitionOf({
          before: [candidate("n3", { currentTerm: 8, log: logOf(1, 2) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "it lacks a term 2 entry that was committed in term 7",
        transitionOf({
          before: [candidate("n3", { currentTerm: 8, log: logOf(1) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "its log is empty",
        transitionOf({ before: [candidate("n3", { currentTerm: 9 })], after: { id: "n3", role: "leader" }, history }),
      )

      assertBroken(
        "it has a different entry at index 3",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2, 6) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "it has a different entry at index 3, and a longer log",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2, 8, 8) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "it has a different command at index 2",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: otherCommandAt(2, logOf(1, 2, 7)) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "its log is compacted and lacks entry 3",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: compacted({ index: 1, term: 1 }, 2) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertBroken(
        "the only entry was committed in term 1",
        transitionOf({
          before: [candidate("n3", { currentTerm: 5 })],
          after: { id: "n3", role: "leader" },
          history: { committed: committed({ term: 1, by: 1 }) },
        }),
      )

      assertHolds(
        "it has that entry",
        transitionOf({
          before: [candidate("n3", { currentTerm: 5, log: logOf(1) })],
          after: { id: "n3", role: "leader" },
          history: { committed: committed({ term: 1, by: 1 }) },
        }),
      )

      assertBroken(
        "its entry has the committed command, but a different term",
        transitionOf({
          before: [candidate("n3", { currentTerm: 5, log: logOfOneCommand(2) })],
          after: { id: "n3", role: "leader" },
          history: { committed: logOfOneCommand(1).entries.map((entry) => ({ ...entry, by: 1 })) },
        }),
      )

      assertBroken(
        "n3 is elected without the entry, while n1, which has it, already leads a later term",
        transitionOf({
          before: [leader("n1", { currentTerm: 9, log: logOf(1) }), candidate("n3", { currentTerm: 5 })],
          after: { id: "n3", role: "leader" },
          history: { leaders: { 9: "n1" }, committed: committed({ term: 1, by: 1 }) },
        }),
      )

      assertBroken(
        "it lacks entry 2, whose `by` is below its term, although that of entry 1 is not",
        transitionOf({
          before: [candidate("n3", { currentTerm: 5, log: logOf(1) })],
          after: { id: "n3", role: "leader" },
          history: { committed: committed({ term: 1, by: 7 }, { term: 1, by: 1 }) },
        }),
      )
    },
  )

  test(
    "8a.13",
    "Leader Completeness: broken when a leader loses a committed entry, or a slow server commits one that the leader lacks",
    { rules: [6] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Leader Completeness")
      const history = { leaders: { 7: "n1", 9: "n3" }, committed: committed({ term: 1, by: 1 }) }

      assertBroken(
        "a leader's committed entry is replaced",
        transitionOf({
          before: [leader("n3", { currentTerm: 9, log: logOf(1, 7, 9) })],
          after: { id: "n3", log: logOf(1, 8, 9) },
          history: { leaders: { 7: "n1", 9: "n3" }, committed: committed({ term: 1, by: 1 }, { term: 7, by: 7 }) },
        }),
      )

      assertBroken(
        "the term 7 leader, unaware of the new one, commits an entry that the term 9 leader lacks",
        transitionOf({
          before: [
            leader("n1", { currentTerm: 7, log: logOf(1, 7), commitIndex: 1 }),
            leader("n3", { currentTerm: 9, log: logOf(1, 8) }),
          ],
          after: { id: "n1", commitIndex: 2 },
          history,
        }),
      )

      assertBroken(
        "a follower in term 7 is the first to learn that the entry is committed",
        transitionOf({
          before: [
            server("n2", { currentTerm: 7, log: logOf(1, 7), commitIndex: 1 }),
            leader("n3", { currentTerm: 9, log: logOf(1, 8) }),
          ],
          after: { id: "n2", commitIndex: 2 },
          history,
        }),
      )

      assertHolds(
        "the term 9 leader has the entry",
        transitionOf({
          before: [
            server("n2", { currentTerm: 7, log: logOf(1, 7), commitIndex: 1 }),
            leader("n3", { currentTerm: 9, log: logOf(1, 7) }),
          ],
          after: { id: "n2", commitIndex: 2 },
          history,
        }),
      )
    },
  )

  test(
    "8a.14",
    "Leader Completeness: broken when a leader that lacks a committed entry keeps leading in a later term",
    { rules: [6] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Leader Completeness")
      const history = { leaders: { 3: "n3" }, committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }) }

      assertBroken(
        "the term 3 leader, whose log lacks entry 2, learns of term 9 and does not step down",
        transitionOf({
          before: [leader("n3", { currentTerm: 3, log: logOf(1) })],
          after: { id: "n3", currentTerm: 9 },
          history,
        }),
      )

      assertHolds(
        "its log has both entries",
        transitionOf({
          before: [leader("n3", { currentTerm: 3, log: logOf(1, 2) })],
          after: { id: "n3", currentTerm: 9 },
          history,
        }),
      )
    },
  )

  test(
    "8a.20",
    "Leader Completeness holds for followers, and for leaders of the same or earlier terms",
    { rules: [6, 9] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Leader Completeness")
      const history = {
        leaders: { 5: "n3", 7: "n1" },
        committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }, { term: 7, by: 7 }),
      }

      assertHolds(
        "it has all committed entries",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2, 7) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertHolds(
        "it has all committed entries and more",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2, 7, 7, 8) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertHolds(
        "its entries are equal but are different objects",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: reread(logOf(1, 2, 7)) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertHolds(
        "its log is compacted",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: compacted({ index: 2, term: 2 }, 7) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertHolds(
        "its log is fully compacted",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: compacted({ index: 3, term: 7 }) })],
          after: { id: "n3", role: "leader" },
          history,
        }),
      )

      assertHolds(
        "the term 5 leader lacks the entry, but its term precedes the commit",
        transitionOf({
          before: [
            server("n1", { currentTerm: 7, log: logOf(1, 2, 7), commitIndex: 2 }),
            leader("n3", { currentTerm: 5, log: logOf(1, 2) }),
          ],
          after: { id: "n1", commitIndex: 3 },
          history: { leaders: { 5: "n3", 7: "n1" }, committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }) },
        }),
      )

      assertHolds(
        "it leads term 7 itself, so the entry was not committed in an earlier term",
        transitionOf({
          before: [candidate("n3", { currentTerm: 7, log: logOf(1) })],
          after: { id: "n3", role: "leader" },
          history: { ...history, leaders: {} },
        }),
      )

      assertHolds(
        "entry 2, from term 2, was committed in term 7; the term 5 leader need not have it",
        transitionOf({
          before: [leader("n3", { currentTerm: 5, log: logOf(1, 2) })],
          after: { id: "n3", log: logOf(1, 2, 5) },
          history,
        }),
      )

      assertHolds(
        "a candidate lacks committed entries",
        transitionOf({ after: { id: "n3", role: "candidate", currentTerm: 9, log: logOf(1) }, history }),
      )

      assertHolds("a follower lacks committed entries", transitionOf({ after: { id: "n3", currentTerm: 9 }, history }))

      assertHolds(
        "it has equal commands with their properties in a different order",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: reread(logOfObjects(1, 2)) })],
          after: { id: "n3", role: "leader" },
          history: {
            committed: logOfObjects(1, 2).entries.map((entry) => ({ ...entry, by: 2 })),
            applied: logOfObjects(1, 2).entries,
          },
        }),
      )

      assertBroken(
        "it lacks the last committed entry",
        transitionOf({
          before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2) })],
          after: { id: "n3", role: "leader" },
          history: {
            leaders: { 7: "n1" },
            committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }, { term: 7, by: 7 }),
          },
        }),
      )
    },
  )
})
