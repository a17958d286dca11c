/**
 * Tests how a replica writes snapshots and restores its state machine from them (rules 62 to 64), and that a batch of
 * inputs has the same result as the same inputs one by one.
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, forSeeds, group, assertTrue, assertMatches, assertEqual } from "#suite"
import type { FullInput, FullMessage, FullOutput, FullStep } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { appendEntriesFrom, electionTimeout, giveUp, heartbeatTimeout, request } from "../../support/inputs.ts"
import { sent, servers } from "../../support/raft/build.ts"
import { errorWith, formatReply } from "../../support/replica/replies.ts"
import { once, open, plain } from "../../support/store/requests.ts"
import { bulk, integer } from "../../support/store/values.ts"
import { minimumElectionTimeout } from "../support/inputs.ts"
import { project, stepWith } from "../support/project.ts"
import { leaderOfThree, soleLeader, TestReplica } from "../support/replica/replicas.ts"
import { compactedAfter, sessionRequests, snapshotOf } from "../support/replica/snapshot-source.ts"

group("11h", "The replica", () => {
  test(
    "11h.45",
    "the log is compacted at `compactAt` entries, not much earlier; some entries remain",
    { rules: [62] },
    () => {
      for (const compactAt of [4, 7, 8, 20]) {
        const n1 = soleLeader({ chapters: ["snapshots"], compactAt })
        let base = 0
        for (let i = 1; i <= 4 * compactAt; i++) {
          const appliedBefore = n1.node.lastApplied - base + 1
          n1.handle(request(String(i), "INCR n"))

          const { log, lastApplied, snapshot } = n1.node
          const left = lastApplied - log.base.index
          const label = `compactAt ${compactAt}, ${i} requests`
          assertEqual(
            snapshot.lastIncludedIndex,
            log.base.index,
            `${label}: where the snapshot ends and the log starts`,
          )
          // Allow exactly `compactAt` entries, because a replica may put off compaction until its next inputs.
          assertTrue(left <= compactAt, {
            scenario: label,
            expected: `at most ${compactAt} applied entries in the log`,
            got: String(left),
          })
          if (log.base.index === base) continue

          assertTrue(left >= compactAt / 4, {
            scenario: `${label}: compacted`,
            expected: "at least compactAt / 4 entries left",
            got: String(left),
          })
          const expected = "at least compactAt / 2 entries before compaction"
          assertTrue(appliedBefore >= compactAt / 2, {
            scenario: `${label}: compacted`,
            expected,
            got: `${appliedBefore} entries`,
          })
          base = log.base.index
        }

        const scenario = `compactAt ${compactAt}, four times as many requests`
        assertTrue(base >= 2 * compactAt, { scenario, expected: "repeated compaction", got: String(base) })
      }
    },
  )

  test("11h.46", "followers also compact their logs but keep unapplied entries", { rules: [62] }, () => {
    const requests = Array.from({ length: 40 }, (_, i) => `SET k${i % 5} ${i}`)
    const follower = new TestReplica("n1", { chapters: ["snapshots"], compactAt: 8 })
    for (let commit = 0; commit <= 34; commit++) {
      follower.handle(appendEntriesFrom("n2", { term: 1, requests, leaderCommit: commit }))
      if (commit === 3) {
        assertEqual(follower.node.log.base.index, 0, "40 entries, 3 committed, compactAt 8: where its log starts")
      }
    }

    const { log, lastApplied } = follower.node
    const left = lastApplied - log.base.index
    const scenario = "40 entries, 34 committed one by one, compactAt 8"
    assertTrue(left >= 2 && left <= 8, { scenario, expected: "2 to 8 applied entries left", got: String(left) })
    assertEqual(log.base.index + log.entries.length, 40, "where its log ends")
  })

  test("11h.47", "a command repeated after a snapshot is not executed again", { rules: [63] }, () => {
    const { snapshotSource } = compactedAfter(sessionRequests)
    const again = soleLeader({ chapters: ["snapshots"], saved: snapshotSource.saved })
    again.handleTogether(
      request("a", once("INCR n", { session: "1", sequence: 1 })),
      request("b", once("INCR n", { session: "1", sequence: 2 })),
      request("c", open),
    )
    const scenario = "session command 1 is INCR n; after a snapshot and restart, commands 1, 2 and `open` are sent"
    again.assertRepliesInOrder({ a: integer(1), b: integer(2), c: bulk("2") }, scenario)
  })

  test("11h.48", "the machine is exactly the same with and without snapshots", { rules: [63] }, () => {
    forSeeds({ first: 1, count: 1 }, (seed) => {
      const random = new Random(seed)
      const withoutSnapshots = soleLeader()
      let n1 = soleLeader({ chapters: ["snapshots"], compactAt: 4 + random.below(6) })

      for (let i = 0; i < 50; i++) {
        const session = String(1 + random.below(3))
        const content = random.pick([
          open,
          once("INCR n", { session, sequence: 1 + random.below(6) }),
          plain(`SET k${session} ${i}`),
        ])
        withoutSnapshots.handle(request(String(i), content))
        n1.handle(request(String(i), content))
        if (random.chance(0.1)) n1 = soleLeader({ chapters: ["snapshots"], saved: n1.saved, compactAt: 4 })
      }

      n1.handle(request("last", open))
      withoutSnapshots.handle(request("last", open))
      assertEqual(
        n1.replyTexts.at(-1),
        withoutSnapshots.replyTexts.at(-1),
        "`open` after 50 requests with compactions and restarts",
      )
      assertEqual(n1.machine, withoutSnapshots.machine, "the machine after 50 requests with compactions and restarts")
    })
  })

  test("11h.49", "the machine is restored from a snapshot sent by the leader", { rules: [64] }, () => {
    const earlier = compactedAfter(sessionRequests)
    const { snapshotSource, machine } = compactedAfter([...sessionRequests, ...sessionRequests])
    const n1 = new TestReplica("n1", { chapters: ["snapshots"], compactAt: 8 })
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: ["SET gone 1", open, open], leaderCommit: 3 }))
    n1.handle(snapshotOf(earlier.snapshotSource, { lastIncludedTerm: 1 }))
    assertEqual(n1.machine, earlier.machine, "a snapshot with a session and some keys is installed: the machine")

    n1.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 1 }))
    assertEqual(n1.machine, machine, "a second snapshot is installed after the first: the machine")
    assertEqual(n1.node.lastApplied, snapshotSource.node.snapshot.lastIncludedIndex, "lastApplied")

    const from = n1.node.lastApplied
    for (let i = from; i < from + 30; i++) {
      const prevLogTerm = i === from ? 1 : 2
      n1.handle(
        appendEntriesFrom("n2", {
          term: 2,
          prevLogIndex: i,
          prevLogTerm,
          requests: [`SET m${i} x`],
          leaderCommit: i + 1,
        }),
      )
    }

    const { snapshot } = n1.node
    const upTo = snapshot.lastIncludedIndex
    assertTrue(upTo > from, {
      scenario: "30 more entries, compactAt 8",
      expected: "another compaction",
      got: String(upTo),
    })
    const restarted = project.startFullReplica<string>(project.startNode("n1", n1.saved))
    const counted = restarted.service.machine.applied
    assertEqual(counted, machine.applied + upTo - from, "the `applied` count in the server's own snapshot")
  })

  test(
    "11h.50",
    "a client whose entry is part of the snapshot gets UNKNOWN; others keep waiting",
    { rules: [64] },
    () => {
      const { snapshotSource } = compactedAfter(sessionRequests)
      const index = snapshotSource.node.snapshot.lastIncludedIndex
      const next = index + 1
      const clients = Array.from({ length: index + 2 }, (_, i) => String(i + 1))

      // A snapshot that ends in term 2 conflicts with the log, so later entries are gone. In term 1, they are kept.
      const gone = leaderOfThree({ chapters: ["snapshots"] })
      const kept = leaderOfThree({ chapters: ["snapshots"] })
      for (const server of [gone, kept]) {
        server.handleTogether(...clients.map((client) => request(client, "INCR other")))
      }

      gone.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 2 }))
      const unknown = Object.fromEntries(clients.slice(0, index).map((client) => [client, errorWith("UNKNOWN")]))
      gone.assertReplies(unknown, `${index + 2} clients are waiting; a snapshot up to ${index} arrives`)

      assertEqual(gone.handle(giveUp("1")), [], "the first client then gives up: the outputs")
      gone.handle(
        appendEntriesFrom("n2", {
          term: 2,
          prevLogIndex: index,
          prevLogTerm: 2,
          requests: ["INCR theirs"],
          leaderCommit: next,
        }),
      )
      const tryAgain = formatReply({ client: String(next), reply: errorWith("TRYAGAIN") })
      const reply = gone.replyTexts.find((text) => text.startsWith(`${next} `))
      assertEqual(reply, tryAgain, "another entry is committed after the snapshot")

      kept.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 1 }))
      kept.handle(appendEntriesFrom("n2", { term: 2, prevLogIndex: next, prevLogTerm: 1, leaderCommit: next }))
      const last = kept.replies.at(-1)
      assertMatches(
        last,
        { client: String(next), reply: { type: "integer" } },
        "the entries after the snapshot are kept and committed",
      )
    },
  )

  test(
    "11h.51",
    "with many clients, exactly those whose entries are in the snapshot get UNKNOWN",
    { rules: [64] },
    () => {
      const { snapshotSource } = compactedAfter(sessionRequests)
      const index = snapshotSource.node.snapshot.lastIncludedIndex
      const clients = Array.from({ length: index + 3 }, (_, i) => String(i + 1))
      const covered = clients.slice(0, index)
      const unknown = Object.fromEntries(covered.map((client) => [client, errorWith("UNKNOWN")]))

      const allCovered = leaderOfThree({ chapters: ["snapshots"] })
      allCovered.handleTogether(...covered.map((client) => request(client, "INCR n")))
      allCovered.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 1 }))
      allCovered.assertReplies(
        unknown,
        `${index} clients are waiting, and a snapshot covering all their entries arrives`,
      )

      const noneCovered = leaderOfThree({ chapters: ["snapshots"] })
      noneCovered.handleTogether(...clients.map((client) => request(client, "INCR n")))
      noneCovered.handleTogether(...covered.map((client) => giveUp(client)))
      noneCovered.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 1 }))
      const end = index + 3
      noneCovered.handle(appendEntriesFrom("n2", { term: 2, prevLogIndex: end, prevLogTerm: 1, leaderCommit: end }))

      const replyTexts = noneCovered.replies.slice(index).map(({ client, reply }) => ({ client, type: reply.type }))
      const expected = clients.slice(index).map((client) => ({ client, type: "integer" }))
      assertEqual(replyTexts, expected, "three clients are waiting for entries after the snapshot: their replies")
    },
  )

  test("11h.86", "a batch gives the same result as one input at a time", { rules: [57, 58, 60], timeFactor: 3 }, () => {
    forSeeds({ first: 1, count: 4 }, (seed) => {
      assertBatchesChangeNothing(new Random(seed))
    })
  })
})

/** Runs three servers that receive inputs in batches, and a copy of each that receives the same inputs one by one. */
function assertBatchesChangeNothing(random: Random): void {
  const chapters = project.chapters
  const step = stepWith(chapters)
  const pairs = servers(3).map((id) => ({
    batched: new TestReplica(id, { chapters }),
    single: new TestReplica(id, { chapters }),
  }))

  let inFlight: readonly FullMessage[] = []
  for (let i = 0; i < 60; i++) {
    const { batched, single } = random.pick(pairs)
    const { id } = batched.node
    const arriving = inFlight.filter(({ to }) => to === id).slice(0, 1 + random.below(6))
    inFlight = inFlight.filter((message) => !arriving.includes(message))

    const inputs: FullInput<string>[] = [...arriving]
    // A batch gets at most one read. Reads that arrive together may share a round of Confirms, while the copy would
    // start a round for the first read alone.
    for (let remaining = random.below(4); remaining > 0; remaining--) {
      const mayRead = remaining === 1
      inputs.push(randomInput(random, `${i}.${remaining}`, mayRead))
    }

    const together = batched.handleTogether(...inputs)
    const apart = inputs.flatMap((input) => handleLikeStep(single, step, input))
    inFlight = [...inFlight, ...sent(together)]

    const label = `${i} batches so far; the last one, at ${id}: ${inputs.map(({ type }) => type).join(", ")}`
    assertMatches(
      batched.saved,
      single.saved,
      `${label}\nits saved state, compared with that of a server that received the inputs one by one`,
    )
    assertEqual(batched.machine, single.machine, `${label}\nthe machine, compared with handling them one by one`)
    assertEqual(batched.replies, single.replies, `${label}\nthe replies, compared with handling them one by one`)
    assertEqual(
      restartsTimer(together),
      restartsTimer(apart),
      `${label}\nwhether the timer is restarted, compared with handling them one by one`,
    )

    // Do not compare AppendEntries, since a batch may divide the entries differently among the messages.
    const others = (outputs: readonly FullOutput<string>[]) =>
      sent(outputs).filter(({ type }) => type !== "AppendEntries")
    assertMatches(
      others(together),
      others(apart),
      `${label}\nmessages other than AppendEntries, compared with handling them one by one`,
    )
  }
}

const restartsTimer = (outputs: readonly { readonly type: string }[]): boolean =>
  outputs.some(({ type }) => type === "resetElectionTimer")

/** Handles one input. If it is one of Raft's events, its messages and `resetElectionTimer` must be passed on. */
function handleLikeStep(server: TestReplica, step: FullStep, input: FullInput<string>): readonly FullOutput<string>[] {
  const { node } = server
  const outputs = server.handle(input)
  const isRefusal = input.type === "AppendEntriesResponse" && !input.success // rule 59
  if (input.type === "request" || input.type === "giveUp" || isRefusal) return outputs

  const { effects } = step(node, input)
  const scenario = `${node.id}, a ${node.role}, receives ${input.type}`
  assertEqual(sent(outputs), sent(effects), `${scenario}: the messages, compared with those from \`step\``)
  assertEqual(restartsTimer(outputs), restartsTimer(effects), `${scenario}: whether the timer is restarted`)
  return outputs
}

function randomInput(random: Random, client: string, mayRead: boolean): FullInput<string> {
  if (random.chance(0.15)) return electionTimeout
  if (random.chance(0.25)) return minimumElectionTimeout
  if (random.chance(0.25)) return heartbeatTimeout
  return request(client, random.pick([plain("INCR n"), plain(mayRead ? "GET n" : "INCR m"), open]))
}
