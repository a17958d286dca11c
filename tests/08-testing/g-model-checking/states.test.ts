// Tests that `exhaust` visits the right number of states. The simplest counts can be derived by hand: three servers
// with terms from 0 to 4 have 5^3 = 125 states, and the farthest is 3 * 4 = 12 moves away. The others are what the
// reference solution finds.
// The shorthand for tests of the model checker is explained in `../support/assert-exhaust.ts`.
import { test, group } from "#suite"
import { figure3 } from "../../support/reference.ts"
import { assertNoViolation, assertViolation } from "../support/assert-exhaust.ts"
import { toyProperties } from "../../support/protocols/toy-properties.ts"
import { protocols } from "../support/protocols.ts"

group("8g", "Model checking", { timeFactor: 8 }, () => {
  test(
    "8g.1",
    "for servers that only count their timeouts, all states up to the term bound are found",
    { rules: [33] },
    () => {
      assertNoViolation(protocols.timeoutCounters, { servers: 1, terms: 0, symmetry: false }, { states: 1, depth: 0 })
      assertNoViolation(protocols.timeoutCounters, { servers: 1, terms: 5, symmetry: false }, { states: 6, depth: 5 })
      assertNoViolation(protocols.timeoutCounters, { servers: 2, terms: 1, symmetry: false }, { states: 4, depth: 2 })
      assertNoViolation(protocols.timeoutCounters, { servers: 2, terms: 3, symmetry: false }, { states: 16, depth: 6 })
      assertNoViolation(
        protocols.timeoutCounters,
        { servers: 3, terms: 4, symmetry: false },
        { states: 125, depth: 12 },
      )
    },
  )

  test("8g.2", "proposals are limited by `entries` and always use the same command", { rules: [33] }, () => {
    assertNoViolation(protocols.commandLoggers, { servers: 1, entries: 0, symmetry: false }, { states: 1, depth: 0 })
    assertNoViolation(protocols.commandLoggers, { servers: 1, entries: 4, symmetry: false }, { states: 5, depth: 4 })
    assertNoViolation(protocols.commandLoggers, { servers: 2, entries: 3, symmetry: false }, { states: 16, depth: 6 })
    assertNoViolation(protocols.commandLoggers, { servers: 3, entries: 1, symmetry: false }, { states: 8, depth: 3 })
  })

  test("8g.3", "any server can have a heartbeat timeout at any time", { rules: [33] }, () => {
    assertNoViolation(protocols.heartbeatCounters(4), { servers: 1 }, { states: 5, depth: 4 })
    assertNoViolation(protocols.heartbeatCounters(4), { servers: 2, symmetry: false }, { states: 25, depth: 8 })
    assertNoViolation(protocols.wrappingCounters(6), { servers: 2, symmetry: false }, { states: 36, depth: 10 })
    assertNoViolation(protocols.idlers, { servers: 3, terms: 3, entries: 3, messages: 3 }, { states: 1, depth: 0 })
  })

  test("8g.4", "moves that would put too many different messages in flight are skipped", { rules: [33] }, () => {
    assertNoViolation(protocols.voteRequesters, { servers: 3, terms: 2, messages: 1 }, { states: 1, depth: 0 })
    assertNoViolation(protocols.voteRequesters, { servers: 2, terms: 3, messages: 0 }, { states: 1, depth: 0 })

    assertNoViolation(
      protocols.voteRequesters,
      { servers: 3, terms: 1, messages: 2, symmetry: false },
      { states: 1025, depth: 9 },
    )

    assertNoViolation(protocols.pingPong(4), { servers: 2, messages: 1, symmetry: false }, { states: 21, depth: 5 })
    assertNoViolation(protocols.pingPong(4), { servers: 2, messages: 2, symmetry: false }, { states: 210, depth: 10 })
    assertNoViolation(protocols.pingPong(4), { servers: 2, messages: 3, symmetry: false }, { states: 941, depth: 11 })
  })

  test(
    "8g.5",
    "messages are delivered, lost or duplicated; a message that is sent twice has only one copy in flight",
    { rules: [33, 34] },
    () => {
      assertNoViolation(
        protocols.voteRequesters,
        { servers: 2, terms: 1, messages: 1, symmetry: false },
        { states: 21, depth: 4 },
      )

      assertNoViolation(
        protocols.voteRequesters,
        { servers: 2, terms: 2, messages: 2, symmetry: false },
        { states: 137, depth: 8 },
      )

      assertNoViolation(protocols.relays(3), { servers: 2, messages: 2, symmetry: false }, { states: 22, depth: 6 })
      assertNoViolation(protocols.relays(3), { servers: 3, messages: 2, symmetry: false }, { states: 46, depth: 6 })
      assertNoViolation(
        protocols.heartbeatRecorders,
        { servers: 2, messages: 3, symmetry: false },
        { states: 96, depth: 6 },
      )
    },
  )

  test(
    "8g.6",
    "servers crash at most `crashes` times in total; the number of crashes left is part of the state",
    { rules: [33, 34] },
    () => {
      assertNoViolation(protocols.heartbeatCounters(3), { servers: 2, crashes: 1, symmetry: false }, { states: 32 })
      assertNoViolation(protocols.heartbeatCounters(3), { servers: 2, crashes: 2, symmetry: false }, { states: 48 })

      assertNoViolation(
        protocols.voteRequesters,
        { servers: 2, terms: 2, messages: 2, crashes: 1, symmetry: false },
        { depth: 9 },
      )

      for (const symmetry of [true, false]) {
        assertViolation(
          protocols.heartbeatCounters(3),
          { servers: 2, crashes: 1, symmetry, properties: [toyProperties.stateMachineNeverGoesBack] },
          { actions: 2 },
        )
      }
    },
  )

  test("8g.7", "the history is part of the state", { rules: [34] }, () => {
    assertNoViolation(protocols.roleTogglers, { servers: 1 }, { states: 3, depth: 2 })
    assertNoViolation(protocols.roleTogglers, { servers: 2, symmetry: false }, { states: 9, depth: 3 })
    assertNoViolation(protocols.roleTogglers, { servers: 3, symmetry: false }, { states: 25, depth: 4 })
  })

  test("8g.8", "order does not matter in lists of servers, but it does in other lists", { rules: [34] }, () => {
    assertNoViolation(
      protocols.voteRequesters,
      { servers: 3, terms: 1, messages: 2, symmetry: false },
      { states: 1025, depth: 9 },
    )
    assertNoViolation(protocols.timeoutLoggers, { servers: 1, terms: 1 }, { states: 15, depth: 3 })
  })

  test("8g.9", "the count is exact even with a hundred thousand states", { rules: [34] }, () => {
    assertNoViolation(
      protocols.timeoutCounters,
      { servers: 6, terms: 6, symmetry: false },
      { states: 117649, depth: 36 },
    )
  })

  test(
    "8g.11",
    "the number of states and the depth are correct for the reference Raft",
    { rules: [33, 34, 35], expensive: true },
    () => {
      assertNoViolation(
        protocols.correct,
        { servers: 2, terms: 2, entries: 1, messages: 2 },
        { states: 1435, depth: 17 },
      )

      assertNoViolation(
        protocols.correct,
        { servers: 2, terms: 2, entries: 1, messages: 2, symmetry: false },
        { states: 2863, depth: 17 },
      )

      assertNoViolation(
        protocols.correct,
        { servers: 2, terms: 2, entries: 2, messages: 1, properties: figure3 },
        { states: 371, depth: 19 },
      )

      assertNoViolation(
        protocols.correct,
        { servers: 2, terms: 2, entries: 2, messages: 1, symmetry: false, properties: figure3 },
        { states: 739, depth: 19 },
      )
    },
  )

  test(
    "8g.12",
    "symmetry: states that differ only in the servers' names count as one",
    { rules: [35], expensive: true },
    () => {
      assertNoViolation(protocols.timeoutCounters, { servers: 2, terms: 3 }, { states: 10, depth: 6 })
      assertNoViolation(protocols.timeoutCounters, { servers: 3, terms: 3 }, { states: 20, depth: 9 })
      assertNoViolation(protocols.timeoutCounters, { servers: 3, terms: 3, symmetry: true }, { states: 20, depth: 9 })
      assertNoViolation(protocols.timeoutCounters, { servers: 4, terms: 3 }, { states: 35, depth: 12 })
      assertNoViolation(protocols.heartbeatRecorders, { servers: 3, messages: 2 }, { states: 2874, depth: 16 })
      assertNoViolation(
        protocols.heartbeatRecorders,
        { servers: 3, messages: 2, symmetry: false },
        { states: 17010, depth: 16 },
      )
      assertNoViolation(protocols.voteRequesters, { servers: 3, terms: 1, messages: 2 }, { states: 185, depth: 9 })
    },
  )

  test(
    "8g.24",
    "states, distances and violations are correct for random protocols",
    { rules: [33, 34, 35, 36, 39], expensive: true },
    () => {
      assertNoViolation(
        protocols.random(54),
        {
          servers: 2,
          terms: 1,
          entries: 1,
          messages: 2,
          crashes: 1,
          properties: [toyProperties.stepsBack, toyProperties.allLead],
        },
        { states: 855, depth: 11, never: ["steps-back", "all-lead"] },
      )

      assertNoViolation(
        protocols.random(54),
        { servers: 2, terms: 1, entries: 1, messages: 2, crashes: 1, symmetry: false },
        { states: 1667, depth: 11 },
      )

      assertNoViolation(
        protocols.random(57),
        {
          servers: 2,
          terms: 1,
          entries: 1,
          messages: 2,
          crashes: 1,
          properties: [toyProperties.stepsBack, toyProperties.allLead],
        },
        { states: 516, depth: 8, never: ["steps-back"] },
      )

      assertNoViolation(
        protocols.random(57),
        { servers: 2, terms: 1, entries: 1, messages: 2, crashes: 1, symmetry: false },
        { states: 1024, depth: 8 },
      )

      assertNoViolation(
        protocols.random(11),
        { servers: 2, terms: 1, entries: 1, messages: 2 },
        { states: 311, depth: 9 },
      )

      assertNoViolation(
        protocols.random(11),
        { servers: 2, terms: 1, entries: 1, messages: 2, symmetry: false },
        { states: 597, depth: 9 },
      )

      assertNoViolation(
        protocols.random(73),
        { servers: 2, terms: 1, entries: 1, messages: 2 },
        { states: 147, depth: 8 },
      )

      assertNoViolation(
        protocols.random(73),
        { servers: 2, terms: 1, entries: 1, messages: 2, symmetry: false },
        { states: 278, depth: 8 },
      )

      assertNoViolation(protocols.random(28), { servers: 3, terms: 1, messages: 1 }, { states: 66, depth: 9 })

      assertNoViolation(
        protocols.random(28),
        { servers: 3, terms: 1, messages: 1, symmetry: false },
        { states: 340, depth: 9 },
      )

      assertNoViolation(
        protocols.random(91),
        { servers: 3, terms: 1, messages: 1, properties: [toyProperties.stepsBack, toyProperties.allLead] },
        { states: 127, depth: 12, never: ["steps-back"] },
      )

      assertNoViolation(
        protocols.random(91),
        { servers: 3, terms: 1, messages: 1, symmetry: false },
        { states: 649, depth: 12 },
      )

      for (const symmetry of [true, false]) {
        assertViolation(
          protocols.random(9),
          {
            servers: 2,
            terms: 1,
            entries: 1,
            messages: 2,
            crashes: 1,
            symmetry,
            properties: [toyProperties.noLeaderWithVotesAt1],
          },
          { actions: 5 },
        )

        assertViolation(
          protocols.random(113),
          { servers: 2, terms: 1, entries: 1, messages: 2, symmetry, properties: [toyProperties.noLeaderWithVotesAt1] },
          { actions: 9 },
        )

        assertViolation(
          protocols.random(18),
          { servers: 3, terms: 1, messages: 2, symmetry, properties: [toyProperties.noLeaderWithVotesAt1] },
          { actions: 5 },
        )

        assertViolation(
          protocols.random(35),
          { servers: 3, terms: 1, messages: 2, symmetry, properties: [toyProperties.noLeaderWithVotesAt1] },
          { actions: 6 },
        )
      }
    },
  )
})
