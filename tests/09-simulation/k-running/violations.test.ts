// Tests of how `simulate` detects violations of safety and liveness, and rejects invalid options.
// The shorthand for simulations is explained in `../support/assert-run.ts`.
import { test, group, assertMatches, assertEqual, show, assertThrows } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Property, Transition } from "../../../projects/08-testing/contract.ts"
import type { SimulateOptions } from "../../../projects/09-simulation/contract.ts"
import { observer, stateProperty } from "../../support/protocols/toy-properties.ts"
import { assertRun } from "../support/assert-run.ts"
import { project } from "../support/project.ts"
import { protocols } from "../support/protocols.ts"
import { constant, between, neverMs, run, crash, pause } from "../support/runs.ts"
import { counter, numberedMessage, stepsOf, toyProtocol, reset } from "../support/toy-protocols.ts"

const leads = (node: RaftNode): Partial<RaftNode> => ({ role: "leader", leader: node.id })

group("9k", "Running a simulation", () => {
  test("9k.13", "the first violated property ends the run immediately", { rules: [56] }, () => {
    const breaksAtThirdStep = ({ after }: Transition) =>
      after.id === "n2" && stepsOf(after) === 3 ? `broken at ${after.id}` : null
    const fine: readonly Property[] = [
      { kind: "sometimes", name: "never", of: "state", happens: () => false },
      stateProperty("fine", () => null),
    ]

    const options = { node: counter, timers: { heartbeat: 100 } }
    const { violation, events } = run({
      ...options,
      properties: [...fine, stateProperty("first", breaksAtThirdStep), stateProperty("second", breaksAtThirdStep)],
    })

    const scenario = "two properties are violated by n2's third heartbeat (one every 100 ms)"
    assertMatches(violation, { property: "first", what: "broken at n2", at: 300 }, `${scenario}: violation`)
    assertEqual(events.at(-1)?.at, 300, `${scenario}: when the run ends`)

    const { violation: none } = run({ ...options, properties: fine })
    assertEqual(
      none,
      null,
      "a `sometimes` property that never comes true, and an `always` property that holds: violation",
    )
  })

  test(
    "9k.14",
    "a transition has the old and new states, the effects, all servers and the history variables",
    { rules: [56] },
    () => {
      const transitions: Transition[] = []
      const watch = observer((transition) => transitions.push(transition))
      const node = toyProtocol((self, { type }) => {
        if (type !== "heartbeatTimeout") return undefined
        return { save: true, set: leads(self), send: [numberedMessage(self.id, "n1", 1)], effects: [reset] }
      })

      const faults = [crash("n1", { at: 50, for: 5_000 }), crash("n2", { at: 150, for: 1 })]
      run({ node, servers: 2, timers: { heartbeat: 100 }, properties: [watch], faults, duration: 190 })

      const effects = [reset, { type: "send", message: numberedMessage("n2", "n1", 1) }]
      const n1 = { id: "n1", role: "follower", currentTerm: 0 }
      const old = { id: "n2", role: "follower", currentTerm: 0 }
      const leader = { id: "n2", role: "leader", currentTerm: 1 }
      const follower = { id: "n2", role: "follower", currentTerm: 1 }
      const expected = [
        { before: n1, after: n1, effects: [], nodes: [n1, old] },
        { before: old, after: leader, effects, nodes: [n1, leader], history: { leaders: { 1: "n2" } } },
        { before: leader, after: follower, effects: [], nodes: [n1, follower] },
      ]
      const scenario = "n1 crashes at 50; n2 becomes leader of term 1 at its heartbeat at 100, and crashes at 150"
      assertMatches(transitions, expected, `${scenario}: the transitions that properties see`)
    },
  )

  test("9k.15", "crashes are also checked; project 8's properties are the default", { rules: [56] }, () => {
    const stale = stateProperty("keeps its role", ({ before, after }) =>
      before.role === "leader" && after.role !== "leader" ? "it no longer leads" : null,
    )
    const node = toyProtocol((self) => ({ set: leads(self) }))
    const options = { node, servers: 1, timers: { heartbeat: 100 } }
    const { violation } = run({ ...options, properties: [stale], faults: [crash("n1", { at: 250, for: 100 })] })
    const expected = { property: "keeps its role", what: "it no longer leads", at: 250 }
    assertMatches(violation, expected, "a leader crashes at 250, which violates a property: violation")

    const both = toyProtocol((self) => ({ set: { ...leads(self), currentTerm: 1 } }))
    const judged = project.simulate({
      seed: 1,
      servers: 3,
      duration: 1_000,
      node: both,
      timers: { election: constant(neverMs), heartbeat: 100 },
      workload: null,
    })
    const label = "three servers become leaders of term 1 at 100, and no `properties` are given: violation"
    assertEqual([judged.violation?.property, judged.violation?.at], ["Election Safety", 100], label)
  })

  test("9k.16", "a step that has effects is checked even if the state stays the same", { rules: [56] }, () => {
    const quiet = stateProperty("has no effects", ({ effects }) => (effects.length > 0 ? "it has one" : null))
    const step: typeof counter.step = (state, { type }) => {
      return { state, effects: type === "heartbeatTimeout" ? [reset] : [], because: [] }
    }
    const node = { ...counter, step }

    const { violation } = run({ node, servers: 1, timers: { heartbeat: 100 }, properties: [quiet] })
    const expected = { property: "has no effects", what: "it has one", at: 100 }
    assertMatches(violation, expected, "on a heartbeatTimeout, `step` returns an effect and the same state: violation")
  })

  test("9k.17", "if no leader emerges in time after the last fault, the run ends (Recovery)", { rules: [57] }, () => {
    assertRun(
      protocols.counter,
      { heartbeat: 100, recovery: 500, duration: 3000 },
      { violation: { at: 500, property: "Recovery" } },
    )

    assertRun(
      protocols.counter,
      {
        heartbeat: 100,
        recovery: 500,
        duration: 3000,
        faults: [crash("n1", { at: 100, for: 1500 }), crash("n2", { at: 300, for: 200 })],
      },
      { violation: { at: 2100, property: "Recovery" } },
    )

    assertRun(
      protocols.counter,
      {
        heartbeat: 100,
        recovery: 500,
        duration: 2000,
        faults: [crash("n1", { at: 100, for: 1500 }), crash("n2", { at: 300, for: 200 })],
      },
      { violation: null },
    )

    const { violation } = project.simulate({ seed: 1, servers: 3, duration: 6_000, node: counter, workload: null })
    const label = "no server ever leads, no faults, `recovery` is not given: violation"
    assertMatches(violation, { property: "Recovery", at: 5_000 }, label)
  })

  test(
    "9k.18",
    "the cluster has recovered if it has a leader at any point after the last fault ends",
    { rules: [57] },
    () => {
      assertRun(
        protocols.leadingAt13,
        {
          servers: 1,
          heartbeat: 100,
          recovery: 500,
          duration: 3000,
          faults: [pause("n1", { at: 850, for: 10 }), pause("n1", { at: 950, for: 10 })],
        },
        { violation: null },
      )

      assertRun(
        protocols.leadingFrom16,
        { servers: 1, heartbeat: 100, recovery: 500, duration: 3000, faults: [pause("n1", { at: 950, for: 10 })] },
        { violation: { at: 1460, property: "Recovery" } },
      )

      assertRun(protocols.leading, { servers: 1, heartbeat: 100, recovery: 500, duration: 3000 }, { violation: null })

      assertRun(
        protocols.leading,
        { servers: 1, heartbeat: 100, recovery: 500, duration: 3000, faults: [pause("n1", { at: 950, for: 10 })] },
        { violation: null },
      )

      assertRun(
        protocols.leadingOnce,
        { servers: 1, heartbeat: 100, recovery: 500, duration: 3000, faults: [crash("n1", { at: 950, for: 10 })] },
        { violation: { at: 1460, property: "Recovery" } },
      )
    },
  )

  test(
    "9k.19",
    "a client that gives up too many times in a row ends the run (Every client is answered)",
    { rules: [58] },
    () => {
      assertRun(
        protocols.neverApplying,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 40000,
          workload: { think: constant(100), timeoutMs: 1000 },
        },
        { violation: { at: 11000, property: "Every client is answered" } },
      )

      assertRun(
        protocols.neverApplying,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 40000,
          workload: { think: constant(100), timeoutMs: 1000 },
          faults: [pause("n1", { at: 100, for: 1400 })],
        },
        { violation: { at: 12100, property: "Every client is answered" } },
      )

      assertRun(
        protocols.neverApplying,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 40000,
          workload: { think: constant(100), timeoutMs: 2600 },
        },
        { violation: { at: 10800, property: "Every client is answered" } },
      )

      assertRun(
        protocols.neverApplying,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 10900,
          workload: { think: constant(100), timeoutMs: 1000 },
        },
        { violation: null },
      )
    },
  )

  test(
    "9k.20",
    "a reply resets the count of abandoned requests, and each client has its own count",
    { rules: [58] },
    () => {
      assertRun(
        protocols.applyingEvery5th,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 60000,
          workload: { think: constant(100), timeoutMs: 1000 },
        },
        { violation: null, answered: 13 },
      )

      assertRun(
        protocols.neverApplying,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 10000,
          workload: { clients: 4, think: constant(100), timeoutMs: 1000 },
        },
        { violation: null },
      )

      assertRun(
        protocols.ignoringC1,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 40000,
          workload: { clients: 3, mix: { read: 0, write: 1, cas: 0 }, think: constant(100), timeoutMs: 1000 },
        },
        { violation: { at: 11000, property: "Every client is answered" } },
      )

      assertRun(
        protocols.ignoringC3,
        {
          servers: 1,
          heartbeat: 500,
          recovery: 5000,
          duration: 40000,
          workload: { clients: 3, mix: { read: 0, write: 1, cas: 0 }, think: constant(100), timeoutMs: 1000 },
        },
        { violation: { at: 11000, property: "Every client is answered" } },
      )
    },
  )

  test("9k.21", "a message storm ends the run (Messages die down)", { rules: [24, 59] }, () => {
    assertRun(
      protocols.doublingMessages,
      { servers: 2, heartbeat: 100, duration: 195 },
      { violation: { at: 170, property: "Messages die down" } },
    )
  })

  test(
    "9k.22",
    "an endless exchange with zero latency also ends the run; traffic below the limit does not",
    { rules: [24, 59] },
    () => {
      assertRun(
        protocols.endlessExchange,
        { servers: 2, heartbeat: 100, latency: 0, duration: 195 },
        { violation: { at: 100, property: "Messages die down" } },
      )

      assertRun(protocols.sending3000, { servers: 2, heartbeat: 100, latency: 250, duration: 390 }, { violation: null })

      assertRun(
        protocols.sending3000,
        { servers: 2, heartbeat: 100, latency: 350, duration: 490 },
        { violation: { at: 400, property: "Messages die down" } },
      )

      assertRun(
        protocols.sending3000,
        { servers: 2, heartbeat: 100, latency: 250, duplicate: 1, duration: 390 },
        { violation: { at: 200, property: "Messages die down" } },
      )

      assertRun(
        protocols.sending3000,
        { servers: 2, heartbeat: 100, latency: 350, loss: 1, duration: 690 },
        { violation: null },
      )
    },
  )

  test("9k.23", "invalid options are rejected before the run starts", { rules: [60] }, () => {
    const backwards = between(5, 1)
    const zero = constant(0)
    const plan = { from: 0, until: 100, perMinute: { crash: 1 }, lasting: constant(5) }
    const wrong: readonly (readonly [string, Partial<SimulateOptions>])[] = [
      ["seed", { seed: 0.5 }],
      ["seed", { seed: -1 }],
      ["servers", { servers: 0 }],
      ["servers", { servers: 1.5 }],
      ["duration", { duration: -1 }],
      ["duration", { duration: Number.NaN }],
      ["timers.election", { timers: { election: zero } }],
      ["timers.election", { timers: { election: backwards } }],
      ["timers.heartbeat", { timers: { heartbeat: 0 } }],
      ["network.loss", { network: { loss: 1.5 } }],
      ["network.duplicate", { network: { duplicate: -0.1 } }],
      ["network.reorder", { network: { reorder: Number.NaN } }],
      ["network.latency", { network: { latency: backwards } }],
      ["network.links", { network: { links: { "n1>n2": { loss: 2 } } } }],
      ["disk", { disk: backwards }],
      ["workload.clients", { workload: { clients: -1 } }],
      ["workload.keys", { workload: { keys: 0 } }],
      ["workload.mix", { workload: { mix: { read: -1, write: 2, cas: 1 } } }],
      ["workload.think", { workload: { think: zero } }],
      ["workload.timeoutMs", { workload: { timeoutMs: -1 } }],
      ["workload.until", { workload: { until: Number.NaN } }],
      ["recovery", { recovery: -1 }],
      ["faults", { faults: [crash("n1", { at: -1, for: 10 })] }],
      ["faults", { faults: [crash("n1", { at: 0, for: Number.NaN })] }],
      ["faults", { faults: [crash("n4", { at: 0, for: 10 })] }],
      ["faults", { faults: [{ kind: "partition", inside: ["n1", "n9"], at: 0, for: 10 }] }],
      ["faults", { faults: [{ kind: "oneWay", from: ["n1"], to: ["n9"], at: 0, for: 10 }] }],
      ["faults", { faults: [{ kind: "drift", server: "n1", rate: 0, at: 0, for: 10 }] }],
      ["faults", { faults: [{ kind: "slowDisk", server: "n1", extra: backwards, at: 0, for: 10 }] }],
      ["faults.until", { faults: { ...plan, from: 200 } }],
      ["faults.perMinute", { faults: { ...plan, perMinute: { crash: -1 } } }],
      ["faults.lasting", { faults: { ...plan, lasting: backwards } }],
    ]

    for (const [path, options] of wrong) {
      let lines = 0
      const all = { seed: 1, servers: 3, duration: 100, node: counter, onTrace: () => lines++, ...options }
      assertThrows(
        () => project.simulate(all),
        { name: "RangeError", mentions: [path] },
        `three servers with ${show(options)}`,
      )
      assertEqual(lines, 0, `three servers with ${show(options)}: trace lines`)
    }

    const extreme = { seed: 2 ** 53 - 1, servers: 1, duration: 0, disk: between(0, 0), faults: [] }
    assertEqual(run({ node: counter, ...extreme }).violation, null, `valid options: ${show(extreme)}`)
  })
})
