import fc from "fast-check"
import type { Term } from "../../projects/03-planning/contract.ts"

export { merge, termLists } from "./reference.ts"

/** Logs for `forAll`, each represented as a list of its entries' terms. */

const increments = fc.array(fc.integer({ min: 0, max: 1 }), { maxLength: 5 })

const rising = (from: Term, steps: readonly number[]): readonly Term[] => steps.map((up) => (from += up))

export const logs = increments.map((steps) => rising(1, steps))

/**
 * The logs of a follower and a leader, and the text of an AppendEntries with some of the leader's entries. `fits` is
 * true if the follower has the entry before the new ones.
 */
export const logPairs = fc
  .record({ shared: increments, led: increments, lagging: increments, prev: fc.nat(10), count: fc.nat(5) })
  .map(({ shared, led, lagging, prev, count }) => {
    // After the shared entries, the two logs have no terms in common because of Election Safety.
    const both = rising(1, shared)
    const top = (both.at(-1) ?? 1) + 1
    const theirs = [...both, ...rising(top, led).map((term) => 2 * term)]
    const mine = [...both, ...rising(top, lagging).map((term) => 2 * term + 1)]
    const index = Math.min(prev, theirs.length)
    const term = theirs[index - 1] ?? 0
    const newEntries = theirs.slice(index, index + count)
    const message = `AppendEntries, prevLog ${index}/${term}, entries ${newEntries.join(" ")}`
    return { mine, theirs, message, fits: index === 0 || mine[index - 1] === term, lastNew: index + newEntries.length }
  })

export const formatLogs = ({ mine, theirs }: Record<"mine" | "theirs", readonly Term[]>): string =>
  `a follower with terms ${String(mine)}, a leader with ${String(theirs)}`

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
