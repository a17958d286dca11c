/**
 * Tests that project 11's replica handles requests as project 10's does, also in batches and together with the new
 * chapters.
 *
 * The notation of the rows and inputs is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { Request } from "../../../projects/10-the-system/contract.ts"
import type { FullInput } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { mixedTexts } from "../../support/mixed-sizes.ts"
import { addresses, plain } from "../../support/store/requests.ts"
import { replicaRows } from "../../support/tables/replica-rows.ts"
import { successReply, appendEntries, leader, logOf, servers } from "../../support/raft/build.ts"
import { project, generousLimits, stepWith } from "../support/project.ts"
import { requestInput, Server } from "../support/replica/replicas.ts"
import { leaderOfThree, startWith } from "../support/replica/rows.ts"

group("11h", "Requests, as in project 10", () => {
  replicaRows(startWith([]))(`
    11h.14 [58] a request waits while its entry may still be committed, even if the server no longer leads
      leads | a: SET k v and b: INCR n then success false, term 2 then heartbeatTimeout | no replies
            | AppendEntries, term 2, prevLog 2/1, leaderCommit 2                    | a OK, b 1
      leads | a: INCR n and b: INCR n and c: INCR n                                 | no replies
            | n2 leads 2: INCR n (commit 2, after 1/1)                              | a 1, b TRYAGAIN, c TRYAGAIN
      leads | a: INCR n and b: INCR n and c: INCR n then n3 leads 2: SET n 5        | no replies
            | electionTimeout then voteGranted true then d: INCR n                  | no replies
            | b gives up and c gives up                                             | b UNKNOWN, c UNKNOWN
            | success all                                                           | a TRYAGAIN, d 6
      leads | a: INCR n and b: INCR n and c: INCR n then n3 leads 2: SET n 5        | no replies
            | electionTimeout then voteGranted true then d: INCR n and d gives up   | d UNKNOWN
            | success all                                                           | a TRYAGAIN, b TRYAGAIN, c TRYAGAIN
    11h.15 [57 58] a client may give up in the batch that brings its request, and the request is still applied
      leads | a: INCR n and a gives up | a UNKNOWN, appended INCR n
            | b: INCR n then success all | b 2
      alone | a: INCR n and a gives up | a 1
      leads | a: INCR n                | no replies
            | success 1 and a gives up | a 1
  `)

  test(
    "11h.16",
    "a request gets TRYAGAIN if a leader's no-op entry or a configuration replaces its entry",
    { rules: [58] },
    () => {
      for (const command of [null, { type: "configuration", voters: [...servers(3)], oldVoters: [] }]) {
        const n1 = leaderOfThree()
        n1.handleText(["a: SET k v"])
        const log = { ...logOf(), entries: [{ term: 2, command }] }
        n1.handle(appendEntries(leader("n2", { currentTerm: 2, log, commitIndex: 1 }), "n1", 0))
        assertEqual(
          n1.replyTexts,
          ["a TRYAGAIN"],
          `a's entry is replaced by a committed one with the command ${show(command)}`,
        )
      }
    },
  )

  test("11h.17", "an entry's command is the request, with nothing added or changed", { rules: [58] }, () => {
    const command = { name: "set", args: ["", "Zoë \r\n☃"] }
    const requests: readonly Request[] = [
      { type: "plain", command },
      { type: "open" },
      { type: "once", session: "1", sequence: 999_999_999_999_999, command },
      { type: "plain", command },
    ]

    const n1 = leaderOfThree()
    n1.handle(...requests.map((request) => ({ type: "request" as const, client: "a", request, connection: 7, now: 9 })))
    const commands = n1.node.log.entries.map((entry) => entry.command)
    assertEqual(commands, requests, "four requests arrive with a connection and a time: the commands in the log")
  })

  replicaRows(startWith([]))(`
    11h.18 [59] a refusal in the leader's term makes it forget what that follower has, and nothing else does
      leads | a: INCR n then success 1, from n2 n3                  | matchIndex n2=1 n3=1
            | success false, term 0 and success false, from n9      | matchIndex n2=1 n3=1
            | success false                                         | matchIndex n2=0 n3=1
      leads | a: open and b: open and c: open then success 3, from n2 n3            | matchIndex n2=3 n3=3
            | success false, conflict 3/null and success false, from n3, conflict 1/null | matchIndex n2=0 n3=0
  `)

  replicaRows(startWith(["reads", "transfer"]))(`
    11h.19 [59] a successor that has lost entries gets them again too
      leads | n2 follows then a: open then transferLeadership to n2 then success false | matchIndex n2=0 n3=0
    11h.34 [58 60] a candidate, its voters, and a leader during a transfer know of no leader for a request
      n1    | n2 leads 1: then electionTimeout and a: SET k v and b: GET k           | a CLUSTERDOWN, b CLUSTERDOWN
      leads | n2 follows then transferLeadership to n3 and a: SET k v and b: INCR n | a CLUSTERDOWN, b CLUSTERDOWN
      n1    | RequestVote, term 1 and a: SET k v and b: GET k                        | a CLUSTERDOWN, b CLUSTERDOWN
    11h.35 [58 60] a batch may contain a change of leader
      n1    | a: INCR n and n2 leads 1: and b: INCR n and c: GET n | a CLUSTERDOWN, b MOVED 0 10.0.0.2:8002, c MOVED 0 10.0.0.2:8002
      leads | a: INCR n and AppendEntries, from n3, term 2 and b: INCR n | b MOVED 0 10.0.0.3:8003
      leads | a: INCR n and success false, term 2 and b: INCR n          | b CLUSTERDOWN
    11h.36 [58 61] a read that follows or precedes a write on its connection can be given up
      leads | w: SET k v (on 1) and r: GET k (on 1) then r gives up | r UNKNOWN
            | n2 follows                                            | w OK
      leads | r: GET k (on 1) then w: SET k v (on 1) then r gives up | r UNKNOWN
            | n2 follows                                             | w OK
      leads | r: GET k (on 1) then s: GET k (on 1) then r gives up   | r UNKNOWN
            | n2 follows                                             | s null
  `)

  test("11h.37", "a redirect puts a host with colons in brackets", { rules: [58, 60] }, () => {
    const n2 = { raft: { host: "::2", port: 7002 }, client: { host: "fe80::2", port: 8002 } }
    const n1 = new Server("n1", { chapters: ["reads"], cluster: { ...addresses, n2 } })
    n1.handleText(["n2 leads 1:", "a: SET k v", "b: GET k"])
    const expected = ["a MOVED 0 [fe80::2]:8002", "b MOVED 0 [fe80::2]:8002"]
    assertEqual(
      n1.replyTexts,
      expected,
      "n2 leads, and its client address has the host fe80::2; SET k v and GET k at n1",
    )
  })

  test(
    "11h.38",
    "any value can identify a client, and two that look alike are different clients",
    { rules: [58, 60] },
    () => {
      const clients: readonly unknown[] = [0, "", false, "0", { id: 1 }, { id: 1 }, () => 1]
      const options = { ...generousLimits, step: stepWith(["reads"]), cluster: addresses, compactAt: 1_000 }

      for (const line of ["INCR n", "GET n"]) {
        for (const gone of [0, 4]) {
          const inputs: readonly FullInput<unknown>[] = [
            ...clients.map((client) => ({ type: "request" as const, client, request: plain(line) })),
            { type: "giveUp", client: clients[gone] },
            { type: "heartbeatTimeout" },
          ]
          const start = project.startFullReplica<unknown>(leaderOfThree(options).node)
          const first = project.handleAll(options, start, inputs)

          const messages = first.outputs.filter((output) => output.type === "send").map(({ message }) => message)
          const confirms = messages.filter((message) => message.type === "Confirm")
          const second = project.handleAll(options, first.replica, [
            successReply("n2", "n1", 1, first.replica.node.log.entries.length),
            ...confirms.map((confirm) => ({
              ...confirm,
              type: "ConfirmResponse" as const,
              from: confirm.to,
              to: "n1",
            })),
            { ...successReply("n2", "n1", 2, 0), success: false },
          ])

          const answeredIndexes = ({ outputs }: typeof first) => {
            const replies = outputs.filter((output) => output.type === "reply")
            return replies.map(({ client }) => clients.indexOf(client)).toSorted()
          }
          const scenario = `the clients ${show(clients)} send ${line}, and the one at position ${gone} gives up`
          assertEqual(answeredIndexes(first), [gone], `${scenario}: the positions of those that get a reply`)
          const rest = [...clients.keys()].filter((i) => i !== gone)
          assertEqual(
            answeredIndexes(second),
            rest,
            `${scenario}; the others reply, and n1 steps down: those that get a reply now`,
          )
        }
      }
    },
  )

  replicaRows(startWith(["reads", "transfer"]))(`
    11h.42 [60] a read is served as usual during a transfer, and in a joint configuration
      leads                                  | n2 follows then transferLeadership to n3 | no replies
                                             | a: GET k then n2 follows                 | a null, not saved
      leads, voters n1, oldVoters n1 n2 n3   | n2 follows                               | no replies
                                             | a: GET k                                 | no replies, not saved
                                             | n2 follows                               | a null
      leads, voters n2, oldVoters n1 n2 n3   | n2 follows then a: GET k then n2 follows | a null, not saved
  `)

  test(
    "11h.88",
    "more than a thousand requests can arrive and wait together",
    { rules: [57, 58, 60], timeFactor: 3 },
    () => {
      // `#` stands for the client's number.
      const cases = [
        { line: "INCR n", batches: 1, size: 1_100 },
        { line: "ECHO #", batches: 1, size: 1_100 },
        { line: "ECHO #", batches: 150, size: 1 },
      ] as const

      for (const { line, batches, size } of cases) {
        const n1 = leaderOfThree({ chapters: ["reads"] })
        const numbers = Array.from({ length: batches * size }, (_, i) => String(i + 1))
        const inputs = numbers.map((number) => requestInput(number, plain(line.replace("#", number))))
        for (let i = 0; i < batches; i++) n1.handle(...inputs.slice(i * size, (i + 1) * size))
        n1.handleText(["n2 follows"])

        const right = n1.replies.filter(({ client, reply }) => "value" in reply && String(reply.value) === client)
        const scenario = `${numbers.length} clients send ${line.replace("#", "with their number")}, ${size} at a time; then n2 replies`
        assertTrue(right.length === numbers.length, {
          scenario,
          expected: "each gets its number",
          got: `${right.length} do: ${show(n1.replyTexts.slice(-3))}`,
        })
      }

      const n1 = leaderOfThree({ chapters: ["reads"] })
      const writes = mixedTexts(1_000_000).map((value) => plain(`SET k ${value}`))
      const oldLength = n1.node.log.entries.length
      n1.handle(...writes.map((request, i) => requestInput(String(i), request)))

      const appended = n1.node.log.entries.slice(oldLength).map(({ command }) => command)
      const scenario = "SETs of 1 to 1,000,000 bytes arrive together, short and long ones in turn"
      assertMatches(appended, writes, `${scenario}: the new commands in the log`)
    },
  )
})
