/** Turns a small example into one with large indexes and terms. */
import type { Index, Term } from "../../../projects/03-planning/contract.ts"

/** Offsets to add to all indexes and terms in a small example. */
interface Offsets {
  readonly indexes: Index
  readonly terms: Term
}

/**
 * Offsets that put the numbers of a small example just below 10, 100, 2^31 and 2^32, so that some of them cross these
 * boundaries. That exposes code that compares numbers as text or truncates them to 32 bits.
 */
export const boundaryOffsets: readonly [Offsets, ...Offsets[]] = [
  { indexes: 0, terms: 0 },
  { indexes: 7, terms: 7 },
  { indexes: 97, terms: 97 },
  { indexes: 2 ** 31 - 5, terms: 2 ** 31 - 3 },
  { indexes: 2 ** 32 - 5, terms: 2 ** 32 - 3 },
]

/**
 * Adds the offsets to the indexes and terms in a log, server or event. Indexes and terms are recognized by their field
 * names.
 */
export function withOffsets<T extends object>(data: T, offsets: Offsets): T {
  return addOffsets(data, "", offsets) as T
}

const indexField = /^(index|\w+Index|lastApplied|leaderCommit)$/

/** Copies `value`, which is held by a field called `name`, and adds the offsets. */
function addOffsets(value: unknown, name: string, offsets: Offsets): unknown {
  if (typeof value === "number") {
    if (name === "term" || name.endsWith("Term")) return value + offsets.terms
    return indexField.test(name) ? value + offsets.indexes : value
  }
  if (typeof value !== "object" || value === null || name === "command") return value
  if (Array.isArray(value)) return value.map((item) => addOffsets(item, "", offsets))

  // The keys of these two records are server ids, so their values are recognized by the record's name.
  const isByPeer = name === "nextIndex" || name === "matchIndex"
  const copy: Record<string, unknown> = {}
  for (const [key, part] of Object.entries(value)) copy[key] = addOffsets(part, isByPeer ? name : key, offsets)
  return copy
}
