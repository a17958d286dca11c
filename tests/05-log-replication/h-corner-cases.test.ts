// Tests of log replication in unusual states, and in random ones.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, group, assertTrue, assertMatches, rethrow, assertEqual, show } from "#suite"
import { isDeepStrictEqual } from "#host/values"
import { tryAnyStep } from "../support/raft/any-step.ts"
import type { RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import { successReply, emptyJsonValues, leader, logOf, sentOfType, server, withCommand } from "../support/raft/build.ts"
import { Cluster, type Stepper } from "../support/simulated-cluster/stepped-cluster.ts"
import { eventOf, serverOf } from "../support/tables/notation.ts"
import { formatStep } from "../support/raft/format.ts"
import { makeLogsEqual } from "../support/simulated-cluster/schedule.ts"
import { project, sampledProject, rows } from "./support/project.ts"

const activeLeader = "leader, log 1 5 5, commitIndex 1, nextIndex n2=3"
const formerLeader = "log 1 1 2, nextIndex n2=2, matchIndex n2=1"

group("5h", "Corner cases", () => {
  rows(`
    5h.1 [rule 20] an AppendEntries changes only the log and the known leader
      log 1 1 2, votedFor n2, commitIndex 1 | AppendEntries, prevLog 2/1, entries 3 | unchanged but log leader

    5h.2 [rules 1, 20] \`lead\` changes no other fields
      log 1 2 2, votedFor n1, commitIndex 2, voters n1 n2, oldVoters n1 n3 n4 | lead | unchanged but role leader log nextIndex matchIndex, indexes reset

    5h.3 [rules 2, 4] in a cluster of seven, \`lead\` sends an AppendEntries to all other servers, even if this server has been the leader before
      servers 7, log 1 1 2, nextIndex n2=9 n7=9, matchIndex n2=8 n7=8 | lead | AppendEntries to n2 n3 n4 n5 n6 n7
  `)

  test("5h.4", "any JSON value can be a command", { rules: [8] }, () => {
    for (const command of [0, "", false, { set: { x: [1, null] } }, ["a", 1]]) {
      const node = leader("n1", { currentTerm: 2, log: logOf(1), matchIndex: { n2: 1, n3: 1 } })
      const event = { type: "propose", command } as const

      const proposed = project.step(node, event)
      const afterHeartbeat = project.step(proposed.state, { type: "heartbeatTimeout" })
      // The heartbeat may have carried no entries.
      const answered = project.step(
        afterHeartbeat.state,
        successReply({ from: "n2", to: "n1", term: 2, matchIndex: 1 }),
      )

      const entry = { term: 2, command }
      assertMatches(proposed.state.log.entries[1], entry, `${formatStep(node, event)}\nthe last entry`)
      const answers = proposed.effects.filter(({ type }) => type === "accepted")
      assertMatches(answers, [{ type: "accepted", index: 2, term: 2 }], `${formatStep(node, event)}\nthe reply`)

      const effects = [...proposed.effects, ...afterHeartbeat.effects, ...answered.effects]
      const sentEntries = sentOfType(effects, "AppendEntries", "n2").flatMap(({ entries }) => entries)
      assertMatches(
        sentEntries[0],
        entry,
        `${formatStep(node, event)}, then a heartbeatTimeout\nthe first entry n2 receives`,
      )
    }
  })

  rows(`
    5h.5 [rules 9, 20] refusing a command changes nothing, and votedFor is not reported as the leader
      log 1, leader n2, votedFor n3 | propose | unchanged, refused n2
      log 1, votedFor n3            | propose | unchanged, refused null
      candidate                     | propose | unchanged, refused null

    5h.6 [rules 12, 20] on a leader, an event changes only the fields that the rules mention
      ${activeLeader}, matchIndex n2=1 | propose                           | unchanged but log nextIndex matchIndex, matchIndex n2=1 n3=0
      ${activeLeader}, matchIndex n2=1 | heartbeatTimeout or success false | unchanged but nextIndex
      ${activeLeader}, matchIndex n3=3 | success 2                         | unchanged but nextIndex matchIndex, matchIndex n2=2 n3=3

    5h.7 [rule 5] a former leader sends no AppendEntries
      ${formerLeader}                            | AppendEntries, prevLog 3/2    | AppendEntries to none
      ${formerLeader} or candidate, ${formerLeader} | heartbeatTimeout then propose | AppendEntries to none
      ${formerLeader} or candidate, ${formerLeader} | success 3 or success false    | unchanged, effects none

    5h.8 [rule 5] a leader sends an AppendEntries to all followers on every heartbeatTimeout, even after a proposal
      leader, log 1, matchIndex n2=1 n3=1 | propose then heartbeatTimeout | AppendEntries to n2 n3
                                          | again                         | AppendEntries to n2 n3

    5h.9 [rule 2] leaderCommit is the leader's commitIndex, even if the follower lacks that entry
      leader, log 1 1 2 5 5, commitIndex 4, nextIndex n2=2, matchIndex n2=1 n3=5 | heartbeatTimeout | messages consistent

    5h.10 [rule 7] needSnapshot is repeated at every heartbeat; the follower receives no AppendEntries
      leader, log (5/3) 5, nextIndex n2=3                  | heartbeatTimeout | needSnapshot to n2, AppendEntries to n3
      leader, log (5/3) 5, nextIndex n2=3, matchIndex n2=2 | heartbeatTimeout | AppendEntries to n3
                                                           | again            | needSnapshot to n2
      leader, log (5/3) 5, nextIndex n2=5, matchIndex n2=4 | heartbeatTimeout | AppendEntries to n3
                                                           | again            | needSnapshot to n2

    5h.11 [rules 16, 19] the reply goes to the sender and follows project 4's rules, even if the message starts below commitIndex
      log 1 1, commitIndex 1            | AppendEntries, prevLog 2/1, entries 5       | success 3
      log 1 1, commitIndex 1            | AppendEntries, entries 1 1 5                | success 3
      log 1 1, commitIndex 1            | AppendEntries, prevLog 3/3, entries 5       | success false 0
      log (4/2) 2, commitIndex 5        | AppendEntries, prevLog 4/2, entries 2 5     | log (4/2) 2 5, success 6

    5h.12 [rule 17] a heartbeat also makes its sender the known leader
      log 1 or log 1, leader n3 | AppendEntries, prevLog 1/1 or AppendEntries, prevLog 2/1 | leader n2

    5h.13 [rule 18] a leader does not acknowledge an AppendEntries from its own term
      leader, log 1 5 | AppendEntries, prevLog 1/1, entries 4 5 | unchanged, at most a refusal
  `)

  test("5h.14", "nextIndex may drop below the leader's commitIndex", { rules: [11] }, () => {
    const log = logOf(1, 1, 2, 3, 3)
    const leading = leader("n1", { currentTerm: 3, log, commitIndex: 4, lastApplied: 4, matchIndex: { n3: 5 } })
    const followers = [server("n2", { currentTerm: 3 }), server("n3", { currentTerm: 3, log })]
    makeLogsEqual(new Cluster(sampledProject, [leading, ...followers]))
  })

  test(
    "5h.15",
    "entries are replicated even if their commands are null, empty or equal",
    { rules: [2, 6, 16, 19, 21] },
    () => {
      for (const command of emptyJsonValues) {
        const log = withCommand(logOf(1, 1, 2), command)
        const followers = [server("n2", { currentTerm: 2 }), server("n3", { currentTerm: 2, log })]
        try {
          makeLogsEqual(new Cluster(sampledProject, [leader("n1", { currentTerm: 2, log }), ...followers]))
        } catch (failure) {
          rethrow(failure, `the command of each of the leader's first three entries is ${show(command)}`)
        }
      }
    },
  )

  test("5h.16", "a leader accepts commands, no matter how many entries are uncommitted", { rules: [8] }, () => {
    const node = leader("n1", { currentTerm: 5, log: logOf(...Array<number>(10_000).fill(5)) })

    // `sampledProject` always checks the type of its first result, which is slow for a long log. So make the first call
    // with an empty log.
    sampledProject.step(leader("n1"), { type: "propose", command: "x" })
    const { state, effects } = sampledProject.step(node, { type: "propose", command: "one more" })

    const answers = effects.filter(({ type }) => type === "accepted" || type === "refused")
    const scenario = "the leader receives a command while no follower has any of its 10,000 entries"
    assertMatches(answers, [{ type: "accepted", index: 10_001, term: 5 }], `${scenario}: the reply`)
    assertEqual(state.log.entries.length, 10_001, `${scenario}: the number of entries`)
  })

  rows(`
    5h.17 [rule 19] a message with 100 entries is acknowledged in full; a refusal has matchIndex 0, regardless of what is committed
      log 1 1 2, commitIndex 2 | AppendEntries, prevLog 3/3, entries 5     | success false 0
      log none                 | AppendEntries, entries${" 1".repeat(100)} | success 100
  `)

  test(
    "5h.18",
    "in any state, a server handles any event as the rules say",
    { rules: [2, 3, 5, 7, 8, 9, 10, 11, 12, 13, 14, 16, 17, 18, 19], weight: 10 },
    () => {
      tryAnyStep(sampledProject, { firstSeed: 5800, seedCount: 600 })
    },
  )

  test("5h.19", "the same call always gives the same result, and the state is plain JSON", { rules: [20] }, () => {
    const stepper: Stepper = sampledProject
    const calls: { node: RaftNode; event: RaftEvent; expected: string }[] = []

    const assertPlain = (node: RaftNode, description: string) => {
      const restored: unknown = JSON.parse(JSON.stringify(node))
      assertTrue(isDeepStrictEqual(restored, node), {
        scenario: description,
        expected: "plain JSON data",
        got: show(node),
      })
    }

    const run = (server: string, events: string) => {
      let node = serverOf(server)
      for (const event of events.split(" then ").map((text) => eventOf(text, node))) {
        const { state, effects } = stepper.step(node, event)
        assertPlain(state, formatStep(node, event))
        calls.push({ node, event, expected: JSON.stringify([state, effects]) })
        node = state
      }
    }

    assertPlain({ ...serverOf("log 1"), ...project.lead(serverOf("log 1")).set }, "lead")
    for (const id of ["n1", "n3"]) {
      const leads = "heartbeatTimeout then propose then success false then success false, from n4 then success 3"
      run(`id ${id}, servers 4, leader, log 1 1 5, nextIndex n2=4`, `${leads} then ${leads} then success 4, from n4`)

      const follows = "AppendEntries, prevLog 2/1, entries 5 then AppendEntries, entries 1 then propose"
      run(`id ${id}, log 1`, `${follows} then ${follows} then heartbeatTimeout`)
    }

    for (const { node, event, expected } of calls.toReversed()) {
      const { state, effects } = stepper.step(node, event)
      assertEqual(
        JSON.stringify([state, effects]),
        expected,
        `${formatStep(node, event)}, repeated after other calls\nstate and effects`,
      )
    }
  })

  rows(`
    5h.20 [rules 1, 10, 11] a server that leads for the second time does not rely on what its followers confirmed the first time
      leader, log 1 2 5 | success 3 then lead then success 2 | matchIndex n2=2 n3=0
      leader, log 1 2 5 | success 3 then lead then ${"success false then heartbeatTimeout then ".repeat(5)}answered heartbeat | entry 1 to n2
  `)
})
