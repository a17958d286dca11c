/**
 * What a broken property looks like on the board. The game and the lab find it in their own ways, and mark it alike.
 */
import type { Entry, Index, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import { freshReads } from "../../raft/scenes/reads.ts"
import { entryAt, firstViolation, lastIndexOf, violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { isSame } from "../../raft/scenes/scene.ts"
import { labelOf, shownEntry, type Mark } from "./row.ts"

interface Placed {
  readonly index: Index
  readonly entry: Entry
}

function holds({ log }: RaftNode, { index, entry }: Placed): boolean {
  const found = entryAt(log, index)
  return found?.term === entry.term && isSame(found.command, entry.command)
}

/** A term's winner, with the votes that it counted if they are known. */
type Winner = Pick<RaftNode, "id"> & Partial<Pick<RaftNode, "votesGranted">>

export const markRivals = (one: Winner, other: Winner, term: Term): readonly Mark[] => [
  { on: one.id, words: `won term ${term}` },
  { on: other.id, words: `also won term ${term}` },
  ...(one.votesGranted ?? [])
    .filter((id) => id !== one.id && id !== other.id && other.votesGranted?.includes(id) === true)
    .map((on) => ({ on, words: "both counted its vote", isWitness: true })),
]

/**
 * Marks a server that lacks an entry, and the copies that the others have.
 * @param does  the words before the entry's name, such as "leads without"
 * @param was  what was promised of the entry, such as "saved"
 */
export function markMissing(
  nodes: readonly RaftNode[],
  on: string,
  lost: Placed,
  does: string,
  was = "committed",
): readonly Mark[] {
  const { index, entry } = lost
  const holders = nodes.filter((node) => node.id !== on && holds(node, lost))
  const witness = holders.find(({ commitIndex }) => commitIndex >= index)
  return [
    { on, words: `${does} ${labelOf(entry)}`, index, missing: shownEntry(entry) },
    ...holders.map((node) => ({
      on: node.id,
      index,
      isWitness: true,
      ...(node === witness && { words: `${labelOf(entry)} was ${was}` }),
    })),
  ]
}

/**
 * The damage that can be seen after step `at` of a scene. The checkers decide whether there is any; this only finds its
 * place.
 */
export function damageAt(states: readonly ClusterState[], at: number): readonly Mark[] {
  const first = firstViolation(states)
  const past = states.slice(0, at + 1)
  const state = states[at]
  if (first === -1 || at < first || !state) return []
  const { action, frame } = state
  const violation = at === first ? violationOf(state) : frame?.broken
  if (!violation || !action) return states[first]?.frame?.broken ? (twoLeaders(past) ?? lostEntry(past) ?? []) : []
  const on = "message" in action ? action.message.to : action.server
  return (
    finders[violation.property]?.(past) ?? [{ on, words: frame?.after ? "breaks a rule here" : violation.property }]
  )
}

/** Each takes the states up to the one that is shown. */
type Finder = (states: readonly ClusterState[]) => readonly Mark[] | undefined

const nodesIn = (states: readonly ClusterState[]): readonly RaftNode[] => states.at(-1)?.nodes ?? []

const placedIn = ({ log }: RaftNode): readonly Placed[] =>
  log.entries.map((entry, i) => ({ index: log.base.index + i + 1, entry }))

/** The first entry that was committed, or applied, at each index, and the term in which that happened. */
function committedIn(
  states: readonly ClusterState[],
  upTo: "commitIndex" | "lastApplied" = "commitIndex",
): readonly (Placed & { readonly term: Term })[] {
  const committed: (Placed & { readonly term: Term })[] = []
  for (const node of states.flatMap(({ frame }) => frame?.after ?? [])) {
    const known = committed.at(-1)?.index ?? 0
    const news = placedIn(node).filter(({ index }) => index > known && index <= node[upTo])
    committed.push(...news.map((each) => ({ ...each, term: node.currentTerm })))
  }
  return committed
}

/** The first of the two may have stepped down since. */
const twoLeaders: Finder = (states) => {
  const winners = states.flatMap(({ frame }) => (frame?.after?.role === "leader" ? [frame.after] : []))
  for (const node of nodesIn(states)) {
    const { id, role, currentTerm } = node
    const first = winners.find((each) => each.currentTerm === currentTerm)
    if (role === "leader" && first && first.id !== id) return markRivals(first, node, currentTerm)
  }
  return undefined
}

const lostEntry: Finder = (states) => {
  const nodes = nodesIn(states)
  for (const committed of committedIn(states)) {
    const without = nodes.filter((node) => node.log.base.index < committed.index && !holds(node, committed))
    const leader = without.find(({ role, currentTerm }) => role === "leader" && currentTerm > committed.term)
    if (leader) return markMissing(nodes, leader.id, committed, "leads without")
    const other = without.find(({ commitIndex }) => commitIndex >= committed.index)
    if (other) return markMissing(nodes, other.id, committed, "commits without")
  }
  return undefined
}

const otherApplied: Finder = (states) => {
  const after = states.at(-1)?.frame?.after
  if (!after) return undefined
  const shared = committedIn(states, "lastApplied").filter(
    ({ index }) => index > after.log.base.index && index <= after.lastApplied,
  )
  const first = shared.find((each) => !holds(after, each))
  return first && markMissing(nodesIn(states), after.id, first, "applied this, and not")
}

const deletedEntry: Finder = (states) => {
  const after = states.at(-1)?.frame?.after
  const before = states.at(-2)?.nodes.find(({ id }) => id === after?.id)
  const deleted =
    after && before && placedIn(before).find((each) => each.index > after.log.base.index && !holds(after, each))
  return after && deleted ? markMissing([], after.id, deleted, "has deleted") : undefined
}

/** Two logs that differ at or before an index where their terms agree. */
const differentLogs: Finder = (states) => {
  const after = states.at(-1)?.frame?.after
  if (!after) return undefined
  for (const other of nodesIn(states)) {
    const shared = placedIn(after).filter(
      ({ index }) => index > other.log.base.index && index <= lastIndexOf(other.log),
    )
    const agreed = shared.findLastIndex(({ index, entry }) => entryAt(other.log, index)?.term === entry.term)
    const { index } = shared.slice(0, agreed + 1).find((each) => !holds(other, each)) ?? {}
    if (index !== undefined) return [after, other].map(({ id }) => ({ on: id, index, words: `entry ${index} differs` }))
  }
  return undefined
}

const staleAnswer: Finder = (states) => {
  const after = states.at(-1)?.frame?.after
  const unseen = committedIn(states).filter(({ index }) => index > (after?.lastApplied ?? 0))
  const missed = unseen.find(({ entry }) => typeof entry.command === "string") ?? unseen[0]
  return after && missed ? markMissing(nodesIn(states), after.id, missed, "answered without") : undefined
}

const finders: Readonly<Record<string, Finder>> = {
  "Election Safety": twoLeaders,
  "Leader Append-Only": deletedEntry,
  "Log Matching": differentLogs,
  "Leader Completeness": lostEntry,
  "State Machine Safety": (states) => otherApplied(states) ?? lostEntry(states),
  [freshReads.name]: staleAnswer,
}
