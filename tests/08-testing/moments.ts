import type { Entry, Json, Log, RaftNode, Term } from "../../projects/03-planning/contract.ts"
import type { History, Moment } from "../../projects/08-testing/contract.ts"
import { figure3, remember } from "../raft/reference.ts"

/** Creates moments without using any of the student's code. */

/**
 * The moment when one server's state changes to `after`. No property is broken beforehand, so it makes no difference
 * whether a property looks at the whole cluster or only at what has changed.
 */
export function becoming(nodes: readonly RaftNode[], after: RaftNode, history: History): Moment {
  const before = nodes.find(({ id }) => id === after.id)
  if (!before) throw new Error(`unknown server ${after.id}`)
  const idle = { before, after: before, effects: [], nodes, history }
  const wrong = figure3.find(({ broken }) => broken(idle) !== null)
  if (wrong) throw new Error(`broken before the moment: ${wrong.name}`)
  const now = nodes.map((node) => (node === before ? after : node))
  return { before, after, effects: [], nodes: now, history: remember(history, after) }
}

/** A log in which the entry at `place` has a different command but the same term. */
export function otherCommand(log: Log, place: number): Log {
  const entry = log.entries[place]
  if (!entry) throw new Error(`no entry at position ${place}`)
  return { ...log, entries: log.entries.with(place, { ...entry, command: "another command" }) }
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
export function spelled(...terms: readonly Term[]): Log {
  const entry = (term: Term, i: number): Entry => ({
    term,
    command: { op: "set", key: "x", value: [i, { term }] },
  })
  return { base: { index: 0, term: 0 }, entries: terms.map(entry) }
}
