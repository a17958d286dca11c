/**
 * Invents a valid history of a cluster (see `history.ts`) for a random run of the safety tests. The run takes the logs
 * of its servers and the entries of its messages from this history.
 *
 * A new leader's log begins as a prefix of an earlier leader's log, has all committed entries, and afterwards only
 * grows. So all logs and messages taken from here satisfy Log Matching and Leader Completeness (Figure 3).
 *
 * The code often draws a random choice before it knows whether it needs it. That is deliberate: a run is shrunk by
 * changing its recorded choices (see `choices.ts`). If one choice decided whether another is drawn, changing it would
 * give all later choices a different meaning.
 */
import type { Index, Json, Log, Term } from "../../../projects/03-planning/contract.ts"
import { emptyJsonValues, entryOf } from "../raft/build.ts"
import { lastIndex } from "../reference.ts"
import type { Choices } from "./choices.ts"
import { History } from "./history.ts"
import { batchOf, compactedTo, truncatedAt, sharedUpTo, type Batch } from "./logs.ts"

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
/** An object that has all the `specialKeys`, and `value`. */
const withSpecialKeys = (value: Json): Json => ({ ...Object.fromEntries(specialKeys.map((key) => [key, 1])), value })

/** A long string. Two such strings differ only in the middle, so comparing their starts or ends confuses them. */
const longText = (middle: string): string => "x".repeat(1000) + middle + "x".repeat(1000)

/**
 * Commands that faulty code easily drops, converts, confuses or truncates. `null`, the command of a no-op entry, is
 * listed several times to make it the likeliest. The list has no number with a fractional part, because such a number
 * may not come back unchanged from a solution in Python or Go.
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

/** Only this many entries at the start of a batch get one of the `edgeCaseCommands`. */
const edgeCaseCommandsPerBatch = 4

/** The invented history of one random run. It grows as the run goes on. */
export class LeaderLogs extends History {
  readonly #choose: Choices
  /** If set, clients propose this same command throughout the run. */
  readonly #repeatedCommand: Json | undefined
  /**
   * The `prevLogIndex` of the latest batch that began after an entry which the follower lacked. A later batch may be
   * made to end exactly there, which exposes a follower that has kept the refused entries.
   */
  #gapEnd: Index = 0

  /**
   * Invents the terms before the run, with up to `maxPastLeaders` leaders. In some runs, all logs begin with a base
   * (the last entry that a snapshot has replaced) at a random index and term. That is how a run gets large indexes
   * without long logs.
   */
  constructor(choose: Choices, maxPastLeaders = 3) {
    const hasBase = choose.chance(0.4)
    const base = { index: 1 + choose.usuallySmall(), term: 1 + choose.usuallySmall() }
    super(hasBase ? base : { index: 0, term: 0 })
    this.#choose = choose

    const repeats = choose.chance(0.2)
    const command = choose.pick(edgeCaseCommands)
    this.#repeatedCommand = repeats ? command : undefined

    if (hasBase && maxPastLeaders > 0) this.appendRandomEntries(this.latestTerm)
    for (let i = 0; i < maxPastLeaders; i++) {
      choose.beginGroup()
      if (choose.chance(0.6)) this.appendRandomEntries(this.termAfter(this.latestTerm))
    }
    choose.beginGroup()
  }

  /**
   * Chooses a term after `term`. Usually it is the next one. It may also be much higher, or begin with the same digits
   * (31 after 3), which exposes code that compares terms as text.
   */
  termAfter(term: Term): Term {
    const skips = this.#choose.chance(0.5)
    const looksAlike = this.#choose.chance(0.4)
    const gap = this.#choose.usuallySmall()
    if (!skips) return term + 1

    const start = looksAlike && term < 30 ? 10 * term : term
    return start + Math.max(1, gap)
  }

  /** Chooses a command for a client to propose. It is never `null`, which is reserved for no-op entries. */
  command(): Json {
    return this.#repeatedCommand ?? this.#choose.pick(edgeCaseCommands) ?? "y"
  }

  /** Returns the log of the leader of `term`. If that term has no leader yet, this invents one, and records its log. */
  logOf(term: Term): Log {
    // This log is chosen even if it is not needed: see the top of this file.
    const inherited = this.logBefore(term)
    if (!this.logs.has(term)) this.record(term, inherited)
    return this.logs.get(term) ?? inherited
  }

  /**
   * Chooses a log with which a server could win the election of `term`: the log of an earlier leader that has all
   * committed entries, perhaps without some of its uncommitted entries.
   */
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

  /** Makes the leader of `term` append a random number of entries, perhaps none. Returns its new log. */
  appendRandomEntries(term: Term): Log {
    const log = this.logOf(term)
    const count = this.#choose.batchLength()
    const hasEdgeCase = this.#choose.chance(0.2)
    const edgeCase = this.#choose.pick(edgeCaseCommands)
    const command = hasEdgeCase ? edgeCase : this.#repeatedCommand

    // `entryOf` gives an entry an empty value, such as `""` or `[]`, as its command if its selector ends in 20 to 31.
    // The selector is normally the entry's index. But then shrinking could not shorten a log below 20 entries without
    // losing a command that the failure needs. So the selector of the batch's last entry is recorded, and stays the
    // same when the log becomes shorter.
    const lastSelector = this.#choose.recordComputed((lastIndex(log) + count) % 100)
    // Only the last two digits of a selector matter. Adding a multiple of 100 keeps the number from being negative.
    const firstSelector = lastSelector + 1 - count + 100 * count

    const entries = [...log.entries]
    for (let i = 0; i < count; i++) {
      if (command !== undefined && i < edgeCaseCommandsPerBatch) entries.push({ term, command })
      else entries.push(entryOf(lastIndex(log) + 1 + i, term, firstSelector + i))
    }
    return this.record(term, { base: log.base, entries })
  }

  /**
   * Chooses the `leaderCommit` for a message from the leader of `term`, whose log is `log`. If that leader is the
   * latest one, it may first commit more entries. The result is sometimes lower than what is committed, as in a delayed
   * message.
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

  /**
   * Compacts a log as a snapshot would: discards a random number of entries from its start, perhaps none. Only
   * committed entries up to `index` can be discarded.
   */
  compact(log: Log, index: Index): Log {
    const maxDiscarded = Math.min(index, this.committedIn(log)) - log.base.index
    return compactedTo(log, log.base.index + this.#choose.upTo(maxDiscarded))
  }

  /**
   * Chooses which entries of the leader's log a batch contains. Most batches begin or end near `shared`.
   * @param first  the index of the base of the leader's log
   * @param shared  the last index up to which the follower's log equals the leader's
   * @param last  the leader's last index
   */
  #chooseSpan(first: Index, shared: Index, last: Index): { prevLogIndex: Index; count: number } {
    const choose = this.#choose
    const overshoots = choose.chance(0.2) && shared < last
    const endsAtAnchor = choose.chance(0.25)
    const fillsGap = choose.chance(0.5)

    // The batch either begins right after the index `anchor`, or ends at it. If `overshoots` is true, the anchor is
    // beyond `shared`, so the follower lacks the leader's entry at that index.
    const anchor = overshoots ? shared + 1 + choose.upTo(last - shared - 1) : shared - choose.upTo(shared - first)
    const count = choose.upTo(endsAtAnchor ? anchor - first : last - anchor)
    if (endsAtAnchor) return { prevLogIndex: anchor - count, count }

    if (overshoots) this.#gapEnd = anchor
    const canFillGap = anchor < this.#gapEnd && this.#gapEnd <= last
    return { prevLogIndex: anchor, count: fillsGap && canFillGap ? this.#gapEnd - anchor : count }
  }

  /**
   * Chooses consecutive entries of the leader's log to send to a follower.
   * @param extent  with `"all"`, the batch has exactly the entries that the follower lacks
   */
  chooseBatch(leaderLog: Log, followerLog: Log, extent?: "all"): Batch {
    const first = leaderLog.base.index
    const last = lastIndex(leaderLog)
    const shared = sharedUpTo(leaderLog, followerLog)
    const { prevLogIndex, count } =
      extent === "all" ? { prevLogIndex: shared, count: last - shared } : this.#chooseSpan(first, shared, last)
    return batchOf(leaderLog, prevLogIndex, count)
  }
}
