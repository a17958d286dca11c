/**
 * Tests backpressure (chapter 7). A leader sends a full batch (65,536 characters or 500 entries) without
 * waiting for replies, until `maxInFlight` (1,048,576) characters are in flight to the follower.
 *
 * Most rows start with `log 1 2, replicating n2 n3`: n1 leads in term 6, its log ends at index 3, and entry 3 is in
 * flight to n2 and n3. So the first `propose` appends entry 4. `propose 70000` proposes an entry of 70,000 characters.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertTrue, assertEqual, forSeeds } from "#suite"
import type { Json } from "../../../projects/03-planning/contract.ts"
import { logOf } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { sizeOf } from "../support/rows/claim-builders.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { commandOfLength, handleText } from "../support/rows/notation.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { project, stepWith } from "../support/project.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterWithLeader, savedStateWith, clusterFromText } from "../support/clusters/initial-states.ts"
import { sizeTo } from "../support/flow/sizes.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

group("11g", "Backpressure and message sizes", () => {
  // The bounds on `charactersSent` are maxInFlight with a margin, since a leader may stop a batch earlier or later.
  // In 11g.33, the margin is a batch and an entry: 1,048,576 ± (65,536 + 100,000) = 1,214,112 and 883,040.
  // In 11g.34, it is two batches: 1,048,576 ± 2 × 65,536 = 1,179,648 and 917,504.
  rowsWith(["flow"])(`
    11g.17 [rules 50, 54] heartbeats carry no entries, so a server that is down is not sent the same ones again and again
      voters n1 n2 n3, elected | 80x propose 30000     |
                               | 100x heartbeatTimeout | messages n2 >= 100, messagesWithEntries n2 = 0
      log 1 2, replicating n2 n3 | propose 70000 then propose 30000 or propose 70000 then success false |
                                 | 20x heartbeatTimeout | messages n2 >= 20, messagesWithEntries n2 = 0
  `)

  test("11g.18", "every message fits in a frame, however long the entries are", { rules: [54] }, () => {
    assertEqual(project.maxInFlight, 1_048_576, "maxInFlight")
    const cluster = clusterWithLeader(["flow"])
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
    const cluster = clusterFromText(["flow", "snapshots"], "log (5/2), servers 5, elected")
    for (const event of ["success all, from n2 n3", "success false, from n4"]) handleText(cluster, "n1", event)
    cluster.heartbeat("n1")

    cluster.handle("n1", { type: "proposeAll", commands })
    for (const event of ["installed, from n4", "success 5, from n4", "success 5, from n5"]) {
      handleText(cluster, "n1", event)
    }
    cluster.heartbeat("n1")

    const most = Math.max(...cluster.inFlight.map((message) => ("entries" in message ? message.entries.length : 0)))
    const scenario = `each entry has 900,000 characters\n${cluster.trace()}`
    assertTrue(most <= 4, {
      scenario,
      expected: "at most 4,194,304 characters in a message",
      got: `a message with ${most} entries`,
    })
  })

  rowsWith(["flow"])(`
    11g.33 [rule 55] once maxInFlight characters are in flight, no more are sent
      log 1 2, replicating n2 n3 | 20x propose 100000 | charactersSent n2 <= 1214112, charactersSent n2 >= 883040
    11g.34 [rule 55] many small entries are also limited by maxInFlight
      log 1 2, voters n1 n2 n3, replicating n2 n3 | 700x propose 2000 | charactersSent n2 <= 1179648, charactersSent n2 >= 917504
    11g.35 [rules 50, 55] a follower that has reached the limit still receives heartbeats, but without entries
      log 1 2, replicating n2 n3 | 20x propose 100000  |
                                 | heartbeatTimeout    | messages n2 >= 1, messagesWithEntries n2 = 0
                                 | 2x heartbeatTimeout | messages n2 >= 2, messagesWithEntries n2 = 0
    11g.36 [rule 55] a follower that has reached the limit does not slow down the others
      log 1 2, replicating n2 n3
        | 20x: propose 100000 then success all, from n3                                | commitIndex 23
        | propose 100000                                                               | lastIndexSent n3 = 24, messagesWithEntries n2 = 0
        | propose then heartbeatTimeout then success 24, from n3 then heartbeatTimeout | lastIndexSent n3 = 25
        | 5x propose 100000                                                            | lastIndexSent n3 = 30
    11g.37 [rules 53, 55] after an acknowledgement, more entries are sent
      log 1 2, replicating n2 n3 | 20x propose 100000 | lastIndexSent n2 <= 15
                                 | success 8          | lastIndexSent n2 >= 17, prevLogIndex n2 <= 19
                                 | success 18 then success all then 8x propose 100000 | lastIndexSent n2 = 31
    11g.38 [rules 51, 52, 55] if a follower at the limit received none of the entries, its refusal makes the leader resend them
      leads 3 | partition n3                    |
              | 14x: propose 100000 then settle | commitIndex 15
              | heal then 20x heartbeat         | all lastIndex 15, all commitIndex 15
  `)

  // The bounds on `charactersSent` are those of 11g.33. The lower one also allows for the 70,000 characters that are in
  // flight but compacted, which a leader may count, and is rounded down.
  rowsWith(["flow", "snapshots"])(`
    11g.39 [rules 54, 55] pipelining works in a compacted log, even if entries in flight were removed
      log (5/2) 3 4, replicating n2 n3 | propose 70000 then success all, from n3 then compact 9 | log (9/6)
                                       | 3x propose 70000                                       | lastIndexSent n3 = 12
      log (5/2) 3 4, voters n1 n2 n3, replicating n2 n3 | propose 70000 then success all, from n3 then compact 9 |
                                                        | 16x propose 100000 | charactersSent n2 <= 1214112, charactersSent n2 >= 800000
      log (5/2) 3 4, replicating n2 n3 | propose 70000 then success all, from n3 then compact 9                      | log (9/6)
                                       | 3x propose 70000 then heartbeatTimeout then success 9 then heartbeatTimeout | lastIndexSent n2 = 12
  `)

  test("11g.40", "sizes are in characters of JSON, whatever the commands are", { rules: [54, 55] }, () => {
    for (const [description, command] of Object.entries(commandsOf(40_000))) {
      const cluster = clusterFromText(["flow"], "log 1 2, replicating n2 n3")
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
      // full batches in the first two cases, and in the third about maxInFlight, plus at most one message of the greatest
      // length.
      const cases = [
        { count: 1_600, length: 30, least: 33_000, most: 48_100 },
        { count: 6, length: 70_000, least: 420_000, most: 420_100 },
        { count: 90, length: 70_000, least: 900_000, most: 5_300_000 },
      ] as const

      for (const { count, length, least, most } of cases) {
        const cluster = clusterFromText(["flow"], "log 1 2, replicating n2 n3")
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

  // 1,004,112 is the upper bound of 11g.33, less the 3 × 70,000 characters that are already in flight to n4.
  rowsWith(["flow", "membership"])(`
    11g.43 [rules 54, 55] a server that is not yet a voter is treated like any other follower
      leads 5, voters n1 n2 n3 or leads 5, voters n1
        | partition n5 then changeMembership n1 n4 n5 then 6x heartbeat | configurations 0, n4 lastIndex 2
        | 3x propose 70000                                              | lastIndexSent n4 = 5
        | 20x propose 100000 then 3x heartbeatTimeout                   | charactersSent n4 <= 1004112
  `)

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
