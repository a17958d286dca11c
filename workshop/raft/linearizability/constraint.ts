/** Restates the operations on one key in the form that the search for a linearizable order works with. */
import type { Operation } from "../../../projects/09-simulation/contract.ts"

/** `null`: the key does not exist (the initial state). */
export type Value = string | null

/** An operation as a constraint on the order: which values of the key allow it, and which value it leaves behind. */
export interface Constraint {
  readonly operation: Operation
  readonly invoked: number
  /** `null` if it never returned. */
  readonly returned: number | null
  /**
   * Whether it must have taken effect between `invoked` and `returned`. Such an operation is called *required*. An
   * *optional* one may never have taken effect.
   */
  readonly mustTakeEffect: boolean
  /** The value that the key must have beforehand; `undefined` if no particular value is needed. */
  readonly requiredValue: Value | undefined
  /** The value that the key must not have beforehand; `undefined` if no value is ruled out. */
  readonly forbiddenValue: Value | undefined
  /** The key's value afterwards; `undefined` if it is unchanged. */
  readonly newValue: string | undefined
}

/**
 * Converts an operation to a constraint. An operation that got no reply is optional, since it may never have taken
 * effect.
 */
export function toConstraint(operation: Operation): Constraint {
  const { invoked, returned } = operation
  const mustTakeEffect = returned !== null
  const constraint = {
    operation,
    invoked,
    returned,
    mustTakeEffect,
    requiredValue: undefined,
    forbiddenValue: undefined,
    newValue: undefined,
  }

  switch (operation.type) {
    case "read":
      return { ...constraint, requiredValue: mustTakeEffect ? operation.result : undefined }
    case "write":
      return { ...constraint, newValue: operation.value }
    case "cas": {
      const { expected, value, done } = operation
      if (done === false) return { ...constraint, forbiddenValue: expected }
      return { ...constraint, requiredValue: expected, newValue: value === expected ? undefined : value }
    }
  }
}

export function allows(value: Value, { requiredValue, forbiddenValue }: Constraint): boolean {
  return (requiredValue === undefined || value === requiredValue) && value !== forbiddenValue
}

/**
 * A search problem: do `constraints` have a valid order, given that the key's initial value is one of `initialValues`?
 */
export interface Problem {
  readonly constraints: readonly Constraint[]
  readonly initialValues: readonly Value[]
}

/**
 * Returns a weaker problem, in which only the operations in `kept` must have happened. If it has no valid order, the
 * original problem has none.
 *
 * Of the other operations, read-only ones are omitted and writes become optional. If a write returned before the first
 * operation in `kept` was invoked, only the value it may have left behind matters. This keeps problems small.
 */
export function weaken({ constraints, initialValues }: Problem, kept: ReadonlySet<Constraint>): Problem {
  let begin = Infinity
  let end = -Infinity
  for (const { invoked, returned } of kept) {
    begin = Math.min(begin, invoked)
    end = Math.max(end, returned ?? Infinity)
  }

  const others: Constraint[] = []
  /** The possible values at `begin`, each with the last time at which it may have been written. */
  const lastWritten = new Map(initialValues.map((value) => [value, -1]))
  for (const constraint of constraints) {
    const { invoked, returned, newValue } = constraint
    if (newValue === undefined || kept.has(constraint) || invoked > end) continue
    if (returned === null || returned >= begin) others.push({ ...constraint, mustTakeEffect: false })
    else lastWritten.set(newValue, Math.max(returned, lastWritten.get(newValue) ?? -1))
  }

  const latestFirst = [...lastWritten].sort(([, a], [, b]) => b - a)
  return { constraints: [...others, ...kept], initialValues: latestFirst.map(([value]) => value) }
}

/**
 * Returns all required operations, and the optional ones that may explain them. If every value is written only once,
 * those optional operations are the unanswered requests whose value was observed.
 *
 * A valid order stays valid when the other operations are removed. If an operation needs a certain value, the operation
 * that wrote that value is kept. A failed cas needs any value except its `forbiddenValue`, so there are three cases for
 * the change that comes before it:
 *
 * - A write, which overwrites any value. All writes are kept.
 * - A cas from the forbidden value to another. That cas is kept.
 * - A cas from some other value. It can go, because the failed cas allows that other value too.
 */
export function usefulConstraints({ constraints, initialValues }: Problem): readonly Constraint[] {
  const useful = new Set(constraints.filter(({ mustTakeEffect }) => mustTakeEffect))
  const optional = constraints.filter(({ mustTakeEffect, newValue }) => !mustTakeEffect && newValue !== undefined)
  const byNewValue = groupBy<Constraint, Value | undefined>(optional, ({ newValue }) => newValue)
  const byRequiredValue = groupBy(optional, ({ requiredValue }) => requiredValue)
  const possible = new Set<Value | undefined>([...initialValues, ...constraints.map(({ newValue }) => newValue)])

  const add = (more: readonly Constraint[] = []) => {
    for (const constraint of more) useful.add(constraint)
  }
  // The set grows during this loop, since anything a useful operation needs is also useful.
  for (const { requiredValue, forbiddenValue } of useful) {
    if (requiredValue !== undefined) add(byNewValue.get(requiredValue))
    if (forbiddenValue !== undefined && possible.has(forbiddenValue)) {
      add(byRequiredValue.get(forbiddenValue))
      add(byRequiredValue.get(undefined)) // overwrites
    }
  }
  return constraints.filter((constraint) => useful.has(constraint))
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
