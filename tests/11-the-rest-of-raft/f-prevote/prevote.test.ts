/**
 * Tests pre-vote (chapter 6): before a server starts an election, it asks whether it could win. A message's
 * `proposedTerm` is one more than its term, unless the test names it.
 *
 * An assertion covers the inputs since the previous assertions, or since `ignoreResults()`.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, forAll, group } from "#suite"
import { appendEntriesFrom, electionTimeout, requestVoteFrom } from "../../support/inputs.ts"
import { compacted, logOf } from "../../support/raft/build.ts"
import { logsOfOneCluster } from "../../support/raft/two-logs.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, followerInPreVote, followerOfSilentLeader } from "../support/driver/starts.ts"
import {
  confirmFrom,
  installSnapshotFrom,
  minimumElectionTimeout,
  preVoteFrom,
  preVoteResponseFrom,
} from "../support/inputs.ts"
import {
  assertElectionStarted,
  assertGrantsVotes,
  assertNoElectionStarted,
  assertPreVoteGranted,
  assertPreVoteRefused,
} from "../support/prevote/assertions.ts"

const chapters = ["prevote"] as const

group("11f", "Pre-vote", () => {
  test("11f.11", "at `electionTimeout`, a server sends PreVote to all other voters", { rules: [41] }, () => {
    const start = followerOfSilentLeader({ chapters, log: logOf(1, 3, 3), votedFor: "n3", servers: 5, currentTerm: 5 })
    startingAs(start, (n1) => {
      n1.handle(electionTimeout)
      n1.assertSent("PreVote", {
        to: ["n2", "n3", "n4", "n5"],
        term: 5,
        proposedTerm: 6,
        lastLogIndex: 3,
        lastLogTerm: 3,
      })
      n1.assertElectionTimerReset()
    })

    startingAs(followerOfSilentLeader({ chapters, log: compacted({ index: 3, term: 2 }), currentTerm: 5 }), (n1) => {
      n1.handle(electionTimeout)
      n1.assertSent("PreVote", { to: ["n2", "n3"], proposedTerm: 6, lastLogIndex: 3, lastLogTerm: 2 })
    })
  })

  test(
    "11f.12",
    "a server's term and vote do not change, no matter how often it sends PreVotes",
    { rules: [41] },
    () => {
      startingAs(followerOfSilentLeader({ chapters, votedFor: "n3", currentTerm: 5 }), (n1) => {
        n1.handle(electionTimeout, { times: 4 })
        n1.assertNotSent("RequestVote")
        n1.assertState({ currentTerm: 5, votedFor: "n3" })
      })
    },
  )

  test(
    "11f.13",
    "a candidate that has not been elected also sends PreVotes, for the next term",
    { rules: [41] },
    () => {
      startingAs(followerInPreVote({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
        n1.handle(electionTimeout)
        n1.assertSent("PreVote", { to: ["n2", "n3"], term: 6, proposedTerm: 7 })
        n1.assertState({ currentTerm: 6 })

        // Nobody replies, so n1 asks for the same term again.
        n1.handle(electionTimeout)
        n1.assertSent("PreVote", { to: ["n2", "n3"], term: 6, proposedTerm: 7 })
      })
    },
  )

  test("11f.14", "a server starts an election once a majority would vote for it", { rules: [41] }, () => {
    startingAs(followerInPreVote({ chapters, log: logOf(1, 3), votedFor: "n3", currentTerm: 5 }), (n1) => {
      n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
      assertElectionStarted(n1)
      n1.assertState({ currentTerm: 6, votedFor: "n1" })
      n1.assertElectionTimerReset()
      n1.assertSent("RequestVote", {
        to: ["n2", "n3"],
        term: 6,
        lastLogIndex: 2,
        lastLogTerm: 3,
        leadershipTransfer: undefined,
      })
    })

    // Neither of these ends the pre-vote.
    for (const input of [preVoteResponseFrom("n2", { voteGranted: false }), minimumElectionTimeout]) {
      startingAs(followerInPreVote({ chapters, voters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handle(input)
        n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
        assertElectionStarted(n1)
      })
    }
  })

  test(
    "11f.15",
    "two votes out of five are not a majority; duplicate replies and replies from non-voters do not count",
    { rules: [41] },
    () => {
      startingAs(followerInPreVote({ chapters, servers: 5 }), (n1) => {
        n1.handleFromEach(["n3", "n3", "n8", "n9"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
        assertNoElectionStarted(n1)

        n1.handle(preVoteResponseFrom("n4", { voteGranted: false }))
        assertNoElectionStarted(n1)

        n1.handle(preVoteResponseFrom("n5", { voteGranted: true }))
        assertElectionStarted(n1)
      })
    },
  )

  test("11f.16", "exactly half the votes is not enough; a sole voter sends no PreVotes", { rules: [41] }, () => {
    startingAs(followerInPreVote({ chapters, servers: 4 }), (n1) => {
      n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
      assertNoElectionStarted(n1)

      n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
      assertElectionStarted(n1)
    })

    // The timeout with which this start ends is all that a sole voter needs.
    startingAs(followerInPreVote({ chapters, voters: ["n1"], currentTerm: 5 }), (n1) => {
      n1.assertState({ role: "leader", currentTerm: 6 })
    })
  })

  test("11f.17", "in a joint configuration, both majorities are needed", { rules: [41] }, () => {
    const cases = [
      { ofOneList: ["n2", "n3"], ofOtherList: "n5" },
      { ofOneList: ["n4", "n5"], ofOtherList: "n2" },
    ]
    for (const { ofOneList, ofOtherList } of cases) {
      startingAs(followerInPreVote({ chapters, voters: ["n1", "n4", "n5"], oldVoters: ["n1", "n2", "n3"] }), (n1) => {
        n1.handleFromEach(ofOneList, (id) => preVoteResponseFrom(id, { voteGranted: true }))
        assertNoElectionStarted(n1)

        n1.handle(preVoteResponseFrom(ofOtherList, { voteGranted: true }))
        assertElectionStarted(n1)
      })
    }
  })

  test("11f.18", "replying to a PreVote does not change the server's state", { rules: [42] }, () => {
    startingAs(followerOfSilentLeader({ chapters, log: logOf(1, 3) }), (n1) => {
      n1.handle(preVoteFrom("n2", { lastLogIndex: 2, lastLogTerm: 3 }))
      assertPreVoteGranted(n1)

      n1.handle(preVoteFrom("n3", { lastLogIndex: 3, lastLogTerm: 3 }))
      assertPreVoteGranted(n1)

      n1.handle(preVoteFrom("n2", { lastLogIndex: 1, lastLogTerm: 1 }))
      assertPreVoteRefused(n1)

      n1.handle(preVoteFrom("n2", { lastLogIndex: 2, lastLogTerm: 3 }))
      assertPreVoteGranted(n1)
      assertGrantsVotes(n1)
    })

    // The server keeps its known leader, and its own pre-vote.
    startingAs(follower({ chapters, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.handle(appendEntriesFrom("n3"))
      n1.timeOut()
      n1.handle(preVoteFrom("n2"))
      n1.assertState({ leader: "n3" })

      n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
      assertElectionStarted(n1)
    })
  })

  test("11f.19", "the reply to a PreVote does not depend on votedFor", { rules: [42] }, () => {
    startingAs(followerOfSilentLeader({ chapters, votedFor: "n3" }), (n1) => {
      n1.handle(preVoteFrom("n2"))
      assertPreVoteGranted(n1)
    })

    startingAs(followerInPreVote({ chapters }), (n1) => {
      n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
      n1.ignoreResults()

      n1.handle(preVoteFrom("n2"))
      assertPreVoteGranted(n1)
    })
  })

  test("11f.20", "a PreVote is granted only for a newer term, and only for an up-to-date log", { rules: [42] }, () => {
    const start = followerOfSilentLeader({ chapters, log: logOf(1, 3, 3), currentTerm: 5 })

    const refused = [
      { proposedTerm: 5, lastLogIndex: 3, lastLogTerm: 3 },
      { lastLogIndex: 2, lastLogTerm: 3 },
      { lastLogIndex: 5, lastLogTerm: 2 },
    ]
    for (const fields of refused) {
      startingAs(start, (n1) => {
        n1.handle(preVoteFrom("n2", fields))
        assertPreVoteRefused(n1)
      })
    }

    const granted = [
      { lastLogIndex: 3, lastLogTerm: 3 },
      { lastLogIndex: 1, lastLogTerm: 4 },
      { lastLogIndex: 7, lastLogTerm: 3 },
    ]
    for (const fields of granted) {
      startingAs(start, (n1) => {
        n1.handle(preVoteFrom("n2", fields))
        assertPreVoteGranted(n1)
      })
    }
  })

  test("11f.21", "for any two logs, the reply to a PreVote follows section 5.4.1", { rules: [42] }, () => {
    const runs = 60
    forAll(
      logsOfOneCluster,
      ([voterLog, candidateLog]) => {
        const voterTerm = voterLog.at(-1) ?? 0
        const candidateTerm = candidateLog.at(-1) ?? 0
        const isUpToDate =
          candidateTerm > voterTerm || (candidateTerm === voterTerm && candidateLog.length >= voterLog.length)

        const log = logOf(...voterLog)
        startingAs(followerOfSilentLeader({ chapters, currentTerm: 99, log, voters: ["n1", "n2", "n3"] }), (n1) => {
          n1.handle(preVoteFrom("n2", { lastLogIndex: candidateLog.length, lastLogTerm: candidateTerm }))
          if (isUpToDate) assertPreVoteGranted(n1)
          else assertPreVoteRefused(n1)
        })
      },
      {
        scenario: ([voterLog, candidateLog]) =>
          `a server with log terms ${String(voterLog)} receives a PreVote from one with ${String(candidateLog)}`,
        runs,
      },
    )
  })

  test(
    "11f.22",
    "a server that sends a PreVote with a stale term learns of the newer one and adopts it",
    { rules: [42] },
    () => {
      startingAs(followerOfSilentLeader({ chapters, currentTerm: 5 }), (n1) => {
        n1.handle(preVoteFrom("n2", { term: 3 }))
        assertPreVoteRefused(n1)

        n1.handle(preVoteFrom("n2", { term: 4, lastLogIndex: 2, lastLogTerm: 4 }))
        assertPreVoteRefused(n1)
      })

      startingAs(followerInPreVote({ chapters, currentTerm: 4 }), (n1) => {
        n1.handle(preVoteResponseFrom("n2", { term: 8, voteGranted: false, proposedTerm: 5 }))
        n1.assertState({ currentTerm: 8 })
      })
    },
  )

  test("11f.23", "replies to an older pre-vote do not count", { rules: [43] }, () => {
    startingAs(followerInPreVote({ chapters, servers: 5, currentTerm: 5 }), (n1) => {
      n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
      n1.handle(requestVoteFrom("n3", { term: 8 }))
      n1.handleFromEach(["n4", "n5"], (id) => preVoteResponseFrom(id, { voteGranted: true, proposedTerm: 6 }))
      assertNoElectionStarted(n1)

      // The new pre-vote is for term 9, so only the last of these replies counts.
      n1.handle(electionTimeout)
      n1.handleFromEach(["n2", "n3", "n4", "n5"], (id) =>
        preVoteResponseFrom(id, { voteGranted: true, proposedTerm: 6 }),
      )
      n1.handle(preVoteResponseFrom("n4", { voteGranted: true }))
      assertNoElectionStarted(n1)

      n1.handle(preVoteResponseFrom("n5", { voteGranted: true }))
      assertElectionStarted(n1)
    })
  })

  test(
    "11f.24",
    "hearing from a leader ends the pre-vote, even if the leader is silent afterwards",
    { rules: [43] },
    () => {
      const messages = [
        appendEntriesFrom("n2"),
        confirmFrom("n2"),
        installSnapshotFrom("n2", { lastIncludedIndex: 3, lastIncludedTerm: 1 }),
      ]
      for (const message of messages) {
        startingAs(followerInPreVote({ chapters }), (n1) => {
          n1.handle(message)
          n1.ignoreResults()

          n1.handle(preVoteResponseFrom("n3", { voteGranted: true }))
          assertNoElectionStarted(n1)

          n1.handle(minimumElectionTimeout)
          n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
          assertNoElectionStarted(n1)
        })
      }
    },
  )

  test(
    "11f.25",
    "pre-vote replies change nothing if no pre-vote is in progress or the election has already started",
    { rules: [43] },
    () => {
      startingAs(followerOfSilentLeader({ chapters }), (n1) => {
        n1.handleFromEach(["n2", "n3"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
        assertNoElectionStarted(n1)
      })

      startingAs(followerInPreVote({ chapters, servers: 5, currentTerm: 5 }), (n1) => {
        n1.handleFromEach(["n2", "n3"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
        assertElectionStarted(n1)

        n1.handleFromEach(["n4", "n5"], (id) => preVoteResponseFrom(id, { term: 5, voteGranted: true }))
        n1.handleFromEach(["n4", "n5"], (id) => preVoteResponseFrom(id, { voteGranted: true, proposedTerm: 6 }))
        n1.assertState({ currentTerm: 6 })

        n1.handleFromEach(["n2", "n3", "n4"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
        n1.assertState({ currentTerm: 6 })
      })
    },
  )

  test(
    "11f.26",
    "a server that sends PreVotes still remembers the current term's leader and redirects clients to it",
    { rules: [41] },
    () => {
      startingAs(followerOfSilentLeader({ chapters }), (n1) => {
        n1.handle(appendEntriesFrom("n2"))
        n1.timeOut()
        n1.assertState({ leader: "n2" })

        n1.timeOut({ times: 2 })
        n1.assertState({ leader: "n2" })
      })
    },
  )
})
