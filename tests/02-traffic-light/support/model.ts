/** A model of the crossing (the two traffic lights), and searches through all states of the crossing under test. */
import { fail } from "#suite"
import type { CrossingEvent } from "../../../projects/02-traffic-light/contract.ts"
import { allEvents, play, project, formatEvents, formatLights, type Lights } from "./project.ts"

/**
 * A reference model of the crossing. Its state is the current second of the cycle and the directions whose buttons were
 * pressed. It shares no code with any solution. `visitAllStates` compares it with the crossing under test in every
 * reachable state.
 */
interface Model {
  /** The second of the cycle, from 0 to 99. */
  readonly second: number
  readonly pressedNS: boolean
  readonly pressedEW: boolean
}

/** The second of the cycle at which each phase begins. */
const phaseStart = { ewGreen: 0, ewYellow: 30, nsGreen: 35, nsYellow: 95 }
const cycleSeconds = 100
const minGreenSeconds = 15

const modelStart: Model = { second: 0, pressedNS: false, pressedEW: false }

export function modelLights({ second }: Model): Lights {
  if (second < phaseStart.ewYellow) return { EW: "green", NS: "red" }
  if (second < phaseStart.nsGreen) return { EW: "yellow", NS: "red" }
  if (second < phaseStart.nsYellow) return { NS: "green", EW: "red" }
  return { NS: "yellow", EW: "red" }
}

function modelStep(model: Model, event: CrossingEvent): Model {
  if (event.type === "tick") {
    const second = (model.second + 1) % cycleSeconds
    // A press is forgotten when its direction turns green.
    return cutGreenShort({
      second,
      pressedNS: model.pressedNS && second !== phaseStart.nsGreen,
      pressedEW: model.pressedEW && second !== phaseStart.ewGreen,
    })
  }

  const pressed = event.direction
  if (modelLights(model)[pressed] === "green") return model
  return cutGreenShort(pressed === "NS" ? { ...model, pressedNS: true } : { ...model, pressedEW: true })
}

/** Ends a green phase immediately if it has lasted 15 s and the other direction's button was pressed. */
function cutGreenShort(model: Model): Model {
  const { ewGreen, ewYellow, nsGreen, nsYellow } = phaseStart
  const mayEnd = (green: number, yellow: number) => model.second >= green + minGreenSeconds && model.second < yellow

  if (model.pressedNS && mayEnd(ewGreen, ewYellow)) return { ...model, second: ewYellow }
  if (model.pressedEW && mayEnd(nsGreen, nsYellow)) return { ...model, second: nsYellow }
  return model
}

/** A state of the crossing under test, and the model's state after the same events. */
interface Pair {
  readonly crossing: unknown
  readonly model: Model
  /** A shortest sequence of events that leads here. */
  readonly events: readonly CrossingEvent[]
}

type Step = (state: unknown, event: CrossingEvent) => unknown

/** No reasonable crossing has this many states. One that does is assumed to have infinitely many. */
export const stateLimit = 1000

/** Visits all reachable pairs of states, breadth first, stopping after `stateLimit`. */
export function visitAllStates(start: unknown, step: Step, visit: (pair: Pair) => void): void {
  const seen = new Set<string>()
  const queue: Pair[] = [{ crossing: start, model: modelStart, events: [] }]

  for (const pair of queue) {
    const id = JSON.stringify([pair.crossing, pair.model])
    if (seen.has(id)) continue
    if (seen.size >= stateLimit) return

    seen.add(id)
    visit(pair)
    for (const event of allEvents) {
      const model = modelStep(pair.model, event)
      queue.push({ crossing: step(pair.crossing, event), model, events: [...pair.events, event] })
    }
  }
}

/** A state as JSON, with every object's properties sorted by name. */
const keyOf = (state: unknown): string =>
  JSON.stringify(state, (_, part: unknown) => {
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part
    return Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)))
  })

/** Counts the states of the crossing under test. The search stops at `stateLimit`. */
export function countStates(start: unknown, step: Step): number {
  const seen = new Set([keyOf(start)])
  const queue = [start]

  for (const state of queue) {
    for (const event of allEvents) {
      const next = step(state, event)
      const id = keyOf(next)
      if (seen.has(id)) continue
      if (seen.size >= stateLimit) return stateLimit

      seen.add(id)
      queue.push(next)
    }
  }
  return seen.size
}

/** Checks the lights after `events`. A failure reports the first point at which they are wrong. */
export function assertLights(events: readonly CrossingEvent[], expected: Lights): void {
  const got = project.lights(play(events).state)
  if (got.NS === expected.NS && got.EW === expected.EW) return

  const first = firstWrong(events) ?? { events, expected, got }
  fail("wrong-result", `expected ${formatLights(first.expected)}, got ${formatLights(first.got)}`, {
    scenario: `from the start: ${formatEvents(first.events)}`,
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
