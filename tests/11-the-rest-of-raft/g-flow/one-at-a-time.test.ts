import { group } from "#suite"
import { rowsWith } from "../rows/rows.ts"

group("11g", "One message at a time", () => {
  rowsWith(["flow"])(`
    11g.35 [72 75] a leader sends each follower a heartbeat
      log 1 2, elected   | heartbeatTimeout | AppendEntries to n2 n3 term 6 prevLogIndex 2 prevLogTerm 2
                         | heartbeatTimeout | AppendEntries to n2 n3 term 6 prevLogIndex 2 prevLogTerm 2
      log (5/2), elected | heartbeatTimeout | AppendEntries to n2 n3 prevLogIndex 5 prevLogTerm 2

    11g.36 [72] other servers send no heartbeats
      log 1 2          | heartbeatTimeout | effects none
      log 1 2, elected | deposed          |
                       | heartbeatTimeout | effects none

    11g.37 [73] a follower with nothing in flight is sent a new entry immediately, and only once
      log 1 2, elected         | success 2, from n2 n3 |
                               | propose               | sent n2 = 3, loaded n2 = 1, sent n3 = 3, loaded n3 = 1
      voters n1 n2 n3, elected | propose               | sent n2 = 1, sent n3 = 1

    11g.38 [73] after a follower has acknowledged everything, it is sent the entries that have waited, in one message
      log 1 2, voters n1 n2 n3, flowing n2 n3 | 99x propose |
                                              | success 3   | sent n2 = 102, loaded n2 = 1

    11g.39 [72 73 74] a heartbeat starts after the entries in flight, so a follower that has missed them refuses it
      log 1 2, flowing n2 | heartbeatTimeout | prevLogIndex n2 = 3, prevLogIndex n3 = 2
                          | success 2        |
                          | heartbeatTimeout | prevLogIndex n2 = 3
                          | success false    | AppendEntries to n2 prevLogIndex 2, sent n2 = 3

    11g.40 [74] after each refusal, the leader goes back by one entry and retries immediately
      log 1 2 2 3, elected | success false    | AppendEntries to n2 prevLogIndex 3 prevLogTerm 2
                           | success false    | AppendEntries to n2 prevLogIndex 2 prevLogTerm 2
                           | heartbeatTimeout | prevLogIndex n2 = 2, prevLogIndex n3 = 4

    11g.41 [74] \`nextIndex\` stays above \`matchIndex\`
      log 1 2 2, elected | success false    |
                         | success 3        | nextIndex n2=4 n3=4
                         | success false    | nextIndex n2=4 n3=4

    11g.42 [74] only a leader reacts to a reply, and only if it is from a follower
      log 1 2, elected   | success false, from n9 or success 2, from n9 | effects none, peers n2 n3
      log 1 2 2, elected | deposed       |
                         | success false | effects none

    11g.43 [73 75] messages tell the followers what is committed, and only a leader sends entries
      log 1 2, flowing n2 n3 | success 3        | commitIndex 3
                             | heartbeatTimeout | AppendEntries to n2 n3 leaderCommit 3
                             | propose          | AppendEntries to n2 leaderCommit 3
      log 1 2, elected       | success 2        |
                             | AppendEntries, from n3, term 7, prevLog 2/2, entries 7 | no AppendEntries

    11g.44 [74 75] a follower that needs compacted entries is sent no AppendEntries
      log (5/2) 3, elected | success false                       | AppendEntries to n2 prevLogIndex 5 prevLogTerm 2
                           | success false then heartbeatTimeout | messages n2 = 0, messages n3 >= 1
      log (1/2), elected   | success false then heartbeatTimeout | messages n2 = 0, messages n3 >= 1

    11g.45 [72 73 74] a follower that was cut off catches up
      leads 3 | cut n3                  |
              | 3x: propose then settle | commitIndex 4
              | heal then 3x beat       | all end 4, all commitIndex 4
  `)

  rowsWith(["flow", "membership"])(`
    11g.46 [72] a server that is not yet a voter also gets heartbeats
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n4 |
                               | heartbeatTimeout          | messages n4 >= 1
  `)
})
