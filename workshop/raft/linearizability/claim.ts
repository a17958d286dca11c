/** Restates the operations on one key in the form that the search for a linearizable order works with. */
import type { Operation } from "../../../projects/09-simulation/contract.ts"

/** `null`: the key does not exist (the initial state). */
export type Value = string | null

/** An operation as the search sees it: which values of the key allow it, and which value it leaves behind. */
export interface Claim {
  readonly operation: Operation
  readonly invoked: number
  /** `null` if it never returned. */
  readonly returned: number | null
  /** Whether it must have taken effect between `invoked` and `returned`. If not, it may never have taken effect. */
  readonly required: boolean
  /** The value that the key must have beforehand; `undefined` if no particular value is needed. */
  readonly needs: Value | undefined
  /** The value that the key must not have beforehand; `undefined` if no value is ruled out. */
  readonly refuses: Value | undefined
  /** The key's value afterwards; `undefined` if it is unchanged. */
  readonly leaves: string | undefined
}

/** An operation that got no reply may or may not have taken effect. */
export function toClaim(operation: Operation): Claim {
  const { invoked, returned } = operation
  const required = returned !== null
  const claim = { operation, invoked, returned, required, needs: undefined, refuses: undefined, leaves: undefined }

  switch (operation.type) {
    case "read":
      return { ...claim, needs: required ? operation.result : undefined }
    case "write":
      return { ...claim, leaves: operation.value }
    case "cas": {
      const { expected, value, done } = operation
      if (done === false) return { ...claim, refuses: expected }
      return { ...claim, needs: expected, leaves: value === expected ? undefined : value }
    }
  }
}

export function allows(value: Value, { needs, refuses }: Claim): boolean {
  return (needs === undefined || value === needs) && value !== refuses
}

/** A search problem: do `claims` have a valid order, given that the key's initial value is one of `starts`? */
export interface Problem {
  readonly claims: readonly Claim[]
  readonly starts: readonly Value[]
}

/**
 * Returns a weaker problem, in which only the operations in `kept` must have happened. If it has no valid order, the
 * original problem has none.
 *
 * Of the other operations, read-only ones are omitted and writes become optional. If a write returned before the first
 * operation in `kept` was invoked, only the value it may have left behind matters. This keeps problems small.
 */
export function weaken({ claims, starts }: Problem, kept: ReadonlySet<Claim>): Problem {
  let begin = Infinity
  let end = -Infinity
  for (const { invoked, returned } of kept) {
    begin = Math.min(begin, invoked)
    end = Math.max(end, returned ?? Infinity)
  }

  const others: Claim[] = []
  /** The possible values at `begin`, each with the last time at which it may have been written. */
  const lastWritten = new Map(starts.map((value) => [value, -1]))
  for (const claim of claims) {
    const { invoked, returned, leaves } = claim
    if (leaves === undefined || kept.has(claim) || invoked > end) continue
    if (returned === null || returned >= begin) others.push({ ...claim, required: false })
    else lastWritten.set(leaves, Math.max(returned, lastWritten.get(leaves) ?? -1))
  }

  const latestFirst = [...lastWritten].sort(([, a], [, b]) => b - a)
  return { claims: [...others, ...kept], starts: latestFirst.map(([value]) => value) }
}

/**
 * Returns all required operations, and the optional ones that may explain them. If every value is written only once,
 * those optional operations are the unanswered requests whose value was observed.
 *
 * A valid order stays valid when the other operations are removed. If an operation needs a certain value, the operation
 * that wrote that value is kept. If it needs any value except one, it follows either an overwrite (all of which are
 * kept), a change from exactly that value (which is kept), or some other change, in which case the earlier value was
 * already allowed.
 */
export function usefulClaims({ claims, starts }: Problem): readonly Claim[] {
  const useful = new Set(claims.filter(({ required }) => required))
  const optional = claims.filter(({ required, leaves }) => !required && leaves !== undefined)
  const byValueLeft = groupBy<Claim, Value | undefined>(optional, ({ leaves }) => leaves)
  const byValueNeeded = groupBy(optional, ({ needs }) => needs)
  const possible = new Set<Value | undefined>([...starts, ...claims.map(({ leaves }) => leaves)])

  const add = (more: readonly Claim[] = []) => {
    for (const claim of more) useful.add(claim)
  }
  // The set grows during this loop, since anything a useful operation needs is also useful.
  for (const { needs, refuses } of useful) {
    if (needs !== undefined) add(byValueLeft.get(needs))
    if (refuses !== undefined && possible.has(refuses)) {
      add(byValueNeeded.get(refuses))
      add(byValueNeeded.get(undefined)) // overwrites
    }
  }
  return claims.filter((claim) => useful.has(claim))
}

export function groupBy<T, Key>(list: readonly T[], keyOf: (item: T) => Key): ReadonlyMap<Key, readonly T[]> {
  const groups = new Map<Key, T[]>()
  for (const item of list) {
    const key = keyOf(item)
    const group = groups.get(key)
    if (group) group.push(item)
    else groups.set(key, [item])
  }
  return groups
}
