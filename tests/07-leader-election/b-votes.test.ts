// Tests of starting an election, counting the votes, and voting.
// These tests are tables. Their notation is explained in `tests/support/tables/rows.ts`.
import { test, forAll, group } from "#suite"
import fc from "fast-check"
import { requestVote, server } from "../support/raft/build.ts"
import { logsOfOneCluster } from "../support/raft/two-logs.ts"
import { project, row, rows } from "./support/project.ts"

group("7b", "Starting an election", () => {
  rows(`
    7b.1 [5] a follower that times out becomes a candidate in the next term and votes for itself
      currentTerm 0          | electionTimeout | candidate, currentTerm 1, votedFor n1, leader null, votesGranted n1
      votedFor n3, leader n3 | electionTimeout | candidate, currentTerm 6, votedFor n1, leader null, votesGranted n1

    7b.2 [5] a candidate that times out starts a new election and discards its old votes
      candidate, servers 5, votesGranted n1 n2 | electionTimeout | candidate, currentTerm 6, votedFor n1, votesGranted n1

    7b.3 [6] a candidate requests votes from all other servers, sending the index and term of its last entry
      id n2                         | electionTimeout | RequestVote to n1 n3, messages consistent
      id n2, servers 5, log 1 3 3   | electionTimeout | RequestVote to n1 n3 n4 n5, messages consistent
      id n2, servers 4, log (7/2)   | electionTimeout | RequestVote to n1 n3 n4, messages consistent
      id n2, servers 2, log (7/2) 4 | electionTimeout | RequestVote to n1, messages consistent

    7b.4 [6] during a membership change, a candidate requests votes from the servers in both lists
      voters n1 n4, oldVoters n1 n2 n3 | electionTimeout | RequestVote to n2 n3 n4
      voters n2 n4, oldVoters n1 n2 n3 | electionTimeout | RequestVote to n2 n3 n4

    7b.5 [7] an electionTimeout has no effect on a leader
      leader, log 1 5 | electionTimeout | unchanged, effects none

    7b.6 [8] \`campaign\` has the same effect as an electionTimeout
      votedFor n3, leader n3 | campaign or electionTimeout | candidate, currentTerm 6, votedFor n1, leader null, votesGranted n1
      servers 5, log 1 3 3   | campaign or electionTimeout | log 1 3 3, RequestVote to n2 n3 n4 n5

    7b.7 [5] starting an election does not change the log or commitIndex
      log 1 3 3, commitIndex 2 | electionTimeout | log 1 3 3, commitIndex 2, lastApplied 2
  `)
})

/** A cluster in the middle of a membership change (joint consensus), in which n4 and n5 replace n2 and n3. */
const joint = "voters n1 n4 n5, oldVoters n1 n2 n3"

group("7c", "Counting the votes", () => {
  rows(`
    7c.1 [9 10] a candidate becomes the leader when it has a majority of the votes, including its own
      candidate                                | voteGranted          | leader, leader n1, currentTerm 5
      candidate, servers 2                     | voteGranted          | leader
      candidate, servers 5, votesGranted n1 n2 | voteGranted, from n4 | leader
      candidate, servers 4, votesGranted n1 n3 | voteGranted          | leader
      candidate, servers 8, votesGranted n1 n2 n3 n4 | voteGranted, from n5 | leader

    7c.2 [10] half of the votes is not a majority
      candidate, servers 4 or candidate, servers 5 | voteGranted          | candidate
      candidate, servers 6, votesGranted n1 n2     | voteGranted, from n3 | candidate
      candidate, servers 7, votesGranted n1 n2     | voteGranted, from n3 | candidate
      candidate, servers 8, votesGranted n1 n2 n3  | voteGranted, from n4 | candidate

    7c.3 [9] a vote counts once, no matter how often it arrives
      candidate, servers 5, votesGranted n1 n2 | voteGranted                                | candidate
      candidate, servers 5                     | voteGranted, from n3 then again then again | candidate

    7c.4 [9] a refusal does not count as a vote
      candidate                                | voteGranted false          | candidate, votedFor n1
      candidate, servers 5, votesGranted n1 n2 | voteGranted false, from n3 | candidate

    7c.5 [9] a candidate does not count votes from unknown servers or from itself
      candidate                                | voteGranted, from n9 | candidate
      candidate, servers 5, votesGranted n1 n2 | voteGranted, from n9 | candidate
      candidate                                | voteGranted, from n1 | candidate

    7c.6 [9] only a candidate counts votes
      votesGranted n1, votedFor n1          | voteGranted          | follower
      leader, log 1 5, matchIndex n2=1 n3=1 | voteGranted, from n3 | leader, nextIndex n2=3 n3=3, matchIndex n2=1 n3=1

    7c.7 [9] votes from an earlier election do not count in the next one
      candidate, servers 5, votesGranted n1 n2 | electionTimeout then voteGranted, from n3 | candidate, currentTerm 6
      candidate, servers 5, votesGranted n1 n2 | electionTimeout then voteGranted, from n3, term 5 | votesGranted n1, candidate, currentTerm 6

    7c.8 [10] during a membership change, a majority of each voter list is needed
      candidate, ${joint}                     | voteGranted, from n4 | candidate
      candidate, ${joint}                     | voteGranted          | candidate
      candidate, ${joint}, votesGranted n1 n4 | voteGranted          | leader
      candidate, ${joint}, votesGranted n1 n4 | voteGranted, from n5 | candidate

    7c.9 [11] a new leader sends an AppendEntries to every other server immediately
      candidate, log 1 2                                | voteGranted | AppendEntries to n2 n3, messages consistent
      candidate, servers 5, log 1 2, votesGranted n1 n4 | voteGranted | AppendEntries to n2 n3 n4 n5, messages consistent

    7c.10 [11] a new leader sets nextIndex to just after its last entry, and matchIndex to 0
      candidate, log 1 2, nextIndex n2=1 n3=7, matchIndex n2=2 n3=6 | voteGranted | indexes reset

    7c.11 [12] the only server in a cluster becomes the leader as soon as it times out
      servers 1, log 1, currentTerm 3 | electionTimeout | leader, leader n1, currentTerm 4, votedFor n1 | propose | all committed

    7c.12 [13] winning an election does not commit older entries
      candidate, log 1 2 | voteGranted then success 2 then success 2, from n3 | commitIndex 0
      candidate, log 1 2 | voteGranted then propose then success 3            | commitIndex 3
  `)
})

group("7d", "Voting", () => {
  rows(`
    7d.1 [14 17] a server that has not voted in this term grants its vote
      follower      | RequestVote                  | voteGranted, votedFor n2
      currentTerm 0 | RequestVote, term 1, from n3 | voteGranted, votedFor n3

    7d.2 [14] a server votes only once per term, so a second candidate is refused
      votedFor n3         | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n3
      votedFor n1         | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n1
      candidate or leader | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n1

    7d.3 [14 17] a server grants its vote to the same candidate again, because the first reply may have been lost
      votedFor n2 | RequestVote | voteGranted, votedFor n2
      follower    | RequestVote | voteGranted | again                | voteGranted, votedFor n2
      follower    | RequestVote | voteGranted | RequestVote, from n3 | voteGranted false, votedFor n2

    7d.4 [14 17] in a newer term, a server may vote again
      votedFor n3 or leader | RequestVote, term 6 | voteGranted, votedFor n2

    7d.5 [14] even an unknown candidate gets the vote, because the server's voter list may be out of date
      follower         | RequestVote, from n4 | voteGranted, votedFor n4
      voters n2 n3     | RequestVote          | voteGranted, votedFor n2
      voters n2 n3 n4  | RequestVote, term 6, from n5 | voteGranted, votedFor n5
  `)

  test("7d.6", "a vote survives a crash: votedFor is part of the persistent state", { rules: [14] }, () => {
    const { votedFor } = project.step(server("n1", { currentTerm: 5 }), requestVote("n2", "n1", 5)).state
    row(`votedFor ${votedFor} | RequestVote, from n3 | voteGranted false`)
  })

  rows(`
    7d.7 [15] refusing a vote does not change the server's state
      votedFor n3, leader n3, log 1 3 3, commitIndex 2 | RequestVote, lastLog 3/3 | unchanged
      leader or candidate                              | RequestVote, lastLog 9/4 | unchanged

    7d.8 [16] the election restriction: a candidate whose last entry has an earlier term is refused, even if its log is longer
      log 1 3 3 | RequestVote, lastLog 9/2         | voteGranted false
      log 1 3 3 | RequestVote, term 6, lastLog 4/1 | voteGranted false
      log 4     | RequestVote, term 6, lastLog 3/3 | voteGranted false
      log 1 2 3, votedFor n3, leader n3 or candidate, log 1 2 3 or leader, log 1 2 3 | RequestVote, term 7, lastLog 1/1 | voteGranted false, votedFor null, leader null

    7d.9 [16] a candidate whose last entry has a later term gets the vote, even if its log is shorter
      log 1 3 3       | RequestVote, lastLog 1/4         | voteGranted
      log 1 3 3       | RequestVote, term 6, lastLog 2/5 | voteGranted
      log 1 1 1 1 1 1 | RequestVote, term 6, lastLog 2/2 | voteGranted

    7d.10 [17] if two logs end with the same term, the longer one is more up to date
      log 1 3 3 | RequestVote, lastLog 4/3         | voteGranted
      log 1 3 3 | RequestVote, lastLog 2/3         | voteGranted false
      log 3 3 3 | RequestVote, term 6, lastLog 1/3 | voteGranted false

    7d.11 [17] a candidate whose log is as up to date as the voter's gets the vote, even if both logs are empty
      log 1 3 3 | RequestVote, lastLog 3/3 | voteGranted
      log none  | RequestVote, lastLog 0/0 | voteGranted
      log 1 3 3 | RequestVote, lastLog 0/0 | voteGranted false

    7d.12 [16 17] a server with a compacted log votes correctly, even if the log has no entries
      log (4/2) 3   | RequestVote, lastLog 5/3 | voteGranted
      log (4/2) 3 3 | RequestVote, lastLog 5/3 | voteGranted false
      log (4/2)     | RequestVote, lastLog 4/2 | voteGranted
      log (4/2)     | RequestVote, lastLog 3/2 | voteGranted false
      log (4/2)     | RequestVote, lastLog 9/1 | voteGranted false
  `)

  test("7d.13", "for any two logs, the vote is granted or refused correctly", { rules: [15, 16, 17] }, () => {
    forAll(
      fc.tuple(logsOfOneCluster, fc.constantFrom(9, 10)),
      ([[voterLog, candidateLog], term]) => {
        const voterTerm = voterLog.at(-1) ?? 0
        const candidateTerm = candidateLog.at(-1) ?? 0
        const isUpToDate =
          candidateTerm > voterTerm || (candidateTerm === voterTerm && candidateLog.length >= voterLog.length)

        const request = `RequestVote, term ${term}, lastLog ${candidateLog.length}/${candidateTerm}`
        const answer = isUpToDate ? "voteGranted, votedFor n2" : "voteGranted false, votedFor null"
        row(`currentTerm 9, log ${voterLog.join(" ")} | ${request} | ${answer}`)
      },
      {
        scenario: ([[voterLog, candidateLog]]) =>
          `a voter with terms ${String(voterLog)}, a candidate with ${String(candidateLog)}`,
        runs: 200,
      },
    )
  })
})
