// Tests of `remember`, which updates the history variables after a server's step.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, group, assertMatches, assertEqual, show } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { HistoryVariables } from "../../../projects/08-testing/contract.ts"
import { candidate, compacted, entries, leader, logOf, server } from "../../support/raft/build.ts"
import { formatNode } from "../../support/raft/format.ts"
import { formatApplied } from "../support/format.ts"
import { emptyHistory } from "../../support/reference.ts"
import { committed } from "../support/transitions.ts"
import { project } from "../support/project.ts"

function callRemember(before: Partial<HistoryVariables>, node: RaftNode) {
  const history = { ...emptyHistory, ...before }
  const scenario = `${show(history)}\nthen ${formatNode(node)}${formatApplied(node)}\nthe history afterwards`
  return { history, got: project.remember(history, node), scenario }
}

function assertRemembers(before: Partial<HistoryVariables>, node: RaftNode, changes: Partial<HistoryVariables>): void {
  const { history, got, scenario } = callRemember(before, node)
  const expected = { ...history, ...changes }
  assertMatches(got, expected, scenario)

  const appliedWithBy = got.applied.filter((entry) => "by" in entry)
  assertEqual(appliedWithBy, [], `${scenario}: the entries in \`applied\` that have a \`by\``)
}

function assertSameHistory(before: Partial<HistoryVariables>, node: RaftNode): void {
  assertRemembers(before, node, {})
}

group("8a", "Properties", () => {
  test("8a.1", "`remember` records which server leads a term", { rules: [1] }, () => {
    assertMatches(project.emptyHistory, emptyHistory, "`emptyHistory`")
    const history = { leaders: { 3: "n1", 7: "n2" } }
    assertRemembers({}, leader("n2", { currentTerm: 7 }), { leaders: { 7: "n2" } })
    assertRemembers(history, leader("n1", { currentTerm: 9 }), { leaders: { 3: "n1", 7: "n2", 9: "n1" } })
    assertSameHistory(history, candidate("n1", { currentTerm: 9 }))
    assertSameHistory(history, server("n1", { currentTerm: 9 }))
  })

  test(
    "8a.2",
    "`remember` records committed entries, in order, with `by` set to the server's term",
    { rules: [1] },
    () => {
      assertMatches(project.emptyHistory, emptyHistory, "`emptyHistory`")
      assertRemembers({}, server("n2", { currentTerm: 7, log: logOf(1, 1, 4, 4), commitIndex: 3 }), {
        committed: committed({ term: 1, by: 7 }, { term: 1, by: 7 }, { term: 4, by: 7 }),
      })

      assertRemembers(
        { committed: committed({ term: 1, by: 7 }, { term: 1, by: 7 }, { term: 4, by: 7 }) },
        leader("n3", { currentTerm: 9, log: logOf(1, 1, 4, 4), commitIndex: 4 }),
        {
          leaders: { 9: "n3" },
          committed: committed({ term: 1, by: 7 }, { term: 1, by: 7 }, { term: 4, by: 7 }, { term: 4, by: 9 }),
        },
      )
    },
  )

  test("8a.3", "`remember` records applied entries", { rules: [1] }, () => {
    assertRemembers(
      { committed: committed({ term: 1, by: 7 }, { term: 1, by: 7 }, { term: 4, by: 7 }, { term: 4, by: 7 }) },
      server("n2", { currentTerm: 7, log: logOf(1, 1, 4, 4), commitIndex: 4, lastApplied: 2 }),
      { applied: entries({ firstIndex: 1, terms: [1, 1] }) },
    )

    assertRemembers(
      {
        committed: committed({ term: 1, by: 7 }, { term: 1, by: 7 }, { term: 4, by: 7 }, { term: 4, by: 7 }),
        applied: entries({ firstIndex: 1, terms: [1, 1] }),
      },
      server("n2", { currentTerm: 7, log: logOf(1, 1, 4, 4), commitIndex: 4, lastApplied: 4 }),
      { applied: entries({ firstIndex: 1, terms: [1, 1, 4, 4] }) },
    )

    // A faulty server applies another entry than the one that is recorded as committed.
    assertRemembers(
      { committed: committed({ term: 1, by: 1 }) },
      server("n2", { currentTerm: 7, log: logOf(4), commitIndex: 1, lastApplied: 1 }),
      { applied: entries({ firstIndex: 1, terms: [4] }) },
    )
  })

  test("8a.4", "`remember` never removes what it has recorded", { rules: [1] }, () => {
    const history = {
      leaders: { 7: "n2" },
      committed: committed({ term: 1, by: 7 }, { term: 4, by: 7 }),
      applied: entries({ firstIndex: 1, terms: [1, 4] }),
    }
    assertSameHistory(history, leader("n3", { currentTerm: 7 }))

    assertRemembers(history, server("n3", { currentTerm: 9, log: logOf(2, 2, 9), commitIndex: 3, lastApplied: 3 }), {
      committed: committed({ term: 1, by: 7 }, { term: 4, by: 7 }, { term: 9, by: 9 }),
      applied: entries({ firstIndex: 1, terms: [1, 4, 9] }),
    })

    assertSameHistory(history, server("n3", { currentTerm: 9, log: logOf(1, 4), commitIndex: 1, lastApplied: 1 }))
  })

  test("8a.5", "`remember` records only entries that are in the log", { rules: [1] }, () => {
    assertMatches(project.emptyHistory, emptyHistory, "`emptyHistory`")

    assertRemembers({}, server("n2", { currentTerm: 7, log: logOf(1, 4), commitIndex: 5, lastApplied: 5 }), {
      committed: committed({ term: 1, by: 7 }, { term: 4, by: 7 }),
      applied: entries({ firstIndex: 1, terms: [1, 4] }),
    })

    assertSameHistory(
      {
        committed: committed({ term: 1, by: 4 }, { term: 4, by: 4 }),
        applied: entries({ firstIndex: 1, terms: [1, 4] }),
      },
      server("n3", { currentTerm: 7, log: compacted({ index: 3, term: 4 }, 4, 4), commitIndex: 5, lastApplied: 5 }),
    )

    assertRemembers(
      {
        committed: committed({ term: 1, by: 4 }, { term: 4, by: 4 }, { term: 4, by: 4 }),
        applied: entries({ firstIndex: 1, terms: [1, 4, 4] }),
      },
      server("n3", { currentTerm: 7, log: compacted({ index: 3, term: 4 }, 4, 4), commitIndex: 5, lastApplied: 5 }),
      {
        committed: committed(
          { term: 1, by: 4 },
          { term: 4, by: 4 },
          { term: 4, by: 4 },
          { term: 4, by: 7 },
          { term: 4, by: 7 },
        ),
        applied: entries({ firstIndex: 1, terms: [1, 4, 4, 4, 4] }),
      },
    )

    assertRemembers(
      { committed: committed({ term: 1, by: 1 }), applied: entries({ firstIndex: 1, terms: [1] }) },
      server("n3", { currentTerm: 7, log: compacted({ index: 1, term: 1 }, 4, 4), commitIndex: 2, lastApplied: 2 }),
      {
        committed: committed({ term: 1, by: 1 }, { term: 4, by: 7 }),
        applied: entries({ firstIndex: 1, terms: [1, 4] }),
      },
    )
  })

  test("8a.6", "when nothing is new, `remember` leaves the history as it is", { rules: [2] }, () => {
    const history = {
      leaders: { 7: "n2" },
      committed: committed({ term: 1, by: 7 }),
      applied: entries({ firstIndex: 1, terms: [1] }),
    }
    assertSameHistory(history, server("n1", { currentTerm: 7 }))
    assertSameHistory(history, server("n1", { currentTerm: 7, log: logOf(1, 4), commitIndex: 1, lastApplied: 1 }))
    assertSameHistory(history, leader("n2", { currentTerm: 7, log: logOf(1, 4), commitIndex: 1, lastApplied: 1 }))
    assertSameHistory(history, leader("n3", { currentTerm: 7, log: logOf(1, 4) }))
    assertSameHistory(history, server("n1", { currentTerm: 7, log: logOf(1), commitIndex: 9, lastApplied: 9 }))

    assertSameHistory(
      history,
      server("n1", { currentTerm: 7, log: compacted({ index: 2, term: 1 }, 4), commitIndex: 3, lastApplied: 3 }),
    )

    assertRemembers(history, leader("n1", { currentTerm: 8, log: logOf(1, 4), commitIndex: 2, lastApplied: 2 }), {
      leaders: { 7: "n2", 8: "n1" },
      committed: committed({ term: 1, by: 7 }, { term: 4, by: 8 }),
      applied: entries({ firstIndex: 1, terms: [1, 4] }),
    })
  })
})
