/**
 * Tests the limits on the store's size and on KEYS (rule 66).
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, group, assertEqual, remark } from "#suite"
import { appendEntriesFrom, formatRequest, heartbeatTimeout, request, successFrom } from "../../support/inputs.ts"
import { errorWith, formatReplies, formatReply } from "../../support/replica/replies.ts"
import { once, open, plain } from "../../support/store/requests.ts"
import { array, bulk, integer, ok, simple } from "../../support/store/values.ts"
import { formatInput } from "../support/replica/inputs.ts"
import { TestReplica, leaderOfThree, soleLeader } from "../support/replica/replicas.ts"
import { compactedAfter, snapshotOf } from "../support/replica/snapshot-source.ts"

const long = "x".repeat(300)

group("11h", "Limits", () => {
  test("11h.58", "a write that does not fit is refused, and fits as soon as keys are deleted", { rules: [66] }, () => {
    if (!storesEachValueOnce()) return

    const n1 = leaderWithRoomForOne()
    n1.handleTogether(
      request("a", `SET one ${long}`),
      request("b", `SET two ${long}`),
      request("c", "EXISTS one two"),
      heartbeatTimeout,
    )
    n1.assertRepliesInOrder(
      { a: ok, b: errorWith("ERR"), c: integer(1) },
      "there is room for one long value; SET one, SET two, EXISTS one two",
    )

    n1.handleTogether(
      request("d", `SET one ${long.toUpperCase()}`),
      request("e", "DEL one"),
      request("f", `SET two ${long}`),
    )
    n1.assertRepliesInOrder({ d: ok, e: integer(1), f: ok }, "then, together: SET one again, DEL one, SET two")
    assertEqual(
      n1.machine.applied,
      n1.node.lastApplied - 1,
      "`applied`, which counts refused commands, but not the leader's no-op entry",
    )
  })

  test("11h.59", "a repeated command gets its first reply, however full the store is by then", { rules: [66] }, () => {
    const n1 = leaderWithRoomForOne()
    n1.handleTogether(
      request("a", open),
      request("b", open),
      request("c", once(`SET one ${long}`, { session: "1", sequence: 1 })),
      request("d", once(`SET two ${long}`, { session: "2", sequence: 1 })),
      request("e", once(`SET one ${long}`, { session: "1", sequence: 1 })),
    )
    const scenario = "there is room for one long value; session 1 sets one, session 2 sets two"
    const expected = formatReplies({ c: ok, d: errorWith("ERR"), e: ok })
    assertEqual(n1.replyTexts.slice(2), expected, `${scenario}, and session 1 repeats its command`)
    n1.ignoreResults()

    n1.handleTogether(
      request("f", once("DEL one", { session: "1", sequence: 2 })),
      request("g", once(`SET two ${long}`, { session: "2", sequence: 1 })),
      request("h", "EXISTS two"),
      heartbeatTimeout,
    )
    n1.assertRepliesInOrder(
      { f: integer(1), g: errorWith("ERR"), h: integer(0) },
      `${scenario}; DEL one; session 2 repeats its command; EXISTS two`,
    )
  })

  test("11h.60", "a store that is too large already can still shrink", { rules: [66] }, () => {
    if (!storesEachValueOnce()) return

    const snapshotSource = soleLeader({ chapters: ["snapshots"], compactAt: 4 })
    for (let i = 0; i < 12; i++) snapshotSource.handle(request("a", `SET k${i} ${long}`))

    const { saved } = snapshotSource
    const n1 = soleLeader({ chapters: ["snapshots"], saved, limits: { maxState: 10 } })
    n1.handleTogether(
      request("a", "DEL k0"),
      request("b", "SET k1 x"),
      request("c", "SET k1 y"),
      request("d", "INCR n"),
    )
    const scenario = "a server starts with more than `maxState`; DEL k0, SET k1 x, SET k1 y, INCR n"
    n1.assertRepliesInOrder({ a: integer(1), b: ok, c: ok, d: errorWith("ERR") }, scenario)
  })

  test("11h.61", "KEYS is refused while the store has too many keys", { rules: [66] }, () => {
    if (!storesEachValueOnce()) return

    const n1 = soleLeader({ chapters: ["reads"], limits: { maxKeys: 1 } })
    n1.handleTogether(request("o", open), heartbeatTimeout)
    n1.ignoreResults()

    const inputs = [
      request("a", "SET j v"),
      request("b", "KEYS *"),
      request("c", "SET k v"),
      request("d", "keys j"),
      request("e", once("KEYS *", { session: "1", sequence: 1 })),
      request("f", "DEL j"),
    ]
    for (const input of inputs) n1.handleTogether(input, heartbeatTimeout)
    n1.handleTogether(request("g", "KEYS *"), heartbeatTimeout)

    const scenario = "maxKeys 1; SET j v, KEYS *, SET k v, keys j, KEYS * in a session, DEL j, KEYS *"
    n1.assertRepliesInOrder(
      {
        a: ok,
        b: array(bulk("j")),
        c: ok,
        d: errorWith("ERR"),
        e: errorWith("ERR"),
        f: integer(1),
        g: array(bulk("k")),
      },
      scenario,
    )
  })

  test(
    "11h.64",
    "the store may have exactly `maxState` characters, whichever command fills it",
    { rules: [66] },
    () => {
      const earlier = [
        request("o", open),
        request("p", "SET n 9"),
        request("q", once(`SET long ${long}`, { session: "1", sequence: 1 })),
      ]
      const lastRequests = [
        "SET k Zoë☃",
        'SET k "',
        "INCR n",
        "incr m",
        once("INCR n", { session: "1", sequence: 2 }),
        `SET long ${long}x`,
      ]

      for (const last of lastRequests) {
        const unlimited = soleLeader()
        unlimited.handleTogether(...earlier, request("a", last))
        const size = JSON.stringify(unlimited.machine.store).length

        for (const maxState of [size, size - 1]) {
          const n1 = soleLeader({ limits: { maxState } })
          n1.handleTogether(...earlier, request("a", last))

          const scenario = `maxState ${maxState}; ${formatRequest(last)} would make the store ${size} characters long`
          assertEqual(
            n1.replyTexts.at(-1),
            maxState === size ? unlimited.replyTexts.at(-1) : formatReply({ client: "a", reply: errorWith("ERR") }),
            `${scenario}: the reply`,
          )
          const [got, expected] = [n1, unlimited].map(({ machine }) => ({ ...machine.sessions["1"], reply: null }))
          assertEqual(got, expected, `${scenario}: session 1, apart from its reply`)
        }
      }
    },
  )

  test(
    "11h.65",
    "the limits apply when an entry is applied, on the leader and on followers alike",
    { rules: [66] },
    () => {
      if (!storesEachValueOnce()) return

      const limits = { maxState: emptyStoreLength() + 500, maxKeys: 1 }
      const requests = [
        `SET one ${long}`,
        `SET two ${long}`,
        "DEL one",
        `SET two ${long}`,
        "SET k v",
        open,
        once("KEYS *", { session: "1", sequence: 1 }),
      ]
      const n1 = leaderOfThree({ limits })
      const follower = new TestReplica("n1", { limits })

      for (const content of requests) n1.handle(request("a", content))
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      const scenario = `room for one long value, maxKeys 1; committed together: ${requests.map(formatRequest).join("; ")}`
      const replies = [ok, errorWith("ERR"), integer(1), ok, ok, bulk("1"), errorWith("ERR")]
      const expected = replies.map((reply) => formatReply({ client: "a", reply }))
      assertEqual(n1.replyTexts, expected, `${scenario}\nthe replies`)

      follower.handle(appendEntriesFrom("n2", { term: 1, requests, leaderCommit: 7 }))
      assertEqual(follower.machine, n1.machine, `${scenario}\na follower's machine, compared with the leader's`)
      assertEqual(n1.machine.applied, requests.length, `${scenario}\n\`applied\``)
    },
  )

  test("11h.66", "KEYS is refused if the keys and the pattern are both long", { rules: [66] }, () => {
    if (!storesEachValueOnce()) return

    const maxState = emptyStoreLength() + 2_000
    const n1 = soleLeader({ chapters: ["reads"], limits: { maxState } })
    const key = "k".repeat(1_000)
    const end = "b".repeat(Math.ceil(maxState / 1_000) + 1)
    const inputs = [
      request("o", open),
      request("a", `SET j ${key}`),
      request("b", `KEYS *${end}`),
      request("c", "DEL j"),
      request("d", `SET ${key} v`),
      request("e", `KEYS *${end}`),
      request("f", once(`keys *${end}`, { session: "1", sequence: 1 })),
      request("g", `KEYS ${end}*`),
    ]
    for (const input of inputs) n1.handleTogether(input, heartbeatTimeout)

    const scenario = `maxState ${maxState}\n${inputs.map(formatInput).join("\n")}\nthe replies`
    // Do not compare the keys in a list, because matching patterns is an optional rule of project 1.
    const replyTexts = n1.replyTexts.slice(1).map((replyText) => replyText.replace(/\[.*/, "a list"))
    const anyList = simple("a list")
    const refused = errorWith("ERR")
    const expected = { a: ok, b: anyList, c: integer(1), d: ok, e: refused, f: refused, g: anyList }
    assertEqual(replyTexts, formatReplies(expected), scenario)
  })

  test(
    "11h.90",
    "the keys of an installed snapshot can be read, and count towards the limit",
    { rules: [60, 64, 66] },
    () => {
      if (!storesEachValueOnce()) return

      const { snapshotSource } = compactedAfter([
        plain(`SET one ${long}`),
        ...Array.from({ length: 5 }, () => plain("INCR n")),
      ])
      const n1 = new TestReplica("n1", {
        chapters: ["snapshots", "reads"],
        limits: { maxState: emptyStoreLength() + 500 },
      })
      n1.handle(snapshotOf(snapshotSource, { lastIncludedTerm: 1 }))
      n1.lead()
      const scenario =
        "there is room for one long value; n1 installs a snapshot in which `one` has such a value, and is elected"

      n1.handle(request("a", "EXISTS one"))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ a: integer(1) }, `${scenario}; EXISTS one`)

      n1.handle(request("b", `SET two ${long}`))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ b: errorWith("ERR") }, `${scenario}; SET two`)
    },
  )
})

/**
 * Whether the student's store has two strings for each key, and nothing of what was overwritten or deleted. Project 1
 * allows any state, such as a list of all writes. But the provided `keysIn` cannot count the keys in that, and no DEL
 * makes room in it.
 */
function storesEachValueOnce(): boolean {
  const stringsAfter = (...lines: readonly string[]): number => {
    const n1 = soleLeader()
    for (const line of lines) n1.handle(request("a", line))
    return JSON.stringify(n1.machine.store).match(/"[^"]*"/g)?.length ?? 0
  }

  const empty = stringsAfter()
  const isLikeTable = empty <= 1 && stringsAfter("SET a 1", "SET b 2", "SET a 3", "DEL b") === empty + 2
  if (!isLikeTable) {
    remark("Some tests of rule 66 have judged nothing, since your store differs from the provided table.")
  }
  return isLikeTable
}

const emptyStoreLength = (): number => JSON.stringify(soleLeader().machine.store).length

/** A single server whose store has room for one long value, but not for two. */
const leaderWithRoomForOne = () => soleLeader({ chapters: ["reads"], limits: { maxState: emptyStoreLength() + 500 } })
