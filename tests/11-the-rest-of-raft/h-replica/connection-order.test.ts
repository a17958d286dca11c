/**
 * Tests that the requests on one connection take effect in order, although reads bypass the log (rule 61).
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, forSeeds, group, assertTrue, show } from "#suite"
import { Random } from "../../../workshop/lib/random.ts"
import { heartbeatTimeout, request, successFrom } from "../../support/inputs.ts"
import { array, bulk, integer, nothing, ok } from "../../support/store/values.ts"
import { confirmResponseFrom } from "../support/inputs.ts"
import { formatInput } from "../support/replica/inputs.ts"
import { assertPipelinesKeepOrder } from "../support/replica/pipelines.ts"
import { leaderOfThree } from "../support/replica/replicas.ts"

group("11h", "The order of requests on a connection", () => {
  test("11h.27", "a read sees the writes that came before it on its connection", { rules: [61] }, () => {
    let n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handleTogether(request("w", "SET k v", { connection: 1 }), request("r", "GET k", { connection: 1 }))
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok, r: bulk("v") })

    // Under a lease, the read could be served at once, but must still wait for the write.
    n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
    n1.handle(request("a", "GET k", { now: 1000 }))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ a: nothing })
    n1.handle(request("w", "SET k v", { now: 1001, connection: 1 }))
    n1.handle(request("r", "GET k", { now: 1002, connection: 1 }))
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok, r: bulk("v") })
  })

  test("11h.30", "a read does not see the writes that come after it on its connection", { rules: [61] }, () => {
    // The DEL is committed before n2 confirms the read.
    let n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handle(request("w", "SET job 1"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok })
    n1.handleTogether(request("r", "GET job", { connection: 1 }), request("d", "DEL job", { connection: 1 }))
    n1.handle(successFrom("n2", { matchIndex: "last" }))
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ r: bulk("1"), d: integer(1) })

    // The same, in separate batches.
    n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handle(request("w", "SET job 1"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok })
    n1.handle(request("r", "GET job", { connection: 1 }))
    n1.handle(request("d", "DEL job", { connection: 1 }))
    n1.handle(successFrom("n2", { matchIndex: "last" }))
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ r: bulk("1"), d: integer(1) })

    // The same with other reads, one of which follows the DEL.
    n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handle(request("w", "SET job 1"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok })
    n1.handleTogether(
      request("r", "EXISTS job", { connection: 1 }),
      request("s", "keys *", { connection: 1 }),
      request("d", "DEL job", { connection: 1 }),
      request("t", "EXISTS job", { connection: 1 }),
    )
    n1.handle(successFrom("n2", { matchIndex: "last" }))
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ r: integer(1), s: array(bulk("job")), d: integer(1), t: integer(0) })
  })

  test(
    "11h.31",
    "requests on other connections, and answered ones, do not put a read into the log",
    { rules: [60, 61] },
    () => {
      let n1 = leaderOfThree({ chapters: ["reads"] })
      n1.handleTogether(
        request("w", "SET k v", { connection: 1 }),
        request("r", "GET x", { connection: 2 }),
        request("s", "GET x", { connection: 2 }),
      )
      n1.handle(request("v", "SET k w", { connection: 1 }))
      n1.assertAppended("SET k v", "SET k w")
      n1.exchangeHeartbeatsWith("n2")
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ w: ok, r: nothing, s: nothing, v: ok })
      n1.handle(request("t", "GET k", { connection: 1 }))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ t: bulk("w") })
      n1.assertNotSaved()

      // A request that names no connection has one to itself.
      n1 = leaderOfThree({ chapters: ["reads"] })
      n1.handleTogether(request("r", "GET x"), request("w", "SET k v"), request("s", "GET x"))
      n1.assertAppended("SET k v")
    },
  )

  test("11h.32", "a read under a lease does not see an older state than the read before it", { rules: [61] }, () => {
    const n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
    n1.exchangeHeartbeatsWith("n2")

    // x starts a round that grants a lease. a, b and y arrive before that, and c afterwards.
    const inputs = [
      request("x", "GET n", { now: 1000 }),
      heartbeatTimeout,
      request("a", "GET n", { now: 1001, connection: 1 }),
      request("b", "GET n", { now: 1002, connection: 1 }),
      request("y", "GET n", { now: 1003, connection: 3 }),
      confirmResponseFrom("n2"),
      request("c", "GET n", { now: 1004, connection: 1 }),
      request("w", "INCR n", { connection: 2 }),
      successFrom("n2", { matchIndex: "last" }),
    ]
    for (const input of inputs) n1.handle(input)
    n1.exchangeHeartbeatsWith("n2")
    n1.exchangeHeartbeatsWith("n2")

    const got = n1.replyTexts.filter((replyText) => /^[abc] /.test(replyText)).toSorted()
    const seesOlderStateLater = /"1".*null/.test(got.join())
    const isInOrder = got.length === 3 && !seesOlderStateLater
    assertTrue(isInOrder, {
      scenario: [...inputs.map(formatInput), "n2 answers 6 heartbeats"].join("\n"),
      expected: "replies for a, b and c; if one sees the INCR, so do the later ones",
      got: show(got),
    })
  })

  test(
    "11h.33",
    "random pipelines that share a key see its changes in the order they were sent",
    { rules: [60, 61] },
    () => {
      forSeeds({ first: 1, count: 6 }, (seed) => {
        assertPipelinesKeepOrder(new Random(seed), { lease: seed % 3 === 0 ? null : 1_000 })
      })
    },
  )

  test("11h.40", "a read is not served with an earlier one on its connection", { rules: [60, 61] }, () => {
    // Client b's read arrives after the round of Confirms has begun, so it needs the next round.
    const n1 = leaderOfThree({ chapters: ["reads"] })
    n1.exchangeHeartbeatsWith("n2")
    n1.handle(request("a", "GET k", { connection: 1 }))
    n1.handle(heartbeatTimeout)
    n1.handle(request("b", "GET k", { connection: 1 }))
    n1.handle(confirmResponseFrom("n2"))
    n1.assertReplies({ a: nothing })
  })
})
