// Works out what an event means for a server, such as "it wins the election", for the rules in this folder.

import type {
  AppendEntries,
  AppendEntriesResponse,
  Effect,
  Entry,
  Index,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import { isMessage } from "../../../projects/03-planning/given/kernel.ts"
import { lastIndex } from "../../08-testing/log.ts"
import { merge } from "../../08-testing/optional/tests/log.ts"

/** One step of one server, with everything the rules need to inspect. */
export interface Observed {
  readonly before: RaftNode
  /**
   * The server's state while it handles the event. If the message is from a newer term, the server is already a
   * follower in that term. If the event makes it the leader, nextIndex and matchIndex are already initialized.
   */
  readonly during: RaftNode
  /** `null` for a message with a stale term, which must change nothing. */
  readonly event: RaftEvent | null
  readonly after: RaftNode
  readonly effects: readonly Effect[]
  /** The messages among the effects. */
  readonly messages: readonly Message[]
  readonly startsElection: boolean
  readonly wins: boolean
  /** The event, if it is an AppendEntries from this server's leader. */
  readonly fromLeader: AppendEntries | null
  /** The log's entries after `fromLeader` is merged in; `null` if the message does not match the log. */
  readonly merged: readonly Entry[] | null
  /** The event, if it is a follower's reply to this leader. */
  readonly reply: AppendEntriesResponse | null
}

/** Describes a step. What the server should do follows from `before` and `event` alone. */
export function observe(before: RaftNode, event: RaftEvent, after: RaftNode, effects: readonly Effect[]): Observed {
  const term = isMessage(event) ? event.term : before.currentTerm
  const isOld = term < before.currentTerm
  const inItsTerm: RaftNode =
    term > before.currentTerm
      ? { ...before, currentTerm: term, role: "follower", votedFor: null, leader: null, votesGranted: [] }
      : before

  const { role, log, votesGranted } = inItsTerm
  const startsElection = event.type === "electionTimeout" && role !== "leader"
  const fromLeader = event.type === "AppendEntries" && !isOld && role !== "leader" ? event : null

  const votes: ServerId[] = []
  if (startsElection) {
    votes.push(before.id)
  } else if (role === "candidate") {
    votes.push(...votesGranted)
    if (event.type === "RequestVoteResponse" && !isOld && event.voteGranted) votes.push(event.from)
  }
  const wins = !fromLeader && votes.length > 0 && isQuorum(before, (server) => votes.includes(server))

  const forAll = (index: Index) => Object.fromEntries(others(before).map((peer) => [peer, index]))
  return {
    before,
    during: wins ? { ...inItsTerm, nextIndex: forAll(lastIndex(log) + 1), matchIndex: forAll(0) } : inItsTerm,
    event: isOld ? null : event,
    after,
    effects,
    messages: effects.filter((effect) => effect.type === "send").map(({ message }) => message),
    startsElection,
    wins,
    fromLeader,
    merged: fromLeader && merge(log, fromLeader.prevLogIndex, fromLeader.prevLogTerm, fromLeader.entries),
    reply: event.type === "AppendEntriesResponse" && !isOld && role === "leader" ? event : null,
  }
}

/** The voters other than this server. Project 3 has this too, but a test must not rely on the code that it tests. */
export function others({ id, voters, oldVoters }: RaftNode): readonly ServerId[] {
  return [...new Set([...voters, ...oldVoters])].filter((server) => server !== id)
}

/** Whether a majority agrees. During a membership change, a majority of each list must agree (section 6). */
export function isQuorum({ voters, oldVoters }: RaftNode, agrees: (server: ServerId) => boolean): boolean {
  return [voters, oldVoters].every((list) => list.length === 0 || list.filter(agrees).length * 2 > list.length)
}

/** The index of the last new entry (Figure 2, AppendEntries receiver, step 5). */
export function lastNew({ prevLogIndex, entries }: AppendEntries): Index {
  return prevLogIndex + entries.length
}
