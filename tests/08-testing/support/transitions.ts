/**
 * The shorthand for transitions and history variables, which are built without any of the student's code. A
 * *transition* is what a property judges: one server's step, all servers' states after it, and `history`, the history
 * variables. They record which servers have led, and which entries were committed and applied. For example,
 *
 *     transitionOf({
 *       before: [candidate("n3", { currentTerm: 9, log: logOf(1, 2) })],
 *       after: { id: "n3", role: "leader" },
 *       history: { leaders: { 7: "n1" }, committed: committed({ term: 1, by: 1 }, { term: 2, by: 7 }) },
 *     })
 *
 * is the step in which n3, whose two entries have the terms 1 and 2, becomes the leader of term 9. n1 and n2 are in
 * their initial state. Earlier, n1 led term 7, entry 1 was committed in term 1, and entry 2 in term 7.
 */
import type { Entry, Index, Json, Log, RaftNode, Term } from "../../../projects/03-planning/contract.ts"
import type { HistoryVariables, Transition } from "../../../projects/08-testing/contract.ts"
import { candidate, entryOf, leader, server, servers } from "../../support/raft/build.ts"
import { emptyHistory, figure3, remember } from "../../support/reference.ts"

interface TransitionSpec {
  /** Servers that are not listed are in their initial state. */
  readonly before?: readonly RaftNode[]
  /** What changes in one server. With a `role`, its vote, `nextIndex` and `matchIndex` are set to match. */
  readonly after: Pick<RaftNode, "id"> & Partial<RaftNode>
  readonly history?: Partial<HistoryVariables>
}

/**
 * Builds the transition in which one server's state changes. It throws if a property is already broken before the
 * change. So it makes no difference whether the student's property looks at the whole cluster or only at the change.
 */
export function transitionOf(change: TransitionSpec): Transition {
  const nodes = servers(3).map((id) => change.before?.find((node) => node.id === id) ?? server(id))
  const before = nodes.find(({ id }) => id === change.after.id)
  if (!before) throw new Error(`unknown server ${change.after.id}`)
  const after = withFields(before, change.after)
  const history = { ...emptyHistory, ...change.history }

  const idle = { before, after: before, effects: [], nodes, history }
  const wrong = figure3.find(({ broken }) => broken(idle) !== null)
  if (wrong) throw new Error(`broken before the transition: ${wrong.name}`)

  const now = nodes.map((node) => (node === before ? after : node))
  return { before, after, effects: [], nodes: now, history: remember(history, after) }
}

function withFields(before: RaftNode, fields: Partial<RaftNode>): RaftNode {
  if (fields.role === undefined) return { ...before, ...fields }

  const { id, currentTerm, log, commitIndex, lastApplied } = before
  const build = { follower: server, candidate, leader }[fields.role]
  return build(id, { currentTerm, log, commitIndex, lastApplied, ...fields })
}

/** The history variable `committed`, from index 1: each entry's term, and the term in which it was committed. */
export function committed(
  ...all: readonly { readonly term: Term; readonly by: Term }[]
): HistoryVariables["committed"] {
  return all.map(({ term, by }, i) => ({ ...entryOf(i + 1, term), by }))
}

/** A log in which the entry at `index` has a different command but the same term. */
export function otherCommandAt(index: Index, log: Log, command: Json = "another command"): Log {
  const offset = index - log.base.index - 1
  const entry = log.entries[offset]
  if (!entry) throw new Error(`no entry at index ${index}`)
  return { ...log, entries: log.entries.with(offset, { ...entry, command }) }
}

/** A log whose entries all have the same command, so that only their terms tell them from those of another. */
export function logOfOneCommand(...terms: readonly Term[]): Log {
  return { base: { index: 0, term: 0 }, entries: terms.map((term) => ({ term, command: "x" })) }
}

/** The same log, as if it had been read from a file: new objects, with their properties in a different order. */
export function reread(log: Log): Log {
  const reversed = ({ term, command }: Entry): Entry => ({ command: withReversedKeys(command), term })
  return { base: { ...log.base }, entries: log.entries.map(reversed) }
}

function withReversedKeys(command: Json): Json {
  const isObject = typeof command === "object" && command !== null && !Array.isArray(command)
  return structuredClone(isObject ? Object.fromEntries(Object.entries(command).reverse()) : command)
}

/** A log whose commands are objects. */
export function logOfObjects(...terms: readonly Term[]): Log {
  const entry = (term: Term, i: number): Entry => ({
    term,
    command: { op: "set", key: "x", value: [i, { term }] },
  })
  return { base: { index: 0, term: 0 }, entries: terms.map(entry) }
}
