// An alternative solution to project 2, which the suite must accept (see `../../variants.diff`). The cycle is a table,
// the state counts the seconds that are left, and every step sets both lights.
import type {
  Colour,
  CrossingEvent,
  Direction,
  SetLight,
  Stepped,
} from "../../../../../projects/02-traffic-light/contract.ts"

/** A press for the direction that `waits` shortens the phase by `cut` seconds. */
const phases = {
  ewGreen: { EW: "green", NS: "red", seconds: 30, waits: "NS", cut: 15, next: "ewYellow" },
  ewYellow: { EW: "yellow", NS: "red", seconds: 5, waits: "NS", cut: 0, next: "nsGreen" },
  nsGreen: { EW: "red", NS: "green", seconds: 60, waits: "EW", cut: 45, next: "nsYellow" },
  nsYellow: { EW: "red", NS: "yellow", seconds: 5, waits: "EW", cut: 0, next: "ewGreen" },
} as const

const directions: readonly Direction[] = ["NS", "EW"]

export interface CrossingState {
  readonly phase: keyof typeof phases
  readonly secondsLeft: number
  readonly pressed: readonly Direction[]
}

export const initial: CrossingState = { phase: "ewGreen", secondsLeft: phases.ewGreen.seconds, pressed: [] }

export function lights({ phase }: CrossingState): Readonly<Record<Direction, Colour>> {
  const { NS, EW } = phases[phase]
  return { NS, EW }
}

export function step(before: CrossingState, event: CrossingEvent): Stepped<CrossingState, SetLight> {
  const presses = event.type === "button" ? [...before.pressed, event.direction] : before.pressed
  let secondsLeft = event.type === "tick" ? before.secondsLeft - 1 : before.secondsLeft
  let phase = before.phase

  const { waits, cut, next } = phases[phase]
  if (secondsLeft <= (presses.includes(waits) ? cut : 0)) {
    phase = next
    secondsLeft = phases[next].seconds
  }

  const row = phases[phase]
  const pressed = directions.filter((each) => presses.includes(each) && row[each] !== "green")
  const redFirst = row.NS === "red" ? directions : directions.toReversed()
  return {
    state: { phase, secondsLeft, pressed },
    effects: redFirst.map((direction) => ({ type: "set", direction, colour: row[direction] })),
  }
}
