// Tests of how `simulate` crashes and pauses servers. To *save* is to write persistent state to the simulated disk.
// The shorthand for simulations is explained in `expect-run.ts`.
import { test, group, matches, same } from "#suite"
import type { Raft } from "../../projects/08-testing/contract.ts"
import { server } from "../raft/build.ts"
import { expectRun } from "./expect-run.ts"
import { protocols } from "./protocols.ts"
import { constant, crash, every, linesOf, pause, run, stepTimes } from "./runs.ts"
import {
  messagesIn,
  numberedMessage,
  withStepsRecorded,
  stepsOf,
  toyProtocol,
  type RecordedStep,
} from "./toy-protocols.ts"
import { testTwice } from "./test-twice.ts"

const heartbeatEvent = "heartbeatTimeout"
const messageEvent = "RequestVoteResponse"

group("9e", "The run", () => {
  testTwice(
    "9e.15",
    [33],
    { module: "timers", id: "9e.69" },
    "a server does nothing while it is down; both timers start when it restarts",
    () => {
      expectRun(
        protocols.counter,
        { heartbeat: 100, election: 130, duration: 890, faults: [crash("n1", { at: 250, for: 300 })] },
        {
          heartbeatTimeout: { n1: [100, 200, 650, 750, 850], n2: every(100, { from: 100, to: 800 }) },
          electionTimeout: { n1: [130, 680, 810] },
        },
      )
    },
  )

  test("9e.16", [33], "after a crash, a server has the state that `restart` returns", () => {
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
    matches(got, server("n1", persistent), scenario)
    same(
      [stepsOf(got), Object.keys(got.matchIndex).length],
      [0, 0],
      `${scenario}: its step count, and the number of servers in matchIndex`,
    )
  })

  test("9e.17", [32, 33], "a crash loses the step being saved, its messages, and the queue", () => {
    const seen: RecordedStep[] = []
    const node = toyProtocol((self, { type }) => {
      if (self.id === "n1") return { send: type === heartbeatEvent ? [numberedMessage("n1", "n2", stepsOf(self))] : [] }
      if (self.id === "n2" && type === messageEvent) return { save: true, send: [numberedMessage("n2", "n3", 7)] }
      return undefined
    })

    const faults = [crash("n2", { at: 340, for: 30 })]
    const timers = { heartbeat: 100 }
    const scenario =
      "messages from n1 reach n2 at 105, 205, …; n2 takes 250 ms to save each, then tells n3; n2 is down from 340 to 370"
    const result = run({ node: withStepsRecorded(node, seen), timers, disk: constant(250), faults, duration: 900 })

    // The first save would end at 355, but the server crashes. The next one lasts from 405 to 655.
    same(stepTimes(result, "n2", messageEvent), [655], `${scenario}: when n2 finishes saving a message`)
    same(stepTimes(result, "n3", messageEvent), [660], `${scenario}: when n3 hears from n2`)

    const messageSteps = seen.filter(({ before, event }) => before.id === "n2" && event.type === messageEvent)
    const numbers = messagesIn(messageSteps).map(({ term }) => term)
    same(numbers, [0, 3, 4], `${scenario}: which messages n2 handles, counting from 0`)
    same(messageSteps[0]?.before.currentTerm, 0, `${scenario}: n2's term before the first step`)
    same(
      messageSteps[1]?.before.currentTerm,
      0,
      `${scenario}: n2's term after the crash, which interrupted the save of term 1`,
    )
    same(
      messageSteps.length,
      3,
      `${scenario}: n2's steps for messages (at 105, at 405, and at 655 for the message from 505)`,
    )
  })

  test("9e.18", [31, 33], "a server that is down misses messages; those it sent earlier still arrive", () => {
    expectRun(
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

    expectRun(
      protocols.sender,
      { heartbeat: 100, latency: 30, duration: 400, faults: [crash("n1", { at: 210, for: 15 })] },
      { RequestVoteResponse: { n2: [130, 230, 355] } },
    )

    expectRun(
      protocols.sender,
      { heartbeat: 100, latency: 30, duration: 290, faults: [crash("n2", { at: 210, for: 10 })] },
      { RequestVoteResponse: { n2: [130, 230] } },
    )
  })

  test("9e.19", [34], "events that arrive during a pause are queued and handled in order afterwards", () => {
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
    same(
      stepTimes(result, "n2", messageEvent).slice(0, 12),
      Array.from({ length: 12 }, () => 402),
      `${scenario}: when they are handled`,
    )

    const stepsOfN2 = seen.filter(({ before }) => before.id === "n2")
    const order = messagesIn(stepsOfN2).map(({ from, term }) => `${from}: ${term}`)
    const round = ["n1: 1", "n1: 2", "n3: 1", "n3: 2"]
    same(order.slice(0, 12), [...round, ...round, ...round], `${scenario}: their order`)
    same(linesOf(result.events, "missed"), [], `${scenario}: which messages are missed`)
    same(stepTimes(result, "n1", heartbeatEvent), [100, 200, 300, 400], `${scenario}: n1's heartbeats`)
  })

  test("9e.59", [30, 34], "a pause leaves at most one event from each timer in the queue", () => {
    expectRun(
      protocols.counter,
      { heartbeat: 100, election: 80, duration: 870, faults: [pause("n1", { at: 150, for: 500 })] },
      { heartbeatTimeout: { n1: [100, 650, 750, 850] }, electionTimeout: { n1: [80, 650, 730, 810] } },
    )
  })

  test("9e.20", [34], "a save that would finish during a pause finishes when the pause ends", () => {
    expectRun(
      protocols.savingSender,
      { servers: 2, heartbeat: 100, disk: 50, duration: 310, faults: [pause("n1", { at: 120, for: 180 })] },
      { heartbeatTimeout: { n1: [300] }, RequestVoteResponse: { n2: [305] } },
    )

    expectRun(
      protocols.savingSender,
      { servers: 2, heartbeat: 100, disk: 50, duration: 160, faults: [pause("n1", { at: 149, for: 2 })] },
      { heartbeatTimeout: { n1: [151] }, RequestVoteResponse: { n2: [156] } },
    )
  })

  test("9e.21", [34], "after a pause, each queued event is handled once the previous one is saved", () => {
    expectRun(
      protocols.senderToSaver,
      { heartbeat: 50, disk: 30, duration: 460, faults: [pause("n2", { at: 150, for: 200 })] },
      { RequestVoteResponse: { n2: [85, 135, 380, 410, 440] } },
    )
  })
})
