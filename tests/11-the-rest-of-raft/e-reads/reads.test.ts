/**
 * Tests reads that bypass the log (chapter 5). Before a leader serves a read, it makes sure that it still leads, with a
 * "round": it sends Confirm to the other voters, and waits for a majority of replies.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { group } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"

group("11e", "Reads", () => {
  rowsWith(["reads"])(`
    11e.1 [rule 31] a follower replies immediately with the leader's name
      leads 3 | n2 read | notReadable read 1 leader n1
    11e.2 [rule 31] a server with no known leader reports \`null\`, both after startup and as a candidate
      n1 | read or electionTimeout then read | notReadable read 1 leader null
      n1 | RequestVote then read             | notReadable read 1 leader null
    11e.3 [rule 32] a leader sends Confirm to all other voters and serves the read once a majority has confirmed
      leads 5 | read                     | Confirm to n2 n3 n4 n5
              | ConfirmResponse          | readsWaiting 1
              | ConfirmResponse, from n4 | readsServed 1
    11e.4 [rule 32] a server that confirms twice is counted only once
      leads 5 | read then 3x ConfirmResponse | readsWaiting 1
    11e.5 [rule 32] two of four servers are not a majority, but a sole voter is
      leads 4 | read then ConfirmResponse | readsWaiting 1
              | ConfirmResponse, from n3  | readsServed 1
      leads 1 | read                      | readsServed 1
    11e.6 [rule 32] a confirmation from a non-voter does not count
      leads 5, voters n1 n2 n3 | read then ConfirmResponse, from n4 n5 n9 | readsWaiting 1
                               | ConfirmResponse, from n3                 | readsServed 1
    11e.7 [rule 32] in a joint configuration, both majorities must confirm
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | read                                  | Confirm to n2 n3 n4 n5
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | read then ConfirmResponse, from n2 n3 | readsWaiting 1
                                                   | ConfirmResponse, from n4              | readsServed 1
      leads 5, voters n1 n4 n5, oldVoters n1 n2 n3 | read then ConfirmResponse, from n4 n5 | readsWaiting 1
                                                   | ConfirmResponse, from n3              | readsServed 1
  `)

  rowsWith(["reads", "membership"])(`
    11e.8 [rule 32] if the configuration changes during a round, the new configuration's majorities are needed
      leads 5, voters n1 n2 n3 | changeMembership n1 n4 n5 then read then ConfirmResponse, from n4 n5 | readsWaiting 1
                               | lose then partition n2 n3 then heartbeatTimeout    |
                               | 4x: heartbeatTimeout then lose Confirm then settle | oldVoters n1 n2 n3
                               | ConfirmResponse, from n4 n5, round #1              | readsWaiting 1
                               | ConfirmResponse, round #1                          | readsServed 1
  `)

  rowsWith(["reads"])(`
    11e.9 [rule 32] replies to an earlier round do not count
      leads 3 | read then ConfirmResponse                                 | readsServed 1
              | lose then read then ConfirmResponse, from n2 n3, round #1 | readsWaiting 2
              | ConfirmResponse, from n3                                  | readsServed 2
    11e.10 [rule 32] replies from an earlier term do not count, regardless of their round
      leads 3 | read then restart then lose then elect or read then deposed then lose then elect |
              | heartbeat then read then ConfirmResponse, from n2 n3, term 1                     | readsWaiting 2
              | ConfirmResponse                                                                  | readsServed 2
    11e.11 [rule 32] replies from before a leader was deposed do not count when it leads again
      leads 5 | read then ConfirmResponse then deposed then lose then elect |
              | heartbeat then read then ConfirmResponse, from n3           | readsWaiting 2
    11e.12 [rule 32] a server that receives a Confirm follows the sender, restarts its timer and replies
      n1 | read             | notReadable read 1 leader null
         | Confirm, round 8 | follower, leader n2, currentTerm 5, resetElectionTimer, ConfirmResponse to n2 term 5 round 8
      currentTerm 4
        | electionTimeout then Confirm, round 8
          | follower, leader n2, currentTerm 5, resetElectionTimer, ConfirmResponse to n2 term 5 round 8
    11e.13 [rule 32] a Confirm with a stale term changes nothing; a newer term is adopted
      n1 | read                     | notReadable read 1 leader null
         | Confirm, term 4          | leader null, resetElectionTimer false, no stale messages
         | Confirm, from n3, term 6 | leader n3, currentTerm 6, ConfirmResponse to n3 term 6
    11e.26 [rules 32, 37] a read that arrives during a round is not confirmed by that round
      leads 3 | 2x read then ConfirmResponse, from n3, round #1 | readsServed 1, readsWaiting 2
              | ConfirmResponse, round #1                       | readsWaiting 2
    11e.27 [rule 37] only one round runs at a time, and reads that arrive during it share the next round
      leads 3 | 4x read then heartbeatTimeout                  | one round
              | lose then ConfirmResponse, round #1            | readsServed 1
              | heartbeatTimeout then ConfirmResponse, from n3 | readsServed 2 3 4
  `)
})
