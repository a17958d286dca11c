// Tests of the list `properties`, and of Election Safety and Leader Append-Only.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, group, assertEqual } from "#suite"
import { candidate, compacted, leader, logOf, server } from "../../support/raft/build.ts"
import { figure3 } from "../../support/reference.ts"
import { transitionOf, otherCommandAt, reread, logOfObjects, logOfOneCommand } from "../support/transitions.ts"
import { project, sometimesProperty } from "../support/project.ts"
import { verdictsOf } from "../support/verdicts.ts"

const logAfter = (base: { index: number; term: number }, terms: readonly number[]) =>
  compacted({ index: base.index, term: base.term }, ...terms)

group("8a", "Properties", () => {
  test("8a.7", "Election Safety: broken by a second leader in the same term (split brain)", { rules: [3] }, () => {
    const { assertBroken, assertHolds } = verdictsOf("Election Safety")
    const history = { leaders: { 3: "n3", 7: "n1" } }

    assertBroken(
      "n1 leads, and n2 is elected in the same term",
      transitionOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    assertBroken(
      "n1 was the leader and has since crashed",
      transitionOf({
        before: [server("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    assertBroken(
      "n1 was the leader and has since seen a later term",
      transitionOf({
        before: [server("n1", { currentTerm: 8 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    assertBroken(
      "n2 leads, and n1 is elected in the same term",
      transitionOf({
        before: [server("n1", { currentTerm: 6 }), leader("n2", { currentTerm: 7 })],
        after: { id: "n1", role: "leader", currentTerm: 7 },
        history: { leaders: { 7: "n2" } },
      }),
    )

    assertBroken(
      "the leader of an older term adopts the newer term and keeps leading",
      transitionOf({
        before: [leader("n1", { currentTerm: 5 }), leader("n2", { currentTerm: 7 })],
        after: { id: "n1", role: "leader", currentTerm: 7 },
        history: { leaders: { 5: "n1", 7: "n2" } },
      }),
    )

    assertHolds(
      "n1 was the leader in an older term",
      transitionOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 8 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )
  })

  test("8a.8", "Leader Append-Only: broken when a leader's entry is removed or changed", { rules: [4] }, () => {
    const { assertBroken, assertHolds } = verdictsOf("Leader Append-Only")
    const before = [leader("n1", { currentTerm: 7, log: logOf(2, 7, 7) })]
    assertBroken("its last entry was removed", transitionOf({ before, after: { id: "n1", log: logOf(2, 7) } }))
    assertBroken("all its entries were removed", transitionOf({ before, after: { id: "n1", log: logOf() } }))
    assertBroken("its last entry is different", transitionOf({ before, after: { id: "n1", log: logOf(2, 7, 8) } }))
    assertBroken("its first entry is different", transitionOf({ before, after: { id: "n1", log: logOf(3, 7, 7) } }))

    assertBroken(
      "its first entry is different, and an entry was appended",
      transitionOf({ before, after: { id: "n1", log: logOf(3, 7, 7, 7) } }),
    )

    assertBroken(
      "its last entry has a different command",
      transitionOf({ before, after: { id: "n1", log: otherCommandAt(3, logOf(2, 7, 7)) } }),
    )

    assertBroken(
      "its first entry has a different command, and an entry was appended",
      transitionOf({ before, after: { id: "n1", log: otherCommandAt(1, logOf(2, 7, 7, 7)) } }),
    )

    assertBroken(
      "its first entry was compacted, and the last one was removed",
      transitionOf({ before, after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [7]) } }),
    )

    assertBroken(
      "its first entry was compacted, and the second one is different",
      transitionOf({ before, after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [6, 7]) } }),
    )

    assertBroken(
      "its log is compacted, and the last entry was removed",
      transitionOf({
        before: [leader("n1", { currentTerm: 7, log: logAfter({ index: 1, term: 2 }, [7, 7]) })],
        after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [7]) },
      }),
    )

    assertHolds("it appends an entry", transitionOf({ before, after: { id: "n1", log: logOf(2, 7, 7, 7) } }))

    assertBroken(
      "its entry has the same command as before, but a different term",
      transitionOf({
        before: [leader("n1", { currentTerm: 7, log: logOfOneCommand(2) })],
        after: { id: "n1", log: logOfOneCommand(7) },
      }),
    )
  })

  test("8a.17", "Election Safety holds with leaders in different terms", { rules: [3, 9] }, () => {
    const { assertBroken, assertHolds } = verdictsOf("Election Safety")
    const before = [leader("n1", { currentTerm: 7 })]

    assertHolds(
      "n1 was the leader in an older term",
      transitionOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 8 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )

    assertHolds(
      "n2 is only a candidate",
      transitionOf({
        before,
        after: { id: "n2", role: "candidate", currentTerm: 7 },
        history: { leaders: { 7: "n1" } },
      }),
    )

    assertHolds(
      "n2 is a follower",
      transitionOf({ before, after: { id: "n2", currentTerm: 7 }, history: { leaders: { 7: "n1" } } }),
    )

    assertHolds(
      "the leader accepts a command",
      transitionOf({ before, after: { id: "n1", log: logOf(7) }, history: { leaders: { 7: "n1" } } }),
    )

    assertHolds(
      "n1 is elected again",
      transitionOf({
        before: [candidate("n1", { currentTerm: 8 })],
        after: { id: "n1", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )

    assertHolds(
      "there was no leader before",
      transitionOf({ before: [candidate("n1", { currentTerm: 7 })], after: { id: "n1", role: "leader" } }),
    )

    assertBroken(
      "n1 leads, and n2 is elected in the same term",
      transitionOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )
  })

  test(
    "8a.18",
    "Leader Append-Only holds when a leader appends or compacts, and for servers that are not leaders",
    { rules: [4, 9] },
    () => {
      const { assertBroken, assertHolds } = verdictsOf("Leader Append-Only")
      const before = [leader("n1", { currentTerm: 7, log: logOf(2, 7, 7) })]
      assertHolds("a leader appends an entry", transitionOf({ before, after: { id: "n1", log: logOf(2, 7, 7, 7) } }))

      assertHolds(
        "the entries are equal but are new objects",
        transitionOf({ before, after: { id: "n1", log: reread(logOf(2, 7, 7)) } }),
      )

      assertHolds(
        "a leader compacts its log",
        transitionOf({ before, after: { id: "n1", log: logAfter({ index: 2, term: 7 }, [7]) } }),
      )
      assertHolds(
        "a leader compacts its whole log",
        transitionOf({ before, after: { id: "n1", log: logAfter({ index: 3, term: 7 }, []) } }),
      )

      assertHolds(
        "a follower loses entries",
        transitionOf({
          before: [server("n1", { currentTerm: 7, log: logOf(2, 7, 7) })],
          after: { id: "n1", log: logOf(2) },
        }),
      )

      assertHolds(
        "it loses entries as it is elected (strange, but it was not the leader before)",
        transitionOf({
          before: [candidate("n1", { currentTerm: 7, log: logOf(2, 7, 7) })],
          after: { id: "n1", role: "leader", currentTerm: 7, log: logOf(2) },
        }),
      )

      assertHolds(
        "a leader is deposed and loses entries in the same step",
        transitionOf({ before, after: { id: "n1", role: "follower", currentTerm: 8, log: logOf(2) } }),
      )

      assertHolds(
        "the leader of term 7 becomes the leader of term 8 (the rule applies only within one term)",
        transitionOf({ before, after: { id: "n1", role: "leader", currentTerm: 8, log: logOf(2) } }),
      )

      assertHolds(
        "equal commands with their properties in a different order",
        transitionOf({
          before: [leader("n1", { currentTerm: 7, log: logOfObjects(2, 7) })],
          after: { id: "n1", log: reread(logOfObjects(2, 7)) },
        }),
      )

      assertBroken("a leader loses an entry", transitionOf({ before, after: { id: "n1", log: logOf(2, 7) } }))

      assertHolds(
        "a leader steps down within its term, and loses entries in the same step",
        transitionOf({ before, after: { id: "n1", role: "follower", log: logOf(2) } }),
      )
    },
  )

  test("8a.24", "the first eight `properties` have the right names, kinds and scopes", { rules: [10] }, () => {
    const safety = project.properties.slice(0, figure3.length)
    const others = project.properties.slice(figure3.length)
    const descriptions = [
      ...safety.map(({ name, kind, of }) => `${name}: ${kind}, of a ${of}`),
      ...others.map(({ name, kind }) => `${name}: ${kind}`),
    ]
    const expected = [
      "Election Safety: always, of a state",
      "Leader Append-Only: always, of a step",
      "Log Matching: always, of a state",
      "Leader Completeness: always, of a state",
      "State Machine Safety: always, of a state",
      "a leader is elected: sometimes",
      "an entry is committed: sometimes",
      "entries are committed in two terms: sometimes",
    ]
    assertEqual(descriptions.slice(0, 8), expected, "the first eight items in `properties`")
    assertEqual(new Set(descriptions).size, descriptions.length, "the number of distinct names in `properties`")

    const quiet = transitionOf({ after: { id: "n2", currentTerm: 1 } })
    for (const { name, kind } of project.properties) {
      if (kind === "always") verdictsOf(name).assertHolds("a new cluster", quiet)
    }
    assertEqual(
      sometimesProperty("a leader is elected").happens(quiet),
      false,
      'a new cluster: whether "a leader is elected" is true',
    )
  })
})
