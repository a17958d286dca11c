// Another team's Raft, for project 7's ticket. It has two mistakes on purpose, so don't copy from it.
//
// The team has a feature for each role. Not everything that differs from your Raft is wrong.

import {
  compose,
  isMessage,
  others,
  type AppendEntries,
  type AppendEntriesResponse,
  type Change,
  type Effect,
  type ElectionTimeout,
  type Feature,
  type HeartbeatTimeout,
  type Index,
  type Message,
  type Propose,
  type RaftEvent,
  type RaftNode,
  type RequestVote,
  type RequestVoteResponse,
  type ServerId,
  type Step,
} from "#03-planning"
import { appendEntries, appendNewCommand, entriesFrom, lastIndex, lastTerm, termAt } from "#04-the-log"

const maxBatch = 16

const resetTimer: Effect = { type: "resetElectionTimer" }

const send = (message: Message): Effect => ({ type: "send", message })

const envelope = ({ id, currentTerm }: RaftNode, to: ServerId) => ({ from: id, to, term: currentTerm })

// ---- Every server ----

const everyone: Feature<RaftNode, RequestVote, Effect> = {
  name: "everyone",
  guards: {
    /** A sender from an older term gets no reply. The current leader's heartbeats will bring it up to date. */
    checkTerm: (node, event) => {
      if (!isMessage(event) || event.term === node.currentTerm) return undefined
      if (event.term < node.currentTerm) return { stop: true }
      return { set: { currentTerm: event.term, role: "follower", votedFor: null, leader: null, votesGranted: [] } }
    },
  },
  handlers: {
    RequestVote: (node, request) => {
      const hasVotedForAnother = (node.votedFor ?? request.from) !== request.from
      const voteGranted = !hasVotedForAnother && !knowsMoreThan(request, node)

      const reply = send({ type: "RequestVoteResponse", ...envelope(node, request.from), voteGranted })
      return voteGranted ? { set: { votedFor: request.from }, effects: [resetTimer, reply] } : { effects: [reply] }
    },
  },
  triggers: {
    applyNext: ({ log, commitIndex, lastApplied }) => {
      const index = lastApplied + 1
      const [entry] = index <= commitIndex ? entriesFrom(log, index, 1) : []
      return entry && { set: { lastApplied: index }, effects: [{ type: "apply", index, entry }] }
    },
  },
}

/** Whether this server may have committed entries that the candidate lacks. */
function knowsMoreThan(candidate: RequestVote, { log }: RaftNode): boolean {
  if (lastTerm(log) > candidate.lastLogTerm) return true
  if (lastIndex(log) > candidate.lastLogIndex) return true
  return false
}

// ---- Followers ----

const follower: Feature<RaftNode, AppendEntries, Effect> = {
  name: "follower",
  handlers: {
    AppendEntries: (node, { from, prevLogIndex, prevLogTerm, entries, leaderCommit }) => {
      if (node.role === "leader") return undefined

      const { success, log } = appendEntries(node.log, prevLogIndex, prevLogTerm, entries)
      const matchIndex = success ? prevLogIndex + entries.length : 0
      const commitIndex = Math.max(node.commitIndex, Math.min(leaderCommit, matchIndex))

      return {
        set: { role: "follower", leader: from, log, commitIndex },
        effects: [resetTimer, send({ type: "AppendEntriesResponse", ...envelope(node, from), success, matchIndex })],
      }
    },
  },
}

// ---- Candidates ----

const candidate: Feature<RaftNode, ElectionTimeout | RequestVoteResponse, Effect> = {
  name: "candidate",
  handlers: {
    electionTimeout: (node) => {
      if (node.role === "leader") return undefined

      const { id, currentTerm, log } = node
      const set = {
        currentTerm: currentTerm + 1,
        role: "candidate",
        votedFor: id,
        leader: null,
        votesGranted: [id],
      } as const
      const ballot = { type: "RequestVote", lastLogIndex: lastIndex(log), lastLogTerm: lastTerm(log) } as const

      const requests = others(node).map((peer) => send({ ...ballot, ...envelope({ ...node, ...set }, peer) }))
      return { set, effects: [resetTimer, ...requests] }
    },

    RequestVoteResponse: (node, { from, voteGranted }) => {
      if (node.role !== "candidate" || !voteGranted || !node.voters.includes(from)) return undefined
      return { set: { votesGranted: [...new Set([...node.votesGranted, from])] } }
    },
  },
  triggers: {
    win: (node) => {
      const hasWon = node.role === "candidate" && node.votesGranted.length > Math.floor(node.voters.length / 2)
      return hasWon ? takeOffice(node) : undefined
    },
  },
}

/** A new leader begins with a no-op entry, so that it need not wait for a client before it can commit. */
function takeOffice(node: RaftNode): Change<RaftNode, Effect> {
  const log = appendNewCommand(node.log, node.currentTerm, null)
  const forPeers = (index: Index) => Object.fromEntries(others(node).map((peer) => [peer, index]))

  const progress = { nextIndex: forPeers(lastIndex(log)), matchIndex: forPeers(0) }
  return replicate({ ...node, role: "leader", leader: node.id, log, ...progress }, others(node))
}

// ---- Leaders ----

const leader: Feature<RaftNode, Propose | HeartbeatTimeout | AppendEntriesResponse, Effect> = {
  name: "leader",
  handlers: {
    propose: (node, { command }) => {
      if (node.role !== "leader") return { effects: [{ type: "refused", leader: node.leader }] }

      const log = appendNewCommand(node.log, node.currentTerm, command)
      const { set, effects } = replicate({ ...node, log }, others(node))
      return { set, effects: [{ type: "accepted", index: lastIndex(log), term: node.currentTerm }, ...effects] }
    },

    heartbeatTimeout: (node) => (node.role === "leader" ? replicate(node, others(node)) : undefined),

    AppendEntriesResponse: (node, { from, success, matchIndex }) => {
      if (node.role !== "leader" || !others(node).includes(from)) return undefined

      const known = Math.max(node.matchIndex[from] ?? 0, matchIndex)
      const next = node.nextIndex[from] ?? 1

      // Going back halfway finds the place where the logs part in a few round trips, however far back it is.
      const newNext = success ? Math.max(next, known + 1) : Math.max(Math.floor((known + next) / 2), known + 1)
      const updated = {
        ...node,
        matchIndex: { ...node.matchIndex, [from]: known },
        nextIndex: { ...node.nextIndex, [from]: newNext },
      }

      const hasMoreToSend = newNext !== next && newNext <= lastIndex(node.log)
      return replicate(updated, hasMoreToSend ? [from] : [])
    },
  },
  triggers: {
    commit: (node) => {
      if (node.role !== "leader") return undefined

      const index = indexOnMajority(node)
      const isNew = index > node.commitIndex && termAt(node.log, index) === node.currentTerm
      return isNew ? { set: { commitIndex: index } } : undefined
    },
  },
}

/** The index that most of the servers have reached. */
function indexOnMajority(node: RaftNode): Index {
  const indexes = [lastIndex(node.log), ...others(node).map((peer) => node.matchIndex[peer] ?? 0)]
  const support = (index: Index): number => indexes.filter((each) => each === index).length
  return indexes.reduce((best, index) => (support(index) > support(best) ? index : best))
}

/** Takes on a new state, and sends each of these peers the entries that it may lack. */
function replicate(node: RaftNode, peers: readonly ServerId[]): { set: RaftNode; effects: readonly Effect[] } {
  const effects = peers.map((peer): Effect => {
    const prevLogIndex = (node.nextIndex[peer] ?? 1) - 1
    const prevLogTerm = termAt(node.log, prevLogIndex)
    if (prevLogTerm === null) return { type: "needSnapshot", to: peer }

    const entries = entriesFrom(node.log, prevLogIndex + 1, maxBatch)
    const request = { prevLogIndex, prevLogTerm, entries, leaderCommit: node.commitIndex }
    return send({ type: "AppendEntries", ...envelope(node, peer), ...request })
  })
  return { set: node, effects }
}

export const step: Step<RaftNode, RaftEvent, Effect> = compose(everyone, follower, candidate, leader)
