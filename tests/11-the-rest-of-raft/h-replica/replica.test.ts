/**
 * Tests the basics of project 11's replica: how it starts, when it saves, and how it replies to clients (rules 56 to
 * 58).
 *
 * `tests/support/replica/driver.ts` explains how a test gives inputs to a replica and checks the results.
 */
import { test, group, assertTrue, assertMatches, assertEqual, show } from "#suite"
import type { FullStep } from "../../../projects/11-the-rest-of-raft/contract.ts"
import {
  appendEntriesFrom,
  electionTimeout,
  giveUp,
  heartbeatTimeout,
  refusalFrom,
  request,
  requestVoteFrom,
  successFrom,
} from "../../support/inputs.ts"
import { servers } from "../../support/raft/build.ts"
import { errorWith, movedTo } from "../../support/replica/replies.ts"
import { once, open } from "../../support/store/requests.ts"
import { bulk, integer, ok } from "../../support/store/values.ts"
import { changeMembershipTo, transferLeadershipTo } from "../support/inputs.ts"
import { project } from "../support/project.ts"
import { leaderOfThree, soleLeader, TestReplica } from "../support/replica/replicas.ts"
import { compactedAfter, sessionRequests } from "../support/replica/snapshot-source.ts"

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

  test(
    "11h.2",
    "three batched requests cause one save of the final state, before any other output",
    { rules: [57] },
    () => {
      const n1 = leaderOfThree()
      n1.handleTogether(
        request("a", "SET k v"),
        request("b", open),
        request("c", once("INCR n", { session: "1", sequence: 1 })),
      )
      n1.assertNoReplies()
      n1.assertSavedFirst()
      n1.assertAppended("SET k v", open, once("INCR n", { session: "1", sequence: 1 }))
    },
  )

  test(
    "11h.3",
    "an input that changes nothing does not affect the save, whether it comes first or last",
    { rules: [57] },
    () => {
      let n1 = leaderOfThree()
      n1.handleTogether(heartbeatTimeout, request("a", "SET k v"))
      n1.assertSavedFirst()

      n1 = leaderOfThree()
      n1.handleTogether(request("a", "SET k v"), heartbeatTimeout)
      n1.assertSavedFirst()
    },
  )

  test("11h.4", "a new term, vote, entry or snapshot is saved", { rules: [57] }, () => {
    // The term and the vote change, because n1 stands for election.
    let n1 = new TestReplica("n1", { chapters: ["snapshots"] })
    n1.handle(electionTimeout)
    n1.assertSavedFirst()

    // They change because n1 grants a vote.
    n1 = new TestReplica("n1", { chapters: ["snapshots"] })
    n1.handle(requestVoteFrom("n2", { term: 1 }))
    n1.assertSavedFirst()

    // First only the term changes, and then only the vote.
    n1 = new TestReplica("n1", { chapters: ["snapshots"] })
    n1.handle(successFrom("n2", { term: 5, matchIndex: 0 }))
    n1.handle(requestVoteFrom("n2"))
    n1.assertSavedFirst()

    // A leader learns of a later term.
    n1 = leaderOfThree({ chapters: ["snapshots"] })
    n1.handle(refusalFrom("n2", { term: 5 }))
    n1.assertSavedFirst()

    // In the last step, an entry is replaced, so the log keeps its length.
    n1 = new TestReplica("n1", { chapters: ["snapshots"] })
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: [open] }))
    n1.handle(requestVoteFrom("n2", { term: 2 }))
    n1.handle(appendEntriesFrom("n2", { term: 2, requests: ["INCR n"] }))
    n1.assertSavedFirst()

    // A follower's log grows.
    n1 = new TestReplica("n1", { chapters: ["snapshots"] })
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: [open] }))
    n1.assertSavedFirst()

    // Some of these requests also cause a snapshot.
    n1 = soleLeader({ chapters: ["snapshots"], compactAt: 4 })
    n1.handle(request("a", open))
    n1.handle(request("b", open))
    n1.handle(request("c", open))
    n1.handle(request("d", open))
    n1.handle(request("e", open))
    n1.handle(request("f", open))
    n1.handle(request("g", open))
    n1.assertSavedFirst()
  })

  test("11h.5", "nothing is saved when nothing has changed", { rules: [57] }, () => {
    // The batch is empty.
    let n1 = new TestReplica("n1")
    n1.handleTogether()
    n1.assertNotSaved()

    n1 = leaderOfThree()
    n1.handle(heartbeatTimeout)
    n1.assertNotSaved()

    // A follower refuses the request.
    n1 = new TestReplica("n1")
    n1.handle(request("a", "SET k v"))
    n1.assertNotSaved()

    // After its first vote, n1 refuses another candidate, and repeats its vote.
    n1 = new TestReplica("n1")
    n1.handle(requestVoteFrom("n3", { term: 1 }))
    n1.assertSavedFirst()
    n1.handle(requestVoteFrom("n2"))
    n1.assertNotSaved()
    n1.handle(requestVoteFrom("n3"))
    n1.assertNotSaved()

    // An entry is repeated, and then committed.
    n1 = new TestReplica("n1")
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: [open] }))
    n1.assertSavedFirst()
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: [open] }))
    n1.assertNotSaved()
    n1.handle(appendEntriesFrom("n2", { term: 1, requests: [open], leaderCommit: 1 }))
    n1.assertNotSaved()
  })

  test("11h.6", "messages are sent in the same order as the inputs", { rules: [57, 58] }, () => {
    const n1 = new TestReplica("n1")
    const outputs = n1.handleTogether(
      requestVoteFrom("n2", { term: 1 }),
      requestVoteFrom("n3", { term: 2 }),
      requestVoteFrom("n2", { term: 3 }),
    )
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

  test("11h.7", "replies are sent in the same order as the inputs", { rules: [57, 58] }, () => {
    const n1 = soleLeader()
    n1.handleTogether(request("a", "INCR n"), request("b", "INCR n"), request("c", open), request("d", "INCR n"))
    n1.assertRepliesInOrder({ a: integer(1), b: integer(2), c: bulk("1"), d: integer(3) })
  })

  test("11h.8", "a request gets exactly one reply, once its entry is applied", { rules: [58] }, () => {
    const n1 = leaderOfThree()
    n1.handleTogether(request("a", "SET k v"), request("b", "INCR n"))
    n1.handle(request("c", "INCR n"))
    n1.assertNoReplies()

    n1.handle(successFrom("n2", { matchIndex: 1 }))
    n1.assertReplies({ a: ok })

    n1.handleTogether(successFrom("n3", { matchIndex: 3 }), successFrom("n2", { matchIndex: 3 }), heartbeatTimeout)
    n1.assertReplies({ b: integer(1), c: integer(2) })
  })

  test(
    "11h.9",
    "a request gets TRYAGAIN when its entry is replaced by another leader's committed entry",
    { rules: [58] },
    () => {
      const n1 = leaderOfThree()
      n1.handle(request("a", "SET k mine"))
      n1.handle(appendEntriesFrom("n2", { term: 2, requests: ["SET k theirs"] }))
      n1.assertNoReplies()

      n1.handle(appendEntriesFrom("n2", { term: 2, requests: ["SET k theirs"], leaderCommit: 1 }))
      n1.assertReplies({ a: errorWith("TRYAGAIN") })
    },
  )

  test("11h.10", "followers apply the same entries and do not reply to clients", { rules: [58] }, () => {
    const requests = [
      open,
      once("INCR n", { session: "1", sequence: 1 }),
      once("INCR n", { session: "1", sequence: 1 }),
      "SET k v",
    ]
    const leads = soleLeader()
    for (const content of requests) leads.handle(request("a", content))

    const follower = new TestReplica("n1")
    follower.handleTogether(
      appendEntriesFrom("n2", {
        term: 1,
        requests: [open, once("INCR n", { session: "1", sequence: 1 })],
        leaderCommit: 1,
      }),
      appendEntriesFrom("n2", { term: 1, requests, leaderCommit: 4 }),
    )

    assertEqual(follower.machine, leads.machine, "both servers' machines after `open`, a repeated INCR and a SET")
    assertEqual(follower.machine.applied, 4, "how many entries are applied")
    assertEqual(follower.replies, [], "the follower's replies")
  })

  test("11h.11", "entries that are not requests do not change the machine", { rules: [58] }, () => {
    const n1 = soleLeader({ chapters: ["membership"] })
    n1.handle(request("a", "INCR n"))
    const { machine, node } = n1

    n1.handle(changeMembershipTo(["n1"]))
    const more = n1.node.log.entries.length - node.log.entries.length
    assertTrue(more > 0 && n1.node.lastApplied > node.lastApplied, {
      scenario: "the membership changes",
      expected: "new entries",
      got: String(more),
    })
    assertEqual(n1.machine, machine, "a configuration is committed: the machine")

    n1.handle(request("b", "INCR n"))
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
    const n1 = new TestReplica("n1", { chapters: ["membership", "transfer"] })
    n1.handle(changeMembershipTo(["n1"]))
    assertEqual(
      n1.operatorTexts.length,
      1,
      "a follower is asked to change the membership: the number of operator messages",
    )

    n1.handle(transferLeadershipTo("n2"))
    assertEqual(n1.operatorTexts.length, 2, "then it is asked to transfer leadership: the number of operator messages")

    const why = "because the suite says so"
    const step: FullStep = (node) => {
      return { state: node, effects: [{ type: "declined", what: "changeMembership", why }], because: [] }
    }
    const declines = new TestReplica("n1", { step })
    declines.handle(heartbeatTimeout)
    assertTrue(declines.operatorTexts.join().includes(why), {
      scenario: "a request is declined with a reason",
      expected: `a message containing "${why}"`,
      got: show(declines.operatorTexts),
    })
  })

  test("11h.20", "a non-leader redirects to the leader if it knows one, even for reads", { rules: [58, 60] }, () => {
    let n1 = new TestReplica("n1", { chapters: ["reads"] })
    n1.handle(appendEntriesFrom("n2", { term: 3 }))
    n1.assertNoReplies()
    n1.handleTogether(request("a", "GET k"), request("b", "SET k v"))
    n1.assertReplies({ a: movedTo("10.0.0.2:8002"), b: movedTo("10.0.0.2:8002") })
    n1.handleTogether(request("c", open), request("d", once("INCR n", { session: "1", sequence: 1 })))
    n1.assertReplies({ c: movedTo("10.0.0.2:8002"), d: movedTo("10.0.0.2:8002") })
    n1.assertLogIsEmpty()

    // This server has not heard from any leader.
    n1 = new TestReplica("n1", { chapters: ["reads"] })
    n1.handleTogether(request("a", "GET k"), request("b", "SET k v"))
    n1.assertReplies({ a: errorWith("CLUSTERDOWN"), b: errorWith("CLUSTERDOWN") })
    n1.handleTogether(request("c", open), request("d", once("INCR n", { session: "1", sequence: 1 })))
    n1.assertReplies({ c: errorWith("CLUSTERDOWN"), d: errorWith("CLUSTERDOWN") })
  })

  test("11h.21", "a client that gives up gets UNKNOWN exactly once, even for a read", { rules: [58, 60] }, () => {
    const n1 = leaderOfThree({ chapters: ["reads"] })
    n1.handleTogether(request("a", "INCR n"), request("b", "INCR n"), request("c", "GET n"), request("d", "GET n"))
    n1.assertNoReplies()

    n1.handleTogether(giveUp("a"), giveUp("c"))
    n1.assertReplies({ a: errorWith("UNKNOWN"), c: errorWith("UNKNOWN") })

    n1.exchangeHeartbeatsWith("n2")
    n1.assertReplies({ b: integer(2), d: bulk("2") })

    n1.handleTogether(giveUp("b"), giveUp("d"))
    n1.assertNoReplies()
  })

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
