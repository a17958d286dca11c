import fc from "fast-check"
import { forAll, holds, rethrow, show } from "#suite"
import type { Index, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import type {
  Chapter,
  Configuration,
  FullEffect,
  FullEvent,
  FullNode,
  FullStep,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { compacted, endOf, logOf, sentOf, servers, termIn } from "../../raft/build.ts"
import { obeyLaws } from "../../raft/history.ts"
import { configurationUpTo } from "../rows/configurations.ts"
import { formatFullEvent, formatFullNode } from "../rows/format.ts"
import { toHistoryEffects } from "../clusters/full-cluster.ts"
import { textOf } from "../clusters/machines.ts"
import { eventsOf } from "../rows/notation.ts"
import { project, stepWith } from "../project.ts"
import { savedAs } from "../rows/starts.ts"

/**
 * A walk gives one server, n1, random events. A model follows it from the outside and compares every step with a
 * chapter's rules. A walk that fails is made as short as possible.
 */

export interface Taken {
  readonly before: FullNode
  readonly event: FullEvent
  readonly after: FullNode
  readonly effects: readonly FullEffect[]
}

/** The names in a walk, and the term and base of a long log. n1 and n2 always keep their names. */
interface Setting {
  readonly name: (id: ServerId) => ServerId
  readonly term: Term
  readonly base: Index
}

const plain: Setting = { name: (id) => id, term: 99_998, base: 70_000 }

/**
 * The names contain each other. The numbers are about to gain a digit, and fit neither in 32 bits nor together in one
 * number.
 */
const unusual: Setting = {
  name: (id) => ({ n3: "n21", n4: "n12", n5: "n212", n6: "N1", n7: "N2" })[id] ?? id,
  term: 1e15 - 2,
  base: 1e10 - 6,
}

const writtenElsewhere = (id: ServerId, index: Index, term: Term, length: number): string =>
  textOf(`${id} up to ${index}/${term}`, length)

export class Walk {
  node: FullNode
  readonly name: Setting["name"]
  /** The models that see every step. */
  readonly models: { observe(taken: Taken): void }[] = []
  readonly #step: FullStep
  readonly #taken: Taken[] = []
  readonly #context = { node: () => this.node, rounds: new Set<number>(), machines: { writtenElsewhere } }

  constructor(node: FullNode, step: FullStep, { name } = plain) {
    this.name = name
    this.node = node
    this.#step = step
  }

  /** Delivers an event, or the events that a text describes (see `rows.ts`). */
  handle(event: FullEvent | string): void {
    if (typeof event === "string") {
      for (const each of eventsOf(event, this.#context, "n1")) this.handle(each)
      return
    }
    const before = this.node
    const { state: after, effects } = this.#step(before, event)
    const taken = { before, event, after, effects }
    this.node = after
    this.#taken.push(taken)
    for (const { round } of sentOf(effects, "Confirm")) this.#context.rounds.add(round)
    obeyLaws({ before, after, effects: effects.flatMap(toHistoryEffects) })
    for (const model of this.models) model.observe(taken)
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
    if (this.#taken.at(-1)?.before.currentTerm === currentTerm) {
      for (const id of peers) if (this.node.currentTerm === currentTerm) this.handle(`PreVoteResponse, from ${id}`)
    }
    for (const id of peers) if (this.node.role === "candidate") this.handle(`voteGranted, from ${id}`)
  }

  /** Returns a heartbeat from n2 that matches n1's log. */
  heartbeatIn(term: number): string {
    const { log } = this.node
    return `AppendEntries, term ${term}, prevLog ${endOf(log)}/${termIn(log, endOf(log))}`
  }

  /** Whether n1 has led its current term. If so, no other server can. */
  get hasLed(): boolean {
    return this.#taken.some(({ after }) => after.role === "leader" && after.currentTerm === this.node.currentTerm)
  }

  /** Fails unless the last step did what `expected` says. */
  require(isTrue: boolean, expected: string): void {
    if (isTrue) return
    const effects = this.#taken.at(-1)?.effects ?? []
    holds(false, `now ${formatFullNode(this.node)}`, expected, formatEffects(effects) || "no effects")
  }

  story(): string {
    const lines = this.#taken.map(({ event, before, after, effects }) => {
      const role = before.role === after.role ? "" : `; now a ${after.role}`
      const lists = formatLists(before) === formatLists(after) ? "" : `; now ${formatLists(after)}`
      return `n1 receives ${formatFullEvent(event)}${effects.length > 0 ? ": " : ""}${formatEffects(effects)}${role}${lists}`
    })
    return [formatFullNode(this.#taken[0]?.before ?? this.node), ...lines].join("\n")
  }
}

const formatLists = ({ voters, oldVoters }: Configuration): string =>
  `voters ${voters.join(" ")}${oldVoters.length > 0 ? `, oldVoters ${oldVoters.join(" ")}` : ""}`

function formatEffects(effects: readonly FullEffect[]): string {
  const format = (effect: FullEffect): string => {
    if (effect.type === "apply") return `apply ${effect.index}`
    if (effect.type !== "send") return Object.values(effect).map(String).join(" ")
    const { message } = effect
    const detail =
      "round" in message ? ` (round ${message.round})` : "voteGranted" in message ? ` (${message.voteGranted})` : ""
    return `${message.type}${detail} to ${message.to}`
  }
  return effects.map(format).join(", ")
}

/** The other servers in both lists. */
export const peersOf = ({ id, voters, oldVoters }: FullNode): readonly ServerId[] =>
  [...new Set([...voters, ...oldVoters])].filter((server) => server !== id)

export function isMajority({ voters, oldVoters }: Configuration, some: ReadonlySet<ServerId>): boolean {
  const isEnough = (list: readonly ServerId[]) => list.filter((id) => some.has(id)).length * 2 > list.length
  return isEnough(voters) && (oldVoters.length === 0 || isEnough(oldVoters))
}

/** Rules 27 and 28: a server without a vote starts elections only until its removal is committed. */
export function mayStand(node: FullNode): boolean {
  const { index } = configurationUpTo(node)
  const open = index > node.commitIndex ? [node, configurationUpTo(node, index - 1).configuration] : [node]
  return open.some(({ voters, oldVoters }) => [...voters, ...oldVoters].includes(node.id))
}

type Lists = readonly [voters: readonly ServerId[], oldVoters: readonly ServerId[]]

/** n1 stays, joins, leaves, or is a list on its own. */
const configurations: readonly Lists[] = [
  ...[1, 2, 3, 3, 4, 5, 7].map((count) => [servers(count), []] as const),
  [["n1", "n4", "n5"], servers(3)],
  [servers(4), servers(3)],
  [["n2", "n3", "n4"], servers(3)],
  [servers(3), ["n2", "n3", "n4"]],
  [["n1"], servers(3)],
  [servers(3), ["n1"]],
  [["n2"], ["n1"]],
]

/** With chapter 4, n1 may lead although it is in neither list, until that configuration is committed. */
const withoutN1: readonly Lists[] = [2, 3, 3, 4, 5].map((count) => [servers(count).slice(1), []])

/**
 * The last entry of n1's log is its configuration, and is not known to be committed. Half of the logs are long and
 * compacted.
 */
function someStart(random: Random, chapters: readonly Chapter[], { name, ...long }: Setting): FullNode {
  const lists = random.pick([...configurations, ...(chapters.includes("membership") ? withoutN1 : [])])
  const voters = lists[0].map(name)
  const oldVoters = lists[1].map(name)
  const [currentTerm, { base, entries }] = random.chance(0.5)
    ? [8, logOf(2)]
    : [long.term, compacted(long.base, 99_000)]
  const command = { type: "configuration", voters: [...voters], oldVoters: [...oldVoters] }
  const log = { base, entries: [...entries, { term: currentTerm, command }] }
  const earlier = oldVoters.length > 0 ? oldVoters : [...new Set(["n1", ...voters])]
  return project.startNode("n1", savedAs({ currentTerm, log, voters: earlier }))
}

export function someVoters({ name }: Walk, random: Random): readonly ServerId[] {
  const some = servers(5).filter(() => random.chance(0.5))
  return some.length > 0 ? some.map(name) : ["n1"]
}

/**
 * Moves that leave another chapter's work unfinished: a snapshot that is being sent or received, or a read that waits.
 */
const bystanders = {
  snapshots: (walk: Walk, random: Random): void => {
    const { role, currentTerm, log, lastApplied, nextIndex } = walk.node
    const term = currentTerm + (walk.hasLed ? 1 : 0)
    if (role !== "leader") return walk.handle(`InstallSnapshot ${endOf(log) + 5}/${term} 0-100, term ${term}`)
    walk.handle({ type: "compact", index: lastApplied, data: "a snapshot" })
    const peer = random.pick([...Object.keys(nextIndex), "n2"])
    for (let i = 0; i < 3; i++) walk.handle(`success false, from ${peer}`)
  },
  reads: (walk: Walk, random: Random): void => {
    walk.handle({ type: "read", read: random.below(2 ** 30) })
    const from = random.pick([...peersOf(walk.node), "n2"])
    if (walk.node.role === "leader" && random.chance(0.5)) walk.handle(`ConfirmResponse, from ${from}`)
  },
}

export type Bystander = keyof typeof bystanders

interface Walks {
  readonly chapters: readonly Chapter[]
  /** More chapters, which no model follows. Their events arrive between the moves, and must make no difference. */
  readonly meanwhile?: readonly Bystander[]
  readonly lease?: number | null
  readonly count: number
  /**
   * Adds the models to a new walk.
   * @returns a function that makes one random move
   */
  readonly begin: (walk: Walk) => (random: Random) => void
}

export function walks({ chapters: own, meanwhile = [], lease = null, count, begin }: Walks): void {
  const chapters = [...own, ...meanwhile]
  const step = stepWith(chapters, lease)
  // Each move has its own seed, so that a move can be left out.
  const seed = fc.noShrink(fc.noBias(fc.nat()))
  const moves = fc.noBias(fc.array(seed, { maxLength: 100, size: "max" }))
  forAll(
    // A failure is told in the plain setting if it happens there too.
    fc.tuple(seed, moves, fc.noBias(fc.constantFrom(plain, unusual, unusual, unusual))),
    ([first, seeds, setting]) => {
      const walk = new Walk(someStart(new Random(first), chapters, setting), step, setting)
      const move = begin(walk)
      try {
        for (const each of seeds) {
          const random = new Random(each)
          for (const chapter of meanwhile) if (random.chance(0.15)) bystanders[chapter](walk, random)
          move(random)
          // A leader that has been removed may wait for a heartbeat before it steps down (rule 24).
          if (walk.node.role === "leader" && !mayStand(walk.node)) walk.handle({ type: "heartbeatTimeout" })
        }
      } catch (failure) {
        rethrow(failure, walk.story())
      }
    },
    () => `one server with the chapters ${show(chapters)}${lease === null ? "" : ` and a lease of ${lease} ms`}`,
    count,
  )
}

/** Makes one of the moves. The number before each says how likely it is. */
export function oneOf(random: Random, moves: readonly (readonly [weight: number, move: () => void])[]): void {
  let left = random.next() * moves.reduce((sum, [weight]) => sum + weight, 0)
  moves.find(([weight]) => (left -= weight) < 0)?.[1]()
}
