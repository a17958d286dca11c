/**
 * Tests elections while the membership changes (chapter 4).
 * `../support/membership/rules.ts` also checks every step.
 *
 * An assertion covers the inputs since the previous assertions.
 * `../support/driver/driver.ts` explains this, the starts and the default values.
 */
import { test, group, assertEqual } from "#suite"
import { appendEntriesFrom } from "../../support/inputs.ts"
import { appendEntries, leader } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { startingAs } from "../support/driver/driver.ts"
import { follower, followerDuringChange, leaderOfCluster } from "../support/driver/starts.ts"
import { timeoutNowFrom } from "../support/inputs.ts"

const chapters = ["membership"] as const

group("11d", "Starting an election", () => {
  test("11d.44", "a server that is not a voter never starts an election", { rules: [29] }, () => {
    startingAs(leaderOfCluster({ chapters, servers: 4, voters: ["n1", "n2", "n3"] }), (n1, { n4 }) => {
      n4.timeOut()
      n4.assertState({ role: "follower", currentTerm: 0 })
      n4.assertNotSent("RequestVote")
    })
  })

  test(
    "11d.45",
    "a server that knows that its removal is committed does not start an election",
    { rules: [29] },
    () => {
      startingAs(followerDuringChange({ chapters, servers: 3, voters: ["n1", "n2"] }), (n1, { n3, network }) => {
        n1.winElection()
        n1.heartbeatAndSettle({ times: 2 })
        n3.handle(appendEntriesFrom("n1", { prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }))
        n3.assertState({ commitIndex: 2 })

        network.loseAll()
        n3.timeOut()
        n3.assertState({ role: "follower" })
        n3.assertNotSent("RequestVote")
      })
    },
  )

  test("11d.46", "a voter being removed can start elections until the change is committed", { rules: [30] }, () => {
    // An entry makes n1 the only voter. n2 and n3 receive that entry but n1 does not, and the server that sent it is
    // gone.
    const start = followerDuringChange({ chapters, servers: 3, voters: ["n1"], oldVoters: ["n1", "n2", "n3"] })
    const cluster = start.build()
    const { base, entries } = cluster.node("n1").log
    const last = { term: 1, command: { type: "configuration", voters: ["n1"], oldVoters: [] } }
    const gone = leader("n4", { log: { base, entries: [...entries, last] } })
    for (const id of ["n2", "n3"]) cluster.handle(id, appendEntries(gone, id, 2))
    cluster.loseAll()

    cluster.timeout("n2")
    cluster.settleOrFail()
    cluster.heartbeatRounds("n2", 4)

    const { voters, oldVoters, log } = cluster.node("n1")
    const scenario = `n1 lacks the entry that makes it the only voter, so n2 does not vote for it and must start an election\n${cluster.trace()}`
    assertEqual(
      [voters, oldVoters, lastIndex(log) >= 3],
      [["n1"], [], true],
      `${scenario}\nn1's voters, and whether it has the entry`,
    )
    assertEqual(
      cluster.node("n2").role,
      "follower",
      `${scenario}\nonce the entry is committed, n2 steps down: its role`,
    )
    cluster.elect("n1")
  })

  test(
    "11d.47",
    "a server in the old list remains a voter as long as the joint configuration is in effect",
    { rules: [29] },
    () => {
      const start = followerDuringChange({
        chapters,
        servers: 6,
        voters: ["n4", "n5", "n6"],
        oldVoters: ["n1", "n2", "n3"],
      })
      startingAs(start, (n1, { n2, network }) => {
        n1.timeOut()
        network.deliverAllExcept({ type: "AppendEntries" })
        n1.assertState({ role: "leader" })

        n2.handle(appendEntriesFrom("n1", { prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }))
        n2.assertState({ commitIndex: 2 })

        network.loseAll()
        n2.timeOut()
        n2.assertState({ role: "candidate" })
      })
    },
  )

  test("11d.48", "a non-voter does not start an election even after TimeoutNow", { rules: [29] }, () => {
    const start = leaderOfCluster({ chapters: ["membership", "transfer"], servers: 4, voters: ["n1", "n2", "n3"] })
    startingAs(start, (n1, { n4 }) => {
      n4.handle(timeoutNowFrom("n1", { term: 1 }))
      n4.assertState({ role: "follower" })
      n4.assertNotSent("RequestVote")
    })

    startingAs(follower({ chapters: ["membership", "transfer"], voters: [] }), (n1) => {
      n1.handle(timeoutNowFrom("n2"))
      n1.assertState({ role: "follower" })
      n1.assertNotSent("RequestVote")
    })
  })

  test("11d.54", "a server that is joining or leaving starts an election after TimeoutNow", { rules: [29, 30] }, () => {
    const cases = [
      { voters: ["n2", "n3"], oldVoters: [] },
      { voters: ["n2", "n3"], oldVoters: ["n1", "n2"] },
      { voters: ["n1", "n2", "n3"], oldVoters: ["n2", "n3"] },
    ]
    for (const { voters, oldVoters } of cases) {
      const start = followerDuringChange({ chapters: ["membership", "transfer"], servers: 3, voters, oldVoters })
      startingAs(start, (n1) => {
        n1.handle(timeoutNowFrom("n2"))
        n1.assertState({ role: "candidate" })
      })
    }
  })
})
