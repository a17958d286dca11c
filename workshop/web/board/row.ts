/**
 * What the board shows of one server. Every page and picture fills in this description, and `draw-row.ts` draws it (ADR
 * 51).
 */
import type { Entry, Index, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import { isProgramNode } from "../../raft/program/program-node.ts"
import { commandName } from "../../raft/scenes/scene.ts"

/** What is left out is not drawn, because the reader has not met it yet, or because it is not known. */
export interface Row {
  readonly id: string
  readonly role?: string | undefined
  readonly term?: Term | undefined
  /** A third line, under the role and the term. */
  readonly detail?: string | undefined
  readonly log?: ShownLog | undefined
  /** Whether it is cut off, or not running. */
  readonly isAway?: boolean
  /** A few words at the row's end. A mark's words take their place. */
  readonly tag?: string | undefined
  readonly mark?: Mark | undefined
}

export interface ShownLog {
  /** `entries` begin after this index. Those up to it are in a snapshot. */
  readonly base: Index
  readonly entries: readonly ShownEntry[]
  /** The entries up to here are filled. */
  readonly commitIndex: Index
}

export interface ShownEntry {
  readonly label?: string | undefined
  readonly term?: Term | undefined
}

/** Points at damage. */
export interface Mark {
  /** A server, or `client`. */
  readonly on: string
  readonly words?: string
  /** The place in the log to point at. If it is empty, `missing` is drawn there, as an empty box. */
  readonly index?: Index
  readonly missing?: ShownEntry
  /** Whether this server is only evidence, and not where the harm is. */
  readonly isWitness?: boolean
}

/** @param nodes  all servers, itself included */
export function rowOf(
  node: RaftNode,
  nodes: readonly RaftNode[],
  marks: readonly Mark[] = [],
): Row & { log: ShownLog } {
  const { id, currentTerm, log, commitIndex } = node
  const base = Math.max(log.base.index, isProgramNode(node) ? node.snapshotIndex : 0)
  return {
    id,
    role: roleOf(node, nodes),
    term: currentTerm,
    log: { base, entries: log.entries.slice(base - log.base.index).map(shownEntry), commitIndex },
    mark: marks.find(({ on }) => on === id),
  }
}

export const shownEntry = (entry: Entry): ShownEntry => ({ label: labelOf(entry), term: entry.term })

/** An entry's command in a few letters. A configuration has `both` lists of servers, or only the `new` one. */
export function labelOf({ command }: Entry): string {
  if (typeof command !== "object" || command === null || !("oldVoters" in command)) return commandName(command)
  return Array.isArray(command.oldVoters) && command.oldVoters.length > 0 ? "both" : "new"
}

function roleOf({ id, role, currentTerm, voters, oldVoters }: RaftNode, nodes: readonly RaftNode[]): string {
  const leaders = nodes.filter((each) => each.role === "leader")
  if (role === "leader") return leaders.some((each) => each.currentTerm > currentTerm) ? "old leader" : role
  if (role === "candidate" || [...voters, ...oldVoters].includes(id)) return role
  return leaders.some(({ nextIndex }) => id in nextIndex) ? "joining" : "not a member"
}

/** A candidate's votes. A program does not report them. */
export const tallyOf = (node: RaftNode): string | undefined =>
  node.role === "candidate" && !isProgramNode(node)
    ? `votes: ${node.votesGranted.length} of ${node.voters.length}`
    : undefined

export const voteOf = ({ id, votedFor }: RaftNode): string =>
  votedFor === null ? "no vote given" : `voted for ${votedFor === id ? "itself" : votedFor}`

export const endOf = (log: ShownLog | undefined): Index => (log ? log.base + log.entries.length : 0)

/**
 * The same row in words, for a screen reader.
 * @param first  the first index that is drawn
 */
export function describeRow({ id, role, term, detail, log, tag, mark }: Row, first = 1): string {
  const state = [id, role, term !== undefined && `term ${term}`, detail, tag, mark?.words].filter(Boolean).join(", ")
  if (!log) return `${state}.`
  const entries = log.entries.flatMap(({ label, term }, i) => {
    const index = log.base + i + 1
    const words = [
      `entry ${index}`,
      label,
      term !== undefined && `term ${term}`,
      index <= log.commitIndex && "committed",
    ]
    return index < first ? [] : [words.filter(Boolean).join(", ")]
  })
  const all = [...(log.base >= first ? [`a snapshot up to entry ${log.base}`] : []), ...entries]
  return `${state}. Log: ${all.join("; ") || (endOf(log) === 0 ? "empty" : `ends at entry ${endOf(log)}`)}.`
}
