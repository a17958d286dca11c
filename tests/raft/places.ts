import type { Index, Term } from "../../projects/03-planning/contract.ts"

/** Offsets to add to all indexes and terms in a small example. */
export interface Place {
  readonly indexes: Index
  readonly terms: Term
}

/** Offsets near digit and bit boundaries, where bugs often appear. */
export const places: readonly [Place, ...Place[]] = [
  { indexes: 0, terms: 0 },
  { indexes: 7, terms: 7 },
  { indexes: 97, terms: 97 },
  { indexes: 2 ** 31 - 5, terms: 2 ** 31 - 3 },
  { indexes: 2 ** 32 - 5, terms: 2 ** 32 - 3 },
]

/** Adds the offsets to the indexes and terms in a log, server or event. Indexes and terms are recognized by their field names. */
export function moved<T extends object>(data: T, { indexes, terms }: Place): T {
  const text = JSON.stringify(data, (name, value: unknown) => {
    if ((name === "nextIndex" || name === "matchIndex") && typeof value === "object")
      return Object.fromEntries(Object.entries(value ?? {}).map(([peer, index]) => [peer, Number(index) + indexes]))
    if (typeof value !== "number") return value
    if (/^(term|\w+Term)$/.test(name)) return value + terms
    return /^(index|\w+Index|lastApplied|leaderCommit)$/.test(name) ? value + indexes : value
  })
  return JSON.parse(text) as T
}
