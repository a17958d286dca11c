import type { Colour, CrossingEvent, Direction, SetLight, Stepped } from "../../projects/02-traffic-light/contract.ts"

/** The whole state: which direction may go, how long its light has been this colour, and which buttons were pressed. */
export interface CrossingState {
  /** The direction whose light is not red. */
  readonly moving: Direction
  readonly colour: "green" | "yellow"
  /** How long the light has shown this colour. */
  readonly seconds: number
  /** The directions whose button has been pressed since they were last green. */
  readonly asked: Readonly<Record<Direction, boolean>>
}

const greenSeconds = { EW: 30, NS: 60 } as const
const shortestGreenSeconds = 15
const yellowSeconds = 5

export const initial: CrossingState = {
  moving: "EW",
  colour: "green",
  seconds: 0,
  asked: { NS: false, EW: false },
}

/** Step 1, rule 1. */
export function lights({ moving, colour }: CrossingState): Readonly<Record<Direction, Colour>> {
  return moving === "NS" ? { NS: colour, EW: "red" } : { NS: "red", EW: colour }
}

/** Steps 1 to 3, rules 1 to 12. */
export function step(state: CrossingState, event: CrossingEvent): Stepped<CrossingState, SetLight> {
  switch (event.type) {
    case "tick":
      return changeIfDue({ ...state, seconds: state.seconds + 1 })
    case "button":
      return changeIfDue(pressButton(state, event.direction))
  }
}

/** Step 3, rules 9 and 10. A button has no effect while its direction is green. */
function pressButton(state: CrossingState, direction: Direction): CrossingState {
  if (lights(state)[direction] === "green") return state
  return { ...state, asked: { ...state.asked, [direction]: true } }
}

/** Steps 1 to 3, rules 2 to 9. */
function changeIfDue(state: CrossingState): Stepped<CrossingState, SetLight> {
  const { moving, colour, seconds, asked } = state
  const next = other(moving)

  if (colour === "green") {
    const end = asked[next] ? shortestGreenSeconds : greenSeconds[moving]
    if (seconds < end) return { state, effects: [] }
    return { state: { ...state, colour: "yellow", seconds: 0 }, effects: [set(moving, "yellow")] }
  }

  if (seconds < yellowSeconds) return { state, effects: [] }
  return {
    state: { moving: next, colour: "green", seconds: 0, asked: { ...asked, [next]: false } },
    effects: [set(moving, "red"), set(next, "green")], // order matters: both lights are red in between
  }
}

function other(direction: Direction): Direction {
  return direction === "NS" ? "EW" : "NS"
}

function set(direction: Direction, colour: Colour): SetLight {
  return { type: "set", direction, colour }
}
