/** A model of rules 31 to 38: which reads a server must answer, and which it must not answer yet. */
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Confirm, FullNode, Read } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { Random } from "../../../../workshop/lib/random.ts"
import { formatNumbered } from "../../../../workshop/lib/text/list.ts"
import { heartbeatTimeout, requestVoteFrom, successFrom } from "../../../support/inputs.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import type { ObservedStep } from "../configurations.ts"
import { confirmFrom, confirmResponseFrom, proposal, transferLeadershipTo, type ServerInput } from "../inputs.ts"
import { isMajority, makeWeightedMove, peersOf, randomVoters, type RandomWalk } from "../random-walks/walk.ts"

interface WaitingRead extends Read {
  /** The round that must get a majority before the read is served. "no round": a round or a lease has confirmed it. */
  needs: "the next round" | "this round" | "no round"
}

/** One exchange of Confirm messages, with which a leader learns that a majority still follows it. */
interface Round {
  readonly number: number
  readonly confirmedBy: Set<ServerId>
}

/** Whether an entry from the server's current term is committed. */
const hasCommittedInItsTerm = ({ log, commitIndex, currentTerm }: FullNode): boolean =>
  termAt(log, commitIndex) === currentTerm

const isAlone = (node: FullNode): boolean => isMajority(node, new Set([node.id]))

/** Gives n1 random events (a random walk: see `../random-walks/walk.ts`), and judges each of its steps. */
export class ReadsModel {
  readonly #walk: RandomWalk
  readonly #lease: number | null
  #waiting: WaitingRead[] = []
  #round: Round | null = null
  /** The numbers of this term's rounds. */
  #rounds: number[] = []
  #now = 0
  /** The latest time at which the lease can end. */
  #leaseEnd = 0
  /**
   * Whether the rules allow n1 to have ended its lease before `#leaseEnd`: after a change of the configuration, or
   * after a round whose first read had no `now`. `#isLeaseOptional` adds the start of a transfer.
   */
  #leaseMayHaveEnded = false
  /** How far a transfer of leadership has come in this term. */
  #transfer: "none" | "requested" | "TimeoutNow sent" = "none"

  constructor(walk: RandomWalk, lease: number | null) {
    this.#walk = walk
    this.#lease = lease
    walk.models.push(this)
  }

  /** Makes a random move. */
  move(random: Random): void {
    const walk = this.#walk
    const { role, currentTerm: term, leader, nextIndex, log } = walk.node
    const isLeader = role === "leader"
    const deliver = (input: ServerInput) => () => walk.handle(input)

    // n9 is in no configuration, so its replies must not count.
    const voter = random.pick([...peersOf(walk.node), "n9"])
    const round = (random.chance(0.8) ? this.#rounds.at(-1) : random.pick([1, ...this.#rounds])) ?? 1
    const matchIndex = lastIndex(log) - random.pick([0, 0, 0, 1])
    const confirm = (inTerm: number) => {
      const from = inTerm === term ? (leader ?? voter) : voter // a term has only one leader
      return confirmFrom(from, { term: inTerm, round: random.pick([0, 1, 70_000]) })
    }
    const confirmationWeight = isLeader ? 20 : 0
    const follower = random.pick([...Object.keys(nextIndex), "n9"])

    makeWeightedMove(random, [
      { weight: 12, move: () => this.#sendRead(random) },
      {
        weight: this.#rounds.length > 0 ? confirmationWeight : 1,
        move: deliver(confirmResponseFrom(voter, { round })),
      },
      { weight: 1, move: deliver(confirmResponseFrom(voter, { term: term - 1, round })) },
      { weight: isLeader ? 10 : 0, move: deliver(successFrom(follower, { matchIndex })) },
      { weight: 3, move: deliver(heartbeatTimeout) },
      { weight: isLeader ? 2 : 0, move: deliver(proposal) },
      {
        weight: isLeader ? 2 : 0,
        move: () => walk.handle({ type: "changeMembership", voters: randomVoters(walk, random) }),
      },
      { weight: isLeader ? 0.5 : 0, move: deliver(transferLeadershipTo(voter)) },
      { weight: 2, move: () => walk.timeOut() },
      { weight: isLeader ? 0 : 15, move: () => walk.elect() },
      { weight: 0.4, move: deliver(walk.heartbeatIn(term + 1)) },
      {
        weight: 0.4,
        move: deliver(
          requestVoteFrom("n2", { term: term + 1, lastLogIndex: 1, lastLogTerm: term, leadershipTransfer: true }),
        ),
      },
      { weight: 0.4, move: deliver(confirm(term + 1)) },
      { weight: 1, move: deliver(confirm(term - 1)) },
      { weight: walk.hasLed ? 0 : 3, move: deliver(confirm(term)) },
    ])
    this.assertRound()
  }

  /**
   * If a read needs a round and none is running, delivers a heartbeatTimeout, and fails unless a round has started by
   * then.
   */
  assertRound(): void {
    const walk = this.#walk
    if (!this.#needsRound()) return

    walk.handle({ type: "heartbeatTimeout" })
    const why = `a read has no lease, and every round so far has had its majority ${this.#citing(32, 37)}`
    walk.require(!this.#needsRound(), `a new round: ${why}`)
  }

  #needsRound(): boolean {
    return this.#round === null && this.#waiting.some(({ needs }) => needs === "the next round")
  }

  /**
   * Sends n1 a read. To provoke bugs, the read reuses the number of a finished read, and its time is often just before
   * or at the end of the lease.
   */
  #sendRead(random: Random): void {
    let read = random.pick([0, 0, 9, 10, 2 ** 40])
    while (this.#waiting.some((waiting) => waiting.read === read)) read++

    const times = [0, 0.5, 20, 20, 50].map((later) => this.#now + later)
    const now = random.chance(0.01) ? 2 ** 41 : random.pick([...times, this.#leaseEnd - 0.25, this.#leaseEnd])
    this.#now = Math.max(this.#now, now)

    // Send the read without a time if n1 may or may not have a lease and has committed nothing in its term. The read
    // would wait in either case, so the model could not tell whether it waits for a round or for a commit.
    const isUnclear = this.#isLeased(this.#now) && this.#isLeaseOptional() && !hasCommittedInItsTerm(this.#walk.node)
    const hasTime = !isUnclear && random.chance(0.85)
    this.#walk.handle(hasTime ? { type: "read", read, now: this.#now } : { type: "read", read })
  }

  #isLeased(now: number | undefined): boolean {
    return now !== undefined && now < this.#leaseEnd && this.#transfer !== "TimeoutNow sent"
  }

  /** Whether the rules allow n1 both to use its lease and to have given it up. */
  #isLeaseOptional(): boolean {
    return this.#leaseMayHaveEnded || this.#transfer === "requested"
  }

  observe(step: ObservedStep): void {
    const { before, event, after, effects } = step
    if (event.type === "Confirm") this.#assertReply(step, event)
    if (event.type === "read") {
      const isServed = effects.some((effect) => effect.type === "readable" && effect.read === event.read)
      // If the rules leave open whether n1 still has its lease, assume that it does exactly if it served the read.
      const isLeased = this.#isLeased(event.now) && (isServed || !this.#isLeaseOptional()) && !isAlone(before)
      this.#waiting.push({ ...event, needs: isLeased ? "no round" : "the next round" })
    }

    if (event.type === "ConfirmResponse" && event.term === before.currentTerm && event.round === this.#round?.number) {
      this.#round.confirmedBy.add(event.from)
    }
    if (this.#round && isMajority(after, this.#round.confirmedBy)) this.#endRound()

    if (after.role === "leader") {
      this.#followRounds(step)
    } else if (before.role !== "leader") {
      this.#walk.require(sentOfType(effects, "Confirm").length === 0, "no Confirm: only a leader sends them (rule 32)")
    }

    if (before.voters !== after.voters || before.oldVoters !== after.oldVoters) this.#leaseMayHaveEnded = true
    if (event.type === "transferLeadership" && this.#transfer === "none") this.#transfer = "requested"
    if (sentOfType(effects, "TimeoutNow").length > 0) this.#transfer = "TimeoutNow sent"

    this.#assertResults(step)
    if (after.role !== "leader") this.#forgetLeadership()
  }

  #forgetLeadership(): void {
    this.#round = null
    this.#rounds = []
    this.#leaseEnd = 0
    this.#transfer = "none"
  }

  /** Checks the Confirms that the leader sends in this step, and records the rounds that start or end. */
  #followRounds({ event, after, effects }: ObservedStep): void {
    const walk = this.#walk
    const confirms = sentOfType(effects, "Confirm")
    const next = confirms.find(({ round }) => !this.#rounds.includes(round))
    if (next) {
      walk.require(this.#round === null, `no new round while round ${this.#round?.number} lacks a majority (rule 37)`)
      walk.require(event.type !== "read" || this.#needsRound(), "no new round: the read is within the lease (rule 38)")
      this.#startRound()
      this.#round = { number: next.round, confirmedBy: new Set(["n1"]) }
      this.#rounds.push(next.round)
    }

    const round = this.#round
    if (round && (next || event.type === "heartbeatTimeout")) {
      const isAsked = (id: ServerId) => confirms.some((confirm) => confirm.to === id && confirm.round === round.number)
      const missing = peersOf(after).filter((id) => !round.confirmedBy.has(id) && !isAsked(id))
      walk.require(missing.length === 0, `Confirm for round ${round.number} to ${missing.join(", ")} (rules 32 and 34)`)
    }
    if (round && isMajority(after, round.confirmedBy)) this.#endRound()

    // A sole voter needs no messages for a round, so its effects do not show whether a read used a round or a lease.
    // Assume that a round has started and ended, and from now on treat the lease as optional.
    const isServed = ({ read }: Read) => effects.some((effect) => effect.type === "readable" && effect.read === read)
    const needingRound = this.#waiting.filter(({ needs }) => needs === "the next round")
    const hasActed = event.type === "heartbeatTimeout" || needingRound.some(isServed)
    if (!hasActed || !this.#needsRound() || !isAlone(after)) return

    this.#startRound()
    this.#endRound()
    this.#leaseMayHaveEnded = true
  }

  #startRound(): void {
    for (const waiting of this.#waiting) if (waiting.needs === "the next round") waiting.needs = "this round"
  }

  #endRound(): void {
    const confirmed = this.#waiting.filter(({ needs }) => needs === "this round")
    for (const waiting of confirmed) waiting.needs = "no round"
    this.#round = null

    // A lease counts from the time of the round's first read.
    const began = confirmed[0]?.now
    this.#leaseMayHaveEnded = began === undefined
    if (began !== undefined && this.#lease !== null) this.#leaseEnd = began + this.#lease
  }

  /** Checks that this step serves or refuses exactly the reads that are due. */
  #assertResults({ event, after, effects }: ObservedStep): void {
    const walk = this.#walk
    const reasonToWait = ({ needs }: WaitingRead): string | null => {
      if (needs !== "no round") return `it has no lease, and needs a majority for ${needs} ${this.#citing(32)}`
      return hasCommittedInItsTerm(after) ? null : "no entry from this term is committed (rule 33)"
    }

    for (const effect of effects) {
      if (effect.type !== "readable" && effect.type !== "notReadable") continue

      const read = this.#waiting.find((waiting) => waiting.read === effect.read)
      if (!read) return walk.require(false, `no result for read ${effect.read}, which is not waiting (rule 36)`)
      this.#waiting = this.#waiting.filter((waiting) => waiting !== read)

      if (effect.type === "readable") {
        walk.require(reasonToWait(read) === null, `read ${read.read} is not served: ${reasonToWait(read)}`)
        continue
      }

      walk.require(after.role !== "leader", `no notReadable for read ${read.read}: n1 is the leader (rule 31)`)
      const isNamed = effect.leader === after.leader || (effect.leader === null && event.type !== "read")
      walk.require(isNamed, `notReadable with the known leader, ${after.leader} (rules 31 and 35)`)
    }

    for (const read of this.#waiting) {
      walk.require(after.role === "leader", `notReadable for read ${read.read}: n1 is not the leader (rules 31 and 35)`)
      const why = `it is confirmed, and an entry from this term is committed ${this.#citing(32, 33)}`
      walk.require(reasonToWait(read) !== null, `read ${read.read} is served: ${why}`)
    }
  }

  /** Leases are optional, so a failure names their rule only in a run that has them. */
  #citing(...rules: readonly number[]): string {
    const all = this.#lease === null ? rules : [...rules, 38]
    return `(${formatNumbered("rule", all.map(String))})`
  }

  #assertReply({ before, after, effects }: ObservedStep, { from, term, round }: Confirm): void {
    const walk = this.#walk
    const isReset = effects.some(({ type }) => type === "resetElectionTimer")
    if (term < before.currentTerm) {
      const isSame = !isReset && after.leader === before.leader && after.role === before.role
      return walk.require(isSame, "a Confirm with a stale term changes nothing (rule 32)")
    }

    const replies = sentOfType(effects, "ConfirmResponse")
    const isRight = replies.every((reply) => reply.to === from && reply.round === round && reply.term === term)
    walk.require(replies.length > 0 && isRight, `ConfirmResponse to ${from}, in term ${term}, round ${round} (rule 32)`)

    const follows = after.role === "follower" && after.leader === from && isReset
    walk.require(follows, `n1 follows ${from} and restarts its election timer (rule 32)`)
  }
}
