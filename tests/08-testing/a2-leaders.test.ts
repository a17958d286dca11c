// The shorthand for moments and histories is explained in `moments.ts`.
import { check, group, same } from "#suite"
import { candidate, compacted, leader, logOf, server } from "../raft/build.ts"
import { figure3 } from "../raft/reference.ts"
import { momentOf, otherCommandAt, reread, logOfObjects } from "./moments.ts"
import { project, sometimesProperty } from "./project.ts"
import { verdictsOf } from "./verdicts.ts"

const logAfter = (base: { index: number; term: number }, terms: readonly number[]) =>
  compacted(base.index, base.term, ...terms)

group("8a", "Properties", () => {
  check("8a.7", [9], "the first eight `properties` have the right names, kinds and scopes", () => {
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
    same(descriptions.slice(0, 8), expected, "the first eight items in `properties`")
    same(new Set(descriptions).size, descriptions.length, "the number of distinct names in `properties`")

    const quiet = momentOf({ after: { id: "n2", currentTerm: 1 } })
    for (const { name, kind } of project.properties) {
      if (kind === "always") verdictsOf(name).expectHolds("a new cluster", quiet)
    }
    same(
      sometimesProperty("a leader is elected").happens(quiet),
      false,
      'a new cluster: whether "a leader is elected" is true',
    )
  })

  check("8a.8", [3], "Election Safety: broken by a second leader in the same term", () => {
    const { expectBroken, expectHolds } = verdictsOf("Election Safety")
    const history = { leaders: { 3: "n3", 7: "n1" } }

    expectBroken(
      "n1 leads, and n2 is elected in the same term",
      momentOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    expectBroken(
      "n1 was the leader and has since crashed",
      momentOf({
        before: [server("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    expectBroken(
      "n1 was the leader and has since seen a later term",
      momentOf({
        before: [server("n1", { currentTerm: 8 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history,
      }),
    )

    expectBroken(
      "n2 leads, and n1 is elected in the same term",
      momentOf({
        before: [server("n1", { currentTerm: 6 }), leader("n2", { currentTerm: 7 })],
        after: { id: "n1", role: "leader", currentTerm: 7 },
        history: { leaders: { 7: "n2" } },
      }),
    )

    expectBroken(
      "the leader of an older term adopts the newer term and keeps leading",
      momentOf({
        before: [leader("n1", { currentTerm: 5 }), leader("n2", { currentTerm: 7 })],
        after: { id: "n1", role: "leader", currentTerm: 7 },
        history: { leaders: { 5: "n1", 7: "n2" } },
      }),
    )

    expectHolds(
      "n1 was the leader in an older term",
      momentOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 8 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )
  })

  check("8a.9", [3, 10], "Election Safety holds with leaders in different terms", () => {
    const { expectBroken, expectHolds } = verdictsOf("Election Safety")
    const before = [leader("n1", { currentTerm: 7 })]

    expectHolds(
      "n1 was the leader in an older term",
      momentOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 8 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )

    expectHolds(
      "n2 is only a candidate",
      momentOf({ before, after: { id: "n2", role: "candidate", currentTerm: 7 }, history: { leaders: { 7: "n1" } } }),
    )

    expectHolds(
      "n2 is a follower",
      momentOf({ before, after: { id: "n2", currentTerm: 7 }, history: { leaders: { 7: "n1" } } }),
    )

    expectHolds(
      "the leader accepts a command",
      momentOf({ before, after: { id: "n1", log: logOf(7) }, history: { leaders: { 7: "n1" } } }),
    )

    expectHolds(
      "n1 is elected again",
      momentOf({
        before: [candidate("n1", { currentTerm: 8 })],
        after: { id: "n1", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )

    expectHolds(
      "there was no leader before",
      momentOf({ before: [candidate("n1", { currentTerm: 7 })], after: { id: "n1", role: "leader" } }),
    )

    expectBroken(
      "n1 leads, and n2 is elected in the same term",
      momentOf({
        before: [leader("n1", { currentTerm: 7 }), candidate("n2", { currentTerm: 7 })],
        after: { id: "n2", role: "leader" },
        history: { leaders: { 7: "n1" } },
      }),
    )
  })

  check("8a.10", [4], "Leader Append-Only: broken when a leader's entry is removed or changed", () => {
    const { expectBroken, expectHolds } = verdictsOf("Leader Append-Only")
    const before = [leader("n1", { currentTerm: 7, log: logOf(2, 7, 7) })]
    expectBroken("its last entry was removed", momentOf({ before, after: { id: "n1", log: logOf(2, 7) } }))
    expectBroken("all its entries were removed", momentOf({ before, after: { id: "n1", log: logOf() } }))
    expectBroken("its last entry is different", momentOf({ before, after: { id: "n1", log: logOf(2, 7, 8) } }))
    expectBroken("its first entry is different", momentOf({ before, after: { id: "n1", log: logOf(3, 7, 7) } }))

    expectBroken(
      "its first entry is different, and an entry was appended",
      momentOf({ before, after: { id: "n1", log: logOf(3, 7, 7, 7) } }),
    )

    expectBroken(
      "its last entry has a different command",
      momentOf({ before, after: { id: "n1", log: otherCommandAt(3, logOf(2, 7, 7)) } }),
    )

    expectBroken(
      "its first entry has a different command, and an entry was appended",
      momentOf({ before, after: { id: "n1", log: otherCommandAt(1, logOf(2, 7, 7, 7)) } }),
    )

    expectBroken(
      "its first entry was compacted, and the last one was removed",
      momentOf({ before, after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [7]) } }),
    )

    expectBroken(
      "its first entry was compacted, and the second one is different",
      momentOf({ before, after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [6, 7]) } }),
    )

    expectBroken(
      "its log is compacted, and the last entry was removed",
      momentOf({
        before: [leader("n1", { currentTerm: 7, log: logAfter({ index: 1, term: 2 }, [7, 7]) })],
        after: { id: "n1", log: logAfter({ index: 1, term: 2 }, [7]) },
      }),
    )

    expectHolds("it appends an entry", momentOf({ before, after: { id: "n1", log: logOf(2, 7, 7, 7) } }))
  })

  check(
    "8a.11",
    [4, 10],
    "Leader Append-Only holds when a leader appends or compacts, and for servers that are not leaders",
    () => {
      const { expectBroken, expectHolds } = verdictsOf("Leader Append-Only")
      const before = [leader("n1", { currentTerm: 7, log: logOf(2, 7, 7) })]
      expectHolds("a leader appends an entry", momentOf({ before, after: { id: "n1", log: logOf(2, 7, 7, 7) } }))

      expectHolds(
        "the entries are equal but are new objects",
        momentOf({ before, after: { id: "n1", log: reread(logOf(2, 7, 7)) } }),
      )

      expectHolds(
        "a leader compacts its log",
        momentOf({ before, after: { id: "n1", log: logAfter({ index: 2, term: 7 }, [7]) } }),
      )
      expectHolds(
        "a leader compacts its whole log",
        momentOf({ before, after: { id: "n1", log: logAfter({ index: 3, term: 7 }, []) } }),
      )

      expectHolds(
        "a follower loses entries",
        momentOf({
          before: [server("n1", { currentTerm: 7, log: logOf(2, 7, 7) })],
          after: { id: "n1", log: logOf(2) },
        }),
      )

      expectHolds(
        "it loses entries as it is elected (strange, but it was not the leader before)",
        momentOf({
          before: [candidate("n1", { currentTerm: 7, log: logOf(2, 7, 7) })],
          after: { id: "n1", role: "leader", currentTerm: 7, log: logOf(2) },
        }),
      )

      expectHolds(
        "a leader is deposed and loses entries in the same step",
        momentOf({ before, after: { id: "n1", role: "follower", currentTerm: 8, log: logOf(2) } }),
      )

      expectHolds(
        "the leader of term 7 becomes the leader of term 8 (the rule applies only within one term)",
        momentOf({ before, after: { id: "n1", role: "leader", currentTerm: 8, log: logOf(2) } }),
      )

      expectHolds(
        "equal commands with their properties in a different order",
        momentOf({
          before: [leader("n1", { currentTerm: 7, log: logOfObjects(2, 7) })],
          after: { id: "n1", log: reread(logOfObjects(2, 7)) },
        }),
      )

      expectBroken("a leader loses an entry", momentOf({ before, after: { id: "n1", log: logOf(2, 7) } }))
    },
  )
})
