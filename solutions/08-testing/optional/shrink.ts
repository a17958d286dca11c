import type { Message } from "../../../projects/03-planning/contract.ts"
import type { Property, Raft, Replayed, Schedule } from "../../../projects/08-testing/contract.ts"
import type { ExtendedRaft } from "../../../projects/08-testing/given/extensions.ts"
import { properties as figure3 } from "../properties.ts"
import { replayWith, replay } from "../world.ts"

/**
 * Optional, rules 27 to 29.
 * Removes actions in large chunks, then in smaller ones, as long as the remaining schedule still breaks the same
 * property. Stops when no single action can be removed, and there is no shortcut.
 */
export function shrink(raft: Raft, schedule: Schedule, properties: readonly Property[] = figure3): Schedule {
  const whole = replay(raft, schedule, properties)
  if (!whole.violation) throw new Error("there is nothing to shrink: this schedule breaks no property")

  const { property } = whole.violation
  const broken = ({ violation }: Replayed): boolean => violation?.property === property

  let smallest = whole.schedule
  let size = Math.floor(smallest.actions.length / 2)
  while (size > 0) {
    const before = smallest.actions.length
    // Start at the end: the last actions have the fewest consequences.
    for (let at = smallest.actions.length - size; at > -size; at -= size) {
      const chunkLength = Math.min(size, at + size) // the chunk at the very start may be shorter
      const actions = smallest.actions.toSpliced(Math.max(at, 0), chunkLength)
      const rest = { ...smallest, actions }
      const shorter = [replay, replayLoosely].map((again) => again(raft, rest, properties)).find(broken)
      if (shorter && shorter.schedule.actions.length < smallest.actions.length) smallest = shorter.schedule
    }

    const progress = smallest.actions.length < before
    if (size > 1) size = Math.floor(size / 2)
    else if (!progress) break
  }

  for (const candidate of shortcutsIn(raft, smallest)) {
    const shorter = replayLoosely(raft, candidate, properties)
    if (broken(shorter)) return shrink(raft, shorter.schedule, properties)
  }

  return withoutCopies(raft, smallest, properties, broken)
}

/** The number of shortcuts grows with the square of a schedule's length, so only a short one is searched for them. */
const maxActionsForShortcuts = 30

/**
 * Yields the shorter schedules that removing one action at a time cannot reach. For example, a whole election may be
 * there only to tell a server about a new term, which one message in flight would do as well.
 */
function* shortcutsIn(raft: Raft, { servers, actions }: Schedule): Generator<Schedule> {
  if (actions.length > maxActionsForShortcuts) return

  for (let first = 0; first < actions.length - 1; first++) {
    // Remove two actions that are needed only because of each other.
    for (let second = first + 1; second < actions.length; second++) {
      yield { servers, actions: actions.filter((_, at) => at !== first && at !== second) }
    }

    // Replace two actions in a row by one delivery.
    const { inFlight } = replay(raft, { servers, actions: actions.slice(0, first) }, []).world
    for (const message of inFlight) {
      yield { servers, actions: actions.toSpliced(first, 2, { type: "deliver", message }) }
    }
  }
}

/** Turns `duplicate` into `deliver` where the copy is not needed. */
function withoutCopies(
  raft: Raft,
  schedule: Schedule,
  properties: readonly Property[],
  broken: (replayed: Replayed) => boolean,
): Schedule {
  let simplest = schedule
  for (const [at, action] of schedule.actions.entries()) {
    if (action.type !== "duplicate") continue

    const actions = simplest.actions.with(at, { type: "deliver", message: action.message })
    const simpler = replay(raft, { ...simplest, actions }, properties)
    if (broken(simpler) && simpler.schedule.actions.length === actions.length) simplest = simpler.schedule
  }
  return simplest
}

/**
 * Replays a schedule, substituting similar messages where the exact ones do not exist. For example, removing an
 * inconclusive election lowers all later terms by one, which changes all later messages.
 */
function replayLoosely(raft: Raft, schedule: Schedule, properties: readonly Property[]): Replayed {
  return replayWith(raft, schedule, properties, (action, { inFlight }) =>
    "message" in action ? { ...action, message: closestMessage(raft, inFlight, action.message) } : action,
  )
}

/**
 * Returns `wanted` if it is in flight, and otherwise the latest message of the same type between the same two servers.
 * If there is none, returns `wanted` anyway.
 */
function closestMessage(raft: ExtendedRaft, inFlight: readonly Message[], wanted: Message): Message {
  if (inFlight.includes(wanted)) return wanted

  const { type, from, to } = wanted
  const similar = inFlight.filter((each) => each.type === type && each.from === from && each.to === to)
  const equivalent = similar.find((each) => raft.isEquivalent?.(each, wanted))
  return equivalent ?? similar.at(-1) ?? wanted
}
