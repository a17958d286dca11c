/**
 * Tests that project 11's replica handles requests as project 10's does, also in batches and together with the new
 * chapters.
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { Request } from "../../../projects/10-the-system/contract.ts"
import type { FullInput } from "../../../projects/11-the-rest-of-raft/contract.ts"
import {
  appendEntriesFrom,
  electionTimeout,
  giveUp,
  heartbeatTimeout,
  refusalFrom,
  request,
  requestVoteFrom,
  successFrom,
  voteFrom,
} from "../../support/inputs.ts"
import { mixedTexts } from "../../support/mixed-sizes.ts"
import { servers } from "../../support/raft/build.ts"
import { errorWith, movedTo } from "../../support/replica/replies.ts"
import { addresses, open, plain } from "../../support/store/requests.ts"
import { integer, nothing, ok } from "../../support/store/values.ts"
import { savedStateWith } from "../support/clusters/initial-states.ts"
import { transferLeadershipTo } from "../support/inputs.ts"
import { generousLimits, project, stepWith } from "../support/project.ts"
import { leaderOfThree, soleLeader, TestReplica } from "../support/replica/replicas.ts"

group("11h", "Requests, as in project 10", () => {
  test(
    "11h.14",
    "a request waits while its entry may still be committed, even if the server no longer leads",
    { rules: [58] },
    () => {
      // n1 steps down, and the next leader commits both entries.
      let n1 = leaderOfThree()
      n1.handleTogether(request("a", "SET k v"), request("b", "INCR n"))
      n1.handle(refusalFrom("n2", { term: 2 }))
      n1.handle(heartbeatTimeout)
      n1.assertNoReplies()
      n1.handle(appendEntriesFrom("n2", { term: 2, prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }))
      n1.assertReplies({ a: ok, b: integer(1) })

      // The next leader keeps only a's entry.
      n1 = leaderOfThree()
      n1.handleTogether(request("a", "INCR n"), request("b", "INCR n"), request("c", "INCR n"))
      n1.assertNoReplies()
      n1.handle(
        appendEntriesFrom("n2", { term: 2, prevLogIndex: 1, prevLogTerm: 1, requests: ["INCR n"], leaderCommit: 2 }),
      )
      n1.assertReplies({ a: integer(1), b: errorWith("TRYAGAIN"), c: errorWith("TRYAGAIN") })

      // n3's entry replaces all three. n1 is elected again, so d waits at the same index as b.
      n1 = leaderOfThree()
      n1.handleTogether(request("a", "INCR n"), request("b", "INCR n"), request("c", "INCR n"))
      n1.handle(appendEntriesFrom("n3", { term: 2, requests: ["SET n 5"] }))
      n1.assertNoReplies()
      n1.handle(electionTimeout)
      n1.handle(voteFrom("n2", { voteGranted: true }))
      n1.handle(request("d", "INCR n"))
      n1.assertNoReplies()
      n1.handleTogether(giveUp("b"), giveUp("c"))
      n1.assertReplies({ b: errorWith("UNKNOWN"), c: errorWith("UNKNOWN") })
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertReplies({ a: errorWith("TRYAGAIN"), d: integer(6) })

      // The same start, but it is the new client that gives up.
      n1 = leaderOfThree()
      n1.handleTogether(request("a", "INCR n"), request("b", "INCR n"), request("c", "INCR n"))
      n1.handle(appendEntriesFrom("n3", { term: 2, requests: ["SET n 5"] }))
      n1.assertNoReplies()
      n1.handle(electionTimeout)
      n1.handle(voteFrom("n2", { voteGranted: true }))
      n1.handleTogether(request("d", "INCR n"), giveUp("d"))
      n1.assertReplies({ d: errorWith("UNKNOWN") })
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertReplies({ a: errorWith("TRYAGAIN"), b: errorWith("TRYAGAIN"), c: errorWith("TRYAGAIN") })
    },
  )

  test(
    "11h.15",
    "a client may give up in the batch that brings its request, and the request is still applied",
    { rules: [57, 58] },
    () => {
      let n1 = leaderOfThree()
      n1.handleTogether(request("a", "INCR n"), giveUp("a"))
      n1.assertReplies({ a: errorWith("UNKNOWN") })
      n1.assertAppended("INCR n")
      n1.handle(request("b", "INCR n"))
      n1.handle(successFrom("n2", { matchIndex: "last" }))
      n1.assertReplies({ b: integer(2) })

      // A single server has replied before it gets to the giveUp.
      n1 = soleLeader()
      n1.handleTogether(request("a", "INCR n"), giveUp("a"))
      n1.assertReplies({ a: integer(1) })

      // So has a leader that commits the entry earlier in the batch.
      n1 = leaderOfThree()
      n1.handle(request("a", "INCR n"))
      n1.assertNoReplies()
      n1.handleTogether(successFrom("n2", { matchIndex: 1 }), giveUp("a"))
      n1.assertReplies({ a: integer(1) })
    },
  )

  test(
    "11h.16",
    "a request gets TRYAGAIN if a leader's no-op entry or a configuration replaces its entry",
    { rules: [58] },
    () => {
      for (const command of [null, { type: "configuration", voters: [...servers(3)], oldVoters: [] }]) {
        const n1 = leaderOfThree()
        n1.handle(request("a", "SET k v"))
        n1.handle(appendEntriesFrom("n2", { term: 2, entries: [{ term: 2, command }], leaderCommit: 1 }))
        n1.assertRepliesInOrder(
          { a: errorWith("TRYAGAIN") },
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
    n1.handleTogether(...requests.map((content) => request("a", content, { connection: 7, now: 9 })))
    const commands = n1.node.log.entries.map((entry) => entry.command)
    assertEqual(commands, requests, "four requests arrive with a connection and a time: the commands in the log")
  })

  test(
    "11h.18",
    "a refusal in the leader's term makes it forget what that follower has, and nothing else does",
    { rules: [59] },
    () => {
      // n1 leads in term 1, so term 0 is stale. n9 is not in the cluster.
      let n1 = leaderOfThree()
      n1.handle(request("a", "INCR n"))
      n1.handleTogether(successFrom("n2", { matchIndex: 1 }), successFrom("n3", { matchIndex: 1 }))
      n1.assertMatchIndex({ n2: 1, n3: 1 })
      n1.handleTogether(refusalFrom("n2", { term: 0 }), refusalFrom("n9"))
      n1.assertMatchIndex({ n2: 1, n3: 1 })
      n1.handle(refusalFrom("n2"))
      n1.assertMatchIndex({ n2: 0, n3: 1 })

      // A refusal also counts if it says where the follower's log ends.
      n1 = leaderOfThree()
      n1.handleTogether(request("a", open), request("b", open), request("c", open))
      n1.handleTogether(successFrom("n2", { matchIndex: 3 }), successFrom("n3", { matchIndex: 3 }))
      n1.assertMatchIndex({ n2: 3, n3: 3 })
      n1.handleTogether(
        refusalFrom("n2", { conflict: { index: 3, term: null } }),
        refusalFrom("n3", { conflict: { index: 1, term: null } }),
      )
      n1.assertMatchIndex({ n2: 0, n3: 0 })
    },
  )

  test("11h.19", "a successor that has lost entries gets them again too", { rules: [59] }, () => {
    const n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
    n1.exchangeHeartbeatsWith("n2")
    n1.handle(request("a", open))
    n1.handle(transferLeadershipTo("n2"))
    n1.handle(refusalFrom("n2"))
    n1.assertMatchIndex({ n2: 0, n3: 0 })
  })

  test(
    "11h.34",
    "a candidate, its voters, and a leader during a transfer know of no leader for a request",
    { rules: [58, 60] },
    () => {
      // n1 becomes a candidate.
      let n1 = new TestReplica("n1", { chapters: ["reads", "transfer"] })
      n1.handle(appendEntriesFrom("n2", { term: 1 }))
      n1.handleTogether(electionTimeout, request("a", "SET k v"), request("b", "GET k"))
      n1.assertReplies({ a: errorWith("CLUSTERDOWN"), b: errorWith("CLUSTERDOWN") })

      // n1 is handing over to n3.
      n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
      n1.exchangeHeartbeatsWith("n2")
      n1.handleTogether(transferLeadershipTo("n3"), request("a", "SET k v"), request("b", "INCR n"))
      n1.assertReplies({ a: errorWith("CLUSTERDOWN"), b: errorWith("CLUSTERDOWN") })

      // n1 has voted for n2, which need not win.
      n1 = new TestReplica("n1", { chapters: ["reads", "transfer"] })
      n1.handleTogether(requestVoteFrom("n2", { term: 1 }), request("a", "SET k v"), request("b", "GET k"))
      n1.assertReplies({ a: errorWith("CLUSTERDOWN"), b: errorWith("CLUSTERDOWN") })
    },
  )

  test("11h.35", "a batch may contain a change of leader", { rules: [58, 60] }, () => {
    let n1 = new TestReplica("n1", { chapters: ["reads", "transfer"] })
    n1.handleTogether(
      request("a", "INCR n"),
      appendEntriesFrom("n2", { term: 1 }),
      request("b", "INCR n"),
      request("c", "GET n"),
    )
    n1.assertReplies({ a: errorWith("CLUSTERDOWN"), b: movedTo("10.0.0.2:8002"), c: movedTo("10.0.0.2:8002") })

    // Client a's request is in the log before n1 steps down, so a keeps waiting.
    n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
    n1.handleTogether(request("a", "INCR n"), appendEntriesFrom("n3", { term: 2 }), request("b", "INCR n"))
    n1.assertReplies({ b: movedTo("10.0.0.3:8003") })

    // A reply from a later term does not say who leads.
    n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
    n1.handleTogether(request("a", "INCR n"), refusalFrom("n2", { term: 2 }), request("b", "INCR n"))
    n1.assertReplies({ b: errorWith("CLUSTERDOWN") })
  })

  test(
    "11h.36",
    "a read that follows or precedes a write on its connection can be given up",
    { rules: [58, 61] },
    () => {
      let n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
      n1.handleTogether(request("w", "SET k v", { connection: 1 }), request("r", "GET k", { connection: 1 }))
      n1.handle(giveUp("r"))
      n1.assertReplies({ r: errorWith("UNKNOWN") })
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ w: ok })

      n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
      n1.handle(request("r", "GET k", { connection: 1 }))
      n1.handle(request("w", "SET k v", { connection: 1 }))
      n1.handle(giveUp("r"))
      n1.assertReplies({ r: errorWith("UNKNOWN") })
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ w: ok })

      n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
      n1.handle(request("r", "GET k", { connection: 1 }))
      n1.handle(request("s", "GET k", { connection: 1 }))
      n1.handle(giveUp("r"))
      n1.assertReplies({ r: errorWith("UNKNOWN") })
      n1.exchangeHeartbeatsWith("n2")
      n1.assertReplies({ s: nothing })
    },
  )

  test("11h.37", "a redirect puts a host with colons in brackets", { rules: [58, 60] }, () => {
    const n2 = { raft: { host: "::2", port: 7002 }, client: { host: "fe80::2", port: 8002 } }
    const n1 = new TestReplica("n1", { chapters: ["reads"], cluster: { ...addresses, n2 } })
    n1.handleTogether(appendEntriesFrom("n2", { term: 1 }), request("a", "SET k v"), request("b", "GET k"))
    n1.assertRepliesInOrder(
      { a: movedTo("[fe80::2]:8002"), b: movedTo("[fe80::2]:8002") },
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
            ...clients.map((client) => request(client, line)),
            { type: "giveUp", client: clients[gone] },
            heartbeatTimeout,
          ]
          const { node } = leaderOfThree({ step: options.step, compactAt: options.compactAt })
          const start = project.startFullReplica<unknown>(node)
          const first = project.handleAll(options, start, inputs)

          const messages = first.outputs.filter((output) => output.type === "send").map(({ message }) => message)
          const confirms = messages.filter((message) => message.type === "Confirm")
          const second = project.handleAll(options, first.replica, [
            successFrom("n2", { matchIndex: "last" }).addressedTo(first.replica),
            ...confirms.map((confirm) => ({
              ...confirm,
              type: "ConfirmResponse" as const,
              from: confirm.to,
              to: "n1",
            })),
            refusalFrom("n2", { term: 2 }).addressedTo(first.replica),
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

  test("11h.42", "a read is served as usual during a transfer, and in a joint configuration", { rules: [60] }, () => {
    let n1 = leaderOfThree({ chapters: ["reads", "transfer"] })
    n1.exchangeHeartbeatsWith("n2")
    n1.handle(transferLeadershipTo("n3"))
    n1.assertNoReplies()
    n1.handle(request("a", "GET k"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ a: nothing })
    n1.assertNotSaved()

    // n1 is a majority of the new voters, but needs one of the old voters too.
    n1 = leaderOfThree({
      chapters: ["reads", "transfer"],
      saved: savedStateWith({ currentTerm: 0, voters: ["n1"], oldVoters: ["n1", "n2", "n3"] }),
    })
    n1.exchangeHeartbeatsWith("n2")
    n1.assertNoReplies()
    n1.handle(request("a", "GET k"))
    n1.assertNoReplies()
    n1.assertNotSaved()
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ a: nothing })

    // n1 is only among the old voters.
    n1 = leaderOfThree({
      chapters: ["reads", "transfer"],
      saved: savedStateWith({ currentTerm: 0, voters: ["n2"], oldVoters: ["n1", "n2", "n3"] }),
    })
    n1.exchangeHeartbeatsWith("n2")
    n1.handle(request("a", "GET k"))
    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ a: nothing })
    n1.assertNotSaved()
  })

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
        const inputs = numbers.map((number) => request(number, plain(line.replace("#", number))))
        for (let i = 0; i < batches; i++) n1.handleTogether(...inputs.slice(i * size, (i + 1) * size))
        n1.exchangeHeartbeatsWith("n2")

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
      n1.handleTogether(...writes.map((write, i) => request(String(i), write)))

      const appended = n1.node.log.entries.slice(oldLength).map(({ command }) => command)
      const scenario = "SETs of 1 to 1,000,000 bytes arrive together, short and long ones in turn"
      assertMatches(appended, writes, `${scenario}: the new commands in the log`)
    },
  )
})
