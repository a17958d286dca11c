import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullNode, PreVote } from "../../../projects/11-the-rest-of-raft/contract.ts"
import type { Random } from "../../../workshop/lib/random.ts"
import { endOf, sent, sentOf, termIn } from "../../raft/build.ts"
import { isMajority, mayStand, oneOf, peersOf, someVoters, type Taken, type Walk } from "../walks/walk.ts"

/** Chapter 6, as seen from outside one server. */

/**
 * Makes a random move.
 * @param transfers  how likely the events of a transfer are
 */
export function moveInElections(walk: Walk, random: Random, transfers: number): void {
  const { role, currentTerm: term, log } = walk.node
  const [leads, follows] = role === "leader" ? [1, 0] : [0, 1]
  const give = (text: string) => () => walk.handle(text)
  const from = `from ${random.pick([...peersOf(walk.node), ...Object.keys(walk.node.nextIndex), walk.name("n5")])}`
  const anyTerm = term + random.pick([-1, 0, 0, 0, 0, 0, 1, 2])
  const leadersTerm = anyTerm === term && walk.hasLed ? term - 1 : anyTerm
  const longer = random.below(3) - 1
  const newer = random.pick([-1, 0, 0, 1])
  // No length makes up for an older term.
  const lastIndex = endOf(log) + (longer > 0 && newer < 0 ? 1e12 : longer)
  const lastTerm = lastTermOf(walk.node) + newer
  // A candidate has no entry from the term that it asks about.
  const lastLog = (asked: number): string => `lastLog ${lastIndex}/${Math.max(0, Math.min(lastTerm, asked - 1))}`
  const fromLeader = [walk.heartbeatIn(leadersTerm), `Confirm, term ${leadersTerm}`]
  const reply = random.pick([
    "success all",
    `success ${endOf(log) - 1}`,
    "success false",
    "ConfirmResponse",
    "received 0",
  ])
  const commands = ["a", null, "c"].slice(random.below(3))
  oneOf(random, [
    [5 + 5 * follows, () => walk.timeOut()],
    [4, give("minimumElectionTimeout")],
    [5 * follows + 10 * transfers * follows, () => walk.elect()],
    [3 + 5 * follows, give(`PreVote, ${from}, term ${anyTerm}, ${lastLog(anyTerm + 1)}`)],
    [2 + follows, give(`RequestVote, ${from}, term ${anyTerm}, ${lastLog(anyTerm)}`)],
    [1, give(`RequestVote, ${from}, term ${anyTerm}, ${lastLog(anyTerm)}, leadershipTransfer`)],
    [1 + 14 * follows, give(`PreVoteResponse, ${from}`)],
    [1 + follows, give(`PreVoteResponse false, ${from}, term ${anyTerm}, proposedTerm ${term + 1}`)],
    [1, give(`PreVoteResponse, ${from}, term ${term - 1}`)],
    [role === "candidate" ? 8 : 1, give(`voteGranted, ${from}`)],
    [1 + 3 * follows, give(random.pick(fromLeader))],
    [1 + 20 * leads, give(`${reply}, ${from}, term ${random.pick([term, term, term, term, term - 1])}`)],
    [10 * leads, give(`success all, ${from}`)],
    [1 + 3 * leads, give("heartbeatTimeout")],
    [1 + 5 * transfers, () => walk.handle({ type: "proposeAll", commands })],
    [2 * leads, () => walk.handle({ type: "changeMembership", voters: someVoters(walk, random) })],
    [(1 + 9 * leads) * transfers, give(`transferLeadership to ${walk.name(`n${1 + random.below(4)}`)}`)],
    [3 * follows * transfers, give(`TimeoutNow, term ${leadersTerm}`)],
  ])
}

const lastTermOf = ({ log }: FullNode): number => termIn(log, endOf(log)) ?? 0

const isReset = ({ effects }: Taken): boolean => effects.some(({ type }) => type === "resetElectionTimer")

/** Requires that n1 has started an election in the term after `term`. */
function requireElection(walk: Walk, taken: Taken, term: number, isTransfer: boolean, rule: number): void {
  const { before, after, effects } = taken
  const hasStood = after.currentTerm === term + 1 && after.votedFor === "n1" && after.role !== "follower"
  walk.require(hasStood && isReset(taken), `an election in term ${term + 1}, and resetElectionTimer (rule ${rule})`)
  const requests = sentOf(effects, "RequestVote").filter((each) => (each.leadershipTransfer === true) === isTransfer)
  walk.require(
    peersOf(before).every((id) => requests.some(({ to }) => to === id)),
    `RequestVote ${isTransfer ? "with" : "without"} leadershipTransfer to ${peersOf(before).join(", ")} (rule ${rule})`,
  )
}

/** Some servers count for certain. For others, the rules leave it open. */
interface Count {
  readonly certain: Set<ServerId>
  readonly possible: Set<ServerId>
}

const countOf = (...ids: readonly ServerId[]): Count => ({ certain: new Set(ids), possible: new Set(ids) })

/** Rules 36 to 41. */
export class PreVoteModel {
  readonly #walk: Walk
  /** It is "open" for a server that has heard from a leader and has then become a candidate. */
  #hears: boolean | "open" = true
  /** The servers that would vote for n1. Both sets are empty while there is no pre-vote. */
  #grants = countOf()
  /** The servers that have replied to n1 as the leader, since its last `electionTimeout`. */
  #replies = countOf("n1")
  #isFirstPeriod = true

  constructor(walk: Walk) {
    this.#walk = walk
  }

  observe(taken: Taken): void {
    const { before, event, after } = taken
    const isCurrent = "term" in event && event.term >= before.currentTerm
    if (event.type === "minimumElectionTimeout") this.#hears = false
    if (event.type === "PreVote" || event.type === "RequestVote") this.#request(taken)
    if (["AppendEntries", "InstallSnapshot", "Confirm"].includes(event.type) && isCurrent) {
      this.#hears = true
      this.#grants = countOf()
    }
    if (event.type === "electionTimeout" && before.role !== "leader" && mayStand(before)) this.#ask(taken)
    if (event.type === "PreVoteResponse" && event.voteGranted && isCurrent) {
      for (const some of Object.values(this.#grants)) if (some.size > 0) some.add(event.from)
    }
    if (event.type !== "TimeoutNow") this.#stand(taken)
    if (after.currentTerm !== before.currentTerm) this.#grants = countOf()
    // A server that has won its last election after all, or has voted for another, may give up its pre-vote.
    if (after.role === "leader" || after.votedFor !== before.votedFor) this.#grants.certain.clear()
    if (after.role !== "follower" && this.#hears === true) this.#hears = "open"
    this.#checkQuorum(taken)
  }

  #request(taken: Taken): void {
    const { before, event, after, effects } = taken
    const walk = this.#walk
    const isSame = after.currentTerm === before.currentTerm && after.role === before.role
    const isIgnored =
      effects.length === 0 && isSame && after.votedFor === before.votedFor && after.leader === before.leader
    const hears = before.role === "leader" || (this.#hears === "open" ? isIgnored : this.#hears)
    if (hears && !("leadershipTransfer" in event)) {
      walk.require(isIgnored, "no reaction: n1 leads, or hears from a leader (rules 36 and 37)")
    } else if (event.type === "PreVote") {
      this.#requireReply(taken, event)
    } else if (event.type === "RequestVote" && event.term >= before.currentTerm) {
      walk.require(sentOf(effects, "RequestVoteResponse").length > 0, "a reply (rules 36 and 37)")
    }
  }

  #requireReply(taken: Taken, { from, term, proposedTerm, lastLogIndex, lastLogTerm }: PreVote): void {
    const { before, after, effects } = taken
    const own = Math.max(term, before.currentTerm)
    const isUpToDate = (lastLogTerm - lastTermOf(before) || lastLogIndex - endOf(before.log)) >= 0
    const yes = proposedTerm > own && isUpToDate
    const replies = sentOf(effects, "PreVoteResponse", from)
    const isRight = replies.every((it) => it.voteGranted === yes && it.term === own && it.proposedTerm === proposedTerm)
    this.#walk.require(
      replies.length > 0 && isRight,
      `PreVoteResponse (${yes}) to ${from}, in term ${own}, with proposedTerm ${proposedTerm} (rules 37 and 39)`,
    )
    const { role, votedFor, leader } =
      term > before.currentTerm ? { role: "follower", votedFor: null, leader: null } : before
    const isSame =
      after.currentTerm === own && after.role === role && after.votedFor === votedFor && after.leader === leader
    this.#walk.require(isSame && !isReset(taken), "nothing changes, except that a newer term is adopted (rule 39)")
  }

  #ask(taken: Taken): void {
    const { before, after, effects } = taken
    const { currentTerm, log } = before
    this.#grants = { certain: new Set(["n1"]), possible: this.#grants.possible.add("n1") }
    if (after.currentTerm !== currentTerm) return
    const right = sentOf(effects, "PreVote").filter(
      ({ term, proposedTerm, lastLogIndex, lastLogTerm }) =>
        term === currentTerm &&
        proposedTerm === term + 1 &&
        lastLogIndex === endOf(log) &&
        lastLogTerm === lastTermOf(before),
    )
    const peers = peersOf(before)
    this.#walk.require(
      peers.every((id) => right.some(({ to }) => to === id)) && isReset(taken),
      `resetElectionTimer, and PreVote with its last entry and proposedTerm ${currentTerm + 1} to ${peers.join(", ")} (rule 38)`,
    )
    const isSame = after.votedFor === before.votedFor && after.leader === before.leader
    this.#walk.require(isSame, "its vote and its known leader stay unchanged (rule 38)")
  }

  #stand(taken: Taken): void {
    const { before, event, after } = taken
    const { certain, possible } = this.#grants
    const hasStood = after.currentTerm > Math.max(before.currentTerm, "term" in event ? event.term : 0)
    if (hasStood) {
      this.#walk.require(
        isMajority(before, possible),
        "no election: no majority has granted its pre-vote (rules 38 and 40)",
      )
    }
    if (hasStood || isMajority(before, certain)) requireElection(this.#walk, taken, before.currentTerm, false, 38)
  }

  #checkQuorum(taken: Taken): void {
    const { before, event, after, effects } = taken
    const walk = this.#walk
    const { certain, possible } = this.#replies
    if (before.role !== "leader") {
      this.#replies = countOf("n1")
      this.#isFirstPeriod = true
    } else if (event.type === "electionTimeout") {
      if (isMajority(before, certain)) {
        walk.require(after.role === "leader", "n1 still leads: a majority has replied (rule 41)")
      }
      if (!isMajority(before, possible) && !this.#isFirstPeriod) {
        walk.require(
          after.role === "follower",
          "n1 steps down: no majority has replied since the last timeout (rule 41)",
        )
      }
      if (after.role !== "leader") walk.require(after.leader === null, "n1 knows of no leader now (rule 41)")
      this.#replies = countOf("n1")
      this.#isFirstPeriod = false
      if (sentOf(effects, "PreVote").length > 0) this.#grants.possible.add("n1")
    } else if ("term" in event && event.term === before.currentTerm && event.type.endsWith("Response")) {
      possible.add(event.from)
      if (!event.type.includes("Vote") && peersOf(before).includes(event.from)) certain.add(event.from)
    }
    if (before.role !== "leader" || event.type === "electionTimeout" || after.currentTerm !== before.currentTerm) return
    walk.require(after.role === "leader" || !after.voters.includes("n1"), "n1 leads until `electionTimeout` (rule 41)")
    // A timer that keeps being restarted never fires.
    const isTransfer = event.type === "transferLeadership" || sent(effects).some(({ type }) => type === "TimeoutNow")
    walk.require(
      !isReset(taken) || isTransfer || after.role !== "leader",
      "a leader's election timer keeps running (rule 41)",
    )
  }
}

const canSucceed = ({ id, voters, oldVoters }: FullNode, to: ServerId): boolean =>
  to !== id && voters.includes(to) && (oldVoters.length === 0 || oldVoters.includes(to))

/** Rules 42 to 46. */
export class TransferModel {
  readonly #walk: Walk
  #transfer: { readonly to: ServerId; isTold: boolean } | null = null

  constructor(walk: Walk) {
    this.#walk = walk
  }

  observe(taken: Taken): void {
    const { before, event, after, effects } = taken
    const walk = this.#walk
    const reasons = effects.flatMap((it) =>
      it.type === "declined" && it.what === "transferLeadership" ? [it.why] : [],
    )
    const isDeclined = reasons.length === 1 && reasons[0] !== ""
    const was = this.#transfer
    if (event.type === "transferLeadership") {
      if (before.role === "leader" && was === null && canSucceed(before, event.to)) {
        walk.require(
          reasons.length === 0 && isReset(taken),
          "a transfer starts, with resetElectionTimer (rules 42 and 46)",
        )
        this.#transfer = { to: event.to, isTold: false }
      } else {
        walk.require(isDeclined && effects.length === 1, "`declined` with a reason, and nothing else (rule 42)")
      }
    } else if (was && after.role !== "leader") {
      walk.require(reasons.length <= 1, "at most one `declined` (rule 46)")
    } else if (was && event.type === "electionTimeout") {
      walk.require(isDeclined, `the transfer to ${was.to} ends, with \`declined\` and a reason (rule 46)`)
      this.#transfer = null
    } else {
      walk.require(reasons.length === 0, "no `declined`: no transfer ends in this step (rule 46)")
    }
    this.#tell(taken)
    if (event.type === "proposeAll") this.#propose(taken, event.commands.length)
    if (event.type === "TimeoutNow" && event.term >= before.currentTerm && mayStand(before)) {
      requireElection(walk, taken, event.term, true, 45)
    } else if (event.type === "TimeoutNow") {
      walk.require(effects.length === 0, "no reaction (rule 45)")
    } else {
      const isFlagged = sentOf(effects, "RequestVote").some((each) => each.leadershipTransfer === true)
      walk.require(!isFlagged, "no leadershipTransfer without a TimeoutNow (rule 45)")
    }
    if (after.role !== "leader") this.#transfer = null
  }

  #tell(taken: Taken): void {
    const { before, event, after, effects } = taken
    const walk = this.#walk
    const told = sentOf(effects, "TimeoutNow")
    const transfer = this.#transfer
    if (!transfer) return walk.require(told.length === 0, "no TimeoutNow: no transfer is in progress (rules 43 and 46)")
    const { to, isTold } = transfer
    const hasAll = Math.max(before.matchIndex[to] ?? 0, after.matchIndex[to] ?? 0) >= endOf(before.log)
    if (isTold) {
      walk.require(told.length === 0, `no second TimeoutNow (rule 43)`)
    } else if (!hasAll) {
      walk.require(told.length === 0, `no TimeoutNow: ${to} lacks entries (rule 43)`)
    } else if (
      told.length > 0 ||
      (event.type === "heartbeatTimeout" && after.role === "leader" && canSucceed(before, to))
    ) {
      const isRight = told.length === 1 && told[0]?.to === to && told[0].term === before.currentTerm
      walk.require(isRight, `one TimeoutNow, to ${to}, which has the whole log (rule 43)`)
      transfer.isTold = true
    }
    if (after.role !== "leader" || event.type === "transferLeadership" || told.length > 0) return
    walk.require(!isReset(taken), "the election timer keeps running during a transfer (rule 46)")
    if (event.type === "heartbeatTimeout") {
      walk.require(
        peersOf(after).every(
          (id) => sentOf(effects, "AppendEntries", id).length > 0 || (after.nextIndex[id] ?? 0) <= after.log.base.index,
        ),
        "heartbeats to all servers, as without a transfer (rule 44)",
      )
    }
  }

  #propose({ before, after, effects }: Taken, count: number): void {
    const leader = before.role === "leader" ? null : before.leader
    const isRefused = before.role !== "leader" || this.#transfer !== null
    const right = effects.filter((it) =>
      isRefused ? it.type === "refused" && it.leader === leader : it.type === "accepted",
    )
    const isRight = right.length === count && endOf(after.log) === endOf(before.log) + (isRefused ? 0 : count)
    const what = isRefused ? `refused, with the leader ${leader}` : "accepted"
    this.#walk.require(isRight, `each command is ${what} (rules 44 and 46)`)
  }
}
