// Tests of how a leader updates nextIndex and matchIndex when a follower replies.
// A row is: a server | an event | what must be true afterwards. By default, the server is n1 of three, a follower in
// term 5, and a message comes from n2. `tests/support/tables/rows.ts` explains the words.
import { test, group, assertTrue, assertEqual } from "#suite"
import { successReply, leader, logOf, refusalReply, sentOfType, servers } from "../support/raft/build.ts"
import { formatStep } from "../support/raft/format.ts"
import { project, rows } from "./support/project.ts"

group("5d", "What a leader learns from replies", () => {
  rows(`
    5d.1 [rule 10] a successful reply sets the follower's matchIndex to the value in the reply
      leader, log 1 1 2 5 5                                  | success 5 | matchIndex n2=5 n3=0, nextIndex above matchIndex
      leader, log 1 1 2 5 5, nextIndex n2=4                  | success 3 | matchIndex n2=3 n3=0, nextIndex above matchIndex
      leader, log 1 1 2 5 5, nextIndex n2=4, matchIndex n2=2 | success 5 | matchIndex n2=5 n3=0, nextIndex above matchIndex
      leader, log 1 1 2 5 5, matchIndex n2=3                 | success 4 | matchIndex n2=4 n3=0, nextIndex above matchIndex

    5d.2 [rule 10] matchIndex comes from the reply, not from the leader's log
      leader, log 1 1 2 5 5                 | success 2 | matchIndex n2=2 n3=0
      leader, log 1 1 2 5 5, nextIndex n2=3 | success 2 | matchIndex n2=2 n3=0

    5d.3 [rule 6] after a successful reply, the leader sends the next entries
      leader, log 1 1 2 5 5, nextIndex n2=3 | success 3 then answered heartbeat | entry 4 to n2

    5d.4 [rules 6, 10] a new command is sent by the time the follower has replied to the next heartbeat
      leader, log 1, matchIndex n2=1 n3=1 | propose then answered heartbeat | entry 2 to n2 n3
  `)

  test("5d.5", "a message carries at most maxEntries entries", { rules: [3] }, () => {
    const node = leader("n1", { log: logOf(...Array.from({ length: 250 }, () => 1)), nextIndex: { n2: 1, n3: 1 } })

    const afterHeartbeat = project.step(node, { type: "heartbeatTimeout" })
    const answered = project.step(afterHeartbeat.state, successReply({ from: "n2", to: "n1", term: 1, matchIndex: 10 }))
    const proposed = project.step(answered.state, { type: "propose", command: "set x 1" })

    const messages = [afterHeartbeat, answered, proposed].flatMap(({ effects }) => sentOfType(effects, "AppendEntries"))
    const most = Math.max(...messages.map(({ entries }) => entries.length))
    assertTrue(most <= 100, {
      scenario: "a follower that lacks 250 entries",
      expected: "at most 100 entries in one AppendEntries",
      got: String(most),
    })
  })

  rows(`
    5d.6 [rule 11] a refusal moves nextIndex back
      leader, log 1 1 2 5 5, nextIndex n2=2                  | success false then answered heartbeat | entry 1 to n2
      leader, log 1 1 2 5 5, nextIndex n2=4, matchIndex n2=2 | success false then answered heartbeat | entry 3 to n2
      leader, log 1 1 2 5 5, matchIndex n2=4                 | success false then answered heartbeat | entry 5 to n2

    5d.7 [rule 11] a retry after a refusal starts from the new nextIndex, not from the old one
      leader, log 1 1 2 5 5, nextIndex n2=4 | success false | retries before 3
      leader, log 1 1 2 5 5, nextIndex n2=2 | success false | retries before 1

    5d.8 [rule 11] repeated refusals move nextIndex back to the start of the log
      leader, log 1 1 1 1 1 | ${"success false then heartbeatTimeout then ".repeat(6)}answered heartbeat | entry 1 to n2

    5d.9 [rule 11] a refusal never changes matchIndex
      leader, log 1 1 2 5 5, matchIndex n2=2 | success false 5 | matchIndex n2=2 n3=0
      leader, log 1 1 2 5 5, matchIndex n2=5 | success false   | matchIndex n2=5 n3=0
  `)

  test("5d.10", "a reply changes nextIndex and matchIndex only for its sender", { rules: [10, 11] }, () => {
    const node = leader("n1", { voters: servers(4), currentTerm: 5, log: logOf(1, 2, 3), nextIndex: { n2: 3 } })
    for (const reply of [
      successReply({ from: "n2", to: "n1", term: 5, matchIndex: 2 }),
      refusalReply({ from: "n2", to: "n1", term: 5 }),
    ]) {
      const { nextIndex, matchIndex } = project.step(node, reply).state
      assertEqual([nextIndex["n3"], nextIndex["n4"]], [4, 4], `${formatStep(node, reply)}\nnextIndex of n3 and n4`)
      assertEqual([matchIndex["n3"], matchIndex["n4"]], [0, 0], `${formatStep(node, reply)}\nmatchIndex of n3 and n4`)
    }
  })

  rows(`
    5d.11 [rule 7] if nextIndex falls below the base, the leader returns needSnapshot
      leader, log (5/3) 4 4, nextIndex n2=6, matchIndex n3=7 | success false then heartbeatTimeout | needSnapshot to n2, AppendEntries to n3
      leader, log (5/3) 4 4, nextIndex n2=6, matchIndex n3=7 | success false then propose then heartbeatTimeout | AppendEntries to n3

    5d.12 [rules 5, 6] every server with a nextIndex receives the log, even a non-voting one
      leader, log 1 2, nextIndex n9=3, matchIndex n2=2 n3=2 n9=0 | heartbeatTimeout              | AppendEntries to n2 n3 n9
      leader, log 1 2, nextIndex n9=3, matchIndex n2=2 n3=2 n9=0 | success 2, from n9            | matchIndex n2=2 n3=2 n9=2
      leader, log 1 2, nextIndex n9=3, matchIndex n2=2 n3=2 n9=2 | propose then answered heartbeat | entry 3 to n9
  `)
})
