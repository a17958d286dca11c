/**
 * Tests how new servers join a cluster (chapter 4). `../support/membership/rules.ts` also checks
 * every step.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, rethrow, assertEqual } from "#suite"
import { servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { FullCluster } from "../support/clusters/full-cluster.ts"
import { stepWith } from "../support/project.ts"
import { rowsWith } from "../support/rows/rows.ts"

group("11d", "New servers", () => {
  rowsWith(["membership"])(`
    11d.19 [rule 28] a new server receives the log first; the change is appended only once that server has caught up
      leads 5, voters n1 n2 n3
        | 5x propose then 7x heartbeat                                         | commitIndex 7
        | partition n5 then changeMembership n1 n2 n3 n4 n5 then 10x heartbeat | configurations 0, n4 lastIndex 7
        | heal then 13x heartbeat                                              | configurations 2, voters n1 n2 n3 n4 n5
    11d.20 [rule 28] a new server that has replied but is missing entries does not count as caught up
      leads 4, voters n1 n2 n3
        | 5x propose then 3x heartbeat then changeMembership n1 n2 n3 n4 then success 2, from n4 | configurations 0
    11d.21 [rule 28] servers that are catching up do not count towards a majority
      leads 5, voters n1 n2 n3
        | partition n2 n3 n5 then changeMembership n1 n2 n3 n4 n5 then 4x heartbeat | n4 lastIndex 2
        | propose then heartbeat                                                    | commitIndex 2, n4 lastIndex 3
    11d.22 [rule 28] if a new server never starts, the change that adds it can be replaced by another
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n9 then 3x heartbeat | not declined
                               | changeMembership n1 n2 n3 n4 | declined
                               | 6x heartbeat                 | voters n1 n2 n3 n4, oldVoters none, peers n2 n3 n4
      leads 3, voters n1 n2 | changeMembership n1 n2 n9 then 3x heartbeat | not declined
                            | changeMembership n1 n2 n3                   | declined
                            | 6x heartbeat                                | voters n1 n2 n3, oldVoters none, peers n2 n3
      leads 2, voters n1 | changeMembership n1 n9 then 3x heartbeat | not declined
                         | changeMembership n1 n2                   | declined
                         | 6x heartbeat                             | voters n1 n2, oldVoters none, peers n2
    11d.23 [rules 25, 28] if the leader steps down while new servers catch up, the change is declined and never appended
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4      | not declined
                               | success false, term 7             | declined
                               | lose then elect then 3x heartbeat | configurations 0, peers n2 n3
    11d.24 [rule 28] a change does not wait for an old voter that does not respond
      leads 4, voters n1 n2 n3
        | partition n3 then propose then settle then changeMembership n1 n2 n3 n4 then 6x heartbeat | n4 voters n1 n2 n3 n4
    11d.26 [rule 28] a change waits for every new server, regardless of its position in the list
      leads 6, voters n1 n2 n3
        | partition n4 or partition n5 or partition n6         |
        | changeMembership n4 n5 n6 n1 n2 n3 then 4x heartbeat | configurations 0
    11d.27 [rules 25, 28] when a server is added, the leader keeps what it knows about the others
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 | matchIndex n2=2 n3=2 n4=0
  `)

  test(
    "11d.28",
    "a client may name a new server `constructor` or `__proto__`, which every object has",
    { rules: [28] },
    () => {
      for (const name of ["constructor", "__proto__", "toString", "10"]) {
        try {
          const all = [...servers(3), name]
          const cluster = new FullCluster(all, { step: stepWith(["membership"]), voters: servers(3) })
          cluster.elect("n1")
          cluster.heartbeatRounds("n1", 3)
          cluster.handle("n1", { type: "changeMembership", voters: all })
          cluster.heartbeatRounds("n1", 12)

          const { voters, oldVoters, log } = cluster.node("n1")
          const end = lastIndex(cluster.node(name).log)
          assertEqual({ voters, oldVoters }, { voters: all, oldVoters: [] }, `${cluster.trace()}\nthe voters`)
          assertEqual(end, lastIndex(log), `${cluster.trace()}\nthe end of ${name}'s log`)
        } catch (failure) {
          const trap =
            "in nextIndex and matchIndex, use `Object.hasOwn` to look it up and `Object.fromEntries` to store it"
          rethrow(
            failure,
            `a client adds a server named "${name}", which JavaScript treats specially as a key (${trap})`,
          )
        }
      }
    },
  )

  rowsWith(["membership"])(`
    11d.29 [rule 28] a new server needs the uncommitted entries too before it counts as caught up
      leads 4, voters n1 n2 n3 | 5x propose then changeMembership n1 n2 n3 n4 then success 2, from n4 | configurations 0
    11d.30 [rule 28] if a change is replaced, the servers added by the new change must catch up with the current log
      leads 5, voters n1 n2 n3 | changeMembership n1 n2 n3 n5 then 20x propose         | configurations 0
                               | changeMembership n1 n2 n3 n4 then success 10, from n4 | configurations 0
    11d.31 [rules 25, 28] a removed server that has since lost its log receives the whole log when it is added back
      leads 3 | changeMembership n1 n2 then 6x heartbeat | configurations 2, peers n2
              | changeMembership n1 n2 n3                | configurations 2, peers n2 n3
              | n3 has 0                                 | leader
  `)
})
