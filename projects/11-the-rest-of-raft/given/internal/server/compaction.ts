import type { FullNode } from "../../../contract.ts"
import { entryText } from "../../text.ts"

/** The maximum log length, in characters, regardless of the snapshot's size. */
const longestLog = 16 * 1024 * 1024

/**
 * The bounds on the number of entries at which a log is compacted. An upper bound is needed because each append copies
 * the array.
 */
const fewestEntries = 2_000
const mostEntries = 20_000

/** The size of an entry is estimated from this many of the latest ones. */
const sampleSize = 8

/**
 * Provided. Returns the default for `compactAt`, the number of applied entries at which the log is compacted. A
 * snapshot always contains the whole state, so compaction waits until the log is as long as the snapshot. This way, the
 * total cost of snapshots is at most twice the data that would be written anyway (section 7).
 */
export function defaultCompactAt({ snapshot, log }: Pick<FullNode, "snapshot" | "log">): number {
  const sample = log.entries.slice(-sampleSize)
  const sampleLength = sample.reduce((length, entry) => length + entryText(entry).length, 1) // never 0
  const entryLength = sampleLength / Math.max(1, sample.length)

  const wanted = Math.max(fewestEntries, snapshot.data.length / entryLength)
  const allowed = Math.min(longestLog / entryLength, mostEntries)
  return Math.ceil(Math.min(wanted, allowed))
}
