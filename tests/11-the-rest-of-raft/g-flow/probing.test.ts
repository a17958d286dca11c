/**
 * Tests the two states in which a leader keeps a follower (chapter 7). In the probe state, the leader sends only
 * AppendEntries without entries ("probes"), until it knows where the logs match. In the replicate state, it sends
 * entries without waiting for replies.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { group } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"

group("11g", "The probe and replicate states", () => {
  rowsWith(["flow"])(`
    11g.1 [rule 50] a leader sends each follower a heartbeat
      log 1 2, elected   | heartbeatTimeout | AppendEntries to n2 n3 term 6 prevLogIndex 2 prevLogTerm 2
                         | heartbeatTimeout | AppendEntries to n2 n3 term 6 prevLogIndex 2 prevLogTerm 2
      log (5/2), elected | heartbeatTimeout | AppendEntries to n2 n3 prevLogIndex 5 prevLogTerm 2
    11g.2 [rule 50] other servers send no heartbeats
      log 1 2          | heartbeatTimeout | effects none
      log 1 2, elected | deposed          |
                       | heartbeatTimeout | effects none
    11g.3 [rule 51] after each refusal, the leader goes back by one entry and probes immediately
      log 1 2 2 3, elected | success false    | AppendEntries to n2 prevLogIndex 3 prevLogTerm 2, messages n2 = 1, messagesWithEntries n2 = 0
                           | success false    | AppendEntries to n2 prevLogIndex 2 prevLogTerm 2
                           | heartbeatTimeout | prevLogIndex n2 = 2, prevLogIndex n3 = 4
    11g.4 [rules 52, 53] \`nextIndex\` stays above \`matchIndex\`
      log 1 2 2, elected | success false    |
                         | success 3        | nextIndex n2=4 n3=4
                         | success false    | nextIndex n2=4 n3=4
    11g.5 [rule 51] only a leader reacts to a reply, and only if it is from a follower
      log 1 2, elected   | success false, from n9 or success 2, from n9 | effects none, peers n2 n3
      log 1 2 2, elected | deposed                                      |
                         | success false                                | effects none
    11g.6 [rules 50, 51] a follower that needs compacted entries is sent no AppendEntries
      log (5/2) 3, elected | success false                       | AppendEntries to n2 prevLogIndex 5 prevLogTerm 2
                           | success false then heartbeatTimeout | messages n2 = 0, messages n3 >= 1
      log (1/2), elected   | success false then heartbeatTimeout | messages n2 = 0, messages n3 >= 1
    11g.7 [rules 51, 52] while a follower is in the probe state, only the refusal of the current probe counts
      log 1 2 2 3 3, elected | success false, refusedIndex 5    | nextIndex n2=5 n3=6
                             | 3x success false, refusedIndex 5 | effects none, nextIndex n2=5 n3=6
                             | success false, refusedIndex 3    | effects none, nextIndex n2=5 n3=6
                             | success false, refusedIndex 4    | nextIndex n2=4 n3=6
  `)

  rowsWith(["flow", "backtracking"])(`
    11g.8 [rule 52] chapter 2 does not see a stale refusal
      log 1 2 2 3 3, elected | success false, refusedIndex 4, conflict 2/null | effects none, nextIndex n2=6 n3=6
  `)

  rowsWith(["flow"])(`
    11g.25 [rules 53, 54] a follower with nothing in flight is sent a new entry immediately, and only once
      log 1 2, elected         | success 2, from n2 n3 |
                               | propose               | lastIndexSent n2 = 3, messagesWithEntries n2 = 1, lastIndexSent n3 = 3, messagesWithEntries n3 = 1
      voters n1 n2 n3, elected | success 0 then propose | lastIndexSent n2 = 1, messagesWithEntries n3 = 0
    11g.26 [rule 54] after a follower has acknowledged everything, it is sent the entries that have waited, in one message
      log 1 2, voters n1 n2 n3, replicating n2 n3 | 99x propose |
                                                  | success 3   | lastIndexSent n2 = 102, messagesWithEntries n2 = 1
    11g.27 [rules 50, 51, 53, 54] a heartbeat starts after the entries in flight, so a follower that has missed them refuses it
      log 1 2, replicating n2 | heartbeatTimeout | prevLogIndex n2 = 3, prevLogIndex n3 = 2
                              | success 2        |
                              | heartbeatTimeout | prevLogIndex n2 = 3
                              | success false    | AppendEntries to n2 prevLogIndex 2, messagesWithEntries n2 = 0
                              | success 2        | lastIndexSent n2 = 3
    11g.28 [rules 50, 54] messages tell the followers what is committed, and only a leader sends entries
      log 1 2, replicating n2 n3 | success 3        | commitIndex 3
                                 | heartbeatTimeout | AppendEntries to n2 n3 leaderCommit 3
                                 | propose          | AppendEntries to n2 leaderCommit 3
      log 1 2, elected | success 2                                              |
                       | AppendEntries, from n3, term 7, prevLog 2/2, entries 7 | no AppendEntries
    11g.29 [rules 50, 51, 53, 54] a follower that was cut off catches up
      leads 3 | partition n3            |
              | 3x: propose then settle | commitIndex 4
              | heal then 3x heartbeat  | all lastIndex 4, all commitIndex 4
  `)

  rowsWith(["flow", "membership"])(`
    11g.30 [rules 50, 54] a server that is not yet a voter also gets heartbeats
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n4 |
                               | heartbeatTimeout          | messages n4 >= 1
  `)

  rowsWith(["flow"])(`
    11g.31 [rules 52, 54] a refusal of what has been acknowledged since leaves the follower in the replicate state
      log 1 2, replicating n2 n3 | success false, refusedIndex 2 or success false, refusedIndex 1 | effects none
                                 | propose 70000                                                  | lastIndexSent n2 = 4
    11g.32 [rules 53, 54] only a success for the current probe puts a follower in the replicate state
      log 1 2 2, elected | propose 70000 then success 2                | messagesWithEntries n2 = 0
                         | success 3                                   | lastIndexSent n2 = 4
                         | 3x propose 70000 then 3x success false      | nextIndex n2=5 n3=4
                         | success 5 then success 6 then propose 70000 | messagesWithEntries n2 = 0
                         | success 7 then heartbeatTimeout             | messagesWithEntries n2 = 0
                         | success 7                                   | lastIndexSent n2 = 8
  `)
})
