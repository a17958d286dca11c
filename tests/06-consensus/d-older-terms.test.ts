// Tests of when a leader commits an entry from an older term (section 5.4.2 and Figure 8 of the paper).
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("6d", "Entries from older terms", () => {
  rows(`
    6d.1 [rule 9] an entry from an older term is not committed, however many servers have it (Figure 8)
      leader, servers 5, log 1 2 5, matchIndex n3=2              | success 2          | commitIndex 0
      leader, servers 5, log 1 2 5, matchIndex n2=2 n3=2 n4=2    | success 2, from n5 | commitIndex 0
      leader, servers 5, log 1 2, matchIndex n2=1 n3=2 n4=2 n5=2 | success 2          | commitIndex 0

    6d.2 [rule 9] an entry from an older term is not committed in small clusters either
      leader, log 1 2 2          | success 3        | commitIndex 0
      leader, servers 2, log 2   | success 1        | commitIndex 0
      leader, servers 1, log 1 4 | heartbeatTimeout | commitIndex 0

    6d.3 [rule 10] when an entry from the leader's term is committed, so are all entries before it
      leader, servers 5, log 1 2 5, matchIndex n2=2 n3=2 | success 3, from n4 | commitIndex 0
      leader, servers 5, log 1 2 5, matchIndex n2=3 n3=2 | success 3, from n3 | commitIndex 3
      leader, servers 1, log 1 4                         | propose            | commitIndex 3

    6d.4 [rules 9, 10] entries from before the leader's term are never committed by counting copies
      leader, log 1 2 2 5 5 | success 3 | commitIndex 0
      leader, log 1 2 2 5 5 | success 4 | commitIndex 4

    6d.5 [rules 1, 9] in a compacted log, indexes continue from the base
      leader, log (6/2) 5 5, commitIndex 6, matchIndex n2=6 n3=6 | success 7 | commitIndex 7
      leader, log (6/2) 5 5, commitIndex 6, matchIndex n2=6 n3=6 | success 6 | commitIndex 6
  `)
})
