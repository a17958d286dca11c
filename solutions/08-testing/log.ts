// Functions that read and compare logs. In your own code, take `lastIndex` and `termAt` from `#04-the-log`, as the
// skeletons do. We have copies because our checker also judges other people's project 4, and a bug there must not
// change its verdict. Our `termAt` returns `undefined` where project 4's returns `null`.

import { isDeepStrictEqual } from "node:util"
import type { Entry, Index, Log, Term } from "../../projects/03-planning/contract.ts"

/** The index of the last entry, or the base's index if there are no entries. */
export function lastIndex({ base, entries }: Log): Index {
  return base.index + entries.length
}

/** Returns `undefined` for an index that is compacted, or past the end. */
export function entryAt({ base, entries }: Log, index: Index): Entry | undefined {
  return entries[index - base.index - 1]
}

/** Like `entryAt(log, index)?.term`, but also knows the term at the base. */
export function termAt(log: Log, index: Index): Term | undefined {
  return index === log.base.index ? log.base.term : entryAt(log, index)?.term
}

/** Whether two entries have the same term and command. Property order within a command does not matter. */
export function sameEntry(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a === b) return true
  if (a?.term !== b?.term) return false
  return a?.command === b?.command || isDeepStrictEqual(a?.command, b?.command)
}

/**
 * The last index, up to `upTo`, at which two logs differ; `null` if there is none. Entries replaced by a snapshot are
 * ignored.
 */
export function lastDifference(a: Log, b: Log, upTo: Index): Index | null {
  if (a === b) return null
  for (let index = upTo; index > Math.max(a.base.index, b.base.index); index--) {
    if (!sameEntry(entryAt(a, index), entryAt(b, index))) return index
  }
  return null
}
