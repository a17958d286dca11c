/**
 * Model-based testing of one server. A random walk gives the server, n1, a sequence of random events. A model
 * observes n1's events, states and effects, and compares every step with a chapter's rules. A *move* is one random
 * choice of the test, which delivers one or several events. A walk that fails is shrunk to as few moves as possible.
 */
import fc from "fast-check"
import { fail, forAll, lastCall, show } from "#suite"
import type { Index, Log, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import type {
  Chapter,
  Configuration,
  FullEvent,
  FullNode,
  FullStep,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../../workshop/lib/random.ts"
import { appendEntriesFrom, refusalFrom, voteFrom } from "../../../support/inputs.ts"
import { compacted, logOf, sentOfType, servers } from "../../../support/raft/build.ts"
import { formatReaction } from "../../../support/raft/changes.ts"
import { Trace } from "../../../support/raft/trace.ts"
import { lastIndex } from "../../../support/reference.ts"
import { checkInvariants } from "../../../support/simulated-cluster/safety-monitor.ts"
import { toMonitorEffects } from "../clusters/full-cluster.ts"
import { savedStateWith } from "../clusters/initial-states.ts"
import { uniqueText } from "../clusters/machines.ts"
import { configurationUpTo, type ObservedStep } from "../configurations.ts"
import { formatFullEvent, formatFullNode, isRoutine } from "../format.ts"
import {
  completeEvent,
  confirmResponseFrom,
  installSnapshotFrom,
  preVoteResponseFrom,
  type ServerInput,
} from "../inputs.ts"
import { project, stepWith } from "../project.ts"

/**
 * The names and numbers that a walk uses. `name` maps an id such as n3 to the name that the server has in this walk (n1
 * and n2 are never renamed). `term` and `base` are n1's first term and the base of its log, if it starts with a long
 * log.
 */
interface NamesAndNumbers {
  readonly name: (id: ServerId) => ServerId
  readonly term: Term
  readonly base: Index
}

const simpleValues: NamesAndNumbers = { name: (id) => id, term: 99_998, base: 70_000 }

/**
 * Names and numbers that expose careless comparisons. Some names contain others, or differ only in case. The term and
 * the index are about to gain a digit, which matters if they are compared as strings. Neither fits in 32 bits, and they
 * cannot be packed into one number.
 */
const edgeCaseValues: NamesAndNumbers = {
  name: (id) => ({ n3: "n21", n4: "n12", n5: "n212", n6: "N1", n7: "N2" })[id] ?? id,
  term: 1e15 - 2,
  base: 1e10 - 6,
}

/** Rule 32 leaves the numbers of rounds to the student, who may put the term into them. That needs a modest term. */
const edgeCaseValuesWithReads: NamesAndNumbers = { ...edgeCaseValues, term: simpleValues.term }

const externalSnapshotData = (id: ServerId, index: Index, term: Term, length: number): string =>
  uniqueText(`${id} up to ${index}/${term}`, length)

/** The server of a random walk, and its steps so far. `./interleavings.ts` also uses it, with scripted events. */
export class RandomWalk {
  node: FullNode
  readonly name: NamesAndNumbers["name"]
  /** The models that see every step. */
  readonly models: { observe(step: ObservedStep): void }[] = []
  readonly #step: FullStep
  readonly #trace = new Trace({ format: formatFullNode })
  readonly #history: ObservedStep[] = []
  /** The round numbers of all Confirms that n1 has sent. */
  readonly #rounds = new Set<number>()

  constructor(node: FullNode, step: FullStep, { name } = simpleValues) {
    this.name = name
    this.node = node
    this.#step = step
    this.#trace.begin(node)
  }

  handle(input: ServerInput): void {
    const event = completeEvent(input, { node: this.node, rounds: this.#rounds, machines: { externalSnapshotData } })
    if ("addressedTo" in input && this.#isUnasked(event)) return

    const before = this.node
    const traced = this.#trace.step(before, () => formatFullEvent(event))
    const { state: after, effects, because } = this.#step(before, event)
    const step = { before, event, after, effects }
    traced.reaction = step
    traced.isRoutine = () => isRoutine(step, because)

    this.node = after
    this.#history.push(step)
    for (const { round } of sentOfType(effects, "Confirm")) this.#rounds.add(round)

    checkInvariants({ before, after, effects: effects.flatMap(toMonitorEffects) })
    for (const model of this.models) model.observe(step)
  }

  /**
   * Whether an event is a reply in n1's term to a request that n1 has never sent. A move picks its input without regard
   * to what n1 has sent, so `handle` leaves such replies out.
   */
  #isUnasked(event: FullEvent): boolean {
    const { role, currentTerm, votedFor, log } = this.node
    if (!("term" in event) || event.term !== currentTerm) return false

    // A refusal may answer a request from an earlier term, and so may the last two kinds of reply.
    switch (event.type) {
      case "RequestVoteResponse":
        return event.voteGranted && votedFor !== "n1"
      case "AppendEntriesResponse":
        // A move's refusal answers the heartbeat that n1 would send now, and n1 sends none below the base of its log.
        return event.success ? !this.hasLed : role === "leader" && (event.refusedIndex ?? 0) < log.base.index
      case "ConfirmResponse":
        return !this.#rounds.has(event.round)
      case "InstallSnapshotResponse":
        return !this.#history.some(({ effects }) => sentOfType(effects, "InstallSnapshot").length > 0)
      default:
        return false
    }
  }

  /** Fires both election timeouts, in their order. */
  timeOut(): void {
    this.handle({ type: "minimumElectionTimeout" })
    this.handle({ type: "electionTimeout" })
  }

  /** Lets n1 time out, and has the others vote for it until it leads. */
  elect(): void {
    this.timeOut()
    const { currentTerm } = this.node
    const peers = peersOf(this.node)

    // A timeout that leaves the term as it was has started a pre-vote, not an election.
    const isInPreVote = this.#history.at(-1)?.before.currentTerm === currentTerm
    if (isInPreVote) {
      for (const id of peers) {
        if (this.node.currentTerm === currentTerm) this.handle(preVoteResponseFrom(id, { voteGranted: true }))
      }
    }
    for (const id of peers) if (this.node.role === "candidate") this.handle(voteFrom(id, { voteGranted: true }))
  }

  /**
   * Returns the last entry of n1's log that the leader of `term` can have too, which is the last one that is not from a
   * later term. If n1 has compacted that entry, the result is the start of all logs.
   */
  lastEntryUpTo(term: Term): Log["base"] {
    const { base, entries } = this.node.log
    const at = entries.findLastIndex((entry) => entry.term <= term)
    const entry = entries[at]
    if (entry) return { index: base.index + at + 1, term: entry.term }
    return base.term <= term ? base : { index: 0, term: 0 }
  }

  /** Returns a heartbeat from n2 in the given term. It matches as much of n1's log as it can. */
  heartbeatIn(term: Term): ServerInput {
    const previous = this.lastEntryUpTo(term)
    return appendEntriesFrom("n2", { term, prevLogIndex: previous.index, prevLogTerm: previous.term })
  }

  /**
   * Whether n1 has been the leader of its current term. If so, the test must not invent another leader for that term.
   */
  get hasLed(): boolean {
    return this.#history.some(({ after }) => after.role === "leader" && after.currentTerm === this.node.currentTerm)
  }

  /**
   * Fails unless the last step did what `expected` says.
   * @param got  what it did instead. Default: its changes and effects
   */
  require(isTrue: boolean, expected: string, got?: string): void {
    if (isTrue) return

    const last = this.#history.at(-1)
    const instead = got ?? (last ? `it ${formatReaction(last.before, last)}` : "no step")
    fail("wrong-result", `expected ${expected}, got: ${instead}`, { expected, got: instead })
  }

  /** Adds a line to the trace that says what the test is about to do. */
  note(formatLine: () => string): void {
    this.#trace.note(formatLine)
  }

  /** Rethrows a failure with the walk's trace, as a failure of its last step. */
  rethrow(thrown: unknown): never {
    // Even the walks of `interleavings.ts` are generated, although not at random.
    return this.#trace.rethrowAbout(this.node.id, thrown, { callTrace: lastCall(), isGenerated: true })
  }
}

/** The other servers in `voters` or `oldVoters`. */
export const peersOf = ({ id, voters, oldVoters }: FullNode): readonly ServerId[] =>
  [...new Set([...voters, ...oldVoters])].filter((server) => server !== id)

export function isMajority({ voters, oldVoters }: Configuration, ids: ReadonlySet<ServerId>): boolean {
  const isEnough = (list: readonly ServerId[]) => list.filter((id) => ids.has(id)).length * 2 > list.length
  return isEnough(voters) && (oldVoters.length === 0 || isEnough(oldVoters))
}

/** Whether a server may start an election: it is a voter, or its removal is not yet committed (rules 29 and 30). */
export function mayStartElection(node: FullNode): boolean {
  const { index } = configurationUpTo(node)
  const possible = index > node.commitIndex ? [node, configurationUpTo(node, index - 1).configuration] : [node]
  return possible.some(({ voters, oldVoters }) => [...voters, ...oldVoters].includes(node.id))
}

/**
 * The configurations in which a walk can start. In the joint ones, n1 stays, joins, leaves, or is the only server in
 * one of the two lists.
 */
const configurations: readonly Configuration[] = [
  ...[1, 2, 3, 3, 4, 5, 7].map((count) => ({ voters: servers(count), oldVoters: [] })),
  { voters: ["n1", "n4", "n5"], oldVoters: servers(3) },
  { voters: servers(4), oldVoters: servers(3) },
  { voters: ["n2", "n3", "n4"], oldVoters: servers(3) },
  { voters: servers(3), oldVoters: ["n2", "n3", "n4"] },
  { voters: ["n1"], oldVoters: servers(3) },
  { voters: servers(3), oldVoters: ["n1"] },
  { voters: ["n2"], oldVoters: ["n1"] },
]

/**
 * Configurations without n1, for walks with the membership chapter. n1 may lead until such a configuration is
 * committed.
 */
const withoutN1 = [2, 3, 3, 4, 5].map((count) => ({ voters: servers(count).slice(1), oldVoters: [] }))

/**
 * Returns a random first state for n1. Its last entry is its configuration, and is not known to be committed. Half of
 * the logs are long and compacted.
 */
function randomStart(random: Random, chapters: readonly Chapter[], values: NamesAndNumbers): FullNode {
  const choices = chapters.includes("membership") ? [...configurations, ...withoutN1] : configurations
  const configuration = random.pick(choices)
  const voters = configuration.voters.map(values.name)
  const oldVoters = configuration.oldVoters.map(values.name)

  const isShort = random.chance(0.5)
  const currentTerm = isShort ? 8 : values.term
  const { base, entries } = isShort ? logOf(2) : compacted({ index: values.base, term: 99_000 })
  const command = { type: "configuration", voters: [...voters], oldVoters: [...oldVoters] }
  const log = { base, entries: [...entries, { term: currentTerm, command }] }

  const earlier = oldVoters.length > 0 ? oldVoters : [...new Set(["n1", ...voters])]
  return project.startNode("n1", savedStateWith({ currentTerm, log, voters: earlier }))
}

export function randomVoters({ name }: RandomWalk, random: Random): readonly ServerId[] {
  const chosen = servers(5).filter(() => random.chance(0.5))
  return chosen.length > 0 ? chosen.map(name) : ["n1"]
}

/**
 * For each chapter that can interfere with a walk, a move that starts some work of that chapter and leaves it
 * unfinished: a snapshot that is being sent or received, or a read that waits.
 */
const interferingMoves = {
  snapshots: (walk: RandomWalk, random: Random): void => {
    const { role, currentTerm, leader, log, lastApplied, nextIndex } = walk.node
    const term = currentTerm + (walk.hasLed ? 1 : 0)
    const from = walk.hasLed ? "n2" : (leader ?? "n2")
    const chunk = installSnapshotFrom(from, {
      term,
      lastIncludedIndex: lastIndex(log) + 5,
      lastIncludedTerm: term,
      end: 100,
    })
    if (role !== "leader") return walk.handle(chunk)

    walk.handle({ type: "compact", index: lastApplied, data: "a snapshot" })
    const peer = random.pick([...Object.keys(nextIndex), "n2"])
    for (let i = 0; i < 3; i++) walk.handle(refusalFrom(peer))
  },
  reads: (walk: RandomWalk, random: Random): void => {
    walk.handle({ type: "read", read: random.below(2 ** 30) })
    const from = random.pick([...peersOf(walk.node), "n2"])
    if (walk.node.role === "leader" && random.chance(0.5)) walk.handle(confirmResponseFrom(from))
  },
}

/** A chapter whose events are mixed into a walk that tests another chapter. */
export type InterferingChapter = keyof typeof interferingMoves

interface WalkOptions {
  readonly chapters: readonly Chapter[]
  /**
   * Chapters that are switched on but not checked. Their events arrive between the moves, and must not disturb the
   * chapters under test.
   */
  readonly interfering?: readonly InterferingChapter[]
  readonly lease?: number | null
  /** The number of walks. */
  readonly count: number
  /**
   * Adds the models to a new walk.
   * @returns a function that makes one random move
   */
  readonly setUp: (walk: RandomWalk) => (random: Random) => void
}

/** Runs `count` random walks, of up to 100 moves each. */
export function runRandomWalks({
  chapters: modelled,
  interfering = [],
  lease = null,
  count,
  setUp,
}: WalkOptions): void {
  const chapters = [...modelled, ...interfering]
  const step = stepWith(chapters, lease)

  // Each move has its own seed, so that shrinking can leave one out without changing the others' random numbers.
  const seed = fc.noShrink(fc.noBias(fc.nat()))
  const moves = fc.noBias(fc.array(seed, { maxLength: 100, size: "max" }))
  // fast-check shrinks towards the first value, so a failure is reported with the simple names if it happens with them
  // too.
  const edgeCases = chapters.includes("reads") ? edgeCaseValuesWithReads : edgeCaseValues
  const valueChoices = fc.noBias(fc.constantFrom(simpleValues, edgeCases, edgeCases, edgeCases))
  const leaseText = lease === null ? "" : ` and a lease of ${lease} ms`

  forAll(
    fc.tuple(seed, moves, valueChoices),
    ([startSeed, moveSeeds, values]) => {
      const start = randomStart(new Random(startSeed), chapters, values)
      const walk = new RandomWalk(start, step, values)
      const move = setUp(walk)

      try {
        for (const moveSeed of moveSeeds) {
          const random = new Random(moveSeed)
          for (const chapter of interfering) if (random.chance(0.15)) interferingMoves[chapter](walk, random)
          move(random)
          // If n1 still leads after its removal is committed, give it the heartbeat that rule 24 lets it wait for
          // before it steps down.
          if (walk.node.role === "leader" && !mayStartElection(walk.node)) walk.handle({ type: "heartbeatTimeout" })
        }
      } catch (failure) {
        walk.rethrow(failure)
      }
    },
    { scenario: () => `one server with the chapters ${show(chapters)}${leaseText}`, runs: count },
  )
}

interface WeightedMove {
  readonly weight: number
  readonly move: () => void
}

/** Makes one of the moves, each with a probability in proportion to its weight. */
export function makeWeightedMove(random: Random, moves: readonly WeightedMove[]): void {
  const total = moves.reduce((sum, { weight }) => sum + weight, 0)
  let remaining = random.next() * total
  for (const { weight, move } of moves) {
    remaining -= weight
    if (remaining < 0) return move()
  }
}
