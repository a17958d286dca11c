/**
 * Tests the replica, which joins Raft and the state machine: it turns requests into entries, applied entries into
 * replies, and changes of the persistent state into saves.
 *
 * The notation of the rows and inputs is explained in `../../support/tables/replica-rows.ts`.
 */
import { test, exactly, group, assertMatches, assertEqual, show } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Input, Output, Replica, Request, RespValue } from "../../../projects/10-the-system/contract.ts"
import {
  successReply,
  appendEntries,
  leader,
  logOf,
  requestVote,
  sent,
  sentOfType,
  server,
} from "../../support/raft/build.ts"
import { serverOf } from "../../support/tables/notation.ts"
import { serviceOf } from "../support/replica/model.ts"
import { parseInput, jsonOf, replicaRows } from "../../support/tables/replica-rows.ts"
import { type Machine, mixedWords, project } from "../support/project.ts"
import { addresses, plain } from "../../support/store/requests.ts"
import { bulk, integer } from "../../support/store/values.ts"

/** The servers that are sent at least one entry. */
function receiversOfEntries(outputs: readonly Output<unknown>[]): readonly string[] {
  const withEntries = sentOfType(outputs, "AppendEntries").filter(({ entries }) => entries.length > 0)
  const receivers = new Set(withEntries.map(({ to }) => to))
  return [...receivers].toSorted()
}

/** A server under test, and the replies it has sent. */
class Server {
  #replica: Replica<string>
  readonly replies: { readonly client: string; readonly reply: RespValue }[] = []

  constructor(node: RaftNode) {
    this.#replica = project.startReplica<string>(node)
  }

  get replica(): Replica<string> {
    return this.#replica
  }

  get node(): RaftNode {
    return this.#replica.node
  }

  get machine(): Machine["state"] {
    return this.#replica.service.machine
  }

  handle(...inputs: readonly Input<string>[]): readonly Output<string>[] {
    const [first] = inputs
    const { replica, outputs } =
      first && inputs.length === 1
        ? project.handle(addresses, this.#replica, first)
        : project.handleAll(addresses, this.#replica, inputs)

    this.#replica = replica
    for (const output of outputs) if (output.type === "reply") this.replies.push(output)
    return outputs
  }

  /** Handles inputs that arrive together, written as in `rows.ts`. */
  handleText(texts: readonly string[]): readonly Output<string>[] {
    return this.handle(...texts.map((text) => parseInput(text, this.node)))
  }

  request(client: string, request: Request): readonly Output<string>[] {
    return this.handle({ type: "request", client, request })
  }
}

const repliesOf = (server: Server) => server.replies.map(({ client, reply }) => `${client}: ${show(reply)}`)

/** Gives n1 some requests and 20 heartbeats, and delivers the messages between n1 and n2. n3 is down. */
function replicate(n1: Server, n2: Server, requests: number): void {
  for (let i = 0; i < requests; i++) n1.request("a", plain("INCR n"))

  for (let heartbeat = 0; heartbeat < 20; heartbeat++) {
    let messages = sent(n1.handle({ type: "heartbeatTimeout" }))
    for (let round = 0; round < 20; round++) {
      const arriving = messages.filter(({ to }) => to !== "n3")
      messages = arriving.flatMap((message) => {
        const receiver = message.to === "n1" ? n1 : n2
        return sent(receiver.handle(message))
      })
    }
  }
}

group("10b", "The replica", () => {
  test("10b.1", "a replica starts with the given node, nothing applied, and no waiting clients", { rules: [3] }, () => {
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
  })

  replicaRows((text) => new Server(serverOf(text)))(`
    10b.2 [4] a leader appends the request to its log and does not reply yet
      leader | a: SET k v then b: 1.1 INCR n | appended SET k v; 1.1 INCR n, no replies
    10b.3 [5] a request gets the machine's reply when its entry is applied
      leader | a: SET k v then b: GET k then c: INCR n | no replies
             | success 1                               | a OK
             | success 3, from n3                      | b "v", c 1
             | success 3 then heartbeatTimeout         | no replies
    10b.4 [5] a single server commits and replies immediately
      leader, voters n1 | a: INCR n | a 1, saved
    10b.5 [5] a read also goes through the log, so a deposed leader does not reply to it
      leader | a: EXISTS k then b: KEYS * then c: ECHO x then d: PING then e: NOPE | no replies
      leader | a: SET k old then success 1    | a OK
             | b: GET k then heartbeatTimeout | no replies
  `)

  test("10b.6", "followers apply the same entries and do not reply to clients", { rules: [6] }, () => {
    const n1 = new Server(leader("n1"))
    const n2 = new Server(server("n2", { currentTerm: 1, leader: "n1" }))
    const lines = ["INCR n", "INCR n", "NOPE", "SET k v"]
    for (const [i, line] of lines.entries()) n1.request(String(i), plain(line))
    n1.handle(successReply("n3", "n1", 1, 4))
    n2.handle(appendEntries(n1.node, "n2", 0))

    assertEqual(
      n2.machine,
      n1.machine,
      "n2's machine after n1 commits and sends two INCRs, an unknown command and a SET",
    )
    assertEqual(n2.machine.applied, 4, "how many entries n2 has applied")
    assertEqual(repliesOf(n2), [], "n2's replies")
  })

  test("10b.7", "any number of clients may wait, and one input may answer them all", { rules: [4, 5, 6] }, () => {
    const count = 1_100
    const entries = Array.from({ length: count - 1 }, () => ({ term: 1, command: jsonOf(plain("INCR n")) }))
    const waiting = entries.map((_, i) => ({ index: i + 1, term: 1, proposal: i + 1 }))
    const start = project.startReplica<number>(leader("n1", { log: { ...logOf(), entries } }))

    const request = { type: "request", client: count, request: plain("INCR n") } as const
    const { replica } = project.handle(addresses, { ...start, service: { ...start.service, waiting } }, request)
    const { outputs } = project.handle(addresses, replica, successReply("n2", "n1", 1, count))

    const replies = outputs.filter((output) => output.type === "reply")
    const scenario = `${count} clients are waiting for INCR n, and one message commits all their entries`
    assertEqual(replies.length, count, `${scenario}: the number of replies`)
    for (const { client, reply } of replies) {
      assertMatches(reply, integer(client), `${scenario}: the reply to client ${client}`)
    }
  })

  test("10b.8", "all of Raft's messages are sent, and the timer is restarted", { rules: [7] }, () => {
    const n1 = new Server(server("n1"))
    const outputs = n1.handle({ type: "electionTimeout" })
    const asked = sent(outputs).map(({ type, to }) => `${type} to ${to}`)
    assertEqual(
      [...new Set(asked)].toSorted(),
      ["RequestVote to n2", "RequestVote to n3"],
      "the messages sent on an election timeout",
    )

    const voter = new Server(server("n2"))
    const vote = voter.handle(requestVote("n1", "n2", 1)).map(({ type }) => type)
    assertEqual([...new Set(vote)].toSorted(), ["resetElectionTimer", "save", "send"], "a vote is granted: the outputs")

    const request = { type: "request", client: "a", request: plain("INCR n") } as const
    const lead = project.handle(addresses, project.startReplica<string>(leader("n1")), request)
    // Check the messages only if nextIndex shows that the entry was sent. Project 5 may keep it for the next heartbeat.
    if (lead.replica.node.nextIndex["n2"] === 2) {
      assertEqual(
        receiversOfEntries(lead.outputs),
        ["n2", "n3"],
        "Raft sends a new entry at once: the servers that get it",
      )
    }
  })

  replicaRows((text) => new Server(serverOf(text)))(`
    10b.9 [8] a new vote, term or entry is saved before any other output
      follower    | electionTimeout          | saved
      follower    | RequestVote              | saved
      votedFor n3 | RequestVote              | not saved
      votedFor n2 | RequestVote              | not saved
      leader      | success 0, term 7        | saved
      leader      | a: INCR n                | saved
      leader      | heartbeatTimeout         | not saved
      follower    | n2 leads 5: INCR n       | saved
                  | n2 leads 5: INCR n       | not saved
                  | AppendEntries, prevLog 1/5, leaderCommit 1 | not saved
      log 1 2     | AppendEntries, prevLog 1/1, entries 5 | saved
      log 1 2 2   | AppendEntries, prevLog 1/1, entries 5 | saved
      follower    | AppendEntries, term 6 | saved
      candidate   | AppendEntries | not saved
    10b.10 [9] a non-leader replies MOVED with the leader's client address
      leader n3 | a: GET k then b: SET k v   | a MOVED 0 10.0.0.3:8003, b MOVED 0 10.0.0.3:8003, log
                | c: open then d: 1.1 INCR n | c MOVED 0 10.0.0.3:8003, d MOVED 0 10.0.0.3:8003, log
  `)

  test("10b.11", "MOVED has exactly the leader's address, with brackets for IPv6", { rules: [9] }, () => {
    const away = { raft: { host: "::1", port: 1 }, client: { host: "2001:db8::7", port: 99 } }
    const replica = project.startReplica<string>(server("n2", { currentTerm: 3, leader: "n3" }))
    const request = { type: "request", client: "a", request: plain("GET k") } as const
    const other = { ...away, client: { host: "another-server", port: 99 } }
    const cluster = { n33: other, N3: other, n: other, ...addresses, n3: away, an3: other }

    const { outputs } = project.handle(cluster, replica, request)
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
      const { outputs } = project.handle(cluster, replica, request)
      assertMatches(outputs, [{ reply: { value: `MOVED 0 ${where}` } }], `n3 is at ${host}; n2 and n3 both use port 99`)
    }
  })

  replicaRows((text) => new Server(serverOf(text)))(`
    10b.12 [10] without a known leader, the reply is CLUSTERDOWN, with a reason
      follower  | a: GET k | a CLUSTERDOWN
      candidate | a: GET k | a CLUSTERDOWN
      votedFor n3 | a: open | a CLUSTERDOWN
      leader n3 | RequestVote, term 6 then a: SET k v | a CLUSTERDOWN
    10b.13 [11] if another leader's entry replaces the request, the reply is TRYAGAIN
      leader | a: SET k mine then n3 leads 6: SET k theirs (commit 1) | a TRYAGAIN
      leader | a: GET k then b: open then n3 leads 6: SET k theirs | no replies
             | n3 leads 6: SET k theirs (commit 1) | a TRYAGAIN, b TRYAGAIN
             | a gives up | no replies
    10b.14 [5 11] a former leader still replies when another leader commits the entry
      leader | a: INCR n then n2 leads 6: (commit 0, after 1/5) | no replies
             | n2 leads 6: (commit 1, after 1/5)                | a 1
    10b.15 [12] a client that gives up gets UNKNOWN, and no further reply
      leader | a: INCR n then b: INCR n then a gives up | a UNKNOWN
             | success 2                                | b 2
             | b gives up                               | no replies
      leader | a: INCR n then b: INCR n then b gives up then b gives up then c gives up | b UNKNOWN
             | success 2 | a 1
      leader | a: INCR n then RequestVote, term 6 then a gives up | a UNKNOWN
             | n3 leads 7: SET k theirs (commit 1) | no replies
  `)

  test("10b.17", "a client may be any value, and only the same value is the same client", { rules: [5, 12] }, () => {
    const clients: readonly unknown[] = [0, "0", "", false, { id: 1 }, { id: 1 }]
    const requests = clients.map((client) => ({ type: "request", client, request: plain("INCR n") }) as const)

    for (const [quitter, client] of clients.entries()) {
      let replica = project.startReplica<unknown>(leader("n1"))
      const replies: string[] = []
      const inputs = [...requests, { type: "giveUp", client } as const, successReply("n2", "n1", 1, clients.length)]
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

  replicaRows((text) => new Server(serverOf(text)))(`
    10b.18 [5 11 12] clients from two terms may wait at the same index, and each has its own reply
      leader | a: INCR n then b: INCR n then c: INCR n then n3 leads 6: SET n 5 | no replies
             | electionTimeout then voteGranted true then d: INCR n             | no replies
             | b gives up then c gives up                                       | b UNKNOWN, c UNKNOWN
             | d gives up                                                       | d UNKNOWN
      leader | a: INCR n then b: INCR n then c: INCR n then n3 leads 6: SET n 5 | no replies
             | electionTimeout then voteGranted true then d: INCR n             | no replies
             | d gives up                                                       | d UNKNOWN
             | success 2                                                        | a TRYAGAIN, b TRYAGAIN, c TRYAGAIN
  `)

  test("10b.20", "inputs that arrive together are handled in order; the only save comes first", { rules: [41] }, () => {
    const start = project.startReplica<string>(leader("n1"))
    const setRequest = (client: string): Input<string> => ({
      type: "request",
      client,
      request: plain(`SET k ${client}`),
    })
    const inputs = [
      successReply("n2", "n1", 1, 0),
      setRequest("a"),
      setRequest("b"),
      { type: "heartbeatTimeout" } as const,
      setRequest("c"),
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

    const afterStaleReply = project.handleAll(addresses, replica, [successReply("n2", "n1", 1, 0)])
    assertEqual(afterStaleReply.outputs.length, 0, "a stale reply arrives: the outputs")
  })

  test("10b.21", "a long batch loses no request, and its entries are sent at once", { rules: [41] }, () => {
    const inputs = Array.from(
      { length: 300 },
      (_, client) => ({ type: "request", client, request: plain("INCR n") }) as const,
    )

    const alone = project.handleAll(addresses, project.startReplica<number>(leader("n1", { voters: ["n1"] })), inputs)
    const saves = alone.outputs.filter(({ type }) => type === "save").length
    assertEqual(saves, 1, "300 INCRs arrive together: the number of saves")

    const replies = alone.outputs.filter((output) => output.type === "reply")
    const expected = inputs.map(({ client }) => ({ client, reply: integer(client + 1) }))
    assertMatches(replies, expected, "300 INCRs arrive together at the leader of a single-server cluster: the replies")

    const echoes = mixedWords.map(
      (word, client) => ({ type: "request", client, request: plain(`ECHO ${word}`) }) as const,
    )
    assertMatches(
      project.handleAll(addresses, alone.replica, echoes).outputs.filter((output) => output.type === "reply"),
      mixedWords.map((word, client) => ({ client, reply: bulk(word) })),
      `then ${echoes.length} ECHOs arrive together, short and long ones in turn: the replies`,
    )

    const idleLeader = () => project.startReplica<number>(leader("n1"))
    const { outputs } = project.handleAll(addresses, idleLeader(), inputs.slice(0, 3))
    const one = { type: "request", client: 0, request: plain("INCR n") } as const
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
      const n1 = new Server(serverOf("leader, log 5 5 5, commitIndex 3, matchIndex n2=3 n3=3"))
      const retries = sentOfType(n1.handleText(["success false"]), "AppendEntries", "n2")
      const goesBack = retries.some(({ prevLogIndex }) => prevLogIndex < 3)
      const isBack = goesBack || (n1.node.nextIndex.n2 ?? 0) <= 3
      assertEqual(
        isBack,
        true,
        "n2 has acknowledged 3 entries, and then refuses a heartbeat: whether the leader goes back at once",
      )

      for (const more of [0, 3]) {
        const n1 = new Server(leader("n1"))
        replicate(n1, new Server(server("n2")), 5)
        const n2 = new Server(server("n2"))
        replicate(n1, n2, more)

        const scenario = `n2 acknowledges 5 entries and then loses its log; ${more} more requests and 20 heartbeats follow`
        assertEqual(n2.node.log.entries.length, 5 + more, `${scenario}: the length of n2's log`)
      }
    },
  )

  replicaRows((text) => new Server(serverOf(text)))(`
    10b.25 [42] only a refusal in the leader's term makes it forget a matchIndex, and only the sender's
      leader, log 5 5 5, commitIndex 3, matchIndex n2=3 n3=3 | success false | matchIndex n2=0 n3=3, not saved
      " | success false, from n3 | matchIndex n2=3 n3=0
      " | success false, term 4 | matchIndex n2=3 n3=3
      " | success 1 | matchIndex n2=3 n3=3
      " | voteGranted false | matchIndex n2=3 n3=3
      leader, log 1 1 1 1, matchIndex n2=2 n3=1 | success false | matchIndex n2=0 n3=1
  `)
})
