// Tests of how `simulate` injects clock drift, slow disks and pauses, and faults that overlap.
// The shorthand for simulations is explained in `support/assert-run.ts`.
import { test, group, assertEqual } from "#suite"
import { assertRun } from "./support/assert-run.ts"
import { compareAlone, compareOverlapping, assertReply, kinds } from "./support/overlaps.ts"
import { protocols } from "./support/protocols.ts"
import { constant, every, run, stepTimes, crash, linesOf, pause } from "./support/runs.ts"
import {
  messagesIn,
  numberedMessage,
  withStepsRecorded,
  toyProtocol,
  type RecordedStep,
} from "./support/toy-protocols.ts"
import {
  assertSteadyHeartbeats,
  assertElectionTimerKeepsFiring,
  assertResetRestartsOnlyElectionTimer,
  assertNewSampleAtEachStart,
  assertNewSampleAtEachReset,
  assertTimersStopWhileDown,
  assertOnlyPersistentChangesTakeTime,
  assertOldStateUntilSaved,
} from "./support/timers-and-disk.ts"

const heartbeatEvent = "heartbeatTimeout"
const messageEvent = "RequestVoteResponse"

group("9j", "Slow servers", () => {
  test(
    "9j.1",
    "with your `TimerPair`: every server, regardless of role, receives heartbeat timeouts at a steady rate",
    { rules: [8, 44] },
    () => {
      assertSteadyHeartbeats()
    },
  )

  test(
    "9j.2",
    "with your `TimerPair`: `electionTimeout` keeps firing, regardless of what else the server does",
    { rules: [9, 44] },
    () => {
      assertElectionTimerKeepsFiring()
    },
  )

  test(
    "9j.3",
    "with your `TimerPair`: `resetElectionTimer` restarts only the election timer",
    { rules: [9, 44] },
    () => {
      assertResetRestartsOnlyElectionTimer()
    },
  )

  test(
    "9j.4",
    "with your `TimerPair`: the election timer draws a new sample each time it starts",
    { rules: [9, 44] },
    () => {
      assertNewSampleAtEachStart()
    },
  )

  test(
    "9j.5",
    "with your `TimerPair`: the election timer also draws a new sample when it is reset",
    { rules: [9, 44] },
    () => {
      assertNewSampleAtEachReset()
    },
  )

  test(
    "9j.6",
    "with your `TimerPair`: a server does nothing while it is down; both timers start when it restarts",
    { rules: [12, 44] },
    () => {
      assertTimersStopWhileDown()
    },
  )

  test("9j.7", "timers that start while the clock is drifting take 1 / rate times as long", { rules: [45] }, () => {
    assertRun(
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

    assertRun(
      protocols.counter,
      { heartbeat: 100, duration: 795, faults: [{ kind: "drift", server: "n1", rate: 0.5, at: 150, for: 290 }] },
      { steps: { n1: [100, 200, 400, 600, 700] } },
    )

    assertRun(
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

    assertRun(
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

  test("9j.8", "a drift may begin and end during a save, a crash or another of its kind", { rules: [45] }, () => {
    compareAlone(kinds.drift)
    compareOverlapping(kinds.drift, kinds.drift)
    compareOverlapping(kinds.drift, kinds.crash)
    compareOverlapping(kinds.crash, kinds.drift)
  })

  test(
    "9j.9",
    "with your `Disk`: only a step that changed the term, the vote or the log takes time to save",
    { rules: [14, 46] },
    () => {
      assertOnlyPersistentChangesTakeTime()
    },
  )

  test(
    "9j.10",
    "with your `Disk`: a server keeps its old state until a step is saved; each save draws a new sample",
    { rules: [14, 46] },
    () => {
      assertOldStateUntilSaved()
    },
  )

  test("9j.11", "each save that starts while the disk is slow takes `extra` longer", { rules: [47] }, () => {
    assertRun(
      protocols.saving,
      {
        heartbeat: 200,
        disk: 10,
        duration: 1150,
        faults: [{ kind: "slowDisk", server: "n1", extra: constant(100), at: 300, for: 305 }],
      },
      { steps: { n1: [210, 510, 710, 810, 1010], n2: every(200, { from: 210, to: 1010 }) } },
    )

    assertRun(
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
    assertRun(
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

    assertRun(
      protocols.counter,
      {
        heartbeat: 200,
        duration: 1150,
        faults: [{ kind: "slowDisk", server: "n1", extra: constant(100), at: 300, for: 600 }],
      },
      { steps: { n1: every(200, { from: 200, to: 1000 }) } },
    )
  })

  test("9j.12", "a slow disk may begin and end during a save, a crash or another of its kind", { rules: [47] }, () => {
    compareAlone(kinds.slowDisk)
    compareOverlapping(kinds.slowDisk, kinds.slowDisk)
    compareOverlapping(kinds.slowDisk, kinds.crash)
    compareOverlapping(kinds.crash, kinds.slowDisk)
  })

  test("9j.13", "events that arrive during a pause are queued and handled in order afterwards", { rules: [48] }, () => {
    const seen: RecordedStep[] = []
    const node = toyProtocol(({ id }, { type }) =>
      id === "n2" || type !== heartbeatEvent ? undefined : { send: [1, 2].map((n) => numberedMessage(id, "n2", n)) },
    )
    const network = { latency: constant(5), links: { "n3>n2": { latency: constant(12) } } }
    const timers = { heartbeat: 100 }
    const faults = [pause("n2", { at: 102, for: 300 })]
    const result = run({ node: withStepsRecorded(node, seen), timers, network, faults, duration: 450 })

    const scenario =
      "messages reach n2 from n1 at 105, 205 and 305, from n3 at 112, 212 and 312; n2 pauses from 102 to 402"
    assertEqual(
      stepTimes(result, "n2", messageEvent).slice(0, 12),
      Array.from({ length: 12 }, () => 402),
      `${scenario}: when they are handled`,
    )

    const stepsOfN2 = seen.filter(({ before }) => before.id === "n2")
    const order = messagesIn(stepsOfN2).map(({ from, term }) => `${from}: ${term}`)
    const round = ["n1: 1", "n1: 2", "n3: 1", "n3: 2"]
    assertEqual(order.slice(0, 12), [...round, ...round, ...round], `${scenario}: their order`)
    assertEqual(linesOf(result.events, "missed"), [], `${scenario}: which messages are missed`)
    assertEqual(stepTimes(result, "n1", heartbeatEvent), [100, 200, 300, 400], `${scenario}: n1's heartbeats`)
  })

  test("9j.14", "a save that would finish during a pause finishes when the pause ends", { rules: [48] }, () => {
    assertRun(
      protocols.savingSender,
      { servers: 2, heartbeat: 100, disk: 50, duration: 310, faults: [pause("n1", { at: 120, for: 180 })] },
      { heartbeatTimeout: { n1: [300] }, RequestVoteResponse: { n2: [305] } },
    )

    assertRun(
      protocols.savingSender,
      { servers: 2, heartbeat: 100, disk: 50, duration: 160, faults: [pause("n1", { at: 149, for: 2 })] },
      { heartbeatTimeout: { n1: [151] }, RequestVoteResponse: { n2: [156] } },
    )
  })

  test("9j.15", "after a pause, each queued event is handled once the previous one is saved", { rules: [48] }, () => {
    assertRun(
      protocols.senderToSaver,
      { heartbeat: 50, disk: 30, duration: 460, faults: [pause("n2", { at: 150, for: 200 })] },
      { RequestVoteResponse: { n2: [85, 135, 380, 410, 440] } },
    )
  })

  test("9j.16", "a pause leaves at most one event from each timer in the queue", { rules: [15, 48] }, () => {
    assertRun(
      protocols.counter,
      { heartbeat: 100, election: 80, duration: 870, faults: [pause("n1", { at: 150, for: 500 })] },
      { heartbeatTimeout: { n1: [100, 650, 750, 850] }, electionTimeout: { n1: [80, 650, 730, 810] } },
    )
  })

  test("9j.17", "a pause may begin and end before, during or after a save or a request", { rules: [48] }, () => {
    compareAlone(kinds.pause)
    assertReply(kinds.pause(70, 80), 105)
    assertReply(kinds.pause(70, 120), 125)
  })

  test("9j.18", "a pause delays clients", { rules: [48] }, () => {
    assertRun(
      protocols.applyingAtOnce,
      { servers: 1, duration: 320, workload: { clients: 1 }, faults: [pause("n1", { at: 100, for: 200 })] },
      { returned: [60, 305] },
    )
  })

  test(
    "9j.19",
    "a server is down or paused until the last of its overlapping faults has ended",
    { rules: [49] },
    () => {
      assertRun(
        protocols.counter,
        {
          heartbeat: 100,
          duration: 990,
          faults: [crash("n1", { at: 250, for: 300 }), crash("n1", { at: 400, for: 350 })],
        },
        { steps: { n1: [100, 200, 850, 950] } },
      )

      assertRun(
        protocols.counter,
        {
          heartbeat: 100,
          duration: 990,
          faults: [crash("n1", { at: 250, for: 500 }), crash("n1", { at: 400, for: 50 })],
        },
        { steps: { n1: [100, 200, 850, 950] } },
      )

      assertRun(
        protocols.counter,
        {
          heartbeat: 100,
          duration: 990,
          faults: [pause("n1", { at: 250, for: 300 }), pause("n1", { at: 400, for: 350 })],
        },
        { steps: { n1: [100, 200, 750, 850, 950] } },
      )

      assertRun(
        protocols.counter,
        {
          heartbeat: 100,
          duration: 990,
          faults: [crash("n1", { at: 250, for: 100 }), pause("n1", { at: 220, for: 400 })],
        },
        { steps: { n1: [100, 200, 620, 720, 820, 920] } },
      )

      assertRun(
        protocols.counter,
        {
          heartbeat: 100,
          duration: 990,
          faults: [crash("n1", { at: 250, for: 400 }), pause("n1", { at: 220, for: 100 })],
        },
        { steps: { n1: [100, 200, 750, 850, 950] } },
      )
    },
  )

  test("9j.20", "a save waits until the last of several pauses has ended", { rules: [48, 49] }, () => {
    assertRun(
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

    assertRun(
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
    "9j.21",
    "a save that was due during a pause is lost if the server crashes before the pause ends",
    { rules: [48, 49] },
    () => {
      assertRun(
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

  test("9j.22", "each fault may begin or end during any other", { rules: [48, 49] }, () => {
    for (const first of Object.values(kinds)) {
      for (const second of Object.values(kinds)) compareOverlapping(first, second)
    }
  })
})
