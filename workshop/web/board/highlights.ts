/**
 * Turns a violated safety property into highlights on the board, which point at the servers and entries involved.
 */
import type { Entry, Index, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import { freshReads } from "../../raft/requests/reads.ts"
import { entryAt, firstViolation, lastIndex, violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { labelOf, nameIfAmbiguous, shownEntry, type Highlight } from "./row.ts"
import { isSame } from "../../lib/is-same.ts"

interface IndexedEntry {
  readonly index: Index
  readonly entry: Entry
}

function hasEntry({ log }: RaftNode, { index, entry }: IndexedEntry): boolean {
  const found = entryAt(log, index)
  return found?.term === entry.term && isSame(found.command, entry.command)
}

/** A term's winner, with the votes that it counted if they are known. */
type Winner = Pick<RaftNode, "id"> & Partial<Pick<RaftNode, "votesGranted">>

/** Highlights two winners of the same term, and any other server whose vote both of them counted. */
export function highlightTwoLeaders(first: Winner, second: Winner, term: Term): readonly Highlight[] {
  const highlights: Highlight[] = [
    { target: first.id, label: `won term ${term}` },
    { target: second.id, label: `also won term ${term}` },
  ]

  for (const voter of first.votesGranted ?? []) {
    if (voter === first.id || voter === second.id) continue
    if (second.votesGranted?.includes(voter)) {
      highlights.push({ target: voter, label: "both counted its vote", isEvidence: true })
    }
  }
  return highlights
}

/**
 * Highlights a server that lacks an entry, and the copies that the others have.
 * @param verb  the words before the entry's name, such as "leads without"
 * @param status  what was promised of the entry, such as "saved"
 */
export function highlightMissingEntry(
  nodes: readonly RaftNode[],
  server: string,
  lost: IndexedEntry,
  verb: string,
  status = "committed",
): readonly Highlight[] {
  const { index, entry } = lost
  const label = nameIfAmbiguous(nodes, index, shownEntry(entry)) ?? labelOf(entry)

  const holders = nodes.filter((node) => node.id !== server && hasEntry(node, lost))
  const committer = holders.find(({ commitIndex }) => commitIndex >= index)
  const copies = holders.map((node): Highlight => {
    const highlight = { target: node.id, index, isEvidence: true }
    return node === committer ? { ...highlight, label: `${label} was ${status}` } : highlight
  })

  return [{ target: server, label: `${verb} ${label}`, index, missing: shownEntry(entry) }, ...copies]
}

/**
 * The highlights after step `at` of a scene. The checkers decide whether a property is violated; this only finds the
 * servers and entries involved.
 */
export function highlightsAt(states: readonly ClusterState[], at: number): readonly Highlight[] {
  const firstBrokenAt = firstViolation(states)
  const state = states[at]
  if (firstBrokenAt === -1 || at < firstBrokenAt || !state) return []

  const history = states.slice(0, at + 1)
  const { stepRecord } = state
  const violation = at === firstBrokenAt ? violationOf(state) : stepRecord?.broken
  if (violation) return finders[violation.property]?.(history) ?? []

  // This step violates nothing, but the effect of an earlier violation may still be visible.
  if (!states[firstBrokenAt]?.stepRecord?.broken) return []
  return findTwoLeaders(history) ?? findLostEntry(history) ?? []
}

/** Looks for one kind of violation in the last of `states`. Returns `undefined` if there is none. */
type HighlightFinder = (states: readonly ClusterState[]) => readonly Highlight[] | undefined

const currentNodes = (states: readonly ClusterState[]): readonly RaftNode[] => states.at(-1)?.nodes ?? []

const indexedEntries = ({ log }: RaftNode): readonly IndexedEntry[] =>
  log.entries.map((entry, i) => ({ index: log.base.index + i + 1, entry }))

interface CommittedEntry extends IndexedEntry {
  /** The current term of the server that first committed or applied the entry, at the time when it did. */
  readonly term: Term
}

/** The first entry that was committed, or applied, at each index. */
function committedIn(
  states: readonly ClusterState[],
  upTo: "commitIndex" | "lastApplied" = "commitIndex",
): readonly CommittedEntry[] {
  const committed: CommittedEntry[] = []
  for (const { stepRecord } of states) {
    const node = stepRecord?.after
    if (!node) continue

    const lastCommitted = committed.at(-1)?.index ?? 0
    for (const { index, entry } of indexedEntries(node)) {
      if (index > lastCommitted && index <= node[upTo]) committed.push({ index, entry, term: node.currentTerm })
    }
  }
  return committed
}

/** A leader whose term was won by another server first. That server may have stepped down since. */
const findTwoLeaders: HighlightFinder = (states) => {
  const pastNodes = states.map(({ stepRecord }) => stepRecord?.after)
  const leaders = currentNodes(states).filter(({ role }) => role === "leader")

  for (const leader of leaders) {
    const term = leader.currentTerm
    const firstWinner = pastNodes.find((node) => node?.role === "leader" && node.currentTerm === term)
    if (firstWinner && firstWinner.id !== leader.id) return highlightTwoLeaders(firstWinner, leader, term)
  }
  return undefined
}

/** A server that lacks a committed entry, although it leads a later term or has committed that index. */
const findLostEntry: HighlightFinder = (states) => {
  const nodes = currentNodes(states)
  for (const committed of committedIn(states)) {
    const without = nodes.filter((node) => node.log.base.index < committed.index && !hasEntry(node, committed))

    const leader = without.find(({ role, currentTerm }) => role === "leader" && currentTerm > committed.term)
    if (leader) return highlightMissingEntry(nodes, leader.id, committed, "leads without")

    const other = without.find(({ commitIndex }) => commitIndex >= committed.index)
    if (other) return highlightMissingEntry(nodes, other.id, committed, "commits without")
  }
  return undefined
}

/** The server that acted last has applied another entry than the one that was first applied at that index. */
const findWrongAppliedEntry: HighlightFinder = (states) => {
  const after = states.at(-1)?.stepRecord?.after
  if (!after) return undefined

  const applied = committedIn(states, "lastApplied")
  const expected = applied.filter(({ index }) => index > after.log.base.index && index <= after.lastApplied)
  const missing = expected.find((entry) => !hasEntry(after, entry))
  return missing && highlightMissingEntry(currentNodes(states), after.id, missing, "applied this, and not")
}

/** An entry that the last step removed from a log, other than by compaction. */
const findDeletedEntry: HighlightFinder = (states) => {
  const after = states.at(-1)?.stepRecord?.after
  const before = states.at(-2)?.nodes.find(({ id }) => id === after?.id)
  if (!after || !before) return undefined

  const deleted = indexedEntries(before).find((entry) => entry.index > after.log.base.index && !hasEntry(after, entry))
  return deleted && highlightMissingEntry([before], after.id, deleted, "has deleted")
}

/** Two logs that differ at or before an index where their terms agree. */
const findDifferentLogs: HighlightFinder = (states) => {
  const after = states.at(-1)?.stepRecord?.after
  if (!after) return undefined

  for (const other of currentNodes(states)) {
    const shared = indexedEntries(after).filter(
      ({ index }) => index > other.log.base.index && index <= lastIndex(other.log),
    )
    const lastSameTerm = shared.findLastIndex(({ index, entry }) => entryAt(other.log, index)?.term === entry.term)
    const mustMatch = shared.slice(0, lastSameTerm + 1)
    const mismatch = mustMatch.find((entry) => !hasEntry(other, entry))
    if (!mismatch) continue

    const { index } = mismatch
    return [after, other].map(({ id }) => ({ target: id, index, label: `entry ${index} differs` }))
  }
  return undefined
}

/** A committed entry that the answering server has not applied; a client's command, if there is one. */
const findStaleAnswer: HighlightFinder = (states) => {
  const after = states.at(-1)?.stepRecord?.after
  if (!after) return undefined

  const unapplied = committedIn(states).filter(({ index }) => index > after.lastApplied)
  const missed = unapplied.find(({ entry }) => typeof entry.command === "string") ?? unapplied[0]
  return missed && highlightMissingEntry(currentNodes(states), after.id, missed, "answered without")
}

/** The name of project 8's property that a leader's `matchIndex` is true. */
export const countedCopies = "leaders count only what followers have"

/**
 * A leader's `matchIndex`, and the follower's log that belies it. Either server may be at fault, so both are only
 * evidence. If the leader has no entry at that index itself, the follower is left out.
 */
const findMissingCopy: HighlightFinder = (states) => {
  const nodes = currentNodes(states)
  for (const leader of nodes.filter(({ role }) => role === "leader")) {
    for (const follower of nodes.filter((node) => node !== leader && node.currentTerm <= leader.currentTerm)) {
      const index = leader.matchIndex[follower.id] ?? 0
      const entry = entryAt(leader.log, index)
      const isCompacted = index <= Math.max(leader.log.base.index, follower.log.base.index)
      if (isCompacted || (entry && hasEntry(follower, { index, entry }))) continue

      const claim = { target: leader.id, index, label: `matchIndex ${follower.id} is ${index}`, isEvidence: true }
      if (!entry) return [{ ...claim, missing: {} }]

      const label = index > lastIndex(follower.log) ? `has no entry ${index}` : `has another entry ${index}`
      return [claim, { target: follower.id, index, label, missing: shownEntry(entry), isEvidence: true }]
    }
  }
  return undefined
}

const finders: Readonly<Record<string, HighlightFinder>> = {
  "Election Safety": findTwoLeaders,
  "Leader Append-Only": findDeletedEntry,
  "Log Matching": findDifferentLogs,
  "Leader Completeness": findLostEntry,
  "State Machine Safety": (states) => findWrongAppliedEntry(states) ?? findLostEntry(states),
  [freshReads.name]: findStaleAnswer,
  [countedCopies]: findMissingCopy,
}
