// Chapter 6, steps 1 to 3: pre-vote. Step 4 is in `transfer.ts`.

import { isQuorum, others } from "#03-planning"
import { lastIndex, lastTerm } from "#04-the-log"
import { campaign } from "#07-leader-election"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Change,
  Typed,
  Verdict,
} from "../../projects/03-planning/contract.ts"
import type {
  Confirm,
  ConfirmResponse,
  FullEffect,
  FullNode,
  InstallSnapshot,
  InstallSnapshotResponse,
  MinimumElectionTimeout,
  PreVote,
  PreVoteResponse,
} from "../../projects/11-the-rest-of-raft/contract.ts"
import { isUpToDate, send, type Part } from "../../projects/11-the-rest-of-raft/given/parts.ts"

type FromLeader = AppendEntries | InstallSnapshot | Confirm
type ToLeader = AppendEntriesResponse | InstallSnapshotResponse | ConfirmResponse
type PreVoteEvent = PreVote | PreVoteResponse | MinimumElectionTimeout | FromLeader | ToLeader

/** Avoids unnecessary elections (sections 4.2.3 and 9.6 of the dissertation, section 6 of the paper). */
export const prevote: Part<PreVoteEvent> = {
  name: "prevote",
  guards: {
    /**
     * Step 1, rule 39.
     * Leader stickiness (section 6): a server that has recently heard from a leader ignores vote requests and does not
     * adopt their terms.
     */
    leaderStickiness: (node, event) =>
      isVoteRequest(event) && (node.role === "leader" || node.heard) ? { stop: true } : undefined,

    /**
     * Step 2, rule 42.
     * Refuses a PreVote with a stale term and tells the sender the current term. Project 7's guard does not handle this
     * message type.
     */
    refuseStalePreVote: (node, event) =>
      event.type === "PreVote" && isPreVote(event) && event.term < node.currentTerm
        ? { stop: true, effects: [answer(node, event, false)] }
        : undefined,

    /** Step 2, rule 41. Before starting an election, a server asks whether it could win. Its term does not change. */
    preVoteFirst: (node, { type }) =>
      type === "electionTimeout" && node.role !== "leader" ? startPreVote(node) : undefined,

    /**
     * Step 3, rule 44.
     * A leader steps down if it has not heard from a majority since the last timeout, as there may be another
     * leader. This is a guard because project 7 must not mistake the event for a follower's timeout.
     */
    checkQuorum: (node, { type }) => {
      if (type !== "electionTimeout" || node.role !== "leader") return undefined

      const hasMajority = isQuorum(node, (server) => server === node.id || node.active.includes(server))
      return hasMajority ? { set: { active: [] } } : { stop: true, set: { role: "follower", leader: null } }
    },
  },
  handlers: {
    /** Step 2, rule 42. */
    PreVote: (node, question) => ({
      effects: [answer(node, question, question.proposedTerm > node.currentTerm && isUpToDate(node, question))],
    }),

    /** Steps 2 and 3, rules 41, 43 and 44. */
    PreVoteResponse: (node, { from, proposedTerm, voteGranted }) => {
      const { term, granted } = node.preVote
      const counts = voteGranted && proposedTerm === term && isPreVoting(node) && !granted.includes(from)
      return counts ? { set: { preVote: { term, granted: [...granted, from] } } } : undefined
    },

    /** Step 1, rule 40. */
    minimumElectionTimeout: ({ heard }) => (heard ? { set: { heard: false } } : undefined),

    AppendEntries: hearLeader,
    InstallSnapshot: hearLeader,
    Confirm: hearLeader,
    AppendEntriesResponse: markActive,
    InstallSnapshotResponse: markActive,
    ConfirmResponse: markActive,
  },
  triggers: {
    /** Step 2, rule 41. */
    becomeCandidate: (node) =>
      isPreVoting(node) && isQuorum(node, (server) => node.preVote.granted.includes(server))
        ? startElection(node)
        : undefined,

    /**
     * Step 2, rule 43.
     * Ends the pre-vote of a candidate that late votes have made the leader. Otherwise, its old grants could start an
     * election as soon as it steps down, even if it has left the cluster.
     */
    endPreVote: ({ role, preVote }) =>
      role === "leader" && preVote.granted.length > 0 ? { set: { preVote: { term: 0, granted: [] } } } : undefined,

    /**
     * Step 3, rule 44.
     * Clears `active` on a server that is not the leader, so that old replies do not count if it is elected later.
     */
    resetActive: (node) => (node.role !== "leader" && node.active.length > 0 ? { set: { active: [] } } : undefined),
  },
}

function startPreVote(node: FullNode): Verdict<FullNode, FullEffect> {
  const term = node.currentTerm + 1
  const question = {
    type: "PreVote",
    from: node.id,
    term: node.currentTerm,
    proposedTerm: term,
    lastLogIndex: lastIndex(node.log),
    lastLogTerm: lastTerm(node.log),
  } as const
  return {
    stop: true,
    set: { heard: false, preVote: { term, granted: [node.id] } },
    effects: [{ type: "resetElectionTimer" }, ...others(node).map((to) => send({ ...question, to }))],
  }
}

function startElection(node: FullNode): Change<FullNode, FullEffect> {
  const { set, effects = [] } = campaign(node)
  return { set: { ...set, preVote: { term: 0, granted: [] } }, effects }
}

/**
 * Whether this server is running a pre-vote for the next term. If its term has since changed, the replies no longer
 * count.
 */
function isPreVoting({ role, currentTerm, preVote }: FullNode): boolean {
  return role !== "leader" && preVote.granted.length > 0 && preVote.term === currentTerm + 1
}

function answer(node: FullNode, { from, proposedTerm }: PreVote, voteGranted: boolean): FullEffect {
  return send({
    type: "PreVoteResponse",
    from: node.id,
    to: from,
    term: node.currentTerm,
    proposedTerm,
    voteGranted,
  })
}

/**
 * Steps 1 and 2, rules 40 and 43.
 * Sets `heard`, which means that a leader has been in contact recently, and abandons any pre-vote in progress.
 */
function hearLeader(node: FullNode): Change<FullNode, FullEffect> | undefined {
  if (node.role === "leader" || (node.heard && node.preVote.granted.length === 0)) return undefined
  return { set: { heard: true, preVote: { term: 0, granted: [] } } }
}

/**
 * Step 3, rule 44.
 * Adds the sender to `active`: the servers that have replied to this leader since its last election timeout.
 */
function markActive({ role, active }: FullNode, { from }: ToLeader): Change<FullNode, FullEffect> | undefined {
  return role !== "leader" || active.includes(from) ? undefined : { set: { active: [...active, from] } }
}

/** Whether an event is a PreVote or a RequestVote, excluding vote requests made during a leadership transfer. */
function isVoteRequest(event: Typed): boolean {
  if (event.type === "PreVote") return true
  return event.type === "RequestVote" && !("leadershipTransfer" in event && event.leadershipTransfer === true)
}

function isPreVote(event: Typed): event is PreVote {
  return event.type === "PreVote"
}
