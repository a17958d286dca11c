/**
 * Tests elections while the membership changes (chapter 4). `../support/membership/rules.ts` also checks
 * every step.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertEqual } from "#suite"
import { appendEntries, leader } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterFromText } from "../support/clusters/initial-states.ts"

group("11d", "Starting an election", () => {
  rowsWith(["membership"])(`
    11d.44 [rule 29] a server that is not a voter never starts an election
      leads 4, voters n1 n2 n3 | n4 timeout | n4 follower, n4 currentTerm 0, no RequestVote
    11d.45 [rule 29] a server that knows that its removal is committed does not start an election
      configured 3, voters n1 n2
        | elect then 2x heartbeat then n3 AppendEntries, from n1, prevLog 2/1, leaderCommit 2 | n3 commitIndex 2
        | lose then n3 timeout | n3 follower, no RequestVote
  `)

  test("11d.46", "a voter being removed can start elections until the change is committed", { rules: [30] }, () => {
    // An entry makes n1 the only voter. n2 and n3 receive that entry but n1 does not, and the server that sent it is
    // gone.
    const cluster = clusterFromText(["membership"], "configured 3, voters n1, oldVoters n1 n2 n3")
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

  rowsWith(["membership"])(`
    11d.47 [rule 29] a server in the old list remains a voter as long as the joint configuration is in effect
      configured 6, voters n4 n5 n6, oldVoters n1 n2 n3
        | timeout then deliverExcept AppendEntries               | leader
        | n2 AppendEntries, from n1, prevLog 2/1, leaderCommit 2 | n2 commitIndex 2
        | lose then n2 timeout                                   | n2 candidate
  `)

  rowsWith(["membership", "transfer"])(`
    11d.48 [rule 29] a non-voter does not start an election even after TimeoutNow
      leads 4, voters n1 n2 n3 | n4 TimeoutNow, from n1, term 1 | n4 follower, no RequestVote
      voters none | TimeoutNow                     | follower, no RequestVote
    11d.54 [rules 29, 30] a server that is joining or leaving starts an election after TimeoutNow
      configured 3, voters n2 n3 or configured 3, voters n2 n3, oldVoters n1 n2 or configured 3, oldVoters n2 n3
        | TimeoutNow | candidate
  `)
})
