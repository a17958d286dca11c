// Tests of how a candidate counts its votes, and becomes the leader.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { assertEqual, group, test } from "#suite"
import { formatNode } from "../support/raft/format.ts"
import { stepWithOtherFeature } from "../support/raft/other-feature.ts"
import { serverOf } from "../support/tables/notation.ts"
import { project, rows } from "./support/project.ts"

/** A cluster in the middle of a membership change (joint consensus), in which n4 and n5 replace n2 and n3. */
const joint = "voters n1 n4 n5, oldVoters n1 n2 n3"

group("7c", "Counting the votes", () => {
  rows(`
    7c.1 [rules 9, 10] a candidate becomes the leader when it has a majority of the votes, including its own
      candidate                                | voteGranted          | leader, leader n1, currentTerm 5
      candidate, servers 2                     | voteGranted          | leader
      candidate, servers 5, votesGranted n1 n2 | voteGranted, from n4 | leader
      candidate, servers 4, votesGranted n1 n3 | voteGranted          | leader
      candidate, servers 8, votesGranted n1 n2 n3 n4 | voteGranted, from n5 | leader

    7c.2 [rule 10] half of the votes is not a majority
      candidate, servers 4 or candidate, servers 5 | voteGranted          | candidate
      candidate, servers 6, votesGranted n1 n2     | voteGranted, from n3 | candidate
      candidate, servers 7, votesGranted n1 n2     | voteGranted, from n3 | candidate
      candidate, servers 8, votesGranted n1 n2 n3  | voteGranted, from n4 | candidate

    7c.3 [rule 9] a vote counts once, no matter how often it arrives
      candidate, servers 5, votesGranted n1 n2 | voteGranted                                | candidate
      candidate, servers 5                     | voteGranted, from n3 then again then again | candidate

    7c.4 [rule 9] a refusal does not count as a vote
      candidate                                | voteGranted false          | candidate, votedFor n1
      candidate, servers 5, votesGranted n1 n2 | voteGranted false, from n3 | candidate

    7c.5 [rule 9] a candidate does not count votes from unknown servers or from itself
      candidate                                | voteGranted, from n9 | candidate
      candidate, servers 5, votesGranted n1 n2 | voteGranted, from n9 | candidate
      candidate                                | voteGranted, from n1 | candidate

    7c.6 [rule 9] only a candidate counts votes
      votesGranted n1, votedFor n1          | voteGranted          | follower
      leader, log 1 5, matchIndex n2=1 n3=1 | voteGranted, from n3 | leader, nextIndex n2=3 n3=3, matchIndex n2=1 n3=1

    7c.7 [rule 9] votes from an earlier election do not count in the next one
      candidate, servers 5, votesGranted n1 n2 | electionTimeout then voteGranted, from n3 | candidate, currentTerm 6
      candidate, servers 5, votesGranted n1 n2 | electionTimeout then voteGranted, from n3, term 5 | votesGranted n1, candidate, currentTerm 6

    7c.8 [rule 10] during a membership change, a majority of each voter list is needed
      candidate, ${joint}                     | voteGranted, from n4 | candidate
      candidate, ${joint}                     | voteGranted          | candidate
      candidate, ${joint}, votesGranted n1 n4 | voteGranted          | leader
      candidate, ${joint}, votesGranted n1 n4 | voteGranted, from n5 | candidate

    7c.9 [rule 11] a new leader sends an AppendEntries to every other server immediately
      candidate, log 1 2                                | voteGranted | AppendEntries to n2 n3, messages consistent
      candidate, servers 5, log 1 2, votesGranted n1 n4 | voteGranted | AppendEntries to n2 n3 n4 n5, messages consistent

    7c.10 [rule 11] a new leader sets nextIndex to just after its last entry, and matchIndex to 0
      candidate, log 1 2, nextIndex n2=1 n3=7, matchIndex n2=2 n3=6 | voteGranted | indexes reset

    7c.11 [rule 12] the only server in a cluster becomes the leader as soon as it times out
      servers 1, log 1, currentTerm 3 | electionTimeout | leader, leader n1, currentTerm 4, votedFor n1
                                      | propose         | all committed

    7c.12 [rule 13] winning an election does not commit older entries
      candidate, log 1 2 | voteGranted then success 2 then success 2, from n3 | commitIndex 0
      candidate, log 1 2 | voteGranted then propose then success 3            | commitIndex 3
  `)

  test("7c.13", "a candidate with a quorum wins even if no timeout has started its election", { rules: [10] }, () => {
    const node = serverOf("servers 1")
    const change = project.campaign(node)

    const after = stepWithOtherFeature(project, "election", node, { event: { type: "takeOver" }, handle: () => change })
    if (!after) return

    const what = "another feature calls `campaign` for an event of its own, as in project 11"
    assertEqual(after.role, "leader", `${formatNode(node)}\n${what}\nthe role afterwards`)
  })
})
