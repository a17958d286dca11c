// Tests of the replies that a leader gets late, twice, or from a server that it does not know.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("5e", "Late and stray replies", () => {
  rows(`
    5e.1 [rule 12] a successful reply that arrives late does not decrease matchIndex
      leader, log 1 1 2 5 5, matchIndex n2=4 | success 0 or success 2 or success 4 | matchIndex n2=4 n3=0, nextIndex above matchIndex
      leader, log 1 1 2 5 5, matchIndex n2=4 | success 0 or success 2 | unchanged, effects none

    5e.2 [rule 13] nextIndex never drops below matchIndex + 1
      leader, log 1 1 2 5 5, nextIndex n2=4, matchIndex n2=3 | success false                       | nextIndex above matchIndex
      leader, log 1 1 2 5 5, nextIndex n2=5, matchIndex n2=3 | success false then again then again | nextIndex above matchIndex
      leader, log 1 1 2 5 5, matchIndex n2=5                 | success false                       | unchanged, effects none

    5e.3 [rule 13] nextIndex never drops below 1
      leader                                | success false                                  | nextIndex above matchIndex
      leader, log 1 1 2 5 5, nextIndex n2=1 | success false                                  | nextIndex above matchIndex
      leader, log 1 1 2 5 5, nextIndex n2=3 | success false then again then again then again | nextIndex above matchIndex

    5e.4 [rule 14] a server that is not the leader ignores replies
      log 1 2                                            | success 1, from n3     | unchanged, effects none
      log 1 2, nextIndex n2=3 n3=3, matchIndex n2=0 n3=0 | success false, from n3 | unchanged, effects none

    5e.5 [rules 14, 15] a leader ignores a reply from an unknown server
      leader, log 1 5, matchIndex n2=2 n3=2 | success 2, from n9 or success false, from n9 | unchanged, effects none
      leader, log 1 5, matchIndex n2=2 n3=2 | success 2, from n9 then heartbeatTimeout   | AppendEntries to n2 n3
  `)
})
