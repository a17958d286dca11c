// Tests of how a server handles messages from other terms.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"
import { anyRole, newer, staleRequests } from "./support/row-cells.ts"

group("7a", "Terms", () => {
  rows(`
    7a.1 [rule 1] a message from a newer term makes any server a follower in that term
      ${anyRole} | ${newer} | follower, currentTerm 8

    7a.2 [rule 1] a reply from a newer term also makes any server a follower
      ${anyRole} | success false, term 6, from n3     | follower, currentTerm 6, votesGranted none
      ${anyRole} | voteGranted false, term 6, from n3 | follower, currentTerm 6

    7a.3 [rule 1] a server that adopts a newer term clears its vote and its known leader
      ${anyRole} | voteGranted false, term 7 or success false, term 7 | votedFor null, leader null

    7a.4 [rule 2] a reply from a newer term updates the term and has no other effect
      candidate       | voteGranted, term 8 | effects none
      leader, log 5 5 | success 2, term 8   | follower, commitIndex 0

    7a.5 [rule 3] a request with a stale term changes nothing
      ${anyRole} | ${staleRequests} | unchanged

    7a.6 [rule 3] a request with a stale term is either ignored or refused with a reply that carries the server's own term
      ${anyRole} | ${staleRequests} | at most a refusal

    7a.7 [rule 4] a reply with a stale term changes nothing
      candidate | voteGranted, term 4 or voteGranted, term 3 | unchanged, effects none
      leader, log 1 5 5 | success 3, term 4 or success false, term 4 or success false, term 1 | unchanged, effects none

    7a.8 [rule 2] a message from a newer term is handled in the same step, so its entries are appended
      ${anyRole} | AppendEntries, term 6, prevLog 3/3, entries 6 | log 1 2 3 6
  `)
})
