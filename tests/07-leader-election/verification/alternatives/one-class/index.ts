/**
 * An alternative solution to project 7, which the suite must accept (see `variants.diff`). All its logic is in one
 * class with mutable fields.
 */
import { compose, isMessage, isQuorum, others } from "#03-planning"
import { lastIndex, lastTerm } from "#04-the-log"
import { lead, replication } from "#05-log-replication"
import { commitment } from "#06-consensus"
import type {
  AppendEntries,
  Change,
  Effect,
  Envelope,
  Feature,
  Index,
  RaftEvent,
  RaftNode,
  RequestVote,
  RequestVoteResponse,
  Role,
  ServerId,
  Step,
  Term,
  Verdict,
} from "../../../../../projects/03-planning/contract.ts"
import type { ElectionEvent } from "../../../../../projects/07-leader-election/contract.ts"

export type { ElectionEvent } from "../../../../../projects/07-leader-election/contract.ts"

/**
 * Implements elections for one server. For each event, a new instance is made from the server's state, and `#toChange`
 * turns it back into plain data.
 */
class Elector {
  readonly #node: RaftNode
  #currentTerm: Term
  #votedFor: ServerId | null
  #role: Role
  #leader: ServerId | null
  readonly #votesGranted: ServerId[]
  /**
   * The spec leaves open what a follower keeps in `nextIndex`. This solution stores there where the leader's latest
   * message ended, so that a test that depends on the field would be noticed.
   */
  #nextIndex: Readonly<Record<ServerId, Index>>
  readonly #effects: Effect[] = []

  constructor(node: RaftNode) {
    this.#node = node
    this.#currentTerm = node.currentTerm
    this.#votedFor = node.votedFor
    this.#role = node.role
    this.#leader = node.leader
    this.#votesGranted = [...node.votesGranted]
    this.#nextIndex = node.nextIndex
  }

  /**
   * Adopts a newer term, and refuses a message from an older one (section 5.1). So the other handlers see only messages
   * of the server's own term.
   */
  compareTerms(message: Envelope): Verdict<RaftNode, Effect> | undefined {
    if (message.term === this.#currentTerm) return undefined
    if (message.term < this.#currentTerm) {
      this.#refuse(message)
      return { ...this.#toChange(), stop: true }
    }
    this.#enterTerm(message.term)
    this.#role = "follower"
    return this.#toChange()
  }

  campaign(): Change<RaftNode, Effect> {
    this.#enterTerm(this.#currentTerm + 1)
    this.#role = "candidate"
    this.#votedFor = this.#node.id
    this.#votesGranted.push(this.#node.id)
    this.#effects.push({ type: "resetElectionTimer" })
    const { id: from, log } = this.#node
    for (const to of others(this.#node)) {
      const last = { lastLogIndex: lastIndex(log), lastLogTerm: lastTerm(log) }
      this.#effects.push({ type: "send", message: { type: "RequestVote", from, to, term: this.#currentTerm, ...last } })
    }
    return this.#toChange()
  }

  onAppendEntries({ from, prevLogIndex, entries }: AppendEntries): Change<RaftNode, Effect> | undefined {
    if (this.#role === "leader") return undefined
    this.#role = "follower"
    this.#leader = from
    this.#nextIndex = Object.fromEntries([[from, prevLogIndex + entries.length + 1]])
    this.#effects.push({ type: "resetElectionTimer" })
    return this.#toChange()
  }

  /** Grants the vote if it is still free and the candidate's log is at least as up to date (section 5.4.1). */
  onRequestVote({ from, lastLogIndex, lastLogTerm }: RequestVote): Change<RaftNode, Effect> {
    const { log } = this.#node
    let voteGranted = this.#votedFor === null || this.#votedFor === from
    if (lastLogTerm < lastTerm(log)) voteGranted = false
    if (lastLogTerm === lastTerm(log) && lastLogIndex < lastIndex(log)) voteGranted = false
    if (voteGranted) {
      this.#votedFor = from
      this.#effects.push({ type: "resetElectionTimer" })
    }
    this.#answerVote(from, voteGranted)
    return this.#toChange()
  }

  onRequestVoteResponse({ from, voteGranted }: RequestVoteResponse): Change<RaftNode, Effect> | undefined {
    if (this.#role !== "candidate" || !voteGranted) return undefined
    if (this.#votesGranted.includes(from) || !others(this.#node).includes(from)) return undefined
    this.#votesGranted.push(from)
    return this.#toChange()
  }

  /**
   * Makes a candidate the leader once a quorum has voted for it. The new leader appends a no-op entry at once, so that
   * older entries are committed without waiting for a client (section 8).
   */
  win(): Change<RaftNode, Effect> | undefined {
    if (this.#role !== "candidate") return undefined
    if (!isQuorum(this.#node, (server) => this.#votesGranted.includes(server))) return undefined
    const led = lead(this.#node)
    const leader = { ...this.#node, ...led.set, votesGranted: [] }
    const proposed = replication.handlers.propose(leader, { type: "propose", command: null })
    for (const effect of led.effects ?? []) this.#effects.push(effect)
    // No client proposed the no-op entry, so its `accepted` effect is dropped.
    for (const effect of proposed?.effects ?? []) if (effect.type !== "accepted") this.#effects.push(effect)
    return { set: { ...leader, ...proposed?.set }, effects: this.#effects }
  }

  #enterTerm(term: Term): void {
    this.#currentTerm = term
    this.#votedFor = null
    this.#leader = null
    this.#votesGranted.length = 0
  }

  /** Refuses a request with a stale term. The reply tells the sender the current term. */
  #refuse({ type, from: to }: Envelope): void {
    if (type === "RequestVote") this.#answerVote(to, false)
    if (type !== "AppendEntries") return
    const reply = { from: this.#node.id, to, term: this.#currentTerm, success: false, matchIndex: 0 }
    this.#effects.push({ type: "send", message: { type: "AppendEntriesResponse", ...reply } })
  }

  #answerVote(to: ServerId, voteGranted: boolean): void {
    const reply = { from: this.#node.id, to, term: this.#currentTerm, voteGranted }
    this.#effects.push({ type: "send", message: { type: "RequestVoteResponse", ...reply } })
  }

  #toChange(): Change<RaftNode, Effect> {
    return {
      set: {
        currentTerm: this.#currentTerm,
        votedFor: this.#votedFor,
        role: this.#role,
        leader: this.#leader,
        votesGranted: this.#votesGranted,
        nextIndex: this.#nextIndex,
      },
      effects: this.#effects,
    }
  }
}

export function campaign(node: RaftNode): Change<RaftNode, Effect> {
  return new Elector(node).campaign()
}

export const election: Feature<RaftNode, ElectionEvent, Effect> = {
  name: "election",
  guards: { terms: (node, event) => (isMessage(event) ? new Elector(node).compareTerms(event) : undefined) },
  handlers: {
    electionTimeout: (node) => (node.role === "leader" ? undefined : campaign(node)),
    AppendEntries: (node, message) => new Elector(node).onAppendEntries(message),
    RequestVote: (node, message) => new Elector(node).onRequestVote(message),
    RequestVoteResponse: (node, message) => new Elector(node).onRequestVoteResponse(message),
  },
  triggers: { win: (node) => new Elector(node).win() },
}

/** One server's reaction to one event. Terms are compared before anything else sees a message. */
export const step: Step<RaftNode, RaftEvent, Effect> = compose(election, replication, commitment)
