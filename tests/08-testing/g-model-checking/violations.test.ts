// Tests that `exhaust` finds violations by a shortest schedule, and tests of its rounds mode.
// The shorthand for tests of the model checker is explained in `../support/assert-exhaust.ts`.
import { test, group, assertThrows } from "#suite"
import type { Always } from "../../../projects/08-testing/contract.ts"
import { figure3 } from "../../support/reference.ts"
import { assertNoViolation, assertViolation } from "../support/assert-exhaust.ts"
import { toyProperties } from "../../support/protocols/toy-properties.ts"
import { project } from "../support/project.ts"
import { protocolWithBug, protocols } from "../support/protocols.ts"

group("8g", "Model checking", { timeFactor: 8 }, () => {
  test("8g.13", "the search finds a shortest schedule with a violation", { rules: [36] }, () => {
    for (const servers of [1, 2, 3]) {
      for (const symmetry of [true, false]) {
        assertViolation(
          protocols.jumpingCounters,
          { servers, terms: 1, symmetry, properties: [toyProperties.never(6)] },
          { actions: 6 },
        )
        assertViolation(
          protocols.jumpingCounters,
          { servers, terms: 1, symmetry, properties: [toyProperties.never(8)] },
          { actions: 4 },
        )
        assertViolation(
          protocols.jumpingCounters,
          { servers, terms: 1, symmetry, properties: [toyProperties.never(9)] },
          { actions: 5 },
        )
        assertViolation(
          protocols.jumpingCounters,
          { servers, terms: 1, symmetry, properties: [toyProperties.never(1)] },
          { actions: 1 },
        )
      }
    }
    assertViolation(
      protocols.jumpingCounters,
      { servers: 2, terms: 1, properties: [toyProperties.never(9), toyProperties.never(8)] },
      { actions: 4 },
    )
  })

  test(
    "8g.14",
    "the same violation is found with and without symmetry and can be replayed",
    { rules: [33, 35, 36] },
    () => {
      for (const symmetry of [true, false]) {
        assertViolation(
          protocolWithBug("vote-twice"),
          { servers: 3, terms: 1, messages: 3, symmetry, properties: figure3 },
          { actions: 9 },
        )
      }
      assertViolation(protocolWithBug("vote-twice"), { servers: 3, terms: 1, messages: 3, properties: "default" })

      for (const symmetry of [true, false]) {
        assertViolation(
          protocolWithBug("count-refusals"),
          { servers: 3, terms: 2, entries: 1, messages: 2, symmetry, properties: figure3 },
          { actions: 10 },
        )

        assertViolation(
          protocolWithBug("commit-self-only"),
          { servers: 3, terms: 2, entries: 1, messages: 2, symmetry, properties: figure3 },
          { actions: 13 },
        )
      }
    },
  )

  test("8g.15", "the violation's description uses the same server names as its schedule", { rules: [36] }, () => {
    for (const symmetry of [true, false]) {
      assertViolation(
        protocols.voteRequesters,
        { servers: 3, terms: 1, messages: 4, symmetry, properties: [toyProperties.votesBelow(2)] },
        { actions: 4 },
      )
    }
  })

  test(
    "8g.16",
    "a step that breaks a property is found even if it leads to a state already visited",
    { rules: [37] },
    () => {
      for (const servers of [1, 2]) {
        for (const symmetry of [true, false]) {
          assertViolation(
            protocols.wrappingCounters(4),
            { servers, symmetry, properties: [toyProperties.stateMachineNeverGoesBack] },
            { actions: 4 },
          )
        }
      }
      assertViolation(
        protocols.timerResetters,
        { servers: 2, terms: 1, properties: [toyProperties.noResetAt2] },
        { actions: 3 },
      )
    },
  )

  test("8g.17", "a step that throws is reported", { rules: [36, 37] }, () => {
    for (const symmetry of [true, false]) {
      assertViolation(protocols.throwingVoters, { servers: 2, terms: 1, messages: 1, symmetry }, { actions: 4 })
    }
  })

  test("8g.18", "an error that does not come from `step` is rethrown", { rules: [37] }, () => {
    // The property throws only once. Otherwise, a solution that mistakes the error for a violation would pass, because
    // the error would be thrown again when it replays that violation.
    let hasThrown = false
    const broken: Always["broken"] = ({ before, after }) => {
      if (hasThrown || after.commitIndex <= before.commitIndex) return null
      hasThrown = true
      throw new RangeError("no verdict")
    }
    const property: Always = { kind: "always", name: "throws", of: "step", broken }

    const bounds = { servers: 1, terms: 1, entries: 0, messages: 0, crashes: 0 }
    const exhaust = () => project.exhaust({ raft: protocols.jumpingCounters.raft, bounds, properties: [property] })
    assertThrows(
      exhaust,
      { name: "RangeError", mentions: ["no verdict"] },
      "exhaust; after a step, a property's `broken` throws a RangeError",
    )
  })

  test(
    "8g.19",
    "in rounds mode, a whole election involving any subset of the other servers is a single move",
    { rules: [38] },
    () => {
      assertNoViolation(
        protocols.voteRequesters,
        { servers: 2, terms: 1, messages: 4, mode: "rounds", symmetry: false },
        { states: 9, depth: 2 },
      )

      assertNoViolation(
        protocols.voteRequesters,
        { servers: 3, terms: 1, messages: 6, mode: "rounds", symmetry: false },
        { states: 125, depth: 3 },
      )

      assertViolation(protocols.voteAnnouncers, {
        servers: 3,
        terms: 1,
        messages: 8,
        mode: "rounds",
        properties: [toyProperties.votesBelow(1)],
      })

      assertViolation(protocols.voteAnnouncers, {
        servers: 3,
        terms: 1,
        messages: 8,
        mode: "rounds",
        properties: [toyProperties.votesBelow(2)],
      })

      assertNoViolation(
        protocols.voteAnnouncers,
        {
          servers: 3,
          terms: 1,
          messages: 8,
          mode: "rounds",
          properties: [toyProperties.hearsWhoWon, toyProperties.hasTwoVotes],
        },
        { never: ["hears-who-won"] },
      )
    },
  )

  test(
    "8g.20",
    "in rounds mode, an exchange with any subset of the others ends when nothing is in flight",
    { rules: [38] },
    () => {
      assertNoViolation(
        protocols.heartbeatRecorders,
        { servers: 2, messages: 4, mode: "rounds", symmetry: false },
        { states: 4, depth: 2 },
      )

      assertNoViolation(
        protocols.heartbeatRecorders,
        { servers: 3, messages: 6, mode: "rounds", symmetry: false },
        { states: 64, depth: 3 },
      )

      assertNoViolation(
        protocols.pingPong(5),
        { servers: 2, messages: 4, mode: "rounds", symmetry: false },
        { states: 3, depth: 1 },
      )

      assertViolation(
        protocols.pingPong(5),
        { servers: 2, messages: 4, mode: "rounds", symmetry: false, properties: [toyProperties.never(5)] },
        { actions: 6 },
      )
    },
  )

  test(
    "8g.21",
    "in rounds mode, proposals, crashes and events that send nothing are also moves",
    { rules: [38] },
    () => {
      assertNoViolation(
        protocols.timeoutCounters,
        { servers: 2, terms: 3, messages: 2, mode: "rounds", symmetry: false },
        { states: 16, depth: 6 },
      )

      assertNoViolation(
        protocols.commandLoggers,
        { servers: 2, entries: 3, messages: 2, mode: "rounds", symmetry: false },
        { states: 16, depth: 6 },
      )

      assertNoViolation(
        protocols.heartbeatCounters(4),
        { servers: 2, messages: 2, mode: "rounds", symmetry: false },
        { states: 25, depth: 8 },
      )

      assertViolation(
        protocols.heartbeatCounters(3),
        {
          servers: 2,
          messages: 2,
          crashes: 1,
          mode: "rounds",
          symmetry: false,
          properties: [toyProperties.stateMachineNeverGoesBack],
        },
        { actions: 2 },
      )

      assertNoViolation(protocols.heartbeatCounters(3), {
        servers: 2,
        messages: 2,
        mode: "rounds",
        symmetry: false,
        properties: [toyProperties.stateMachineNeverGoesBack],
      })
    },
  )

  test(
    "8g.22",
    "rounds mode finds the Figure 8 bug with 3 servers, 4 terms and 1 entry",
    { rules: [38], expensive: true, points: 3 },
    () => {
      assertViolation(protocolWithBug("commit-old-term"), {
        servers: 3,
        terms: 4,
        entries: 1,
        messages: 4,
        mode: "rounds",
        maxStates: 400000,
        properties: figure3,
      })
    },
  )

  test("8g.23", "a correct Raft has no violations, and the search is complete", { rules: [9, 33, 38] }, () => {
    assertNoViolation(protocols.correct, {
      servers: 3,
      terms: 2,
      entries: 1,
      messages: 4,
      mode: "rounds",
      properties: "default",
    })

    assertNoViolation(protocols.correct, { servers: 3, terms: 1, entries: 1, messages: 2, properties: "default" })

    assertViolation(protocolWithBug("vote-any-log"), {
      servers: 3,
      terms: 3,
      entries: 1,
      messages: 4,
      mode: "rounds",
      properties: "default",
    })
  })
})
