// Generates servers with small, random states, and events of every kind for them to handle.

import type { RaftEvent, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import { pick, type Random } from "../../../projects/08-testing/given/random.ts"
import { commands, entriesOf, logOf } from "../../08-testing/optional/tests/log.ts"

/** The current term of every generated server. Some messages are from a different term. */
const term = 3

function upTo(most: number, next: Random): number {
  return Math.floor(next() * (most + 1))
}

/**
 * Two logs from the same cluster, as lists of terms. Each term's leader started with a prefix of an earlier log, so
 * logs that share an entry share all entries before it (Figure 3, Log Matching).
 */
function someLogs(next: Random): readonly [mine: readonly Term[], theirs: readonly Term[]] {
  const startingLogs: (readonly Term[])[] = [[]] // the initial log of each term's leader
  const someLog = (): readonly Term[] => {
    const latest = upTo(startingLogs.length - 1, next)
    return [...(startingLogs[latest] ?? []), ...Array<Term>(upTo(4, next)).fill(latest + 1)]
  }

  while (startingLogs.length < term) {
    const log = someLog()
    startingLogs.push(pick([log, log.slice(0, -1)], next))
  }

  const mine = someLog()
  return [mine, pick([mine, someLog()], next)]
}

const eight = ["n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8"]

/** Server n1 in a random state. n9 receives the log but has no vote. */
function someServer(terms: readonly Term[], commitIndex: number, next: Random): RaftNode {
  const voters = pick(
    [["n1"], ["n1", "n2"], ["n1", "n2", "n3"], ["n1", "n2", "n3", "n4"], ["n2", "n3", "n4"], eight],
    next,
  )
  const oldVoters = pick([[], [], ["n1", "n4", "n5"]], next) // non-empty during a membership change (section 6)

  const picked = pick(["follower", "candidate", "leader"] as const, next)
  // A server with an entry from this term has heard from its leader, so it cannot be a candidate.
  const role = picked === "candidate" && terms.includes(term) ? "follower" : picked
  const peerOrNobody = () => pick([null, "n2", "n3"], next)

  const someLeader = () => {
    if (role === "follower") return peerOrNobody()
    return role === "leader" ? "n1" : null
  }

  const peers = new Set([...voters, ...oldVoters, "n9"].filter((id) => id !== "n1"))
  const matches = [...peers].map((peer) => [peer, upTo(terms.length, next)] as const)
  const votes = pick([["n1"], ["n1", "n3"], ["n1", "n3", "n4", "n5"]], next)

  return {
    id: "n1",
    voters,
    oldVoters,
    currentTerm: term,
    votedFor: role === "follower" ? peerOrNobody() : "n1",
    log: logOf(terms, pick([0, upTo(commitIndex, next), commitIndex], next)),
    commitIndex,
    lastApplied: commitIndex,
    role,
    leader: someLeader(),
    votesGranted: role === "follower" ? [] : votes.filter((id) => id === "n1" || peers.has(id)),
    nextIndex: Object.fromEntries(matches.map(([peer, match]) => [peer, match + 1 + upTo(terms.length - match, next)])),
    matchIndex: Object.fromEntries(matches),
  }
}

/** One event of every kind. Messages come from servers whose log has the terms in `theirs`. */
function someEvents(
  { role, leader }: RaftNode,
  mine: readonly Term[],
  theirs: readonly Term[],
  next: Random,
): readonly RaftEvent[] {
  const envelope = () => {
    const from = pick(["n2", "n3", "n4", "n9", "n10"], next) // n10 is not in any cluster
    return { from, to: "n1", term: pick([term - 1, term, term, term, term + 2], next) }
  }

  const prevLogIndex = upTo(theirs.length, next)
  const prevLogTerm = theirs[prevLogIndex - 1] ?? 0
  const entries = entriesOf(theirs).slice(prevLogIndex, prevLogIndex + pick([0, 1, 9], next))
  const leaderCommit = Math.max(0, theirs.length - upTo(2, next))

  const fromLeader = envelope()
  const fromCandidate = envelope()
  // Within a term, a follower hears from only one leader.
  const from = role === "follower" && fromLeader.term === term ? (leader ?? fromLeader.from) : fromLeader.from
  const lastLogTerm = Math.min(pick([mine.at(-1) ?? 1, 1, 2, 3], next), fromCandidate.term - 1)

  return [
    { type: "electionTimeout" },
    { type: "heartbeatTimeout" },
    { type: "propose", command: pick(commands, next) },
    { type: "AppendEntries", ...fromLeader, from, prevLogIndex, prevLogTerm, entries, leaderCommit },
    { type: "AppendEntriesResponse", ...envelope(), success: true, matchIndex: upTo(mine.length, next) },
    { type: "AppendEntriesResponse", ...envelope(), success: false, matchIndex: 0 },
    { type: "RequestVote", ...fromCandidate, lastLogIndex: 1 + upTo(3, next), lastLogTerm },
    { type: "RequestVoteResponse", ...envelope(), voteGranted: true },
    { type: "RequestVoteResponse", ...envelope(), voteGranted: false },
  ]
}

/** A server's state, and events to try on that state, each on its own. */
interface Situation {
  readonly server: RaftNode
  readonly events: readonly RaftEvent[]
}

/** Generates a server and events for it. Not all of them are possible: see `possible.ts`. */
export function someSituation(next: Random): Situation {
  const [mine, theirs] = someLogs(next)
  const different = mine.findIndex((term, i) => term !== theirs[i])
  const commitIndex = upTo(different === -1 ? mine.length : different, next) // all leaders have every committed entry
  const server = someServer(mine, commitIndex, next)
  return { server, events: someEvents(server, mine, theirs, next) }
}
