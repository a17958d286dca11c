/** The logs and messages of the safety tests' scripted runs, at any scale (see `scales.ts`). */
import type { Entry, Index, Log, Term } from "../../../projects/03-planning/contract.ts"
import { lastIndex } from "../reference.ts"
import { batchOf, lastTermOf, type Batch } from "./logs.ts"
import { newEntriesOf, stretchOf, type Scale } from "./scales.ts"

/**
 * The logs of two successive leaders. Each began with the entries of `shared`, and then appended entries of its own
 * term. With `entries` 3, they are:
 *
 *     shared   1 2 3
 *     oldLog   1 2 3 4 4 4
 *     newLog   1 2 3 6 6 6
 */
interface DivergedLogs {
  readonly shared: Log
  readonly oldLog: Log
  readonly oldTerm: Term
  readonly newLog: Log
  readonly newTerm: Term
}

/** How far a log's base is below `crossing`. The indexes and terms then cross it where the two logs differ. */
const baseBelowCrossing = 5

/** The base of all logs in a scripted run. */
function baseOf({ crossing }: Scale): Log["base"] {
  const start = Math.max(0, crossing - baseBelowCrossing)
  return { index: start, term: start }
}

const followedBy = (log: Log, entries: readonly Entry[]): Log => ({
  base: log.base,
  entries: [...log.entries, ...entries],
})

export function divergedLogs(scale: Scale): DivergedLogs {
  const base = baseOf(scale)
  const shared = { base, entries: stretchOf(base.index + 1, scale.entries, (nth) => base.term + 1 + nth) }
  const firstDifference = lastIndex(shared) + 1

  const oldTerm = lastTermOf(shared) + 1
  const oldEntries = stretchOf(firstDifference, scale.entries, () => oldTerm)

  const newTerm = oldTerm + scale.termGap
  const newEntries = newEntriesOf(scale, firstDifference, newTerm)
  return { shared, oldTerm, oldLog: followedBy(shared, oldEntries), newTerm, newLog: followedBy(shared, newEntries) }
}

/** Project 5's `maxEntries`. A batch of just this length is full, and code may treat it in a special way. */
const fullBatch = 100

/** The longest message that project 4's spec allows. */
const longestBatch = 12_000

/** The messages with which the new leader repairs a follower that has `oldLog`, in the order in which they arrive. */
export function repairOf({ shared, newLog }: DivergedLogs): readonly [Batch, ...Batch[]] {
  const start = shared.base.index
  const lastShared = lastIndex(shared)
  const end = lastIndex(newLog)
  const between = (prevLogIndex: Index, last: Index): Batch =>
    batchOf(newLog, prevLogIndex, Math.min(last - prevLogIndex, longestBatch))

  const repeatsFullBatch = between(start, Math.min(start + fullBatch, lastShared))
  const heartbeat = between(end, end)

  return [
    // The follower has other entries at both of these indexes, so it must refuse.
    heartbeat,
    between(lastShared + 1, lastShared + 2),
    // These only repeat entries. The follower must not remove, confirm or commit what follows them.
    repeatsFullBatch,
    between(lastShared, lastShared),
    // Only the last entry of this message is new. It replaces all the entries of the old leader.
    between(Math.max(start, lastShared + 1 - longestBatch), lastShared + 1),
    // Now the heartbeat would leave a gap.
    heartbeat,
    between(lastShared + 1, end),
    // This copy arrives late.
    repeatsFullBatch,
  ]
}
