/**
 * What has happened in a cluster during one run of the safety tests (see `safety-test.ts`): the log of each term's
 * leader, and which entries are committed. A server's steps are judged against this history.
 */
import type { Index, Log, Term } from "../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../reference.ts"
import { sharedUpTo, truncatedAt } from "./logs.ts"

export class History {
  /** The latest term that has had a leader. */
  latestTerm: Term
  /** A log that holds just the committed entries. */
  committed: Log
  /** The log of each term's leader, without any compaction since the start of the run. */
  readonly logs = new Map<Term, Log>()

  /** @param base  the base of all logs at the start of the run */
  constructor(base: Log["base"]) {
    this.committed = { base, entries: [] }
    this.latestTerm = base.term
    this.logs.set(base.term, this.committed)
  }

  /**
   * Records `log` as the log of the leader of `term`. If the leader has compacted it, the discarded entries are put
   * back first. Returns the recorded log.
   */
  record(term: Term, log: Log): Log {
    const whole = this.#uncompacted(log)
    this.logs.set(term, whole)
    this.latestTerm = Math.max(this.latestTerm, term)
    return whole
  }

  /** Records that the entries of `log` up to `index` are committed. */
  commit(log: Log, index: Index): void {
    if (index > lastIndex(this.committed)) this.committed = truncatedAt(this.#uncompacted(log), index)
  }

  /** Whether a log has all committed entries. */
  hasAllCommitted(log: Log): boolean {
    const index = lastIndex(this.committed)
    return termAt(log, index) === termAt(this.committed, index)
  }

  /** The index up to which a log's entries are committed, whether or not its server knows. */
  committedIn(log: Log): Index {
    return sharedUpTo(log, this.committed)
  }

  /**
   * Puts back the entries that were discarded from `log` during the run. They are committed, so `committed` has them.
   */
  #uncompacted(log: Log): Log {
    if (log.base.index === this.committed.base.index) return log

    const { base, entries } = truncatedAt(this.committed, log.base.index)
    return { base, entries: entries.concat(log.entries) }
  }
}
