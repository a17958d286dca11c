/**
 * Tests the basics of project 11's replica: how it starts, when it saves, and how it replies to clients (rules 56 to
 * 58).
 *
 * The notation of the rows and inputs is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { FullStep } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { plain } from "../../support/store/requests.ts"
import { integer } from "../../support/store/values.ts"
import { replicaRows } from "../../support/tables/replica-rows.ts"
import { requestVote, servers } from "../../support/raft/build.ts"
import { compactedAfter, sessionRequests, startWith } from "../support/replica/rows.ts"
import { project } from "../support/project.ts"
import { soleLeader, Server } from "../support/replica/replicas.ts"

group("11h", "The replica", () => {
  test("11h.1", "a replica starts with nothing applied and no waiting clients", { rules: [56] }, () => {
    const node = project.startNode("n2", {
      ...project.firstSaved(servers(3)),
      currentTerm: 4,
      votedFor: "n1",
    })
    const replica = project.startFullReplica<string>(node)

    assertEqual(replica.node, node, "startFullReplica: the node")
    assertEqual(replica.service.waiting, [], "startFullReplica: the waiting clients")
    assertEqual(Object.keys(replica.reads), [], "startFullReplica: the waiting reads")

    const { applied, opened, sessions } = replica.service.machine
    assertEqual(
      { applied, opened, sessions: Object.keys(sessions) },
      { applied: 0, opened: 0, sessions: [] },
      "the machine",
    )
  })

  replicaRows(startWith([]))(`
    11h.2 [57] three batched requests cause one save of the final state, before any other output
      leads | a: SET k v and b: open and c: 1.1 INCR n | saved, appended SET k v; open; 1.1 INCR n, no replies
    11h.3 [57] an input that changes nothing does not affect the save, whether it comes first or last
      leads | heartbeatTimeout and a: SET k v | saved
      leads | a: SET k v and heartbeatTimeout | saved
  `)

  replicaRows(startWith(["snapshots"]))(`
    11h.4 [57] a new term, vote, entry or snapshot is saved
      n1                 | electionTimeout                                                                       | saved
      n1                 | RequestVote, term 1                                                                   | saved
      n1                 | success 0, term 5 then RequestVote                                                    | saved
      leads              | success false, term 5                                                                 | saved
      n1                 | n2 leads 1: open then RequestVote, term 2 then n2 leads 2: INCR n                     | saved
      n1                 | n2 leads 1: open                                                                      | saved
      alone, compactAt 4 | a: open then b: open then c: open then d: open then e: open then f: open then g: open | saved
  `)

  replicaRows(startWith([]))(`
    11h.5 [57] nothing is saved when nothing has changed
      n1    |                              | not saved
      leads | heartbeatTimeout             | not saved
      n1    | a: SET k v                   | not saved
      n1    | RequestVote, from n3, term 1 | saved
            | RequestVote                  | not saved
            | RequestVote, from n3         | not saved
      n1    | n2 leads 1: open             | saved
            | n2 leads 1: open             | not saved
            | n2 leads 1: open (commit 1)  | not saved
  `)

  test("11h.6", "messages are sent in the same order as the inputs", { rules: [57, 58] }, () => {
    const n1 = new Server("n1")
    const outputs = n1.handle(requestVote("n2", "n1", 1), requestVote("n3", "n1", 2), requestVote("n2", "n1", 3))
    const types = outputs.map(({ type }) => type)
    const votes = n1.sent.map((message) => {
      const isGranted = "voteGranted" in message && message.voteGranted
      return `${message.to} ${message.term} ${isGranted}`
    })

    assertEqual(
      votes,
      ["n2 1 true", "n3 2 true", "n2 3 true"],
      "vote requests for terms 1, 2, 3 in one batch: the replies",
    )
    assertEqual(types.filter((type) => type === "save").length, 1, "the number of saves")
    assertEqual([n1.node.currentTerm, n1.node.votedFor], [3, "n2"], "its term and its vote")
    assertEqual(types.includes("resetElectionTimer"), true, "whether the timer is restarted")
  })

  replicaRows(startWith([]))(`
    11h.7 [57 58] replies are sent in the same order as the inputs
      alone | a: INCR n and b: INCR n and c: open and d: INCR n | a 1, b 2, c "1", d 3, in order
    11h.8 [58] a request gets exactly one reply, once its entry is applied
      leads | a: SET k v and b: INCR n then c: INCR n               | no replies
            | success 1                                             | a OK
            | success 3, from n3 and success 3 and heartbeatTimeout | b 1, c 2
    11h.9 [58] a request gets TRYAGAIN when its entry is replaced by another leader's committed entry
      leads | a: SET k mine then n2 leads 2: SET k theirs | no replies
            | n2 leads 2: SET k theirs (commit 1)         | a TRYAGAIN
  `)

  test("11h.10", "followers apply the same entries and do not reply to clients", { rules: [58] }, () => {
    const requests = ["open", "1.1 INCR n", "1.1 INCR n", "SET k v"]
    const leads = soleLeader()
    for (const request of requests) leads.handleText([`a: ${request}`])

    const follower = new Server("n1")
    follower.handleText(["n2 leads 1: open; 1.1 INCR n (commit 1)", `n2 leads 1: ${requests.join("; ")} (commit 4)`])

    assertEqual(follower.machine, leads.machine, "both servers' machines after `open`, a repeated INCR and a SET")
    assertEqual(follower.machine.applied, 4, "how many entries are applied")
    assertEqual(follower.replies, [], "the follower's replies")
  })

  test("11h.11", "entries that are not requests do not change the machine", { rules: [58] }, () => {
    const n1 = soleLeader({ chapters: ["membership"] })
    n1.request("a", plain("INCR n"))
    const { machine, node } = n1

    n1.handle({ type: "changeMembership", voters: ["n1"] })
    const more = n1.node.log.entries.length - node.log.entries.length
    assertTrue(more > 0 && n1.node.lastApplied > node.lastApplied, {
      scenario: "the membership changes",
      expected: "new entries",
      got: String(more),
    })
    assertEqual(JSON.stringify(n1.machine), JSON.stringify(machine), "a configuration is committed: the machine")

    n1.request("b", plain("INCR n"))
    assertMatches(
      n1.replies,
      [
        { client: "a", reply: integer(1) },
        { client: "b", reply: integer(2) },
      ],
      "INCR, a membership change, INCR: the replies",
    )
    assertEqual(
      n1.machine.applied,
      2,
      "`applied` after two requests, the leader's no-op entry and a configuration entry",
    )
  })

  test("11h.12", "the operator is notified when a request is declined", { rules: [58] }, () => {
    const n1 = new Server("n1", { chapters: ["membership", "transfer"] })
    n1.handle({ type: "changeMembership", voters: ["n1"] })
    assertEqual(
      n1.operatorTexts.length,
      1,
      "a follower is asked to change the membership: the number of operator messages",
    )

    n1.handle({ type: "transferLeadership", to: "n2" })
    assertEqual(n1.operatorTexts.length, 2, "then it is asked to transfer leadership: the number of operator messages")

    const why = "because the suite says so"
    const step: FullStep = (node) => {
      return { state: node, effects: [{ type: "declined", what: "changeMembership", why }], because: [] }
    }
    const declines = new Server("n1", { step })
    declines.handle({ type: "heartbeatTimeout" })
    assertTrue(declines.operatorTexts.join().includes(why), {
      scenario: "a request is declined with a reason",
      expected: `a message containing "${why}"`,
      got: show(declines.operatorTexts),
    })
  })

  replicaRows(startWith(["reads"]))(`
    11h.20 [58 60] a non-leader redirects to the leader if it knows one, even for reads
      n1 | n2 leads 3:               | no replies
         | a: GET k and b: SET k v   | a MOVED 0 10.0.0.2:8002, b MOVED 0 10.0.0.2:8002
         | c: open and d: 1.1 INCR n | c MOVED 0 10.0.0.2:8002, d MOVED 0 10.0.0.2:8002, log
      n1 | a: GET k and b: SET k v   | a CLUSTERDOWN, b CLUSTERDOWN
         | c: open and d: 1.1 INCR n | c CLUSTERDOWN, d CLUSTERDOWN
    11h.21 [58 60] a client that gives up gets UNKNOWN exactly once, even for a read
      leads | a: INCR n and b: INCR n and c: GET n and d: GET n | no replies
            | a gives up and c gives up                         | a UNKNOWN, c UNKNOWN
            | n2 follows                                        | b 2, d "2"
            | b gives up and d gives up                         | no replies
  `)

  test("11h.44", "a replica restores its machine from the snapshot at startup", { rules: [56, 63] }, () => {
    const { snapshotSource, machine } = compactedAfter(sessionRequests)
    const replica = project.startFullReplica<string>(project.startNode("n1", snapshotSource.saved))
    assertEqual(replica.service.machine, machine, "the machine after 10 requests, a compaction and a restart")
    assertEqual(
      machine.sessions["1"]?.sequence,
      1,
      "the last command number in the snapshot, for a session with one command",
    )
  })
})
