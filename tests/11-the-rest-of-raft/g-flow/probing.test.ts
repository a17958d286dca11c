/**
 * Tests the two states in which a leader keeps a follower (chapter 7). In the probe state, the leader sends only
 * AppendEntries without entries ("probes"), until it knows where the logs match. In the replicate state, it sends
 * entries without waiting for replies.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, test } from "#suite"
import { appendEntriesFrom, heartbeatTimeout, refusalFrom, successFrom } from "../../support/inputs.ts"
import { compacted, entries, logOf } from "../../support/raft/build.ts"
import { startingAs } from "../support/driver/driver.ts"
import { busyLeader, follower, leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { assertLastIndexSent, assertMessagesWithEntries, assertNoEntriesSent } from "../support/flow/assertions.ts"
import { proposalOfLength } from "../support/flow/sizes.ts"
import { changeMembershipTo, proposal } from "../support/inputs.ts"

const chapters = ["flow"] as const

group("11g", "The probe and replicate states", () => {
  test("11g.1", "a leader sends each follower a heartbeat", { rules: [50] }, () => {
    startingAs(newLeader({ chapters, log: logOf(1, 2), currentTerm: 6 }), (n1) => {
      n1.handle(heartbeatTimeout)
      n1.assertSent("AppendEntries", { to: ["n2", "n3"], term: 6, prevLogIndex: 2, prevLogTerm: 2 })

      n1.handle(heartbeatTimeout)
      n1.assertSent("AppendEntries", { to: ["n2", "n3"], term: 6, prevLogIndex: 2, prevLogTerm: 2 })
    })

    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 2 }) }), (n1) => {
      n1.handle(heartbeatTimeout)
      n1.assertSent("AppendEntries", { to: ["n2", "n3"], prevLogIndex: 5, prevLogTerm: 2 })
    })

    // A heartbeat is empty even if the followers lack an entry.
    startingAs(newLeader({ chapters, log: logOf(1, 2) }), (n1) => {
      n1.handle(proposal)
      n1.handle(heartbeatTimeout)
      n1.assertSent("AppendEntries", { to: ["n2", "n3"], prevLogIndex: 2, entries: [] })
    })
  })

  test("11g.2", "other servers send no heartbeats", { rules: [50] }, () => {
    startingAs(follower({ chapters, log: logOf(1, 2) }), (n1) => {
      n1.handle(heartbeatTimeout)
      n1.assertNoEffects()
    })

    startingAs(newLeader({ chapters, log: logOf(1, 2) }), (n1) => {
      n1.learnOfNewerTerm()
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      n1.assertNoEffects()
    })
  })

  test("11g.3", "after each refusal, the leader goes back by one entry and probes immediately", { rules: [51] }, () => {
    startingAs(newLeader({ chapters, log: logOf(1, 2, 2, 3) }), (n1) => {
      n1.handle(refusalFrom("n2"))
      n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 3, prevLogTerm: 2 })
      n1.assertAppendEntriesCount({ to: "n2", exactly: 1 })
      assertNoEntriesSent(n1, { to: "n2" })

      n1.handle(refusalFrom("n2"))
      n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 2, prevLogTerm: 2 })

      n1.handle(heartbeatTimeout)
      n1.assertEveryPrevLogIndex({ to: "n2", exactly: 2 })
      n1.assertEveryPrevLogIndex({ to: "n3", exactly: 4 })
    })
  })

  test("11g.4", "`nextIndex` stays above `matchIndex`", { rules: [52, 53] }, () => {
    startingAs(newLeader({ chapters, log: logOf(1, 2, 2) }), (n1) => {
      n1.handle(refusalFrom("n2"))
      n1.handle(successFrom("n2", { matchIndex: 3 }))
      n1.assertState({ nextIndex: { n2: 4, n3: 4 } })

      n1.handle(refusalFrom("n2"))
      n1.assertState({ nextIndex: { n2: 4, n3: 4 } })
    })
  })

  test("11g.5", "only a leader reacts to a reply, and only if it is from a follower", { rules: [51] }, () => {
    for (const reply of [refusalFrom("n9"), successFrom("n9", { matchIndex: 2 })]) {
      startingAs(newLeader({ chapters, log: logOf(1, 2) }), (n1) => {
        n1.handle(reply)
        n1.assertNoEffects()
        n1.assertPeers(["n2", "n3"])
      })
    }

    startingAs(newLeader({ chapters, log: logOf(1, 2, 2) }), (n1) => {
      n1.learnOfNewerTerm()
      n1.ignoreResults()

      n1.handle(refusalFrom("n2"))
      n1.assertNoEffects()
    })
  })

  test("11g.6", "a follower that needs compacted entries is sent no AppendEntries", { rules: [50, 51] }, () => {
    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 2 }, 3) }), (n1) => {
      n1.handle(refusalFrom("n2"))
      n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 5, prevLogTerm: 2 })

      n1.handle(refusalFrom("n2"))
      n1.handle(heartbeatTimeout)
      n1.assertAppendEntriesCount({ to: "n2", exactly: 0 })
      n1.assertAppendEntriesCount({ to: "n3", atLeast: 1 })
    })

    startingAs(newLeader({ chapters, log: compacted({ index: 1, term: 2 }) }), (n1) => {
      n1.handle(refusalFrom("n2"))
      n1.handle(heartbeatTimeout)
      n1.assertAppendEntriesCount({ to: "n2", exactly: 0 })
      n1.assertAppendEntriesCount({ to: "n3", atLeast: 1 })
    })
  })

  test(
    "11g.7",
    "while a follower is in the probe state, only the refusal of the current probe counts",
    { rules: [51, 52] },
    () => {
      startingAs(newLeader({ chapters, log: logOf(1, 2, 2, 3, 3) }), (n1) => {
        n1.handle(refusalFrom("n2", { refusedIndex: 5 }))
        n1.assertState({ nextIndex: { n2: 5, n3: 6 } })

        n1.handle(refusalFrom("n2", { refusedIndex: 5 }), { times: 3 })
        n1.assertNoEffects()
        n1.assertState({ nextIndex: { n2: 5, n3: 6 } })

        n1.handle(refusalFrom("n2", { refusedIndex: 3 }))
        n1.assertNoEffects()
        n1.assertState({ nextIndex: { n2: 5, n3: 6 } })

        n1.handle(refusalFrom("n2", { refusedIndex: 4 }))
        n1.assertState({ nextIndex: { n2: 4, n3: 6 } })
      })
    },
  )

  test("11g.8", "chapter 2 does not see a stale refusal", { rules: [52] }, () => {
    startingAs(newLeader({ chapters: ["flow", "backtracking"], log: logOf(1, 2, 2, 3, 3) }), (n1) => {
      n1.handle(refusalFrom("n2", { refusedIndex: 4, conflict: { index: 2, term: null } }))
      n1.assertNoEffects()
      n1.assertState({ nextIndex: { n2: 6, n3: 6 } })
    })
  })

  test(
    "11g.25",
    "a follower with nothing in flight is sent a new entry immediately, and only once",
    { rules: [53, 54] },
    () => {
      startingAs(newLeader({ chapters, log: logOf(1, 2) }), (n1) => {
        n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 2 }))
        n1.ignoreResults()

        n1.handle(proposal)
        assertLastIndexSent(n1, { to: "n2", exactly: 3 })
        assertMessagesWithEntries(n1, { to: "n2", exactly: 1 })
        assertLastIndexSent(n1, { to: "n3", exactly: 3 })
        assertMessagesWithEntries(n1, { to: "n3", exactly: 1 })
      })

      startingAs(newLeader({ chapters, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(successFrom("n2", { matchIndex: 0 }))
        n1.handle(proposal)
        assertLastIndexSent(n1, { to: "n2", exactly: 1 })
        assertNoEntriesSent(n1, { to: "n3" })
      })
    },
  )

  test(
    "11g.26",
    "after a follower has acknowledged everything, it is sent the entries that have waited, in one message",
    { rules: [54] },
    () => {
      // A busy leader has appended one more entry, so entry 3 is in flight to n2.
      const start = busyLeader({ chapters, log: logOf(1, 2), voters: ["n1", "n2", "n3"], replicatingTo: ["n2", "n3"] })
      startingAs(start, (n1) => {
        n1.handle(proposal, { times: 99 })
        n1.ignoreResults()

        n1.handle(successFrom("n2", { matchIndex: 3 }))
        assertLastIndexSent(n1, { to: "n2", exactly: 102 })
        assertMessagesWithEntries(n1, { to: "n2", exactly: 1 })
      })
    },
  )

  test(
    "11g.27",
    "a heartbeat starts after the entries in flight, so a follower that has missed them refuses it",
    { rules: [50, 51, 53, 54] },
    () => {
      // A busy leader has appended one more entry, so entry 3 is in flight to n2.
      startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2"] }), (n1) => {
        n1.handle(heartbeatTimeout)
        n1.assertEveryPrevLogIndex({ to: "n2", exactly: 3 })
        n1.assertEveryPrevLogIndex({ to: "n3", exactly: 2 })

        n1.handle(successFrom("n2", { matchIndex: 2 }))
        n1.ignoreResults()

        n1.handle(heartbeatTimeout)
        n1.assertEveryPrevLogIndex({ to: "n2", exactly: 3 })

        n1.handle(refusalFrom("n2"))
        n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 2 })
        assertNoEntriesSent(n1, { to: "n2" })

        n1.handle(successFrom("n2", { matchIndex: 2 }))
        assertLastIndexSent(n1, { to: "n2", exactly: 3 })
      })
    },
  )

  test(
    "11g.28",
    "messages tell the followers what is committed, and only a leader sends entries",
    { rules: [50, 54] },
    () => {
      // A busy leader has appended one more entry, so entry 3 is in flight to n2.
      startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
        n1.handle(successFrom("n2", { matchIndex: 3 }))
        n1.assertState({ commitIndex: 3 })

        n1.handle(heartbeatTimeout)
        n1.assertSent("AppendEntries", { to: ["n2", "n3"], leaderCommit: 3 })

        n1.handle(proposal)
        n1.assertSent("AppendEntries", { to: ["n2"], leaderCommit: 3 })
      })

      startingAs(newLeader({ chapters, log: logOf(1, 2), currentTerm: 6 }), (n1) => {
        n1.handle(successFrom("n2", { matchIndex: 2 }))
        n1.ignoreResults()

        const newEntries = entries({ firstIndex: 3, terms: [7] })
        n1.handle(appendEntriesFrom("n3", { term: 7, prevLogIndex: 2, prevLogTerm: 2, entries: newEntries }))
        n1.assertNotSent("AppendEntries")
      })
    },
  )

  test("11g.29", "a follower that was cut off catches up", { rules: [50, 51, 53, 54] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { allServers, network }) => {
      network.partition("n3")
      for (let i = 0; i < 3; i++) {
        n1.handle(proposal)
        network.settle()
      }
      n1.assertState({ commitIndex: 4 })

      network.heal()
      n1.heartbeatAndSettle({ times: 3 })
      for (const server of allServers) server.assertLastIndex(4)
      for (const server of allServers) server.assertState({ commitIndex: 4 })
    })
  })

  test("11g.30", "a server that is not yet a voter also gets heartbeats", { rules: [50, 54] }, () => {
    startingAs(leaderOfCluster({ chapters: ["flow", "membership"], servers: 4, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(changeMembershipTo(["n1", "n2", "n4"]))
      n1.ignoreResults()

      n1.handle(heartbeatTimeout)
      n1.assertAppendEntriesCount({ to: "n4", atLeast: 1 })
    })
  })

  test(
    "11g.31",
    "a refusal of what has been acknowledged since leaves the follower in the replicate state",
    { rules: [52, 54] },
    () => {
      // A busy leader has appended one more entry, so entry 3 is in flight to n2.
      for (const refusedIndex of [2, 1]) {
        startingAs(busyLeader({ chapters, log: logOf(1, 2), replicatingTo: ["n2", "n3"] }), (n1) => {
          n1.handle(refusalFrom("n2", { refusedIndex }))
          n1.assertNoEffects()

          n1.handle(proposalOfLength(70_000))
          assertLastIndexSent(n1, { to: "n2", exactly: 4 })
        })
      }
    },
  )

  test(
    "11g.32",
    "only a success for the current probe puts a follower in the replicate state",
    { rules: [53, 54] },
    () => {
      // The first probe has the prevLogIndex 3.
      startingAs(newLeader({ chapters, log: logOf(1, 2, 2) }), (n1) => {
        n1.handle(proposalOfLength(70_000))
        n1.handle(successFrom("n2", { matchIndex: 2 }))
        assertNoEntriesSent(n1, { to: "n2" })

        n1.handle(successFrom("n2", { matchIndex: 3 }))
        assertLastIndexSent(n1, { to: "n2", exactly: 4 })

        n1.handle(proposalOfLength(70_000), { times: 3 })
        n1.handle(refusalFrom("n2"), { times: 3 })
        n1.assertState({ nextIndex: { n2: 5, n3: 4 } })

        n1.handle(successFrom("n2", { matchIndex: 5 }))
        n1.handle(successFrom("n2", { matchIndex: 6 }))
        n1.handle(proposalOfLength(70_000))
        assertNoEntriesSent(n1, { to: "n2" })

        n1.handle(successFrom("n2", { matchIndex: 7 }))
        n1.handle(heartbeatTimeout)
        assertNoEntriesSent(n1, { to: "n2" })

        n1.handle(successFrom("n2", { matchIndex: 7 }))
        assertLastIndexSent(n1, { to: "n2", exactly: 8 })
      })
    },
  )
})
