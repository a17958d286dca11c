/**
 * Replays a run of the traffic light's formal specification on project 2's code, and finds where the two first differ.
 */
import type { CrossingEvent, Project } from "../../projects/02-traffic-light/contract.ts"
import { count } from "../../workshop/lib/text/style.ts"

/** A step of the specification: the event, and what the lights show after it. */
export interface SpecStep {
  readonly event: CrossingEvent
  readonly lights: ReturnType<Project["lights"]>
}

/**
 * Compares the lights after each event of a run.
 * @returns a description of the first difference, if there is one
 */
export function findDifference<State>(
  run: readonly SpecStep[],
  { initial, lights, step }: Pick<Project<State>, "initial" | "lights" | "step">,
): { readonly events: number; readonly text: string } | undefined {
  let state = initial
  for (const [i, { event, lights: expected }] of run.entries()) {
    state = step(state, event).state
    const [specification, crossing] = [expected, lights(state)].map(({ NS, EW }) => `NS ${NS}, EW ${EW}`)
    if (specification === crossing) continue

    const events = run.slice(0, i + 1).map(({ event }) => event)
    const text = `The lights differ after ${describeEvents(events)}:
  the specification  ${specification}
  the crossing       ${crossing}`
    return { events: events.length, text }
  }
  return undefined
}

/** Describes events, as in `3 ticks, the NS button, 1 tick`. */
function describeEvents(events: readonly CrossingEvent[]): string {
  const parts: string[] = []
  let ticks = 0

  for (const event of events) {
    if (event.type === "tick") {
      ticks++
      continue
    }
    if (ticks > 0) parts.push(count(ticks, "tick"))
    parts.push(`the ${event.direction} button`)
    ticks = 0
  }

  if (ticks > 0) parts.push(count(ticks, "tick"))
  return parts.join(", ")
}
