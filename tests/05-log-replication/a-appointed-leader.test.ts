// Tests of `lead`, which makes a server the leader.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("5a", "An appointed leader", () => {
  rows(`
    5a.1 [rule 1] \`lead\` makes the server the leader of its current term
      log 1 2 | lead | leader, leader n1, currentTerm 5, servers 3

    5a.2 [rule 1] each nextIndex starts just after the leader's last entry, and each matchIndex at 0
      id n2, servers 5                | lead | indexes reset
      id n2, servers 5, log 1 1 2     | lead | indexes reset
      id n2, servers 5, log (4/2) 2 3 | lead | indexes reset
      log (4294967293/2) 2 3 3 4 4    | lead | indexes reset

    5a.3 [rule 1] \`lead\` resets nextIndex and matchIndex left over from the server's last term as leader
      log 1 1 2 4, nextIndex n2=2 n3=9, matchIndex n2=1 n3=8         | lead | indexes reset
      leader, log 1 1 2 4, nextIndex n2=2 n3=9, matchIndex n2=1 n3=8 | lead | indexes reset
  `)
})
