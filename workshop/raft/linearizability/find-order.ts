/** The search at the heart of the linearizability checker: it looks for a valid order of the operations on one key. */
import { allows, usefulConstraints, type Constraint, type Problem, type Value } from "./constraint.ts"

/** A call or a return. */
interface Event {
  readonly constraint: Constraint
  readonly isCall: boolean
  readonly time: number
}

/** The state of a partially built order just before an event. */
interface SearchState {
  /** The index of that event in the list of all events. */
  readonly at: number
  readonly value: Value
  /** The pending operations that can still change the value. */
  readonly mayApply: readonly Constraint[]
  /** The pending operations that must still take effect. */
  readonly mustApply: readonly Constraint[]
}

interface Result {
  /** Whether there is a valid order, which may omit optional operations; absent if the search gave up. */
  readonly found?: boolean
  /** The operation at which the search is stuck. The required operations that return before it have a valid order. */
  readonly stuck?: Constraint | undefined
}

/**
 * Searches for a valid order: operations take effect one at a time, each between its invocation and its return.
 *
 * This is Wing and Gong's search, with Lowe's cache of visited states. It proceeds event by event. When an operation
 * returns, either that operation or another pending one takes effect. Three additional rules prune the search. Each
 * skips an order only if an equally good one is still tried:
 *
 * 1. A read-only operation takes effect as soon as the value allows, since it cannot block any other operation.
 * 2. An overwrite whose value is never observed may have happened just before another overwrite. So when one takes
 *   effect, all other pending overwrites become optional.
 * 3. A state can be skipped if an earlier one at the same event had the same value, a subset of its required
 *   operations, and a superset of its available ones.
 *
 * Wing and Gong, "Testing and verifying concurrent objects", 1993: https://doi.org/10.1006/jpdc.1993.1015
 * Lowe, "Testing for linearizability", 2017: https://doi.org/10.1002/cpe.3928
 */
export function findOrder(problem: Problem, maxSteps: number): Result {
  const events = eventsOf(usefulConstraints(problem))
  /** The states to continue from; the most promising one is last. */
  const stack: SearchState[] = problem.initialValues
    .toReversed()
    .map((value) => ({ at: 0, value, mayApply: [], mustApply: [] }))
  const seen = new Map<string, SearchState[]>()
  let furthest = 0

  for (let steps = 0; steps < maxSteps; steps++) {
    let state = stack.pop()
    if (!state) return { found: false, stuck: events[furthest]?.constraint }

    let event = events[state.at]
    while (event?.isCall) {
      state = afterCall(event.constraint, state)
      event = events[state.at]
    }
    if (!event) return { found: true }

    furthest = Math.max(furthest, state.at)
    const next = movesAt(event.constraint, state).filter((successor) => recordIfNew(successor, seen))
    stack.push(...next.reverse())
  }

  return { stuck: events[furthest]?.constraint }
}

const isSubset = (part: readonly Constraint[], whole: readonly Constraint[]): boolean =>
  part.every((constraint) => whole.includes(constraint))

/** Records a state, unless rule 3 of `findOrder` lets the search skip it. Returns whether it was recorded. */
function recordIfNew(state: SearchState, all: Map<string, SearchState[]>): boolean {
  const name = `${state.at} ${JSON.stringify(state.value)}`
  const seen = all.get(name) ?? []
  if (
    seen.some(({ mayApply, mustApply }) => isSubset(state.mayApply, mayApply) && isSubset(mustApply, state.mustApply))
  ) {
    return false
  }

  all.set(name, [...seen, state])
  return true
}

/** The state after an operation is invoked. */
function afterCall(constraint: Constraint, { at, value, mayApply, mustApply }: SearchState): SearchState {
  const isReadOnly = constraint.newValue === undefined
  const isDone = !constraint.mustTakeEffect || (isReadOnly && allows(value, constraint))
  return {
    at: at + 1,
    value,
    mayApply: isReadOnly ? mayApply : [...mayApply, constraint],
    mustApply: isDone ? mustApply : [...mustApply, constraint],
  }
}

/** The states that can follow when an operation returns, with the most promising one first. */
function movesAt(constraint: Constraint, state: SearchState): readonly SearchState[] {
  const { at, value, mayApply, mustApply } = state
  const later = { ...state, at: at + 1, mayApply: mayApply.filter((other) => other !== constraint) }
  if (!mayApply.includes(constraint) && !mustApply.includes(constraint)) return [later]

  const moves: SearchState[] = []
  for (const pending of mayApply) {
    if (pending.newValue !== undefined && allows(value, pending)) moves.push(apply(pending, pending.newValue, state))
  }
  return mustApply.includes(constraint) ? moves : [...moves, later]
}

/** Applies an operation, along with the read-only operations that observe its value and the writes it overwrites. */
function apply(constraint: Constraint, value: string, { at, mayApply, mustApply }: SearchState): SearchState {
  const stillRequired = mustApply.filter((other) => {
    if (other.newValue === undefined) return !allows(value, other)
    return other !== constraint && !(overwrites(constraint) && overwrites(other))
  })
  return { at, value, mayApply: mayApply.filter((other) => other !== constraint), mustApply: stillRequired }
}

/** Whether an operation sets the value unconditionally. */
const overwrites = ({ newValue, requiredValue }: Constraint): boolean =>
  newValue !== undefined && requiredValue === undefined

/** All calls and returns, ordered by time. If times are equal, calls come first. */
function eventsOf(constraints: readonly Constraint[]): readonly Event[] {
  const events = constraints.flatMap((constraint) => [
    { constraint, isCall: true, time: constraint.invoked },
    { constraint, isCall: false, time: constraint.returned ?? Infinity },
  ])
  return events
    .filter(({ time }) => time !== Infinity)
    .sort((a, b) => a.time - b.time || Number(b.isCall) - Number(a.isCall))
}
