// Tests of how `simulate` crashes servers and partitions the network.
// The shorthand for simulations is explained in `support/assert-run.ts`.
import { test, group, assertMatches, assertEqual } from "#suite"
import type { Raft } from "../../projects/08-testing/contract.ts"
import { server } from "../support/raft/build.ts"
import { observer } from "../support/protocols/toy-properties.ts"
import { assertRun, oneClient } from "./support/assert-run.ts"
import { assertReply, kinds } from "./support/overlaps.ts"
import { protocols } from "./support/protocols.ts"
import { constant, every, run, crash } from "./support/runs.ts"
import { withStepsRecorded, stepsOf, toyProtocol, instantApplier, type RecordedStep } from "./support/toy-protocols.ts"
import { assertTimersStopWhileDown } from "./support/timers-and-disk.ts"

group("9c", "Crash a server", () => {
  test("9c.1", "a server does nothing while it is down; both timers start when it restarts", { rules: [12] }, () => {
    assertTimersStopWhileDown()
  })

  test("9c.2", "after a crash, a server has the state that `restart` returns", { rules: [12] }, () => {
    const seen: RecordedStep[] = []
    const initialNode: Raft["initialNode"] = (id, voters) => server(id, { voters, nextIndex: { marker: 13 } })
    const changing = toyProtocol(({ log, currentTerm }) => ({
      save: true,
      set: {
        votedFor: "n2",
        log: { ...log, entries: [...log.entries, { term: currentTerm + 1, command: "x" }] },
        role: "leader",
        leader: "n1",
        commitIndex: 1,
        lastApplied: 1,
        votesGranted: ["n1"],
        matchIndex: { n2: 1 },
      },
    }))

    const node = withStepsRecorded({ ...changing, initialNode }, seen)
    const timers = { heartbeat: 100 }
    run({ node, servers: 1, duration: 500, timers, faults: [crash("n1", { at: 250, for: 50 })] })

    const log = { base: { index: 0, term: 0 }, entries: [1, 2].map((term) => ({ term, command: "x" })) }
    const persistent = { voters: ["n1"], currentTerm: 2, votedFor: "n2", log, nextIndex: { marker: 13 } }
    const scenario = "n1 changes all of its state at 100 and 200, and crashes at 250: the state passed to its next step"
    const got = seen[2]?.before ?? server("n1")
    assertMatches(got, server("n1", persistent), scenario)
    assertEqual(
      [stepsOf(got), Object.keys(got.matchIndex).length],
      [0, 0],
      `${scenario}: its step count, and the number of servers in matchIndex`,
    )
  })

  test("9c.3", "a server that is down misses messages; those it sent earlier still arrive", { rules: [10, 12] }, () => {
    assertRun(
      protocols.sender,
      { heartbeat: 100, latency: 30, duration: 580, faults: [crash("n2", { at: 220, for: 120 })] },
      {
        RequestVoteResponse: { n2: [130, 430, 530] },
        missed: [
          { at: 230, why: "down" },
          { at: 330, why: "down" },
        ],
      },
    )

    assertRun(
      protocols.sender,
      { heartbeat: 100, latency: 30, duration: 400, faults: [crash("n1", { at: 210, for: 15 })] },
      { RequestVoteResponse: { n2: [130, 230, 355] } },
    )

    assertRun(
      protocols.sender,
      { heartbeat: 100, latency: 30, duration: 290, faults: [crash("n2", { at: 210, for: 10 })] },
      { RequestVoteResponse: { n2: [130, 230] } },
    )
  })

  test("9c.4", "a server that crashes loses its state machine and forgets its waiting clients", { rules: [12] }, () => {
    // The proposal at 105 is in the log. After the crash, the server does not know that a client is waiting for it.
    assertRun(
      protocols.applyingAtHeartbeat,
      {
        servers: 1,
        heartbeat: 200,
        duration: 690,
        workload: { think: constant(100), timeoutMs: 600 },
        faults: [crash("n1", { at: 150, for: 20 })],
      },
      { invoked: [100], returned: [null] },
    )

    const workload = { ...oneClient, mix: { read: 3, write: 1, cas: 0 }, until: 9_000 }
    const crashes = [2_960, 5_000, 7_000]
    const faults = crashes.map((at) => crash("n1", { at, for: 10 }))
    const { history } = run({ node: instantApplier, servers: 1, workload, duration: 10_000, faults })

    let value: string | null = null
    let previousReturn = 0
    const label =
      "a server that applies only new entries and crashes at 2,960, 5,000 and 7,000: its state machine starts empty"
    for (const operation of history) {
      if (operation.returned === null) continue

      const { returned } = operation
      const hasCrashedSince = crashes.some((at) => previousReturn <= at && at < returned)
      if (hasCrashedSince) value = null
      previousReturn = returned

      if (operation.type === "write") value = operation.value
      if (operation.type === "read") assertEqual(operation.result, value, `${label}: a read at ${operation.invoked}`)
    }
  })

  test(
    "9c.5",
    "a client that waits for its entry gets its reply, unless the server crashes",
    { rules: [7, 12] },
    () => {
      for (const to of [80, 120]) {
        assertReply(kinds.slowDisk(70, to), 105)
        assertReply(kinds.drift(70, to), 105)
        assertReply(kinds.crash(70, to), null)
      }
    },
  )

  test("9c.6", "a partition blocks only the messages that cross it, in either direction", { rules: [13] }, () => {
    assertRun(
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

  test("9c.7", "a one-way partition leaves the other direction open, and partitions stack", { rules: [13] }, () => {
    assertRun(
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
    "9c.8",
    "a partition stops a message only if it is active when the message is sent or would arrive",
    { rules: [10, 13] },
    () => {
      assertRun(
        protocols.senderToSaver,
        {
          heartbeat: 100,
          latency: 30,
          duration: 190,
          faults: [{ kind: "partition", inside: ["n1"], at: 90, for: 20 }],
        },
        { RequestVoteResponse: { n2: [] }, missed: [] },
      )

      assertRun(
        protocols.senderToSaver,
        {
          heartbeat: 100,
          latency: 30,
          duration: 190,
          faults: [{ kind: "partition", inside: ["n1"], at: 110, for: 80 }],
        },
        { RequestVoteResponse: { n2: [] }, missed: [{ at: 130, why: "partitioned" }] },
      )

      assertRun(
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

  test("9c.9", "a partition never delays clients", { rules: [13] }, () => {
    assertRun(
      protocols.applyingAtOnce,
      {
        servers: 2,
        workload: { clients: 1 },
        faults: [
          { kind: "partition", inside: ["n1"], at: 10, for: 900 },
          { kind: "oneWay", from: ["n1"], to: ["n2"], at: 10, for: 900 },
        ],
      },
      { invoked: every(60, { from: 50, to: 950 }) },
    )
  })

  test("9c.10", "a crash is reported to `onCrash` at once, with the old and the new state", { rules: [12] }, () => {
    const roles: string[] = []
    const properties = [observer(({ before, after }) => roles.push(`${before.role} to ${after.role}`))]
    const faults = [crash("n1", { at: 150, for: 500 })]
    run({ node: protocols.leading.node, servers: 1, duration: 190, timers: { heartbeat: 100 }, properties, faults })

    const [, ...afterElection] = roles
    assertEqual(
      afterElection,
      ["leader to follower"],
      "n1 leads, crashes at 150, and is still down when the run ends: its roles in each call of `onCrash`",
    )
  })
})
