/**
 * Tests the limits of flow control (chapter 7) at their edges: `maxInFlight` (1,048,576 characters per follower), and
 * the longest message (4,194,304 characters).
 */
import { test, group, assertTrue, assertEqual } from "#suite"
import type { AppendEntries, Index } from "../../../projects/03-planning/contract.ts"
import { successFrom } from "../../support/inputs.ts"
import { logOf, sentOfType, successReply } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { busyLeader } from "../support/driver/starts.ts"
import { commandOfLength } from "../support/flow/sizes.ts"

const chapters = ["flow"] as const

/** A `busyLeader` that starts with two entries leads in this term, and its log ends at this index. */
const leadersTerm = 6
const initialEnd = 3

group("11g", "Backpressure and message sizes", () => {
  test(
    "11g.22",
    "entries that are just too long for one message are divided, and all are sent",
    { rules: [54] },
    () => {
      // Each list of commands is just over a message's limit of 4,194,304 characters: 5 × 839,000 = 4,195,000, and
      // 900,000 + 6 × 549,200 = 4,195,200, since JSON needs six characters for a control character.
      for (const commands of [copies(5, "x".repeat(839_000)), ["x".repeat(900_000), "\u0001".repeat(549_200)]]) {
        const start = busyLeader({
          chapters,
          log: logOf(1, 2),
          voters: ["n1", "n2", "n3"],
          replicatingTo: ["n2", "n3"],
        })
        const cluster = start.build()
        for (const id of ["n2", "n3"]) cluster.handle("n1", successFrom(id, { matchIndex: "last" }))
        const effects = [...cluster.handle("n1", { type: "proposeAll", commands })]
        const end = lastIndex(cluster.node("n1").log)
        const scenario = `nothing is in flight; a proposeAll appends ${commands.length} entries, with a little over 4,194,304 characters`

        for (const id of ["n2", "n3"]) {
          let matchIndex = initialEnd
          for (let replies = 0; replies < commands.length && matchIndex < end; replies++) {
            for (const message of sentOfType(effects, "AppendEntries", id)) {
              if (message.prevLogIndex <= matchIndex) matchIndex = Math.max(matchIndex, lastIndexIn(message))
            }
            effects.push(...cluster.handle("n1", successReply({ from: id, to: "n1", term: leadersTerm, matchIndex })))
          }
          assertEqual(
            matchIndex,
            end,
            `${scenario}\n${id} keeps acknowledging what it has been sent: the end of its log`,
          )
        }

        const isWhole = sentOfType(effects, "AppendEntries").some(({ entries }) => entries.length >= commands.length)
        assertTrue(!isWhole, {
          scenario,
          expected: "at most 4,194,304 characters in a message",
          got: "all of them in one message",
        })
      }
    },
  )

  test(
    "11g.23",
    "if the entries for one follower do not fit in one message, the others are not sent anything twice",
    { rules: [54] },
    () => {
      const start = busyLeader({ chapters, log: logOf(1, 2), voters: ["n1", "n2", "n3"], replicatingTo: ["n2", "n3"] })
      const cluster = start.build()
      cluster.handle("n1", successFrom("n2", { matchIndex: "last" }))
      const effects = cluster.handle("n1", { type: "proposeAll", commands: copies(5, "x".repeat(839_000)) })
      const later = cluster.handle(
        "n1",
        successReply({ from: "n2", to: "n1", term: leadersTerm, matchIndex: initialEnd }),
      )

      const toN3 = sentOfType([...effects, ...later], "AppendEntries", "n3")
      const indexes = toN3.flatMap(({ prevLogIndex, entries }) => entries.map((_, i) => prevLogIndex + 1 + i))
      const scenario = `one entry is in flight to n3, none to n2; a proposeAll appends five entries of 839,000 characters`
      assertEqual(indexes, [...new Set(indexes)], `${scenario}\nn2 repeats its last success: the entries sent to n3`)
    },
  )

  test("11g.44", "thousands of tiny entries are also limited by maxInFlight", { rules: [55] }, () => {
    const cluster = busyLeader({ chapters, log: logOf(1, 2), voters: ["n1", "n2"], replicatingTo: ["n2"] }).build()
    const commands = copies(500, commandOfLength(130))
    const effects = Array.from({ length: 19 }, () => cluster.handle("n1", { type: "proposeAll", commands }))

    const messages = sentOfType(effects.flat(), "AppendEntries", "n2")
    const lastSent = Math.max(initialEnd, ...messages.map(lastIndexIn))
    const size = 130 * (lastSent - initialEnd)
    const scenario = "one entry is in flight to n2; 19 times, a proposeAll appends 500 entries of 130 characters"
    assertTrue(size > 900_000 && size < 1_200_000, {
      scenario,
      expected: "about maxInFlight characters are sent",
      got: String(size),
    })
  })
})

function lastIndexIn({ prevLogIndex, entries }: AppendEntries): Index {
  return prevLogIndex + entries.length
}

function copies(count: number, command: string): readonly string[] {
  return Array.from({ length: count }, () => command)
}
