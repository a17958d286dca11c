/** Tests corner cases of flow control, each with no more than the lesson step of its rule. */
import { test, group, assertEqual } from "#suite"
import {
  appendEntriesFrom,
  electionTimeout,
  heartbeatTimeout,
  refusalFrom,
  successFrom,
  voteFrom,
} from "../../support/inputs.ts"
import { compacted, entries, logOf } from "../../support/raft/build.ts"
import { savedStateWith } from "../support/clusters/initial-states.ts"
import { startingAs } from "../support/driver/driver.ts"
import { leaderOfCluster, newLeader } from "../support/driver/starts.ts"
import { assertCharactersSent, assertLastIndexSent } from "../support/flow/assertions.ts"
import { proposalOfLength } from "../support/flow/sizes.ts"
import { changeMembershipTo, proposal, transferLeadershipTo } from "../support/inputs.ts"
import { deliverUntil } from "../support/membership/configuration-entries.ts"
import { project, stepWith } from "../support/project.ts"

const chapters = ["flow"] as const

group("11g", "Corner cases of flow control", () => {
  test(
    "11g.54",
    "a server that is being added gets heartbeats, until it needs compacted entries",
    { rules: [50] },
    () => {
      // A sole voter commits without any replies, which are a later lesson step.
      startingAs(newLeader({ chapters: ["flow", "membership", "snapshots"], voters: ["n1"] }), (n1) => {
        n1.handle(changeMembershipTo(["n1", "n2"]))
        n1.ignoreResults()

        n1.handle(heartbeatTimeout)
        n1.assertAppendEntriesCount({ to: "n2", atLeast: 1 })

        n1.handle(proposal)
        n1.compact()
        n1.ignoreResults()

        n1.handle(heartbeatTimeout)
        n1.assertAppendEntriesCount({ to: "n2", exactly: 0 })
      })
    },
  )

  test("11g.55", "a refusal counts, whatever its `conflict` says", { rules: [51] }, () => {
    startingAs(newLeader({ chapters, log: logOf(1, 2, 2) }), (n1) => {
      n1.handle(refusalFrom("n2", { conflict: { index: 1, term: null } }))
      n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 2, entries: [] })
    })
  })

  test(
    "11g.56",
    "an accepted probe starts the replicate state, and any refusal above `matchIndex` ends it",
    { rules: [51, 52, 53] },
    () => {
      const bases = [
        { index: 0, term: 0 },
        { index: 5, term: 1 },
      ]
      for (const base of bases) {
        startingAs(newLeader({ chapters, log: compacted(base, 2, 2, 2) }), (n1) => {
          const matchIndex = base.index
          n1.handle(refusalFrom("n2"), { times: 3 })
          n1.handle(successFrom("n2", { matchIndex }))
          n1.ignoreResults()

          n1.handle(refusalFrom("n2", { refusedIndex: matchIndex }))
          n1.assertNoEffects()

          // The refusal of an earlier probe shows the state without any entries: it counts only in the replicate state.
          n1.handle(refusalFrom("n2", { refusedIndex: matchIndex + 1 }))
          n1.assertSent("AppendEntries", { to: ["n2"], entries: [] })

          n1.handle(refusalFrom("n2", { refusedIndex: matchIndex + 1 }))
          n1.assertNoEffects()
        })
      }
    },
  )

  test(
    "11g.57",
    "a success for another message than the current probe leaves a follower in the probe state",
    { rules: [52, 53] },
    () => {
      // After three refusals, the current probe has the prevLogIndex 2.
      for (const matchIndex of [1, 3]) {
        startingAs(newLeader({ chapters, log: logOf(1, 2, 2, 2, 2) }), (n1) => {
          n1.handle(refusalFrom("n2"), { times: 3 })
          n1.handle(successFrom("n2", { matchIndex }))
          n1.ignoreResults()

          // In the replicate state, this refusal would not be stale.
          n1.handle(refusalFrom("n2", { refusedIndex: 5 }))
          n1.assertNoEffects()
        })
      }
    },
  )

  test("11g.58", "the entries right after the log's base are sent like any others", { rules: [54] }, () => {
    startingAs(newLeader({ chapters, log: compacted({ index: 5, term: 2 }) }), (n1) => {
      n1.handle(successFrom("n2", { matchIndex: 5 }))
      n1.handle(proposalOfLength(70_000), { times: 3 })
      assertLastIndexSent(n1, { to: "n2", exactly: 8 })
    })
  })

  test(
    "11g.59",
    "full batches are sent immediately, even if the follower or the leader is not a voter",
    { rules: [54] },
    () => {
      const start = leaderOfCluster({ chapters: ["flow", "membership"], servers: 5, voters: ["n1", "n2", "n3"] })

      startingAs(start, (n1, { network }) => {
        network.partition("n5")
        n1.handle(changeMembershipTo(["n1", "n4", "n5"]))
        n1.heartbeatAndSettle({ times: 6 })
        n1.handle(proposalOfLength(70_000), { times: 3 })
        assertLastIndexSent(n1, { to: "n4", exactly: 5 })
      })

      startingAs(start, (n1) => {
        n1.handle(changeMembershipTo(["n2", "n3"]))
        deliverUntil(n1, { configurationsInLog: 2 })
        n1.handle(proposalOfLength(70_000), { times: 3 })
        assertLastIndexSent(n1, { to: "n2", exactly: 7 })
      })
    },
  )

  test("11g.60", "full batches are sent immediately during a leadership transfer", { rules: [54] }, () => {
    startingAs(newLeader({ chapters: ["flow", "transfer"], voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(proposalOfLength(70_000), { times: 3 })
      n1.handle(transferLeadershipTo("n2"))
      n1.handle(successFrom("n2", { matchIndex: 0 }))
      assertLastIndexSent(n1, { to: "n2", exactly: 3 })
    })
  })

  test("11g.61", "a refusal counts even if its index needs more than 32 bits", { rules: [51, 52] }, () => {
    // A simulated cluster keeps a record of every entry, so it cannot have such a long log.
    const refusedIndex = 2 ** 32
    const step = stepWith(chapters)
    const started = project.startNode("n1", savedStateWith({ log: compacted({ index: refusedIndex - 1, term: 2 }, 2) }))
    const candidate = step(started, electionTimeout).state
    const leader = step(candidate, voteFrom("n2", { voteGranted: true }).addressedTo({ node: candidate })).state

    const { state } = step(leader, refusalFrom("n2", { refusedIndex }).addressedTo({ node: leader }))
    const scenario = `n2 refuses a new leader's probe with the prevLogIndex ${refusedIndex}: its nextIndex`
    assertEqual(state.nextIndex.n2, refusedIndex, scenario)
  })

  test(
    "11g.62",
    "a refusal is not stale because of what a follower said in an earlier term",
    { rules: [51, 52] },
    () => {
      startingAs(newLeader({ chapters, servers: 5, log: logOf(1, 2, 2) }), (n1) => {
        n1.handle(refusalFrom("n2", { refusedIndex: 3 }))
        n1.handle(successFrom("n2", { matchIndex: 2 }))
        n1.handle(successFrom("n2", { matchIndex: 3 }))

        // As in Figure 8, another leader replaces the entries that n2 has acknowledged.
        const newEntries = entries({ firstIndex: 2, terms: [3, 7] })
        n1.handle(appendEntriesFrom("n4", { term: 7, prevLogIndex: 1, prevLogTerm: 1, entries: newEntries }))
        n1.winAllVotes()
        n1.ignoreResults()

        n1.handle(refusalFrom("n2", { refusedIndex: 3 }))
        n1.assertSent("AppendEntries", { to: ["n2"], prevLogIndex: 2, entries: [] })
      })
    },
  )

  test("11g.63", "what was in flight in an earlier term does not count towards the limit", { rules: [54, 55] }, () => {
    startingAs(newLeader({ chapters }), (n1) => {
      n1.handle(successFrom("n2", { matchIndex: 0 }))
      n1.handle(proposalOfLength(100_000), { times: 12 })
      n1.handle(appendEntriesFrom("n3", { term: 7, entries: entries({ firstIndex: 1, terms: [7] }) }))
      n1.winAllVotes()
      n1.handle(successFrom("n2", { matchIndex: 1 }))
      n1.ignoreResults()

      // The bounds are those of 11g.33.
      n1.handle(proposalOfLength(100_000), { times: 14 })
      assertCharactersSent(n1, { to: "n2", atLeast: 883_040 })
      assertCharactersSent(n1, { to: "n2", atMost: 1_214_112 })
    })
  })
})
