// Tests of when the faults of a run happen, and of its clients. A client *thinks* (waits) between its requests.
// The shorthand for simulations is explained in `../support/assert-run.ts`.
// By default, a run lasts 1,000 ms, a message takes 5 ms, and a client thinks for 50 ms and gives up after 500 ms.
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { Effect } from "../../../projects/03-planning/contract.ts"
import type { FaultPlan } from "../../../projects/09-simulation/contract.ts"
import { lastIndex } from "../../support/reference.ts"
import { assertRun, oneClient } from "../support/assert-run.ts"
import { protocols } from "../support/protocols.ts"
import { constant, between, every, run, stepTimes, crash, linesOf, pause, type Run } from "../support/runs.ts"
import {
  counter,
  withStepsRecorded,
  stepsOf,
  toyProtocol,
  gossip,
  applyAtOnce,
  instantApplier,
  type RecordedStep,
} from "../support/toy-protocols.ts"

const refused = (leader: string | null): Effect => ({ type: "refused", leader })

/** By how much an observed fraction may differ from the expected one. */
const shareTolerance = 0.06

/** Checks that just the given names occur in `values`, each with about its share of the total. */
function assertShares(values: readonly string[], shares: Readonly<Record<string, number>>, scenario: string): void {
  assertEqual([...new Set(values)].sort(), Object.keys(shares).sort(), scenario)

  for (const [name, share] of Object.entries(shares)) {
    const got = values.filter((value) => value === name).length / values.length
    const expected = `a fraction of about ${share.toFixed(2)}`
    assertTrue(Math.abs(got - share) < shareTolerance, {
      scenario: `${scenario} ${name}`,
      expected,
      got: got.toFixed(3),
    })
  }
}

group("9k", "Running a simulation", () => {
  test("9k.1", "faults given as a list happen exactly as listed", { rules: [50] }, () => {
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
    assertMatches(
      traced,
      expected,
      "n1 crashes at 100 for 350, n3 at 120 for 800, n2 pauses at 300 for 100: faults in the trace",
    )
  })

  test("9k.2", "a plan's faults depend only on the seed, the servers and the plan", { rules: [50] }, () => {
    const perMinute = { partition: 20, oneWay: 20, pause: 20, crash: 20, slowDisk: 20, drift: 20 }
    const plan: FaultPlan = { from: 2_000, until: 20_000, perMinute, lasting: between(100, 900) }
    const options = { node: counter, faults: plan, duration: 21_000 }
    const faultStarts = (result: Run) => linesOf(result.events, "fault").filter(({ begins }) => begins)

    const baseline = faultStarts(run(options))
    const scenario = "20 faults of each kind a minute, from 2,000 to 20,000 ms: "
    assertTrue(baseline.length > 10 && baseline.length < 80, {
      scenario: `${scenario}how many start`,
      expected: "about 36",
      got: String(baseline.length),
    })
    assertEqual(
      new Set(baseline.map(({ fault }) => fault.kind)).size,
      6,
      `${scenario}how many kinds there are (seed 1)`,
    )

    for (const { at, fault } of baseline) {
      const isWithin = fault.at === at && at >= 2_000 && at + fault.for <= 20_000.001
      assertTrue(isWithin, {
        scenario: `${scenario}when one starts`,
        expected: "on schedule, within the plan",
        got: `at ${at}: ${show(fault)}`,
      })
    }

    const other = run({
      ...options,
      node: gossip,
      timers: { heartbeat: 1_300 },
      network: { loss: 0.3 },
      disk: between(0, 9),
      workload: { clients: 1 },
    })
    assertEqual(
      faultStarts(other),
      baseline,
      `${scenario}the faults with a different protocol, timers, network, disk and clients`,
    )

    const seed2 = faultStarts(run({ ...options, seed: 2 }))
    assertTrue(show(seed2) !== show(baseline), {
      scenario: `${scenario}a different seed`,
      expected: "different faults",
      got: "the same",
    })
  })

  test("9k.3", "clients c1, c2, … pick keys evenly, follow `mix`, and write unique values", { rules: [51] }, () => {
    const workload = { clients: 4, keys: 3, mix: { read: 5, write: 3, cas: 2 }, think: between(5, 15), until: 5_000 }
    const { history } = run({
      node: instantApplier,
      servers: 1,
      workload,
      network: { latency: constant(0) },
      duration: 5_000,
    })

    const scenario = "four clients, three keys, weights 5 (read), 3 (write) and 2 (cas)"
    assertTrue(history.length > 1_500, {
      scenario: `${scenario}, think time 5 to 15 ms, for 5 seconds`,
      expected: "about 2,000 requests",
      got: String(history.length),
    })

    const column = (field: "client" | "key" | "type") => history.map((operation) => operation[field])
    assertShares(column("client"), { c1: 0.25, c2: 0.25, c3: 0.25, c4: 0.25 }, `${scenario}: client`)
    assertShares(column("key"), { k1: 1 / 3, k2: 1 / 3, k3: 1 / 3 }, `${scenario}: key`)
    assertShares(column("type"), { read: 0.5, write: 0.3, cas: 0.2 }, `${scenario}: type`)

    const values = history.filter((operation) => operation.type !== "read").map(({ value }) => value)
    assertEqual(new Set(values).size, values.length, `${scenario}: the number of distinct values written`)
  })

  test(
    "9k.4",
    "a client thinks, sends a request, and waits for the reply before sending the next",
    { rules: [51, 52] },
    () => {
      // A cycle takes 60 ms: 50 to think, 5 for the request, and 5 for the reply.
      assertRun(
        protocols.applyingAtOnce,
        { servers: 1, workload: { until: 800 } },
        {
          propose: { n1: every(60, { from: 55, to: 775 }) },
          invoked: every(60, { from: 50, to: 770 }),
          returned: every(60, { from: 60, to: 780 }),
        },
      )
    },
  )

  test(
    "9k.5",
    "results come from the state machine; no request or reply is lost; no command is null",
    { rules: [52] },
    () => {
      const seen: RecordedStep[] = []
      const workload = { clients: 3, keys: 2, mix: { read: 1, write: 1, cas: 1 }, think: between(5, 50), until: 4_500 }
      const network = { latency: constant(0), loss: 1, duplicate: 1, reorder: 1 }
      const { history, statistics } = run({
        node: withStepsRecorded(instantApplier, seen),
        servers: 1,
        workload,
        network,
        duration: 5_000,
      })

      const scenario =
        "three clients and a server that applies each command immediately; all messages between servers are lost"
      assertMatches(statistics.operations, { answered: history.length, gaveUp: 0 }, `${scenario}: operations`)

      const proposals = seen.map(({ event }) => event).filter((event) => event.type === "propose")
      const commands = proposals.map(({ command }) => command)
      assertEqual(commands.length, history.length, `${scenario}: proposed commands`)
      assertEqual(commands.includes(null), false, `${scenario}: whether a command is null`)

      const values = new Map<string, string>()
      for (const operation of history) {
        const value = values.get(operation.key) ?? null
        const label = `${scenario}; checking operations in order: ${show(operation)}, while the value is ${show(value)}`
        if (operation.type === "read") assertEqual(operation.result, value, `${label}: result`)
        if (operation.type === "cas") assertEqual(operation.done, operation.expected === value, `${label}: done`)

        const hasWritten = operation.type === "write" || (operation.type === "cas" && operation.done === true)
        if (hasWritten) {
          values.set(operation.key, operation.value)
        }
      }
    },
  )

  test("9k.6", "a request gets its reply when its entry is applied, and not before", { rules: [52] }, () => {
    // Entries are applied at each heartbeat. The reply arrives 5 ms later, and the next request leaves 50 ms after
    // that.
    assertRun(
      protocols.applyingAtHeartbeat,
      { servers: 1, heartbeat: 200, workload: { clients: 1 } },
      { invoked: [50, 255, 455, 655, 855], returned: [205, 405, 605, 805, null] },
    )
  })

  test("9k.7", "after a refusal, a client retries with the leader named in the reply", { rules: [53] }, () => {
    for (const seed of [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]) {
      const asked: string[] = []
      const node = toyProtocol((self, event) => {
        if (event.type !== "propose") return undefined
        asked.push(self.id)
        return self.id === "n3" ? applyAtOnce(self, event) : { effects: [refused("n3")] }
      })
      const { history, statistics } = run({ seed, node, workload: { ...oneClient, until: 2_000 }, duration: 5_000 })

      const scenario = `n1 and n2 refuse and redirect to n3, which applies everything; one client (seed ${seed})`
      assertTrue(history.length > 10, { scenario, expected: "many requests", got: String(history.length) })
      assertMatches(statistics.operations, { answered: history.length, gaveUp: 0 }, `${scenario}: operations`)

      const order = `${scenario}; servers are asked in this order: ${asked.slice(0, 12).join(", ")}`
      const isRetry = (i: number) => i > 0 && asked[i - 1] !== "n3"
      const misdirected = asked.findIndex((id, i) => isRetry(i) && id !== "n3")
      assertEqual(misdirected, -1, `${order}: the index of the first retry not sent to n3`)
      assertEqual(asked.filter((id) => id === "n3").length, history.length, `${order}: how many times n3 is asked`)
    }
  })

  test("9k.8", "if a refusal does not name a leader, the client tries any server", { rules: [53] }, () => {
    const refusing = toyProtocol((self, event) => {
      if (event.type !== "propose") return undefined
      return self.id === "n3" ? applyAtOnce(self, event) : { effects: [refused(null)] }
    })
    const down = {
      node: instantApplier,
      faults: [crash("n1", { at: 0.5, for: 49_000 }), crash("n2", { at: 0.5, for: 49_000 })],
    }
    const cases = [
      { seed: 1, what: "refuse without naming a leader", options: { node: refusing } },
      ...[1, 2, 3, 4, 5, 6].map((seed) => ({ seed, what: "are down", options: down })),
    ]

    for (const { seed, what, options } of cases) {
      const workload = { ...oneClient, timeoutMs: 20_000, until: 20_000 }
      const { history, statistics } = run({ seed, ...options, workload, duration: 50_000 })
      const scenario = `n1 and n2 ${what}, n3 applies everything; timeout 20,000 ms, seed ${seed}`
      assertTrue(history.length > 5, { scenario, expected: "many requests", got: String(history.length) })
      assertMatches(statistics.operations, { answered: history.length, gaveUp: 0 }, `${scenario}: operations`)
    }
  })

  const title = "an overwritten request is retried; time advances even if two servers redirect to each other"

  test("9k.9", title, { rules: [53] }, () => {
    let count = 0
    const node = toyProtocol((self, event) => {
      if (event.type !== "propose") return undefined
      count++
      if (count % 2 === 0) return applyAtOnce(self, event)

      const index = lastIndex(self.log) + 1
      const entry = { term: self.currentTerm + 1, command: null }
      const accepted = { type: "accepted", index, term: self.currentTerm } as const
      const set = { log: { ...self.log, entries: [...self.log.entries, entry] } }
      return { save: true, set, effects: [accepted, { type: "apply", index, entry }] }
    })
    const { history, statistics } = run({ node, servers: 1, workload: { ...oneClient, until: 3_000 }, duration: 5_000 })

    const scenario = "every other proposal is accepted and immediately overwritten; the rest are applied"
    assertMatches(statistics.operations, { answered: history.length, gaveUp: 0 }, `${scenario}: operations`)

    const twice = `twice as many as the ${history.length} requests`
    assertTrue(count === 2 * history.length && count > 0, {
      scenario: `${scenario}: proposals`,
      expected: twice,
      got: String(count),
    })

    // Two servers redirect to each other with no latency. The run must still reach its end.
    assertRun(protocols.redirecting, { servers: 2, latency: 0, workload: { clients: 1 } }, { ends: 1000 })
  })

  test("9k.10", "a client also thinks after giving up, and sends nothing after `until`", { rules: [51, 54] }, () => {
    assertRun(
      protocols.neverApplying,
      { servers: 1, workload: { timeoutMs: 90, until: 700 } },
      { invoked: every(140, { from: 50, to: 610 }), answered: 0, gaveUp: 5 },
    )
  })

  test("9k.11", "a client that has given up ignores a late reply and does not retry", { rules: [54, 55] }, () => {
    assertRun(
      protocols.applyingAtOnce,
      { servers: 1, latency: 40, workload: { timeoutMs: 30 } },
      {
        propose: { n1: every(80, { from: 90, to: 970 }) },
        invoked: every(80, { from: 50, to: 930 }),
        answered: 0,
        casResults: [],
      },
    )

    // The first request arrives at 150 + 40 ms. A cycle takes 210 ms: 60 to give up, and 150 to think.
    assertRun(
      protocols.refusing,
      { servers: 1, latency: 40, workload: { think: constant(150), timeoutMs: 60 } },
      { propose: { n1: every(210, { from: 190, to: 820 }) } },
    )

    const { description, node } = protocols.refusing
    const workload = { ...oneClient, think: constant(2_000), timeoutMs: 300 }
    const result = run({ node, servers: 1, workload, duration: 30_000 })
    const asked = stepTimes(result, "n1", "propose")
    const lastArrivalMs = 306 // the client's timeout, 5 ms of latency, and 1 ms to spare
    const isDuringRequest = (at: number) =>
      result.history.some(({ invoked }) => at >= invoked && at <= invoked + lastArrivalMs)
    const late = asked.filter((at) => !isDuringRequest(at))
    assertEqual(
      late,
      [],
      `${description}; messages take 5 ms, timeout 300 ms, think time 2,000 ms: requests sent after giving up`,
    )
  })

  const ordered = "the client history lists every request once, in the order sent, with the times seen by the client"

  test("9k.12", ordered, { rules: [55] }, () => {
    const workload = { clients: 5, keys: 2, think: between(5, 60), timeoutMs: 40, until: 2_000 }
    const node = toyProtocol((self, event) => (stepsOf(self) % 4 === 3 ? undefined : applyAtOnce(self, event)))
    const network = { latency: between(1, 30) }
    const { history, events } = run({ node, servers: 1, workload, network, duration: 2_010 })

    const scenario = "five clients and a server that replies to three out of four requests; some replies are late"
    const asked = linesOf(events, "invoke").map(({ at, client, key, what }) => [at, client, key, what])
    const requests = history.map(({ invoked, client, key, type }) => [invoked, client, key, type])
    assertEqual(requests, asked, `${scenario}: the client history, compared with the trace's \`invoke\` lines`)

    const returns = linesOf(events, "return")
    const answers = returns.filter(({ answered }) => answered).map(({ at, client }) => `${client} at ${at}`)
    const got = history
      .filter(({ returned }) => returned !== null)
      .toSorted((a, b) => (a.returned ?? 0) - (b.returned ?? 0))
      .map(({ client, returned }) => `${client} at ${returned}`)
    assertEqual(got, answers, `${scenario}: the replies, compared with the trace's \`return\` lines`)

    const abandoned = returns.length - answers.length
    const expected = "some abandoned requests, and many replies"
    assertTrue(abandoned > 3 && answers.length > 20, { scenario, expected, got: `${abandoned} and ${answers.length}` })

    // The client gives up at 550 ms. Its second request is still open when the run ends.
    assertRun(
      protocols.neverApplying,
      { servers: 1, duration: 620, workload: { clients: 1 } },
      { invoked: [50, 600], returned: [null, null], answered: 0, gaveUp: 1 },
    )
  })
})
