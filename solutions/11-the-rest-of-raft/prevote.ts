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
     * Leader stickiness (section 6): a server that has recently heard from a leader ignores vote requests and does not
     * adopt their terms.
     */
    leaderStickiness: (node, event) =>
      isVoteRequest(event) && (node.role === "leader" || node.heard) ? { stop: true } : undefined,

    /**
     * Refuses a PreVote with a stale term and tells the sender the current term. Project 7's guard does not handle this
     * message type.
     */
    refuseStalePreVote: (node, event) =>
      event.type === "PreVote" && isPreVote(event) && event.term < node.currentTerm
        ? { stop: true, effects: [answer(node, event, false)] }
        : undefined,

    /** Before starting an election, a server asks whether it could win. Its term does not change. */
    preVoteFirst: (node, { type }) =>
      type === "electionTimeout" && node.role !== "leader" ? startPreVote(node) : undefined,

    /**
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
    PreVote: (node, question) => ({
      effects: [answer(node, question, question.proposedTerm > node.currentTerm && isUpToDate(node, question))],
    }),

    PreVoteResponse: (node, { from, proposedTerm, voteGranted }) => {
      const { term, granted } = node.preVote
      const counts = voteGranted && proposedTerm === term && isPreVoting(node) && !granted.includes(from)
      return counts ? { set: { preVote: { term, granted: [...granted, from] } } } : undefined
    },

    minimumElectionTimeout: ({ heard }) => (heard ? { set: { heard: false } } : undefined),

    AppendEntries: hearLeader,
    InstallSnapshot: hearLeader,
    Confirm: hearLeader,
    AppendEntriesResponse: markActive,
    InstallSnapshotResponse: markActive,
    ConfirmResponse: markActive,
  },
  triggers: {
    becomeCandidate: (node) =>
      isPreVoting(node) && isQuorum(node, (server) => node.preVote.granted.includes(server))
        ? startElection(node)
        : undefined,

    /**
     * Ends the pre-vote of a candidate that late votes have made the leader. Otherwise, its old grants could start an
     * election as soon as it steps down, even if it has left the cluster.
     */
    endPreVote: ({ role, preVote }) =>
      role === "leader" && preVote.granted.length > 0 ? { set: { preVote: { term: 0, granted: [] } } } : undefined,

    /** Clears `active` on a server that is not the leader, so that old replies do not count if it is elected later. */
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

/** Sets `heard`, which means that a leader has been in contact recently, and abandons any pre-vote in progress. */
function hearLeader(node: FullNode): Change<FullNode, FullEffect> | undefined {
  if (node.role === "leader" || (node.heard && node.preVote.granted.length === 0)) return undefined
  return { set: { heard: true, preVote: { term: 0, granted: [] } } }
}

/** Adds the sender to `active`: the servers that have replied to this leader since its last election timeout. */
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
