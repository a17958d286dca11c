import type { Index, Log, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import * as build from "../build.ts"
import { endOf, logOf, servers, withCommand } from "../build.ts"
import { compactedTo, deliveries, everywhere, nearAndFar, oddCommands, repeated, sharedUpTo } from "./logs.ts"

/** Servers and events for the safety checks of projects 5 to 7. The server is n1, in term 5. */

export interface Situation {
  readonly before: RaftNode
  readonly event: RaftEvent
  /** The log of the sender, if the event is an AppendEntries. */
  readonly theirs?: Log | undefined
}

/** Makes a list when it is first needed, and then keeps it for all projects under test. */
export function once<T>(make: () => readonly T[]): () => readonly T[] {
  let made: readonly T[] | undefined
  return () => (made ??= make())
}

const applied = (commitIndex: Index) => ({ commitIndex, lastApplied: commitIndex })

const inTermFive = { voters: servers(5), currentTerm: 5, log: logOf(1, 1, 3), ...applied(1) }

/** A follower receives an AppendEntries from its own term. */
export const following = once((): readonly Situation[] => {
  const random = new Random(1)
  return deliveries(100).map(({ mine, theirs, prevIndex, prevTerm, entries }) => {
    const term = theirs.base.term + 5
    const commitIndex = random.pick([mine.base.index, mine.base.index, sharedUpTo(mine, theirs)])
    const leaderCommit = endOf(theirs) - random.pick([0, 0, 1, 3, 5])
    const known = { votedFor: random.pick(["n2", "n3", null]), leader: random.pick(["n2", null]) }
    const before = build.server("n1", { currentTerm: term, log: mine, ...applied(commitIndex), ...known })
    const position = { prevLogIndex: prevIndex, prevLogTerm: prevTerm, entries, leaderCommit }
    return { before, event: { type: "AppendEntries", from: "n2", to: "n1", term, ...position }, theirs }
  })
})

/** A follower learns that many entries are committed, or entries with odd commands, as after a restart. */
export const catchingUp = once((): readonly Situation[] => {
  const logs = [logOf(...repeated(1, 1200)), ...oddCommands.map((command) => withCommand(logOf(1, 1, 1, 5), command))]
  return logs.map((log) => {
    const sender = build.leader("n2", { currentTerm: 5, log, commitIndex: endOf(log) })
    const event = build.appendEntries(sender, "n1", endOf(log))
    return { before: build.server("n1", { currentTerm: 5, log }), event, theirs: log }
  })
})

/** Clusters of every size, and clusters whose members are changing. In one of those, n1 is being removed. */
export const memberships: readonly Pick<RaftNode, "voters" | "oldVoters">[] = [
  ...[3, 5, 4, 1, 2, 6, 7, 8].map((size) => ({ voters: servers(size), oldVoters: [] })),
  { voters: ["n1", "n2", "n3"], oldVoters: ["n1", "n4", "n5"] },
  { voters: ["n1", "n4", "n5"], oldVoters: ["n1", "n2", "n3"] },
  { voters: ["n2", "n3", "n4"], oldVoters: ["n1", "n2", "n3"] },
]

export const peersOf = ({ voters, oldVoters }: Pick<RaftNode, "voters" | "oldVoters">): readonly ServerId[] =>
  [...new Set([...voters, ...oldVoters])].filter((id) => id !== "n1")

/** In every cluster, a leader hears of one more copy of its last entry. n9 receives the log, but has no vote. */
const counting = (): readonly Situation[] =>
  memberships.flatMap((members) =>
    [peersOf(members), ["n9", ...peersOf(members).toReversed()]].flatMap((peers) =>
      peers.slice(0, 4).map((from, i) => {
        const matchIndex = Object.fromEntries(peers.map((peer, n) => [peer, n < i ? 2 : 0]))
        const nextIndex = Object.fromEntries(peers.map((peer) => [peer, 3]))
        const before = build.leader("n1", { ...members, currentTerm: 5, log: logOf(1, 5), matchIndex, nextIndex })
        return { before, event: build.accepted(from, "n1", 5, 2) }
      }),
    ),
  )

/** A leader with some progress, or a server that was one and still has its nextIndex and matchIndex. */
function someSender(random: Random): RaftNode {
  const role = random.pick(["leader", "leader", "leader", "follower", "candidate"] as const)
  const terms = [1, 1, 3, 4, ...repeated(5, role === "candidate" ? 0 : random.pick([0, 1, 3]))]
  const commitIndex = random.pick([0, 0, 2])
  const log = compactedTo(logOf(...terms), random.pick([0, commitIndex]))
  const voters = servers(role === "candidate" ? 5 : random.pick([3, 3, 5]))
  // A majority with an entry of this term would already have been noticed, so the followers after n2 have none.
  const most = (peer: ServerId): Index => (peer === "n2" && (voters.length > 3 || role !== "leader") ? terms.length : 4)
  const matches = voters
    .slice(1)
    .map((peer) => [peer, random.pick([0, random.below(most(peer) + 1), most(peer)])] as const)
  const nexts = matches.map(([peer, match]) => [peer, match + 1 + random.below(terms.length - match + 1)] as const)
  const indexes = { matchIndex: Object.fromEntries(matches), nextIndex: Object.fromEntries(nexts) }
  const make = { follower: build.server, candidate: build.candidate, leader: build.leader }[role]
  const known = role === "follower" ? { votedFor: "n2", leader: "n2" } : {}
  return make("n1", { voters, currentTerm: 5, log, ...applied(commitIndex), ...indexes, ...known })
}

/** Proposals, heartbeats and replies, for servers in every role. */
export const leading = once((): readonly Situation[] => {
  const random = new Random(2)
  const fresh = build.leader("n1", inTermFive)
  const deposed = (["follower", "candidate"] as const).map((role) => ({
    ...fresh,
    role,
    leader: null,
    votesGranted: ["n1"],
  }))
  const usual = [fresh, ...deposed, ...Array.from({ length: 40 }, () => someSender(random))].flatMap((before) => {
    const events: readonly RaftEvent[] = [
      { type: "propose", command: "x" },
      { type: "heartbeatTimeout" },
      build.accepted(random.pick(["n2", "n3"]), "n1", 5, 1 + random.below(endOf(before.log))),
      build.rejected(random.pick(["n2", "n3"]), "n1", 5),
    ]
    return events.map((event) => ({ before, event }))
  })
  const odd = oddCommands.flatMap((command): readonly Situation[] => {
    const log = { ...logOf(), entries: [...withCommand(logOf(1, 5), command).entries, ...logOf(5).entries] }
    const before = build.leader("n1", { currentTerm: 5, log, nextIndex: { n2: 1 } })
    const again = build.leader("n1", { currentTerm: 5, log: withCommand(logOf(5), command) })
    return [
      { before, event: { type: "heartbeatTimeout" } },
      { before, event: build.accepted("n3", "n1", 5, 1) },
      { before: again, event: { type: "propose", command: command ?? "x" } },
    ]
  })
  const far = build.leader("n1", { currentTerm: 5, log: logOf(...repeated(5, 1200)), nextIndex: { n2: 1, n3: 1101 } })
  const large = [{ type: "heartbeatTimeout" } as const, build.accepted("n2", "n1", 5, 100)]
  const all = [...nearAndFar([...counting(), ...usual]), ...odd, ...large.map((event) => ({ before: far, event }))]
  // Moving a refusal has changed its matchIndex.
  return all.map(({ before, event }) => {
    const isRefusal = event.type === "AppendEntriesResponse" && !event.success
    return { before, event: isRefusal ? { ...event, matchIndex: 0 } : event }
  })
})

/** What is left of a term as leader, after the next leader has cut the log short. */
export const oldProgress = (peers: readonly ServerId[]): Pick<RaftNode, "matchIndex" | "nextIndex"> => ({
  matchIndex: Object.fromEntries(peers.map((peer) => [peer, 5])),
  nextIndex: Object.fromEntries(peers.map((peer) => [peer, 6])),
})

/** Servers in every role, with every kind of vote. */
const voters = (): readonly RaftNode[] => [
  build.server("n1", inTermFive),
  build.server("n1", { ...inTermFive, votedFor: "n3" }),
  build.server("n1", { ...inTermFive, votedFor: "n2", leader: "n2" }),
  build.server("n1", { ...inTermFive, votedFor: "n1", leader: "n2", votesGranted: ["n1", "n3"] }),
  build.candidate("n1", inTermFive),
  build.leader("n1", { ...inTermFive, log: logOf(1, 1, 3, 5) }),
]

/** Every kind of message from this term. A sender from another term is n2, or n9, which n1 has not heard of yet. */
function messagesFor(before: RaftNode, term: number, from: ServerId): readonly Situation[] {
  const isLater = term > before.currentTerm
  const theirs = logOf(1, 1, term)
  const sender = build.leader(from, { currentTerm: term, log: theirs, commitIndex: term < 5 ? 2 : 3 })
  const isLed = term !== 5 || (before.role !== "leader" && from === "n2")
  const events = [
    ...[build.requestVote(from, "n1", term, 9, term - 1), build.requestVote(from, "n1", term, 1, 1)],
    ...[build.vote(from, "n1", term, false), build.rejected(from, "n1", term)],
    // Nobody says yes to a request from an older term than their own.
    ...(isLater ? [] : [build.vote(from, "n1", term), build.accepted(from, "n1", term, 4)]),
  ]
  return [
    ...events.map((event) => ({ before, event })),
    ...(isLed ? [{ before, event: build.appendEntries(sender, "n1", 2), theirs }] : []),
  ]
}

/** Timeouts, and messages from older, equal and newer terms. */
export const changingTerms = once((): readonly Situation[] => {
  const all = voters().flatMap((before): readonly Situation[] => [
    ...[4, 5, 6, 8].flatMap((term) => messagesFor(before, term, "n2")),
    ...[4, 6].flatMap((term) =>
      messagesFor(before, term, "n9").filter(({ event }) => !event.type.endsWith("Response")),
    ),
  ])
  const nextTerm = all.filter(({ event, theirs }) => theirs && "term" in event && event.term === 6)
  return [...all, ...nextTerm.slice(0, 1).flatMap(everywhere), ...timeouts()]
})

/** Logs whose ends are easy to get wrong. */
const endings = (): readonly Log[] => [
  ...[logOf(), logOf(1, 1, 3), logOf(2, 2, 2), compactedTo(logOf(1, 3, 3), 2), compactedTo(logOf(1, 3, 3), 3)],
  withCommand(logOf(1, 3, 3), null),
]

export const timeouts = once((): readonly Situation[] => {
  const ended = endings().map((log) => build.server("n1", { currentTerm: 5, log, ...applied(log.base.index) }))
  const again = build.candidate("n1", { ...inTermFive, votesGranted: ["n1", "n2"] })
  return [...voters(), again, ...ended].flatMap((before) => everywhere({ before, event: { type: "electionTimeout" } }))
})

/** A server that is free to vote is asked by candidates with better and worse logs. */
export const voting = once((): readonly Situation[] => {
  const ends = [
    [0, 0],
    [2, 3],
    [3, 3],
    [4, 3],
    [1, 4],
    [2, 2],
    [9, 2],
    [9, 1],
  ] as const
  const all = endings().flatMap((log, i) =>
    ends.map(([index, term], n) => {
      const before = build.server("n1", { currentTerm: 5, log, ...applied(log.base.index) })
      return { before, event: build.requestVote("n2", "n1", 5 + ((i + n) % 2), index, term) }
    }),
  )
  return [...all, ...all.slice(ends.length, 2 * ends.length).flatMap((each) => everywhere(each).slice(1))]
})
