// Tests of how a follower handles an AppendEntries.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, group } from "#suite"
import { tryAnyStep } from "../support/raft/any-step.ts"
import { sampledProject, rows } from "./support/project.ts"

group("5f", "What a follower does", () => {
  rows(`
    5f.1 [rule 16] if a message matches a follower's log, the follower appends the entries and replies with success
      log 1 1 | AppendEntries, prevLog 2/1, entries 5 5 | log 1 1 5 5, success

    5f.2 [rule 16] a conflicting entry is removed, along with all entries that follow it
      log 1 1 2 2 2 | AppendEntries, prevLog 2/1, entries 3 | log 1 1 3

    5f.3 [rule 16] a follower refuses a message that does not match its log and leaves the log unchanged
      log 1 1   | AppendEntries, prevLog 3/1, entries 5 | log 1 1, success false
      log 1 1 2 | AppendEntries, prevLog 3/3, entries 5 | log 1 1 2, success false
      log none  | AppendEntries, prevLog 2/1            | log none, success false

    5f.4 [rule 16] a heartbeat is checked like any other message and removes nothing
      log 1 1 2 2 | AppendEntries, prevLog 2/1 | log 1 1 2 2, success
      log 1 1 2 2 | AppendEntries, prevLog 3/3 | success false

    5f.5 [rule 17] the sender becomes the known leader, even if its message does not match the log
      follower or leader n3 | AppendEntries, entries 5 or AppendEntries, prevLog 2/3, entries 5 | leader n2

    5f.6 [rules 16, 17] a follower accepts entries even from an unknown leader, because its voter list may be out of date
      log 1 1 | AppendEntries, from n4, prevLog 2/1, entries 5 | log 1 1 5, success 3, leader n4

    5f.7 [rule 18] a leader accepts no entries from another server in its own term
      leader, log 1 5 | AppendEntries, prevLog 1/1, entries 4 5 | leader, leader n1, log 1 5

    5f.8 [rule 19] matchIndex in the reply is the index of the last entry in the message
      log 1 1 | AppendEntries, prevLog 2/1, entries 5 5 | success 4
      log 1 1 | AppendEntries, prevLog 2/1              | success 2

    5f.9 [rule 19] matchIndex does not cover later entries in the log, because they may come from another leader
      log 1 1 2 2 2 | AppendEntries, prevLog 1/1, entries 1 | success 2
      log 1 1 2 2 2 | AppendEntries, prevLog 1/1            | success 1

    5f.10 [rule 19] matchIndex is the same whether or not the follower already had the entries
      log 1 1 5 | AppendEntries, prevLog 1/1, entries 1 5 5 | success 4
      log 1 1 5 | AppendEntries, entries 1 1                | success 2

    5f.11 [rule 19] a refusal has matchIndex 0
      log 1 1 2 | AppendEntries, prevLog 3/3, entries 5 | success false 0

    5f.12 [rule 19] matchIndex covers only the message's entries, even if more are committed
      log 1 1 2 2, commitIndex 3 | AppendEntries, prevLog 1/1 | success 1

    5f.13 [rule 19] in a compacted log, indexes continue from the base
      log (4/2) 2, commitIndex 4 | AppendEntries, prevLog 5/2, entries 5 | log (4/2) 2 5, success 6
  `)

  test(
    "5f.14",
    "in random states and roles, a step for an AppendEntries follows every rule",
    { rules: [16, 19] },
    () => {
      tryAnyStep(sampledProject, { firstSeed: 5400, seedCount: 300, only: "AppendEntries" })
    },
  )
})
