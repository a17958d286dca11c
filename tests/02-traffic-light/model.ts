import { fail } from "#suite"
import type { CrossingEvent, Direction } from "../../projects/02-traffic-light/contract.ts"
import { allEvents, play, project, describe, formatLights, type Lights } from "./project.ts"

/**
 * A reference model of the crossing. Its state is the current second of the cycle and the directions whose buttons were
 * pressed. It shares no code with any solution. `walk` compares it with the crossing under test in every reachable
 * state.
 */
export interface Model {
  /** 0 to 99: EW green 0-29, EW yellow 30-34, NS green 35-94, NS yellow 95-99. */
  readonly second: number
  readonly askedNS: boolean
  readonly askedEW: boolean
}

export const modelStart: Model = { second: 0, askedNS: false, askedEW: false }

export function modelLights({ second }: Model): Lights {
  if (second < 30) return { EW: "green", NS: "red" }
  if (second < 35) return { EW: "yellow", NS: "red" }
  if (second < 95) return { NS: "green", EW: "red" }
  return { NS: "yellow", EW: "red" }
}

export function modelStep(model: Model, event: CrossingEvent): Model {
  if (event.type === "tick") {
    const second = (model.second + 1) % 100
    const served: Direction | null = second === 35 ? "NS" : second === 0 ? "EW" : null
    return settle({
      second,
      askedNS: model.askedNS && served !== "NS",
      askedEW: model.askedEW && served !== "EW",
    })
  }
  const pressed = event.direction
  if (modelLights(model)[pressed] === "green") return model
  return settle(pressed === "NS" ? { ...model, askedNS: true } : { ...model, askedEW: true })
}

/** Ends a green phase immediately if it has lasted 15 s and the other direction's button was pressed. */
function settle(model: Model): Model {
  if (model.askedNS && model.second >= 15 && model.second < 30) return { ...model, second: 30 }
  if (model.askedEW && model.second >= 50 && model.second < 95) return { ...model, second: 95 }
  return model
}

/** A state of the crossing under test, and the model's state after the same events. */
export interface Pair {
  readonly theirs: unknown
  readonly model: Model
  /** A shortest sequence of events that leads here. */
  readonly events: readonly CrossingEvent[]
}

type Step = (state: unknown, event: CrossingEvent) => unknown

/** No reasonable crossing has this many states. One that does is assumed to have infinitely many. */
export const tooMany = 1000

/** Visits all reachable pairs of states, breadth first, stopping after `tooMany`. */
export function walk(start: unknown, step: Step, visit: (pair: Pair) => void): void {
  const seen = new Set<string>()
  const queue: Pair[] = [{ theirs: start, model: modelStart, events: [] }]
  for (const pair of queue) {
    const id = JSON.stringify([pair.theirs, pair.model])
    if (seen.has(id)) continue
    if (seen.size >= tooMany) return
    seen.add(id)
    visit(pair)
    for (const event of allEvents) {
      const model = modelStep(pair.model, event)
      queue.push({ theirs: step(pair.theirs, event), model, events: [...pair.events, event] })
    }
  }
}

/** A state as JSON, with every object's properties sorted by name. */
const keyOf = (state: unknown): string =>
  JSON.stringify(state, (_, part: unknown) => {
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part
    return Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)))
  })

/** Counts the states of the crossing under test. The search stops at `tooMany`. */
export function countStates(start: unknown, step: Step): number {
  const seen = new Set([keyOf(start)])
  const queue = [start]
  for (const state of queue) {
    for (const event of allEvents) {
      const next = step(state, event)
      const id = keyOf(next)
      if (seen.has(id)) continue
      if (seen.size >= tooMany) return tooMany
      seen.add(id)
      queue.push(next)
    }
  }
  return seen.size
}

/** Checks the lights after `events`. A failure reports the first point at which they are wrong. */
export function shows(events: readonly CrossingEvent[], expected: Lights): void {
  const got = project.lights(play(events).state)
  if (got.NS === expected.NS && got.EW === expected.EW) return
  const first = firstWrong(events) ?? { events, expected, got }
  fail("broken", `expected ${formatLights(first.expected)}, got ${formatLights(first.got)}`, {
    scenario: `from the start: ${describe(first.events)}`,
    expected: formatLights(first.expected),
    got: formatLights(first.got),
  })
}

/** Finds where the lights first differ from the model's, since an early error may not show up until much later. */
function firstWrong(events: readonly CrossingEvent[]) {
  let state = project.initial
  let model = modelStart
  for (let n = 0; n <= events.length; n++) {
    const got = project.lights(state)
    const expected = modelLights(model)
    if (got.NS !== expected.NS || got.EW !== expected.EW) return { events: events.slice(0, n), expected, got }
    const event = events[n]
    if (!event) return undefined
    state = project.step(state, event).state
    model = modelStep(model, event)
  }
  return undefined
}
