/**
 * The logs of a cluster's leaders, one for each term, and what is committed. Each begins as the start of an earlier one
 * that has all committed entries, and then only grows. So whatever is taken from them keeps Log Matching and Leader
 * Completeness (Figure 3).
 */
import type { AppendEntries, Index, Json, Log, Term } from "../../../projects/03-planning/contract.ts"
import { blankCommands, compacted, endOf, entryOf, termIn } from "../build.ts"
import type { Choices } from "./choices.ts"
import { compactedTo, cutAt, sharedUpTo } from "./logs.ts"

/**
 * Keys that mean something to JavaScript, to Raft or to a client's protocol. In a command, they are data like any
 * other.
 */
const keys = ["__proto__", "constructor", "length", "id", "client", "seq", "key", "type", "term", "index", "command"]
const withKeys = (value: Json): Json => ({ ...Object.fromEntries(keys.map((key) => [key, 1])), value })

/**
 * Commands that are easily dropped, converted, confused or cut short. A new leader's `null` is the commonest. None is a
 * fraction, which the bridge to other languages does not pass on.
 */
const oddCommands: readonly Json[] = [
  ...["x", null, null, null, ...blankCommands, "5", 5, -1, " é\n", ["GET", "x"]],
  ...["a", "b"].map((middle) => "x".repeat(1000) + middle + "x".repeat(1000)),
  ...[withKeys(null), withKeys(["b", "a", [{}]])],
]

/** Two of these are more than a megabyte. */
const hugeCommand = "x".repeat(600_000)

export type Batch = Pick<AppendEntries, "prevLogIndex" | "prevLogTerm" | "entries">

export class Leaders {
  /** The latest term that has had a leader. */
  latest: Term
  /** A log that holds just the committed entries. */
  committed: Log
  readonly logs = new Map<Term, Log>()
  readonly #choose: Choices
  /** In some runs, clients keep proposing one command. */
  readonly #favourite: Json | undefined
  readonly #hasHuge: boolean
  /** The `prevLogIndex` of the last batch that did not fit. The message that it has overtaken ends there. */
  #overtaken: Index = 0

  /** Begins with up to `past` leaders. Large indexes come from a base, so that logs can stay short. */
  constructor(choose: Choices, past = 3) {
    this.#choose = choose
    const hasBase = choose.chance(0.4)
    const index = 1 + choose.size()
    const term = 1 + choose.size()
    const repeats = choose.chance(0.2)
    const command = choose.pick(oddCommands)
    this.#favourite = repeats ? command : undefined
    this.#hasHuge = choose.chance(0.05)
    this.committed = hasBase ? compacted(index, term) : compacted(0, 0)
    this.latest = this.committed.base.term
    this.logs.set(this.latest, this.committed)
    if (hasBase && past > 0) this.grow(this.latest)
    for (let i = 0; i < past; i++) if (choose.newRow().chance(0.6)) this.grow(this.termAfter(this.latest))
    choose.newRow()
  }

  /** Usually the next term. It may also be a far one, or one that begins with the same digits. */
  termAfter(term: Term): Term {
    const skips = this.#choose.chance(0.5)
    const looksAlike = this.#choose.chance(0.4)
    const gap = this.#choose.size()
    if (!skips) return term + 1
    return (looksAlike && term < 30 ? 10 * term : term) + Math.max(1, gap)
  }

  /** A command that a client may propose. */
  command(): Json {
    return this.#favourite ?? this.#choose.pick(oddCommands) ?? "y"
  }

  /** The log of a term's leader. If the term had none so far, it has one now. */
  logOf(term: Term): Log {
    const inherited = this.logBefore(term) // chosen in any case, so that shrinking does not shift the later choices
    if (!this.logs.has(term)) this.record(term, inherited)
    return this.logs.get(term) ?? inherited
  }

  /** A log with which a server could win this term. */
  logBefore(term: Term): Log {
    const earlier = [...this.logs].filter(([each]) => each < term).map(([, log]) => log)
    const complete = earlier.filter((log) => this.isComplete(log)).reverse()
    const log = this.#choose.pick(complete.length > 0 ? complete : [cutAt(this.committed, this.committed.base.index)])
    const most = endOf(log) - endOf(this.committed)
    return cutAt(log, endOf(log) - this.#choose.pick([this.#choose.upTo(most), this.#choose.size(Math.min(3, most))]))
  }

  /** Whether a log has all committed entries. */
  isComplete(log: Log): boolean {
    const index = endOf(this.committed)
    return termIn(log, index) === termIn(this.committed, index)
  }

  /** A term's leader appends some entries. */
  grow(term: Term): Log {
    const log = this.logOf(term)
    const count = this.#choose.count()
    const isOdd = this.#choose.chance(0.2)
    const odd = this.#choose.pick(oddCommands)
    const command = isOdd ? odd : this.#favourite
    const isHuge = this.#choose.chance(0.7) && this.#hasHuge && this.#choose.weight < 2000
    if (isHuge) this.#choose.weight += 2000
    const entries = [...log.entries]
    for (let i = 0; i < (isHuge ? count + 3 : count); i++) {
      const own = isHuge && i < 2 ? hugeCommand : i > 3 ? undefined : command
      entries.push(own === undefined ? entryOf(log.base.index + entries.length + 1, term) : { term, command: own })
    }
    return this.record(term, { base: log.base, entries })
  }

  /** Sets the log of a term's leader. What it has compacted is put back. */
  record(term: Term, log: Log): Log {
    const whole = this.#whole(log)
    this.logs.set(term, whole)
    this.latest = Math.max(this.latest, term)
    return whole
  }

  commit(log: Log, index: Index): void {
    if (index > endOf(this.committed)) this.committed = cutAt(this.#whole(log), index)
  }

  /**
   * The latest leader may commit more.
   * @returns a `commitIndex` that the leader of this term may have
   */
  commitIndexOf(term: Term, log: Log): Index {
    const advances = this.#choose.chance(0.5)
    const more = this.#choose.upTo(endOf(log) - endOf(this.committed))
    if (advances && term === this.latest) this.commit(log, endOf(log) - more)
    const most = this.committedIn(log)
    const lags = this.#choose.chance(0.2)
    const by = this.#choose.upTo(most - log.base.index)
    return lags ? most - by : most
  }

  /** The index up to which a log's entries are committed, whether or not its server knows. */
  committedIn(log: Log): Index {
    return sharedUpTo(log, this.committed)
  }

  /** A log without some of its entries up to `index`. */
  compact(log: Log, index: Index): Log {
    const most = Math.min(index, this.committedIn(log)) - log.base.index
    return compactedTo(log, log.base.index + this.#choose.upTo(most))
  }

  /** Where a batch begins, and its length. Most begin or end near `shared`, where the two logs part. */
  #someSpan(first: Index, shared: Index, last: Index): readonly [prevLogIndex: Index, count: number] {
    const choose = this.#choose
    const overshoots = choose.chance(0.2) && shared < last
    const endsThere = choose.chance(0.25)
    const fillsGap = choose.chance(0.5)
    const anchor = overshoots ? shared + 1 + choose.upTo(last - shared - 1) : shared - choose.upTo(shared - first)
    const count = choose.upTo(endsThere ? anchor - first : last - anchor)
    if (endsThere) return [anchor - count, count]
    if (overshoots) this.#overtaken = anchor
    return [anchor, fillsGap && anchor < this.#overtaken && this.#overtaken <= last ? this.#overtaken - anchor : count]
  }

  /** A part of the leader's log for a follower whose log is `mine`, or all that it lacks. */
  batchOf(theirs: Log, mine: Log, how?: "all"): Batch {
    const first = theirs.base.index
    const last = endOf(theirs)
    const shared = sharedUpTo(theirs, mine)
    const [prevLogIndex, count] = how === "all" ? [shared, last - shared] : this.#someSpan(first, shared, last)
    // An entry that has crossed a network is another object, whose keys may be in another order.
    const entries = [...theirs.entries]
      .slice(prevLogIndex - first, prevLogIndex - first + count)
      .map(({ command, term }) => ({ command: typeof command === "object" ? copyOf(command) : command, term }))
    return { prevLogIndex, prevLogTerm: termIn(theirs, prevLogIndex) ?? 0, entries }
  }

  #whole(log: Log): Log {
    const { base, entries } = cutAt(this.committed, log.base.index)
    return { base, entries: entries.length === 0 ? log.entries : entries.concat(log.entries) }
  }
}

const copyOf = (command: Extract<Json, object | null>): Json =>
  command && (Array.isArray(command) ? [...command] : Object.fromEntries(Object.entries(command).reverse()))
