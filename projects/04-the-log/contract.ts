/** Types for project 4. */

import type { Json } from "../01-kv-server/contract.ts"

export type { Json } from "../01-kv-server/contract.ts"

/** A term number: 0 before the first election, then 1, 2 and so on (section 5.1). */
export type Term = number

/** The position of an entry in the log. The first entry has index 1 (Figure 2); 0 is the position before it. */
export type Index = number

export interface Entry {
  /** The term of the leader that created the entry. */
  readonly term: Term
  /** The command for the state machine. The log functions never look inside a command. */
  readonly command: Json
}

/**
 * A log. `entries[0]` has index `base.index + 1`. `base` is the last entry discarded from the front. Until
 * project 11, it is index 0, term 0.
 */
export interface Log {
  readonly base: { readonly index: Index; readonly term: Term }
  readonly entries: readonly Entry[]
}

export interface AppendResult {
  /** Whether the log had an entry at `prevIndex` with term `prevTerm`. */
  readonly success: boolean
  /** The resulting log. If nothing changed, this is the same object that was passed in. */
  readonly log: Log
}

/** What `projects/04-the-log/index.ts` exports. */
export interface Project {
  /** A new server's log: no entries, base (0, 0). */
  readonly emptyLog: Log

  /** Index of the last entry; the base's index when there are no entries. */
  lastIndex(log: Log): Index

  /** Term of the last entry; the base's term when there are no entries. */
  lastTerm(log: Log): Term

  /**
   * Term of the entry at `index`, or of the base; `null` for any other index.
   * @throws RangeError naming `index` when it is not a natural number
   */
  termAt(log: Log, index: Index): Term | null

  /**
   * The entries from `index` to the end, at most `max` of them (default: all).
   * @param index  from `base.index + 1` to `lastIndex(log) + 1`; the latter gives no entries
   * @throws RangeError naming `index` or `max` when it is out of range or not a natural number
   */
  entriesFrom(log: Log, index: Index, max?: number): readonly Entry[]

  /**
   * Adds a client's command to a leader's log, as one new entry at the end.
   * @throws RangeError naming `term` when it is not a natural number, or less than the log's last term
   */
  appendNewCommand(log: Log, term: Term, command: Json): Log

  /**
   * Adds the leader's entries to a follower's log: steps 2 to 4 of the AppendEntries receiver in Figure 2.
   * @param prevIndex  index of the entry just before the new ones; 0 if the new ones start the log
   * @param prevTerm   its term in the leader's log; 0 when `prevIndex` is 0
   * @param entries    in order; may be empty
   * @throws RangeError naming `prevIndex`, `prevTerm` or `entries` when an index or a term is not a natural number
   */
  appendEntries(log: Log, prevIndex: Index, prevTerm: Term, entries: readonly Entry[]): AppendResult
}
