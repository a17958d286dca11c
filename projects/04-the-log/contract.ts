/** Types for project 4. */

import type { Json } from "../01-kv-server/contract.ts"

export type { Json } from "../01-kv-server/contract.ts"

/** A term number: 0 before the first election, then 1, 2 and so on. */
export type Term = number

/** The position of an entry in the log. The first entry has index 1; 0 is the position before it. */
export type Index = number

export interface Entry {
  /** The term of the leader that created the entry. */
  readonly term: Term
  /** A client's command. The log functions never look inside a command. */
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

/** What `projects/04-the-log/index.ts` exports. The functions may assume that their arguments are valid. */
export interface Project {
  /** A new server's log: no entries, base (0, 0). */
  readonly emptyLog: Log

  /** Returns the index of the last entry, or the base's index if there are no entries. */
  lastIndex(log: Log): Index

  /** Returns the term of the last entry, or the base's term if there are no entries. */
  lastTerm(log: Log): Term

  /** Returns the term of the entry at `index`, the base's term at the base, or `null` for any other index. */
  termAt(log: Log, index: Index): Term | null

  /**
   * Returns the entries from `index` to the end of the log. If `max` is given, returns at most that many.
   * @param index  from `base.index + 1` to `lastIndex(log) + 1`; the latter returns no entries
   */
  entriesFrom(log: Log, index: Index, max?: number): readonly Entry[]

  /** Appends a client's command to a leader's log as a new entry. */
  appendNewCommand(log: Log, term: Term, command: Json): Log

  /**
   * Adds the leader's entries to a follower's log, if they fit. (The paper describes this in section 5.3.)
   * @param prevIndex  index of the entry just before the new ones; 0 if the new ones start the log
   * @param prevTerm   that entry's term in the leader's log; 0 when `prevIndex` is 0
   * @param entries    the new entries, in order; may be empty
   */
  appendEntries(log: Log, prevIndex: Index, prevTerm: Term, entries: readonly Entry[]): AppendResult
}
