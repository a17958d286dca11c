import type { Entry, Index, Json, Log, Term } from "../../../projects/03-planning/contract.ts"
import { blankCommands, endOf, logOf, termIn, withCommand } from "../build.ts"
import { formatLog } from "../format.ts"
import { moved, type Place } from "../places.ts"
import { entryAt, sameEntry } from "../reference.ts"

/**
 * Logs for the safety checks, and what must never happen to them. All can occur in a correct cluster whose latest term is 5. None depends
 * on a seed, so the same work is called unsafe in every run.
 */

/** Places at which a term or an index gains a digit or a bit. */
const farPlaces: readonly Place[] = [
  { indexes: 7, terms: 7 },
  { indexes: 6, terms: 4 },
  { indexes: 997, terms: 1018 },
  { indexes: 2 ** 31 - 4, terms: 2 ** 31 - 6 },
]

/** The examples as they are, which are the easiest to read, and then about a third of them again, with large indexes and terms. */
export function nearAndFar<T extends object>(examples: readonly T[]): readonly T[] {
  const far = farPlaces.flatMap((place, i) =>
    examples.filter((_, n) => n % 13 === 3 * i).map((example) => moved(example, place)),
  )
  return [...examples, ...far]
}

/** The example at every one of those places. */
export const everywhere = <T extends object>(example: T): readonly T[] => [
  example,
  ...farPlaces.map((place) => moved(example, place)),
]

/** Commands that are easily dropped, converted or cut short. */
export const oddCommands: readonly Json[] = [...blankCommands, "5", "x".repeat(2000), { set: ["x", 1] }]

export const repeated = (term: Term, count: number): readonly Term[] => Array<Term>(count).fill(term)

/** The same log, without its entries up to `index`. */
export function compactedTo(log: Log, index: Index): Log {
  return { base: { index, term: termIn(log, index) ?? 0 }, entries: log.entries.slice(index - log.base.index) }
}

/** A follower's log, its leader's, and a part of the leader's that arrives in a message. */
export interface Delivery {
  readonly mine: Log
  readonly theirs: Log
  readonly prevIndex: Index
  readonly prevTerm: Term
  readonly entries: readonly Entry[]
}

function deliveryOf(mine: Log, theirs: Log, prevIndex: Index, count: number): Delivery {
  // An entry that has crossed a network is another object, whose keys may be in another order.
  const entries = theirs.entries.slice(prevIndex, prevIndex + count).map(({ command, term }) => ({ command, term }))
  return { mine, theirs, prevIndex, prevTerm: termIn(theirs, prevIndex) ?? 0, entries }
}

const leaderTerms = [1, 1, 3, 5, 5]

/** Shorter than the leader's log, as long, and longer; and with conflicts at its start, in its middle and at its end. */
const followerTerms = [
  ...[[], [1], [1, 1], [1, 1, 3], [1, 1, 3, 5], leaderTerms],
  ...[
    [2, 2],
    [1, 1, 1],
    [1, 1, 4, 4],
    [1, 1, 3, 3],
    [1, 1, 2, 2, 2, 2],
  ],
]

/** @param most  the most entries in one message */
export function deliveries(most: number): readonly Delivery[] {
  const theirs = logOf(...leaderTerms)
  const small = followerTerms.flatMap((terms) =>
    [0, 1, 2, 3, 4, 5].flatMap((prevIndex) => {
      const counts = new Set([0, 1, 2, 5].map((count) => Math.min(count, 5 - prevIndex)))
      return [...counts].map((count) => deliveryOf(logOf(...terms), theirs, prevIndex, count))
    }),
  )
  const compacted = small
    .filter(({ mine }, i) => i % 3 === 0 && sharedUpTo(mine, theirs) >= 2)
    .map((each) => ({ ...each, mine: compactedTo(each.mine, 2) }))
  const odd = oddCommands.flatMap((command) => {
    const [mine, whole] = [withCommand(logOf(1, 1, 2), command), withCommand(theirs, command)]
    return [deliveryOf(mine, whole, 2, 3), deliveryOf(whole, whole, 1, 1)]
  })
  const long = logOf(...repeated(1, 1200), ...repeated(5, 300))
  const behind = logOf(...repeated(1, 1300))
  const large = [deliveryOf(behind, long, Math.max(0, 1250 - most), most), deliveryOf(long, long, 1, 1)]
  return [...nearAndFar([...small, ...compacted]), ...odd, ...large]
}

/** The last index up to which two logs are the same. Entries before a base were committed, so they are. */
export function sharedUpTo(one: Log, other: Log): Index {
  if (one === other) return endOf(one)
  let index = Math.max(one.base.index, other.base.index)
  while (index < endOf(one) && sameEntry(entryAt(one, index + 1), entryAt(other, index + 1))) index++
  return index
}

/** Whether `log` has everything that `start` has, up to `index`. */
export function keeps(log: Log, start: Log, index = endOf(start)): boolean {
  return log.base.index === start.base.index && log.base.term === start.base.term && sharedUpTo(start, log) >= index
}

/** Describes the loss of an entry that the follower and its leader both had. */
export function findLoss(mine: Log, theirs: Log, after: Log): string | null {
  if (after === mine) return null
  const shared = sharedUpTo(mine, theirs)
  if (keeps(after, mine, shared)) return null
  return `the log was the same as the leader's up to index ${shared}, and has lost some of that: now a ${formatLog(after)}`
}

/** Describes a log that is neither the start of the follower's old log nor the start of its leader's. */
export function findMixture(mine: Log, theirs: Log, after: Log): string | null {
  if ([mine, theirs].some((log) => sharedUpTo(after, log) === endOf(after))) return null
  return `a ${formatLog(after)}, whose entry ${sharedUpTo(after, theirs) + 1} is not the leader's, and which is not the old log either`
}
