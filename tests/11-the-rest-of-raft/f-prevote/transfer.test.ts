/**
 * Tests leadership transfer (chapter 6): the leader brings a successor up to date, and then sends it TimeoutNow.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { group } from "#suite"
import { rowsWith } from "../support/rows/rows.ts"

group("11f", "Transfer", () => {
  rowsWith(["transfer"])(`
    11f.40 [rule 45] only a leader can start a transfer
      leads 3
        | n2 transferLeadership to n3 or n2 transferLeadership to n2 or n2 transferLeadership to n1 | declined, no TimeoutNow
    11f.41 [rule 45] the successor must be another voter
      leads 4, voters n1 n2 n3
        | transferLeadership to n1 or transferLeadership to n4 or transferLeadership to n9 or transferLeadership to ""
          | declined, eventualTimeoutNow none, takes proposals
    11f.42 [rule 45] a second transfer is declined, and the first continues
      leads 3 | propose then lose n2 then transferLeadership to n2   | not declined
              | transferLeadership to n3 or transferLeadership to n2 | declined, eventualTimeoutNow n2
    11f.43 [rule 46] a successor that has the whole log receives TimeoutNow
      leads 3 | transferLeadership to n2                | not declined, eventualTimeoutNow n2
      elected | success 0 then transferLeadership to n2 | eventualTimeoutNow n2
    11f.44 [rule 46] a successor that is missing entries receives them first, even if they are committed
      leads 3 | partition n2 then 2x propose then 3x heartbeat then lose then heal | commitIndex 3
              | transferLeadership to n2    | no TimeoutNow
              | lose then n2 AppendEntries, from n1, prevLog 1/1, entries 1 then success 3, from n3 |
              | deliverExcept AppendEntries | no TimeoutNow in flight, eventualTimeoutNow n2
    11f.45 [rule 46] a successor also needs the leader's uncommitted entries
      leads 3 | propose then lose then transferLeadership to n2 | no TimeoutNow, eventualTimeoutNow n2, equal log lengths
    11f.46 [rule 46] a successor receives TimeoutNow only once, regardless of its later replies
      leads 3 | transferLeadership to n2 | eventualTimeoutNow n2, eventualTimeoutNow n2, eventualTimeoutNow n2
    11f.47 [rule 47] during a transfer, the leader refuses proposals, and the refusal does not include a leader
      leads 3 |                                                                      | takes proposals
              | 3x heartbeat then propose then lose n2 then transferLeadership to n2 | refuses proposals, eventualTimeoutNow n2, refuses proposals
    11f.48 [rule 47] the other servers still include the leader's name when they refuse proposals
      leads 3 | transferLeadership to n2 |
              | n3 propose               | refused n1
    11f.60 [rule 45] during a membership change, the successor must be a voter in both lists
      leads 4, voters n1 n2 n3, oldVoters n1 n2 n4 | transferLeadership to n3 or transferLeadership to n4 | declined, eventualTimeoutNow none
                                                   | transferLeadership to n2 | not declined, eventualTimeoutNow n2
      leads 2, oldVoters n1 | transferLeadership to n2 | declined
  `)
})
