// Tests of all properties together: their messages, the `sometimes` properties, `inspect`, and random schedules.
// The shorthand for transitions and history variables is explained in `../support/transitions.ts`.
import { test, forSeeds, group, assertTrue, assertMatches, assertEqual, settings } from "#suite"
import type { Property } from "../../../projects/08-testing/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { candidate, entries, leader, logOf, server } from "../../support/raft/build.ts"
import { figure3, inspect, lastIndex, properties } from "../../support/reference.ts"
import { formatAction, formatTransition } from "../support/format.ts"
import { happens, sometimesNames, stateProperty } from "../../support/protocols/toy-properties.ts"
import { committed, transitionOf, otherCommandAt } from "../support/transitions.ts"
import { alwaysProperty, project, sometimesProperty } from "../support/project.ts"
import { referenceRaft, mutantsWithBugs, mutantsWithVariants } from "../../support/protocols/rafts.ts"
import { randomSteps } from "../support/schedules.ts"
import { verdictsOf } from "../support/verdicts.ts"

const variants = await mutantsWithVariants([
  "no-op",
  "pipelining",
  "at-the-heartbeat",
  "whole-term-back",
  "own-structure",
  "apply-one-by-one",
])
const correctRafts = [{ id: "reference", raft: referenceRaft }, ...variants]

const buggyRafts = await mutantsWithBugs([
  "log-gap",
  "log-prev-term-ignored",
  "log-dup-append",
  "propose-old-term",
  "sends-from-prev",
  "commit-self-only",
  "apply-uncommitted",
  "elected-commits",
  "vote-any-log",
  "count-refusals",
  "term-goes-back",
  "leader-keeps-leading",
])

group("8a", "Properties", () => {
  test(
    "8a.16",
    "the sentence describing a broken property mentions the servers, terms and indexes",
    { rules: [8] },
    () => {
      // An instructor's seeds shift all terms, so that code cannot pass with a fixed sentence that lists the numbers
      // below.
      const shift = settings().seedShift
      const shifted = (...terms: readonly number[]) => terms.map((term) => term + shift)
      const shiftedLog = (...terms: readonly number[]) => logOf(...shifted(...terms))
      const currentTerm = 47 + shift
      const n1 = server("n1", { currentTerm, log: shiftedLog(41, 41, 41, 45) })

      verdictsOf("Election Safety").assertMentions(
        ["n1", "n2", currentTerm],
        transitionOf({
          before: [leader("n1", { currentTerm }), candidate("n2", { currentTerm })],
          after: { id: "n2", role: "leader" },
          history: { leaders: { [currentTerm]: "n1" } },
        }),
      )

      verdictsOf("Leader Append-Only").assertMentions(
        ["n2", currentTerm, 5],
        transitionOf({
          before: [leader("n2", { currentTerm, log: shiftedLog(41, 41, 41, 41, 41) })],
          after: { id: "n2", log: shiftedLog(41, 41, 41, 41) },
        }),
      )

      verdictsOf("Log Matching").assertMentions(
        ["n1", "n3", 4],
        transitionOf({
          before: [n1],
          after: { id: "n3", currentTerm, log: otherCommandAt(4, shiftedLog(41, 41, 41, 45)) },
        }),
      )

      verdictsOf("Log Matching").assertMentions(
        ["n1", "n3"], // either index helps: the one at which the logs match, or the one at which they differ
        transitionOf({
          before: [server("n1", { currentTerm, log: shiftedLog(41, 41, 45, 45) })],
          after: { id: "n3", currentTerm, log: shiftedLog(41, 44, 45, 45) },
        }),
      )

      const entry = { term: 41 + shift, by: 45 + shift }
      verdictsOf("Leader Completeness").assertMentions(
        ["n3", currentTerm, 4],
        transitionOf({
          before: [n1, candidate("n3", { currentTerm, log: shiftedLog(41, 41, 41) })],
          after: { id: "n3", role: "leader" },
          history: { committed: committed(entry, entry, entry, entry) },
        }),
      )

      verdictsOf("State Machine Safety").assertMentions(
        ["n3", 4],
        transitionOf({
          before: [server("n3", { currentTerm, log: shiftedLog(41, 41, 41, 46), commitIndex: 4, lastApplied: 3 })],
          after: { id: "n3", lastApplied: 4 },
          history: { applied: entries({ firstIndex: 1, terms: shifted(41, 41, 41, 45) }) },
        }),
      )
    },
  )

  test("8a.22", "correct Rafts violate no property under random schedules", { rules: [9], timeFactor: 6 }, () => {
    forSeeds({ first: 800, count: 3 }, (seed) => {
      for (const { id, raft } of correctRafts) {
        const servers = [3, 5, 4][seed % 3] ?? 3
        for (const { transition, action } of randomSteps(raft, { servers, seed, length: 150 })) {
          if (!transition) continue

          const wrong = project.properties.find(
            (property) => property.kind === "always" && property.broken(transition) !== null,
          )
          if (wrong?.kind !== "always") continue
          assertTrue(false, {
            scenario: `a correct Raft (${id}), after ${formatAction(action)}\n${formatTransition(transition)}`,
            expected: "no property broken",
            got: `${wrong.name}: ${wrong.broken(transition) ?? ""}`,
          })
        }
      }
    })
  })

  test(
    "8a.23",
    "violations in random schedules are found immediately",
    { rules: [3, 4, 5, 6, 7, 9], timeFactor: 6 },
    () => {
      const underTest = figure3.map(({ name }) => alwaysProperty(name))
      forSeeds({ first: 8003, count: 3 }, (seed) => {
        for (const { id, raft } of buggyRafts) {
          for (const { transition, action } of randomSteps(raft, { servers: 3, seed, length: 250 })) {
            if (!transition) continue

            // Rule 7 leaves open whether a server that has lost an applied entry breaks State Machine Safety.
            if (transition.nodes.some(({ log, lastApplied }) => lastApplied > lastIndex(log))) continue

            const expected = figure3.filter((property) => property.broken(transition) !== null).map(({ name }) => name)
            const got = underTest.filter((property) => property.broken(transition) !== null).map(({ name }) => name)
            // Format the transition only on a mismatch, because formatting is the slowest part of this loop.
            if (got.join() !== expected.join()) {
              assertEqual(
                got,
                expected,
                `planted bug: ${id}; after ${formatAction(action)}\n${formatTransition(transition)}\nbroken properties`,
              )
            }
          }
        }
      })
    },
  )

  test("8a.25", "each of the three `sometimes` properties is true exactly when it should be", { rules: [10] }, () => {
    const before = [leader("n2", { currentTerm: 7, log: logOf(7, 7) })]
    verdictsOf("a leader is elected").assertHappens(
      true,
      transitionOf({ before: [candidate("n2", { currentTerm: 7 })], after: { id: "n2", role: "leader" } }),
    )

    verdictsOf("a leader is elected").assertHappens(
      false,
      transitionOf({ after: { id: "n2", role: "candidate", currentTerm: 7 } }),
    )

    verdictsOf("an entry is committed").assertHappens(
      true,
      transitionOf({ before, after: { id: "n2", commitIndex: 1 }, history: { leaders: { 7: "n2" } } }),
    )

    verdictsOf("an entry is committed").assertHappens(
      false,
      transitionOf({ before, after: { id: "n2", log: logOf(7, 7, 7) }, history: { leaders: { 7: "n2" } } }),
    )

    verdictsOf("entries are committed in two terms").assertHappens(
      true,
      transitionOf({
        before: [leader("n3", { currentTerm: 9, log: logOf(7, 7), commitIndex: 1 })],
        after: { id: "n3", commitIndex: 2 },
        history: { committed: committed({ term: 7, by: 7 }) },
      }),
    )

    verdictsOf("entries are committed in two terms").assertHappens(
      false,
      transitionOf({
        before: [leader("n2", { currentTerm: 7, log: logOf(7, 7), commitIndex: 1 })],
        after: { id: "n2", commitIndex: 2 },
        history: { committed: committed({ term: 7, by: 7 }) },
      }),
    )

    verdictsOf("entries are committed in two terms").assertHappens(
      false,
      transitionOf({ before, after: { id: "n2", commitIndex: 1 }, history: { leaders: { 7: "n2" } } }),
    )

    verdictsOf("entries are committed in two terms").assertHappens(
      true,
      transitionOf({
        after: { id: "n2", currentTerm: 9 },
        history: { committed: committed({ term: 5, by: 9 }, { term: 5, by: 7 }, { term: 5, by: 9 }) },
      }),
    )

    verdictsOf("entries are committed in two terms").assertHappens(
      false,
      transitionOf({
        before: [leader("n3", { currentTerm: 9, log: logOf(5, 7) })],
        after: { id: "n3", commitIndex: 2 },
      }),
    )
  })

  test(
    "8a.26",
    "the `sometimes` properties are true after the right transitions of random schedules",
    { rules: [10] },
    () => {
      const required = properties
        .filter((property) => property.kind === "sometimes")
        .filter(({ name }) => sometimesNames.includes(name))

      forSeeds({ first: 827, count: 6 }, (seed) => {
        for (const { transition } of randomSteps(referenceRaft, { servers: 3, seed, length: 250 })) {
          if (!transition) continue
          const wrong = required.find(
            ({ name, happens }) => sometimesProperty(name).happens(transition) !== happens(transition),
          )
          if (wrong) verdictsOf(wrong.name).assertHappens(wrong.happens(transition), transition, "a correct Raft")
        }
      })
    },
  )

  test(
    "8a.27",
    "`inspect` returns the first broken property's name and description",
    { rules: [11], points: 0 },
    () => {
      const fine = stateProperty("fine", () => null)
      const late = stateProperty("late", ({ after }) => (after.currentTerm > 5 ? `late: ${after.id}` : null))
      const wrong = stateProperty("wrong", () => "all wrong")
      const rare = happens("rare", "step", () => true)
      const transition = transitionOf({ after: { id: "n2", currentTerm: 7 } })

      const assertInspect = (properties: readonly Property[], expected: unknown) => {
        const names = properties.map(({ name }) => name).join(", ")
        assertMatches(
          project.inspect(properties, transition),
          expected,
          `inspect: ${names}\n${formatTransition(transition)}`,
        )
      }

      assertInspect([fine, rare, late, wrong], { property: "late", what: "late: n2" })
      assertInspect([wrong, late], { property: "wrong", what: "all wrong" })
      assertInspect([fine, rare], null)
      assertInspect([], null)

      forSeeds({ first: 822, count: 20 }, (seed) => {
        const random = new Random(seed)
        const list = Array.from({ length: random.below(9) }, () => random.pick([fine, fine, rare, rare, late, wrong]))
        assertInspect(list, inspect(list, transition))
      })
    },
  )
})
