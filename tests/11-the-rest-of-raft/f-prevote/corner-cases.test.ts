/** Tests corner cases of pre-vote and check-quorum, each with no more than the lesson step of its rule. */
import { test, group } from "#suite"
import { appendEntriesFrom, electionTimeout, heartbeatTimeout, successFrom, voteFrom } from "../../support/inputs.ts"
import { logOf } from "../../support/raft/build.ts"
import { startingAs } from "../support/driver/driver.ts"
import {
  follower,
  followerDuringChange,
  followerInPreVote,
  followerOfSilentLeader,
  leaderOfCluster,
} from "../support/driver/starts.ts"
import {
  changeMembershipTo,
  installSnapshotFrom,
  minimumElectionTimeout,
  preVoteFrom,
  preVoteResponseFrom,
  transferLeadershipTo,
} from "../support/inputs.ts"
import {
  assertElectionStarted,
  assertIgnoresCandidates,
  assertNoElectionStarted,
  assertPreVoteGranted,
  assertPreVoteRefused,
  assertSteppedDownInSameTerm,
  assertStillLeads,
} from "../support/prevote/assertions.ts"

const chapters = ["prevote"] as const

/** One of these names is a part of another. */
const similarNames = ["n1", "n2", "n3", "n4", "n22"]

group("11f", "Corner cases of pre-vote and check-quorum", () => {
  test("11f.72", "a server still ignores candidates after a reply has told it of a newer term", { rules: [40] }, () => {
    startingAs(followerOfSilentLeader({ chapters }), (n1) => {
      // n1 hears from its leader for the second time, after a silence.
      n1.handle(appendEntriesFrom("n2"))
      n1.handle(minimumElectionTimeout)
      n1.handle(appendEntriesFrom("n2"))
      n1.learnOfNewerTerm()
      assertIgnoresCandidates(n1)
    })
  })

  test(
    "11f.73",
    "a server that has a part of a snapshot answers and sends PreVotes as usual",
    { rules: [41, 42] },
    () => {
      startingAs(follower({ chapters: ["prevote", "snapshots"] }), (n1) => {
        n1.handle(installSnapshotFrom("n2", { lastIncludedIndex: 7, lastIncludedTerm: 4, end: 100 }))
        n1.handle(minimumElectionTimeout)
        n1.ignoreResults()

        n1.handle(preVoteFrom("n3"))
        assertPreVoteGranted(n1)

        n1.handle(electionTimeout)
        n1.assertSent("PreVote", { to: ["n2", "n3"] })
      })
    },
  )

  test("11f.74", "a server whose removal is not committed sends PreVotes", { rules: [41] }, () => {
    startingAs(
      followerDuringChange({ chapters: ["prevote", "membership"], servers: 3, voters: ["n2", "n3"] }),
      (n1) => {
        n1.timeOut()
        n1.assertSent("PreVote", { to: ["n2", "n3"] })
      },
    )
  })

  test("11f.75", "a pre-vote from n22 does not count for n2", { rules: [41] }, () => {
    startingAs(followerInPreVote({ chapters, voters: similarNames }), (n1) => {
      n1.handle(preVoteResponseFrom("n22", { voteGranted: true }))
      assertNoElectionStarted(n1)

      n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))
      assertElectionStarted(n1)
    })
  })

  test("11f.76", "a log that ends in an older term is not up to date, however long it is", { rules: [42] }, () => {
    startingAs(followerOfSilentLeader({ chapters, log: logOf(1, 3) }), (n1) => {
      n1.handle(preVoteFrom("n2", { lastLogIndex: 2 ** 40, lastLogTerm: 2 }))
      assertPreVoteRefused(n1)
    })
  })

  test(
    "11f.77",
    "an old pre-vote starts no election after the server has led and left the cluster",
    { rules: [43] },
    () => {
      startingAs(followerInPreVote({ chapters: ["prevote", "membership"], servers: 5 }), (n1) => {
        n1.handleFromEach(["n2", "n3"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
        n1.timeOut()
        n1.handle(preVoteResponseFrom("n2", { voteGranted: true }))

        // Late votes make n1 the leader. If it became a follower to ask again, they don't, and the rest has no effect.
        n1.handleFromEach(["n2", "n3"], (id) => voteFrom(id, { voteGranted: true }))
        const acknowledgeLog = () => n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: "last" }))
        acknowledgeLog()

        // After this change, the old reply of n2 is a majority.
        n1.handle(changeMembershipTo(["n2"]))
        acknowledgeLog()
        acknowledgeLog()
        n1.handle(heartbeatTimeout)
        n1.assertState({ role: "follower", currentTerm: 6 })
      })
    },
  )

  test(
    "11f.78",
    "replies that other chapters remember do not count after the next `electionTimeout`",
    { rules: [44] },
    () => {
      startingAs(leaderOfCluster({ chapters: ["prevote", "reads", "flow"], servers: 3 }), (n1) => {
        n1.read()
        n1.heartbeatAndSettle()
        n1.timeOut()
        assertStillLeads(n1)

        n1.timeOut()
        assertSteppedDownInSameTerm(n1)
      })
    },
  )

  test("11f.79", "a reply from n22 does not count for n2", { rules: [44] }, () => {
    startingAs(followerInPreVote({ chapters, voters: similarNames, currentTerm: 0 }), (n1) => {
      n1.handleFromEach(["n2", "n3"], (id) => preVoteResponseFrom(id, { voteGranted: true }))
      n1.handleFromEach(["n2", "n3"], (id) => voteFrom(id, { voteGranted: true }))
      n1.handleFromEach(["n2", "n3"], (id) => successFrom(id, { matchIndex: 0 }))
      n1.timeOut()
      assertStillLeads(n1)

      n1.handle(successFrom("n22", { matchIndex: 0 }))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })
  })

  test("11f.80", "a leader without a majority steps down during a transfer too", { rules: [44, 49] }, () => {
    startingAs(leaderOfCluster({ chapters: ["prevote", "transfer"], servers: 3, voters: ["n1", "n2", "n3"] }), (n1) => {
      n1.timeOut()
      n1.handle(transferLeadershipTo("n2"))
      n1.timeOut()
      assertSteppedDownInSameTerm(n1)
    })
  })
})
