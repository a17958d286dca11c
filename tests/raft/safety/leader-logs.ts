/**
 * The logs of a cluster's leaders, one for each term, and what is committed. The safety tests generate their logs and
 * messages from these. Each log begins as a prefix of an earlier one that has all committed entries, and then only
 * grows. So whatever is taken from them satisfies Log Matching and Leader Completeness (Figure 3).
 *
 * Many choices here are drawn even if they go unused, so that shrinking one does not shift those after it.
 */
import type { AppendEntries, Index, Json, Log, Term } from "../../../projects/03-planning/contract.ts"
import { emptyJsonValues, compacted, entryOf } from "../build.ts"
import { lastIndex, termAt } from "../reference.ts"
import { slowRunEntries, type Choices } from "./choices.ts"
import { compactedTo, truncatedAt, sharedUpTo } from "./logs.ts"

/**
 * Keys that mean something to JavaScript, to Raft or to a client's protocol. In a command, they are data like any
 * other.
 */
const specialKeys = [
  "__proto__",
  "constructor",
  "length",
  "id",
  "client",
  "seq",
  "key",
  "type",
  "term",
  "index",
  "command",
]
const withSpecialKeys = (value: Json): Json => ({ ...Object.fromEntries(specialKeys.map((key) => [key, 1])), value })

const longText = (middle: string): string => "x".repeat(1000) + middle + "x".repeat(1000)

/**
 * Commands that are easily dropped, converted, confused or truncated. The `null` of a no-op entry is the commonest.
 * None is a fraction, since fractions do not survive the way to a solution in Python or Go.
 */
const edgeCaseCommands: readonly Json[] = [
  "x",
  null,
  null,
  null,
  ...emptyJsonValues,
  "5",
  5,
  -1,
  " é\n",
  ["GET", "x"],
  longText("a"),
  longText("b"),
  withSpecialKeys(null),
  withSpecialKeys(["b", "a", [{}]]),
]

/** Two of these are more than a megabyte. */
const hugeCommand = "x".repeat(600_000)
const hugeCommandsPerBatch = 2

/** Only this many entries at the start of a batch get one of the `edgeCaseCommands`. */
const edgeCaseCommandsPerBatch = 4

/** The entries of one AppendEntries, and their position in the log. */
export type Batch = Pick<AppendEntries, "prevLogIndex" | "prevLogTerm" | "entries">

export class LeaderLogs {
  /** The latest term that has had a leader. */
  latestTerm: Term
  /** A log that holds just the committed entries. */
  committed: Log
  readonly logs = new Map<Term, Log>()
  readonly #choose: Choices
  /** In some runs, clients keep proposing one command. */
  readonly #repeatedCommand: Json | undefined
  readonly #allowsHugeCommands: boolean
  /**
   * The `prevLogIndex` of the last batch that did not fit the follower's log. A later batch may fill the gap up to it.
   */
  #gapEnd: Index = 0

  /** Begins with up to `maxPastLeaders` leaders. Large indexes come from a base, so that logs can stay short. */
  constructor(choose: Choices, maxPastLeaders = 3) {
    this.#choose = choose

    const hasBase = choose.chance(0.4)
    const index = 1 + choose.usuallySmall()
    const term = 1 + choose.usuallySmall()
    const repeats = choose.chance(0.2)
    const command = choose.pick(edgeCaseCommands)
    this.#repeatedCommand = repeats ? command : undefined
    this.#allowsHugeCommands = choose.chance(0.05)

    this.committed = hasBase ? compacted(index, term) : compacted(0, 0)
    this.latestTerm = this.committed.base.term
    this.logs.set(this.latestTerm, this.committed)
    if (hasBase && maxPastLeaders > 0) this.appendRandomEntries(this.latestTerm)
    for (let i = 0; i < maxPastLeaders; i++) {
      choose.beginGroup()
      if (choose.chance(0.6)) this.appendRandomEntries(this.termAfter(this.latestTerm))
    }
    choose.beginGroup()
  }

  /** Usually the next term. It may also be a far one, or one that begins with the same digits. */
  termAfter(term: Term): Term {
    const skips = this.#choose.chance(0.5)
    const looksAlike = this.#choose.chance(0.4)
    const gap = this.#choose.usuallySmall()
    if (!skips) return term + 1

    const start = looksAlike && term < 30 ? 10 * term : term
    return start + Math.max(1, gap)
  }

  /** A command that a client may propose. */
  command(): Json {
    return this.#repeatedCommand ?? this.#choose.pick(edgeCaseCommands) ?? "y"
  }

  /** The log of a term's leader. If the term had none so far, it has one now. */
  logOf(term: Term): Log {
    const inherited = this.logBefore(term) // chosen in any case, so that shrinking does not shift the later choices
    if (!this.logs.has(term)) this.record(term, inherited)
    return this.logs.get(term) ?? inherited
  }

  /** A log with which a server could win this term. */
  logBefore(term: Term): Log {
    const earlier = [...this.logs].filter(([leaderTerm]) => leaderTerm < term).map(([, log]) => log)
    const complete = earlier.filter((log) => this.hasAllCommitted(log)).reverse()
    const possibleLogs = complete.length > 0 ? complete : [truncatedAt(this.committed, this.committed.base.index)]
    const log = this.#choose.pick(possibleLogs)

    const uncommitted = lastIndex(log) - lastIndex(this.committed)
    const anyNumber = this.#choose.upTo(uncommitted)
    const few = this.#choose.usuallySmall(Math.min(3, uncommitted))
    const missing = this.#choose.pick([anyNumber, few])
    return truncatedAt(log, lastIndex(log) - missing)
  }

  /** Whether a log has all committed entries. */
  hasAllCommitted(log: Log): boolean {
    const index = lastIndex(this.committed)
    return termAt(log, index) === termAt(this.committed, index)
  }

  /** A term's leader appends some entries. */
  appendRandomEntries(term: Term): Log {
    const log = this.logOf(term)
    let count = this.#choose.batchLength()
    const hasEdgeCase = this.#choose.chance(0.2)
    const edgeCase = this.#choose.pick(edgeCaseCommands)
    const command = hasEdgeCase ? edgeCase : this.#repeatedCommand

    const isHuge =
      this.#choose.chance(0.7) && this.#allowsHugeCommands && this.#choose.entriesGenerated < slowRunEntries
    if (isHuge) {
      this.#choose.entriesGenerated += slowRunEntries
      count += hugeCommandsPerBatch + 1
    }

    // Empty commands come at certain indexes. If they stayed there, a run that needs one could not become short.
    const lastSelector = this.#choose.recordComputed((lastIndex(log) + count) % 100)
    const firstSelector = lastSelector + 1 - count + 100 * count // the same modulo 100, but never negative

    const entries = [...log.entries]
    for (let i = 0; i < count; i++) {
      if (isHuge && i < hugeCommandsPerBatch) entries.push({ term, command: hugeCommand })
      else if (command !== undefined && i < edgeCaseCommandsPerBatch) entries.push({ term, command })
      else entries.push(entryOf(lastIndex(log) + 1 + i, term, firstSelector + i))
    }
    return this.record(term, { base: log.base, entries })
  }

  /** Sets the log of a term's leader. Entries that the leader has compacted are restored. */
  record(term: Term, log: Log): Log {
    const whole = this.#uncompacted(log)
    this.logs.set(term, whole)
    this.latestTerm = Math.max(this.latestTerm, term)
    return whole
  }

  commit(log: Log, index: Index): void {
    if (index > lastIndex(this.committed)) this.committed = truncatedAt(this.#uncompacted(log), index)
  }

  /**
   * The latest leader may commit more.
   * @returns a `commitIndex` that the leader of this term may have
   */
  commitIndexOf(term: Term, log: Log): Index {
    const advances = this.#choose.chance(0.5)
    const leftUncommitted = this.#choose.upTo(lastIndex(log) - lastIndex(this.committed))
    if (advances && term === this.latestTerm) this.commit(log, lastIndex(log) - leftUncommitted)

    const committed = this.committedIn(log)
    const lags = this.#choose.chance(0.2)
    const lag = this.#choose.upTo(committed - log.base.index)
    return lags ? committed - lag : committed
  }

  /** The index up to which a log's entries are committed, whether or not its server knows. */
  committedIn(log: Log): Index {
    return sharedUpTo(log, this.committed)
  }

  /** A log without some of its entries up to `index`. */
  compact(log: Log, index: Index): Log {
    const maxDiscarded = Math.min(index, this.committedIn(log)) - log.base.index
    return compactedTo(log, log.base.index + this.#choose.upTo(maxDiscarded))
  }

  /** Where a batch begins, and its length. Most begin or end near `shared`, where the two logs diverge. */
  #chooseSpan(first: Index, shared: Index, last: Index): { prevLogIndex: Index; count: number } {
    const choose = this.#choose
    const overshoots = choose.chance(0.2) && shared < last
    const endsAtAnchor = choose.chance(0.25)
    const fillsGap = choose.chance(0.5)

    // The anchor is one end of the batch. If it overshoots what the logs share, the follower does not have that entry.
    const anchor = overshoots ? shared + 1 + choose.upTo(last - shared - 1) : shared - choose.upTo(shared - first)
    const count = choose.upTo(endsAtAnchor ? anchor - first : last - anchor)
    if (endsAtAnchor) return { prevLogIndex: anchor - count, count }

    if (overshoots) this.#gapEnd = anchor
    const canFillGap = anchor < this.#gapEnd && this.#gapEnd <= last
    return { prevLogIndex: anchor, count: fillsGap && canFillGap ? this.#gapEnd - anchor : count }
  }

  /** A part of the leader's log to send to a follower, or all that the follower lacks. */
  batchOf(leaderLog: Log, followerLog: Log, extent?: "all"): Batch {
    const first = leaderLog.base.index
    const last = lastIndex(leaderLog)
    const shared = sharedUpTo(leaderLog, followerLog)
    const { prevLogIndex, count } =
      extent === "all" ? { prevLogIndex: shared, count: last - shared } : this.#chooseSpan(first, shared, last)

    // An entry that has crossed a network is another object, whose keys may be in another order.
    const entries = [...leaderLog.entries]
      .slice(prevLogIndex - first, prevLogIndex - first + count)
      .map(({ command, term }) => ({ command: typeof command === "object" ? copyOf(command) : command, term }))
    return { prevLogIndex, prevLogTerm: termAt(leaderLog, prevLogIndex) ?? 0, entries }
  }

  #uncompacted(log: Log): Log {
    const { base, entries } = truncatedAt(this.committed, log.base.index)
    return { base, entries: entries.length === 0 ? log.entries : entries.concat(log.entries) }
  }
}

/** A shallow copy. An object's keys are reversed. */
function copyOf(command: Extract<Json, object | null>): Json {
  if (command === null) return null
  if (Array.isArray(command)) return [...command]
  return Object.fromEntries(Object.entries(command).reverse())
}
