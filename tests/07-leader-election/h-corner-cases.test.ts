// Tests of elections in unusual states, and in random ones.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, group, assertMatches, assertEqual } from "#suite"
import { tryAnyStep } from "../support/raft/any-step.ts"
import type { Message } from "../../projects/03-planning/contract.ts"
import { refusalReply } from "../support/raft/build.ts"
import { serverOf } from "../support/tables/notation.ts"
import { formatNode } from "../support/raft/format.ts"
import { handledWithElection, project, sampledProject, row, rows } from "./support/project.ts"

/** A follower that voted for n2 and follows it. The messages also come from n2. */
const follower = "log 1 2 3, votedFor n2, leader n2"
const anyRole = `${follower} or candidate, log 1 2 3 or leader, log 1 2 3`

group("7h", "Corner cases", () => {
  rows(`
    7h.1 [rule 21] a message from the leader resets the timer even if that leader is already known
      ${follower} | AppendEntries, prevLog 3/3 or AppendEntries, prevLog 3/3, entries 5 | resetElectionTimer
      ${follower} | AppendEntries, prevLog 9/3                                          | resetElectionTimer

    7h.2 [rules 3, 22] a request with a stale term changes nothing, even if its sender is now the leader
      ${follower} | RequestVote, term 4, lastLog 9/3 or AppendEntries, term 4, prevLog 3/3 | unchanged, at most a refusal
      ${follower} | AppendEntries, term 4, prevLog 3/3, entries 4, leaderCommit 3          | unchanged, at most a refusal

    7h.3 [rules 3, 4] a request with a stale term is ignored, or refused with the matching reply type; a stale reply has no effects
      ${anyRole} | RequestVote, term 4, lastLog 9/3 or AppendEntries, term 4, prevLog 3/3 | at most a refusal
      ${anyRole} | voteGranted, term 4 or success false, term 4 or success 3, term 4      | effects none

    7h.4 [rule 22] the timer is not reset by receiving a vote, winning an election, or timing out as leader
      candidate, servers 5 | voteGranted or voteGranted, term 8 | resetElectionTimer false
      candidate, servers 5, votesGranted n1 n2 | voteGranted or voteGranted, from n3 | resetElectionTimer false
      leader | voteGranted, from n3 or electionTimeout or success 3, term 8 | resetElectionTimer false
      ${follower} | voteGranted, term 8 | resetElectionTimer false

    7h.5 [rules 6, 8, 21] in a cluster of seven, \`campaign\` resets the timer and requests votes from all other servers
      servers 7, log 1 2 3 | campaign | currentTerm 6, resetElectionTimer, RequestVote to n2 n3 n4 n5 n6 n7, messages consistent

    7h.6 [rules 1, 14] voting for a candidate does not make it the known leader
      log 1 2 3 or ${anyRole} | RequestVote, term 6, lastLog 3/3, from n3 | follower, votedFor n3, leader null, votesGranted none
      log 1 2 3, commitIndex 1 | RequestVote, lastLog 3/3, from n3         | unchanged but votedFor, votedFor n3

    7h.7 [rule 15] a candidate or leader that refuses a vote does not change its state, including votesGranted
      candidate, servers 5, votesGranted n1 n4 or leader, log 1 2 3 | RequestVote, lastLog 9/4 or RequestVote, lastLog 1/1 | unchanged

    7h.8 [rule 1] an AppendEntries from a newer term clears the vote from the old term
      log 1 2 3, votedFor n3 or candidate or leader | AppendEntries, term 8    | currentTerm 8
                                                    | RequestVote, lastLog 9/7 | voteGranted

    7h.9 [rules 2, 9] a vote is not stored by a server that is not a candidate in its term
      candidate                                | voteGranted, term 8  | follower, votesGranted none, votedFor null, currentTerm 8
      votedFor n1, leader n2, votesGranted n1  | voteGranted, from n3 | unchanged, effects none
      follower                                 | voteGranted, from n3 | unchanged, effects none
      leader, servers 5                        | voteGranted, from n4 | unchanged, effects none
      candidate, servers 5, votesGranted n1 n2 | voteGranted          | votesGranted n1 n2

    7h.10 [rules 11, 13] winning an election returns no accepted or refused effects
      candidate        | voteGranted     | accepted none, refused none
      servers 1, log 1 | electionTimeout | accepted none, refused none
  `)

  rows(`
    7h.11 [rule 1] a server adopts a newer term, no matter how much higher it is
      ${anyRole} | RequestVote, term 2000, lastLog 3/3 or RequestVote, term 5000000000, lastLog 3/3 | voteGranted, votedFor n2
      ${anyRole} | success false, term 2000                                                         | follower, currentTerm 2000
      ${anyRole} | AppendEntries, term 5000000000, prevLog 3/3, entries 5000000000                  | currentTerm 5000000000, success 4

    7h.12 [rule 14] a repeated request from the same candidate is checked again, because the log may have changed
      log 1 | RequestVote, lastLog 2/2                       | voteGranted
            | AppendEntries, from n3, prevLog 1/1, entries 5 | log 1 5
            | RequestVote, lastLog 2/2                       | voteGranted false

    7h.13 [rule 10] a majority of votes makes a server the leader only if it is a candidate
      votesGranted n1 n3, votedFor n1, leader n2 | heartbeatTimeout or propose or voteGranted, from n3 | follower, leader n2
      votesGranted n1 n3, votedFor n1            | heartbeatTimeout or propose or success 1            | follower, leader null
  `)

  test(
    "7h.14",
    "in any state, a server handles any event as the rules say",
    { rules: [1, 2, 3, 4, 5, 6, 7, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22], weight: 10 },
    () => {
      tryAnyStep(sampledProject, { firstSeed: 7800, seedCount: 600 })
    },
  )

  test(
    "7h.15",
    "a message with a stale term is dropped, even if its type is from project 11",
    { rules: [3, 4] },
    () => {
      const node = serverOf(follower)
      for (const type of ["TimeoutNow", "InstallSnapshot", "InstallSnapshotResponse"]) {
        const unknown = { type, from: "n3", to: "n1", term: 4 }
        const scenario = `${formatNode(node)}\nit receives a message of type ${type} and term 4`
        const { state, effects } = project.step(node, unknown as unknown as Message)
        assertMatches([state, effects], [node, []], `${scenario}\nthe state and the effects`)

        const handled = handledWithElection(node, unknown)
        assertEqual(handled, false, `${scenario}; another feature has a handler for it\nwhether that handler is called`)
      }
    },
  )

  test(
    "7h.16",
    "a server adopts a newer term from any message, regardless of its sender or type",
    { rules: [1] },
    () => {
      row(`${follower} | success false, term 8, from n9 | follower, currentTerm 8, votedFor null, leader null`)

      const node = serverOf(follower)
      const unknown = { ...refusalReply({ from: "n2", to: "n1", term: 8 }), type: "InstallSnapshot" } as const
      assertMatches(
        project.step(node, unknown as unknown as Message).state,
        { currentTerm: 8, role: "follower", votedFor: null, leader: null },
        `${formatNode(node)}\nit receives an InstallSnapshot from term 8\nthe state afterwards`,
      )
    },
  )
})
