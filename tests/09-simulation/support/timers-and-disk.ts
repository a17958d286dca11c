/**
 * The scenarios that two tests each run. It is optional for students to write the simulator's timers and disk. So a
 * required test runs each scenario with the reference solution's `timers.ts` and `disk.ts`, and a test in group 9j runs
 * it with the student's own. `assert-run.ts` explains the shorthand for simulations.
 */
import { assertTrue, show, assertEqual } from "#suite"
import { assertRun } from "./assert-run.ts"
import { protocols } from "./protocols.ts"
import { between, every, neverMs, run, stepTimes, crash, constant } from "./runs.ts"
import { assertVaried } from "./statistical-assertions.ts"
import { counter, numberedMessage, raftThatSavesOn, stepsOf, toyProtocol } from "./toy-protocols.ts"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { observer } from "../../support/protocols/toy-properties.ts"
import { logOf } from "../../support/raft/build.ts"

export function assertSteadyHeartbeats(): void {
  assertRun(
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
}

export function assertElectionTimerKeepsFiring(): void {
  assertRun(
    protocols.changingState,
    { heartbeat: 70, election: 150 },
    { electionTimeout: { n1: every(150, { from: 150, to: 900 }) } },
  )

  assertRun(
    protocols.gossip,
    { heartbeat: 70, election: 150 },
    { electionTimeout: { n2: every(150, { from: 150, to: 900 }) } },
  )
}

export function assertResetRestartsOnlyElectionTimer(): void {
  assertRun(
    protocols.resettingEveryOtherHeartbeat,
    { heartbeat: 70, election: 100 },
    {
      electionTimeout: { n1: [100, 240, 380, 520, 660, 800, 940] },
      heartbeatTimeout: { n1: every(70, { from: 70, to: 980 }) },
    },
  )

  assertRun(
    protocols.resettingOnTimeout,
    { heartbeat: 70, election: 100 },
    { heartbeatTimeout: { n1: every(70, { from: 70, to: 980 }) } },
  )

  assertRun(protocols.resetting, { heartbeat: 70, election: 100 }, { electionTimeout: { n1: [] } })
}

export function assertNewSampleAtEachStart(): void {
  const timers = { election: between(100, 200), heartbeat: neverMs }
  const result = run({ node: counter, duration: 60_000, timers })
  const gaps = ["n1", "n2", "n3"].map((id) => differences([0, ...stepTimes(result, id)]))
  const scenario = "election timer uniform from 100 to 200 ms, for a minute"

  for (const ofServer of gaps) {
    assertVaried(ofServer, { from: 100, to: 200 }, `${scenario}: time between timeouts`)
    const mean = ofServer.reduce((sum, gap) => sum + gap, 0) / ofServer.length
    assertTrue(mean > 140 && mean < 160, { scenario, expected: "150 ms on average", got: String(mean) })
  }

  const firsts = gaps.map(([gap]) => gap)
  assertTrue(new Set(firsts).size === 3, {
    scenario,
    expected: "different first timeouts on the three servers",
    got: show(firsts),
  })
}

export function assertNewSampleAtEachReset(): void {
  const { node } = protocols.resetting
  const timers = { heartbeat: 1_000, election: between(400, 1_200) }
  const timeouts = stepTimes(run({ node, duration: 60_500, timers }), "n1", "electionTimeout")

  const delays: number[] = []
  for (const resetAt of every(1_000, { from: 1_000, to: 59_000 })) {
    const first = timeouts.find((time) => time > resetAt && time < resetAt + 1_000)
    if (first !== undefined) delays.push(first - resetAt)
  }
  assertVaried(
    delays,
    { from: 400, to: 1_000 },
    "election timer uniform from 400 to 1,200 ms, reset every 1,000 ms: time from reset to timeout",
  )
}

export function assertTimersStopWhileDown(): void {
  assertRun(
    protocols.counter,
    { heartbeat: 100, election: 130, duration: 890, faults: [crash("n1", { at: 250, for: 300 })] },
    {
      heartbeatTimeout: { n1: [100, 200, 650, 750, 850], n2: every(100, { from: 100, to: 800 }) },
      electionTimeout: { n1: [130, 680, 810] },
    },
  )
}

export function assertOnlyPersistentChangesTakeTime(): void {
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
    if (self.id !== "n1" || type !== "heartbeatTimeout") return undefined
    const stepIndex = stepsOf(self)
    return { set: changes[stepIndex]?.set(self) ?? {}, send: [numberedMessage("n1", "n2", stepIndex)] }
  })

  const result = run({ node, servers: 2, timers: { heartbeat: 100 }, disk: constant(40), duration: 995 })
  const leave = stepTimes(result, "n1", "heartbeatTimeout")
  const arrive = stepTimes(result, "n2", "RequestVoteResponse")

  for (const [i, { what, saveMs }] of changes.entries()) {
    const begin = 100 * (i + 1)
    const scenario = `a disk that takes 40 ms; n1's step at ${begin} changes ${what}`
    assertEqual(leave[i], begin + saveMs, `${scenario}: when it ends`)
    assertEqual(arrive[i], begin + saveMs + 5, `${scenario}, and sends a message (5 ms): when it arrives`)
  }
}

export function assertOldStateUntilSaved(): void {
  const terms: string[] = []
  const recorder = observer(({ after, nodes }) => {
    const allTerms = nodes.map(({ currentTerm }) => currentTerm)
    terms.push(`${after.id}: ${allTerms.join(" ")}`)
  })
  const properties = [recorder]
  const { node } = protocols.savingSender
  run({ node, servers: 2, timers: { heartbeat: 100 }, disk: constant(50), duration: 170, properties })

  const scenario = "at 100, n2 handles a heartbeat and n1 starts a step that increments its term and is saved at 150"
  assertEqual(
    terms,
    ["n2: 0 0", "n1: 1 0", "n2: 1 0"],
    `${scenario}: the steps that a property sees, each with its server and both servers' terms`,
  )

  const disk = between(10, 30)
  const saves = run({
    node: raftThatSavesOn("heartbeatTimeout"),
    servers: 1,
    timers: { heartbeat: 100 },
    disk,
    duration: 20_050,
  })
  const took = stepTimes(saves, "n1").map((time, i) => time - 100 * (i + 1))
  assertVaried(
    took,
    { from: 10, to: 30 },
    "heartbeats that have to be saved, on a disk that takes 10 to 30 ms: how long each takes",
  )
}

function differences(times: readonly number[]): readonly number[] {
  return times.slice(1).map((time, i) => time - (times[i] ?? 0))
}
