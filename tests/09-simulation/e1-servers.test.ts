// Tests of how `simulate` runs servers: their timers, messages and disk. To *save* is to write the term, the vote or
// the log to the simulated disk, which delays the end of the step.
// The shorthand for simulations is explained in `expect-run.ts`.
import { test, group, holds, matches, same, show } from "#suite"
import type { RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Raft } from "../../projects/08-testing/contract.ts"
import { observer } from "../08-testing/toy-properties.ts"
import { logOf, server } from "../raft/build.ts"
import { withStepCallback } from "../raft/toy-protocol.ts"
import { requireVaried } from "./statistical-assertions.ts"
import { expectRun } from "./expect-run.ts"
import { protocols } from "./protocols.ts"
import { constant, between, every, neverMs, run, stepTimes } from "./runs.ts"
import {
  counter,
  messagesIn,
  numberedMessage,
  withStepsRecorded,
  raftThatSavesOn,
  stepsOf,
  toyProtocol,
  type RecordedStep,
} from "./toy-protocols.ts"
import { testTwice } from "./test-twice.ts"

const heartbeatEvent = "heartbeatTimeout"

group("9e", "The run", () => {
  test("9e.1", [26], "the servers are n1, n2, …, and start with the state from `initialNode`", () => {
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
    same(calls, expected, "four servers: the calls to `initialNode`, each with all four names")

    const given = seen.map(({ before }) => before).toSorted((a, b) => a.id.localeCompare(b.id))
    const begun = all.map((id) => server(id, { voters: all, ...first }))
    matches(given, begun, "four servers: the state passed to each server's first `step`")
  })

  test("9e.2", [26], "`node` may choose a different Raft for each server", () => {
    const seen: (readonly [chosenFor: string, id: string, leader: string | null])[] = []
    const node = (id: string): Raft => {
      const initialNode: Raft["initialNode"] = (self, voters) => server(self, { voters, leader: `L-${id}` })
      return withStepCallback({ ...counter, initialNode }, (_, before) => seen.push([id, before.id, before.leader]))
    }
    run({ node, timers: { heartbeat: 600 } })

    const expected = ["n1", "n2", "n3"].map((id) => [id, id, `L-${id}`])
    const scenario =
      "`node` is a function: the server each Raft was chosen for, the server that actually runs it, and its initial `leader`"
    same(seen.toSorted(), expected, scenario)
  })

  testTwice(
    "9e.3",
    [28],
    { module: "timers", id: "9e.64" },
    "every server, regardless of role, receives heartbeat timeouts at a steady rate",
    () => {
      expectRun(
        protocols.changingRoles,
        { heartbeat: 50, duration: 1040 },
        {
          heartbeatTimeout: {
            n1: every(50, { from: 50, to: 1000 }),
            n2: every(50, { from: 50, to: 1000 }),
            n3: every(50, { from: 50, to: 1000 }),
          },
        },
      )
    },
  )

  testTwice(
    "9e.4",
    [29],
    { module: "timers", id: "9e.65" },
    "`electionTimeout` keeps firing, regardless of what else the server does",
    () => {
      expectRun(
        protocols.changingState,
        { heartbeat: 70, election: 150 },
        { electionTimeout: { n1: every(150, { from: 150, to: 900 }) } },
      )

      expectRun(
        protocols.gossip,
        { heartbeat: 70, election: 150 },
        { electionTimeout: { n2: every(150, { from: 150, to: 900 }) } },
      )
    },
  )

  testTwice(
    "9e.5",
    [29],
    { module: "timers", id: "9e.66" },
    "`resetElectionTimer` restarts only the election timer",
    () => {
      expectRun(
        protocols.resettingEveryOtherHeartbeat,
        { heartbeat: 70, election: 100 },
        {
          electionTimeout: { n1: [100, 240, 380, 520, 660, 800, 940] },
          heartbeatTimeout: { n1: every(70, { from: 70, to: 980 }) },
        },
      )

      expectRun(
        protocols.resettingOnTimeout,
        { heartbeat: 70, election: 100 },
        { heartbeatTimeout: { n1: every(70, { from: 70, to: 980 }) } },
      )

      expectRun(protocols.resetting, { heartbeat: 70, election: 100 }, { electionTimeout: { n1: [] } })
    },
  )

  testTwice(
    "9e.6",
    [29],
    { module: "timers", id: "9e.67" },
    "the election timer draws a new sample each time it starts",
    () => {
      const timers = { election: between(100, 200), heartbeat: neverMs }
      const result = run({ node: counter, duration: 60_000, timers })
      const gaps = ["n1", "n2", "n3"].map((id) => differences([0, ...stepTimes(result, id)]))
      const scenario = "election timer uniform from 100 to 200 ms, for a minute"

      for (const ofServer of gaps) {
        requireVaried(ofServer, 100, 200, `${scenario}: time between timeouts`)
        const mean = ofServer.reduce((sum, gap) => sum + gap, 0) / ofServer.length
        holds(mean > 140 && mean < 160, scenario, "150 ms on average", String(mean))
      }

      const firsts = gaps.map(([gap]) => gap)
      holds(new Set(firsts).size === 3, scenario, "different first timeouts on the three servers", show(firsts))
    },
  )

  testTwice(
    "9e.7",
    [29],
    { module: "timers", id: "9e.68" },
    "the election timer also draws a new sample when it is reset",
    () => {
      const { node } = protocols.resetting
      const timers = { heartbeat: 1_000, election: between(400, 1_200) }
      const timeouts = stepTimes(run({ node, duration: 60_500, timers }), "n1", "electionTimeout")

      const delays: number[] = []
      for (const resetAt of every(1_000, { from: 1_000, to: 59_000 })) {
        const first = timeouts.find((time) => time > resetAt && time < resetAt + 1_000)
        if (first !== undefined) delays.push(first - resetAt)
      }
      requireVaried(
        delays,
        400,
        1_000,
        "election timer uniform from 400 to 1,200 ms, reset every 1,000 ms: time from reset to timeout",
      )
    },
  )

  test("9e.8", [30, 32], "a timer restarts when its event is handled, so at most one of its events is queued", () => {
    expectRun(
      protocols.saving,
      { heartbeat: 100, disk: 30, duration: 950 },
      { heartbeatTimeout: { n2: every(100, { from: 130, to: 930 }) } },
    )

    expectRun(
      protocols.saving,
      { heartbeat: 500, election: 80, disk: 250, duration: 950 },
      { electionTimeout: { n1: [...every(80, { from: 80, to: 480 }), 750, 830, 910] } },
    )

    expectRun(
      protocols.saving,
      { heartbeat: 100, disk: 250, duration: 1300 },
      { heartbeatTimeout: { n1: [350, 600, 850, 1100] } },
    )
  })

  test("9e.9", [30, 32], "a reset removes an `electionTimeout` that is waiting in the queue", () => {
    expectRun(
      protocols.savingAndResetting,
      { heartbeat: 1000, election: 1100, disk: 250, duration: 4000 },
      { electionTimeout: { n1: [] }, heartbeatTimeout: { n1: [1250, 2250, 3250] } },
    )

    expectRun(
      protocols.saving,
      { heartbeat: 1000, election: 1100, disk: 250, duration: 2300 },
      { electionTimeout: { n1: [1250] } },
    )
  })

  test("9e.10", [31], "each `send` effect sends one message to its receiver, over the network", () => {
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
    matches(got, { n1: [], n2: [one, one], n3: [two] }, `${scenario}: who receives what`)

    const arrived = ["n2", "n3"].map((id) => stepTimes(result, id, "RequestVoteResponse"))
    same(arrived, [[105, 105], [140]], `${scenario}: when n2 and n3 receive messages`)
  })

  test("9e.11", [27, 32], "`step` receives the previous step's state, and events in arrival order", () => {
    const seen: RecordedStep[] = []
    const node = toyProtocol((self, event) => {
      if (event.type === heartbeatEvent && self.id !== "n2") {
        return { send: [1, 2, 3].map((n) => numberedMessage(self.id, "n2", n)) }
      }
      return { save: event.type !== heartbeatEvent }
    })
    const network = { latency: constant(5), links: { "n3>n2": { latency: constant(8) } } }
    const timers = { heartbeat: 100 }
    const result = run({ node: withStepsRecorded(node, seen), duration: 195, timers, network, disk: constant(10) })

    const scenario = "three messages from n1 reach n2 at 105, three from n3 at 108; n2 takes 10 ms to save each"
    same(
      stepTimes(result, "n2", "RequestVoteResponse"),
      every(10, { from: 115, to: 165 }),
      `${scenario}: when each is saved`,
    )

    const stepsOfN2 = seen.filter(({ before }) => before.id === "n2")
    const order = messagesIn(stepsOfN2).map(({ from, term }) => `${from} ${term}`)
    same(order, ["n1 1", "n1 2", "n1 3", "n3 1", "n3 2", "n3 3"], `${scenario}: their order`)

    const [, ...given] = stepsOfN2.map(({ before }) => before)
    const left = stepsOfN2.slice(0, -1).map(({ after }) => after)
    same(given, left, `${scenario}: \`step\` receives the previous step's state`)
  })

  testTwice(
    "9e.12",
    [32],
    { module: "disk", id: "9e.70" },
    "only a step that changed the term, the vote or the log takes time to save",
    () => {
      const changes: readonly { what: string; saveMs: number; set: (node: RaftNode) => Partial<RaftNode> }[] = [
        { what: "nothing but a counter", saveMs: 0, set: () => ({}) },
        { what: "the term", saveMs: 40, set: (node) => ({ currentTerm: node.currentTerm + 1 }) },
        {
          what: "role, leader and votes granted",
          saveMs: 0,
          set: () => ({ role: "candidate", leader: "n2", votesGranted: ["n1"] }),
        },
        { what: "the vote", saveMs: 40, set: () => ({ votedFor: "n2" }) },
        { what: "the log: a new entry", saveMs: 40, set: () => ({ log: logOf(1) }) },
        { what: "nothing: the log is replaced by an equal copy", saveMs: 0, set: () => ({ log: logOf(1) }) },
        { what: "the log: a different last entry", saveMs: 40, set: () => ({ log: logOf(2) }) },
        { what: "the log: no entries left", saveMs: 40, set: () => ({ log: logOf() }) },
        { what: "the commit index", saveMs: 0, set: () => ({ commitIndex: 1, lastApplied: 1 }) },
      ]

      const node = toyProtocol((self, { type }) => {
        if (self.id !== "n1" || type !== heartbeatEvent) return undefined
        const stepIndex = stepsOf(self)
        return { set: changes[stepIndex]?.set(self) ?? {}, send: [numberedMessage("n1", "n2", stepIndex)] }
      })

      const result = run({ node, servers: 2, timers: { heartbeat: 100 }, disk: constant(40), duration: 995 })
      const leave = stepTimes(result, "n1", heartbeatEvent)
      const arrive = stepTimes(result, "n2", "RequestVoteResponse")

      for (const [i, { what, saveMs }] of changes.entries()) {
        const begin = 100 * (i + 1)
        const scenario = `a disk that takes 40 ms; n1's step at ${begin} changes ${what}`
        same(leave[i], begin + saveMs, `${scenario}: when it ends`)
        same(arrive[i], begin + saveMs + 5, `${scenario}, and sends a message (5 ms): when it arrives`)
      }
    },
  )

  testTwice(
    "9e.13",
    [32],
    { module: "disk", id: "9e.71" },
    "a server keeps its old state until a step is saved; each save draws a new sample",
    () => {
      const terms: string[] = []
      const recorder = observer(({ after, nodes }) => {
        const allTerms = nodes.map(({ currentTerm }) => currentTerm)
        terms.push(`${after.id}: ${allTerms.join(" ")}`)
      })
      const properties = [recorder]
      const { node } = protocols.savingSender
      run({ node, servers: 2, timers: { heartbeat: 100 }, disk: constant(50), duration: 170, properties })

      const scenario =
        "at 100, n2 handles a heartbeat and n1 starts a step that increments its term and is saved at 150"
      same(
        terms,
        ["n2: 0 0", "n1: 1 0", "n2: 1 0"],
        `${scenario}: the steps that a property sees, each with its server and both servers' terms`,
      )

      const disk = between(10, 30)
      const saves = run({
        node: raftThatSavesOn(heartbeatEvent),
        servers: 1,
        timers: { heartbeat: 100 },
        disk,
        duration: 20_050,
      })
      const took = stepTimes(saves, "n1").map((time, i) => time - 100 * (i + 1))
      requireVaried(
        took,
        10,
        30,
        "heartbeats that have to be saved, on a disk that takes 10 to 30 ms: how long each takes",
      )
    },
  )

  test("9e.14", [27, 28], "an idle server handles an event immediately", () => {
    expectRun(
      protocols.sender,
      { heartbeat: 100, latency: 100, duration: 950 },
      {
        RequestVoteResponse: { n2: every(100, { from: 200, to: 900 }), n3: every(100, { from: 200, to: 900 }) },
        heartbeatTimeout: { n2: every(100, { from: 100, to: 900 }) },
      },
    )
  })
})

function differences(times: readonly number[]): readonly number[] {
  return times.slice(1).map((time, i) => time - (times[i] ?? 0))
}
