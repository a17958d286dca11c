// Tests of the trace that `simulate` writes, and of its statistics.
// The shorthand for simulations is explained in `../support/assert-run.ts`.
import { createHash } from "node:crypto"
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { Fault, SimulateOptions } from "../../../projects/09-simulation/contract.ts"
import { stateProperty } from "../../support/protocols/toy-properties.ts"
import { referenceRaft as raft } from "../../support/protocols/rafts.ts"
import { logOf } from "../../support/raft/build.ts"
import { lastIndex, termAt } from "../../support/reference.ts"
import { assertRun } from "../support/assert-run.ts"
import { protocols } from "../support/protocols.ts"
import { project } from "../support/project.ts"
import { constant, between, crash, linesOf, pause, run } from "../support/runs.ts"
import {
  counter,
  gossip,
  numberedMessage,
  withStepsRecorded,
  instantApplier,
  stepsOf,
  toyProtocol,
  type RecordedStep,
} from "../support/toy-protocols.ts"

const partition: Fault = { kind: "partition", inside: ["n1"], at: 1_200, for: 500 }

/** A run with faults, lost messages and clients that give up. */
const eventful: SimulateOptions = {
  seed: 3,
  servers: 3,
  duration: 3_000,
  node: gossip,
  timers: { heartbeat: 60 },
  network: { latency: between(1, 30), loss: 0.2, duplicate: 0.2, reorder: 0.2 },
  disk: between(0, 5),
  workload: { clients: 2, timeoutMs: 100 },
  faults: [crash("n2", { at: 500, for: 400 }), partition, pause("n3", { at: 2_000, for: 200 })],
}

group("9k", "Running a simulation", () => {
  test(
    "9k.24",
    "each line is a JSON object; `begin` is first, `end` is last; time never goes backwards",
    { rules: [61] },
    () => {
      const { lines, events } = run(eventful)
      const begin = { at: 0, type: "begin", version: 1, seed: 3, servers: ["n1", "n2", "n3"], duration: 3_000 }
      assertMatches(events[0], begin, "the first line of a 3 s run")
      assertEqual([events.at(-1)?.type, events.at(-1)?.at], ["end", 3_000], "the last line of a 3 s run")
      assertEqual(
        lines.filter((line) => line.includes("\n")),
        [],
        "lines containing a line feed",
      )
      assertEqual(events.filter(({ type }) => type === "begin" || type === "end").length, 2, "`begin` and `end` lines")

      const back = events.findIndex(({ at }, i) => at < (events[i - 1]?.at ?? 0))
      assertEqual(back, -1, `where time goes backwards: ${lines[back] ?? "nowhere"}`)
      assertTrue(events.length > 100, {
        scenario: "a 3 s run with heartbeats every 60 ms",
        expected: "many lines",
        got: String(events.length),
      })
    },
  )

  test("9k.25", "the hash covers all lines and is the same without `onTrace`", { rules: [62] }, () => {
    const { lines, hash } = run(eventful)
    const hasher = createHash("sha256")
    for (const line of lines) hasher.update(`${line}\n`)
    assertEqual(
      hash,
      hasher.digest("hex"),
      "the hash, compared with the SHA-256 of all lines, each followed by a line feed",
    )

    const { hash: silent } = project.simulate({
      ...eventful,
      timers: { election: constant(1e9), heartbeat: 60 },
      properties: [],
      recovery: 1e9,
    })
    assertEqual(silent, hash, "the hash, with and without `onTrace`")
  })

  test("9k.26", "every step that changes or sends anything has a trace line", { rules: [63] }, () => {
    const seen: RecordedStep[] = []
    const node = toyProtocol((self, event) => {
      if (event.type !== "heartbeatTimeout") return undefined
      return {
        set: { log: logOf(1, 2), role: "leader", votedFor: "n2", currentTerm: 4, commitIndex: 1 },
        send: [numberedMessage(self.id, "n2", stepsOf(self)), numberedMessage(self.id, "n1", 9)].filter(
          ({ to }) => to !== self.id,
        ),
        because: ["election.some", "part.of it"],
      }
    })

    const result = run({ ...eventful, node: withStepsRecorded(node, seen), disk: constant(0), faults: [] })
    const lines = linesOf(result.events, "step")
    assertEqual(lines.length, seen.length, "the number of `step` lines (every step changed something)")

    for (const [i, { before, event, after }] of seen.entries()) {
      const { role, votedFor, log, commitIndex, currentTerm: term } = after
      const { id } = before
      const lastTerm = termAt(log, lastIndex(log))
      const summary = { role, term, votedFor, lastIndex: lastIndex(log), lastTerm, commitIndex }
      const because = event.type === "heartbeatTimeout" ? ["election.some", "part.of it"] : []
      const scenario = `${id} handled a ${event.type}: its trace line`
      assertMatches(lines[i], { server: id, event: event.type, because, node: summary }, scenario)

      const messages =
        event.type === "heartbeatTimeout"
          ? [numberedMessage(id, "n2", stepsOf(before)), numberedMessage(id, "n1", 9)]
          : []
      assertEqual(
        lines[i]?.sent.map(({ message }) => message),
        messages.filter(({ to }) => to !== id),
        `${scenario}, the messages sent`,
      )
    }

    // A step that sends a message but changes nothing also gets a trace line.
    const stateless = {
      ...counter,
      step: (self: RecordedStep["before"]) => ({
        state: self,
        effects: [{ type: "send", message: numberedMessage(self.id, "n3", 1) }] as const,
        because: [],
      }),
    }
    const only = run({ node: stateless, timers: { heartbeat: 100 }, duration: 190, network: { loss: 1 } })
    assertEqual(
      linesOf(only.events, "step").length,
      3,
      "three servers each handle a heartbeat that sends a message but changes nothing: the number of lines",
    )
  })

  test(
    "9k.27",
    "each message has a number, and each arrival has a `step` line or a `missed` line",
    { rules: [64] },
    () => {
      const { events } = run(eventful)
      const steps = linesOf(events, "step")
      const sent = steps.flatMap((step) => step.sent.map((sending) => ({ ...sending, at: step.at })))
      const ids = sent.map(({ id }) => id)
      const numbers = sent.map((_, i) => i + 1)
      assertEqual(ids, numbers, "the `id` of each message, in trace order")

      const mistimed = sent.find(({ at, arrives }) => arrives.some((time) => time < at + 0.999 || time > at + 60))
      assertTrue(mistimed === undefined, {
        scenario: "latency 1 to 30 ms",
        expected: "all arrivals 1 to 60 ms after sending",
        got: show(mistimed),
      })

      const fraction = (times: number) => sent.filter(({ arrives }) => arrives.length === times).length / sent.length
      const none = fraction(0)
      const two = fraction(2)
      const scenario = "loss 0.2, duplicate 0.2, a partition for a sixth of the time"
      const usual = "about a quarter that never arrive, and a sixth that arrive twice"
      const isUsual = none > 0.1 && none < 0.5 && two > 0.08 && two < 0.25
      assertTrue(isUsual, { scenario, expected: usual, got: `${none.toFixed(2)} and ${two.toFixed(2)}` })

      const missed = linesOf(events, "missed")
      /** The number of lines about a message's arrival. */
      const linesAbout = (id: number) => [...steps, ...missed].filter(({ message }) => message === id).length
      // A message that is still queued when its recipient crashes gets no line; here, that happens only on n2.
      const others = sent.filter(({ message }) => message.to !== "n2")
      const silent = others.filter(({ id, arrives }) => {
        const wellBeforeEnd = arrives.filter((time) => time < 2_950)
        return linesAbout(id) < wellBeforeEnd.length
      })
      assertEqual(silent, [], "messages that arrived at n1 or n3 but have neither a `step` line nor a `missed` line")
      assertTrue(missed.length > 3, {
        scenario: "a crash and a partition",
        expected: "some `missed` lines",
        got: String(missed.length),
      })
    },
  )

  test(
    "9k.28",
    "the trace has faults, requests and results; a violation is on the second-to-last line",
    { rules: [65] },
    () => {
      const workload = { clients: 1, think: constant(50), timeoutMs: 500, until: 400 }
      const { events } = run({
        node: instantApplier,
        servers: 1,
        workload,
        duration: 500,
        faults: [crash("n1", { at: 300, for: 50 })],
      })

      const lines = events.map(({ at, type }) => `${type} at ${at}`)
      const expected = [
        "fault at 300",
        "fault at 350",
        "invoke at 50",
        "return at 60",
        "invoke at 110",
        "return at 120",
      ]
      const missing = expected.filter((line) => !lines.includes(line))
      const scenario = "a client thinks for 50 ms, messages take 5 ms, and n1 is down from 300 to 350"
      assertTrue(missing.length === 0, { scenario, expected: `lines: ${missing.join(", ")}`, got: show(lines) })

      const property = stateProperty("failing", () => "always broken")
      const broken = run({ node: counter, timers: { heartbeat: 100 }, properties: [property] })
      const last = [
        { at: 100, type: "violation", property: "failing", what: "always broken" },
        { at: 100, type: "end", statistics: broken.statistics },
      ]
      assertMatches(broken.events.slice(-2), last, "a property violated at 100: the last two lines")
    },
  )

  test("9k.29", "the step and message counts match the trace", { rules: [66] }, () => {
    const { statistics, events } = run(eventful)
    assertEqual(
      linesOf(events, "end")[0]?.statistics,
      statistics,
      "the `end` line's statistics, compared with the result's",
    )

    const steps = linesOf(events, "step")
    const sent = steps.flatMap((step) => step.sent)
    const arrivals = sent.flatMap(({ arrives }) => arrives).filter((time) => time <= 3_000).length
    const missed = linesOf(events, "missed").length
    const lost = sent.filter(({ arrives }) => arrives.length === 0).length + missed
    const ends = linesOf(events, "return")
    const answered = ends.filter((line) => line.answered).length

    const expected = {
      steps: steps.length, // every step here changes something, so it has a line
      messages: { sent: sent.length, delivered: arrivals - missed, lost },
      operations: { answered, gaveUp: ends.length - answered },
    }
    assertMatches(statistics, expected, "the statistics, compared with the trace")
  })

  test("9k.30", "`elections` and `unavailable` match the periods without a leader", { rules: [66] }, () => {
    assertRun(
      protocols.leadingFor4Heartbeats,
      { heartbeat: 100, duration: 1050 },
      { elections: [100, 400], unavailable: 500 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      { heartbeat: 100, duration: 1050, faults: [{ kind: "partition", inside: ["n1"], at: 210, for: 50 }] },
      { elections: [100, 50, 400], unavailable: 550 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      {
        servers: 4,
        heartbeat: 100,
        duration: 1050,
        faults: [{ kind: "partition", inside: ["n1", "n2"], at: 210, for: 50 }],
      },
      { elections: [100, 50, 400], unavailable: 550 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      {
        heartbeat: 100,
        duration: 1050,
        faults: [{ kind: "oneWay", from: ["n2", "n3"], to: ["n1"], at: 210, for: 50 }],
      },
      { elections: [100, 50, 400], unavailable: 550 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      {
        heartbeat: 100,
        duration: 1050,
        faults: [crash("n2", { at: 210, for: 60 }), crash("n3", { at: 240, for: 60 })],
      },
      { elections: [100, 30, 400], unavailable: 530 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      { heartbeat: 100, duration: 1050, faults: [crash("n2", { at: 210, for: 60 })] },
      { elections: [100, 400], unavailable: 500 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      { heartbeat: 100, duration: 1050, faults: [crash("n1", { at: 210, for: 60 })] },
      { elections: [100, 160], unavailable: 540 },
    )
  })

  test("9k.31", "an entry committed by several servers is counted once", { rules: [66] }, () => {
    const { statistics, history } = project.simulate({
      seed: 1,
      servers: 3,
      duration: 5_000,
      node: raft,
      properties: [],
    })
    const { commits, messages, messagesPerCommit, operations } = statistics
    const scenario = `a correct Raft, three servers and clients, 5 s: ${show(statistics)}`
    assertEqual(messagesPerCommit, messages.sent / commits, `${scenario}: messagesPerCommit`)

    const unrequested = commits - operations.answered // entries that leaders added themselves
    const expected = `about ${operations.answered}, the number of answered requests`
    assertTrue(unrequested >= 0 && unrequested < 10 && history.length > 50, {
      scenario: `${scenario}: commits`,
      expected,
      got: String(commits),
    })

    const { statistics: idle } = run({ node: counter, timers: { heartbeat: 100 } })
    assertMatches(idle, { commits: 0, messagesPerCommit: null }, "nothing is ever committed")
  })

  test("9k.32", "a paused server neither counts as a leader nor towards its majority", { rules: [48, 66] }, () => {
    assertRun(
      protocols.leadingFor4Heartbeats,
      { heartbeat: 100, duration: 1050, faults: [pause("n1", { at: 210, for: 20 })] },
      { elections: [100, 20, 400], unavailable: 520 },
    )

    assertRun(
      protocols.leadingFor4Heartbeats,
      {
        heartbeat: 100,
        duration: 1050,
        faults: [crash("n2", { at: 210, for: 60 }), pause("n3", { at: 240, for: 60 })],
      },
      { elections: [100, 30, 400], unavailable: 530 },
    )
  })
})
