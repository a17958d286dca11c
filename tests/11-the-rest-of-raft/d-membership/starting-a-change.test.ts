/**
 * Tests when a leader starts a membership change (chapter 4). `../support/membership/rules.ts` also checks
 * every step.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertEqual } from "#suite"
import { project } from "../support/project.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterWithLeader } from "../support/clusters/initial-states.ts"

group("11d", "Starting a change", () => {
  rowsWith(["membership"])(`
    11d.12 [rule 26] only a leader can start a change
      leads 3 | n2 changeMembership n1 n2 | declined, n2 lastIndex 2
      n1      | changeMembership n1 n2    | declined, lastIndex 0
    11d.13 [rule 26] no change starts before an entry from the leader's own term is committed
      leads 3 | n2 timeout then deliverExcept AppendEntries                | n2 leader
              | n2 changeMembership n1 n2                                  | declined, n2 configurations 0
              | settle then 3x n2 heartbeat then n2 changeMembership n1 n2 | not declined, n2 configurations 1
    11d.14 [rule 26] only one change can be in progress at a time
      leads 4 | changeMembership n1 n2 n3                            | not declined, configurations 1
              | changeMembership n1 n2                               | declined, configurations 1
              | settle then 4x heartbeat then changeMembership n1 n2 | not declined, configurations 3
    11d.15 [rule 26] no change starts until the previous change's final configuration is committed
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 then until 2 configurations | configurations 2
                               | changeMembership n1 n2 n3                                | declined, configurations 2
    11d.16 [rule 26] a change is declined if the list of voters is empty or contains a duplicate
      leads 3 | changeMembership none or changeMembership n1 n2 n2 or changeMembership n2 n1 n2 | declined, configurations 0
    11d.17 [rules 25, 28] a leader sends messages only to voters and to servers about to become voters
      leads 5, voters n1 n2 n3 | heartbeatTimeout                                | AppendEntries to n2 n3
                               | changeMembership n1 n2 n4 then heartbeatTimeout | AppendEntries to n2 n3 n4
                               | settle then 6x heartbeat                        |
                               | heartbeatTimeout                                | AppendEntries to n2 n4
  `)

  test("11d.18", "a leader starts its term with a no-op entry", { rules: [27] }, () => {
    const cluster = clusterWithLeader(["membership"])
    cluster.elect("n2")
    cluster.timeout("n2")

    const { log, currentTerm } = cluster.node("n2")
    const entries = log.entries.map(({ term, command }) => [term, command])
    const expected = [
      [1, null],
      [1, "first"],
      [currentTerm, null],
    ]
    assertEqual(entries, expected, `n1 was leader in term 1 and received a command\n${cluster.trace()}\nn2's log`)
    assertEqual(project.chapters.includes("membership"), true, "whether `chapters` includes membership")
  })

  rowsWith(["membership"])(`
    11d.32 [rules 23, 26] a change does not wait for entries that clients wrote in the meantime
      leads 3 | propose then changeMembership n1 n2   | not declined, configurations 1
      leads 3 | changeMembership n1 n2 then propose   | configurations 1
              | success 3, from n2 n3                 | configurations 2
  `)
})
