import { allows, usefulClaims, type Claim, type Problem, type Value } from "./claim.ts"

/** A call or a return. */
interface Event {
  readonly claim: Claim
  readonly isCall: boolean
  readonly time: number
}

/** The state of a partially built order just before an event. */
interface SearchState {
  /** The position of that event. */
  readonly at: number
  readonly value: Value
  /** The pending operations that can still change the value. */
  readonly can: readonly Claim[]
  /** The pending operations that must still take effect. */
  readonly must: readonly Claim[]
}

interface Result {
  /** Whether there is a valid order, which may omit optional operations; absent if the search gave up. */
  readonly found?: boolean
  /** The operation at which the search is stuck. The required operations that return before it have a valid order. */
  readonly stuck?: Claim | undefined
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
  const events = eventsOf(usefulClaims(problem))
  /** The states to continue from; the most promising one is last. */
  const stack: SearchState[] = problem.starts.toReversed().map((value) => ({ at: 0, value, can: [], must: [] }))
  const seen = new Map<string, SearchState[]>()
  let furthest = 0

  for (let steps = 0; steps < maxSteps; steps++) {
    let state = stack.pop()
    if (!state) return { found: false, stuck: events[furthest]?.claim }

    let event = events[state.at]
    while (event?.isCall) {
      state = afterCall(event.claim, state)
      event = events[state.at]
    }
    if (!event) return { found: true }

    furthest = Math.max(furthest, state.at)
    const next = movesAt(event.claim, state).filter((successor) => recordIfNew(successor, seen))
    stack.push(...next.reverse())
  }

  return { stuck: events[furthest]?.claim }
}

const isSubset = (part: readonly Claim[], whole: readonly Claim[]): boolean =>
  part.every((claim) => whole.includes(claim))

/** Records a state, unless rule 3 of `findOrder` lets the search skip it. Returns whether it was recorded. */
function recordIfNew(state: SearchState, all: Map<string, SearchState[]>): boolean {
  const name = `${state.at} ${JSON.stringify(state.value)}`
  const seen = all.get(name) ?? []
  if (seen.some(({ can, must }) => isSubset(state.can, can) && isSubset(must, state.must))) return false

  all.set(name, [...seen, state])
  return true
}

/** The state after an operation is invoked. */
function afterCall(claim: Claim, { at, value, can, must }: SearchState): SearchState {
  const isReadOnly = claim.leaves === undefined
  const isDone = !claim.required || (isReadOnly && allows(value, claim))
  return { at: at + 1, value, can: isReadOnly ? can : [...can, claim], must: isDone ? must : [...must, claim] }
}

/** The states that can follow when an operation returns, with the most promising one first. */
function movesAt(claim: Claim, state: SearchState): readonly SearchState[] {
  const { at, value, can, must } = state
  const later = { ...state, at: at + 1, can: can.filter((other) => other !== claim) }
  if (!can.includes(claim) && !must.includes(claim)) return [later]

  const moves: SearchState[] = []
  for (const pending of can) {
    if (pending.leaves !== undefined && allows(value, pending)) moves.push(apply(pending, pending.leaves, state))
  }
  return must.includes(claim) ? moves : [...moves, later]
}

/** Applies an operation, along with the read-only operations that observe its value and the writes it overwrites. */
function apply(claim: Claim, value: string, { at, can, must }: SearchState): SearchState {
  const stillRequired = must.filter((other) => {
    if (other.leaves === undefined) return !allows(value, other)
    return other !== claim && !(overwrites(claim) && overwrites(other))
  })
  return { at, value, can: can.filter((other) => other !== claim), must: stillRequired }
}

/** Whether an operation sets the value unconditionally. */
const overwrites = ({ leaves, needs }: Claim): boolean => leaves !== undefined && needs === undefined

/** All calls and returns, ordered by time. If times are equal, calls come first. */
function eventsOf(claims: readonly Claim[]): readonly Event[] {
  const events = claims.flatMap((claim) => [
    { claim, isCall: true, time: claim.invoked },
    { claim, isCall: false, time: claim.returned ?? Infinity },
  ])
  return events
    .filter(({ time }) => time !== Infinity)
    .sort((a, b) => a.time - b.time || Number(b.isCall) - Number(a.isCall))
}
