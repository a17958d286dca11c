/**
 * Tests joint consensus, which needs two majorities (chapter 4).
 * `../support/membership/rules.ts` also checks every step.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { group, forSeeds, test } from "#suite"
import { heartbeatTimeout, successFrom, voteFrom } from "../../support/inputs.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, followerDuringChange, leaderOfCluster } from "../support/driver/starts.ts"
import { changeMembershipTo, proposal } from "../support/inputs.ts"
import { deliverUntil } from "../support/membership/configuration-entries.ts"

const chapters = ["membership"] as const

/** Six followers, whose logs end with this joint configuration. None knows whether it is committed. */
const changeFromN123ToN456 = followerDuringChange({
  chapters,
  servers: 6,
  voters: ["n4", "n5", "n6"],
  oldVoters: ["n1", "n2", "n3"],
})

group("11d", "Two majorities", () => {
  test(
    "11d.4",
    "in a joint configuration, winning only one of the two majorities is not enough",
    { rules: [22] },
    () => {
      const tooFewVotes = [
        ["n2", "n3"],
        ["n2", "n3", "n4"],
        ["n4", "n5", "n6"],
      ]
      for (const senders of tooFewVotes) {
        startingAs(changeFromN123ToN456, (n1) => {
          n1.timeOut()
          n1.handleFromEach(senders, (id) => voteFrom(id, { voteGranted: true }))
          n1.assertState({ role: "candidate" })
        })
      }

      startingAs(changeFromN123ToN456, (n1) => {
        n1.timeOut()
        n1.handleFromEach(["n2", "n4", "n5"], (id) => voteFrom(id, { voteGranted: true }))
        n1.assertState({ role: "leader" })
      })
    },
  )

  test("11d.5", "in a joint configuration, one majority is not enough to commit an entry", { rules: [22, 23] }, () => {
    const unreachableServers = [
      ["n4", "n5", "n6"],
      ["n2", "n3"],
    ]
    for (const to of unreachableServers) {
      startingAs(changeFromN123ToN456, (n1, { network }) => {
        n1.timeOut()
        network.deliverAllExcept({ type: "AppendEntries" })
        n1.assertState({ role: "leader" })

        for (let i = 0; i < 4; i++) {
          network.deliverAllExcept({ to })
          n1.handle(heartbeatTimeout)
        }
        n1.assertState({ commitIndex: 0 })
      })
    }

    // With a majority of each list, the joint configuration is committed, so n1 appends the final one.
    startingAs(changeFromN123ToN456, (n1, { network }) => {
      n1.timeOut()
      network.deliverAllExcept({ type: "AppendEntries" })
      n1.assertState({ role: "leader" })

      for (let i = 0; i < 4; i++) {
        network.deliverAllExcept({ to: ["n3", "n6"] })
        n1.handle(heartbeatTimeout)
      }
      n1.assertState({ voters: ["n4", "n5", "n6"], oldVoters: [] })
    })
  })

  test("11d.6", "a new leader finishes a change it finds in its log", { rules: [23] }, () => {
    startingAs(changeFromN123ToN456, (n1, { n2, n4, n5, n6, network }) => {
      n2.timeOut()
      network.settle()
      n2.heartbeatAndSettle({ times: 6 })
      for (const server of [n4, n5, n6]) server.assertState({ voters: ["n4", "n5", "n6"], oldVoters: [] })
    })
  })

  test(
    "11d.7",
    "a new leader does not finish a change before the joint configuration is committed",
    { rules: [23] },
    () => {
      startingAs(changeFromN123ToN456, (n1, { network }) => {
        n1.timeOut()
        network.deliverAllExcept({ type: "AppendEntries" })
        n1.handle(heartbeatTimeout)
        network.deliverAllExcept({ to: ["n4", "n5", "n6"] })
        n1.assertState({ role: "leader", oldVoters: ["n1", "n2", "n3"] })
      })
    },
  )

  test(
    "11d.8",
    "a leader being removed keeps leading until its removal is committed, then steps down",
    { rules: [24] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1, { n2, n3, network }) => {
        n1.handle(changeMembershipTo(["n2", "n3"]))
        deliverUntil(n1, { configurationsInLog: 2 })
        network.loseAll()
        n1.assertLastIndex(4)

        // Entry 4 is the final configuration, which cannot be committed without n3.
        for (let i = 0; i < 5; i++) {
          n1.handle(heartbeatTimeout)
          network.deliverAllExcept({ to: ["n3"] })
          network.loseAll()
        }
        n1.assertState({ role: "leader", commitIndex: 3 })

        n1.heartbeatAndSettle({ times: 4 })
        n1.assertState({ role: "follower", commitIndex: 4, currentTerm: 1 })
        n1.assertRedirectsProposals()

        n2.winElection()
        n2.handle(proposal)
        n2.heartbeatAndSettle({ times: 3 })
        n3.assertState({ commitIndex: 6 })
      })
    },
  )

  test("11d.9", "a vote from a non-voting server does not count", { rules: [22] }, () => {
    startingAs(follower({ chapters }), (n1) => {
      n1.timeOut()
      n1.handleFromEach(["n4", "n5"], (id) => voteFrom(id, { voteGranted: true }))
      n1.assertState({ role: "candidate" })

      n1.handle(voteFrom("n2", { voteGranted: true }))
      n1.assertState({ role: "leader" })
      n1.assertSent("AppendEntries", { to: ["n2", "n3"] })
    })
  })

  test(
    "11d.25",
    "the joint configuration itself needs both majorities, even when a single-server cluster grows",
    { rules: [20, 22, 28] },
    () => {
      startingAs(leaderOfCluster({ chapters, servers: 3, voters: ["n1"] }), (n1, { n3, network }) => {
        n1.handle(changeMembershipTo(["n1", "n2", "n3"]))
        deliverUntil(n1, { configurationsInLog: 1 })
        n1.assertState({ oldVoters: ["n1"], commitIndex: 2 })

        network.settle()
        n1.heartbeatAndSettle({ times: 4 })
        n3.assertState({ voters: ["n1", "n2", "n3"], oldVoters: [] })
      })
    },
  )

  test(
    "11d.56",
    "random schedules with membership changes",
    { rules: [20, 21, 22, 23, 24, 25, 26, 28, 29, 30], timeFactor: 5 },
    () => {
      forSeeds({ first: 1, count: 60 }, (seed) => {
        runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["membership"] })
      })
      forSeeds({ first: 61, count: 9 }, (seed) => {
        runFullSchedule({ seed, voters: 1, spare: 2, steps: 200, chapters: ["membership"] })
      })
    },
  )

  test("11d.61", "a change goes on while the leader accepts commands", { rules: [23, 24, 25] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 3 }), (n1) => {
      n1.handle(changeMembershipTo(["n2"]))
      n1.assertAcceptsProposals()

      // Entry 3 is the joint configuration. The command after it is not committed yet.
      n1.handle(successFrom("n2", { matchIndex: 3 }))
      n1.assertState({ voters: ["n2"], oldVoters: [] })
      n1.assertPeers(["n2"])
      n1.assertAcceptsProposals()
    })
  })
})
