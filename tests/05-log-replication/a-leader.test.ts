// Tests of how a server becomes the leader, accepts commands, and sends entries.
// These tests are tables. Their notation is explained in `tests/support/tables/rows.ts`.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("5a", "An appointed leader", () => {
  rows(`
    5a.1 [1] \`lead\` makes the server the leader of its current term
      log 1 2 | lead | leader, leader n1, currentTerm 5, servers 3

    5a.2 [1] each nextIndex starts just after the leader's last entry, and each matchIndex at 0
      id n2, servers 5                | lead | indexes reset
      id n2, servers 5, log 1 1 2     | lead | indexes reset
      id n2, servers 5, log (4/2) 2 3 | lead | indexes reset
      log (4294967293/2) 2 3 3 4 4    | lead | indexes reset

    5a.3 [1] \`lead\` resets nextIndex and matchIndex left over from the server's last term as leader
      log 1 1 2 4, nextIndex n2=2 n3=9, matchIndex n2=1 n3=8         | lead | indexes reset
      leader, log 1 1 2 4, nextIndex n2=2 n3=9, matchIndex n2=1 n3=8 | lead | indexes reset
  `)
})

group("5b", "What a leader sends", () => {
  rows(`
    5b.1 [4] \`lead\` sends an AppendEntries to every other server
      id n3, servers 4, log 1 1 | lead | AppendEntries to n1 n2 n4

    5b.2 [1 2] \`lead\` includes the servers in oldVoters
      voters n1 n2, oldVoters n1 n3 n4 | lead | indexes reset, AppendEntries to n2 n3 n4

    5b.3 [5] at every heartbeatTimeout, a leader sends an AppendEntries to every follower
      leader, servers 2, log 1, matchIndex n2=1 | heartbeatTimeout | AppendEntries to n2
      leader, servers 3, log 1                  | heartbeatTimeout | AppendEntries to n2 n3
      leader, servers 5, log 1, matchIndex n2=1 | heartbeatTimeout | AppendEntries to n2 n3 n4 n5

    5b.4 [5] followers and candidates send no heartbeats
      leader n2, nextIndex n2=1 n3=1, matchIndex n2=0 n3=0 | heartbeatTimeout | unchanged, effects none
      candidate                                            | heartbeatTimeout | unchanged, effects none

    5b.5 [2] an AppendEntries is consistent with the leader's log, term and commitIndex
      leader, log 1 1 2 5 5, commitIndex 2, nextIndex n2=3 n3=6 | heartbeatTimeout | messages consistent
      leader, log 1 1, nextIndex n2=1                           | heartbeatTimeout | messages consistent

    5b.6 [2] an AppendEntries is correct even if the log is compacted
      leader, log (3/2) 5 5, commitIndex 3, nextIndex n2=4 n3=5 | answered heartbeat | messages consistent, entry 4 to n2

    5b.7 [6] a follower receives the entries starting at its nextIndex
      leader, log 1 1 2, nextIndex n2=2 n3=1 | answered heartbeat | entry 2 to n2, entry 1 to n3

    5b.8 [7] if the entries a follower needs have been discarded, the leader returns needSnapshot
      leader, log (5/3) 4, nextIndex n2=3 n3=7, matchIndex n2=2 n3=6 | heartbeatTimeout | needSnapshot to n2, AppendEntries to n3
  `)
})

group("5c", "Commands", () => {
  rows(`
    5c.1 [8] a leader appends a command to its log, with its current term
      leader, log 1 3 | propose | log 1 3 5, accepted 3/5

    5c.2 [8] the same command sent twice becomes two entries
      leader | propose then again | accepted 1/5 2/5

    5c.3 [8] in a compacted log, indexes continue from the base
      leader, log (7/3) 3 | propose | accepted 9/5

    5c.4 [9] a follower refuses a command and reports the leader if it knows one
      log 1, leader n2   | propose | log 1, refused n2
      log 1, leader null | propose | log 1, refused null

    5c.5 [9] a candidate also refuses a command
      candidate | propose | log none, refused null
  `)
})
