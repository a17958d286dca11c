/** The random moves and the models for random walks (see `walk.ts`) that replicate logs and snapshots. */
import type { Entry, Json, Log, Term } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, Configuration, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import type { Random } from "../../../../workshop/lib/random.ts"
import { refusalReply, sent, successReply } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import { checkChunk, maxChunk } from "../clusters/machines.ts"
import { configurationUpTo, type ObservedStep } from "../configurations.ts"
import { FlowModel } from "../flow/model.ts"
import { timeoutNowFrom, transferLeadershipTo } from "../inputs.ts"
import { stepRules } from "./step-rules.ts"
import { makeWeightedMove, randomVoters, runRandomWalks, type InterferingChapter, type RandomWalk } from "./walk.ts"

/**
 * Runs `count` random walks for snapshots, membership and flow control. In a walk, n1 is sometimes the leader and
 * sometimes a follower. The walks reach states that are rare in a random run of a whole cluster.
 */
export function runRandomReplicationWalks(
  chapters: readonly Chapter[],
  count: number,
  interfering: readonly InterferingChapter[] = [],
): void {
  runRandomWalks({
    chapters,
    interfering,
    count,
    setUp: (walk) => {
      const environment = new Environment(walk, chapters)
      walk.models.push(environment)
      addReplicationModels(walk, chapters)
      return (random) => environment.move(random)
    },
  })
}

/** Adds the models of chapters 2, 3, 4 and 7, if they are included. */
export function addReplicationModels(walk: RandomWalk, chapters: readonly Chapter[]): undefined {
  walk.models.push(...stepRules(chapters).map((observe) => ({ observe })))
  if (chapters.includes("flow")) walk.models.push(new FlowModel(walk))
}

/** The data for n1's own snapshots. It has 2.75 times `maxChunk` characters, which makes three chunks. */
const longData = "0123456789 ".repeat(0.25 * maxChunk)
const longCommands = [300, 4_000, 20_000, 40_000, 70_000, 70_000, 250_000, 250_000].map((length) => "x".repeat(length))

/** The snapshots that n1 receives have three chunks of this many characters. */
const chunkLength = 20

/** How likely each move is while n1 leads. */
const leaderWeights = (chapters: readonly Chapter[]) => ({
  elect: 0,
  timeOut: 0.5,
  minimumTimeout: 0,
  entries: 0.7,
  chunk: 0.5,
  compact: 5,
  reply: 25,
  heartbeat: 5.5,
  propose: chapters.includes("flow") ? 12 : 4,
  change: 4.5,
  transfer: 1,
  timeoutNow: 0,
})

/** How likely each move is while n1 is a follower or a candidate. */
const followerWeights = (chapters: readonly Chapter[]) => ({
  elect: chapters.includes("flow") ? 44 : 4,
  timeOut: 1.5,
  minimumTimeout: 1,
  entries: chapters.includes("membership") ? 12.7 : 4.7,
  chunk: chapters.includes("membership") ? 6.5 : 16.5,
  compact: 2,
  reply: 1,
  heartbeat: 0.5,
  propose: 0,
  change: 0.5,
  transfer: 0,
  timeoutNow: 1,
})

/**
 * Plays everything around n1: the other servers, an operator and some clients. `move` gives n1 a random event from
 * them.
 */
class Environment {
  readonly #walk: RandomWalk
  readonly #chapters: readonly Chapter[]
  /**
   * The last 16 AppendEntries and InstallSnapshot messages from n1, newest first. Each may get any number of replies.
   */
  #sent: readonly FullMessage[] = []
  /** The number of characters that n1 reported as received in its last reply to a snapshot chunk. */
  #received = 0

  constructor(walk: RandomWalk, chapters: readonly Chapter[]) {
    this.#walk = walk
    this.#chapters = chapters
  }

  observe({ after, effects }: ObservedStep): void {
    for (const message of sent(effects)) {
      if (message.type === "InstallSnapshot") checkChunk(after.snapshot, message)
      if (message.type === "InstallSnapshotResponse") this.#received = message.received
      if (message.type === "AppendEntries" || message.type === "InstallSnapshot") {
        this.#sent = [message, ...this.#sent.slice(0, 15)]
      }
    }
  }

  move(random: Random): void {
    const walk = this.#walk
    const { role } = walk.node
    const weights = role === "leader" ? leaderWeights(this.#chapters) : followerWeights(this.#chapters)
    const ifIncluded = (chapter: Chapter, weight: number) => (this.#chapters.includes(chapter) ? weight : 0)

    makeWeightedMove(random, [
      { weight: weights.elect, move: () => walk.elect() },
      { weight: weights.timeOut, move: () => walk.timeOut() },
      { weight: weights.minimumTimeout, move: () => walk.handle({ type: "minimumElectionTimeout" }) },
      { weight: weights.entries, move: () => this.#sendEntries(random) },
      { weight: ifIncluded("snapshots", weights.chunk), move: () => this.#sendChunk(random) },
      { weight: ifIncluded("snapshots", weights.compact), move: () => this.#compact(random) },
      { weight: weights.reply, move: () => this.#reply(random) },
      { weight: weights.heartbeat, move: () => walk.handle({ type: "heartbeatTimeout" }) },
      { weight: weights.propose, move: () => this.#propose(random) },
      {
        weight: ifIncluded("membership", weights.change),
        move: () => walk.handle({ type: "changeMembership", voters: randomVoters(walk, random) }),
      },
      { weight: ifIncluded("transfer", weights.transfer), move: () => walk.handle(transferLeadershipTo("n2")) },
      {
        weight: ifIncluded("transfer", weights.timeoutNow),
        move: () => walk.handle(timeoutNowFrom("n2", { term: this.#leadersTerm(random) })),
      },
    ])
  }

  /**
   * Picks the term for a message from another leader: usually n1's current term, and sometimes the previous or the
   * next. A term has only one leader, so if n1 has led its current term, the next term is used instead of it.
   */
  #leadersTerm(random: Random): Term {
    const termOffset = random.pick([-1, 0, 0, 0, 0, 0, 0, 0, 1])
    return this.#walk.node.currentTerm + (termOffset === 0 && this.#walk.hasLed ? 1 : termOffset)
  }

  #propose(random: Random): void {
    const choices = this.#chapters.includes("flow") ? ["small", ...longCommands] : ["small"]
    const commands = Array.from({ length: random.pick([1, 1, 1, 2, 6]) }, () => random.pick(choices))
    this.#walk.handle({ type: "proposeAll", commands })
  }

  #compact(random: Random): void {
    const index = Math.max(0, this.#walk.node.lastApplied + random.pick([-2, -1, 0, 0, 0, 1]))
    this.#walk.handle({ type: "compact", index, data: longData.slice(0, random.pick([10, maxChunk, 3 * maxChunk])) })
  }

  /** Replies to a recent message. n3 refuses most entries, so it falls behind. */
  #reply(random: Random): void {
    const message = this.#sent[random.below(random.pick([2, 4, 16]))]
    if (!message) return

    const { to: from, term } = message
    if (message.type === "AppendEntries") {
      const isRefused = random.chance(from === this.#walk.name("n3") ? 0.6 : 0.1)
      const end = message.prevLogIndex + message.entries.length
      const refusal = { ...refusalReply({ from, to: "n1", term }), refusedIndex: message.prevLogIndex }
      this.#walk.handle(isRefused ? refusal : successReply({ from, to: "n1", term, matchIndex: end }))
    }

    if (message.type !== "InstallSnapshot") return
    const { lastIncludedIndex, offset, data, done } = message
    const installed = random.chance(done ? 0.6 : 0.1)
    const end = offset + data.length
    const received = random.pick(done ? [0, offset] : [0, offset, end, end])
    this.#walk.handle({ type: "InstallSnapshotResponse", from, to: "n1", term, lastIncludedIndex, received, installed })
  }

  /**
   * Sends n1 an AppendEntries from another leader. It extends n1's log, or replaces uncommitted entries of earlier
   * terms.
   */
  #sendEntries(random: Random): void {
    const { node } = this.#walk
    const term = this.#leadersTerm(random)
    const isStale = term < node.currentTerm
    const shared = this.#walk.lastEntryUpTo(term)
    const isReplaced = shared.term < term && !isStale
    const prevLogIndex = isReplaced ? Math.max(node.commitIndex, shared.index - random.below(5)) : shared.index

    const entries: Entry[] = []
    let last = configurationUpTo(node, prevLogIndex).configuration
    for (let count = random.below(4); count > 0; count--) {
      const isChange = this.#chapters.includes("membership") && random.chance(0.5)
      if (isChange) last = configurationAfter(this.#walk, last, random)
      entries.push({ term, command: isChange ? commandFor(last) : null })
    }

    // Later leaders may have replaced a stale leader's entries, so it must not call them committed.
    const mayBeCommitted = isStale ? Math.min(prevLogIndex, node.commitIndex) : prevLogIndex + entries.length
    const leaderCommit = Math.max(0, mayBeCommitted - random.below(6))
    const fields = { prevLogIndex, prevLogTerm: termAt(node.log, prevLogIndex) ?? 0, entries, leaderCommit }
    this.#walk.handle({ type: "AppendEntries", from: "n2", to: "n1", term, ...fields })
  }

  /** Sends n1 one of the three chunks of another leader's snapshot. Usually the chunk is the one that n1 needs next. */
  #sendChunk(random: Random): void {
    const { node } = this.#walk
    const term = this.#leadersTerm(random)
    const { index: lastIncludedIndex, term: lastIncludedTerm } = this.#endOfSnapshot(term, random)
    if (lastIncludedIndex === 0) return // this leader has nothing to make a snapshot of

    const termInLog = termAt(node.log, lastIncludedIndex)
    const configurationInLog = configurationUpTo(node, lastIncludedIndex).configuration
    const hasOtherVoters = lastIncludedTerm !== termInLog && this.#chapters.includes("membership")
    const configuration = hasOtherVoters
      ? configurationAfter(this.#walk, configurationInLog, random)
      : configurationInLog

    const isInSequence = random.chance(0.7)
    const offset = isInSequence ? this.#received % (3 * chunkLength) : chunkLength * random.below(3)
    const data = `${offset} of ${lastIncludedIndex}, ${term}`.padEnd(chunkLength)
    const fields = {
      lastIncludedIndex,
      lastIncludedTerm,
      configuration,
      offset,
      data,
      done: offset === 2 * chunkLength,
    }
    this.#walk.handle({ type: "InstallSnapshot", from: "n2", to: "n1", term, ...fields })
  }

  /** Picks the last entry of a snapshot that the leader of `term` can have made. */
  #endOfSnapshot(term: Term, random: Random): Log["base"] {
    const { log, commitIndex } = this.#walk.node
    const shared = this.#walk.lastEntryUpTo(term)

    // Snapshots end at multiples of 3, so that successive chunks often belong to the same one.
    const picked = 3 * (Math.floor(commitIndex / 3) + random.pick([0, 1, 1, 1, 1, 1, 2, 3]))
    // If n1 has entries from a later term, they must not contradict the snapshot, which therefore ends before them.
    const hasLaterEntries = shared.index < lastIndex(log)
    const index = hasLaterEntries ? Math.min(picked, shared.index) : picked
    if (index < log.base.index) return { index, term: Math.min(term, log.base.term) }

    // Decide whether the snapshot's last entry is the one that n1 has at that index. It must be if n1's entry is
    // committed, or if the snapshot's sender wrote the end of n1's log. Otherwise, it is for an even index, and for an
    // odd index the snapshot conflicts with n1's log.
    const agreesWithLog = index <= commitIndex || hasLaterEntries || shared.term === term || index % 2 === 0
    return { index, term: agreesWithLog ? (termAt(log, index) ?? term) : term }
  }
}

/**
 * Returns a configuration that may follow the given one: the end of a joint configuration, or a new, random joint one.
 */
function configurationAfter(walk: RandomWalk, { voters, oldVoters }: Configuration, random: Random): Configuration {
  return oldVoters.length > 0 ? { voters, oldVoters: [] } : { voters: randomVoters(walk, random), oldVoters: voters }
}

const commandFor = ({ voters, oldVoters }: Configuration): Json => ({
  type: "configuration",
  voters: [...voters],
  oldVoters: [...oldVoters],
})
