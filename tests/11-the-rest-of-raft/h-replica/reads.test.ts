/**
 * Tests that a replica serves read-only commands without appending them to the log (rule 60).
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, group, assertTrue, show } from "#suite"
import { appendEntriesFrom, giveUp, heartbeatTimeout, request, successFrom } from "../../support/inputs.ts"
import { errorWith } from "../../support/replica/replies.ts"
import { once, open } from "../../support/store/requests.ts"
import { array, bulk, integer, nothing, ok } from "../../support/store/values.ts"
import { confirmResponseFrom } from "../support/inputs.ts"
import { leaderOfThree, soleLeader } from "../support/replica/replicas.ts"

group("11h", "Reads", () => {
  test("11h.22", "a read-only command is not appended to the log", { rules: [60] }, () => {
    const n1 = soleLeader({ chapters: ["reads"] })
    n1.handle(request("w", "SET k v"))
    n1.assertReplies({ w: ok })

    n1.handle(request("a", "GET k"))
    n1.handle(request("b", "get k"))
    n1.handle(request("c", "EXISTS k"))
    n1.handle(heartbeatTimeout)
    n1.assertReplies({ a: bulk("v"), b: bulk("v"), c: integer(1) })
    n1.assertNotSaved()

    n1.handle(request("d", "ECHO hi"))
    n1.handle(request("e", "GET x"))
    n1.handle(heartbeatTimeout)
    n1.assertReplies({ d: bulk("hi"), e: nothing })
    n1.assertNotSaved()

    n1.handle(request("f", "KEYS *"))
    n1.handle(request("g", "GET"))
    n1.handle(heartbeatTimeout)
    n1.assertReplies({ f: array(bulk("k")), g: errorWith("ERR") })
    n1.assertMachineUnchanged()
    n1.assertNotSaved()
  })

  test(
    "11h.23",
    "all other commands are appended to the log, including unknown commands and reads in a session",
    { rules: [60] },
    () => {
      const n1 = soleLeader({ chapters: ["reads"] })
      n1.handle(request("o", open))
      n1.ignoreResults()

      n1.handle(request("a", once("GET k", { session: "1", sequence: 1 })))
      n1.assertReplies({ a: nothing })
      n1.assertAppended(once("GET k", { session: "1", sequence: 1 }))

      n1.handle(request("g", once("EXISTS k", { session: "1", sequence: 2 })))
      n1.assertReplies({ g: integer(0) })
      n1.assertAppended(once("EXISTS k", { session: "1", sequence: 2 }))

      n1.handle(request("b", "SET k v"))
      n1.assertReplies({ b: ok })
      n1.assertAppended("SET k v")

      n1.handle(request("c", "DEL k"))
      n1.assertReplies({ c: integer(1) })
      n1.assertAppended("DEL k")

      n1.handle(request("d", "NOPE"))
      n1.assertReplies({ d: errorWith("ERR") })
      n1.assertAppended("NOPE")

      n1.handle(request("e", "INCR n"))
      n1.assertReplies({ e: integer(1) })
      n1.assertAppended("INCR n")

      n1.handle(request("f", open))
      n1.assertReplies({ f: bulk("2") })
      n1.assertAppended(open)
    },
  )

  test(
    "11h.24",
    "when Raft reports `readable`, the read is served from the machine's current state",
    { rules: [60] },
    () => {
      // The read needs n2's confirmation, and a committed entry of n1's term. The write is committed along with that.
      const n1 = leaderOfThree({ chapters: ["reads"] })
      n1.handleTogether(request("w", "SET k v"), request("r", "GET k"))
      n1.handle(heartbeatTimeout)
      n1.handle(confirmResponseFrom("n2"))
      n1.assertNoReplies()

      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertReplies({ w: ok, r: bulk("v") })

      n1.handle(request("x", "GET k"))
      n1.handle(heartbeatTimeout)
      n1.assertNoReplies()
    },
  )

  test("11h.25", "each read gets its own reply", { rules: [60] }, () => {
    let n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handleTogether(request("w", "SET k v"), request("a", "GET k"), request("b", "GET x"))
    n1.handle(request("c", "ECHO c"))
    n1.assertNoReplies()
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ w: ok, a: bulk("v"), b: nothing, c: bulk("c") })

    // Client b's read arrives after the round of Confirms has begun, so it needs the next round.
    n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handle(request("w", "SET k v"))
    n1.handle(successFrom("n2", { matchIndex: "last" }))
    n1.assertReplies({ w: ok })
    n1.handle(request("a", "GET k"))
    n1.handle(heartbeatTimeout)
    n1.handle(request("b", "GET k"))
    n1.handle(confirmResponseFrom("n2"))
    n1.assertReplies({ a: bulk("v") })
    n1.handle(request("c", "GET k"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ b: bulk("v"), c: bulk("v") })
  })

  test("11h.26", "when a leader steps down, its pending reads are treated as refused requests", { rules: [60] }, () => {
    const n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handleTogether(request("a", "GET k"), request("b", "GET k"))
    n1.handle(appendEntriesFrom("n2", { term: 2 }))

    const isRefused =
      n1.replyTexts.length === 2 && n1.replyTexts.every((replyText) => /^[ab] (MOVED|CLUSTERDOWN)/.test(replyText))
    assertTrue(isRefused, {
      scenario: "clients a and b are waiting for their reads; n2 is the leader in term 2",
      expected: "exactly one MOVED or CLUSTERDOWN reply for each client",
      got: show(n1.replyTexts),
    })
  })

  test(
    "11h.28",
    "if one of many clients with pending reads gives up, only that one gets UNKNOWN",
    { rules: [58, 60] },
    () => {
      const n1 = leaderOfThree({ chapters: ["reads"] })
      n1.handleTogether(request("a", "GET k"), request("b", "GET k"), request("c", "GET k"))
      n1.handle(request("d", "GET k"))
      n1.handle(request("e", "GET k"))
      n1.handle(giveUp("z"))
      n1.assertNoReplies()

      n1.handle(giveUp("b"))
      n1.handle(giveUp("c"))
      n1.handle(giveUp("d"))
      n1.assertReplies({ b: errorWith("UNKNOWN"), c: errorWith("UNKNOWN"), d: errorWith("UNKNOWN") })

      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ a: nothing, e: nothing })
    },
  )

  test(
    "11h.29",
    "a lease covers a read only if the read's own timestamp falls within the lease",
    { rules: [60] },
    () => {
      // The first read gains a lease, which lasts until 1100.
      let n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
      n1.handle(request("a", "GET k", { now: 1000 }))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ a: nothing })
      n1.handle(request("b", "GET k", { now: 1050 }))
      n1.assertReplies({ b: nothing })
      n1.handleTogether(request("c", "GET k", { now: 1099 }), request("d", "GET k", { now: 1101 }))
      n1.assertStillWaiting("d")

      // A time of 0 counts. A read without a time is not covered, whether it is first, second or last in its batch.
      n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
      n1.handle(request("a", "GET k", { now: 0 }))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ a: nothing })
      n1.handle(request("b", "GET k", { now: 0 }))
      n1.assertReplies({ b: nothing })
      n1.handleTogether(request("e", "GET k"), request("f", "GET k", { now: 50 }), request("g", "GET k", { now: 50 }))
      n1.assertStillWaiting("e")
      n1.handleTogether(request("h", "GET k", { now: 50 }), request("i", "GET k"), request("j", "GET k", { now: 50 }))
      n1.assertStillWaiting("i")
      n1.handleTogether(request("k", "GET k", { now: 50 }), request("l", "GET k", { now: 50 }), request("m", "GET k"))
      n1.assertStillWaiting("m")
    },
  )

  test(
    "11h.39",
    "a read is served at its place in a batch, before the entries that later inputs commit",
    { rules: [60] },
    () => {
      let n1 = leaderOfThree({ chapters: ["reads"] })
      n1.handle(request("w", "SET k 1"))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ w: ok })
      n1.handle(request("r", "GET k"))
      n1.handle(heartbeatTimeout)
      n1.handle(request("x", "SET k 2"))
      n1.handleTogether(confirmResponseFrom("n2"), successFrom("n2", { matchIndex: "last" }))
      n1.assertReplies({ r: bulk("1"), x: ok })

      // Under a lease, each read is served at once: r before the write is committed, and s afterwards.
      n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
      n1.handle(request("a", "GET k", { now: 0 }))
      n1.exchangeHeartbeatsWith("n2")
      n1.handle(request("w", "SET k v"))
      n1.assertReplies({ a: nothing })
      n1.handleTogether(
        request("r", "GET k", { now: 1 }),
        successFrom("n2", { matchIndex: "last" }),
        request("s", "GET k", { now: 2 }),
      )
      n1.assertReplies({ r: nothing, w: ok, s: bulk("v") })
    },
  )

  test(
    "11h.41",
    "a read is not served because another one is, which was given up or is on another connection",
    { rules: [60] },
    () => {
      // n2 confirms the round that began for a, before b's read arrived.
      let n1 = leaderOfThree({ chapters: ["reads"] })
      n1.exchangeHeartbeatsWith("n2")
      n1.handle(request("a", "GET k"))
      n1.handle(heartbeatTimeout)
      n1.handle(giveUp("a"))
      n1.handle(request("b", "GET k"))
      n1.handle(confirmResponseFrom("n2"))
      n1.assertReplies({ a: errorWith("UNKNOWN") })

      // The lease covers only the reads that have a time.
      n1 = leaderOfThree({ chapters: ["reads"], lease: 100 })
      n1.handle(request("a", "GET k", { now: 1000 }))
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ a: nothing })
      n1.handle(request("b", "GET k", { connection: 1 }))
      n1.handle(request("c", "GET k"))
      n1.handle(request("d", "GET k", { now: 1001, connection: 2 }))
      n1.handle(request("e", "GET k", { now: 1002 }))
      n1.assertReplies({ d: nothing, e: nothing })
      n1.handleTogether(request("f", "GET k", { connection: 3 }), request("g", "GET k", { connection: 4 }))
      n1.handle(request("h", "GET k", { now: 1003, connection: 3 }))
      n1.assertStillWaiting("g")
    },
  )
})
