import type { Index, Log } from "../../03-planning/contract.ts"
import type { FullNode } from "../contract.ts"
import { sizeOf } from "./states.ts"
import { entryText } from "./text.ts"

/** The maximum log length, in characters, regardless of the snapshot's size. */
const longestLog = 16 * 1024 * 1024

/** The maximum log length while a follower still needs the log. Sending that follower the whole state would cost much more. */
const longestForOthers = 4 * longestLog

/** The maximum number of entries in a log. A limit is needed because each append copies the array. */
const mostEntries = 20_000

/**
 * Given. Returns how many entries a log may have before it is compacted. A snapshot always contains the whole state, so
 * compaction waits until the log is as long as the snapshot. This way, the total cost of snapshots is at most twice the data that
 * would be written anyway (section 7).
 * @param least  the minimum threshold, which applies when the state is small
 */
export function worthCompacting(least: number, { snapshot, log }: Pick<FullNode, "snapshot" | "log">): number {
  const average = averageOf(log)
  return Math.ceil(Math.min(Math.max(least, sizeOf(snapshot.data) / average), longestLog / average, mostEntries))
}

/**
 * Given. Whether a follower still needs entries up to `index` and the log is smaller than the snapshot. A follower that
 * needs older entries is sent the snapshot anyway.
 */
export function isNeeded(
  { id, role, matchIndex, log, snapshot }: Pick<FullNode, "id" | "role" | "matchIndex" | "log" | "snapshot">,
  index: Index,
): boolean {
  const longest = Math.min(longestForOthers, sizeOf(snapshot.data))
  if (role !== "leader" || log.entries.length * averageOf(log) > longest) return false
  return Object.entries(matchIndex).some(
    ([peer, match]) => peer !== id && match > 0 && match >= log.base.index && match < index,
  )
}

/** Returns the average entry length, in characters. */
function averageOf({ entries }: Log): number {
  const last = entries.slice(-8)
  return last.reduce((length, entry) => length + entryText(entry).length, 1) / Math.max(1, last.length)
}
