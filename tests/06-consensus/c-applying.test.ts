// Tests of how servers apply committed entries.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { group } from "#suite"
import { rows } from "./support/project.ts"

group("6c", "Applying", () => {
  rows(`
    6c.1 [rule 6] committed entries are applied in the same step, each once, in order
      log none | AppendEntries, entries 1 5 5, leaderCommit 3 | apply 1/1 2/5 3/5, lastApplied 3

    6c.2 [rule 6] when commitIndex jumps, no entry after lastApplied is skipped
      log 1 1 5 5 5, commitIndex 2 | AppendEntries, prevLog 5/5, leaderCommit 5 | apply 3/5 4/5 5/5

    6c.3 [rule 6] no entry is applied twice: a duplicate message applies nothing
      log none | AppendEntries, entries 1 5 5, leaderCommit 2 then again | apply 1/1 2/5

    6c.4 [rule 7] an apply effect contains the index and the entry
      log none | AppendEntries, entries 1 5, leaderCommit 2 | apply 1/1 2/5

    6c.5 [rule 7] an uncommitted entry is not applied
      log none | AppendEntries, entries 1 5 5, leaderCommit 1 | apply 1/1
      leader   | propose                                      | apply none

    6c.6 [rules 6, 7] the leader also applies entries; the accepted effect comes before the apply effects
      leader, servers 1, log 4 | propose | effects accepted apply apply

    6c.7 [rule 8] after a restart, a server applies its log from the start, because its state machine is empty
      log 1 5 5 | AppendEntries, prevLog 3/5, entries 5, leaderCommit 4 | apply 1/1 2/5 3/5 4/5
      log 1 5 5 | AppendEntries, prevLog 3/5, leaderCommit 2            | apply 1/1 2/5

    6c.8 [rule 8] in a compacted log, the entries after the base are applied
      log (4/2) 5 5, commitIndex 4 | AppendEntries, prevLog 6/5, leaderCommit 6 | apply 5/5 6/5
  `)
})
