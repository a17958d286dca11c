// What Figure 2 requires of a server for each event. `laws.ts` says what no step may do; this file says only what a
// step must do. The suites for projects 5 to 7 also check every step against these rules, so this file must not depend
// on those projects.

import { isDeepStrictEqual as same } from "node:util"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Effect,
  Entry,
  Index,
  Message,
  RaftEvent,
  RaftNode,
  RequestVote,
  ServerId,
  Step,
} from "../../../projects/03-planning/contract.ts"
import { brokenLaw } from "../laws.ts"
import { lastIndex, sameEntry, termAt } from "../log.ts"
import { freeze } from "./for-all.ts"
import { isQuorum, observe, others, type Observed } from "./observe.ts"

/**
 * The rules are no stricter than the paper, so they also hold for a correct Raft implementation that differs
 * from ours. A rule's name ends with the project number and the corresponding spec rules.
 */
export type Rules = Readonly<Record<string, (step: Observed) => boolean>>

/** Section 5.3; project 5. */
export const replicationRules: Rules = {
  "a leader appends commands; a follower copies the leader's log (5: 3, 10)": ({ now, event, after, wins, merged }) => {
    const { entries } = now.log
    if (now.role === "leader" && event?.type === "propose") {
      return sameEntries(after.log.entries, [...entries, { term: now.currentTerm, command: event.command }])
    }

    // A new leader may append an empty entry (section 8).
    const addsNoOp = wins && sameEntries(after.log.entries, [...entries, { term: after.currentTerm, command: null }])
    return addsNoOp || sameEntries(after.log.entries, merged ?? entries)
  },

  "a leader accepts commands; other servers redirect to the leader (5: 3, 4)": ({ now, event, after, effects }) => {
    const answers = effects.filter(({ type }) => type === "accepted" || type === "refused")
    if (event?.type !== "propose") return answers.length === 0
    if (answers.length !== 1) return false

    const [answer] = answers
    if (now.role !== "leader") return answer?.type === "refused" && answer.leader === now.leader
    return answer?.type === "accepted" && answer.index === lastIndex(after.log) && answer.term === after.currentTerm
  },

  "a follower's reply says whether the message matches its log, and up to which index (5: 10, 11)": (step) => {
    const { now, messages, fromLeader, merged } = step
    const answers = sent(messages, "AppendEntriesResponse")
    if (!fromLeader) return answers.every(({ success }) => !success)

    // A follower may also report its commitIndex, since every leader has the committed entries.
    const allowed = merged ? [lastNew(fromLeader), Math.max(lastNew(fromLeader), now.commitIndex)] : [0]
    return (
      answers.length > 0 &&
      answers.every(({ to, success }) => to === fromLeader.from && success === (merged !== null)) &&
      answers.every(({ matchIndex }) => allowed.includes(matchIndex))
    )
  },

  "a leader's message tells a server who the leader is (5: 12)": ({ now, after, startsElection, fromLeader }) => {
    if (after.role === "leader") return after.leader === after.id
    if (fromLeader) return after.leader === fromLeader.from
    return after.leader === (startsElection ? null : now.leader)
  },

  "a leader sends AppendEntries to all other servers when elected and on every heartbeat (5: 2, 7)": (step) => {
    const { now, event, after, effects, messages, wins } = step
    if (after.role !== "leader") return sent(messages, "AppendEntries").length === 0
    if (!wins && event?.type !== "heartbeatTimeout") return true

    const getEntries = receivers(messages, "AppendEntries")
    if (wins) return same(getEntries, others(now).toSorted())

    const needSnapshots = effects.filter((effect) => effect.type === "needSnapshot").map(({ to }) => to)
    return peersIn(now.nextIndex, now).every(([peer, next]) =>
      next > now.log.base.index ? getEntries.includes(peer) : needSnapshots.includes(peer),
    )
  },

  "a message has at most 100 entries (5: 6)": ({ messages }) =>
    sent(messages, "AppendEntries").every(({ entries }) => entries.length <= 100),

  "matchIndex is the highest index that the follower has confirmed (5: 14, 15)": ({ now, after, reply }) => {
    if (after.role !== "leader") return true

    const known = peersIn(now.matchIndex, now)
    if (peersIn(after.matchIndex, after).length !== known.length) return false

    return known.every(([peer, match]) => {
      const confirms = reply?.success && reply.from === peer
      const expected = confirms ? Math.max(match, reply.matchIndex) : match
      return after.matchIndex[peer] === expected
    })
  },

  "nextIndex stays above matchIndex (5: 17)": forEachFollower(({ next, match }) => next > match),

  "nextIndex moves forward only past entries that the follower has confirmed, or that are sent in this step (5: 14)":
    forEachFollower(({ next, oldNext, match, requests }) => {
      const afterSent = requests.map((message) => lastNew(message) + 1)
      return next <= Math.max(oldNext, match + 1, ...afterSent)
    }),

  // A heartbeat may resend unacknowledged entries.
  "nextIndex moves back only after that follower's reply, or with a heartbeat (5: 14, 16)": forEachFollower(
    ({ next, oldNext, reply }, { event }) => reply !== null || next >= oldNext || event?.type === "heartbeatTimeout",
  ),

  "a refusal moves nextIndex back (5: 16)": forEachFollower(({ next, oldNext, match, requests, reply }) => {
    const isLate = oldNext === match + 1 // a stale refusal of entries that the follower has since accepted
    if (!reply || reply.success || isLate) return true

    // A leader that retries at once may already have moved nextIndex forward again.
    const retriedFrom = requests.map(({ prevLogIndex }) => prevLogIndex + 1)
    return Math.min(next, ...retriedFrom) < oldNext
  }),
}

/** Sections 5.3 and 5.4.2; project 6. */
export const commitmentRules: Rules = {
  "a leader commits up to the last entry of its own term that a majority has (6: 1 to 4)": ({ before, after }) => {
    const { id, role, log, currentTerm, matchIndex, commitIndex } = after
    if (role !== "leader") return true

    const isOnMajority = (n: Index) => isQuorum(after, (server) => server === id || (matchIndex[server] ?? 0) >= n)
    const canCommit = (n: Index) => termAt(log, n) === currentTerm && isOnMajority(n)

    let n = lastIndex(log)
    while (n > before.commitIndex && !canCommit(n)) n--
    return commitIndex === n
  },

  "a follower commits up to leaderCommit, but not past the message (6: 5 to 7)": ({
    now,
    after,
    fromLeader,
    merged,
  }) => {
    const proven = fromLeader && merged ? Math.min(fromLeader.leaderCommit, lastNew(fromLeader)) : 0
    return after.role === "leader" || after.commitIndex === Math.max(now.commitIndex, proven)
  },

  "every committed entry is applied immediately (6: 8)": ({ after }) => after.lastApplied === after.commitIndex,
}

/** Sections 5.1, 5.2 and 5.4.1; project 7. */
export const electionRules: Rules = {
  "only an election or a message from a newer term changes the term (7: 1, 10)": ({ now, after, startsElection }) =>
    after.currentTerm === now.currentTerm + (startsElection ? 1 : 0),

  "roles: candidate on a timeout, leader on a majority, follower on a leader's message (7: 10, 15, 19)": (step) => {
    const { now, event, after, startsElection, wins, fromLeader } = step
    const refused = event?.type === "RequestVoteResponse" && !event.voteGranted
    // A candidate may give up after a refusal.
    if (refused && now.role === "candidate" && after.role === "follower") return true

    if (startsElection && after.votesGranted.length > 1) return false // votes from an earlier term
    if (now.role === "leader" || wins) return after.role === "leader"
    if (fromLeader) return after.role === "follower"
    return after.role === (startsElection ? "candidate" : now.role)
  },

  "a server votes once per term, and only for a log at least as up to date as its own (7: 6 to 9)": (step) => {
    const { now, event, after, messages, startsElection, fromLeader } = step
    const request = event?.type === "RequestVote" ? event : null
    const grants = request !== null && [null, request.from].includes(now.votedFor) && isUpToDate(request, now)

    const answers = sent(messages, "RequestVoteResponse")
    if (answers.some(({ voteGranted }) => voteGranted !== grants)) return false
    if (request && !same(receivers(messages, "RequestVoteResponse"), [request.from])) return false

    // Voting for an already elected leader is harmless.
    if (fromLeader && now.votedFor === null && after.votedFor === fromLeader.from) return true
    if (startsElection) return after.votedFor === after.id
    return after.votedFor === (grants ? request.from : now.votedFor)
  },

  "a candidate requests votes from all other servers (7: 11)": ({ after, messages, startsElection }) =>
    startsElection
      ? same(receivers(messages, "RequestVote"), others(after).toSorted())
      : after.role === "candidate" || sent(messages, "RequestVote").length === 0, // a candidate may ask again

  "the timer restarts after the leader's message, a granted vote or the start of an election (7: 21, 22)": (step) => {
    const granted = sent(step.messages, "RequestVoteResponse").some(({ voteGranted }) => voteGranted)
    const restarts = step.effects.some(({ type }) => type === "resetElectionTimer")
    return restarts === (step.startsElection || step.fromLeader !== null || granted)
  },
}

export const figure2: Rules = { ...replicationRules, ...commitmentRules, ...electionRules }

/** Returns the first rule that the step breaks, or `null` if it obeys them all. */
export function brokenRule(
  rules: Rules,
  before: RaftNode,
  event: RaftEvent,
  after: RaftNode,
  effects: readonly Effect[],
): string | null {
  const observed = observe(before, event, after, effects)
  for (const name in rules) {
    if (rules[name]?.(observed) === false) return name
  }
  return null
}

/** Wraps `step` so that it throws if a step breaks a law or one of the given rules. */
export function withRuleChecks<E extends RaftEvent>(
  step: Step<RaftNode, E, Effect>,
  rules: Rules = figure2,
): Step<RaftNode, E, Effect> {
  return (before, event) => {
    const stepped = step(freeze(before), freeze(event))
    const { state: after, effects } = stepped
    const broken = brokenLaw({ before, after, effects })?.what ?? brokenRule(rules, before, event, after, effects)
    if (broken === null) return stepped

    const details = [before, event, stepped].map((value) => JSON.stringify(value))
    throw new Error([`${broken}.`, ...details].join("\n"))
  }
}

/** What one step of a leader did about one follower. */
interface Progress {
  /** The follower's nextIndex before the step. */
  readonly oldNext: Index
  /** Its nextIndex and matchIndex after the step. */
  readonly next: Index
  readonly match: Index
  /** The messages that the step sent to it. */
  readonly requests: readonly AppendEntries[]
  /** The step's event, if that is a reply from this follower. */
  readonly reply: AppendEntriesResponse | null
}

function forEachFollower(holds: (progress: Progress, step: Observed) => boolean): (step: Observed) => boolean {
  return (step) => {
    const { now, after, messages, reply } = step
    if (after.role !== "leader") return true

    return peersIn(after.matchIndex, after).every(([peer, match]) => {
      const requests = sent(messages, "AppendEntries").filter(({ to }) => to === peer)
      const oldNext = now.nextIndex[peer] ?? 0
      const next = after.nextIndex[peer] ?? 0
      return holds({ oldNext, next, match, requests, reply: reply?.from === peer ? reply : null }, step)
    })
  }
}

/** The index of the last new entry (Figure 2, AppendEntries receiver, step 5). */
function lastNew({ prevLogIndex, entries }: AppendEntries): Index {
  return prevLogIndex + entries.length
}

/** Section 5.4.1. */
function isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote, { log }: RaftNode): boolean {
  const lastTerm = termAt(log, lastIndex(log)) ?? 0
  return lastLogTerm === lastTerm ? lastLogIndex >= lastIndex(log) : lastLogTerm > lastTerm
}

function sameEntries(a: readonly Entry[], b: readonly Entry[]): boolean {
  return a === b || (a.length === b.length && a.every((entry, i) => sameEntry(entry, b[i])))
}

/** A leader's `nextIndex` or `matchIndex` for the other servers. The leader's own value, if any, is omitted. */
function peersIn(indexes: RaftNode["nextIndex"], { id }: RaftNode): readonly [ServerId, Index][] {
  return Object.entries(indexes).filter(([peer]) => peer !== id)
}

function sent<T extends Message["type"]>(messages: readonly Message[], type: T): readonly Sent<T>[] {
  return messages.filter((message): message is Sent<T> => message.type === type)
}

type Sent<T> = Extract<Message, { readonly type: T }>

/** The distinct recipients of messages of the given type, sorted by name. */
function receivers(messages: readonly Message[], type: Message["type"]): readonly ServerId[] {
  return [...new Set(sent(messages, type).map(({ to }) => to))].toSorted()
}
