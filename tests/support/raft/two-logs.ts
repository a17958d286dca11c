/** Random logs for property-based tests (`forAll`), each represented as a list of its entries' terms. */
import fc from "fast-check"
import type { Term } from "../../../projects/03-planning/contract.ts"
import { logOf } from "./build.ts"
import { canCoexist } from "../reference.ts"
import { formatList } from "../tables/words.ts"

export { merge, termLists } from "../reference.ts"

/** Up to five numbers, each 0 or 1: by how much each entry's term exceeds that of the entry before it. */
const increments = fc.array(fc.integer({ min: 0, max: 1 }), { maxLength: 5 })

/** The running totals of `termIncrements`, starting at `from`: from 1, the increments 0 1 0 give the terms 1 2 2. */
function rising(from: Term, termIncrements: readonly number[]): readonly Term[] {
  let term = from
  return termIncrements.map((increment) => {
    term += increment
    return term
  })
}

/** A random log of up to five entries. */
const logs = increments.map((termIncrements) => rising(1, termIncrements))

/** Two random logs that servers of one cluster can have. */
export const logsOfOneCluster = fc
  .tuple(logs, logs)
  .filter(([one, other]) => canCoexist(logOf(...one), logOf(...other)))

/**
 * The logs of a follower and a leader, and `message`, an AppendEntries with some of the leader's entries in the
 * notation of `../tables/rows.ts`. `fits` is true if the follower has the entry before the new ones. `lastNew` is the
 * index of the message's last entry.
 */
export const logPairs = fc
  .record({ shared: increments, leaderOnly: increments, followerOnly: increments, prev: fc.nat(10), count: fc.nat(5) })
  .map(({ shared, leaderOnly, followerOnly, prev, count }) => {
    // After the shared entries, the logs have no term in common (Election Safety): one has even terms, the other odd.
    const both = rising(1, shared)
    const top = (both.at(-1) ?? 1) + 1
    const leaderTerms = [...both, ...rising(top, leaderOnly).map((term) => 2 * term)]
    const followerTerms = [...both, ...rising(top, followerOnly).map((term) => 2 * term + 1)]

    const index = Math.min(prev, leaderTerms.length)
    const term = leaderTerms[index - 1] ?? 0
    const newEntries = leaderTerms.slice(index, index + count)
    const message = `AppendEntries, prevLog ${index}/${term}, entries ${formatList(newEntries)}`
    const fits = index === 0 || followerTerms[index - 1] === term
    return { followerTerms, leaderTerms, message, fits, lastNew: index + newEntries.length }
  })

export interface LogPair {
  readonly followerTerms: readonly Term[]
  readonly leaderTerms: readonly Term[]
}

export const formatLogs = ({ followerTerms, leaderTerms }: LogPair): string =>
  `a follower with terms ${String(followerTerms)}, a leader with ${String(leaderTerms)}`

/** Figure 7: the logs of a new leader and its possible followers. */
export const figure7 = {
  leader: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
  a: [1, 1, 1, 4, 4, 5, 5, 6, 6],
  b: [1, 1, 1, 4],
  c: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
  d: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
  e: [1, 1, 1, 4, 4, 4, 4],
  f: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
} as const
