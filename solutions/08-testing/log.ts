// Functions that read and compare logs. In your own code, take `lastIndex` and `termAt` from `#04-the-log`, if you
// need them. We have copies because our checker also judges other people's project 4, and a bug there must not
// change its verdict. Our `termAt` returns `undefined` where project 4's returns `null`.

import type { Index, Log, Term } from "../../projects/03-planning/contract.ts"
import { entryAt, sameEntry } from "../../projects/08-testing/given/entries.ts"

/** The index of the last entry, or the base's index if there are no entries. */
export function lastIndex({ base, entries }: Log): Index {
  return base.index + entries.length
}

/** Like `entryAt(log, index)?.term`, but also knows the term at the base. */
export function termAt(log: Log, index: Index): Term | undefined {
  return index === log.base.index ? log.base.term : entryAt(log, index)?.term
}

/**
 * The last index, up to `upTo`, at which two logs differ; `null` if there is none. Entries replaced by a snapshot are
 * ignored. `withIndexes` and `lacks` can tell you the same, but this loop is faster on the long logs of project 9.
 */
export function lastDifference(a: Log, b: Log, upTo: Index): Index | null {
  if (a === b) return null
  for (let index = upTo; index > Math.max(a.base.index, b.base.index); index--) {
    if (!sameEntry(entryAt(a, index), entryAt(b, index))) return index
  }
  return null
}
