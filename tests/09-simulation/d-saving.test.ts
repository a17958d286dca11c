// Tests of how a server waits for its disk. To *save* is to write the term, the vote or the log to the simulated disk,
// which delays the end of the step.
// The shorthand for simulations is explained in `support/assert-run.ts`.
import { test, group, assertEqual } from "#suite"
import type { Effect } from "../../projects/03-planning/contract.ts"
import { withStepCallback } from "../support/protocols/toy-protocol.ts"
import { observer } from "../support/protocols/toy-properties.ts"
import { assertRun, oneClient } from "./support/assert-run.ts"
import { compareAlone, compareWithModel, kinds } from "./support/overlaps.ts"
import { protocols } from "./support/protocols.ts"
import { constant, every, linesOf, run, stepTimes, crash } from "./support/runs.ts"
import {
  counter,
  messagesIn,
  numberedMessage,
  reset,
  withStepsRecorded,
  stepsOf,
  toyProtocol,
  type RecordedStep,
} from "./support/toy-protocols.ts"
import { assertOnlyPersistentChangesTakeTime, assertOldStateUntilSaved } from "./support/timers-and-disk.ts"

const heartbeatEvent = "heartbeatTimeout"
const messageEvent = "RequestVoteResponse"

group("9d", "Wait for the disk", () => {
  test("9d.1", "only a step that changed the term, the vote or the log takes time to save", { rules: [14] }, () => {
    assertOnlyPersistentChangesTakeTime()
  })

  test(
    "9d.2",
    "a server keeps its old state until a step is saved; each save draws a new sample",
    { rules: [14] },
    () => {
      assertOldStateUntilSaved()
    },
  )

  test("9d.3", "`step` receives the previous step's state, and events in arrival order", { rules: [7, 14] }, () => {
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
    assertEqual(
      stepTimes(result, "n2", "RequestVoteResponse"),
      every(10, { from: 115, to: 165 }),
      `${scenario}: when each is saved`,
    )

    const stepsOfN2 = seen.filter(({ before }) => before.id === "n2")
    const order = messagesIn(stepsOfN2).map(({ from, term }) => `${from} ${term}`)
    assertEqual(order, ["n1 1", "n1 2", "n1 3", "n3 1", "n3 2", "n3 3"], `${scenario}: their order`)

    const [, ...given] = stepsOfN2.map(({ before }) => before)
    const left = stepsOfN2.slice(0, -1).map(({ after }) => after)
    assertEqual(given, left, `${scenario}: \`step\` receives the previous step's state`)
  })

  test(
    "9d.4",
    "a timer restarts when its event is handled, so at most one of its events is queued",
    { rules: [14, 15] },
    () => {
      assertRun(
        protocols.saving,
        { heartbeat: 100, disk: 30, duration: 950 },
        { heartbeatTimeout: { n2: every(100, { from: 130, to: 930 }) } },
      )

      assertRun(
        protocols.saving,
        { heartbeat: 500, election: 80, disk: 250, duration: 950 },
        { electionTimeout: { n1: [...every(80, { from: 80, to: 480 }), 750, 830, 910] } },
      )

      assertRun(
        protocols.saving,
        { heartbeat: 100, disk: 250, duration: 1300 },
        { heartbeatTimeout: { n1: [350, 600, 850, 1100] } },
      )
    },
  )

  test("9d.5", "a reset removes an `electionTimeout` that is waiting in the queue", { rules: [14, 15] }, () => {
    assertRun(
      protocols.savingAndResetting,
      { heartbeat: 1000, election: 1100, disk: 250, duration: 4000 },
      { electionTimeout: { n1: [] }, heartbeatTimeout: { n1: [1250, 2250, 3250] } },
    )

    assertRun(
      protocols.saving,
      { heartbeat: 1000, election: 1100, disk: 250, duration: 2300 },
      { electionTimeout: { n1: [1250] } },
    )
  })

  test("9d.6", "a crash loses the step being saved, its messages, and the queue", { rules: [14, 16] }, () => {
    // The server is still down when the save would have ended, or it is up again by then.
    for (const restartsAt of [170, 130]) {
      const { node } = protocols.saving
      const faults = [crash("n1", { at: 120, for: restartsAt - 120 })]
      const result = run({ node, servers: 1, duration: 190, timers: { heartbeat: 100 }, disk: constant(50), faults })

      const scenario = `n1's only step is to be saved from 100 to 150, but n1 crashes at 120, and restarts at ${restartsAt}`
      assertEqual(stepTimes(result, "n1"), [], `${scenario}: when it finishes a step (rule 16)`)
    }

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
    assertEqual(stepTimes(result, "n2", messageEvent), [655], `${scenario}: when n2 finishes saving a message`)
    assertEqual(stepTimes(result, "n3", messageEvent), [660], `${scenario}: when n3 hears from n2`)

    const messageSteps = seen.filter(({ before, event }) => before.id === "n2" && event.type === messageEvent)
    const numbers = messagesIn(messageSteps).map(({ term }) => term)
    assertEqual(numbers, [0, 3, 4], `${scenario}: which messages n2 handles, counting from 0`)
    assertEqual(messageSteps[0]?.before.currentTerm, 0, `${scenario}: n2's term before the first step`)
    assertEqual(
      messageSteps[1]?.before.currentTerm,
      0,
      `${scenario}: n2's term after the crash, which interrupted the save of term 1`,
    )
    assertEqual(
      messageSteps.length,
      3,
      `${scenario}: n2's steps for messages (at 105, at 405, and at 655 for the message from 505)`,
    )
  })

  // As a long test, this one is shown after the others, whose failures are easier to read.
  test(
    "9d.7",
    "a crash or a partition may begin and end before, during or after a save",
    { rules: [7, 8, 9, 10, 12, 13, 14, 15, 16], timeFactor: 2, weight: 1 },
    () => {
      compareWithModel([])
      compareAlone(kinds.crash)
      compareAlone(kinds.partition)
    },
  )

  test("9d.8", "a client gets its reply only when the step is saved", { rules: [14] }, () => {
    const { node } = protocols.applyingAtOnce
    const replyTimes = (clients: number) => {
      const workload = { ...oneClient, clients, until: 51 }
      const { history } = run({ node, servers: 1, disk: constant(30), workload })
      return history.map(({ returned }) => returned)
    }

    const scenario = "the step that accepts a request also applies it, and takes 30 ms to save; messages take 5 ms"
    assertEqual(replyTimes(1), [90], `${scenario}\na request reaches the server at 55: when the reply arrives`)
    assertEqual(replyTimes(3), [90, 120, 150], `${scenario}\nthree requests reach it at 55: when each reply arrives`)
  })

  test(
    "9d.9",
    "after a crash, no reply comes for a request that was queued or being saved",
    { rules: [14, 16] },
    () => {
      const workload = { clients: 3, until: 51 }
      const faults = [crash("n1", { at: 100, for: 5 })]
      assertRun(protocols.applyingAtOnce, { servers: 1, disk: 30, workload, faults }, { returned: [90, null, null] })
    },
  )

  test("9d.10", "when a save ends, all waiting events are handled, in arrival order", { rules: [14, 15] }, () => {
    const eventsAfterSave = (effects: readonly Effect[]) => {
      const node = toyProtocol((self, { type }) => {
        if (self.id === "n1") return stepsOf(self) === 0 ? { save: true, effects } : undefined
        return type === heartbeatEvent ? { send: [numberedMessage("n2", "n1", 1)] } : undefined
      })

      const timers = { heartbeat: 100, election: constant(130) }
      const { events } = run({ node, servers: 2, duration: 255, timers, disk: constant(150) })
      const [, ...later] = linesOf(events, "step").filter(({ server }) => server === "n1")
      return later.map(({ event }) => event)
    }

    const scenario =
      "n1 saves a step from 100 to 250. Meanwhile it gets a message (105), an election timeout (130), " +
      "a heartbeat timeout (200) and another message (205), none of which needs saving"
    assertEqual(
      eventsAfterSave([]),
      [messageEvent, "electionTimeout", heartbeatEvent, messageEvent],
      `${scenario}: the events that it handles at 250`,
    )
    assertEqual(
      eventsAfterSave([reset]),
      [messageEvent, heartbeatEvent, messageEvent],
      `${scenario}. The saved step has \`resetElectionTimer\`: the events that it handles at 250`,
    )
  })

  test("9d.11", "a step that has nothing to save is finished on the spot", { rules: [14] }, () => {
    const calls: string[] = []
    const node = withStepCallback(counter, () => calls.push("step"))
    const properties = [observer(() => calls.push("onStep"))]
    run({ node, servers: 2, duration: 150, timers: { heartbeat: 100 }, properties })

    assertEqual(
      calls,
      ["step", "onStep", "step", "onStep"],
      "two servers get a heartbeat timeout at 100, and `timeToSave` is 0 for both: the order of their calls",
    )
  })

  test("9d.12", "a save that a crash has lost stays lost, even if a new save has begun", { rules: [16] }, () => {
    const { node } = protocols.saving
    const faults = [crash("n1", { at: 120, for: 10 })]
    const result = run({ node, servers: 1, duration: 490, timers: { heartbeat: 100 }, disk: constant(250), faults })

    const scenario =
      "n1's first step is to be saved from 100 to 350, but n1 crashes at 120, and restarts at 130. " +
      "Its next step is saved from 230 to 480"
    assertEqual(stepTimes(result, "n1"), [480], `${scenario}: when it finishes a step`)
  })

  test("9d.13", "an error from `serve` is also a finding if it comes after a save", { rules: [11, 14] }, () => {
    const node = toyProtocol(() => ({ save: true, effects: [{ type: "accepted", index: 1, term: 1 }] }))
    const { violation } = run({ node, servers: 1, timers: { heartbeat: 100 }, disk: constant(30) })

    assertEqual(
      [violation?.property, violation?.at],
      ["step throws", 130],
      "a step that is saved from 100 to 130 produces `accepted`, although nothing was proposed: violation",
    )
  })
})
