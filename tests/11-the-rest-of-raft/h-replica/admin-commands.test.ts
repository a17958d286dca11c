/**
 * Tests how a leader's replica handles the admin commands `RAFT members` and `RAFT transfer` (rules 67 and 68). Before
 * it carries a command out, the replica waits up to ten heartbeats for the servers that the command needs to respond.
 *
 * `Leader`, below the tests, is n1 as the leader of three servers. The client "o" is its operator.
 */
import { test, forSeeds, group, assertTrue, assertEqual, show } from "#suite"
import { Random } from "../../../workshop/lib/random.ts"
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
import { servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { errorWith, movedTo } from "../../support/replica/replies.ts"
import { addresses, open } from "../../support/store/requests.ts"
import { integer } from "../../support/store/values.ts"
import { configurationsIn } from "../support/configurations.ts"
import {
  changeMembershipTo,
  confirmResponseFrom,
  minimumElectionTimeout,
  preVoteFrom,
  snapshotResponseFrom,
  transferLeadershipTo,
} from "../support/inputs.ts"
import { formatBatch, formatInput, type TestInput } from "../support/replica/inputs.ts"
import { leaderOfThree, TestReplica } from "../support/replica/replicas.ts"
import { compactedAfter, sessionRequests, snapshotOf } from "../support/replica/snapshot-source.ts"

group("11h", "Admin commands", () => {
  test("11h.43", "clients are redirected to a leader even if it is not one of the voters", { rules: [58, 60] }, () => {
    const n1 = new TestReplica("n1", { chapters: ["reads"], voters: ["n1", "n3"] })
    n1.handleTogether(
      appendEntriesFrom("n2", { term: 1, requests: [open], leaderCommit: 1 }),
      request("a", "SET k v"),
      request("b", "GET k"),
    )
    n1.assertRepliesInOrder(
      { a: movedTo("10.0.0.2:8002"), b: movedTo("10.0.0.2:8002") },
      "n1 follows n2, and its voters are n1 and n3; SET k v and GET k arrive: the replies",
    )
  })

  test(
    "11h.72",
    "an admin command waits ten heartbeats for the servers that it needs, and no longer",
    { rules: [67] },
    () => {
      const waiting = () =>
        new Leader()
          .heartbeats(12, { answeredBy: ["n2", "n3"] })
          .adminCommand("transfer n3")
          .heartbeats(9, { answeredBy: ["n2"] })
          .assertReply("not yet")

      // A second admin command does not prolong the wait.
      waiting()
        .receives(request("p", "RAFT transfer n3"))
        .heartbeats(2, { answeredBy: ["n2"] })
        .assertReply("ERR")
        .heartbeats(1, { answeredBy: ["n2"] })
        .assertNoTimeoutNow()

      // Each heartbeat in a batch counts.
      waiting()
        .receivesTimes(2, heartbeatTimeout, heartbeatTimeout, heartbeatTimeout)
        .assertReply("ERR")
        .heartbeats(2, { answeredBy: ["n2", "n3"] })
        .assertNoTimeoutNow()

      // n3 responds just in time.
      waiting()
        .receives(successFrom("n3", { matchIndex: "last" }))
        .heartbeats(2, { answeredBy: ["n2"] })
        .assertReply("a bulk string")
        .assertTimeoutNowSentTo("n3")

      // Any response shows that n3 is up.
      const responses = [refusalFrom("n3"), confirmResponseFrom("n3"), snapshotResponseFrom("n3", { received: 10 })]
      for (const response of responses) {
        waiting()
          .receives(response)
          .heartbeats(2, { answeredBy: ["n2"] })
          .assertReply("a bulk string")
      }

      // Other inputs do not count as heartbeats.
      waiting()
        .receivesTimes(5, minimumElectionTimeout, electionTimeout, successFrom("n2", { matchIndex: "last" }))
        .assertReply("not yet")

      const change = () =>
        new Leader()
          .adminCommand("members n1 n3")
          .heartbeats(8, { answeredBy: ["n2"] })
          .assertReply("not yet")
      change()
        .heartbeats(3, { answeredBy: ["n2"] })
        .assertReply("ERR")
        .assertConfigurationsInLog(0)

      // The servers of a majority may respond at different times.
      const five = new Leader({ size: 5 })
        .adminCommand("members n1 n2 n3 n4 n5")
        .heartbeats(1, { answeredBy: ["n4"] })
        .receivesTimes(3, heartbeatTimeout)
      five
        .assertReply("not yet")
        .heartbeats(2, { answeredBy: ["n5"] })
        .assertReply("a bulk string")

      // n4 is new, so it counts without having responded.
      new Leader()
        .adminCommand("members n1 n3 n4")
        .heartbeats(2, { answeredBy: ["n2"] })
        .assertReply("a bulk string")
      change()
        .heartbeats(6, { answeredBy: ["n2", "n3"] })
        .assertReply("a bulk string")
        .assertConfigurationsInLog(2)
    },
  )

  test(
    "11h.73",
    "a message that arrives just before an admin command does not count as a response",
    { rules: [67] },
    () => {
      const n1 = new Leader().receives(
        heartbeatTimeout,
        successFrom("n3", { matchIndex: "last" }),
        request("o", "RAFT transfer n3"),
      )
      n1.heartbeats(12, { answeredBy: ["n2"] })
        .assertReply("ERR")
        .assertNoTimeoutNow()
    },
  )

  test(
    "11h.74",
    "an admin command is refused if Raft would decline it by the time it can be carried out",
    { rules: [67] },
    () => {
      for (const line of ["members", "members n2 n2"]) {
        new Leader()
          .adminCommand(line)
          .heartbeats(12, { answeredBy: ["n2", "n3"] })
          .assertReply("ERR")
          .assertNoTimeoutNow()
      }

      const deposed = new Leader()
        .adminCommand("transfer n3")
        .receives(heartbeatTimeout, refusalFrom("n3", { term: 2 }))
      deposed.receivesTimes(12, heartbeatTimeout).assertReply("ERR")

      const transfers = new Leader()
        .adminCommand("transfer n3")
        .heartbeats(2, { answeredBy: ["n2", "n3"] })
        .assertReply("a bulk string")
      transfers
        .adminCommand("transfer n2")
        .heartbeats(12, { answeredBy: ["n2", "n3"] })
        .assertReply("ERR")
        .assertTimeoutNowSentTo("n3")

      const changes = new Leader().receives(changeMembershipTo(["n1", "n3"])).adminCommand("members n1 n2")
      changes
        .heartbeats(12, { answeredBy: ["n2"] })
        .assertReply("ERR")
        .assertConfigurationsInLog(1)

      const uncommitted = new Leader()
        .receives(changeMembershipTo(["n1", "n2", "n3"]))
        .receives(successFrom("n2", { matchIndex: 2 }))
        .adminCommand("members n1 n2")
      uncommitted
        .receivesTimes(12, heartbeatTimeout, successFrom("n2", { matchIndex: 2 }))
        .assertReply("ERR")
        .assertConfigurationsInLog(2)
    },
  )

  test(
    "11h.75",
    "a change that replaces one whose new server never catches up is not refused",
    { rules: [58, 67] },
    () => {
      const leader = new Leader()
        .adminCommand("members n1 n2 n3 n4")
        .heartbeats(3, { answeredBy: ["n2", "n3"] })
        .assertReply("a bulk string")
      leader
        .adminCommand("members n1 n2")
        .heartbeats(6, { answeredBy: ["n2", "n3"] })
        .assertReply("a bulk string")
        .assertConfigurationsInLog(2)
      assertEqual(
        leader.n1.operatorTexts.length,
        1,
        `${leader.scenario}\nthe number of \`tell\`s, for the change that was replaced`,
      )
    },
  )

  test(
    "11h.76",
    "clients are served while an admin command waits, and can give up without ending it",
    { rules: [58, 67] },
    () => {
      const leader = new Leader()
        .adminCommand("transfer n3")
        .receives(request("a", "INCR n"), request("b", "INCR n"), giveUp("b"))
        .heartbeats(1, { answeredBy: ["n2"] })
      leader.n1.assertRepliesInOrder({ b: errorWith("UNKNOWN"), a: integer(1) }, `${leader.scenario}\nthe replies`)
      leader.heartbeats(2, { answeredBy: ["n2", "n3"] }).assertReply("a bulk string")
    },
  )

  test(
    "11h.77",
    "a server that is not in `cluster` is refused even if its id begins like that of one that is",
    { rules: [67] },
    () => {
      new Leader()
        .adminCommand("members n1 n2 n3 n3@5f0c2a91")
        .heartbeats(12, { answeredBy: ["n2", "n3"] })
        .assertReply("ERR")
    },
  )

  test("11h.78", "the successor is the voter on the new list that has the most of the log", { rules: [68] }, () => {
    // n3 must be chosen. n5 has more of the log than n3, but is not on the first list, and with the second list it has
    // stopped responding.
    for (const list of ["n2 n3 n4", "n2 n3 n4 n5"]) {
      const leader = new Leader({ size: 5 }).receives(...Array.from({ length: 11 }, () => request("a", "INCR n")))
      const replies = [
        successFrom("n5", { matchIndex: 11 }),
        successFrom("n3", { matchIndex: 10 }),
        successFrom("n2", { matchIndex: 2 }),
        successFrom("n4", { matchIndex: 9 }),
      ]
      leader.receives(...replies).adminCommand(`members ${list}`)

      const isN5Silent = list.includes("n5")
      if (isN5Silent) leader.receivesTimes(12, heartbeatTimeout, ...replies.slice(1))
      else leader.receivesTimes(2, heartbeatTimeout, ...replies)
      leader
        .assertReply("a bulk string")
        .heartbeats(2, { answeredBy: ["n2", "n3", "n4", "n5"] })
        .assertTimeoutNowSentTo("n3")
        .assertConfigurationsInLog(0)

      const reply = leader.n1.replyTexts.find((replyText) => replyText.startsWith("o ")) ?? ""
      assertTrue(reply.includes("n3"), {
        scenario: leader.scenario,
        expected: "a reply that names n3",
        got: show(reply),
      })
    }
  })

  test("11h.79", "a server that is not a voter yet cannot be the successor", { rules: [67, 68] }, () => {
    new Leader()
      .adminCommand("members n4 n3 n5")
      .heartbeats(3, { answeredBy: ["n2", "n3"] })
      .assertReply("a bulk string")
      .assertTimeoutNowSentTo("n3")
    new Leader()
      .adminCommand("members n3")
      .heartbeats(3, { answeredBy: ["n2", "n3"] })
      .assertReply("a bulk string")
      .assertTimeoutNowSentTo("n3")
    new Leader()
      .adminCommand("members n4 n3 n5")
      .heartbeats(12, { answeredBy: ["n2"] })
      .assertReply("ERR")
      .assertNoTimeoutNow()

    const adding = new Leader()
      .receives(request("a", "INCR n"), request("b", "INCR n"), changeMembershipTo(["n1", "n2", "n3", "n4"]))
      .adminCommand("members n3 n4")
    adding
      .receivesTimes(3, heartbeatTimeout, successFrom("n4", { matchIndex: 2 }), successFrom("n3", { matchIndex: 1 }))
      .assertReply("a bulk string")
    adding.heartbeats(2, { answeredBy: ["n3"] }).assertTimeoutNowSentTo("n3")

    const moves = new Leader()
      .adminCommand("members n4 n5")
      .heartbeats(2, { answeredBy: ["n2", "n3"] })
      .assertReply("a bulk string")
    moves
      .heartbeats(1, { answeredBy: ["n4", "n5"] })
      .assertNoTimeoutNow()
      .assertConfigurationsInLog(1)
  })

  test(
    "11h.80",
    "random admin commands, while some servers are silent or another admin command is carried out",
    { rules: [57, 67, 68] },
    () => {
      forSeeds({ first: 1, count: 60 }, (seed) => assertRandomAdminCommand(new Random(seed)))
    },
  )

  test(
    "11h.81",
    "whatever deposes a leader, each waiting request gets one reply",
    { rules: [58, 60, 61, 64, 67] },
    () => {
      const snapshot = snapshotOf(compactedAfter(sessionRequests).snapshotSource, { lastIncludedTerm: 2 })
      const end = snapshot.lastIncludedIndex
      const first = [
        request("a", "INCR n", { connection: 1 }),
        request("b", "GET n", { connection: 1 }),
        request("c", "GET n", { connection: 2 }),
        request("d", "GET n"),
        request("e", "GET n"),
        request("f", "GET n"),
      ]
      const second = [
        request("g", "INCR n", { connection: 2 }),
        request("o", "RAFT transfer n3"),
        request("p", "RAFT members n1 n3"),
      ]

      const cases = [
        { between: heartbeatTimeout, hasSnapshot: true },
        { between: transferLeadershipTo("n3"), hasSnapshot: false },
      ] as const

      for (const { between, hasSnapshot } of cases) {
        const n1 = leaderOfThree({ chapters: ["snapshots", "membership", "reads", "transfer"] })
        for (const inputs of [[successFrom("n2", { matchIndex: "last" })], first, [between], second]) {
          n1.handleTogether(...inputs)
        }

        if (hasSnapshot) n1.handle(snapshot)
        const position = hasSnapshot
          ? { prevLogIndex: end, prevLogTerm: 2, leaderCommit: end + 1 }
          : { prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 3 }
        n1.handle(appendEntriesFrom("n2", { term: 2, requests: [open, open], ...position }))
        for (let i = 0; i < 12; i++) n1.handle(heartbeatTimeout)

        const deposed = `n2 sends ${hasSnapshot ? "a snapshot and " : ""}committed entries in term 2`
        const received = [...first, between, ...second].map(formatInput)
        const scenario = ["n1 leads", ...received, deposed, "12 heartbeats: the replies"].join("\n")
        const expected = [...first, ...second].map(({ client }) => `${client} error`)
        assertEqual(n1.replies.map(({ client, reply }) => `${client} ${reply.type}`).toSorted(), expected, scenario)
      }
    },
  )

  test(
    "11h.82",
    "an admin command's effects are passed on: a transfer restarts the election timer",
    { rules: [58, 67] },
    () => {
      const { n1, scenario } = new Leader()
      const inputs = [
        request("o", "RAFT transfer n3"),
        heartbeatTimeout,
        successFrom("n3", { matchIndex: "last" }),
        heartbeatTimeout,
      ]
      const isReset = inputs.flatMap((input) => n1.handle(input)).some(({ type }) => type === "resetElectionTimer")
      assertEqual(isReset, true, `${scenario}\n${inputs.map(formatInput).join("\n")}\nwhether the timer is restarted`)
    },
  )

  test(
    "11h.83",
    "other requests on its connection do not put an admin command into the log, or the reverse",
    { rules: [60, 67] },
    () => {
      const cases = [
        {
          inputs: [request("a", "INCR n", { connection: 1 }), request("o", "RAFT transfer n3", { connection: 1 })],
          newEntries: 1,
        },
        {
          inputs: [request("o", "RAFT transfer n3", { connection: 1 }), request("a", "GET n", { connection: 1 })],
          newEntries: 0,
        },
      ] as const

      for (const { inputs, newEntries } of cases) {
        const leader = new Leader()
        const before = lastIndex(leader.n1.node.log)
        leader.receives(...inputs).heartbeats(4, { answeredBy: ["n2", "n3"] })
        assertEqual(lastIndex(leader.n1.node.log) - before, newEntries, `${leader.scenario}\nthe number of new entries`)
        leader.assertReply("a bulk string")
      }
    },
  )

  test("11h.84", "a server that only sends requests does not count as responding", { rules: [67] }, () => {
    for (const message of [preVoteFrom("n3", { term: 1 }), requestVoteFrom("n3", { term: 1 })]) {
      new Leader()
        .adminCommand("members n1 n3")
        .receivesTimes(12, heartbeatTimeout, successFrom("n2", { matchIndex: "last" }), message)
        .assertReply("ERR")
    }
  })

  test("11h.85", "a server that has acknowledged entries for an earlier change must respond", { rules: [67] }, () => {
    const adding = () =>
      new Leader()
        .adminCommand("members n1 n4 n5")
        .heartbeats(3, { answeredBy: ["n2", "n3"] })
        .assertReply("a bulk string")
    adding()
      .heartbeats(2, { answeredBy: ["n2", "n4"] })
      .adminCommand("members n1 n4")
      .heartbeats(12, { answeredBy: ["n2", "n3"] })
      .assertReply("ERR")
      .assertConfigurationsInLog(0)
    adding()
      .heartbeats(2, { answeredBy: ["n2", "n4"] })
      .adminCommand("members n1 n4")
      .heartbeats(3, { answeredBy: ["n2", "n4"] })
      .assertReply("a bulk string")
    adding()
      .heartbeats(2, { answeredBy: ["n2", "n4"] })
      .adminCommand("members n1 n5")
      .heartbeats(3, { answeredBy: ["n2", "n3"] })
      .assertReply("a bulk string")
  })

  test(
    "11h.89",
    "a reply from an earlier term as the leader does not show that a server responds",
    { rules: [67] },
    () => {
      new Leader()
        .heartbeats(20, { answeredBy: ["n2", "n3"] })
        .receives(refusalFrom("n2", { term: 2 }))
        .receives(electionTimeout)
        .receives(voteFrom("n2", { voteGranted: true }))
        .heartbeats(1, { answeredBy: ["n2"] })
        .adminCommand("transfer n3")
        .heartbeats(12, { answeredBy: ["n2"] })
        .assertReply("ERR")
    },
  )
})

/**
 * A replica, n1, that leads and has committed an entry. The test supplies the other servers' messages, and the client
 * `o` is the operator who sends the admin commands. The methods can be chained.
 */
class Leader {
  readonly n1: TestReplica
  readonly #trace: string[]
  /** How many of the operator's replies have been checked. */
  #checkedReplies = 0

  constructor({ size = 3, cluster = addresses } = {}) {
    this.n1 = new TestReplica("n1", { chapters: ["membership", "transfer"], voters: servers(size), cluster }).lead()
    this.n1.handle(voteFrom("n3", { voteGranted: true }))
    this.n1.handleTogether(successFrom("n2", { matchIndex: "last" }), successFrom("n3", { matchIndex: "last" }))
    this.#trace = [`n1 leads ${size} servers; \`cluster\` has ${Object.keys(cluster).join(" ")}`]
  }

  /** Gives n1 a batch of inputs. */
  receives(...inputs: readonly TestInput[]): this {
    return this.receivesTimes(1, ...inputs)
  }

  receivesTimes(count: number, ...inputs: readonly TestInput[]): this {
    for (let i = 0; i < count; i++) this.n1.handleTogether(...inputs)
    this.#trace.push(`${count}x ${formatBatch(inputs)}`)
    return this
  }

  adminCommand(line: string): this {
    return this.receives(request("o", `RAFT ${line}`))
  }

  /** Fires the heartbeat timer `count` times. The given servers acknowledge everything after each. */
  heartbeats(count: number, { answeredBy }: { readonly answeredBy: readonly string[] }): this {
    for (let i = 0; i < count; i++) {
      this.n1.handle(heartbeatTimeout)
      this.n1.handleTogether(...answeredBy.map((id) => successFrom(id, { matchIndex: "last" })))
    }
    this.#trace.push(`${count} heartbeats, acknowledged by ${answeredBy.join(" ")}`)
    return this
  }

  /** Checks the operator's new replies. */
  assertReply(expected: "not yet" | "ERR" | "a bulk string"): this {
    const all = this.n1.replyTexts.filter((replyText) => replyText.startsWith("o "))
    const newReplies = all.slice(this.#checkedReplies).map((replyText) => replyText.slice("o ".length))
    const kinds = newReplies.map((reply) => (reply.startsWith('"') ? "a bulk string" : reply))
    this.#checkedReplies = all.length
    assertEqual(kinds.join(", ") || "not yet", expected, `${this.scenario}\nthe reply to the operator`)
    return this
  }

  /** Checks that n1 has sent TimeoutNow to exactly these servers. */
  assertTimeoutNowSentTo(...ids: readonly string[]): this {
    const notified = this.n1.sent.filter(({ type }) => type === "TimeoutNow").map(({ to }) => to)
    assertEqual(notified, ids, `${this.scenario}\nthe servers that were sent TimeoutNow`)
    return this
  }

  assertNoTimeoutNow(): this {
    return this.assertTimeoutNowSentTo()
  }

  /** A complete change of membership adds two: the joint configuration, and the new one. */
  assertConfigurationsInLog(count: number): this {
    assertEqual(
      configurationsIn(this.n1.node).length,
      count,
      `${this.scenario}\nthe number of configurations in the log`,
    )
    return this
  }

  get scenario(): string {
    return this.#trace.join("\n")
  }
}

const randomServers = (random: Random, chance: number) => servers(5).filter(() => random.chance(chance))

/** A leader, and the circumstances in which it receives a random admin command. */
interface Situation {
  readonly leader: Leader
  readonly voters: readonly string[]
  /** The server that has no address in `cluster`, if any. */
  readonly missing: string | null
  /** What the leader is doing when the admin command arrives. */
  readonly state: "stable" | "adding" | "joint" | "transfer"
  /** The servers that reply to heartbeats. */
  readonly responding: readonly string[]
}

/** `RAFT transfer` or `RAFT members`, and the servers that it names. */
interface AdminCommand {
  readonly isTransfer: boolean
  readonly named: readonly string[]
}

function randomSituation(random: Random): Situation {
  const count = random.pick([3, 4, 4, 5])
  const voters = servers(count)
  const missing = random.chance(0.2) ? random.pick(["n2", "n3", "n5"]) : null
  const cluster = Object.fromEntries(Object.entries(addresses).filter(([id]) => id !== missing))
  const leader = new Leader({ size: count, cluster })
  leader.receives(request("a", "INCR n"), request("b", "INCR n"), request("c", "INCR n"))

  let state = random.pick(["stable", "stable", "adding", "adding", "joint", "transfer"] as const)
  if (state === "adding" && count === 5) state = "stable" // there is no server left to add
  if (state === "adding") leader.receives(changeMembershipTo(["n1", "n2", "n3", "n4", "n5"]))
  if (state === "joint") leader.receives(changeMembershipTo(voters))
  if (state === "transfer") leader.receives(transferLeadershipTo("n2"))

  const isFollower = (id: string) => id !== "n1" && (state === "adding" || voters.includes(id))
  const responding = randomServers(random, random.pick([0.4, 0.8])).filter(isFollower)
  return { leader, voters, missing, state, responding }
}

function randomAdminCommand(random: Random, { state, responding }: Situation): AdminCommand {
  const isTransfer = random.chance(state === "joint" ? 0.8 : 0.15)
  // During the transfer to n2, leave n1 and n2 off the list, so that the command needs another successor and must be
  // refused. The rules do not say what any other `RAFT members` does during a transfer.
  const list = randomServers(random, 0.65).filter((id) => state !== "transfer" || (id !== "n1" && id !== "n2"))
  if (!isTransfer) return { isTransfer, named: random.chance(0.5) ? list : list.toReversed() }

  const anyServer = random.pick(servers(5))
  return { isTransfer, named: [random.pick([...responding, anyServer])] }
}

/** Works out from rules 67 and 68 what must become of an admin command. */
function predictOutcome({ voters, missing, state, responding }: Situation, { isTransfer, named }: AdminCommand) {
  const staying = named.filter((id) => voters.includes(id))
  const handsOver = isTransfer || (staying.length > 0 && !named.includes("n1"))
  const successors = staying.filter((id) => responding.includes(id))
  const lacksSuccessor = handsOver && successors.length === 0

  const counted = named.filter((id) => id === "n1" || responding.includes(id) || !voters.includes(id))
  const canChange = state !== "joint" && counted.length * 2 > named.length
  const canStart = state !== "transfer" && (isTransfer || canChange)
  const namesUnknownServer = named.some((id) => id === missing)

  return { isAccepted: canStart && !namesUnknownServer && !lacksSuccessor, handsOver, successors }
}

/** Gives a random admin command to a leader in a random situation, and checks the outcome. */
function assertRandomAdminCommand(random: Random): void {
  const situation = randomSituation(random)
  const { leader, voters, state, responding } = situation
  const { isTransfer, named } = randomAdminCommand(random, situation)
  if (state === "transfer" && !named.some((id) => voters.includes(id))) return // the rules leave this case open

  leader.adminCommand(`${isTransfer ? "transfer" : "members"} ${named.join(" ")}`.trim())
  // In their replies, the voters acknowledge entry 1, and the servers that are being added acknowledge entry 3. So no
  // server has the whole log, and a leader that chose a successor only by matchIndex would choose one without a vote.
  const heartbeatRound = [
    heartbeatTimeout,
    ...responding.map((id) => successFrom(id, { matchIndex: voters.includes(id) ? 1 : 3 })),
  ]
  for (let i = 0; i < 12 && leader.n1.replies.length === 0; i++) leader.receives(...heartbeatRound)

  const { isAccepted, handsOver, successors } = predictOutcome(situation, { isTransfer, named })
  leader.assertReply(isAccepted ? "a bulk string" : "ERR")

  const isChanging = state === "adding" || state === "joint"
  leader.heartbeats(isChanging ? 5 : 2, { answeredBy: ["n2", "n3", "n4", "n5"] })
  const votersWithoutAdminCommand = state === "adding" ? servers(5) : voters
  const expected = isAccepted && !handsOver ? named : votersWithoutAdminCommand
  assertEqual(leader.n1.node.voters.toSorted(), expected.toSorted(), `${leader.scenario}\nthe voters`)

  if (state === "transfer") leader.assertTimeoutNowSentTo("n2")
  else if (isAccepted && handsOver) assertHandover(leader, successors, isTransfer)
  else leader.assertNoTimeoutNow()
}

function assertHandover(leader: Leader, successors: readonly string[], isTransfer: boolean): void {
  const notified = leader.n1.sent.find(({ type }) => type === "TimeoutNow")?.to ?? "nobody"
  assertTrue(successors.includes(notified), {
    scenario: leader.scenario,
    expected: `TimeoutNow to ${successors.join(" or ")}`,
    got: notified,
  })

  const reply = leader.n1.replyTexts[0] ?? ""
  if (!isTransfer) {
    assertTrue(reply.includes(notified), {
      scenario: leader.scenario,
      expected: `a reply that names ${notified}`,
      got: show(reply),
    })
  }
}
