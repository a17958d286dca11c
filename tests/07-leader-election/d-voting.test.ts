// Tests of when a server grants its vote.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, forAll, group } from "#suite"
import fc from "fast-check"
import { requestVote, server } from "../support/raft/build.ts"
import { logsOfOneCluster } from "../support/raft/two-logs.ts"
import { project, row, rows } from "./support/project.ts"
import { formatList } from "../support/tables/words.ts"

group("7d", "Voting", () => {
  rows(`
    7d.1 [rules 14, 17] a server that has not voted in this term grants its vote
      follower      | RequestVote                  | voteGranted, votedFor n2
      currentTerm 0 | RequestVote, term 1, from n3 | voteGranted, votedFor n3

    7d.2 [rule 14] a server votes only once per term, so a second candidate is refused
      votedFor n3         | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n3
      votedFor n1         | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n1
      candidate or leader | RequestVote or RequestVote, lastLog 9/4 | voteGranted false, votedFor n1

    7d.3 [rules 14, 17] a server grants its vote to the same candidate again, because the first reply may have been lost
      votedFor n2 | RequestVote          | voteGranted, votedFor n2
      follower    | RequestVote          | voteGranted
                  | again                | voteGranted, votedFor n2
      follower    | RequestVote          | voteGranted
                  | RequestVote, from n3 | voteGranted false, votedFor n2

    7d.4 [rules 14, 17] in a newer term, a server may vote again
      votedFor n3 or leader | RequestVote, term 6 | voteGranted, votedFor n2

    7d.5 [rule 14] even an unknown candidate gets the vote, because the server's voter list may be out of date
      follower         | RequestVote, from n4 | voteGranted, votedFor n4
      voters n2 n3     | RequestVote          | voteGranted, votedFor n2
      voters n2 n3 n4  | RequestVote, term 6, from n5 | voteGranted, votedFor n5
  `)

  test("7d.6", "a vote survives a crash: votedFor is part of the persistent state", { rules: [14] }, () => {
    const { votedFor } = project.step(
      server("n1", { currentTerm: 5 }),
      requestVote({ from: "n2", to: "n1", term: 5 }),
    ).state
    row(`votedFor ${votedFor} | RequestVote, from n3 | voteGranted false`)
  })

  rows(`
    7d.7 [rule 15] refusing a vote does not change the server's state
      votedFor n3, leader n3, log 1 3 3, commitIndex 2 | RequestVote, lastLog 3/3 | unchanged
      leader or candidate                              | RequestVote, lastLog 9/4 | unchanged

    7d.8 [rule 16] the election restriction: a candidate whose last entry has an earlier term is refused, even if its log is longer
      log 1 3 3 | RequestVote, lastLog 9/2         | voteGranted false
      log 1 3 3 | RequestVote, term 6, lastLog 4/1 | voteGranted false
      log 4     | RequestVote, term 6, lastLog 3/3 | voteGranted false
      log 1 2 3, votedFor n3, leader n3 or candidate, log 1 2 3 or leader, log 1 2 3 | RequestVote, term 7, lastLog 1/1 | voteGranted false, votedFor null, leader null

    7d.9 [rule 16] a candidate whose last entry has a later term gets the vote, even if its log is shorter
      log 1 3 3       | RequestVote, lastLog 1/4         | voteGranted
      log 1 3 3       | RequestVote, term 6, lastLog 2/5 | voteGranted
      log 1 1 1 1 1 1 | RequestVote, term 6, lastLog 2/2 | voteGranted

    7d.10 [rule 17] if two logs end with the same term, the longer one is more up to date
      log 1 3 3 | RequestVote, lastLog 4/3         | voteGranted
      log 1 3 3 | RequestVote, lastLog 2/3         | voteGranted false
      log 3 3 3 | RequestVote, term 6, lastLog 1/3 | voteGranted false

    7d.11 [rule 17] a candidate whose log is as up to date as the voter's gets the vote, even if both logs are empty
      log 1 3 3 | RequestVote, lastLog 3/3 | voteGranted
      log none  | RequestVote, lastLog 0/0 | voteGranted
      log 1 3 3 | RequestVote, lastLog 0/0 | voteGranted false

    7d.12 [rules 16, 17] a server with a compacted log votes correctly, even if the log has no entries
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
        row(`currentTerm 9, log ${formatList(voterLog)} | ${request} | ${answer}`)
      },
      {
        scenario: ([[voterLog, candidateLog]]) =>
          `a voter with terms ${String(voterLog)}, a candidate with ${String(candidateLog)}`,
        runs: 200,
      },
    )
  })
})
