/**
 * Tests the replica, which joins Raft and the state machine: it turns requests into entries, applied entries into
 * replies, and changes of the persistent state into saves.
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 * A server is n1 of three unless a test says otherwise, and "a", "b" and so on are clients.
 */
import { test, exactly, group, assertMatches, assertEqual, show } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Output } from "../../../projects/10-the-system/contract.ts"
import { compacted, leader, logOf, sent, sentOfType, server } from "../../support/raft/build.ts"
import {
  appendEntriesFrom,
  electionTimeout,
  giveUp,
  heartbeatTimeout,
  jsonOf,
  refusalFrom,
  request,
  requestVoteFrom,
  successFrom,
  voteFrom,
} from "../../support/inputs.ts"
import { errorWith, movedTo } from "../../support/replica/replies.ts"
import { addresses, once, open } from "../../support/store/requests.ts"
import { bulk, integer, ok } from "../../support/store/values.ts"
import { mixedWords, project } from "../support/project.ts"
import { serviceOf } from "../support/replica/model.ts"
import { TestReplica, startCandidate, startFollower, startLeader } from "../support/replica/replicas.ts"

group("10b", "The replica", () => {
  test(
    "10b.1",
    "a replica starts with the given node, nothing applied, and no waiting clients",
    { rules: [3], points: 0 },
    () => {
      const saved = { currentTerm: 4, votedFor: "n1", log: logOf(1, 4) }
      for (const node of [server("n2", saved), server("n2", { ...saved, leader: "n1" }), leader("n1", saved)]) {
        const replica = project.startReplica(node)
        assertEqual(replica.node, node, "startReplica: the node")
        assertMatches(
          replica.service,
          { machine: exactly(project.machine.initial), waiting: [] },
          "startReplica: the service",
        )
      }
    },
  )

  test("10b.2", "a leader appends the request to its log and does not reply yet", { rules: [4] }, () => {
    const n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "SET k v"))
    n1.handle(request("b", once("INCR n", { session: "1", sequence: 1 })))
    n1.assertNoReplies()
    n1.assertAppended("SET k v", once("INCR n", { session: "1", sequence: 1 }))
  })

  test("10b.3", "a request gets the machine's reply when its entry is applied", { rules: [5] }, () => {
    const n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "SET k v"))
    n1.handle(request("b", "GET k"))
    n1.handle(request("c", "INCR n"))
    n1.assertNoReplies()

    n1.handle(successFrom("n2", { matchIndex: 1 }))
    n1.assertReplies({ a: ok })

    n1.handle(successFrom("n3", { matchIndex: 3 }))
    n1.assertReplies({ b: bulk("v"), c: integer(1) })

    n1.handle(successFrom("n2", { matchIndex: 3 }))
    n1.handle(heartbeatTimeout)
    n1.assertNoReplies()
  })

  test("10b.4", "a single server commits and replies immediately", { rules: [5, 8] }, () => {
    const n1 = startLeader({ currentTerm: 5, voters: ["n1"] })
    n1.handle(request("a", "INCR n"))
    n1.assertReplies({ a: integer(1) })
    n1.assertSavedFirst()
  })

  test("10b.5", "a read also goes through the log, so a deposed leader does not reply to it", { rules: [5] }, () => {
    // No follower answers, so n1 cannot know whether it still leads.
    let n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "EXISTS k"))
    n1.handle(request("b", "KEYS *"))
    n1.handle(request("c", "ECHO x"))
    n1.handle(request("d", "PING"))
    n1.handle(request("e", "NOPE"))
    n1.assertNoReplies()

    // Even a leader that has just committed a write may have been replaced since.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "SET k old"))
    n1.handle(successFrom("n2", { matchIndex: 1 }))
    n1.assertReplies({ a: ok })
    n1.handle(request("b", "GET k"))
    n1.handle(heartbeatTimeout)
    n1.assertNoReplies()
  })

  test("10b.6", "followers apply the same entries and do not reply to clients", { rules: [6] }, () => {
    const n1 = startLeader()
    const n2 = startFollower({ id: "n2", currentTerm: 1, leader: "n1" })
    const lines = ["INCR n", "INCR n", "NOPE", "SET k v"]
    for (const [i, line] of lines.entries()) n1.handle(request(String(i), line))
    n1.handle(successFrom("n3", { matchIndex: 4 }))
    n2.handle(appendEntriesFrom("n1", { entries: n1.node.log.entries, leaderCommit: n1.node.commitIndex }))

    assertEqual(
      n2.machine,
      n1.machine,
      "n2's machine after n1 commits and sends two INCRs, an unknown command and a SET",
    )
    assertEqual(n2.machine.applied, 4, "how many entries n2 has applied")
    assertEqual(repliesOf(n2), [], "n2's replies")
  })

  test("10b.7", "any number of clients may wait, and one input may answer them all", { rules: [4, 5, 6] }, () => {
    // A call for each client would be slow, so all but the last are put straight into the state.
    const count = 1_100
    const entries = Array.from({ length: count - 1 }, () => ({ term: 1, command: jsonOf("INCR n") }))
    const waiting = entries.map((_, i) => ({ index: i + 1, term: 1, proposal: i + 1 }))
    const start = project.startReplica<number>(leader("n1", { log: { ...logOf(), entries } }))

    const input = request(count, "INCR n")
    const { replica } = project.handle(addresses, { ...start, service: { ...start.service, waiting } }, input)
    const success = successFrom("n2", { matchIndex: count }).addressedTo(start)
    const { outputs } = project.handle(addresses, replica, success)

    const replies = outputs.filter((output) => output.type === "reply")
    const scenario = `${count} clients are waiting for INCR n, and one message commits all their entries`
    assertEqual(replies.length, count, `${scenario}: the number of replies`)
    for (const { client, reply } of replies) {
      assertMatches(reply, integer(client), `${scenario}: the reply to client ${client}`)
    }
  })

  test("10b.8", "all of Raft's messages are sent, and the timer is restarted", { rules: [7] }, () => {
    const n1 = startFollower()
    const outputs = n1.handle(electionTimeout)
    const asked = sent(outputs).map(({ type, to }) => `${type} to ${to}`)
    assertEqual(
      [...new Set(asked)].toSorted(),
      ["RequestVote to n2", "RequestVote to n3"],
      "the messages sent on an election timeout",
    )

    const voter = startFollower({ id: "n2" })
    const vote = voter.handle(requestVoteFrom("n1", { term: 1 })).map(({ type }) => type)
    assertEqual([...new Set(vote)].toSorted(), ["resetElectionTimer", "save", "send"], "a vote is granted: the outputs")

    const input = request("a", "INCR n")
    const lead = project.handle(addresses, project.startReplica<string>(leader("n1")), input)
    // Check the messages only if nextIndex shows that the entry was sent. Project 5 may keep it for the next heartbeat.
    if (lead.replica.node.nextIndex["n2"] === 2) {
      assertEqual(
        receiversOfEntries(lead.outputs),
        ["n2", "n3"],
        "Raft sends a new entry at once: the servers that get it",
      )
    }
  })

  test("10b.9", "a new vote, term or entry is saved before any other output", { rules: [8] }, () => {
    // The term and the vote change.
    let n1 = startFollower({ currentTerm: 5 })
    n1.handle(electionTimeout)
    n1.assertSavedFirst()

    // Only the vote changes.
    n1 = startFollower({ currentTerm: 5 })
    n1.handle(requestVoteFrom("n2"))
    n1.assertSavedFirst()

    // The vote is refused.
    n1 = startFollower({ currentTerm: 5, votedFor: "n3" })
    n1.handle(requestVoteFrom("n2"))
    n1.assertNotSaved()

    // The same vote is granted again.
    n1 = startFollower({ currentTerm: 5, votedFor: "n2" })
    n1.handle(requestVoteFrom("n2"))
    n1.assertNotSaved()

    // A leader learns of a later term.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(successFrom("n2", { term: 7, matchIndex: 0 }))
    n1.assertSavedFirst()

    // A leader's log grows.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "INCR n"))
    n1.assertSavedFirst()

    // A heartbeat changes nothing.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(heartbeatTimeout)
    n1.assertNotSaved()

    // A follower's log grows. Repeating the entry or committing it needs no further save.
    n1 = startFollower({ currentTerm: 5 })
    n1.handle(appendEntriesFrom("n2", { term: 5, requests: ["INCR n"] }))
    n1.assertSavedFirst()
    n1.handle(appendEntriesFrom("n2", { term: 5, requests: ["INCR n"] }))
    n1.assertNotSaved()
    n1.handle(appendEntriesFrom("n2", { prevLogIndex: 1, prevLogTerm: 5, leaderCommit: 1 }))
    n1.assertNotSaved()

    // An entry is replaced, so the log keeps its length.
    n1 = startFollower({ currentTerm: 5, log: logOf(1, 2) })
    n1.handle(appendEntriesFrom("n2", { prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 5, command: "x=2.5" }] }))
    n1.assertSavedFirst()

    // The log becomes shorter.
    n1 = startFollower({ currentTerm: 5, log: logOf(1, 2, 2) })
    n1.handle(appendEntriesFrom("n2", { prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 5, command: "x=2.5" }] }))
    n1.assertSavedFirst()

    // Only the term changes.
    n1 = startFollower({ currentTerm: 5 })
    n1.handle(appendEntriesFrom("n2", { term: 6 }))
    n1.assertSavedFirst()

    // Only the role changes, which is not persistent.
    n1 = startCandidate({ currentTerm: 5 })
    n1.handle(appendEntriesFrom("n2"))
    n1.assertNotSaved()

    // A real server hands over only the end of a long log, in which an index is not a position in `entries`.
    const long = {
      currentTerm: 5,
      log: compacted({ index: 2_000, term: 4 }, 4),
      commitIndex: 2_000,
      lastApplied: 2_000,
    }
    n1 = startLeader(long)
    n1.handle(request("a", "INCR n"))
    n1.assertSavedFirst()
    n1.handle(heartbeatTimeout)
    n1.assertNotSaved()

    // A follower's last entry in such a log is replaced, and then the log grows.
    n1 = startFollower(long)
    n1.handle(appendEntriesFrom("n2", { prevLogIndex: 2_000, prevLogTerm: 4, requests: ["INCR n"] }))
    n1.assertSavedFirst()
    n1.handle(appendEntriesFrom("n2", { prevLogIndex: 2_001, prevLogTerm: 5, requests: ["INCR n"] }))
    n1.assertSavedFirst()
  })

  test("10b.10", "a non-leader replies MOVED with the leader's client address", { rules: [9] }, () => {
    const n1 = startFollower({ currentTerm: 5, leader: "n3" })
    n1.handle(request("a", "GET k"))
    n1.handle(request("b", "SET k v"))
    n1.assertReplies({ a: movedTo("10.0.0.3:8003"), b: movedTo("10.0.0.3:8003") })
    n1.assertLogIsEmpty()

    n1.handle(request("c", open))
    n1.handle(request("d", once("INCR n", { session: "1", sequence: 1 })))
    n1.assertReplies({ c: movedTo("10.0.0.3:8003"), d: movedTo("10.0.0.3:8003") })
    n1.assertLogIsEmpty()
  })

  test("10b.11", "MOVED has exactly the leader's address, with brackets for IPv6", { rules: [9], points: 0 }, () => {
    const away = { raft: { host: "::1", port: 1 }, client: { host: "2001:db8::7", port: 99 } }
    const replica = project.startReplica<string>(server("n2", { currentTerm: 3, leader: "n3" }))
    const input = request("a", "GET k")
    const other = { ...away, client: { host: "another-server", port: 99 } }
    const cluster = { n33: other, N3: other, n: other, ...addresses, n3: away, an3: other }

    const { outputs } = project.handle(cluster, replica, input)
    const reply = { type: "error", value: "MOVED 0 [2001:db8::7]:99" }
    assertMatches(
      outputs,
      [{ type: "reply", client: "a", reply }],
      "n3 is at 2001:db8::7, port 99; others have similar names",
    )

    const cases = [
      { host: "db-3.example", where: "db-3.example:99" },
      { host: "localhost", where: "localhost:99" },
      { host: "::ffff:10.0.0.3", where: "[::ffff:10.0.0.3]:99" },
      { host: "FE80::A%eth0", where: "[FE80::A%eth0]:99" },
      { host: "::1", where: "[::1]:99" },
      { host: "fe80:0:0:0:0:0:0:7", where: "[fe80:0:0:0:0:0:0:7]:99" },
    ] as const

    for (const { host, where } of cases) {
      const cluster = { ...addresses, n2: away, n3: { ...away, client: { host, port: 99 } } }
      const { outputs } = project.handle(cluster, replica, input)
      assertMatches(outputs, [{ reply: { value: `MOVED 0 ${where}` } }], `n3 is at ${host}; n2 and n3 both use port 99`)
    }
  })

  test("10b.12", "without a known leader, the reply is CLUSTERDOWN, with a reason", { rules: [10], points: 0 }, () => {
    let n1 = startFollower({ currentTerm: 5 })
    n1.handle(request("a", "GET k"))
    n1.assertReplies({ a: errorWith("CLUSTERDOWN") })

    n1 = startCandidate({ currentTerm: 5 })
    n1.handle(request("a", "GET k"))
    n1.assertReplies({ a: errorWith("CLUSTERDOWN") })

    // The server that n1 has voted for need not have won.
    n1 = startFollower({ currentTerm: 5, votedFor: "n3" })
    n1.handle(request("a", open))
    n1.assertReplies({ a: errorWith("CLUSTERDOWN") })

    // The leader of an earlier term no longer counts.
    n1 = startFollower({ currentTerm: 5, leader: "n3" })
    n1.handle(requestVoteFrom("n2", { term: 6 }))
    n1.handle(request("a", "SET k v"))
    n1.assertReplies({ a: errorWith("CLUSTERDOWN") })
  })

  test("10b.13", "if another leader's entry replaces the request, the reply is TRYAGAIN", { rules: [11] }, () => {
    let n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "SET k mine"))
    n1.handle(appendEntriesFrom("n3", { term: 6, requests: ["SET k theirs"], leaderCommit: 1 }))
    n1.assertReplies({ a: errorWith("TRYAGAIN") })

    // The reply comes only when the other entry is committed. Until then, a later leader could restore n1's entries.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "GET k"))
    n1.handle(request("b", open))
    n1.handle(appendEntriesFrom("n3", { term: 6, requests: ["SET k theirs"] }))
    n1.assertNoReplies()
    n1.handle(appendEntriesFrom("n3", { term: 6, requests: ["SET k theirs"], leaderCommit: 1 }))
    n1.assertReplies({ a: errorWith("TRYAGAIN"), b: errorWith("TRYAGAIN") })
    n1.handle(giveUp("a"))
    n1.assertNoReplies()
  })

  test("10b.14", "a former leader still replies when another leader commits the entry", { rules: [5, 11] }, () => {
    const n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "INCR n"))
    n1.handle(appendEntriesFrom("n2", { term: 6, prevLogIndex: 1, prevLogTerm: 5, leaderCommit: 0 }))
    n1.assertNoReplies()

    n1.handle(appendEntriesFrom("n2", { term: 6, prevLogIndex: 1, prevLogTerm: 5, leaderCommit: 1 }))
    n1.assertReplies({ a: integer(1) })
  })

  test("10b.15", "a client that gives up gets UNKNOWN, and no further reply", { rules: [12] }, () => {
    // The request of a is still applied, so b's INCR returns 2.
    let n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "INCR n"))
    n1.handle(request("b", "INCR n"))
    n1.handle(giveUp("a"))
    n1.assertReplies({ a: errorWith("UNKNOWN") })
    n1.handle(successFrom("n2", { matchIndex: 2 }))
    n1.assertReplies({ b: integer(2) })
    n1.handle(giveUp("b"))
    n1.assertNoReplies()

    // Client b gives up twice, and c has never sent a request.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "INCR n"))
    n1.handle(request("b", "INCR n"))
    n1.handle(giveUp("b"))
    n1.handle(giveUp("b"))
    n1.handle(giveUp("c"))
    n1.assertReplies({ b: errorWith("UNKNOWN") })
    n1.handle(successFrom("n2", { matchIndex: 2 }))
    n1.assertReplies({ a: integer(1) })

    // Client a gives up after n1 has stepped down, and its entry is replaced later.
    n1 = startLeader({ currentTerm: 5 })
    n1.handle(request("a", "INCR n"))
    n1.handle(requestVoteFrom("n2", { term: 6 }))
    n1.handle(giveUp("a"))
    n1.assertReplies({ a: errorWith("UNKNOWN") })
    n1.handle(appendEntriesFrom("n3", { term: 7, requests: ["SET k theirs"], leaderCommit: 1 }))
    n1.assertNoReplies()
  })

  test("10b.17", "a client may be any value, and only the same value is the same client", { rules: [5, 12] }, () => {
    const clients: readonly unknown[] = [0, "0", "", false, { id: 1 }, { id: 1 }]
    const requests = clients.map((client) => request(client, "INCR n"))

    for (const [quitter, client] of clients.entries()) {
      let replica = project.startReplica<unknown>(leader("n1"))
      const replies: string[] = []
      const success = successFrom("n2", { matchIndex: clients.length }).addressedTo(replica)
      const inputs = [...requests, { type: "giveUp", client } as const, success]
      for (const input of inputs) {
        const handled = project.handle(addresses, replica, input)
        replica = handled.replica
        for (const output of handled.outputs) {
          if (output.type === "reply") replies.push(`${clients.indexOf(output.client) + 1}: ${output.reply.type}`)
        }
      }

      const expected = clients.map((_, i) => `${i + 1}: ${i === quitter ? "error" : "integer"}`)
      const scenario = `the clients ${show(clients)} each send INCR n; number ${quitter + 1} gives up; all is committed`
      assertEqual(replies.toSorted(), expected, `${scenario}: the replies, by the client's number`)
    }
  })

  test(
    "10b.18",
    "clients from two terms may wait at the same index, and each has its own reply",
    { rules: [5, 11, 12] },
    () => {
      // n3's entry replaces those of a, b and c. n1 is elected again, and d's entry gets an index that an old client
      // has.
      let n1 = startLeader({ currentTerm: 5 })
      n1.handle(request("a", "INCR n"))
      n1.handle(request("b", "INCR n"))
      n1.handle(request("c", "INCR n"))
      n1.handle(appendEntriesFrom("n3", { term: 6, requests: ["SET n 5"] }))
      n1.assertNoReplies()
      n1.handle(electionTimeout)
      n1.handle(voteFrom("n2", { voteGranted: true }))
      n1.handle(request("d", "INCR n"))
      n1.assertNoReplies()
      n1.handle(giveUp("b"))
      n1.handle(giveUp("c"))
      n1.assertReplies({ b: errorWith("UNKNOWN"), c: errorWith("UNKNOWN") })
      n1.handle(giveUp("d"))
      n1.assertReplies({ d: errorWith("UNKNOWN") })

      // The same start, but only the new client gives up.
      n1 = startLeader({ currentTerm: 5 })
      n1.handle(request("a", "INCR n"))
      n1.handle(request("b", "INCR n"))
      n1.handle(request("c", "INCR n"))
      n1.handle(appendEntriesFrom("n3", { term: 6, requests: ["SET n 5"] }))
      n1.assertNoReplies()
      n1.handle(electionTimeout)
      n1.handle(voteFrom("n2", { voteGranted: true }))
      n1.handle(request("d", "INCR n"))
      n1.assertNoReplies()
      n1.handle(giveUp("d"))
      n1.assertReplies({ d: errorWith("UNKNOWN") })
      n1.handle(successFrom("n2", { matchIndex: 2 }))
      n1.assertReplies({ a: errorWith("TRYAGAIN"), b: errorWith("TRYAGAIN"), c: errorWith("TRYAGAIN") })
    },
  )

  test("10b.20", "inputs that arrive together are handled in order; the only save comes first", { rules: [41] }, () => {
    const start = project.startReplica<string>(leader("n1"))
    const staleReply = successFrom("n2", { matchIndex: 0 }).addressedTo(start)
    const inputs = [
      staleReply,
      request("a", "SET k a"),
      request("b", "SET k b"),
      heartbeatTimeout,
      request("c", "SET k c"),
    ]
    const { replica, outputs } = project.handleAll(addresses, start, inputs)

    const scenario = "n1 leads; SET k a, SET k b and SET k c arrive together"
    const saves = outputs.filter(({ type }) => type === "save")
    assertEqual(saves.length, 1, `${scenario}: the number of saves`)
    assertMatches(
      outputs[0],
      { type: "save", before: start.node, after: replica.node },
      `${scenario}: the first output`,
    )

    let alone = start
    for (const input of inputs) alone = project.handle(addresses, alone, input).replica
    assertEqual(replica.node.log, alone.node.log, `${scenario}: the log, compared with handling them one by one`)
    assertEqual(serviceOf(replica), serviceOf(alone), `${scenario}: the waiting clients`)

    const afterStaleReply = project.handleAll(addresses, replica, [staleReply])
    const laterSaves = afterStaleReply.outputs.filter(({ type }) => type === "save")
    assertEqual(laterSaves.length, 0, "a stale reply arrives: the number of saves")
  })

  test("10b.21", "a long batch loses no request, and its entries are sent at once", { rules: [41] }, () => {
    const inputs = Array.from({ length: 300 }, (_, client) => request(client, "INCR n"))

    const alone = project.handleAll(addresses, project.startReplica<number>(leader("n1", { voters: ["n1"] })), inputs)
    const saves = alone.outputs.filter(({ type }) => type === "save").length
    assertEqual(saves, 1, "300 INCRs arrive together: the number of saves")

    // Rule 41 does not order the replies to different clients.
    const repliesIn = ({ outputs }: typeof alone) =>
      outputs.filter((output) => output.type === "reply").toSorted((a, b) => a.client - b.client)
    const expected = inputs.map(({ client }) => ({ client, reply: integer(client + 1) }))
    assertMatches(
      repliesIn(alone),
      expected,
      "300 INCRs arrive together at the leader of a single-server cluster: the replies",
    )

    const echoes = mixedWords.map((word, client) => request(client, `ECHO ${word}`))
    const echoed = project.handleAll(addresses, alone.replica, echoes)
    const scenario = `then ${echoes.length} ECHOs arrive together, short and long ones in turn`
    assertMatches(
      repliesIn(echoed),
      mixedWords.map((word, client) => ({ client, reply: bulk(word) })),
      `${scenario}: the replies`,
    )
    assertEqual(
      echoed.replica.node.log.entries.slice(-echoes.length).map(({ command }) => command),
      echoes.map((echo) => echo.request),
      `${scenario}: the commands at the end of the log`,
    )

    const idleLeader = () => project.startReplica<number>(leader("n1"))
    const { outputs } = project.handleAll(addresses, idleLeader(), inputs.slice(0, 3))
    const one = request(0, "INCR n")
    // The student's project 5 may keep new entries for the next heartbeat. So expect the batch to send entries to the
    // same servers as a single request does.
    const receivers = receiversOfEntries(project.handle(addresses, idleLeader(), one).outputs)
    assertEqual(
      receiversOfEntries(outputs),
      receivers,
      "three INCRs arrive together at an idle leader: the servers that get entries",
    )
  })

  test(
    "10b.24",
    "a follower that comes back with less than it acknowledged gets the entries again",
    { rules: [42] },
    () => {
      const n1 = leaderWithAllReplicated()
      const retries = sentOfType(n1.handle(refusalFrom("n2")), "AppendEntries", "n2")
      const goesBack = retries.some(({ prevLogIndex }) => prevLogIndex < 3)
      const isBack = goesBack || (n1.node.nextIndex.n2 ?? 0) <= 3
      assertEqual(
        isBack,
        true,
        "n2 has acknowledged 3 entries, and then refuses a heartbeat: whether the leader goes back at once",
      )

      for (const more of [0, 3]) {
        const n1 = startLeader()
        replicate(n1, startFollower({ id: "n2" }), { requests: 5 })
        const n2 = startFollower({ id: "n2" })
        replicate(n1, n2, { requests: more })

        const scenario = `n2 acknowledges 5 entries and then loses its log; ${more} more requests and 20 heartbeats follow`
        assertEqual(n2.node.log.entries.length, 5 + more, `${scenario}: the length of n2's log`)
      }
    },
  )

  test(
    "10b.25",
    "only a refusal in the leader's term makes it forget a matchIndex, and only the sender's",
    { rules: [42] },
    () => {
      let n1 = leaderWithAllReplicated()
      n1.handle(refusalFrom("n2"))
      n1.assertMatchIndex({ n2: 0, n3: 3 })
      n1.assertNotSaved()

      n1 = leaderWithAllReplicated()
      n1.handle(refusalFrom("n3"))
      n1.assertMatchIndex({ n2: 3, n3: 0 })

      // This refusal is from a stale term.
      n1 = leaderWithAllReplicated()
      n1.handle(refusalFrom("n2", { term: 4 }))
      n1.assertMatchIndex({ n2: 3, n3: 3 })

      // A late success is not a refusal.
      n1 = leaderWithAllReplicated()
      n1.handle(successFrom("n2", { matchIndex: 1 }))
      n1.assertMatchIndex({ n2: 3, n3: 3 })

      // Nor is a refused vote.
      n1 = leaderWithAllReplicated()
      n1.handle(voteFrom("n2", { voteGranted: false }))
      n1.assertMatchIndex({ n2: 3, n3: 3 })

      // The follower need not have had the whole log.
      n1 = startLeader({ currentTerm: 5, log: logOf(1, 1, 1, 1), matchIndex: { n2: 2, n3: 1 } })
      n1.handle(refusalFrom("n2"))
      n1.assertMatchIndex({ n2: 0, n3: 1 })
    },
  )

  test(
    "10b.26",
    "a request goes through the log, whatever the machine knows of its session",
    { rules: [4, 5, 9] },
    () => {
      // The machine learns about sessions only in step 4, so this one is put straight into its state.
      const sessions = { "1": { sequence: 2, reply: integer(7), used: 0 } }
      const startWithSession = (node: RaftNode): TestReplica => {
        const replica = project.startReplica<string>(node)
        const machine = { ...replica.service.machine, opened: 1, sessions }
        return new TestReplica({ ...replica, service: { ...replica.service, machine } })
      }

      for (const line of ["GET n", "EXISTS n", "KEYS *", "INCR n"]) {
        // These are a new command, a retry, and a command that is too late.
        for (const sequence of [3, 2, 1]) {
          const inSession = once(line, { session: "1", sequence })

          const n1 = startWithSession(leader("n1"))
          for (const client of ["a", "b"]) {
            n1.handle(request(client, inSession))
            n1.assertNoReplies()
            n1.assertAppended(inSession)
          }

          const n2 = startWithSession(server("n2", { currentTerm: 1, leader: "n3" }))
          n2.handle(request("a", inSession))
          n2.assertReplies({ a: movedTo("10.0.0.3:8003") })
        }
      }
    },
  )
})

/** The servers that are sent at least one entry. */
function receiversOfEntries(outputs: readonly Output<unknown>[]): readonly string[] {
  const withEntries = sentOfType(outputs, "AppendEntries").filter(({ entries }) => entries.length > 0)
  const receivers = new Set(withEntries.map(({ to }) => to))
  return [...receivers].toSorted()
}

const repliesOf = (server: TestReplica) => server.replies.map(({ client, reply }) => `${client}: ${show(reply)}`)

/** Gives n1 some requests and 20 heartbeats, and delivers the messages between n1 and n2. n3 is down. */
function replicate(n1: TestReplica, n2: TestReplica, { requests }: { readonly requests: number }): void {
  for (let i = 0; i < requests; i++) n1.handle(request("a", "INCR n"))

  for (let heartbeat = 0; heartbeat < 20; heartbeat++) {
    let messages = sent(n1.handle(heartbeatTimeout))
    for (let round = 0; round < 20; round++) {
      const arriving = messages.filter(({ to }) => to !== "n3")
      messages = arriving.flatMap((message) => {
        const receiver = message.to === "n1" ? n1 : n2
        return sent(receiver.handle(message))
      })
    }
  }
}

/** A leader in term 5, whose three entries both followers have acknowledged. */
function leaderWithAllReplicated(): TestReplica {
  const matchIndex = { n2: 3, n3: 3 }
  return startLeader({ currentTerm: 5, log: logOf(5, 5, 5), commitIndex: 3, lastApplied: 3, matchIndex })
}
