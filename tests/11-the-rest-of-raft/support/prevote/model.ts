/**
 * Models of pre-vote and transfer. While n1 gets random events (a random walk: see `../random-walks/walk.ts`), a model
 * works out what the spec requires of each step. It sees only n1's events, states and effects.
 */
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullNode, PreVote } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sent, sentOfType } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import { isMajority, mayStartElection, peersOf, type RandomWalk } from "../random-walks/walk.ts"
import type { ObservedStep } from "../configurations.ts"

export const lastTermOf = ({ log }: FullNode): number => termAt(log, lastIndex(log)) ?? 0

const resetsTimer = ({ effects }: ObservedStep): boolean => effects.some(({ type }) => type === "resetElectionTimer")

/** Requires that n1 has started an election in the term after `term`. */
function assertElection(walk: RandomWalk, step: ObservedStep, term: number, cause: "pre-vote" | "transfer"): void {
  const isTransfer = cause === "transfer"
  const rule = isTransfer ? 48 : 41

  const { before, after, effects } = step
  const startedElection = after.currentTerm === term + 1 && after.votedFor === "n1" && after.role !== "follower"
  walk.require(
    startedElection && resetsTimer(step),
    `an election in term ${term + 1}, and resetElectionTimer (rule ${rule})`,
  )

  const requests = sentOfType(effects, "RequestVote").filter(
    (request) => (request.leadershipTransfer === true) === isTransfer,
  )
  walk.require(
    peersOf(before).every((id) => requests.some(({ to }) => to === id)),
    `RequestVote ${isTransfer ? "with" : "without"} leadershipTransfer to ${peersOf(before).join(", ")} (rule ${rule})`,
  )
}

/**
 * The servers that n1 must count towards a majority (`certain`), and those that the rules let it count (`possible`).
 */
interface Tally {
  readonly certain: Set<ServerId>
  readonly possible: Set<ServerId>
}

const tallyOf = (...ids: readonly ServerId[]): Tally => ({ certain: new Set(ids), possible: new Set(ids) })

/** A model of pre-vote, leader stickiness and check-quorum (rules 39 to 44). */
export class PreVoteModel {
  readonly #walk: RandomWalk
  /**
   * Whether n1 has recently heard from a leader. The value is "either" if n1 had, but has since become a candidate or a
   * leader. The rules then allow both answers.
   */
  #hearsLeader: boolean | "either" = true
  /** The servers that would vote for n1. Both sets are empty while there is no pre-vote. */
  #grants = tallyOf()
  /** The servers that have replied to n1 as the leader, since its last `electionTimeout`. */
  #replies = tallyOf("n1")
  /**
   * Whether n1 has had no `electionTimeout` since it became the leader. At its first timeout, a leader need not step
   * down, even without replies.
   */
  #isFirstPeriod = true

  constructor(walk: RandomWalk) {
    this.#walk = walk
  }

  observe(step: ObservedStep): void {
    const { before, event, after } = step
    const isCurrent = "term" in event && event.term >= before.currentTerm
    if (event.type === "minimumElectionTimeout") this.#hearsLeader = false
    if (event.type === "PreVote" || event.type === "RequestVote") this.#checkVoteRequest(step)
    if (["AppendEntries", "InstallSnapshot", "Confirm"].includes(event.type) && isCurrent) {
      this.#hearsLeader = true
      this.#grants = tallyOf()
    }

    if (event.type === "electionTimeout" && before.role !== "leader" && mayStartElection(before)) {
      this.#checkPreVoteStart(step)
    }
    if (event.type === "PreVoteResponse" && event.voteGranted && isCurrent) {
      const { certain, possible } = this.#grants
      if (certain.size > 0) certain.add(event.from)
      if (possible.size > 0) possible.add(event.from)
    }
    if (event.type !== "TimeoutNow") this.#checkElectionStart(step)

    if (after.currentTerm !== before.currentTerm) this.#grants = tallyOf()
    // A server may give up its pre-vote if late votes have made it the leader, or if it has voted for another server.
    // So its grants no longer oblige it to start an election.
    if (after.role === "leader" || after.votedFor !== before.votedFor) this.#grants.certain.clear()
    if (after.role !== "follower" && this.#hearsLeader === true) this.#hearsLeader = "either"
    this.#checkQuorum(step)
  }

  #checkVoteRequest(step: ObservedStep): void {
    const { before, event, after, effects } = step
    const walk = this.#walk
    const isSame = after.currentTerm === before.currentTerm && after.role === before.role
    const isIgnored =
      effects.length === 0 && isSame && after.votedFor === before.votedFor && after.leader === before.leader
    // If the rules allow both answers, assume that n1 still hears from a leader exactly if it ignored the request.
    const hears = before.role === "leader" || (this.#hearsLeader === "either" ? isIgnored : this.#hearsLeader)

    if (hears && !("leadershipTransfer" in event)) {
      walk.require(isIgnored, "no reaction: n1 leads, or hears from a leader (rules 39 and 40)")
    } else if (event.type === "PreVote") {
      this.#assertReply(step, event)
    } else if (event.type === "RequestVote" && event.term >= before.currentTerm) {
      walk.require(sentOfType(effects, "RequestVoteResponse").length > 0, "a reply (rules 39 and 40)")
    }
  }

  #assertReply(step: ObservedStep, { from, term, proposedTerm, lastLogIndex, lastLogTerm }: PreVote): void {
    const { before, after, effects } = step
    const replyTerm = Math.max(term, before.currentTerm)
    const lastTerm = lastTermOf(before)
    const isUpToDate = lastLogTerm === lastTerm ? lastLogIndex >= lastIndex(before.log) : lastLogTerm > lastTerm
    const mustGrant = proposedTerm > replyTerm && isUpToDate

    const replies = sentOfType(effects, "PreVoteResponse", from)
    const isRight = replies.every(
      (reply) => reply.voteGranted === mustGrant && reply.term === replyTerm && reply.proposedTerm === proposedTerm,
    )
    this.#walk.require(
      replies.length > 0 && isRight,
      `PreVoteResponse (${mustGrant}) to ${from}, in term ${replyTerm}, with proposedTerm ${proposedTerm} (rules 40 and 42)`,
    )

    const { role, votedFor, leader } =
      term > before.currentTerm ? { role: "follower", votedFor: null, leader: null } : before
    const isSame =
      after.currentTerm === replyTerm && after.role === role && after.votedFor === votedFor && after.leader === leader
    this.#walk.require(isSame && !resetsTimer(step), "nothing changes, except that a newer term is adopted (rule 42)")
  }

  #checkPreVoteStart(step: ObservedStep): void {
    const { before, after, effects } = step
    const { currentTerm, log } = before
    this.#grants.certain.clear()
    this.#grants.certain.add("n1")
    this.#grants.possible.add("n1")
    if (after.currentTerm !== currentTerm) return

    const matching = sentOfType(effects, "PreVote").filter(
      ({ term, proposedTerm, lastLogIndex, lastLogTerm }) =>
        term === currentTerm &&
        proposedTerm === term + 1 &&
        lastLogIndex === lastIndex(log) &&
        lastLogTerm === lastTermOf(before),
    )
    const peers = peersOf(before)
    this.#walk.require(
      peers.every((id) => matching.some(({ to }) => to === id)) && resetsTimer(step),
      `resetElectionTimer, and PreVote with its last entry and proposedTerm ${currentTerm + 1} to ${peers.join(", ")} (rule 41)`,
    )

    const isSame = after.votedFor === before.votedFor && after.leader === before.leader
    this.#walk.require(isSame, "its vote and its known leader stay unchanged (rule 41)")
  }

  /** Checks that n1 starts an election when a majority has granted its pre-vote, and not before. */
  #checkElectionStart(step: ObservedStep): void {
    const { before, event, after } = step
    const { certain, possible } = this.#grants
    const knownTerm = Math.max(before.currentTerm, "term" in event ? event.term : 0)
    const startedElection = after.currentTerm > knownTerm

    if (startedElection) {
      this.#walk.require(
        isMajority(before, possible),
        "no election: no majority has granted its pre-vote (rules 41 and 43)",
      )
    }
    if (startedElection || isMajority(before, certain)) {
      assertElection(this.#walk, step, before.currentTerm, "pre-vote")
    }
  }

  #checkQuorum(step: ObservedStep): void {
    const { before, event, after, effects } = step
    const walk = this.#walk
    if (before.role !== "leader") {
      this.#replies = tallyOf("n1")
      this.#isFirstPeriod = true
      return
    }
    if (event.type === "electionTimeout") return this.#endQuorumPeriod(step)

    if ("term" in event && event.term === before.currentTerm && event.type.endsWith("Response")) {
      const { certain, possible } = this.#replies
      possible.add(event.from)
      if (!event.type.includes("Vote") && peersOf(before).includes(event.from)) certain.add(event.from)
    }
    if (after.currentTerm !== before.currentTerm) return

    walk.require(after.role === "leader" || !after.voters.includes("n1"), "n1 leads until `electionTimeout` (rule 44)")

    // A leader must not restart its election timer, except for a transfer. Otherwise the timer might never fire, and
    // check-quorum would never run.
    const isTransfer = event.type === "transferLeadership" || sent(effects).some(({ type }) => type === "TimeoutNow")
    walk.require(
      !resetsTimer(step) || isTransfer || after.role !== "leader",
      "a leader's election timer keeps running (rule 44)",
    )
  }

  /** At its election timeout, a leader steps down unless a majority has replied since the previous one. */
  #endQuorumPeriod({ before, after, effects }: ObservedStep): void {
    const walk = this.#walk
    const { certain, possible } = this.#replies
    if (isMajority(before, certain)) {
      walk.require(after.role === "leader", "n1 still leads: a majority has replied (rule 44)")
    }
    if (!isMajority(before, possible) && !this.#isFirstPeriod) {
      walk.require(after.role === "follower", "n1 steps down: no majority has replied since the last timeout (rule 44)")
    }
    if (after.role !== "leader") walk.require(after.leader === null, "n1 knows of no leader now (rule 44)")

    this.#replies = tallyOf("n1")
    this.#isFirstPeriod = false
    if (sentOfType(effects, "PreVote").length > 0) this.#grants.possible.add("n1")
  }
}

/** Whether `to` may be the leader's successor: it is another server, and a voter in every list of the configuration. */
const canTakeOver = ({ id, voters, oldVoters }: FullNode, to: ServerId): boolean =>
  to !== id && voters.includes(to) && (oldVoters.length === 0 || oldVoters.includes(to))

/** A model of leadership transfer (rules 45 to 49). */
export class TransferModel {
  readonly #walk: RandomWalk
  #transfer: { readonly to: ServerId; hasSentTimeoutNow: boolean } | null = null

  constructor(walk: RandomWalk) {
    this.#walk = walk
  }

  observe(step: ObservedStep): void {
    const { before, event, after, effects } = step
    const walk = this.#walk
    this.#trackTransfer(step)
    this.#checkTimeoutNow(step)
    if (event.type === "proposeAll") this.#checkProposals(step, event.commands.length)

    if (event.type === "TimeoutNow" && event.term >= before.currentTerm && mayStartElection(before)) {
      assertElection(walk, step, event.term, "transfer")
    } else if (event.type === "TimeoutNow") {
      walk.require(effects.length === 0, "no reaction (rule 48)")
    } else {
      const isFlagged = sentOfType(effects, "RequestVote").some((request) => request.leadershipTransfer === true)
      walk.require(!isFlagged, "no leadershipTransfer without a TimeoutNow (rule 48)")
    }

    if (after.role !== "leader") this.#transfer = null
  }

  /** Checks that a transfer starts, is declined or times out when it should. */
  #trackTransfer(step: ObservedStep): void {
    const { before, event, after, effects } = step
    const walk = this.#walk
    const declined = effects.filter((effect) => effect.type === "declined")
    const reasons = declined.filter(({ what }) => what === "transferLeadership").map(({ why }) => why)
    const isDeclined = reasons.length === 1 && reasons[0] !== ""
    const running = this.#transfer

    if (event.type === "transferLeadership") {
      if (before.role === "leader" && running === null && canTakeOver(before, event.to)) {
        walk.require(
          reasons.length === 0 && resetsTimer(step),
          "a transfer starts, with resetElectionTimer (rules 45 and 49)",
        )
        this.#transfer = { to: event.to, hasSentTimeoutNow: false }
      } else {
        walk.require(isDeclined && effects.length === 1, "`declined` with a reason, and nothing else (rule 45)")
      }
    } else if (running && after.role !== "leader") {
      walk.require(reasons.length <= 1, "at most one `declined` (rule 49)")
    } else if (running && event.type === "electionTimeout") {
      walk.require(isDeclined, `the transfer to ${running.to} ends, with \`declined\` and a reason (rule 49)`)
      this.#transfer = null
    } else {
      walk.require(reasons.length === 0, "no `declined`: no transfer ends in this step (rule 49)")
    }
  }

  #checkTimeoutNow(step: ObservedStep): void {
    const { before, event, after, effects } = step
    const walk = this.#walk
    const timeoutNows = sentOfType(effects, "TimeoutNow")
    const transfer = this.#transfer
    if (!transfer) {
      return walk.require(timeoutNows.length === 0, "no TimeoutNow: no transfer is in progress (rules 46 and 49)")
    }

    const { to, hasSentTimeoutNow } = transfer
    // Look at the reply too, because the step that handles it may remove the successor, and with it its matchIndex.
    const isItsReply = event.type === "AppendEntriesResponse" && event.from === to && event.term === before.currentTerm
    const matchIndex = Math.max(
      before.matchIndex[to] ?? 0,
      after.matchIndex[to] ?? 0,
      isItsReply ? event.matchIndex : 0,
    )
    const hasWholeLog = matchIndex >= lastIndex(before.log)
    const isDue = event.type === "heartbeatTimeout" && after.role === "leader" && canTakeOver(before, to)
    if (hasSentTimeoutNow) {
      walk.require(timeoutNows.length === 0, `no second TimeoutNow (rule 46)`)
    } else if (!hasWholeLog) {
      walk.require(timeoutNows.length === 0, `no TimeoutNow: ${to} lacks entries (rule 46)`)
    } else if (timeoutNows.length > 0 || isDue) {
      const isRight =
        timeoutNows.length === 1 && timeoutNows[0]?.to === to && timeoutNows[0].term === before.currentTerm
      walk.require(isRight, `one TimeoutNow, to ${to}, which has the whole log (rule 46)`)
      transfer.hasSentTimeoutNow = true
    }

    if (after.role !== "leader" || event.type === "transferLeadership" || timeoutNows.length > 0) return
    walk.require(!resetsTimer(step), "the election timer keeps running during a transfer (rule 49)")
    if (event.type === "heartbeatTimeout") {
      const getsHeartbeat = (id: ServerId) => sentOfType(effects, "AppendEntries", id).length > 0
      const needsSnapshot = (id: ServerId) => (after.nextIndex[id] ?? 0) <= after.log.base.index
      walk.require(
        peersOf(after).every((id) => getsHeartbeat(id) || needsSnapshot(id)),
        "heartbeats to all servers, as without a transfer (rule 47)",
      )
    }
  }

  #checkProposals({ before, after, effects }: ObservedStep, count: number): void {
    const leader = before.role === "leader" ? null : before.leader
    const isRefused = before.role !== "leader" || this.#transfer !== null

    const matching = effects.filter((effect) =>
      isRefused ? effect.type === "refused" && effect.leader === leader : effect.type === "accepted",
    )
    const isRight =
      matching.length === count && lastIndex(after.log) === lastIndex(before.log) + (isRefused ? 0 : count)
    const description = isRefused ? `refused, with the leader ${leader}` : "accepted"
    this.#walk.require(isRight, `each command is ${description} (rules 47 and 49)`)
  }
}
