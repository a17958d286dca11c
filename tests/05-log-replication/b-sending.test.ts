// Tests of the AppendEntries that a leader sends.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("5b", "What a leader sends", () => {
  rows(`
    5b.1 [rule 4] \`lead\` sends an AppendEntries to every other server
      id n3, servers 4, log 1 1 | lead | AppendEntries to n1 n2 n4

    5b.2 [rules 1, 2] \`lead\` includes the servers in oldVoters
      voters n1 n2, oldVoters n1 n3 n4 | lead | indexes reset, AppendEntries to n2 n3 n4

    5b.3 [rule 5] at every heartbeatTimeout, a leader sends an AppendEntries to every follower
      leader, servers 2, log 1, matchIndex n2=1 | heartbeatTimeout | AppendEntries to n2
      leader, servers 3, log 1                  | heartbeatTimeout | AppendEntries to n2 n3
      leader, servers 5, log 1, matchIndex n2=1 | heartbeatTimeout | AppendEntries to n2 n3 n4 n5

    5b.4 [rule 5] followers and candidates send no heartbeats
      leader n2, nextIndex n2=1 n3=1, matchIndex n2=0 n3=0 | heartbeatTimeout | unchanged, effects none
      candidate                                            | heartbeatTimeout | unchanged, effects none

    5b.5 [rule 2] an AppendEntries is consistent with the leader's log, term and commitIndex
      leader, log 1 1 2 5 5, commitIndex 2, nextIndex n2=3 n3=6 | heartbeatTimeout | messages consistent
      leader, log 1 1, nextIndex n2=1                           | heartbeatTimeout | messages consistent

    5b.6 [rule 2] an AppendEntries is correct even if the log is compacted
      leader, log (3/2) 5 5, commitIndex 3, nextIndex n2=4 n3=5 | answered heartbeat | messages consistent, entry 4 to n2

    5b.7 [rule 6] a follower receives the entries starting at its nextIndex
      leader, log 1 1 2, nextIndex n2=2 n3=1 | answered heartbeat | entry 2 to n2, entry 1 to n3

    5b.8 [rule 7] if the entries a follower needs have been discarded, the leader returns needSnapshot
      leader, log (5/3) 4, nextIndex n2=3 n3=7, matchIndex n2=2 n3=6 | heartbeatTimeout | needSnapshot to n2, AppendEntries to n3
      leader, log (5/3) 4, nextIndex n2=1 n3=7, matchIndex n2=0 n3=6 | heartbeatTimeout | needSnapshot to n2, AppendEntries to n3
  `)
})
