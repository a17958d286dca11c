/**
 * Tests unusual membership changes (chapter 4): repeated and replaced requests, servers that join or leave, and changes
 * together with other chapters. `configurations.test.ts` has the basic cases.
 *
 * The notation of the rows is explained in `../support/rows/rows.ts`.
 */
import { test, group, assertEqual, forSeeds } from "#suite"
import type { Json } from "../../../projects/03-planning/contract.ts"
import { appendEntries, leader, logOf, servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { checkInterleavings } from "../support/random-walks/interleavings.ts"
import { addReplicationModels, runRandomReplicationWalks } from "../support/random-walks/replication-walk.ts"
import { rowsWith } from "../support/rows/rows.ts"
import { clusterWithLeader, clusterFromText } from "../support/clusters/initial-states.ts"
import { runFullSchedule } from "../support/clusters/schedule.ts"

// In addition to the assertions of these tests, `rules.ts` checks every step against the chapter's rules.

group("11d", "Every kind of change", () => {
  test(
    "11d.3",
    "the latest configuration is found wherever it is in a long message or log",
    { rules: [20, 21] },
    () => {
      const only = (...voters: readonly string[]): Json => ({
        type: "configuration",
        voters: [...voters],
        oldVoters: [],
      })
      const lookalikes: readonly Json[] = [null, "configuration", { type: "x" }]
      const filler = Array.from({ length: 1_500 }, (_, i) => lookalikes[i % lookalikes.length] ?? null)
      const commands = [only("n1", "n2"), only("n2", "n3"), ...filler, only("n2", "n4"), only("n2", "n5"), "last"]
      const entries = commands.map((command) => ({ term: 5, command }))
      const cluster = clusterFromText(["membership"], "n1")

      /**
       * Sends n1 the log of the leader of `term`, which consists of the first `kept` entries and a no-op entry. Checks
       * that n1 then uses `voters`.
       */
      const overwrite = ({ term, kept, voters }: { term: number; kept: number; voters: readonly string[] }): void => {
        const log = { ...logOf(), entries: [...entries.slice(0, kept), { term, command: null }] }
        const prevLogIndex = term === 5 ? 0 : kept // at first, n1's log is empty
        cluster.handle("n1", appendEntries(leader("n2", { currentTerm: term, log }), "n1", prevLogIndex))
        assertEqual(cluster.node("n1").voters, voters, `${cluster.trace()}\nthe voters`)
      }

      overwrite({ term: 5, kept: entries.length, voters: ["n2", "n5"] })
      overwrite({ term: 6, kept: entries.length - 1, voters: ["n2", "n5"] })
      overwrite({ term: 7, kept: entries.length - 2, voters: ["n2", "n4"] })
      overwrite({ term: 8, kept: entries.length - 3, voters: ["n2", "n3"] })
      overwrite({ term: 9, kept: 1, voters: ["n1", "n2"] })
      overwrite({ term: 10, kept: 0, voters: servers(3) })

      const more = [only("n3", "n4"), ...filler].map((command) => ({ term: 10, command }))
      const log = { ...logOf(), entries: [...cluster.node("n1").log.entries, ...more] }
      cluster.handle("n1", appendEntries(leader("n2", { currentTerm: 10, log }), "n1", 1))
      assertEqual(cluster.node("n1").voters, ["n3", "n4"], `${cluster.trace()}\nthe voters`)
    },
  )

  rowsWith(["membership"])(`
    11d.33 [rule 26] requesting the list that is in effect is a change like any other
      leads 3 | changeMembership n1 n2 n3 or changeMembership n3 n1 n2 | not declined, configurations 1, oldVoters n1 n2 n3
              | 4x heartbeat                                           | all configurations 2, all oldVoters none
      leads 1 | changeMembership n1                                    | not declined, configurations 2, commitIndex 4
              | changeMembership n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11    | not declined
    11d.34 [rules 26, 28] a request that is declined does not disturb the change that is waiting
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4               | not declined
                               | changeMembership none or changeMembership n1 n1 | declined
                               | 6x heartbeat                               | voters n1 n2 n3 n4, oldVoters none
    11d.35 [rule 28] a new server need not have the entries that were appended after the request
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 then 3x propose then success 1, from n4 | configurations 0
                               | success 2, from n4                                                   | configurations 1
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 then propose then success 3 then success 2, from n4 | configurations 1
    11d.36 [rule 28] a change that is requested again replaces the first request, and starts anew
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 then propose | not declined
                               | changeMembership n1 n2 n3 n4              | declined
                               | success 2, from n4                        | configurations 0
  `)

  test("11d.37", "any list of voters can be replaced by any other", { rules: [22, 23, 24, 25, 28] }, () => {
    const lists = ["n1", "n2", "n1 n2", "n2 n3", "n1 n2 n3", "n3 n4 n5", "n5 n4 n3 n2 n1"].map((ids) => ids.split(" "))
    for (const from of lists.filter(([first]) => first === "n1")) {
      for (const voters of lists) {
        const cluster = clusterWithLeader(["membership"], 5, { voters: from })
        cluster.handle("n1", { type: "changeMembership", voters })
        cluster.heartbeatRounds("n1", 8, ({ id, commitIndex }) => !voters.includes(id) || commitIndex === 4)

        const [first = ""] = voters
        cluster.elect(first)
        cluster.propose(first, "after the change")

        const end = lastIndex(cluster.node(first).log)
        const isDone = (id: string): boolean => !voters.includes(id) || cluster.node(id).commitIndex >= end
        cluster.heartbeatRounds(first, 8, ({ id }) => isDone(id))
        const late = servers(5).filter((id) => !isDone(id))
        if (late.length > 0)
          assertEqual(late, [], `${cluster.trace()}\nnew voters that have not committed the next command`)
      }
    }
  })

  rowsWith(["membership", "snapshots"])(`
    11d.38 [rules 23, 26] a change starts and ends even if the whole log was compacted
      leads 3 | compact then changeMembership n1 n2 | not declined, oldVoters n1 n2 n3
      voters n1 n2, oldVoters n1 n2 n3, log (4/2), elected | success all then success all | voters n1 n2, oldVoters none
  `)

  rowsWith(["membership"])(`
    11d.39 [rules 24, 28] a leader accepts commands during every phase of a change, even one that removes it
      leads 4, voters n1 n2 n3 | changeMembership n2 n3 n4 | takes proposals
                               | until 1 configurations    | takes proposals
                               | until 2 configurations    | takes proposals
  `)

  rowsWith(["membership", "prevote"])(`
    11d.40 [rule 28] a waiting change is also declined if the leader steps down in its own term
      leads 4, voters n1 n2 n3 | changeMembership n1 n2 n3 n4 then 2x timeout | follower, declined
  `)

  rowsWith(["membership"])(`
    11d.41 [rules 21, 26] a configuration that was removed from the log does not hold up the next change
      leads 3 | 3x propose then changeMembership n1 n2 then lose           | configurations 1
              | n2 elect then 3x n2 heartbeat then elect then 3x heartbeat | configurations 0, leader, commitIndex 4
              | changeMembership n1 n3                                     | not declined
    11d.49 [rule 29] a new server starts no election while it catches up, even if it has other servers' uncommitted changes
      configured 4, voters n1 n2, oldVoters n2 n3 | n4 timeout | n4 follower, no RequestVote
    11d.50 [rule 29] a server that is being added starts elections before its configuration is committed
      configured 4, voters n4, oldVoters n1 n2 n3 | n4 timeout | n4 candidate, RequestVote to n1 n2 n3
    11d.51 [rule 29] a server that is not a voter still votes and accepts entries, even from a server that it does not know
      voters none or voters n2 n3 | RequestVote, from n4, term 6             | voteGranted
                                  | AppendEntries, from n4, entries 6        | success 1, leader n4
      voters n1                   | RequestVote, from n4, term 6             | voteGranted
  `)

  rowsWith(["membership", "snapshots"])(`
    11d.52 [rules 21, 28, 29] if no configuration is left in the log, the snapshot's is in effect
      n1 | InstallSnapshot 7/4, voters n2 n4, oldVoters n1 n2 | voters n2 n4, oldVoters n1 n2
         | InstallSnapshot 9/4, voters n2 n4                  | voters n2 n4, oldVoters none
         | timeout                                            | follower, no RequestVote
      configured 3, voters n1 n2 n4, oldVoters n1 n2 n3
        | InstallSnapshot 2/2, term 2, voters n1 n5 or InstallSnapshot 9/2, term 2, voters n1 n5 | voters n1 n5, oldVoters none
      leads 4 | changeMembership n1 n2 n3 then 4x heartbeat then compact | voters n1 n2 n3
              | changeMembership n1 then lose                            | voters n1
              | n2 elect then 3x n2 heartbeat                            | voters n1 n2 n3, oldVoters none
  `)

  rowsWith(["membership"])(`
    11d.53 [rule 30] a server that is leaving starts elections after a crash too, when it does not know what is committed
      leads 4, voters n1 n2 n3
        | changeMembership n1 n2 n3 n4 then 6x heartbeat then n4 elect then 3x n4 heartbeat | n4 leader
        | n4 changeMembership n1 n2 n3 then n4 until 4 configurations then lose | n4 voters n1 n2 n3, n4 oldVoters none
        | n4 restart then n4 timeout                                            | n4 candidate
  `)

  rowsWith(["membership", "prevote"])(`
    11d.55 [rule 29] a server that is not a voter still answers a PreVote
      voters none, leaderSilent or voters n2 n3, leaderSilent | PreVote, from n4 | would vote
  `)

  test(
    "11d.57",
    "random schedules with membership changes and snapshots",
    { rules: [20, 21, 23, 25, 26, 28, 29, 30], timeFactor: 5 },
    () => {
      forSeeds({ first: 71, count: 12 }, (seed) => {
        runFullSchedule({ seed, voters: 3, spare: 2, steps: 250, chapters: ["membership", "snapshots"] })
      })
    },
  )

  test(
    "11d.58",
    "random events on one server",
    { rules: [20, 21, 22, 23, 24, 25, 26, 28, 29, 30], timeFactor: 3 },
    () => {
      // A random walk gives one server random events, and a model compares each step with the spec. The second argument
      // is the number of walks.
      runRandomReplicationWalks(["membership", "transfer"], 30)
      runRandomReplicationWalks(["membership", "snapshots"], 30)
    },
  )

  test("11d.59", "random events on one server, while reads wait", { rules: [23, 24, 28, 29], timeFactor: 3 }, () => {
    runRandomReplicationWalks(["membership"], 12, ["reads"])
  })

  test(
    "11d.60",
    "a membership change is interleaved with the leader's other work",
    { rules: [20, 23, 24, 25, 26, 28, 29, 30], timeFactor: 3 },
    () => {
      for (const name of ["change", "removal"] as const) checkInterleavings(name, addReplicationModels)
    },
  )
})
