import { allows, usefulClaims, type Claim, type Problem, type Value } from "./claim.ts"

/** A call or a return. */
interface Event {
  readonly claim: Claim
  readonly isCall: boolean
  readonly time: number
}

/** The state of a partially built order just before an event. */
interface SearchState {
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
  const places: SearchState[] = problem.starts.toReversed().map((value) => ({ at: 0, value, can: [], must: [] }))
  const seen = new Map<string, SearchState[]>()
  let furthest = 0
  for (let steps = 0; steps < maxSteps; steps++) {
    let place = places.pop()
    if (!place) return { found: false, stuck: events[furthest]?.claim }
    let event = events[place.at]
    for (; event?.isCall; event = events[place.at]) place = call(event.claim, place)
    if (!event) return { found: true }
    furthest = Math.max(furthest, place.at)
    const next = movesAt(event.claim, place).filter((each) => isNew(each, seen))
    places.push(...next.reverse())
  }
  return { stuck: events[furthest]?.claim }
}

/** Rule 3. */
function isNew(place: SearchState, all: Map<string, SearchState[]>): boolean {
  const name = `${place.at} ${JSON.stringify(place.value)}`
  const seen = all.get(name) ?? []
  const isIn = (some: readonly Claim[], others: readonly Claim[]): boolean =>
    some.every((each) => others.includes(each))
  if (seen.some(({ can, must }) => isIn(place.can, can) && isIn(must, place.must))) return false
  all.set(name, [...seen, place])
  return true
}

function call(claim: Claim, { at, value, can, must }: SearchState): SearchState {
  const observes = claim.leaves === undefined
  const isDone = !claim.required || (observes && allows(value, claim))
  return { at: at + 1, value, can: observes ? can : [...can, claim], must: isDone ? must : [...must, claim] }
}

/** The states that can follow when an operation returns, with the most promising one first. */
function movesAt(claim: Claim, place: SearchState): readonly SearchState[] {
  const { at, value, can, must } = place
  const later = { ...place, at: at + 1, can: can.filter((each) => each !== claim) }
  if (!can.includes(claim) && !must.includes(claim)) return [later]
  const moves = can.flatMap((each) =>
    each.leaves !== undefined && allows(value, each) ? [take(each, each.leaves, place)] : [],
  )
  return must.includes(claim) ? moves : [...moves, later]
}

/** Applies an operation, along with the read-only operations that observe its value and the writes it overwrites. */
function take(claim: Claim, value: string, { at, can, must }: SearchState): SearchState {
  const left = must.filter((each) => {
    if (each.leaves === undefined) return !allows(value, each)
    return each !== claim && !(overwrites(claim) && overwrites(each))
  })
  return { at, value, can: can.filter((each) => each !== claim), must: left }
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
