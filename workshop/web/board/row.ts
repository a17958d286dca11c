/**
 * What the board shows of one server. Every page and picture fills in this description, and `draw-row.ts` draws
 * it, so a server looks the same everywhere.
 */
import type { Entry, Index, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { commandName } from "../../raft/scenes/scene.ts"

/**
 * One server as the board draws it. A field that is missing is not drawn: pages leave out what the reader has not met
 * yet, and what is not known.
 */
export interface Row {
  readonly id: string
  readonly role?: string | undefined
  readonly term?: Term | undefined
  /** A third line, under the role and the term. */
  readonly detail?: string | undefined
  readonly log?: ShownLog | undefined
  /** Whether the server is cut off, or not running. */
  readonly isUnreachable?: boolean
  /** A few words at the row's end. A highlight's label is shown instead, if there is one. */
  readonly tag?: string | undefined
  readonly highlight?: Highlight | undefined
  /** Up to three fields, which are listed at the row's end unless it has a tag or a label there. */
  readonly fields?: readonly ShownField[] | undefined
  /** Outlines the server that has taken the current step. */
  readonly outline?: "acted" | "mistaken" | undefined
}

export interface ShownField {
  readonly name: string
  readonly value: string
  /** The value before the current step, if that has changed it. */
  readonly was?: string | undefined
  readonly isWrong?: boolean
}

export interface ShownLog {
  /** `entries` begin after this index. Those up to it are in a snapshot. */
  readonly base: Index
  readonly entries: readonly ShownEntry[]
  /** The boxes of the entries up to here are drawn filled. */
  readonly commitIndex: Index
}

export interface ShownEntry {
  readonly label?: string | undefined
  readonly term?: Term | undefined
}

/** Points at a server, and perhaps at one of its entries, that is involved in a violation. */
export interface Highlight {
  /** The id of the server to highlight, or `client`. */
  readonly target: string
  /** The text to show on that row, such as "also won term 1". */
  readonly label?: string
  /** The log index to point at. If the log has no entry there, `missing` is drawn as a dashed box. */
  readonly index?: Index
  readonly missing?: ShownEntry
  /** Whether this server is only evidence, and not the one at which the property is violated. */
  readonly isEvidence?: boolean
}

/** @param nodes  all servers, including `node` */
export function rowOf(
  node: RaftNode,
  nodes: readonly RaftNode[],
  highlights: readonly Highlight[] = [],
): Row & { log: ShownLog } {
  const { id, currentTerm, log, commitIndex } = node
  const base = Math.max(log.base.index, isProgramNode(node) ? node.snapshotIndex : 0)
  const entries = log.entries.slice(base - log.base.index).map(shownEntry)

  return {
    id,
    role: roleOf(node, nodes),
    term: currentTerm,
    log: { base, entries, commitIndex },
    highlight: highlights.find(({ target }) => target === id),
  }
}

export const shownEntry = (entry: Entry): ShownEntry => ({ label: labelOf(entry), term: entry.term })

/**
 * Returns a short label for an entry's command. A configuration entry is `both` if it is joint (old and new servers),
 * and otherwise `new`.
 */
export function labelOf({ command }: Entry): string {
  const isConfiguration = typeof command === "object" && command !== null && "oldVoters" in command
  if (!isConfiguration) return commandName(command)
  return Array.isArray(command.oldVoters) && command.oldVoters.length > 0 ? "both" : "new"
}

/**
 * Names an entry by its index and term if these servers have another entry with the same label, such as a second no-op
 * entry or a command that was sent twice. Returns `undefined` if the label is enough.
 */
export function nameIfAmbiguous(
  nodes: readonly RaftNode[],
  index: Index,
  { label, term }: ShownEntry,
): string | undefined {
  const hasNamesake = ({ log }: RaftNode): boolean =>
    log.entries.some(
      (entry, i) => labelOf(entry) === label && (log.base.index + i + 1 !== index || entry.term !== term),
    )
  return nodes.some(hasNamesake) ? `entry ${index} of term ${term}` : undefined
}

function roleOf({ id, role, currentTerm, voters, oldVoters }: RaftNode, nodes: readonly RaftNode[]): string {
  const leaders = nodes.filter((node) => node.role === "leader")
  if (role === "leader") {
    const isReplaced = leaders.some((leader) => leader.currentTerm > currentTerm)
    return isReplaced ? "old leader" : role
  }

  const isMember = voters.includes(id) || oldVoters.includes(id)
  if (role === "candidate" || isMember) return role

  const receivesEntries = leaders.some(({ nextIndex }) => id in nextIndex)
  return receivesEntries ? "joining" : "not a member"
}

/** How many votes a candidate has. A Raft behind `--program` does not report them. */
export function describeTally(node: RaftNode): string | undefined {
  if (node.role !== "candidate" || isProgramNode(node)) return undefined
  return `votes: ${node.votesGranted.length} of ${node.voters.length}`
}

export function describeVote({ id, votedFor }: RaftNode): string {
  if (votedFor === null) return "no vote given"
  return votedFor === id ? "voted for itself" : `voted for ${votedFor}`
}

export const lastShownIndex = (log: ShownLog | undefined): Index => (log ? log.base + log.entries.length : 0)

/**
 * A row in words, for a screen reader.
 * @param first  the first index that is drawn
 */
export function describeRow({ id, role, term, detail, log, tag, highlight, fields = [] }: Row, first = 1): string {
  const values = fields.map(({ name, value }) => `${name} ${value}`)
  const state = joinParts([id, role, describeTerm(term), detail, tag, highlight?.label, ...values])
  return log ? `${state}. Log: ${describeLog(log, first)}.` : `${state}.`
}

function describeLog(log: ShownLog, first: Index): string {
  const items: string[] = []
  if (log.base >= first) items.push(`a snapshot up to entry ${log.base}`)

  for (const [i, { label, term }] of log.entries.entries()) {
    const index = log.base + i + 1
    if (index < first) continue

    const status = index <= log.commitIndex ? "committed" : undefined
    items.push(joinParts([`entry ${index}`, label, describeTerm(term), status]))
  }
  if (items.length > 0) return items.join("; ")

  const last = lastShownIndex(log)
  return last === 0 ? "empty" : `ends at entry ${last}`
}

const describeTerm = (term: Term | undefined): string => (term === undefined ? "" : `term ${term}`)

/** Joins with commas, and leaves out what is missing or empty. */
const joinParts = (parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join(", ")
