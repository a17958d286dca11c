/**
 * Tests backpressure (chapter 7). A leader sends a full batch (65,536 characters or 500 entries) without
 * waiting for replies, until `maxInFlight` (1,048,576) characters are in flight to the follower.
 *
 * A `busyLeader` has appended one entry after its `log`, which is in flight to the followers in `replicatingTo`. So
 * with `logOf(1, 2)`, entry 3 is in flight, and the first proposal becomes entry 4.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertTrue, assertEqual, forSeeds } from "#suite"
import type { Json } from "../../../projects/03-planning/contract.ts"
import { heartbeatTimeout, refusalFrom, successFrom } from "../../support/inputs.ts"
import { compacted, logOf } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { clusterWithLeader, savedStateWith } from "../support/clusters/initial-states.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { busyLeader, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import type { TestServer } from "../support/driver/test-server.ts"
import { assertCharactersSent, assertLastIndexSent, assertNoEntriesSent } from "../support/flow/assertions.ts"
import { commandOfLength, proposalOfLength, sizeOf, sizeTo } from "../support/flow/sizes.ts"
import { changeMembershipTo, proposal, snapshotResponseFrom } from "../support/inputs.ts"
import { assertConfigurationsInLog } from "../support/membership/configuration-entries.ts"
import { project, stepWith } from "../support/project.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"

const chapters = ["flow"] as const

group("11g", "Backpressure and message sizes", () => {
  test(
    "11g.17",
    "heartbeats carry no entries, so a server that is down is not sent the same ones again and again",
    { rules: [50, 54] },
    () => {
      startingAs(newLeader({ chapters, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(proposalOfLength(30_000), { times: 80 })
        n1.ignoreResults()

        n1.handle(heartbeatTimeout, { times: 100 })
        n1.assertAppendEntriesCount({ to: "n2", atLeast: 100 })
        assertNoEntriesSent(n1, { to: "n2" })
      })

      for (const input of [proposalOfLength(30_000), refusalFrom("n2")]) {
        startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
          n1.handle(proposalOfLength(70_000))
          n1.handle(input)
          n1.ignoreResults()

          n1.handle(heartbeatTimeout, { times: 20 })
          n1.assertAppendEntriesCount({ to: "n2", atLeast: 20 })
          assertNoEntriesSent(n1, { to: "n2" })
        })
      }
    },
  )

  test("11g.18", "every message fits in a frame, however long the entries are", { rules: [54] }, () => {
    assertEqual(project.maxInFlight, 1_048_576, "maxInFlight")
    const cluster = clusterWithLeader(chapters)
    for (let i = 0; i < 14; i++) cluster.propose("n1", commandOfLength(500_000))

    for (let rounds = 0; rounds < 20; rounds++) {
      cluster.heartbeat("n1")
      const several = cluster.inFlight.filter(
        (message) => message.type === "AppendEntries" && message.entries.length > 1,
      )
      const longest = Math.max(0, ...several.map(sizeOf))
      const scenario = "14 entries of 500,000 characters; each follower sends one reply for everything it receives"
      assertTrue(longest <= 4 * 1_048_576, {
        scenario,
        expected: "at most 4,194,304 characters in a message with several entries",
        got: String(longest),
      })

      cluster.deliverWhere(({ type }) => type === "AppendEntries")
      const lastReplies = ["n2", "n3"].map((id) => cluster.inFlight.findLast(({ from }) => from === id))
      cluster.inFlight = lastReplies.filter((reply) => reply !== undefined)
      cluster.deliverWhere(({ type }) => type === "AppendEntriesResponse")
    }

    const ends = cluster.nodes.map(({ log }) => lastIndex(log))
    assertEqual(ends, [15, 15, 15], `${cluster.trace()}\nthe ends of all logs`)
  })

  test("11g.21", "a message fits in a frame, whichever event makes the leader send it", { rules: [54] }, () => {
    const commands = Array.from({ length: 5 }, () => commandOfLength(900_000))
    const start = newLeader({ chapters: ["flow", "snapshots"], log: compacted({ index: 5, term: 2 }), servers: 5 })
    const cluster = start.build()
    for (const id of ["n2", "n3"]) cluster.handle("n1", successFrom(id, { matchIndex: "last" }))
    cluster.handle("n1", refusalFrom("n4"))
    cluster.heartbeat("n1")

    cluster.handle("n1", { type: "proposeAll", commands })
    cluster.handle("n1", snapshotResponseFrom("n4", { installed: true }))
    cluster.handle("n1", successFrom("n4", { matchIndex: 5 }))
    cluster.handle("n1", successFrom("n5", { matchIndex: 5 }))
    cluster.heartbeat("n1")

    const most = Math.max(...cluster.inFlight.map((message) => ("entries" in message ? message.entries.length : 0)))
    const scenario = `each entry has 900,000 characters\n${cluster.trace()}`
    assertTrue(most <= 4, {
      scenario,
      expected: "at most 4,194,304 characters in a message",
      got: `a message with ${most} entries`,
    })
  })

  test("11g.33", "once maxInFlight characters are in flight, no more are sent", { rules: [55] }, () => {
    // A leader may stop a batch earlier or later, so the bounds are maxInFlight with a margin of a batch and an entry:
    // 1,048,576 ± (65,536 + 100,000).
    startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
      n1.handle(proposalOfLength(100_000), { times: 20 })
      assertCharactersSent(n1, { to: "n2", atMost: 1_214_112 })
      assertCharactersSent(n1, { to: "n2", atLeast: 883_040 })
    })
  })

  test("11g.34", "many small entries are also limited by maxInFlight", { rules: [55] }, () => {
    // A leader may stop a batch earlier or later, so the bounds are maxInFlight with a margin of two batches:
    // 1,048,576 ± 2 × 65,536.
    const start = busyLeader({ chapters, log: logOf(1, 2), voters: ["n1", "n2", "n3"], replicatingTo: ["n2", "n3"] })
    startingAs(start, (n1) => {
      n1.handle(proposalOfLength(2000), { times: 700 })
      assertCharactersSent(n1, { to: "n2", atMost: 1_179_648 })
      assertCharactersSent(n1, { to: "n2", atLeast: 917_504 })
    })
  })

  test(
    "11g.35",
    "a follower that has reached the limit still receives heartbeats, but without entries",
    { rules: [50, 55] },
    () => {
      startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
        n1.handle(proposalOfLength(100_000), { times: 20 })
        n1.ignoreResults()

        n1.handle(heartbeatTimeout)
        n1.assertAppendEntriesCount({ to: "n2", atLeast: 1 })
        assertNoEntriesSent(n1, { to: "n2" })

        n1.handle(heartbeatTimeout, { times: 2 })
        n1.assertAppendEntriesCount({ to: "n2", atLeast: 2 })
        assertNoEntriesSent(n1, { to: "n2" })
      })
    },
  )

  test("11g.36", "a follower that has reached the limit does not slow down the others", { rules: [55] }, () => {
    startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
      for (let i = 0; i < 20; i++) {
        n1.handle(proposalOfLength(100_000))
        n1.handle(successFrom("n3", { matchIndex: "last" }))
      }
      n1.assertState({ commitIndex: 23 })

      n1.handle(proposalOfLength(100_000))
      assertLastIndexSent(n1, { to: "n3", exactly: 24 })
      assertNoEntriesSent(n1, { to: "n2" })

      n1.handle(proposal)
      n1.handle(heartbeatTimeout)
      n1.handle(successFrom("n3", { matchIndex: 24 }))
      n1.handle(heartbeatTimeout)
      assertLastIndexSent(n1, { to: "n3", exactly: 25 })

      n1.handle(proposalOfLength(100_000), { times: 5 })
      assertLastIndexSent(n1, { to: "n3", exactly: 30 })
    })
  })

  test("11g.37", "after an acknowledgement, more entries are sent", { rules: [53, 55] }, () => {
    startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
      n1.handle(proposalOfLength(100_000), { times: 20 })
      assertLastIndexSent(n1, { to: "n2", atMost: 15 })

      n1.handle(successFrom("n2", { matchIndex: 8 }))
      assertLastIndexSent(n1, { to: "n2", atLeast: 17 })
      n1.assertEveryPrevLogIndex({ to: "n2", atMost: 19 })

      n1.handle(successFrom("n2", { matchIndex: 18 }))
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.handle(proposalOfLength(100_000), { times: 8 })
      assertLastIndexSent(n1, { to: "n2", exactly: 31 })
    })
  })

  test(
    "11g.38",
    "if a follower at the limit received none of the entries, its refusal makes the leader resend them",
    { rules: [51, 52, 55] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { allServers, network }) => {
        network.partition("n3")
        for (let i = 0; i < 14; i++) {
          n1.handle(proposalOfLength(100_000))
          network.settle()
        }
        n1.assertState({ commitIndex: 15 })

        network.heal()
        n1.heartbeatAndSettle({ times: 20 })
        for (const server of allServers) server.assertLastIndex(15)
        for (const server of allServers) server.assertState({ commitIndex: 15 })
      })
    },
  )

  test(
    "11g.39",
    "pipelining works in a compacted log, even if entries in flight were removed",
    { rules: [54, 55] },
    () => {
      const log = compacted({ index: 5, term: 2 }, 3, 4)
      const options = { chapters: ["flow", "snapshots"], log, currentTerm: 6, replicatingTo: ["n2", "n3"] } as const
      const compactEntriesInFlightToN2 = (n1: TestServer) => {
        n1.handle(proposalOfLength(70_000))
        n1.handle(successFrom("n3", { matchIndex: "last" }))
        n1.compact({ upTo: 9 })
      }

      startingAs(busyLeader(options), (n1) => {
        compactEntriesInFlightToN2(n1)
        n1.assertState({ log: compacted({ index: 9, term: 6 }) })

        n1.handle(proposalOfLength(70_000), { times: 3 })
        assertLastIndexSent(n1, { to: "n3", exactly: 12 })
      })

      startingAs(busyLeader({ ...options, voters: ["n1", "n2", "n3"] }), (n1) => {
        compactEntriesInFlightToN2(n1)
        n1.ignoreResults()

        // The bounds are those of 11g.33. The lower one also allows for the 70,000 characters that are in flight but
        // compacted, which a leader may count, and is rounded down.
        n1.handle(proposalOfLength(100_000), { times: 16 })
        assertCharactersSent(n1, { to: "n2", atMost: 1_214_112 })
        assertCharactersSent(n1, { to: "n2", atLeast: 800_000 })
      })

      startingAs(busyLeader(options), (n1) => {
        compactEntriesInFlightToN2(n1)
        n1.assertState({ log: compacted({ index: 9, term: 6 }) })

        n1.handle(proposalOfLength(70_000), { times: 3 })
        n1.handle(heartbeatTimeout)
        n1.handle(successFrom("n2", { matchIndex: 9 }))
        n1.handle(heartbeatTimeout)
        assertLastIndexSent(n1, { to: "n2", exactly: 12 })
      })
    },
  )

  test("11g.40", "sizes are in characters of JSON, whatever the commands are", { rules: [54, 55] }, () => {
    for (const [description, command] of Object.entries(commandsOf(40_000))) {
      const cluster = busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }).build()
      const propose = (count: number) => {
        const steps = Array.from({ length: count }, () => cluster.propose("n1", command))
        return sizeTo("n2", steps)
      }

      const scenario = `one entry is in flight to n2. Each command is ${description}, about 40,000 characters as JSON`
      assertEqual(propose(1), 0, `${scenario}\nthe characters sent to n2 after one command`)

      const two = propose(1)
      assertTrue(two >= 65_536, {
        scenario: `${scenario}\nafter the second command`,
        expected: "both are sent",
        got: `${two} characters are sent`,
      })

      const all = two + propose(30)
      const expected = "about maxInFlight characters are sent"
      assertTrue(all > 900_000 && all < 1_200_000, {
        scenario: `${scenario}\nafter 32 commands`,
        expected,
        got: `${all} characters are sent`,
      })
    }
  })

  test(
    "11g.41",
    "if many commands arrive in one step, they are sent at once, up to maxInFlight",
    { rules: [54, 55] },
    () => {
      // Each case proposes `count` entries of `length` characters. From `least` to `most` characters must be sent: all
      // full batches in the first two cases, and in the third about maxInFlight, plus at most one message of the
      // greatest length.
      const cases = [
        { count: 1_600, length: 30, least: 33_000, most: 48_100 },
        { count: 6, length: 70_000, least: 420_000, most: 420_100 },
        { count: 90, length: 70_000, least: 900_000, most: 5_300_000 },
      ] as const

      for (const { count, length, least, most } of cases) {
        const cluster = busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }).build()
        const commands = Array.from({ length: count }, () => commandOfLength(length))
        const size = sizeTo("n2", [cluster.handle("n1", { type: "proposeAll", commands })])
        const scenario = `one entry is in flight to n2; a proposeAll appends ${count} entries of ${length} characters`
        assertTrue(size >= least && size <= most, {
          scenario,
          expected: `${least} to ${most} characters are sent to n2`,
          got: String(size),
        })
      }
    },
  )

  test(
    "11g.42",
    "an entry of any length is sent, and messages after a refusal also fit in a frame",
    { rules: [54, 55] },
    () => {
      // `longest` has 4,500,000 characters as JSON, which needs six for a control character. That is above a message's
      // limit.
      const long = "x".repeat(900_000)
      const longest = "\u0001".repeat(750_000)
      const entries = [long, longest, long, long, long, long, long].map((command) => ({ term: 1, command }))
      const saved = { n1: savedStateWith({ log: { ...logOf(), entries } }), n2: savedStateWith() }
      const cluster = new FullCluster(["n1", "n2"], { step: stepWith(["flow"]), saved })
      const scenario =
        "a new leader has six entries of 900,000 characters and, as entry 2, one of 4,500,000; n2 has none"

      cluster.timeout("n1")
      cluster.deliverWhere(({ type }) => type !== "AppendEntries")
      cluster.loseAll() // drops the first AppendEntries: project 5's `lead` sent them, and need not follow rule 54

      for (let turn = 0; turn < 200 && lastIndex(cluster.node("n2").log) < entries.length; turn++) {
        const [message] = cluster.inFlight
        if (!message) cluster.heartbeat("n1")

        const carried = message?.type === "AppendEntries" ? message.entries : []
        const sizes = carried.map(({ command }) => (command === long ? 0.9 : 4.5)) // in millions of characters
        const fits = sizes.length === 1 || sizes.reduce((sum, size) => sum + size, 0) < 4.1
        assertTrue(fits, {
          scenario,
          expected: "at most 4,194,304 characters in a message with several entries",
          got: `${sizes.join(" + ")} million`,
        })
        cluster.deliver()
      }

      assertEqual(
        lastIndex(cluster.node("n2").log),
        entries.length,
        `${scenario}\nthe end of n2's log, after many heartbeats`,
      )
    },
  )

  test("11g.43", "a server that is not yet a voter is treated like any other follower", { rules: [54, 55] }, () => {
    for (const voters of [["n1", "n2", "n3"], ["n1"]]) {
      startingAs(leaderOfCluster({ chapters: ["flow", "membership"], servers: 5, voters }), (n1, { n4, network }) => {
        network.partition("n5")
        n1.handle(changeMembershipTo(["n1", "n4", "n5"]))
        n1.heartbeatAndSettle({ times: 6 })
        assertConfigurationsInLog(n1, { count: 0 })
        n4.assertLastIndex(2)

        n1.handle(proposalOfLength(70_000), { times: 3 })
        assertLastIndexSent(n1, { to: "n4", exactly: 5 })

        // 1,004,112 is the upper bound of 11g.33, less the 3 × 70,000 characters that are already in flight to n4.
        n1.handle(proposalOfLength(100_000), { times: 20 })
        n1.handle(heartbeatTimeout, { times: 3 })
        assertCharactersSent(n1, { to: "n4", atMost: 1_004_112 })
      })
    }
  })

  test(
    "11g.45",
    "random schedules, together with backtracking and snapshots",
    { rules: [52, 54, 55], timeFactor: 5 },
    () => {
      forSeeds({ first: 11700, count: 6 }, (seed) => {
        runFullSchedule({ seed, voters: 3, steps: 150, chapters: ["flow"] })
      })
      forSeeds({ first: 11706, count: 6 }, (seed) => {
        runFullSchedule({ seed, voters: 3, steps: 150, chapters: ["flow", "backtracking", "snapshots"] })
      })
      forSeeds({ first: 11712, count: 1 }, (seed) => {
        runFullSchedule({ seed, voters: 1, steps: 100, chapters: ["flow"] })
      })
    },
  )

  test("11g.46", "random events on one server", { rules: [50, 51, 52, 53, 54, 55], timeFactor: 3 }, () => {
    // A random walk gives one server random events, and a model compares each step with the spec. The second argument
    // is the number of walks.
    runRandomReplicationWalks(["flow"], 12)
    runRandomReplicationWalks(["flow", "snapshots"], 8)
    runRandomReplicationWalks(["flow", "membership", "transfer"], 8)
  })

  test(
    "11g.47",
    "pipelining is interleaved with the leader's other work",
    { rules: [52, 54, 55], timeFactor: 3 },
    () => {
      checkInterleavings("pipeline", addReplicationModels)
    },
  )
})

/**
 * Commands that have about `length` characters as JSON, but a very different number of bytes, items or unescaped
 * characters.
 */
function commandsOf(length: number): Readonly<Record<string, Json>> {
  return {
    "a string of snowmen": "☃".repeat(length),
    "a string of quotation marks": '"'.repeat(length / 2),
    "an object with an array": { type: "plain", words: ["SET", "x".repeat(length)] },
  }
}
