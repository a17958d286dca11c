// Tests of the simulated network: latency, loss, duplication, reordering and partitions.
// The shorthand for arrival times is explained in `support/recording-network.ts`.
import fc from "fast-check"
import { test, forAll, group, assertTrue, assertEqual, show } from "#suite"
import type { Link, Network, NetworkOptions } from "../../projects/09-simulation/contract.ts"
import {
  count,
  assertEvenCounts,
  assertProportion,
  generate,
  assertFrequencies,
  assertUniform,
  assertRefusesNaming,
} from "./support/statistical-assertions.ts"
import { project } from "./support/project.ts"
import { constant, between, quantiles } from "./support/runs.ts"
import { network, RecordingNetwork } from "./support/recording-network.ts"

/** Two latencies in milliseconds. With `fastOrSlow`, a message has either of them with equal probability. */
const fast = 10
const slow = 100
const fastOrSlow = quantiles([0, fast], [0.5, fast], [0.5, slow], [1, slow])

/** How many times each of `n` messages arrives. They are sent far apart in time. */
function arrivals(net: Network, n: number, from = "n1", to = "n2"): readonly number[] {
  return generate(n, (i) => net.send(from, to, 1_000 * i).length)
}

/** Sends a message from n1 to n2, and returns how long each copy takes. */
function delaysOf(net: Network, now: number): readonly number[] {
  return net.send("n1", "n2", now).map((arrival) => arrival - now)
}

const rounded = (ms: number): number => Number(ms.toFixed(6))
const isNear = (a: number, b: number): boolean => Math.abs(a - b) < 1e-6

/** Checks which fraction of the messages is lost, arrives once, and arrives twice. */
function assertArrivals(
  options: Partial<NetworkOptions>,
  expected: { lost?: number; once?: number; twice?: number },
): void {
  const n = 5_000
  const times = arrivals(network(options), n)
  const outcomes = [
    { copies: 0, what: "are lost", fraction: expected.lost },
    { copies: 1, what: "arrive once", fraction: expected.once },
    { copies: 2, what: "arrive twice", fraction: expected.twice },
  ]

  for (const { copies, what, fraction } of outcomes) {
    if (fraction === undefined) continue

    const happened = count(times, (arrived) => arrived === copies)
    assertProportion(happened, { trials: n, probability: fraction }, `${show(options)}: messages that ${what}`)
  }
}

/**
 * Gives the link from n1 to n2 its own options. Checks that a message on that link arrives at the times `arrivals`, and
 * that messages on other links still take the default 5 ms.
 */
function assertOnlyOneLink(link: Partial<Link>, arrivals: readonly number[]): void {
  const net = new RecordingNetwork({ links: { "n1>n2": link } })
  net.assertSend("n1", "n2", arrivals)
  net.assertSend("n2", "n1", [5])
  net.assertSend("n1", "n3", [5])
  net.assertSend("n3", "n2", [5])
}

group("9h", "The network", () => {
  test("9h.1", "a message arrives after its link's latency", { rules: [32] }, () => {
    const plain = network()
    for (const now of [0, 3, 3, 10.5, 1e6]) {
      assertEqual(plain.send("n1", "n2", now), [now + 5], `latency 5 ms, sent at ${now}: arrival times`)
    }
    assertEqual(network({ latency: constant(0) }).send("n1", "n2", 7), [7], "latency 0 ms, sent at 7: arrival times")
  })

  test("9h.2", "each message has its own latency, and none arrives before it was sent", { rules: [32] }, () => {
    for (const reorder of [0, 1]) {
      const scenario = `latency 20 to 60 ms, reorder ${reorder}, one message a second`
      const net = network({ latency: between(20, 60), reorder })
      const took = generate(4_000, (i) => delaysOf(net, 1_000 * i)[0] ?? Number.NaN)
      assertUniform(took, { from: 20, to: 60 }, scenario)
    }
  })

  test("9h.3", "messages are lost with probability `loss`", { rules: [33] }, () => {
    assertArrivals({ loss: 0 }, { lost: 0 })
    assertArrivals({ loss: 1 }, { lost: 1 })
    assertArrivals({ loss: 0.02 }, { lost: 0.02 })
    assertArrivals({ loss: 0.3 }, { lost: 0.3 })
  })

  test("9h.4", "whether a message is lost does not depend on the previous one", { rules: [33] }, () => {
    const times = arrivals(network({ loss: 0.5 }), 8_000)
    const pairs = generate(4_000, (i) => {
      const [first = 0, second = 0] = times.slice(2 * i, 2 * i + 2)
      return first + 2 * second // an index into `label`
    })
    const label = ["both lost", "the second one lost", "the first one lost", "both arrive"]
    assertEvenCounts(pairs, { outcomes: 4 }, "loss 0.5, pairs of messages", (i) => label[i] ?? "")
  })

  test("9h.5", "messages arrive twice with probability `duplicate`, and never more than twice", { rules: [34] }, () => {
    assertArrivals({ duplicate: 0 }, { once: 1 })
    assertArrivals({ duplicate: 1 }, { twice: 1 })
    assertArrivals({ duplicate: 0.05 }, { once: 0.95, twice: 0.05 })
    assertArrivals({ duplicate: 0.4 }, { once: 0.6, twice: 0.4 })
  })

  test("9h.6", "only a message that is not lost can arrive twice", { rules: [33, 34] }, () => {
    assertArrivals({ loss: 0.4, duplicate: 0.5 }, { lost: 0.4, once: 0.3, twice: 0.3 })
  })

  test("9h.7", "if a message arrives twice, each arrival has its own latency", { rules: [34] }, () => {
    const twice = network({ duplicate: 1, reorder: 1, latency: between(0, 100) })
    const early = generate(4_000, (i) => count(delaysOf(twice, 1_000 * i), (delay) => delay < 50))
    const label = "duplicate 1, reorder 1, latency 0 to 100 ms: how many copies of a message arrive within 50 ms"
    assertFrequencies(early, { 0: 0.25, 1: 0.5, 2: 0.25 }, label)
  })

  test("9h.8", "without `reorder`, no message overtakes another: the faster one is delayed", { rules: [35] }, () => {
    const ordered = network({ latency: fastOrSlow })
    let last = 0
    let held = 0
    let late = 0

    for (let now = 0; now < 14_000; now += 7) {
      const [time = Number.NaN] = ordered.send("n1", "n2", now)
      const early = Math.max(last, now + fast)
      const isEarly = isNear(time, early)
      const isLate = isNear(time, now + slow)
      const scenario = `latency 10 or 100 ms, reorder 0; the previous message arrives at ${last}; one is sent at ${now}`
      assertTrue(isEarly || isLate, { scenario, expected: `arrives at ${early} or ${now + slow}`, got: String(time) })

      if (isLate) late++
      if (early > now + fast && isEarly) held++
      last = Math.max(last, time)
    }

    const scenario = "latency 10 or 100 ms, a message every 7 ms"
    assertProportion(late, { trials: 2_000, probability: 0.5 }, `${scenario}: messages that arrive after 100 ms`)
    assertTrue(held > 100, {
      scenario,
      expected: "many messages that arrive together with an earlier one",
      got: String(held),
    })
  })

  test("9h.9", "messages that arrive twice still arrive in order", { rules: [35] }, () => {
    const ordered = network({ latency: between(0, 100), duplicate: 0.5, loss: 0.1 })
    let last = 0
    for (let now = 0; now < 3_000; now += 3) {
      const times = ordered.send("n1", "n2", now)
      const inOrder = times.every((time) => time >= last && time >= now)
      const scenario = `latency 0 to 100 ms, duplicate 0.5, loss 0.1, reorder 0; sent at ${now}`
      assertTrue(inOrder, {
        scenario,
        expected: `not before ${last}, when the previous message arrives`,
        got: show(times),
      })
      last = Math.max(last, ...times)
    }
  })

  test("9h.10", "with `reorder` 1, every message arrives after exactly its latency", { rules: [35] }, () => {
    const free = network({ latency: fastOrSlow, reorder: 1, duplicate: 0.5 })
    const took = generate(2_000, (i) => delaysOf(free, 7 * i)).flat()
    assertFrequencies(
      took.map(rounded),
      { [fast]: 0.5, [slow]: 0.5 },
      "latency 10 or 100 ms, reorder 1: arrivals by delay in ms",
    )
  })

  test(
    "9h.11",
    "a message selected for reordering is not held back and does not hold others back",
    { rules: [35] },
    () => {
      // The second message is delayed only if it is fast, the first is slow, and neither is selected for reordering.
      for (const reorder of [0.25, 0.8]) {
        const net = network({ latency: fastOrSlow, reorder })
        const secondArrivals = generate(8_000, (i) => {
          const start = 1_000 * i
          net.send("n1", "n2", start)
          const [arrival = Number.NaN] = net.send("n1", "n2", start + 1)
          return arrival - start
        })

        const held = 0.25 * (1 - reorder) ** 2
        const scenario = `latency 10 or 100 ms, reorder ${reorder}; two messages at 0 and 1: when the second arrives`
        assertFrequencies(
          secondArrivals.map(rounded),
          { [slow]: held, [fast + 1]: 0.5 - held, [slow + 1]: 0.5 },
          scenario,
        )
      }
    },
  )

  test(
    "9h.12",
    "each directed link is ordered separately: a message never waits for one on another link",
    { rules: [35] },
    () => {
      assertOnlyOneLink({ latency: constant(100) }, [100])
    },
  )

  test("9h.13", "a link may have its own options, which apply only to its direction", { rules: [36] }, () => {
    assertOnlyOneLink({ loss: 1 }, [])
    assertOnlyOneLink({ latency: constant(50) }, [50])
    assertOnlyOneLink({ duplicate: 1 }, [5, 5])
    assertOnlyOneLink({ duplicate: 1, latency: constant(50) }, [50, 50])

    const lossy = new RecordingNetwork({ loss: 1, duplicate: 1, links: { "n1>n2": { loss: 0, duplicate: 0 } } })
    lossy.assertSend("n1", "n2", [5])
    lossy.assertSend("n2", "n1", [])

    const free = network({ latency: fastOrSlow, links: { "n1>n2": { reorder: 1 } } })
    const took = generate(1_000, (i) => (free.send("n1", "n2", i)[0] ?? 0) - i)
    const scenario = "latency 10 or 100 ms, reorder 0 (but 1 on link n1>n2); arrivals by delay in ms"
    assertFrequencies(took.map(rounded), { [fast]: 0.5, [slow]: 0.5 }, scenario)
  })

  test("9h.14", "messages on one link do not affect another link", { rules: [36] }, () => {
    const options = { latency: between(0, 100), loss: 0.2, duplicate: 0.2, reorder: 0.2 }
    const alone = network(options)
    const busy = network(options)
    const expected = generate(100, (i) => alone.send("n1", "n2", i))

    for (let now = 0; now < 10; now++) busy.send("n3", "n1", now)
    const got = generate(100, (i) => {
      busy.send("n2", "n1", i)
      busy.send("n1", "n3", i)
      busy.send("n3", "n2", i)
      return busy.send("n1", "n2", i)
    })
    assertEqual(got, expected, "a hundred messages from n1 to n2, with traffic on other links: when they arrive")

    const other = generate(100, (i) => alone.send("n2", "n1", i))
    const isOther = show(other) !== show(expected)
    assertTrue(isOther, {
      scenario: "a hundred messages from n2 to n1",
      expected: "different arrival times than on the link n1>n2",
      got: "the same",
    })
  })

  test("9h.15", "all random numbers come from the given stream", { rules: [36] }, () => {
    const options = { latency: between(0, 100), loss: 0.2, duplicate: 0.2, reorder: 0.2 }
    const arrivalsFor = (seed: number) => {
      const net = network(options, seed)
      return generate(60, (i) => net.send("n1", "n2", i))
    }

    assertEqual(arrivalsFor(2), arrivalsFor(2), "sixty messages, twice with the same stream: when they arrive")
    const differ = show(arrivalsFor(2)) !== show(arrivalsFor(3))
    assertTrue(differ, {
      scenario: "sixty messages, with a different stream",
      expected: "different times",
      got: "the same",
    })
  })

  test(
    "9h.16",
    "a message sent in a partitioned direction never arrives; the other direction stays open",
    { rules: [37] },
    () => {
      const net = new RecordingNetwork()
      const senders = ["n1", "n2"]
      const receivers = ["n3", "n4"]

      const undo = net.partition(senders, receivers)
      for (const from of senders) {
        for (const to of receivers) {
          net.assertSend(from, to, "partitioned")
          net.assertSend(to, from, [5])
        }
      }
      net.assertSend("n1", "n2", [5])
      net.assertSend("n2", "n1", [5])
      net.assertSend("n3", "n4", [5])
      net.assertSend("n1", "n5", [5])
      net.assertSend("n5", "n3", [5])

      undo()
      for (const from of senders) {
        for (const to of receivers) net.assertSend(from, to, [5])
      }
      net.assertSend("n3", "n1", [5])
    },
  )

  test(
    "9h.17",
    "partitions stack, and undoing a partition twice is the same as undoing it once",
    { rules: [37] },
    () => {
      const net = new RecordingNetwork()
      const undoFirst = net.partition(["n1"], ["n2"])
      const undoSecond = net.partition(["n1"], ["n2", "n3"])

      undoFirst()
      net.assertSend("n1", "n2", "partitioned")
      undoFirst()
      net.assertSend("n1", "n2", "partitioned")
      undoSecond()
      net.assertSend("n1", "n2", [5])

      const undoThird = net.partition(["n1"], ["n2"])
      undoFirst()
      undoSecond()
      net.assertSend("n1", "n2", "partitioned")
      undoThird()
      net.assertSend("n1", "n2", [5])

      const server = fc.constantFrom("n1", "n2", "n3")
      const change = fc.record({ isUndo: fc.boolean(), which: fc.nat({ max: 5 }), from: server, to: server })
      const probes = [
        { sender: "n1", receiver: "n2" },
        { sender: "n2", receiver: "n1" },
        { sender: "n1", receiver: "n3" },
        { sender: "n3", receiver: "n2" },
      ]

      forAll(fc.array(change, { maxLength: 15 }), (steps) => {
        const random = new RecordingNetwork()
        const partitions: { readonly link: string; readonly undo: () => void; isUndone: boolean }[] = []
        for (const { isUndo, which, from, to } of steps) {
          const old = isUndo ? partitions[which] : undefined
          if (old) {
            old.undo()
            old.isUndone = true
          } else {
            const undo = random.partition([from], [to])
            partitions.push({ link: `${from}>${to}`, undo, isUndone: false })
          }

          for (const { sender, receiver } of probes) {
            const isPartitioned = partitions.some(({ link, isUndone }) => link === `${sender}>${receiver}` && !isUndone)
            random.assertSend(sender, receiver, isPartitioned ? "partitioned" : [5])
          }
        }
      })
    },
  )

  test("9h.18", "a message lost to a partition does not delay others", { rules: [35, 37] }, () => {
    const net = network({ latency: fastOrSlow })
    for (let i = 0; i < 40; i++) {
      const now = 1_000 * i
      const undo = net.partition(["n1"], ["n2"])
      net.send("n1", "n2", now)
      undo()

      const [time = Number.NaN] = net.send("n1", "n2", now + 1)
      const scenario = `latency 10 or 100 ms, reorder 0; sent at ${now} while the link is partitioned, and at ${now + 1}, when it is open again`
      const expected = `the second one arrives at ${now + 1 + fast} or ${now + 1 + slow}`
      assertTrue(isNear(time, now + 1 + fast) || isNear(time, now + 1 + slow), {
        scenario,
        expected,
        got: String(time),
      })
    }
  })

  test("9h.19", "invalid options are rejected when the network is created", { rules: [38] }, () => {
    const random = project.createRandom(1)
    const fine = { latency: constant(5), loss: 0, duplicate: 0, reorder: 0 }
    const wrong: Partial<Link>[] = [
      { latency: constant(-1) },
      { latency: between(5, 4) },
      { latency: { kind: "quantiles", points: [] } },
      { latency: constant(Number.NaN) },
    ]
    for (const value of [-0.1, 1.01, Number.NaN]) wrong.push({ loss: value }, { duplicate: value }, { reorder: value })

    for (const link of wrong) {
      const fields = Object.keys(link)
      assertRefusesNaming(
        () => project.createNetwork({ ...fine, ...link }, random),
        fields,
        `createNetwork with ${show(link)}`,
      )

      const links = { "n1>n2": { loss: 0.5 }, "n2>n3": link }
      assertRefusesNaming(
        () => project.createNetwork({ ...fine, links }, random),
        fields,
        `createNetwork with links ${show(links)}`,
      )
    }

    const ones = project.createNetwork(
      { latency: constant(5), loss: 1, duplicate: 1, reorder: 1, links: { "n1>n2": { loss: 0 } } },
      random,
    )
    assertEqual(
      ones.send("n1", "n2", 0),
      [5, 5],
      "loss, duplicate and reorder 1 (loss 0 on n1>n2); sent at 0: arrivals",
    )
  })
})
