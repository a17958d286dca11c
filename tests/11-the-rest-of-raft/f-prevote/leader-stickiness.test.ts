/**
 * Tests leader stickiness (chapter 6): a server that has recently heard from a leader ignores candidates.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, test } from "#suite"
import { appendEntriesFrom, requestVoteFrom } from "../../support/inputs.ts"
import { compacted, entries, logOf } from "../../support/raft/build.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, followerInPreVote, followerOfSilentLeader, leaderOfCluster } from "../support/driver/starts.ts"
import {
  confirmFrom,
  installSnapshotFrom,
  minimumElectionTimeout,
  preVoteFrom,
  preVoteResponseFrom,
} from "../support/inputs.ts"
import { assertGrantsVotes, assertIgnoresCandidates, assertPreVoteGranted } from "../support/prevote/assertions.ts"

const chapters = ["prevote"] as const

group("11f", "Leader stickiness", () => {
  test(
    "11f.1",
    "a server that has recently heard from a leader ignores RequestVote and PreVote from any term",
    { rules: [39] },
    () => {
      startingAs(followerOfSilentLeader({ chapters, log: logOf(1, 3), currentTerm: 5 }), (n1) => {
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 2, prevLogTerm: 3 }))
        assertIgnoresCandidates(n1)

        n1.handle(requestVoteFrom("n2", { term: 90_000, lastLogIndex: 9, lastLogTerm: 9 }))
        n1.handle(preVoteFrom("n2", { term: 90_000, lastLogIndex: 9, lastLogTerm: 9 }))
        n1.handle(requestVoteFrom("n3", { term: 4 }))
        n1.handle(preVoteFrom("n3", { term: 4 }))
        n1.assertNoEffects()
        n1.assertState({ currentTerm: 5 })
      })
    },
  )

  test("11f.2", "a leader also ignores RequestVote and PreVote", { rules: [39] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      assertIgnoresCandidates(n1)

      n1.handle(minimumElectionTimeout)
      assertIgnoresCandidates(n1)
    })
  })

  test("11f.3", "a follower does not ignore a RequestVote with `leadershipTransfer`", { rules: [39] }, () => {
    startingAs(followerOfSilentLeader({ chapters, currentTerm: 5 }), (n1) => {
      n1.handle(appendEntriesFrom("n2"))
      n1.handle(requestVoteFrom("n3", { term: 6, leadershipTransfer: true }))
      n1.assertSent("RequestVoteResponse", { to: ["n3"], term: 6, voteGranted: true })
    })
  })

  test(
    "11f.4",
    "a leader steps down and adopts the term of a RequestVote with `leadershipTransfer`",
    { rules: [39] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
        n1.handle(requestVoteFrom("n2", { term: 2, lastLogIndex: 9, lastLogTerm: 1, leadershipTransfer: true }))
        n1.assertState({ role: "follower", currentTerm: 2, votedFor: "n2" })
      })
    },
  )

  test(
    "11f.5",
    "a server that has just started ignores candidates until `minimumElectionTimeout`",
    { rules: [40] },
    () => {
      startingAs(follower({ chapters }), (n1) => {
        assertIgnoresCandidates(n1)

        n1.handle(minimumElectionTimeout)
        assertGrantsVotes(n1)
      })
    },
  )

  test("11f.6", "a server that restarts after a crash also ignores candidates", { rules: [40] }, () => {
    const start = leaderOfCluster({ chapters, servers: 3 })

    startingAs(start, (n1) => {
      n1.handle(minimumElectionTimeout)
      n1.restart()
      n1.ignoreResults()

      n1.handle(requestVoteFrom("n3", { term: 2, lastLogIndex: 9, lastLogTerm: 1 }))
      n1.assertNoEffects()
      n1.assertUnchanged()
    })

    startingAs(start, (n1, { n2 }) => {
      n2.handle(minimumElectionTimeout)
      n2.restart()
      n2.handle(requestVoteFrom("n3", { term: 2, lastLogIndex: 9, lastLogTerm: 1 }))
      n2.assertNoEffects()
      n2.assertState({ currentTerm: 1 })
    })
  })

  test(
    "11f.7",
    "AppendEntries, InstallSnapshot and Confirm all count as hearing from a leader",
    { rules: [40] },
    () => {
      const messages = [
        appendEntriesFrom("n2"),
        confirmFrom("n2"),
        installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 1 }),
      ]
      for (const message of messages) {
        startingAs(followerOfSilentLeader({ chapters }), (n1) => {
          n1.handle(message)
          assertIgnoresCandidates(n1)
        })
      }

      const upTo7 = { lastIncludedIndex: 7, lastIncludedTerm: 4 }
      const unusualMessages = [
        installSnapshotFrom("n2", { ...upTo7, offset: 0, end: 100 }),
        installSnapshotFrom("n2", { ...upTo7, offset: 100, end: 200 }),
        installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 1 }),
        appendEntriesFrom("n9"),
      ]
      for (const message of unusualMessages) {
        const start = followerOfSilentLeader({
          chapters,
          log: compacted({ index: 5, term: 2 }),
          voters: ["n1", "n2", "n3"],
        })
        startingAs(start, (n1) => {
          n1.handle(message)
          assertIgnoresCandidates(n1)
        })
      }
    },
  )

  test(
    "11f.8",
    "messages from a newer term and refused AppendEntries also count as hearing from a leader",
    { rules: [40] },
    () => {
      const messages = [
        appendEntriesFrom("n2", { term: 7 }),
        confirmFrom("n2", { term: 7 }),
        installSnapshotFrom("n2", { term: 7, lastIncludedIndex: 3, lastIncludedTerm: 1 }),
      ]
      for (const message of messages) {
        startingAs(followerOfSilentLeader({ chapters, currentTerm: 5 }), (n1) => {
          n1.handle(message)
          n1.assertState({ currentTerm: 7 })
          assertIgnoresCandidates(n1)
        })
      }

      startingAs(followerOfSilentLeader({ chapters }), (n1) => {
        const newEntries = entries({ firstIndex: 3, terms: [5] })
        n1.handle(appendEntriesFrom("n2", { prevLogIndex: 2, prevLogTerm: 5, entries: newEntries }))
        assertIgnoresCandidates(n1)
      })

      startingAs(followerInPreVote({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
        n1.handle(appendEntriesFrom("n2"))
        n1.assertState({ currentTerm: 6 })
        assertIgnoresCandidates(n1)
      })
    },
  )

  test("11f.9", "messages with a stale term do not count as hearing from a leader", { rules: [40] }, () => {
    const messages = [
      appendEntriesFrom("n2", { term: 4 }),
      confirmFrom("n2", { term: 4 }),
      installSnapshotFrom("n2", { term: 4, lastIncludedIndex: 3, lastIncludedTerm: 1 }),
    ]
    for (const message of messages) {
      startingAs(followerOfSilentLeader({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(message)
        assertGrantsVotes(n1)
      })
    }
  })

  test("11f.10", "a server responds to candidates again after `minimumElectionTimeout`", { rules: [40, 42] }, () => {
    const start = followerOfSilentLeader({ chapters })

    const messages = [
      appendEntriesFrom("n2"),
      confirmFrom("n2"),
      installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 1 }),
    ]
    for (const message of messages) {
      startingAs(start, (n1) => {
        n1.handle(message)
        n1.ignoreResults()

        n1.handle(minimumElectionTimeout)
        assertGrantsVotes(n1)
      })
    }

    for (const message of messages) {
      startingAs(start, (n1) => {
        n1.handle(message)
        n1.handle(minimumElectionTimeout)
        n1.ignoreResults()

        n1.handle(preVoteFrom("n3"))
        assertPreVoteGranted(n1)
      })
    }
  })
})
