// Tests of how `simulate` runs servers: their timers, their messages and their clients.
// The shorthand for simulations is explained in `support/assert-run.ts`.
import { test, group, assertTrue, assertMatches, assertEqual } from "#suite"
import type { RaftEvent } from "../../projects/03-planning/contract.ts"
import type { Raft } from "../../projects/08-testing/contract.ts"
import { appendEntries, leader, requestVote, server } from "../support/raft/build.ts"
import { observer, stateProperty } from "../support/protocols/toy-properties.ts"
import { withStepCallback } from "../support/protocols/toy-protocol.ts"
import { assertRun, oneClient } from "./support/assert-run.ts"
import { protocols } from "./support/protocols.ts"
import { constant, every, linesOf, run, stepTimes } from "./support/runs.ts"
import {
  applyAtOnce,
  counter,
  numberedMessage,
  withStepsRecorded,
  stepsOf,
  toyProtocol,
  type RecordedStep,
} from "./support/toy-protocols.ts"
import {
  assertSteadyHeartbeats,
  assertElectionTimerKeepsFiring,
  assertResetRestartsOnlyElectionTimer,
  assertNewSampleAtEachStart,
  assertNewSampleAtEachReset,
} from "./support/timers-and-disk.ts"

const heartbeatEvent = "heartbeatTimeout"

/** When each client gets its first reply from a server that applies its log at 100; `null` means never. */
function replyTimes(clients: number): readonly (number | null)[] {
  const { node } = protocols.applyingAtHeartbeat
  const workload = { ...oneClient, clients }
  const { history } = run({ node, servers: 1, duration: 140, timers: { heartbeat: 100 }, workload })
  return history.map(({ returned }) => returned)
}

group("9b", "A server that runs", () => {
  test("9b.1", "the servers are n1, n2, …, and start with the state from `initialNode`", { rules: [6] }, () => {
    const votersById = new Map<string, readonly string[]>()
    const seen: RecordedStep[] = []
    const first = { leader: "n3", nextIndex: { marker: 13 } }
    const initialNode: Raft["initialNode"] = (id, voters) => {
      votersById.set(id, voters)
      return server(id, { voters, ...first })
    }
    run({ servers: 4, node: withStepsRecorded({ ...counter, initialNode }, seen), timers: { heartbeat: 600 } })

    const all = ["n1", "n2", "n3", "n4"]
    const calls = [...votersById].toSorted(([a], [b]) => a.localeCompare(b))
    const expected = all.map((id) => [id, all])
    assertEqual(calls, expected, "four servers: the calls to `initialNode`, each with all four names")

    const given = seen.map(({ before }) => before).toSorted((a, b) => a.id.localeCompare(b.id))
    const begun = all.map((id) => server(id, { voters: all, ...first }))
    assertMatches(given, begun, "four servers: the state passed to each server's first `step`")
  })

  test("9b.2", "`node` may choose a different Raft for each server", { rules: [6] }, () => {
    const seen: (readonly [chosenFor: string, id: string, leader: string | null])[] = []
    const node = (id: string): Raft => {
      const initialNode: Raft["initialNode"] = (self, voters) => server(self, { voters, leader: `L-${id}` })
      return withStepCallback({ ...counter, initialNode }, (_, before) => seen.push([id, before.id, before.leader]))
    }
    run({ node, timers: { heartbeat: 600 } })

    const expected = ["n1", "n2", "n3"].map((id) => [id, id, `L-${id}`])
    const scenario =
      "`node` is a function: the server each Raft was chosen for, the server that actually runs it, and its initial `leader`"
    assertEqual(seen.toSorted(), expected, scenario)
  })

  test("9b.3", "an idle server handles an event immediately", { rules: [7, 8] }, () => {
    assertRun(
      protocols.sender,
      { heartbeat: 100, latency: 100, duration: 950 },
      {
        RequestVoteResponse: { n2: every(100, { from: 200, to: 900 }), n3: every(100, { from: 200, to: 900 }) },
        heartbeatTimeout: { n2: every(100, { from: 100, to: 900 }) },
      },
    )
  })

  test("9b.4", "every server, regardless of role, receives heartbeat timeouts at a steady rate", { rules: [8] }, () => {
    assertSteadyHeartbeats()
  })

  test("9b.5", "`electionTimeout` keeps firing, regardless of what else the server does", { rules: [9] }, () => {
    assertElectionTimerKeepsFiring()

    const requests = [appendEntries(leader("n1"), "n2", 0), requestVote({ from: "n1", to: "n2", term: 1 })]
    const requester = {
      description: "n1 sends an AppendEntries and a RequestVote to n2 at every heartbeat; no step resets a timer",
      node: toyProtocol(({ id }, { type }) =>
        id === "n1" && type === heartbeatEvent ? { send: requests } : undefined,
      ),
    }
    assertRun(requester, { heartbeat: 70, election: 150, duration: 400 }, { electionTimeout: { n2: [150, 300] } })
  })

  test("9b.6", "`resetElectionTimer` restarts only the election timer", { rules: [9] }, () => {
    assertResetRestartsOnlyElectionTimer()
  })

  test("9b.7", "the election timer draws a new sample each time it starts", { rules: [9] }, () => {
    assertNewSampleAtEachStart()
  })

  test("9b.8", "the election timer also draws a new sample when it is reset", { rules: [9] }, () => {
    assertNewSampleAtEachReset()
  })

  test("9b.9", "each `send` effect sends one message to its receiver, over the network", { rules: [10] }, () => {
    const got: Readonly<Record<string, RaftEvent[]>> = { n1: [], n2: [], n3: [] }
    const messages = [numberedMessage("n1", "n2", 1), numberedMessage("n1", "n3", 2), numberedMessage("n1", "n2", 1)]
    const sending = toyProtocol(({ id }, { type }) =>
      id === "n1" && type === heartbeatEvent ? { send: messages } : undefined,
    )
    const node = withStepCallback(sending, (event, { id }) => {
      if (event.type !== heartbeatEvent) got[id]?.push(event)
    })

    const network = { latency: constant(5), links: { "n1>n3": { latency: constant(40) } } }
    const result = run({ node, duration: 199, timers: { heartbeat: 100 }, network })

    const scenario =
      "n1 sends message 1 to n2, message 2 to n3 and message 1 to n2 again at 100; latency 5 ms (40 ms to n3)"
    const [one, two] = messages
    assertMatches(got, { n1: [], n2: [one, one], n3: [two] }, `${scenario}: who receives what`)

    const arrived = ["n2", "n3"].map((id) => stepTimes(result, id, "RequestVoteResponse"))
    assertEqual(arrived, [[105, 105], [140]], `${scenario}: when n2 and n3 receive messages`)
  })

  test("9b.10", "a step that throws, or whose effects make `serve` throw, ends the run", { rules: [11] }, () => {
    const throwing = toyProtocol((self, { type }) => {
      if (self.id === "n2" && type === "heartbeatTimeout" && stepsOf(self) === 2) {
        throw new TypeError("unexpected heartbeat")
      }
      return undefined
    })

    const { violation, events } = run({ node: throwing, timers: { heartbeat: 100 } })
    const scenario = "n2's step throws a TypeError `unexpected heartbeat` at its third heartbeat (one every 100 ms)"
    assertEqual([violation?.property, violation?.at], ["step throws", 300], `${scenario}: violation`)

    const what = violation?.what ?? ""
    assertTrue(what.includes("unexpected heartbeat"), {
      scenario: `${scenario}: what`,
      expected: "the error's message",
      got: what,
    })
    assertEqual(events.at(-1)?.at, 300, `${scenario}: when the run ends`)

    const accepting = toyProtocol((_, { type }) =>
      type === "heartbeatTimeout" ? { effects: [{ type: "accepted", index: 1, term: 1 }] } : undefined,
    )
    const accepted = run({ node: accepting, timers: { heartbeat: 100 } })
    const label = "a heartbeat (at 100) produces `accepted` even though nothing was proposed: violation"
    assertEqual([accepted.violation?.property, accepted.violation?.at], ["step throws", 100], label)

    const description = accepted.violation?.what ?? ""
    assertTrue(description.includes("proposal"), {
      scenario: label,
      expected: "the error message from `serve`, which mentions a proposal",
      got: description,
    })
  })

  test("9b.11", "a server keeps each step's state, and then reports the step to `onStep`", { rules: [7] }, () => {
    const timers = { heartbeat: 100 }
    const counts: string[] = []
    const properties = [observer(({ before, after }) => counts.push(`${stepsOf(before)} to ${stepsOf(after)}`))]
    run({ node: counter, servers: 1, duration: 350, timers, properties })
    assertEqual(
      counts,
      ["0 to 1", "1 to 2", "2 to 3"],
      "a server counts its three steps in its state: the counts in the old and new states that `onStep` gets",
    )

    const { statistics } = run({ node: protocols.leading.node, servers: 1, duration: 150, timers })
    assertEqual(
      statistics.elections,
      [100],
      "a step at 100 makes n1 the leader: the times at which `onStep` finds a new leader in the server's `node`",
    )

    const steps = linesOf(run({ node: protocols.sender.node, duration: 150, timers }).events, "step")
    assertEqual(
      steps.filter(({ event }) => event !== heartbeatEvent).map(({ message }) => message),
      steps.flatMap(({ sent }) => sent).map(({ id }) => id),
      "n1 sends two messages, whose numbers reach `receive` in `incoming.message`: those numbers, as `onStep` gets them",
    )
  })

  test("9b.12", "a step that leaves the state as it is still has its effects", { rules: [7, 10] }, () => {
    const sending = toyProtocol(() => ({ send: [numberedMessage("n1", "n2", 1)] }))
    const unchanging: Raft = { ...sending, step: (state, event) => ({ ...sending.step(state, event), state }) }
    const protocol = {
      description: "at its heartbeat, n1's `step` returns the state that it was given, and a message for n2",
      node: (id: string) => (id === "n1" ? unchanging : counter),
    }
    assertRun(protocol, { heartbeat: 100, duration: 150 }, { RequestVoteResponse: { n2: [105] } })
  })

  test("9b.13", "a client waits in the service until a later step answers it", { rules: [7] }, () => {
    assertEqual(
      replyTimes(1),
      [105],
      "a request is accepted at 55, and applied by another step at 100; messages take 5 ms: when the reply arrives",
    )
  })

  test("9b.14", "every answer goes to its own client, whatever its type", { rules: [7] }, () => {
    assertEqual(
      replyTimes(3),
      [105, 105, 105],
      "requests of three clients are accepted at 55, and one step applies them all at 100: when each reply arrives",
    )

    const refusingOnce = toyProtocol((node, event) =>
      stepsOf(node) === 0 ? { effects: [{ type: "refused", leader: "n1" }] } : applyAtOnce(node, event),
    )
    const { statistics } = run({ node: refusingOnce, servers: 1, workload: { ...oneClient, until: 60 } })
    assertMatches(
      statistics.operations,
      { answered: 1, gaveUp: 0 },
      "a server refuses a request, and applies it if the client hears of the refusal and tries again: the requests",
    )
  })

  test("9b.15", "each server has a service of its own", { rules: [7] }, () => {
    const entry = { term: 1, command: "x" }
    const node = toyProtocol(({ id }, { type }) => {
      if (type !== "propose") return id === "n2" ? { effects: [{ type: "apply", index: 1, entry }] } : undefined
      return { effects: [id === "n1" ? { type: "accepted", index: 1, term: 1 } : { type: "refused", leader: "n1" }] }
    })

    const description = "a client waits for entry 1 at n1, but only n2 applies that entry"
    assertRun({ description, node }, { servers: 2, heartbeat: 300, duration: 340, workload: {} }, { answered: 0 })
  })

  test("9b.16", "a violation that `onStep` finds keeps its own name", { rules: [11] }, () => {
    const properties = [stateProperty("no steps", () => "a server took a step")]
    const { violation } = run({ node: counter, timers: { heartbeat: 100 }, properties })
    assertMatches(
      violation,
      { property: "no steps", what: "a server took a step", at: 100 },
      'the step at 100 breaks the property "no steps", so `onStep` throws a `Broken`: violation',
    )
  })
})
