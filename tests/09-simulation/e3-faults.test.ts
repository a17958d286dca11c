// Tests of how `simulate` injects slow disks, clock drift, partitions, and faults that overlap.
// The shorthand for simulations is explained in `expect-run.ts`.
import { test, group, holds, matches, same, show } from "#suite"
import type { FaultPlan } from "../../projects/09-simulation/contract.ts"
import { expectRun } from "./expect-run.ts"
import { protocols } from "./protocols.ts"
import { constant, between, crash, every, linesOf, pause, run, type Run } from "./runs.ts"
import { counter, gossip } from "./toy-protocols.ts"

group("9e", "The run", () => {
  test("9e.22", [35], "each save that starts while the disk is slow takes `extra` longer", () => {
    expectRun(
      protocols.saving,
      {
        heartbeat: 200,
        disk: 10,
        duration: 1150,
        faults: [{ kind: "slowDisk", server: "n1", extra: constant(100), at: 300, for: 305 }],
      },
      { steps: { n1: [210, 510, 710, 810, 1010], n2: every(200, { from: 210, to: 1010 }) } },
    )

    expectRun(
      protocols.saving,
      {
        heartbeat: 200,
        duration: 1150,
        faults: [
          { kind: "slowDisk", server: "n1", extra: constant(30), at: 300, for: 500.5 },
          { kind: "slowDisk", server: "n1", extra: constant(60), at: 500, for: 250 },
        ],
      },
      { steps: { n1: [200, 430, 690, 830, 1000] } },
    )

    const extra = constant(50) // the faults in a plan share one object
    expectRun(
      protocols.saving,
      {
        heartbeat: 200,
        duration: 1150,
        faults: [
          { kind: "slowDisk", server: "n1", extra, at: 300, for: 600 },
          { kind: "slowDisk", server: "n1", extra, at: 500, for: 200 },
        ],
      },
      { steps: { n1: [200, 450, 700, 850, 1000] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 200,
        duration: 1150,
        faults: [{ kind: "slowDisk", server: "n1", extra: constant(100), at: 300, for: 600 }],
      },
      { steps: { n1: every(200, { from: 200, to: 1000 }) } },
    )
  })

  test("9e.23", [36], "timers that start while the clock is drifting take 1 / rate times as long", () => {
    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        election: 120,
        duration: 795,
        faults: [{ kind: "drift", server: "n1", rate: 2, at: 150, for: 290 }],
      },
      {
        heartbeatTimeout: {
          n1: [100, 200, 250, 300, 350, 400, 450, 550, 650, 750],
          n2: every(100, { from: 100, to: 700 }),
        },
        electionTimeout: { n1: [120, 240, 300, 360, 420, 480, 600, 720] },
      },
    )

    expectRun(
      protocols.counter,
      { heartbeat: 100, duration: 795, faults: [{ kind: "drift", server: "n1", rate: 0.5, at: 150, for: 290 }] },
      { steps: { n1: [100, 200, 400, 600, 700] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 420,
        faults: [
          { kind: "drift", server: "n1", rate: 2, at: 150, for: 400 },
          { kind: "drift", server: "n1", rate: 2.5, at: 190, for: 100 },
        ],
      },
      { steps: { n1: [100, 200, 220, 240, 260, 280, 300, 350, 400] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 420,
        faults: [
          { kind: "drift", server: "n1", rate: 2, at: 150, for: 400 },
          { kind: "drift", server: "n1", rate: 2, at: 190, for: 100 },
        ],
      },
      { steps: { n1: [100, 200, 225, 250, 275, 300, 350, 400] } },
    )
  })

  test("9e.24", [37], "a partition blocks only the messages that cross it, in either direction", () => {
    expectRun(
      protocols.gossip,
      {
        servers: 4,
        heartbeat: 100,
        duration: 590,
        faults: [{ kind: "partition", inside: ["n1", "n3"], at: 250, for: 200 }],
      },
      {
        silentAt: {
          205: [],
          305: ["n1>n2", "n1>n4", "n2>n1", "n2>n3", "n3>n2", "n3>n4", "n4>n1", "n4>n3"],
          405: ["n1>n2", "n1>n4", "n2>n1", "n2>n3", "n3>n2", "n3>n4", "n4>n1", "n4>n3"],
          505: [],
        },
      },
    )
  })

  test("9e.25", [37], "a one-way partition leaves the other direction open, and partitions stack", () => {
    expectRun(
      protocols.gossip,
      {
        servers: 4,
        heartbeat: 100,
        duration: 690,
        faults: [
          { kind: "oneWay", from: ["n1"], to: ["n2", "n4"], at: 250, for: 300 },
          { kind: "partition", inside: ["n1"], at: 350, for: 100 },
        ],
      },
      {
        silentAt: {
          305: ["n1>n2", "n1>n4"],
          405: ["n1>n2", "n1>n3", "n1>n4", "n2>n1", "n3>n1", "n4>n1"],
          505: ["n1>n2", "n1>n4"],
          605: [],
        },
      },
    )
  })

  test(
    "9e.26",
    [31, 37],
    "a partition stops a message only if it is active when the message is sent or would arrive",
    () => {
      expectRun(
        protocols.senderToSaver,
        {
          heartbeat: 100,
          latency: 30,
          duration: 190,
          faults: [{ kind: "partition", inside: ["n1"], at: 90, for: 20 }],
        },
        { RequestVoteResponse: { n2: [] }, missed: [] },
      )

      expectRun(
        protocols.senderToSaver,
        {
          heartbeat: 100,
          latency: 30,
          duration: 190,
          faults: [{ kind: "partition", inside: ["n1"], at: 110, for: 80 }],
        },
        { RequestVoteResponse: { n2: [] }, missed: [{ at: 130, why: "partitioned" }] },
      )

      expectRun(
        protocols.senderToSaver,
        {
          heartbeat: 100,
          latency: 30,
          duration: 190,
          faults: [{ kind: "partition", inside: ["n1"], at: 110, for: 10 }],
        },
        { RequestVoteResponse: { n2: [130] }, missed: [] },
      )
    },
  )

  test("9e.27", [38], "a server is down or paused until the last of its overlapping faults has ended", () => {
    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 990,
        faults: [crash("n1", { at: 250, for: 300 }), crash("n1", { at: 400, for: 350 })],
      },
      { steps: { n1: [100, 200, 850, 950] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 990,
        faults: [crash("n1", { at: 250, for: 500 }), crash("n1", { at: 400, for: 50 })],
      },
      { steps: { n1: [100, 200, 850, 950] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 990,
        faults: [pause("n1", { at: 250, for: 300 }), pause("n1", { at: 400, for: 350 })],
      },
      { steps: { n1: [100, 200, 750, 850, 950] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 990,
        faults: [crash("n1", { at: 250, for: 100 }), pause("n1", { at: 220, for: 400 })],
      },
      { steps: { n1: [100, 200, 620, 720, 820, 920] } },
    )

    expectRun(
      protocols.counter,
      {
        heartbeat: 100,
        duration: 990,
        faults: [crash("n1", { at: 250, for: 400 }), pause("n1", { at: 220, for: 100 })],
      },
      { steps: { n1: [100, 200, 750, 850, 950] } },
    )
  })

  test("9e.53", [34, 38], "a save waits until the last of several pauses has ended", () => {
    expectRun(
      protocols.savingSender,
      {
        servers: 2,
        heartbeat: 100,
        disk: 50,
        duration: 410,
        faults: [pause("n1", { at: 120, for: 180 }), pause("n1", { at: 200, for: 200 })],
      },
      { heartbeatTimeout: { n1: [400] }, RequestVoteResponse: { n2: [405] } },
    )

    expectRun(
      protocols.savingSender,
      {
        servers: 2,
        heartbeat: 100,
        disk: 50,
        duration: 410,
        faults: [pause("n1", { at: 120, for: 280 }), pause("n1", { at: 160, for: 40 })],
      },
      { heartbeatTimeout: { n1: [400] }, RequestVoteResponse: { n2: [405] } },
    )
  })

  test(
    "9e.54",
    [34, 38],
    "a save that was due during a pause is lost if the server crashes before the pause ends",
    () => {
      expectRun(
        protocols.savingSender,
        {
          servers: 2,
          heartbeat: 100,
          disk: 50,
          duration: 440,
          faults: [pause("n1", { at: 120, for: 200 }), crash("n1", { at: 180, for: 100 })],
        },
        { heartbeatTimeout: { n1: [430] }, RequestVoteResponse: { n2: [435] } },
      )
    },
  )

  test("9e.28", [39], "faults given as a list happen exactly as listed", () => {
    const faults = [
      pause("n2", { at: 300, for: 100 }),
      crash("n1", { at: 100, for: 350 }),
      crash("n3", { at: 120, for: 800 }),
    ]
    const { events } = run({ node: counter, faults })

    const traced = linesOf(events, "fault").map(({ at, begins, fault }) => [at, begins, fault])
    const [second, first, third] = faults
    // Each line is: the time, whether the fault begins or ends, and the fault.
    const expected = [
      [100, true, first],
      [120, true, third],
      [300, true, second],
      [400, false, second],
      [450, false, first],
      [920, false, third],
    ]
    matches(
      traced,
      expected,
      "n1 crashes at 100 for 350, n3 at 120 for 800, n2 pauses at 300 for 100: faults in the trace",
    )
  })

  test("9e.29", [39], "a plan's faults depend only on the seed, the servers and the plan", () => {
    const perMinute = { partition: 20, oneWay: 20, pause: 20, crash: 20, slowDisk: 20, drift: 20 }
    const plan: FaultPlan = { from: 2_000, until: 20_000, perMinute, lasting: between(100, 900) }
    const options = { node: counter, faults: plan, duration: 21_000 }
    const faultStarts = (result: Run) => linesOf(result.events, "fault").filter(({ begins }) => begins)

    const baseline = faultStarts(run(options))
    const scenario = "20 faults of each kind a minute, from 2,000 to 20,000 ms: "
    holds(
      baseline.length > 10 && baseline.length < 80,
      `${scenario}how many start`,
      "about 36",
      String(baseline.length),
    )
    same(new Set(baseline.map(({ fault }) => fault.kind)).size, 6, `${scenario}how many kinds there are (seed 1)`)

    for (const { at, fault } of baseline) {
      const isWithin = fault.at === at && at >= 2_000 && at + fault.for <= 20_000.001
      holds(isWithin, `${scenario}when one starts`, "on schedule, within the plan", `at ${at}: ${show(fault)}`)
    }

    const other = run({
      ...options,
      node: gossip,
      timers: { heartbeat: 1_300 },
      network: { loss: 0.3 },
      disk: between(0, 9),
      workload: { clients: 1 },
    })
    same(
      faultStarts(other),
      baseline,
      `${scenario}the faults with a different protocol, timers, network, disk and clients`,
    )

    const seed2 = faultStarts(run({ ...options, seed: 2 }))
    holds(show(seed2) !== show(baseline), `${scenario}a different seed`, "different faults", "the same")
  })
})
